"""Replays a step from its checkpoint, or calls the step and records its result.

An error is a result too. It is recorded and raised, and every replay raises it again.

Most steps succeed on their first attempt, so `_call` and `_acall` make that attempt directly. Anything that
may have to wait or switch threads is an `Operation`, which serves both sync and async bodies.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import UTC, datetime
from functools import partial
from typing import Any

from django.db.transaction import atomic

from django_durable.conf import settings
from django_durable.core.run import Wait
from django_durable.database.retry import UserCodeRetryState, is_outage, retry_on_outage, transaction
from django_durable.exceptions import (
    ControlFlow,
    DeadlinePassed,
    NotSerializable,
    PayloadTooLarge,
    Superseded,
)
from django_durable.payloads import serializer
from django_durable.registry import StepDeclaration
from django_durable.runs.checkpoints import Checkpoint, Receipt, StepNumber
from django_durable.runs.ownership import lock_own_run, still_owned
from django_durable.runs.results import CommittedBefore, write_checkpoint
from django_durable.workflows.calls.sleep import RETRIES, database_time, seconds_left
from django_durable.workflows.replay.history import has_step, read_step
from django_durable.workflows.replay.records import (
    Commit,
    DurableCall,
    FromRecord,
    OnLoop,
    Operation,
    Pause,
    as_replayed,
    at_once,
    idempotency_key,
    is_light,
    raised,
    replayed,
)
from django_durable.workflows.runtime.context import WorkflowContext, running_step
from django_durable.workflows.runtime.driver import LOST, adrive, drive, note_loss, perform, wants_coroutine
from django_durable.workflows.runtime.fencing import fetch_own_run
from django_durable.workflows.runtime.threads import committed
from django_durable.workflows.steps.attempts import (
    Attempts,
    Body,
    Result,
    StepOutcome,
    acall_once,
    body_of,
    call_once,
    try_once,
)


class AtomicStep:
    """One call of an atomic step, whose writes are committed in the same transaction as its checkpoint."""

    def __init__(self, context: WorkflowContext, attempts: Attempts, body: Body) -> None:
        self.context = context
        self.attempts = attempts
        self.step = attempts.step
        self.body = body
        # The error from serializing the result. It isn't retried, because a retry would raise it again.
        self.unstorable: BaseException | None = None
        self.reached_commit = False

    def run(self) -> Operation:
        """Run the step. Return its outcome and whether its checkpoint is committed (only on success)."""
        lost = UserCodeRetryState(
            self.context.using, f"{self.step.title} of workflow {self.context.run.id}", is_atomic=True
        )
        while True:
            try:
                return self._commit(), True
            except CommittedBefore:
                return self._found(), True
            except ControlFlow:
                raise
            except BaseException as error:
                failure = error
            if is_outage(failure, self.context.using):
                again = yield from wait_out_outage(self.context, lost, failure)
                if self.reached_commit and retry_on_outage(self._is_recorded, self.context.using):
                    return self._found(), True
                if again:
                    continue
            if (pause := lost.after_conflict(failure)) is not None:
                yield Pause(pause)
            else:
                lost.conflicts = 0
                ended = self.attempts.failed(failure, again=failure is not self.unstorable)
                if isinstance(ended, StepOutcome):
                    return ended, False
                yield from back_off(self.context, self.attempts, ended)

    def _commit(self) -> StepOutcome:
        with atomic(using=self.context.using):
            with running_step(self.attempts.context()):
                value = self.body()
            self.context.refuse_unwanted_result(self.attempts.number or 0)
            ended = self.attempts.succeeded(value)
            output = self._record(ended)
            self.reached_commit = True
        self.context.witnesses.confirm_step(self.attempts.number or 0)
        return ended._replace(value=as_replayed(value, output, self.context.run.serialization))

    def _is_recorded(self) -> bool:
        """Return whether a commit whose response was lost took effect.

        If that commit is still in progress, locking the run's row waits for it.
        """
        using = self.context.using
        with transaction(using):
            lock_own_run(self.context.fence, using)
            return has_step(self.context.run.id, self.attempts.number or 0, using)

    def _found(self) -> StepOutcome:
        """Return the outcome of an earlier attempt that committed although its response was lost."""
        run, number, using = self.context.run, self.attempts.number or 0, self.context.using
        self.context.witnesses.confirm_step(number)
        recorded = retry_on_outage(lambda: read_step(run.id, number, using), using)
        return self.attempts.succeeded(replayed(recorded))

    def _record(self, ended: StepOutcome) -> str:
        run = self.context.run
        output = self._encode(ended.value)
        checkpoint = Checkpoint.of(
            run,
            self.attempts.number or 0,
            self.step.name,
            output,
            attempts=ended.attempts,
            seconds=ended.seconds,
        )
        if not write_checkpoint(checkpoint, self.context.using):
            raise CommittedBefore
        return output

    def _encode(self, value: Any) -> str:
        try:
            return serializer.encode(
                value, f"the result of {self.step.title}", self.context.run.serialization
            )
        except (NotSerializable, PayloadTooLarge) as refused:
            self.unstorable = refused
            raise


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
    """Run an async step of an async body, leaving the event loop only for queries and project code."""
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
    """Retry a failed step until it has an outcome. An outage doesn't count as an attempt."""
    lost = UserCodeRetryState(context.using, f"{attempts.step.title} of workflow {context.run.id}")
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
    """Record the step's outcome. Return it as a replay would, with the receipt that an async body awaits."""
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


def back_off(context: WorkflowContext, attempts: Attempts, seconds: float) -> Operation:
    """Wait before a step's next attempt. Raise Superseded or DeadlinePassed if the run must stop."""
    is_short = seconds <= settings().suspend_after
    until = 0.0 if is_short else database_time(context) + seconds
    _record_attempts(context, attempts, until)
    if is_short:
        yield Pause(seconds)
        _refuse_if_lost(context)
    else:
        yield from _wait(context, until)


def wait_out_outage(context: WorkflowContext, lost: UserCodeRetryState, error: BaseException) -> Operation:
    """Wait for the database after an outage, and return whether to retry. Raise as `back_off` does."""
    pause = lost.after_outage(error)
    if pause:
        yield Pause(pause)
    _refuse_if_lost(context)
    return pause is not None


def _refuse_if_lost(context: WorkflowContext) -> None:
    """Raise if the run is past its deadline or no longer owned.

    Retries can continue for hours without making a write that would detect this.
    """
    if context.is_due:
        raise DeadlinePassed(context.run.id)
    if not retry_on_outage(lambda: still_owned({context.fence}, context.using), context.using):
        raise Superseded(context.fence)


def restore_attempts(context: WorkflowContext, attempts: Attempts) -> Operation:
    """Restore a step's failed attempts from an earlier execution, and wait out the back-off."""
    row = context.history.get(-(attempts.number or 0))
    if row is not None:
        kept = json.loads(row.output or "{}")
        attempts.go_on(kept["errors"], kept.get("failures"))
        yield from _wait(context, kept["until"])


def _wait(context: WorkflowContext, until: float) -> Operation:
    while (left := seconds_left(context, until)) > 0:
        short = left <= settings().suspend_after
        yield Pause(left) if short else Wait(until=datetime.fromtimestamp(until, UTC))


def _record_attempts(context: WorkflowContext, attempts: Attempts, until: float) -> None:
    fetch_own_run(
        context,
        "insert_failed_attempts",
        step=attempts.number,
        name=RETRIES,
        key=getattr(attempts.number, "key", None),
        attempts=attempts.failures,
        output=json.dumps(
            {"until": until, "failures": attempts.failures, "errors": attempts.record_last_error()}
        ),
    )
    context.witnesses.confirm_step(-(attempts.number or 0))
