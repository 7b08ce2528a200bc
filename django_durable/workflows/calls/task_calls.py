"""Makes the calls by which a Django task reads, messages and controls other runs behave as in a view.

See `replay.task_history` for how a retry recognizes them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager, nullcontext
from functools import partial
from typing import Any, NamedTuple

from django.db import connections

from django_durable import compat
from django_durable.core.record_names import STATUS
from django_durable.core.run import Wait
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import UnexpectedStep, WorkflowNotFound
from django_durable.registry import Call
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.workflows.calls import base
from django_durable.workflows.replay.digests import build_digest, has_changed
from django_durable.workflows.replay.records import Operation, at_once, replayed
from django_durable.workflows.replay.task_history import Access, EarlierCall
from django_durable.workflows.runtime.context import (
    WorkflowContext,
    current_workflow,
    enclosing_workflow,
    running_workflow,
    step_here,
)
from django_durable.workflows.runtime.driver import wants_coroutine
from django_durable.workflows.runtime.guards import warn_about_arguments, warn_about_payload

NO_PAYLOAD = object()


def unrecorded_in_task_transaction() -> AbstractContextManager[None]:
    """Return a context manager that leaves calls unrecorded if a Django task is inside `atomic()`."""
    step = step_here.get()
    context = enclosing_workflow() if step is None or step.is_task else None
    if context is None or not _is_in_task_transaction(context):
        return nullcontext()
    context.stop.check()
    # The call joins the transaction, as it would in a view, and a retry repeats the whole transaction.
    return running_workflow(None)


def unrecorded_write_in_task_transaction(call: str) -> AbstractContextManager[None]:
    """Do the same for a send or a command, which no step or wait may follow. `call` is its name."""
    context = current_workflow()
    if context is None or context.task is None or not _is_in_task_transaction(context):
        return nullcontext()
    context.task.unrecorded_write = call
    return unrecorded_in_task_transaction()


def _is_in_task_transaction(context: WorkflowContext) -> bool:
    if wants_coroutine.get() or context.task is None:
        return False
    return compat.get_atomic_depth(connections[context.using]) > context.atomic_depth


class NewCall(NamedTuple):
    """A call that isn't replayed from the history."""

    number: int
    access: Access | None  # None in a workflow
    earlier: list[EarlierCall | None]  # for each of its effects, the call of an earlier attempt that had it

    def build_fingerprints(self, skipped: Iterable[int] = ()) -> str | None:
        """Return the `fingerprints` of its checkpoint. `skipped` has the indexes of effects that it lacks."""
        if self.access is None:
            return None
        return self.access._replace(skipped=[self.access.calls[index] for index in skipped]).dumps()


def record_effects(
    context: WorkflowContext,
    name: str,
    effects: Iterable[object],
    write: Callable[[NewCall], Any],
    *,
    payload: object = NO_PAYLOAD,
    is_current: Callable[[StoredCheckpoint], bool] = lambda recorded: True,
) -> Operation:
    """Make a durable call that affects other runs, like `base.record_call()`.

    In a task, `effects` identify what the call does, such as a message to each recipient. A retry warns if it
    repeats them with another `payload`, and reads again unless the recorded result `is_current`.
    """
    effects = list(effects)
    task = context.task
    if task is None:
        return base.record_call(
            context, name, lambda number: write(NewCall(number, None, [None] * len(effects)))
        )
    calls = task.identify(name, effects)
    number, recorded = context.begin_call(name, title=name)
    task.note_access(number)
    call: Call = ((payload,), {})

    def check_payload(digest: str | None) -> None:
        if digest is not None and has_changed(digest, context.run.id, 0, None, call):
            warn_about_payload(context, number)

    def replay(recorded: StoredCheckpoint) -> Any:
        access = Access.of(recorded)
        if access is not None and access.calls != calls:
            if not (task.had_begun or context.is_dry_run):  # Its enqueues keep it from departing.
                raise context.stop.set(UnexpectedStep(context.run.id, number, f"{name} of another run", name))
            warn_about_arguments(context, number, name)
        elif access is not None:
            check_payload(access.digest)
        return replayed(recorded)

    def is_repeated(recorded: StoredCheckpoint) -> bool:
        access = Access.of(recorded)
        if access is None or access.calls != calls or access.skipped:
            return False
        return recorded.error is None and is_current(recorded)

    def execute() -> Any:
        if recorded is not None:
            if not task.is_open or context.is_dry_run or is_repeated(recorded):
                return replay(recorded)
            task.depart(number)
        earlier = [task.find_earlier(each) for each in calls]
        for each in filter(None, earlier):
            check_payload(each.digest)
        first = earlier[0] if earlier else None
        if first is not None and first.calls == calls:
            return base.record_copy(context, number, name, first, Access(calls, first.digest).dumps())
        digest = None if payload is NO_PAYLOAD else build_digest(context.run.id, 0, call)
        access = Access(calls, digest)
        fingerprints = access.dumps()
        act = partial(write, NewCall(number, access, earlier))
        return base.recording_errors(
            context, number, name, act, lambda row: row._replace(fingerprints=fingerprints)
        )

    return at_once(execute)


def record_status(context: WorkflowContext, read: Callable[[], str], *, is_used: bool) -> Operation:
    """Record the status of a run. Unless it `is_used`, the caller only checks that the run exists."""

    def is_current(recorded: StoredCheckpoint) -> bool:
        try:
            status = retry_on_outage(read, context.using)
        except WorkflowNotFound:
            return False
        return not is_used or status == replayed(recorded)

    def write(call: NewCall) -> str:
        status = retry_on_outage(read, context.using)
        fingerprints = call.build_fingerprints()
        context.journal.record(
            base.build_checkpoint(context, call.number, STATUS, status, fingerprints=fingerprints)
        )
        return status

    return record_effects(context, STATUS, (), write, is_current=is_current)


def mark_suspended(context: WorkflowContext, wait: Wait) -> None:
    """Record that a Django task is being suspended, so that resuming it isn't mistaken for a retry."""
    task = context.task
    if task is None:
        return
    if wait.is_at_gate or context.get_gate_wait():  # A pause or a shutdown makes the task start again.
        context.note_interruption()
    if not wait.is_at_gate:  # There, its step has yet to begin.
        for change in task.take_fixing_writes():
            context.journal.commit(change)
    enqueues = task.enqueues
    if enqueues.last_step and enqueues.last_step > enqueues.suspended_after:
        context.journal.commit(task.build_mark(enqueues.last_step, suspended_seq=context.run.seq))
