"""Notifies other workers when this one frees a place in a limit or queue that they may be waiting for."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Sequence

from django_durable.claimed_run import Run
from django_durable.conf import settings
from django_durable.database import statements
from django_durable.worker.background_loop import Job


class CapacityNotices(Job):
    """Collects the places that were freed, and sends one notice for all of them."""

    name = "capacity notices"

    def __init__(self, using: str, wake: Callable[[], None] = lambda: None) -> None:
        self.using = using
        self.wake = wake
        self._keys: set[str] = set()
        self._unfilled: Counter[str] = Counter()  # places that were freed since the last tick, by queue

    def limit_freed(self, limit_key: str) -> None:
        """Notify other workers that this limit has capacity: their queues may be waiting for it."""
        if settings().notify:
            self._keys.add(limit_key)
            self.wake()

    def queue_freed(self, queue: str) -> None:
        """Notify other workers of a free place in this queue, unless this worker fills it first."""
        if settings().notify:
            self._unfilled[queue] += 1
            self.wake()

    def note_claimed(self, runs: Sequence[Run]) -> None:
        """Note the places that this worker has filled itself."""
        if self._unfilled:
            self._unfilled.subtract(run.queue for run in runs)

    def tick(self) -> float:
        keys, self._keys = self._keys, set()
        unfilled, self._unfilled = self._unfilled, Counter()
        params = {"keys": list(keys), "of_queue": any(count > 0 for count in unfilled.copy().values())}
        if any(params.values()):
            statements.fetch("notify_of_capacity", params, self.using)
        return math.inf

    def finish(self) -> None:
        self.tick()
