"""Detects changes to the project's code by polling its files, as runserver does."""

from __future__ import annotations

import time
from pathlib import Path

from django.apps import apps
from django.utils.autoreload import StatReloader

INTERVAL = 1.0  # seconds between polls
INSTALLED = "site-packages"


class CodeChanges:
    """Watches loaded modules and all Python files of the project's own apps, including new files."""

    def __init__(self) -> None:
        self._reloader = StatReloader()
        for app in apps.get_app_configs():
            if INSTALLED not in Path(app.path).parts:
                self._reloader.watch_dir(app.path, "**/*.py")
        self._seen = self._times()
        self._next_check_at = time.monotonic() + INTERVAL

    def next(self) -> Path | None:
        """Return a file that changed since the last poll, or None."""
        if time.monotonic() < self._next_check_at:
            return None
        before, self._seen = self._seen, self._times()
        self._next_check_at = time.monotonic() + INTERVAL
        return next((path for path, at in self._seen.items() if before.get(path) != at), None)

    def _times(self) -> dict[Path, float]:
        return dict(self._reloader.snapshot_files())
