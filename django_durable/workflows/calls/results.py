"""Waits for the result of a run, either in another run or outside of workflows."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence
from datetime import timedelta
from functools import partial
from typing import Any, NamedTuple

from django.db import connections

from django_durable.core.run import Wait
from django_durable.core.states import FINAL, PARKED, Status
from django_durable.database.retry import retry_on_outage
from django_durable.database.statements import batch_slices
from django_durable.diagnostics.waiting import why_waiting
from django_durable.exceptions import (
    ChildCancelled,
    InvalidOption,
    ResultTimeout,
    StepFailed,
    Superseded,
    WaitInTransaction,
    WorkflowCancelled,
    WorkflowFailed,
    WorkflowNotFound,
    WorkflowParked,
)
from django_durable.exceptions.tracebacks import show_traceback
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.errors import restore
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.results import write_checkpoints
from django_durable.workflows.calls.base import explained
from django_durable.workflows.calls.sleep import NOTHING, poll_until, seconds_of, timer
from django_durable.workflows.replay.records import DurableCall, Operation, Pause, Raised, replayed
from django_durable.workflows.runtime.context import WorkflowContext, required

RESULT = "durable.result"
RESULT_TIMER = "durable.result.timer"
SHORTEST_POLL = 0.01
LONGEST_POLL = 0.5
SILENT_FOR = 3.0  # seconds until result() checks why the run is still waiting

logger = logging.getLogger("django_durable.result")


class EndedRun(NamedTuple):
    """The status and payloads of a run that has ended."""

    id: str
    status: str
    output: str | None
    error: str | None
    serialization: str

    def outcome(self) -> Any:
        """Return the body's value, or the run's error as `Raised`, for a caller outside of workflows."""
        error = self.failure(WorkflowCancelled)
        if error is not None:
            show_traceback(error, f"workflow {self.id}")
            return Raised(error)
        return None if self.output is None else serializer.decode(self.output, self.serialization)

    def failure(self, cancelled: type[WorkflowCancelled]) -> BaseException | None:
        if self.status == Status.SUCCESS:
            return None
        if self.status == PARKED:
            return WorkflowParked(self.id)
        if self.status == Status.CANCELLED:
            return cancelled(self.id, getattr(restore(self.error), "reason", "") if self.error else "")
        rebuilt = serializer.decode_error(self.error or "")
        if isinstance(rebuilt, StepFailed):
            return WorkflowFailed(self.id, rebuilt.path, rebuilt.message, rebuilt.traceback)
        return rebuilt


def settled(ids: Sequence[str], using: str) -> dict[str, EndedRun]:
    """Return the ended runs among `ids` in order of completion. Raise WorkflowNotFound if one is missing."""
    ended, missing = settled_and_missing(ids, using)
    for workflow_id in missing:
        raise WorkflowNotFound(workflow_id)
    return ended


def settled_and_missing(ids: Sequence[str], using: str) -> tuple[dict[str, EndedRun], list[str]]:
    """Return the ended runs among `ids` in order of completion, and the ids that do not exist."""
    runs = WorkflowStatus.objects.using(using).filter(pk__in=ids).order_by("completed_at")
    rows = list(runs.values_list("id", "status", "output", "error", "serialization"))
    known = {row[0] for row in rows}
    ended = {row[0]: EndedRun(*row) for row in rows if row[1] in FINAL}
    return ended, [workflow_id for workflow_id in ids if workflow_id not in known]


def refuse_own(context: WorkflowContext, ids: Sequence[str], call: str) -> None:
    """Raise InvalidOption if a body waits for its own run, because that wait would never end."""
    if context.run.id in ids:
        raise InvalidOption(
            f"workflow {context.run.id!r} waits for its own result by {call}, which could never come; "
            "wait for another run, or start the child under another id"
        )


def result(workflow_id: str, timeout: timedelta | float | None) -> DurableCall:
    context = required("result()")
    seconds = limit_of(timeout)
    context.refuse_open_transaction("result()")
    number = context.take_number()
    timer_number = 0 if seconds is None else context.take_number()
    return context.on_loop_if_recorded(
        await_result(context, number, workflow_id, timer_number=timer_number, seconds=seconds), number
    )


def poll_from_outside(
    workflow_id: str,
    using: Callable[[], str],
    ended: Callable[[], EndedRun | None],
    seconds: float | None,
) -> Operation:
    """Poll `ended` until it returns the run, for a caller outside of workflows.

    Raise WaitInTransaction instead of waiting inside a transaction. `using` returns the run's database. It
    may run a query, so it isn't called until the operation is driven.
    """
    began, pause, has_warned = time.monotonic(), SHORTEST_POLL, False
    while (run := ended()) is None:
        if connections[using()].in_atomic_block:
            raise WaitInTransaction("result() of a run that has not ended")
        if seconds is not None and time.monotonic() + pause > began + seconds:
            raise ResultTimeout(workflow_id, seconds)
        yield Pause(pause)
        pause = min(pause * 1.5, LONGEST_POLL)
        if not has_warned and time.monotonic() - began > SILENT_FOR:
            has_warned = True
            _say_why_waiting(workflow_id, using())
    return run.outcome()


def _say_why_waiting(workflow_id: str, using: str) -> None:
    """Log a warning if the wait needs an operator, such as when no worker runs or the queue is paused."""
    for reason in why_waiting(workflow_id, using):
        if reason.todo:
            logger.warning("result() of workflow %s still waits: %s", workflow_id, reason)
            return


def limit_of(timeout: timedelta | float | None) -> float | None:
    """Convert the timeout of result() to seconds. Raise InvalidOption if it is invalid."""
    return None if timeout is None else seconds_of("the timeout of result()", timeout)


def await_result(
    context: WorkflowContext,
    number: int,
    workflow_id: str,
    *,
    timer_number: int = 0,
    seconds: float | None = None,
) -> Operation:
    recorded = context.find(number, RESULT)
    if recorded is not None:
        return replayed(recorded)
    until = None if seconds is None else timer(context, timer_number, RESULT_TIMER, seconds)
    wait = Wait(runs=(workflow_id,))
    error: Exception | None
    try:
        refuse_own(context, [workflow_id], "result()")
        found = yield from poll_until(context, lambda: _poll(workflow_id, context.using), wait, until)
        error = None if found is not NOTHING else ResultTimeout(workflow_id, seconds or 0)
    except (WorkflowNotFound, InvalidOption) as hopeless:
        found, error = NOTHING, hopeless
    ended = [result_checkpoint(context, number, found if error is None else Raised(error), workflow_id)]
    return write_results(context, ended)[0]


def _poll(workflow_id: str, using: str) -> Any:
    return retry_on_outage(lambda: settled([workflow_id], using), using).get(workflow_id, NOTHING)


def result_checkpoint(
    context: WorkflowContext, number: int, found: EndedRun | Raised, workflow_id: str
) -> Checkpoint:
    """Build the checkpoint for an awaited run's result. Its output is copied without decoding."""
    run = context.run
    error = (
        explained(found.error, context.using) if isinstance(found, Raised) else found.failure(ChildCancelled)
    )
    output, tag = (
        (None, run.serialization) if isinstance(found, Raised) else (found.output, found.serialization)
    )
    text = None if error is None else serializer.encode_error(error)
    return Checkpoint.of(
        run, number, RESULT, None if text else output, text, serialization=tag, child=workflow_id
    )


def write_results(context: WorkflowContext, checkpoints: Sequence[Checkpoint]) -> list[Any]:
    """Record results, in one statement unless they are too large. Return them as a replay would."""
    for rows in batch_slices([checkpoint.size for checkpoint in checkpoints]):
        batch = checkpoints[rows]
        held = retry_on_outage(partial(write_checkpoints, batch, context.using), context.using)
        if len(held) < len(batch):
            raise Superseded(context.fence)
    return [
        Raised(serializer.decode_error(checkpoint.error, in_body=True), (checkpoint.step,))
        if checkpoint.error is not None
        else None
        if checkpoint.output is None
        else serializer.decode(checkpoint.output, checkpoint.serialization)
        for checkpoint in checkpoints
    ]
