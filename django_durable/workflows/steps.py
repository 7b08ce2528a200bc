"""Runs one step: returns its record if there is one, else calls it and records the result.

An error is a result too: it is recorded, raised here now, and raised again at every replay.
"""

from __future__ import annotations

from functools import partial
from hashlib import sha256
from typing import Any

from django_durable.database.outages import is_outage
from django_durable.exceptions import NotSerializable, PayloadTooLarge
from django_durable.payloads import serializer
from django_durable.registry import StepDeclaration
from django_durable.runs.step_record import Checkpoint, Receipt, StepNumber
from django_durable.workflows.atomic_steps import AtomicStep
from django_durable.workflows.calls_that_write import refuse_open_transaction
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.lost_connections import LostConnections
from django_durable.workflows.replay import (
    Commit,
    DurableCall,
    FromRecord,
    NonBlocking,
    Operation,
    as_replayed,
    at_once,
    is_light,
    raised,
    replayed,
)
from django_durable.workflows.sleep import remembered, rest, rest_if_lost
from django_durable.workflows.step_attempts import Attempts, Body, StepOutcome, body_of, try_once
from django_durable.workflows.sync_and_async import perform


def call_step(
    context: WorkflowContext, step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    """Return the step's recorded result, or run the step and record its result."""
    instead = f"{getattr(step.function, '__name__', 'its')}.acall()"
    return perform(
        step.title, partial(_begin, context, step, args, kwargs), is_async=step.is_async, instead=instead
    )


def _begin(
    context: WorkflowContext, step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> DurableCall:
    if not context.is_async:
        refuse_open_transaction(context, step.title)
    number = context.take_number()
    recorded = context.find(number, step.name)
    if recorded is not None:
        return FromRecord(recorded) if is_light(recorded) else at_once(lambda: replayed(recorded))
    if step.lacks_idempotency_key(args, kwargs):
        kwargs = {**kwargs, "idempotency_key": _idempotency_key(context.run.id, number, step.name)}
    running = _run(context, number, step, body_of(step, args, kwargs))
    has_tried = -number in context.history
    return NonBlocking(running) if step.is_async and not has_tried else running


def _idempotency_key(workflow_id: str, number: StepNumber, name: str) -> str:
    """Build a step's idempotency key. It includes the name, as a retry or rewind may reuse the number.

    In a task the number may change after a crash, so the call's key is used instead.
    """
    call = number if number.key is None else sha256(number.key.encode()).hexdigest()[:16]
    return f"{workflow_id}-{call}-{sha256(name.encode()).hexdigest()[:8]}"


def _run(context: WorkflowContext, number: int, step: StepDeclaration, body: Body) -> Operation:
    attempts = Attempts(step, context.run.id, number)
    if -number in context.history:
        yield from remembered(context, attempts)
    if step.atomic:
        ended, committed = yield from AtomicStep(context, attempts, body).run()
        if committed:
            return ended.value
    else:
        value, error = yield from try_once(attempts, body)
        ended = (
            attempts.succeeded(value)
            if error is None
            else (yield from _retry(context, attempts, body, error))
        )
    context.refuse_given_up(number)
    result, receipt = _record(context, number, step, ended)
    if receipt is not None:
        yield Commit(receipt)
    return result


def _retry(context: WorkflowContext, attempts: Attempts, body: Body, error: BaseException) -> Operation:
    """Try a failed step again until it has an outcome. An outage costs no attempt."""
    lost = LostConnections(attempts.step.title, context.run.id, context.using)
    while True:
        if not (is_outage(error, context.using) and (yield from rest_if_lost(context, lost, error))):
            ended = attempts.failed(error)
            if isinstance(ended, StepOutcome):
                return ended
            yield from rest(context, attempts, ended)
        value, failure = yield from try_once(attempts, body)
        if failure is None:
            return attempts.succeeded(value)
        error = failure


def _record(
    context: WorkflowContext, number: int, step: StepDeclaration, ended: StepOutcome
) -> tuple[Any, Receipt | None]:
    """Record the step's outcome. Returns it as a replay would, and the receipt that an async body awaits."""
    run, failure = context.run, ended.error
    output = error = None
    try:
        if failure is None:
            output = serializer.encode(ended.value, f"the result of {step.title}", run.serialization)
    except (NotSerializable, PayloadTooLarge) as refused:
        failure = refused
    if failure is not None:
        error = serializer.encode_error(failure)
    receipt = context.hand_over(
        Checkpoint.of(run, number, step.name, output, error, attempts=ended.attempts, seconds=ended.seconds)
    )
    if failure is not None and error is not None:
        return raised(failure, error, number), receipt
    return as_replayed(ended.value, output or "", run.serialization), receipt
