"""Shared parts of durable calls: finding a run's database, recording effects, and running commands.

The effect of a call is committed in the same transaction as its checkpoint, in the run's database.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple, TypeVar

from django.db import connections

from django_durable.database import routing, statements
from django_durable.database.retry import (
    RetryState,
    retry_on_outage,
    transaction,
)
from django_durable.exceptions import (
    Cancel,
    ControlFlow,
    TransitionRefused,
    WorkflowNotFound,
)
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.runs import commands as cancels
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.ownership import lock_own_run
from django_durable.runs.results import CommittedBefore, write_checkpoint
from django_durable.workflows.replay.history import read_step
from django_durable.workflows.replay.records import Operation, at_once, converted, raised, replayed
from django_durable.workflows.runtime.context import WorkflowContext, current, running_workflow
from django_durable.workflows.runtime.driver import is_plain_call, perform
from django_durable.workflows.runtime.fencing import guarded

E = TypeVar("E", bound=BaseException)


class RunAddress(NamedTuple):
    """The id of a run, and its database if that is known."""

    id: str
    using: str | None = None


def find(ids: Sequence[str]) -> dict[str, str]:
    """Map the ids of existing runs to their databases.

    Return an empty dict if only the current database is relevant, as it is in a body.
    """
    if not routing.has_several() or routing.pinned() or current() is not None:
        return {}
    return routing.find_rows(WorkflowStatus, filter(statements.is_storable, ids), routing.visible())


def databases_of(runs: Sequence[RunAddress]) -> list[str]:
    """Return the database of each run, or the current database for a run that does not exist."""
    found, here = find([run.id for run in runs if run.using is None]), routing.current()
    return [run.using or found.get(run.id, here) for run in runs]


def database_of(workflow_id: str, known: str | None = None) -> str:
    """Return the database of one run, or the current database if the run does not exist."""
    return known or find([workflow_id]).get(workflow_id) or routing.current()


def by_database(runs: Sequence[RunAddress]) -> dict[str, list[str]]:
    """Group the ids by database. There is always at least one group."""
    groups: dict[str, list[str]] = {}
    for run, using in zip(runs, databases_of(runs), strict=True):
        groups.setdefault(using, []).append(run.id)
    return groups or {routing.current(): []}


def explained(error: E, using: str) -> E | WorkflowNotFound:
    """If the error is a WorkflowNotFound, add a hint that a body can only reach runs in its own database."""
    if not isinstance(error, WorkflowNotFound) or not routing.has_several():
        return error
    return WorkflowNotFound(
        error.workflow_id,
        f"a workflow body reaches only runs in its own database, {using!r}. "
        "If this run is in another one, make the call in a step.",
    )


class WriteResult(NamedTuple):
    """The return value of an effect, and the id of the run that it started or found."""

    value: Any = None
    child: str | None = None


Effect = Callable[[int], WriteResult]
Write = Callable[[Checkpoint, str], bool]  # stores a checkpoint, like `write_checkpoint`


def effect(context: WorkflowContext, name: str, do: Effect, *, own_row_first: bool = True) -> Operation:
    """Call `do` in the transaction that records its value. This takes one step number."""
    return _recorded(
        context, name, lambda number: commit_effect(context, number, name, do, own_row_first=own_row_first)
    )


def observe(context: WorkflowContext, name: str, read: Callable[[], Any]) -> Operation:
    """Read a value that may change, and record it. This takes one step number."""
    return _recorded(context, name, lambda number: _read_and_keep(context, number, name, read))


def _recorded(context: WorkflowContext, name: str, act: Callable[[int], Any]) -> Operation:
    """Replay the checkpoint of the next step number, or call `act` if there is none."""
    number, recorded = context.begin_call(name, title=name)
    return at_once(lambda: act(number) if recorded is None else replayed(recorded))


def commit_effect(
    context: WorkflowContext,
    number: int,
    name: str,
    do: Effect,
    *,
    own_row_first: bool = True,
    write: Write = write_checkpoint,
) -> Any:
    """Call `do` and record its value or error.

    If an earlier attempt has already committed, roll this one back and return the earlier result.
    """
    retries = RetryState(context.using)
    while True:
        try:
            with transaction(context.using):
                if own_row_first:
                    lock_own_run(context.fence, context.using)
                # Signal receivers are not part of the body.
                with running_workflow(None), routing.DatabaseScope(context.using, pinned=True):
                    done = do(number)
                _record(context, number, name, done, write)
            context.witnesses.confirm_step(number)
            return done.value
        except CommittedBefore:
            return _found(context, number)
        except ControlFlow:
            raise
        except Exception as error:
            failure = error
        if not retries.wait(failure):
            return record_error(context, number, name, failure, write)


def _record(context: WorkflowContext, number: int, name: str, done: WriteResult, write: Write) -> None:
    run = context.run
    output = serializer.encode(done.value, f"the result of {name}", run.serialization)
    checkpoint = Checkpoint.of(run, number, name, output, child=done.child)
    if not write(checkpoint, context.using):
        raise CommittedBefore


def _read_and_keep(context: WorkflowContext, number: int, name: str, read: Callable[[], Any]) -> Any:
    try:
        value = retry_on_outage(read, context.using)
    except WorkflowNotFound as missing:
        return record_error(context, number, name, missing)
    return record_value(context, number, name, value)


def record_value(context: WorkflowContext, number: int, name: str, value: Any) -> Any:
    """Record and return a value that has no effect to commit with it."""
    run = context.run
    output = serializer.encode(value, f"the result of {name}", run.serialization)
    context.record(Checkpoint.of(run, number, name, output))
    return value


def record_error(
    context: WorkflowContext, number: int, name: str, error: Exception, write: Write = write_checkpoint
) -> Any:
    """Record the error and return it as `Raised`, or return the result that an earlier attempt committed."""
    run, error = context.run, explained(error, context.using)
    text = serializer.encode_error(error)
    checkpoint = Checkpoint.of(run, number, name, error=text)
    if retry_on_outage(lambda: write(checkpoint, context.using), context.using):
        return raised(error, text, number)
    return _found(context, number)


def _found(context: WorkflowContext, number: int) -> Any:
    return replayed(retry_on_outage(lambda: read_step(context.run.id, number, context.using), context.using))


def depth(using: str) -> int:
    """Return the number of open atomic blocks on this thread's connection."""
    return len(connections[using].atomic_blocks)


def as_step(verb: str, act: Callable[[], Any], becomes: Callable[[Any], Any] = lambda value: value) -> Any:
    """Run a command such as `retry`. Inside a body it is a step, and happens exactly once."""
    if is_plain_call():
        return becomes(act())
    return perform(f"{verb}()", lambda: converted(_begin(verb, act), becomes))


def _begin(verb: str, act: Callable[[], Any]) -> Operation:
    context = current()
    if context is None:
        return at_once(lambda: guarded(act))
    return effect(context, f"durable.{verb}", lambda number: WriteResult(act()), own_row_first=False)


def change_each(runs: Sequence[RunAddress], change: Callable[..., list[str]]) -> list[str]:
    """Call `change(ids, using=…)` once for each database, and return all ids that it changed."""
    groups = by_database(runs)
    # A command raises an error when it can't change the only id that it is given. A run that is alone in its
    # database is still one of several here, so it is skipped instead.
    skipped = (TransitionRefused, WorkflowNotFound) if len(groups) > 1 else ()
    changed: list[str] = []
    for using, ids in groups.items():
        with suppress(*skipped):
            changed += change(ids, using=using)
    return changed


def cancel(runs: Sequence[RunAddress], *, reason: str, cascade: bool) -> Any:
    """Cancel runs, as a step inside a body. The caller's own run ends last, by raising Cancel."""
    context, ids = current(), [run.id for run in runs]
    own = None if context is None else context.run.id
    if not cascade and set(ids) == {own}:
        raise Cancel(reason)

    act = partial(cancels.cancel, reason=reason, cascade=cascade, own=own)

    def ended(changed: list[str]) -> list[str]:
        if own in changed:
            raise Cancel(reason or (cancels.PARENT_CANCELLED if own not in ids else ""))
        return changed

    return as_step("cancel", lambda: change_each(runs, act), ended)
