"""Decodes a run's arguments, calls its body once, and turns the value or error into an outcome."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django_durable.claimed_run import (
    Completed,
    Failed,
    NoLongerOwned,
    Outcome,
    Run,
    Wait,
    Waiting,
)
from django_durable.database.outages import await_database, is_outage, through_outages
from django_durable.exceptions import (
    ContinuedAsNew,
    Suspended,
    UnknownPatch,
    UnknownSerialization,
)
from django_durable.payloads import serializer
from django_durable.payloads.model_references import looked_up_at_once
from django_durable.registry import Call, WorkflowDeclaration
from django_durable.runs.parents_waiting_forever import warn_of_starvation
from django_durable.runs.suspend_and_wake import SuspendResult, suspend
from django_durable.workflows.active_executions import Execution
from django_durable.workflows.blocking_calls import in_thread
from django_durable.workflows.call_body import acall_body, call_body
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.continue_as_new import restart
from django_durable.workflows.outcome import outcome_of


def execute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, execution: Execution
) -> Outcome | None:
    """Call the body once. Returns None to call it again, after an outage or a wait that is already over."""
    given = _arguments(context, declaration, serializer.decode_call)
    if not isinstance(given, tuple):
        return given
    execution.enter_body(context)
    try:
        value = call_body(context, declaration, *given)
    except BaseException as error:
        execution.leave_body()
        return _conclude(context, declaration, error=error)
    execution.leave_body()
    return _conclude(context, declaration, value)


async def aexecute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, execution: Execution
) -> Outcome | None:
    run = context.run
    if serializer.is_plain_text(run.input, run.serialization):
        given = _arguments(context, declaration, serializer.decode_call)
    else:
        given = await in_thread(partial(_arguments, context, declaration, _decode_and_fetch))
    if not isinstance(given, tuple):
        return given
    value, error = None, None
    execution.enter_body(context)
    try:
        value = await acall_body(context, declaration, *given)
    except BaseException as raised:
        error = raised
    execution.leave_body()
    try:
        if error is None and serializer.is_plain(value, run.serialization):
            return _conclude(context, declaration, value)
        return await in_thread(partial(_conclude, context, declaration, value, error))
    finally:
        del error  # its traceback holds this frame


def _arguments(
    context: WorkflowContext, declaration: WorkflowDeclaration, decode: Callable[[str, str], Call]
) -> Call | Outcome | None:
    """Decode the run's arguments, for each call anew, as the body may mutate them.

    Returns `Failed` if they are invalid, or None after an outage.
    """
    run = context.run
    try:
        given = decode(run.input, run.serialization)
        declaration.check_call(*given)
    except UnknownSerialization:
        raise
    except BaseException as unreadable:
        if not is_outage(unreadable, context.using):
            return Failed(serializer.encode_error(unreadable), unreadable)
        await_database(context.using)  # loading a model instance among them failed
        return None
    return given


def _decode_and_fetch(text: str, tag: str) -> Call:
    with looked_up_at_once():
        return serializer.decode_call(text, tag)


def _conclude(
    context: WorkflowContext,
    declaration: WorkflowDeclaration,
    value: Any = None,
    error: BaseException | None = None,
) -> Outcome | None:
    """Turn the body's value or error into an outcome. Returns None to call the body again."""
    run = context.run
    if error is None:
        try:
            return Completed(
                serializer.encode(value, f"the result of workflow {run.name!r}", run.serialization)
            )
        except BaseException as refused:
            error = refused
    if isinstance(error, Suspended):
        return _leave(run, error.wait, context.using)
    if isinstance(error, UnknownPatch):
        raise error
    if isinstance(error, ContinuedAsNew):
        return restart(run, error, context.using)
    if not is_outage(error, context.using) or not context.lost_connections.allow_again(error):
        return outcome_of(error, context, declaration)
    return None


def _leave(run: Run, wait: Wait, using: str) -> Outcome | None:
    if wait.is_sleep:
        return Waiting(wait)
    match through_outages(lambda: suspend(run.fence, wait, using), using):
        case SuspendResult.HAS_COME:
            return None
        case SuspendResult.SUPERSEDED:
            return NoLongerOwned()
    through_outages(lambda: warn_of_starvation(run, wait.runs, using), using)
    return Waiting(wait, is_written=True)
