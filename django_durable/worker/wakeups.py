"""Wake-ups between threads, which are never lost and are safe in signal handlers."""

from __future__ import annotations

import math
import threading
from contextlib import suppress


class Wakeup:
    """An event that resets itself. Any number of `set()` calls end a single wait, the current or next one."""

    def __init__(self) -> None:
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        with suppress(RuntimeError):  # already set
            self._closed.release()

    @property
    def is_set(self) -> bool:
        """Whether the next wait will return immediately."""
        return not self._closed.locked()

    def wait(self, seconds: float = math.inf) -> bool:
        """Wait up to `seconds` for a wake-up, and return whether one came."""
        if seconds <= 0:
            return self._closed.acquire(blocking=False)
        if seconds == math.inf:
            return self._closed.acquire()  # without a timer
        return self._closed.acquire(timeout=min(seconds, threading.TIMEOUT_MAX))
