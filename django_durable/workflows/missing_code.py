"""Decides how long to defer a run whose code this worker does not have.

Such runs keep their positions, which may be at the front of the queue. With thousands of them, a worker would
otherwise do nothing but claim and defer them.
"""

from __future__ import annotations

import threading

A_SECOND = 50


class Deferrals:
    """Spreads out the runs that one process defers. Times are monotonic seconds."""

    def __init__(self) -> None:
        self._last = 0.0  # when the last deferred run is due at that rate
        self._lock = threading.Lock()

    def after(self, least: float, now: float) -> float:
        """Return the delay of the next run: at least `least`, and after the runs deferred before it."""
        with self._lock:
            self._last = max(self._last, now) + 1 / A_SECOND
            return max(least, self._last - now)
