"""Runs one step: returns its record if there is one, else calls it and records the result.

An error is a result too: it is recorded, raised here now, and raised again at every replay.

Most steps succeed at their first attempt, so `_call` and `_acall` make it directly. Whatever may have to wait
or change threads is an `Operation`, which is written once for sync and async bodies.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django_durable.database.outages import is_outage
from django_durable.exceptions import NotSerializable, PayloadTooLarge
from django_durable.payloads import serializer
from django_durable.registry import StepDeclaration
from django_durable.runs.checkpoints import Checkpoint, Receipt, StepNumber
from django_durable.workflows.atomic_steps import AtomicStep
from django_durable.workflows.blocking_calls import committed
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.durable_call import Commit, DurableCall, FromRecord, OnLoop, Operation, at_once
from django_durable.workflows.idempotency_key import idempotency_key
from django_durable.workflows.lost_connections import LostConnections
from django_durable.workflows.replay import as_replayed, is_light, raised, replayed
from django_durable.workflows.sleep import back_off, restore_attempts, wait_out_outage
from django_durable.workflows.step_attempts import (
    Attempts,
    Body,
    Result,
    StepOutcome,
    acall_once,
    body_of,
    call_once,
    try_once,
)
from django_durable.workflows.sync_and_async import LOST, adrive, drive, note_loss, perform, wants_coroutine


def call_step(
    context: WorkflowContext, step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    """Return the step's recorded result, or run the step and record its result."""
    if context.is_async or step.is_async or step.atomic or step.isolated or wants_coroutine.get():
        begin = partial(_begin, context, step, args, kwargs)
        return perform(step.title, begin, is_async=step.is_async, instead=step.async_call)
    try:
        result = _call(context, step, args, kwargs)
    except LOST as loss:
        note_loss(loss, context)
        raise
    return context.unwrap(result)


def _call(
    context: WorkflowContext, step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    """Run a sync step of a sync body."""
    number, recorded = context.begin_call(step.name, step.title)
    if recorded is not None:
        return replayed(recorded)
    attempts, body = _prepare(context, number, step, args, kwargs)
    if -number in context.history:
        return drive(context, _run(context, attempts, body))
    value, error = call_once(attempts, body)
    if error is not None:
        return drive(context, _finish(context, attempts, body, (value, error)))
    return _record(context, attempts, value, None)[0]


async def _acall(
    context: WorkflowContext, attempts: Attempts, body: Body, on_cancel: Callable[[], None]
) -> Any:
    """Run an async step of an async body. It leaves the loop only for queries and code of the project."""
    attempts.start()
    value, error = await acall_once(attempts, body)
    if (
        error is not None
        or context.recorder.blocks
        or not serializer.is_plain(value, context.run.serialization)
    ):
        return await adrive(context, _finish(context, attempts, body, (value, error)), on_cancel)
    result, receipt = _record(context, attempts, value, None)
    if receipt is not None:
        await committed(receipt, on_cancel)
        context.await_commit(receipt)
    return result


def _begin(
    context: WorkflowContext, step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> DurableCall:
    number, recorded = context.begin_call(step.name, step.title)
    if recorded is not None:
        return FromRecord(recorded) if is_light(recorded) else at_once(lambda: replayed(recorded))
    attempts, body = _prepare(context, number, step, args, kwargs)
    if context.is_async and step.is_async and -number not in context.history:
        return OnLoop(_acall, context, attempts, body)
    return _run(context, attempts, body)


def _prepare(
    context: WorkflowContext,
    number: StepNumber,
    step: StepDeclaration,
    args: tuple[Any, ...],
    kwargs: dict[str, Any],
) -> tuple[Attempts, Body]:
    if step.lacks_idempotency_key(args, kwargs):
        kwargs = {**kwargs, "idempotency_key": idempotency_key(context.run, number, step.name)}
    return Attempts(step, context.run.id, number), body_of(step, args, kwargs)


def _run(context: WorkflowContext, attempts: Attempts, body: Body) -> Operation:
    attempts.start()
    yield from restore_attempts(context, attempts)
    if not attempts.step.atomic:
        return (yield from _finish(context, attempts, body, (yield from try_once(attempts, body))))
    ended, is_committed = yield from AtomicStep(context, attempts, body).run()
    return ended.value if is_committed else (yield from _commit(context, attempts, ended))


def _finish(context: WorkflowContext, attempts: Attempts, body: Body, last: Result) -> Operation:
    """Retry the step if its last attempt failed, and record its outcome."""
    value, error = last
    ended = (
        attempts.succeeded(value) if error is None else (yield from _retry(context, attempts, body, error))
    )
    return (yield from _commit(context, attempts, ended))


def _commit(context: WorkflowContext, attempts: Attempts, ended: StepOutcome) -> Operation:
    result, receipt = _record(context, attempts, ended.value, ended.error)
    if receipt is not None:
        yield Commit(receipt)
    return result


def _retry(context: WorkflowContext, attempts: Attempts, body: Body, error: BaseException) -> Operation:
    """Try a failed step again until it has an outcome. An outage costs no attempt."""
    lost = LostConnections(attempts.step.title, context.run.id, context.using)
    while True:
        if not (is_outage(error, context.using) and (yield from wait_out_outage(context, lost, error))):
            ended = attempts.failed(error)
            if isinstance(ended, StepOutcome):
                return ended
            yield from back_off(context, attempts, ended)
        value, failure = yield from try_once(attempts, body)
        if failure is None:
            return attempts.succeeded(value)
        error = failure


def _record(
    context: WorkflowContext, attempts: Attempts, value: Any, failure: BaseException | None
) -> tuple[Any, Receipt | None]:
    """Record the step's outcome. Returns it as a replay would, and the receipt that an async body awaits."""
    run, step, number = context.run, attempts.step, attempts.number or 0
    context.refuse_unwanted_result(number)
    count, seconds = attempts.count(failure), attempts.seconds
    output = error = None
    try:
        if failure is None:
            output = serializer.encode(value, f"the result of {step.title}", run.serialization)
    except (NotSerializable, PayloadTooLarge) as refused:
        failure = refused
    if failure is not None:
        error = serializer.encode_error(failure)
    receipt = context.hand_over(
        Checkpoint.of(run, number, step.name, output, error, attempts=count, seconds=seconds)
    )
    if failure is not None and error is not None:
        return raised(failure, error, number), receipt
    return as_replayed(value, output or "", run.serialization), receipt
