"""A progress bar that appears only on a terminal, and only if the command takes a while."""

from __future__ import annotations

import time
from typing import Any

WIDTH = 30
SHOWN_AFTER = 1.0  # seconds


class ProgressBar:
    """Redraws one line of a terminal, and wipes it at the end."""

    def __init__(self, total: int, out: Any, *, shown_after: float = SHOWN_AFTER) -> None:
        self.total = total
        self.done = 0
        self._out = out
        self._starts_at = time.monotonic() + shown_after
        self._is_shown = False

    def __enter__(self) -> ProgressBar:
        return self

    def __exit__(self, *_: object) -> None:
        if self._is_shown:
            self._write("\r\x1b[K")

    def advance(self, count: int) -> None:
        self.done += count
        if self._out.isatty() and time.monotonic() >= self._starts_at:
            self._is_shown = True
            self._write(f"\r{self}")

    def __str__(self) -> str:
        part = min(self.done / max(self.total, 1), 1.0)
        filled = int(part * WIDTH)
        return f"[{'#' * filled}{'.' * (WIDTH - filled)}] {part:4.0%}  {self.done:,} of {self.total:,}"

    def _write(self, text: str) -> None:
        # As the ending, the text is not escaped. `str` as the style avoids the error colour of stderr.
        self._out.write("", str, ending=text)
        self._out.flush()
