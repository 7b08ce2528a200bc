"""Leaves a run to other workers if this one lacks its workflow, its patch or its serializer.

Such runs keep their positions, which may be at the front of the queue. Their delays are spread out, or a
worker with thousands of them would do nothing but claim and defer them. A worker that meets many runs of one
unknown workflow stops claiming that name for a while, so that they do not delay the runs behind them.
"""

from __future__ import annotations

import logging
import threading
import time
from collections import defaultdict

from django_durable.claimed_run import Deferred, Outcome, Run
from django_durable.exceptions import UnknownWorkflow
from django_durable.instrumentation import instrument
from django_durable.payloads import serializer

A_SECOND = 50
SHORTEST_DEFERRAL = 5.0
LONGEST_DEFERRAL = 600.0
MANY = 100  # different runs of one unknown workflow, after which its name is skipped
SKIPPING = "Many runs of the unknown workflow %r are queued, so this worker stops claiming them for now."

logger = logging.getLogger("django_durable.worker")


class Deferrals:
    """Spreads out the runs that one process defers. Times are monotonic seconds."""

    def __init__(self) -> None:
        self._last = 0.0  # when the last deferred run is due at that rate
        self._lock = threading.Lock()
        self._unknown: defaultdict[str, set[str]] = defaultdict(set)  # the ids of the runs, by name
        self._skipped: tuple[str, ...] = ()
        self._forget_at = 0.0

    def skipped_names(self, now: float) -> tuple[str, ...]:
        """Return the workflows that claims should leave out. Each gets another try from time to time."""
        if now >= self._forget_at:
            with self._lock:
                self._unknown.clear()
                self._skipped, self._forget_at = (), now + LONGEST_DEFERRAL
        return self._skipped

    def after(self, least: float, now: float) -> float:
        """Return the delay of the next run: at least `least`, and after the runs deferred before it."""
        with self._lock:
            self._last = max(self._last, now) + 1 / A_SECOND
            return max(least, self._last - now)

    def leave_to_others(self, run: Run, not_here: BaseException) -> Outcome:
        """Defer a run for a worker that has its code. The back-off is a tenth of the run's age."""
        with instrument("workflow.unknown", workflow=run.name, id=run.id, problem=str(not_here)):
            age = (run.started_at - run.created_at).total_seconds()
        if isinstance(not_here, UnknownWorkflow) and not_here.name == run.name:
            self._count_unknown(run)
        seconds = self.after(max(age / 10, SHORTEST_DEFERRAL), time.monotonic())
        error = serializer.encode_error(not_here)
        return Deferred(min(seconds, LONGEST_DEFERRAL), forgiven=1, keeps_position=True, error=error)

    def _count_unknown(self, run: Run) -> None:
        with self._lock:
            ids = self._unknown[run.name]
            ids.add(run.id)
            if len(ids) < MANY or run.name in self._skipped:
                return
            self._skipped += (run.name,)
        logger.warning(SKIPPING, run.name, extra={"event": "workflow_skipped", "workflow": run.name})
