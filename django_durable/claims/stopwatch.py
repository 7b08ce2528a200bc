"""Measures how slow a claim or a poll is, which decides whether a queue gets cursors."""

from __future__ import annotations

import time

LONGEST_GIL_WAIT = 0.03  # seconds; so a slow query is noticed even in a process that is never idle


class Stopwatch:
    """Times queries without the work of this process's other threads, which hold the GIL meanwhile."""

    def __init__(self) -> None:
        self._began = time.monotonic()
        self._others_before = time.process_time() - time.thread_time()

    @property
    def seconds(self) -> float:
        others = time.process_time() - time.thread_time() - self._others_before
        return max(time.monotonic() - self._began - min(others, LONGEST_GIL_WAIT), 0.0)
