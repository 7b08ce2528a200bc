"""Calls a run's body once, and turns the value or error into an outcome."""

from __future__ import annotations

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
from django_durable.registry import WorkflowDeclaration
from django_durable.runs.parents_waiting_forever import warn_of_starvation
from django_durable.runs.suspend_and_wake import SuspendResult, suspend
from django_durable.workflows.active_executions import Execution
from django_durable.workflows.arguments import Arguments
from django_durable.workflows.blocking_calls import in_thread
from django_durable.workflows.call_body import acall_body, call_body
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.continue_as_new import restart
from django_durable.workflows.outcome import outcome_of
from django_durable.workflows.recorded_enqueues import mark_suspended


def execute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, execution: Execution
) -> Outcome | None:
    """Call the body once. Returns None to call it again, after an outage or a wait that is already over."""
    arguments = Arguments(context.run, declaration.check_call)
    execution.enter_body(context)
    try:
        value = call_body(context, declaration, arguments)
    except BaseException as error:
        execution.leave_body()
        if error is arguments.error:
            return _reject_arguments(context, error)
        return _conclude(context, declaration, error=error)
    execution.leave_body()
    return _conclude(context, declaration, value)


async def aexecute_once(
    context: WorkflowContext, declaration: WorkflowDeclaration, execution: Execution
) -> Outcome | None:
    arguments = Arguments(context.run, declaration.check_call)
    value, error = None, None
    execution.enter_body(context)
    try:
        value = await acall_body(context, declaration, arguments)
    except BaseException as raised:
        error = raised
    execution.leave_body()
    try:
        if error is None and serializer.is_plain(value, context.run.serialization):
            return _conclude(context, declaration, value)
        if error is not None and error is arguments.error:
            return await in_thread(partial(_reject_arguments, context, error))
        return await in_thread(partial(_conclude, context, declaration, value, error))
    finally:
        del error  # its traceback holds this frame


def _reject_arguments(context: WorkflowContext, error: BaseException) -> Outcome | None:
    """Fail the run without a retry. Returns None if an outage kept a model instance from being loaded."""
    if isinstance(error, UnknownSerialization):
        raise error
    if not is_outage(error, context.using):
        return Failed(serializer.encode_error(error), error)
    await_database(context.using)
    return None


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
        mark_suspended(context)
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
