"""Leaves a run to other workers if this one lacks its workflow, its patch or its serializer.

Such runs keep their positions, which may be at the front of the queue. Their delays are spread out, or a
worker with thousands of them would do nothing but claim and defer them.
"""

from __future__ import annotations

import threading
import time

from django_durable.claimed_run import Deferred, Outcome, Run
from django_durable.instrumentation import instrument
from django_durable.payloads import serializer

A_SECOND = 50
SHORTEST_DEFERRAL = 5.0
LONGEST_DEFERRAL = 600.0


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

    def leave_to_others(self, run: Run, not_here: BaseException) -> Outcome:
        """Defer a run for a worker that has its code. The back-off is a tenth of the run's age."""
        with instrument("workflow.unknown", workflow=run.name, id=run.id, problem=str(not_here)):
            age = (run.started_at - run.created_at).total_seconds()
        seconds = self.after(max(age / 10, SHORTEST_DEFERRAL), time.monotonic())
        error = serializer.encode_error(not_here)
        return Deferred(min(seconds, LONGEST_DEFERRAL), forgiven=1, keeps_position=True, error=error)
