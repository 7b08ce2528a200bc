"""Defers the runs that this worker can't execute, which means putting them back in their queue with a delay.

A worker does that if it lacks the code for a run, so that another worker or a later deploy can continue it.
"""

import logging
import threading
import time
from collections import defaultdict

from django_durable import exceptions
from django_durable.core.run import Deferred, Outcome, Run
from django_durable.instrumentation import instrument
from django_durable.payloads import serializer
from django_durable.payloads.classes import type_name
from django_durable.payloads.errors import Failure
from django_durable.payloads.redaction import redacted_failure
from django_durable.runs.stops import HELD, build_stop
from django_durable.workflows.execution import Execution
from django_durable.workflows.faults import has_had_effects

DEFERRALS_PER_SECOND = 50
SHARE_OF_SLOT = 1 / 4
LONGEST_REPLAY = 60.0  # seconds; a longer execution has probably made progress
SHORTEST_DEFERRAL = 5.0
LONGEST_DEFERRAL = 600.0
UNTIL_STARTED = 2 * HELD.total_seconds()
SKIP_AFTER = 100  # distinct runs of one unknown workflow after which claims skip that workflow
SKIPPING = "Many runs of the unknown workflow %r are queued, so this worker stops claiming them for now."

logger = logging.getLogger("django_durable.worker")


class Deferrals:
    """Staggers the delays of runs that this worker puts back because it can't execute them.

    Otherwise, thousands of them at the front of a queue would keep the worker from reaching any other run.
    """

    def __init__(self) -> None:
        self._last = 0.0  # when the last deferred run is due, at a steady rate
        self._lock = threading.Lock()
        self._unknown: defaultdict[str, set[str]] = defaultdict(set)  # run ids by workflow name
        self._skipped: tuple[str, ...] = ()  # unknown workflows with so many runs that none are claimed
        self._forget_at = 0.0

    def skipped_names(self, now: float) -> tuple[str, ...]:
        """Return the names of workflows that this worker has stopped claiming because it lacks their code.

        The list is cleared every LONGEST_DEFERRAL seconds.
        """
        if now >= self._forget_at:
            with self._lock:
                self._unknown.clear()
                self._skipped = ()
                self._forget_at = now + LONGEST_DEFERRAL
        return self._skipped

    def after(self, least: float, now: float, cost: float = 0.0) -> float:
        """Return the delay in seconds for the next deferred run, which is no less than `least`.

        `cost` is how long it has executed. Delays grow so that such runs come back at a rate of at most
        DEFERRALS_PER_SECOND, and take no more than SHARE_OF_SLOT.
        """
        with self._lock:
            gap = max(1 / DEFERRALS_PER_SECOND, min(cost, LONGEST_REPLAY) / SHARE_OF_SLOT)
            self._last = max(self._last, now) + gap
            return max(least, self._last - now)

    def leave_to_others(self, execution: Execution, reason: BaseException) -> Outcome:
        """Return an outcome that defers a run for which this worker lacks the right code.

        The delay is normally a tenth of the run's age, between SHORTEST_DEFERRAL and LONGEST_DEFERRAL. But a
        task or a step that has been refused halfway is attempted again only if someone starts the run.
        """
        run, now = execution.run, time.monotonic()
        problem = redacted_failure(Failure(type_name(type(reason)), str(reason), ""), run.name).message
        with instrument("workflow.unknown", workflow=run.name, id=run.id, problem=problem):
            age = (run.started_at - run.created_at).total_seconds()
        is_unknown = isinstance(reason, exceptions.UnknownWorkflow) and reason.name == run.name
        if is_unknown:
            self._count_unknown(run)
        if has_had_effects(reason):
            seconds = UNTIL_STARTED
        else:
            least = min(max(age / 10, SHORTEST_DEFERRAL), LONGEST_DEFERRAL)
            seconds = self.after(least, now, now - (execution.started_at or now))
        has_begun = execution.has_begun
        error = serializer.encode_error(reason, None if is_unknown and not has_begun else build_stop(reason))
        return Deferred(
            seconds, forgiven=1, keeps_position=True, keeps_limits=has_begun, error=error, cause=reason
        )

    def _count_unknown(self, run: Run) -> None:
        with self._lock:
            ids = self._unknown[run.name]
            ids.add(run.id)
            if len(ids) < SKIP_AFTER or run.name in self._skipped:
                return
            self._skipped += (run.name,)
        logger.warning(SKIPPING, run.name, extra={"event": "workflow_skipped", "workflow": run.name})
