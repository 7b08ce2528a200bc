"""Counts a worker's active runs by queue, and its finished runs by outcome."""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Sequence

from django_durable.claimed_run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    Outcome,
    Parked,
    Run,
    Waiting,
)

WORDS: dict[type, str] = {
    Completed: "succeeded",
    Failed: "failed",
    Cancelled: "cancelled",
    Parked: "parked",
    Deferred: "deferred",
    Waiting: "suspended",
}


class RunCounts:
    """Thread-safe counters. A queue's count may be too high for a moment, but not too low."""

    def __init__(self) -> None:
        self.done: Counter[str] = Counter()
        self._queues: Counter[str] = Counter()
        self._lock = threading.Lock()

    def note_claimed(self, runs: Sequence[Run]) -> None:
        with self._lock:
            self._queues.update([run.queue for run in runs])
            self.done["claimed"] += len(runs)

    def note_ended(self, run: Run, what_became: str) -> None:
        with self._lock:
            self._queues[run.queue] -= 1
            self.done[what_became] += 1

    def in_queue(self, queue: str) -> int:
        return self._queues[queue]


def word_for(outcome: Outcome, held: bool) -> str:
    """Return the word under which the worker's last log line counts this outcome."""
    return WORDS[type(outcome)] if held else "superseded"
