"""Detects changes to the project's code by polling its files, as runserver does."""

from __future__ import annotations

import logging
import threading
import time
from pathlib import Path

from django.apps import apps
from django.utils.autoreload import StatReloader

from django_durable.worker.stop_signals import StopRequests

INTERVAL = 1.0  # seconds between polls
INSTALLED = "site-packages"

logger = logging.getLogger("django_durable.worker")


class CodeChanges:
    """Watches loaded modules and all Python files of the project's own apps, including new files."""

    def __init__(self) -> None:
        self._reloader = StatReloader()
        for app in apps.get_app_configs():
            if INSTALLED not in Path(app.path).parts:
                self._reloader.watch_dir(app.path, "**/*.py")
        self._seen = self.snapshot()
        self._next_check_at = time.monotonic() + INTERVAL

    def next(self) -> Path | None:
        """Return a file that changed since the last poll, or None."""
        if time.monotonic() < self._next_check_at:
            return None
        before, self._seen = self._seen, self.snapshot()
        self._next_check_at = time.monotonic() + INTERVAL
        return next((path for path, at in self._seen.items() if before.get(path) != at), None)

    def snapshot(self) -> dict[Path, float]:
        """Return the modification time of each watched file."""
        return dict(self._reloader.snapshot_files())


def watch_late_imports(requests: StopRequests) -> None:
    """Stop this child process when a module changes that only it has imported, as in the body of a run.

    The parent watches the files that both know from the start, and replaces a child that stops.
    """
    changes = CodeChanges()
    watched_by_parent = changes.snapshot().keys()

    def watch() -> None:
        seen: dict[Path, float] = {}
        while not requests.wants_stop:
            last_poll = time.time()
            time.sleep(INTERVAL)
            for path, modified in changes.snapshot().items():
                # A module may have been imported and then edited since the last poll.
                has_changed = (
                    seen.setdefault(path, modified) != modified or last_poll < modified < time.time()
                )
                if has_changed and path not in watched_by_parent:
                    log_change(path)
                    requests.stop()
                    return

    threading.Thread(target=watch, name="durable-reload", daemon=True).start()


def log_change(path: Path) -> None:
    logger.info("%s changed: draining, to start again", path, extra={"event": "reload"})
