"""gather() and wait_first(), which wait for all of several runs or for the first to end."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from typing import Any

from django.db import connections
from django.utils import timezone

from django_durable.core.run import Wait
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import (
    InvalidIdentifier,
    InvalidOption,
    UnexpectedStep,
    WaitInTransaction,
    WorkflowNotFound,
)
from django_durable.exceptions.messages import quoted
from django_durable.models import WorkflowStatus
from django_durable.workflows.calls.base import (
    RunAddress,
    by_database,
    databases_of,
    record_error,
    record_value,
)
from django_durable.workflows.calls.handle import Handle, addresses_of, id_of
from django_durable.workflows.calls.results import (
    RESULT,
    EndedRun,
    refuse_own,
    result_checkpoint,
    settled,
    settled_and_missing,
    write_results,
)
from django_durable.workflows.calls.sleep import NOTHING, growing_pauses, poll_until
from django_durable.workflows.replay.records import Operation, Pause, Raised, converted, replayed
from django_durable.workflows.runtime.context import WorkflowContext, current

WAIT_FIRST = "durable.wait_first"
HANDLES = "runs as enqueue() returns them, or their ids, and no results"


def gather(runs: Sequence[str | Handle], *, return_exceptions: bool) -> Operation:
    """Wait for the results of all runs. Inside a body, each result gets its own checkpoint."""
    context, ids = current(), _ids("gather()", runs)
    if context is None:
        return _gather_outside(addresses_of(runs), return_exceptions)
    context.refuse_open_transaction("gather()")
    refuse_own(context, ids, "gather()")
    numbers = [context.take_number() for _ in ids]
    return _gather(context, numbers, ids, return_exceptions)


def _ids(call: str, runs: Sequence[Any]) -> list[str]:
    for run in runs:
        if not isinstance(run, str | Handle):
            several = isinstance(run, list | tuple | set | dict)
            hint = f"put a * before the {type(run).__name__}" if several else f"{call} takes {HANDLES}"
            fault = f"must be a text or a handle; it is {quoted(run)}: {hint}"
            raise InvalidIdentifier("workflow id", fault)
    return [id_of(run) for run in runs]


def _gather(
    context: WorkflowContext, numbers: Sequence[int], ids: Sequence[str], return_exceptions: bool
) -> Operation:
    recorded = [context.find(number, RESULT) for number in numbers]
    failed = [row for row in recorded if row is not None and row.error is not None]
    if failed and not return_exceptions:
        return _all([replayed(row) for row in failed], return_exceptions)
    while not all(recorded):
        found = retry_on_outage(lambda: _settled_or_errors(ids, context.using), context.using)
        missing = [run for run in ids if isinstance(found.get(run), Raised)]
        if missing and not return_exceptions:
            at = ids.index(missing[0])
            not_found = result_checkpoint(context, numbers[at], found[ids[at]], ids[at])
            return write_results(context, [not_found])[0]
        left = [workflow_id for workflow_id in ids if workflow_id not in found]
        if not left:
            pairs = zip(numbers, ids, strict=True)
            ended = [result_checkpoint(context, number, found[run], run) for number, run in pairs]
            return _all(write_results(context, ended), return_exceptions, context)
        # Wait only for the last unfinished run. It will probably end last, which saves wake-ups.
        yield Wait(runs=(left[-1],))
    return _all([replayed(row) for row in recorded if row is not None], return_exceptions, context)


def _settled_or_errors(ids: Sequence[str], using: str) -> dict[str, EndedRun | Raised]:
    """Return the ended runs by id, with a WorkflowNotFound for each run that does not exist."""
    ended, missing = settled_and_missing(ids, using)
    hint = f"gather() takes {HANDLES}"
    return {**ended, **{each: Raised(WorkflowNotFound(each, hint)) for each in missing}}


def _all(values: Sequence[Any], return_exceptions: bool, context: WorkflowContext | None = None) -> Any:
    failed = [value for value in values if isinstance(value, Raised)]
    if failed and not return_exceptions:
        return Raised(failed[0].error, tuple(step for value in failed for step in value.steps))
    if context is not None:
        for error, steps in failed:
            context.note_failure(error, steps)
    return [value.error if isinstance(value, Raised) else value for value in values]


def wait_first(runs: Sequence[str | Handle]) -> Operation:
    """Wait for the first run to end, and return its handle. Inside a body this is recorded."""
    context, ids = current(), _ids("wait_first()", runs)
    if not ids or len(set(ids)) < len(ids):
        raise InvalidOption("wait_first() needs one or more runs, without duplicates")
    if context is None:
        return _wait_first_outside(addresses_of(runs))
    context.refuse_open_transaction("wait_first()")
    if len(ids) == 1:
        refuse_own(context, ids, "wait_first()")
    return converted(_wait_first(context, context.take_number(), ids), Handle)


def _wait_first(context: WorkflowContext, number: int, ids: Sequence[str]) -> Operation:
    recorded = context.find(number, WAIT_FIRST)
    if recorded is not None:
        winner = replayed(recorded)
        if not isinstance(winner, Raised) and winner not in ids:
            context.broken_by = UnexpectedStep(
                context.run.id, number, f"{WAIT_FIRST} of {winner}", WAIT_FIRST
            )
            raise context.broken_by
        return winner
    own = WorkflowStatus.objects.using(context.using).filter(pk__in=ids, parent=context.run.id)
    are_children = retry_on_outage(own.count, context.using) == len(ids)
    wait = Wait(runs=tuple(ids), children_only=are_children)
    try:
        found = yield from poll_until(context, lambda: _first(ids, context.using), wait, None)
    except WorkflowNotFound as missing:
        return record_error(context, number, WAIT_FIRST, missing)
    return record_value(context, number, WAIT_FIRST, found)


def _first(ids: Sequence[str], using: str) -> Any:
    return next(iter(retry_on_outage(lambda: settled(ids, using), using)), NOTHING)


def _wait_first_outside(runs: Sequence[RunAddress]) -> Operation:
    groups = by_database(runs)

    def poll() -> Any:
        firsts = {using: _first(ids, using) for using, ids in groups.items()}
        ended = [Handle(first, using) for using, first in firsts.items() if first is not NOTHING]
        if len(ended) > 1:
            ended.sort(key=lambda run: run.record.completed_at or timezone.now())
        return ended[0] if ended else NOTHING

    return (yield from _poll_until_found(poll, groups))


def _gather_outside(runs: Sequence[RunAddress], return_exceptions: bool) -> Operation:
    located = [RunAddress(run.id, using) for run, using in zip(runs, databases_of(runs), strict=True)]
    groups = by_database(located)

    def poll() -> Any:
        parts = {using: _whole(ids, using, return_exceptions) for using, ids in groups.items()}
        return NOTHING if NOTHING in parts.values() else parts

    found = yield from _poll_until_found(poll, groups)
    ends = (found[run.using][run.id] for run in located)
    return _all([end if isinstance(end, Raised) else end.outcome() for end in ends], return_exceptions)


def _poll_until_found(poll: Callable[[], Any], databases: Collection[str]) -> Operation:
    for pause in growing_pauses():
        found = poll()
        if found is not NOTHING:
            return found
        if any(connections[using].in_atomic_block for using in databases):
            raise WaitInTransaction("waiting for runs that have not ended")
        yield Pause(pause)


def _whole(ids: Sequence[str], using: str, return_exceptions: bool) -> Any:
    found = _settled_or_errors(ids, using)
    missing = [each.error for each in found.values() if isinstance(each, Raised)]
    if missing and not return_exceptions:
        raise missing[0]
    return found if len(found) == len(set(ids)) else NOTHING
