"""Replays a run without writing anything, to check that the code still matches its history."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any, NamedTuple
from uuid import uuid4

from django.db import Error, connections, transaction

from django_durable.core.run import Run, microseconds
from django_durable.core.states import Status
from django_durable.database import statements
from django_durable.database.errors import is_read_only
from django_durable.database.statements import aware
from django_durable.exceptions import (
    StepFailed,
    UnexpectedStep,
    UnknownPatch,
    WorkflowCancelled,
    WorkflowNotFound,
)
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.errors import describe, summary
from django_durable.payloads.redaction import redacted_failure, redacts
from django_durable.registry import workflows
from django_durable.runs.checkpoints import Checkpoint, StoredCheckpoint
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Receipt
from django_durable.workflows.body import Body
from django_durable.workflows.calls.base import depth
from django_durable.workflows.calls.results import RunResult
from django_durable.workflows.replay.history import read_history
from django_durable.workflows.replay.records import EndOfHistory
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.steps.call import call_step


class End(NamedTuple):
    """The result or error of the body in the dry run."""

    output: str | None = None
    error: BaseException | None = None


def against(row: WorkflowStatus, end: End) -> str:
    """Describe how the dry run's outcome differs from the recorded one.

    Return an empty string if they match, or if the body has no recorded outcome.
    """
    if row.status not in (Status.SUCCESS, Status.ERROR):
        return ""  # The run is still active, or it was ended from outside.
    settled = RunResult(row.id, row.status, row.output, row.error, row.serialization)
    recorded = settled.failure(WorkflowCancelled)
    if recorded is not None and end.error is not None:
        same = summary(row.error or "").type in _types(end.error)
        return "" if same else f"it raised {_shown(recorded, row)}, and here {_shown(end.error, row)}"
    if recorded is not None or end.error is not None:
        ends = [
            "it returned" if error is None else f"it raised {_shown(error, row)}"
            for error in (recorded, end.error)
        ]
        return f"when it was recorded {ends[0]}, and here {ends[1]}"
    return "" if _same_value(end.output, row) else "it returned another value than here"


def _types(error: BaseException) -> set[str]:
    """Return the error's type name and, for a StepFailed, also that of the original error."""
    own = summary(describe(error)).type
    return {own, error.path} if isinstance(error, StepFailed) else {own}


def _same_value(output: str | None, row: WorkflowStatus) -> bool:
    """Return whether the dry run's result equals the recorded one.

    The encoded strings are compared first, because a value may not equal itself. The decoded values are
    compared next, because equal sets may be encoded in different orders.
    """
    if output is None or row.output is None or output == row.output:
        return output == row.output
    return bool(
        serializer.decode(output, row.serialization) == serializer.decode(row.output, row.serialization)
    )


def _shown(error: BaseException | None, row: WorkflowStatus) -> str:
    if not redacts() or error is None:
        return repr(error)
    failure = redacted_failure(summary(describe(error)), row.name)
    return f"{failure.type}: {failure.message}"


class Refusals:
    """Collects the first words of each write that the database rejects, even if the error is caught."""

    def __init__(self) -> None:
        self.statements: list[str] = []

    def watch(self, execute: Callable[..., Any], sql: Any, *rest: Any) -> Any:
        try:
            return execute(sql, *rest)
        except Error as error:
            if is_read_only(error):
                self.statements.append(" ".join(str(sql).split()[:3]))
            raise


@contextmanager
def writing_nothing(using: str) -> Iterator[Refusals]:
    """Make the database `using` read-only within the block. `on_commit` callbacks are not run."""
    refusals = Refusals()
    with transaction.atomic(using=using):
        statements.fetch("set_read_only", {}, using)
        try:
            with connections[using].execute_wrapper(refusals.watch):
                yield refusals
        finally:
            transaction.set_rollback(True, using=using)


@dataclass(frozen=True, slots=True)
class Replay:
    """The result of a dry run. `divergence` says how the body departed from its history, if it did."""

    workflow_id: str
    name: str
    steps: int  # the number of recorded steps
    replayed: int
    divergence: str = ""
    stopped_at: str = ""  # the first unrecorded call, where a real execution would continue

    @property
    def fits(self) -> bool:
        return not self.divergence


class ReplayContext(WorkflowContext):
    """A context that only replays recorded calls, and stops the body at the first unrecorded one.

    An async body ends once each of its branches has reached an unrecorded call.
    """

    is_dry_run = True
    stopped_at: EndOfHistory | None = None

    def find(self, number: int, name: str) -> StoredCheckpoint | None:
        recorded = WorkflowContext.find(self, number, name)
        if recorded is None and not self.was_given_up(number):
            self.refuse_live(number, name)
        return recorded

    def refuse_live(self, number: int, name: str) -> None:
        end = EndOfHistory(number, name)
        self.stopped_at = self.stopped_at or end
        if not self.is_async:
            self.broken_by = end
        raise end


class NoWriter(Writer):
    """A writer that raises instead of writing."""

    def submit(self, *receipts: Receipt) -> None:
        write = receipts[0].write
        assert isinstance(write, Checkpoint), "every other write follows a lookup that ends the replay"
        raise EndOfHistory(write.step, write.name)


def replay(workflow_id: str, using: str) -> Replay:
    """Replay a run without writing anything.

    Raise WorkflowNotFound or UnknownWorkflow if the run or its workflow doesn't exist. An error from decoding
    the arguments is raised too.
    """
    runs = WorkflowStatus.objects.using(using).filter(pk=workflow_id)
    row = runs.first() if statements.is_storable(workflow_id) else None
    if row is None:
        raise WorkflowNotFound(workflow_id)
    declaration = workflows.get(row.name)
    history = read_history(workflow_id, using)
    with writing_nothing(using) as refusals:
        context = ReplayContext(
            _run(row),
            history,
            NoWriter(using),
            using,
            call_step,
            atomic_depth=depth(using),
            is_async=declaration.is_async,
        )
        body = Body(context, declaration)
        end = _end(body)
    if body.argument_error is not None:
        raise body.argument_error
    divergence = _written(refusals, context) or _divergence(row, context, end)
    stopped_at = "" if context.stopped_at is None else str(context.stopped_at)
    count = sum(number > 0 for number in history)
    return Replay(workflow_id, row.name, count, min(context.calls, count), divergence, stopped_at)


def _end(body: Body) -> End:
    try:
        return End(serializer.encode(body.call(), "the result", body.context.run.serialization))
    except BaseException as error:
        return End(error=error)


def _written(refusals: Refusals, context: ReplayContext) -> str:
    if not refusals.statements:
        return ""
    return (
        f"after call {context.calls} the body itself writes to the database or locks rows "
        f"({refusals.statements[0]} ...), which a replay refuses: let a step do it, and replay a run of that"
    )


def _divergence(row: WorkflowStatus, context: ReplayContext, end: End) -> str:
    if isinstance(end.error, UnexpectedStep | UnknownPatch) and end.error is context.broken_by:
        return str(end.error)
    if context.stopped_at is not None:
        return "" if context.is_async else _left_over(context)
    return _left_over(context) or against(row, end)


def _left_over(context: ReplayContext) -> str:
    for number, recorded in sorted(context.history.items()):
        if number > 0 and not context.numbering.has_taken(number):
            return f"the history goes on with {recorded.name!r} as number {number}, the body does not"
    return ""


def _run(row: WorkflowStatus) -> Run:
    """Build a `Run` as a claim would, but without a deadline and with a token that owns nothing."""
    return Run(
        row.id,
        uuid4(),
        row.name,
        row.queue,
        row.input,
        row.serialization,
        row.attempt,
        row.max_attempts,
        row.claims,
        row.partition_key,
        row.limit_key,
        microseconds(aware(row.created_at)),
        microseconds(datetime.now(UTC)),
        None,
        row.parent_id,
        json.dumps(row.headers),
        row.rank or 0,
        row.seq or 0,
        True,
    )
