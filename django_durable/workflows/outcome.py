"""Decides whether an error fails its run, cancels it, or defers it for a retry."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.db import transaction

from django_durable.claimed_run import Cancelled, Deferred, Failed, NoLongerOwned, Outcome, Run
from django_durable.database.outages import through_outages
from django_durable.database.transactions import read_committed
from django_durable.exceptions import (
    Cancel,
    DeadlinePassed,
    Fail,
    InvalidOption,
    NotSerializable,
    PayloadTooLarge,
    Snooze,
    Superseded,
    UnexpectedStep,
    WorkflowCancelled,
)
from django_durable.options import duration
from django_durable.payloads import serializer
from django_durable.payloads.dataclasses_and_enums import type_name
from django_durable.registry import WorkflowDeclaration
from django_durable.runs.ownership import lock_own_run
from django_durable.runs.resume_retry_rewind import go_on
from django_durable.runs.steps_to_repeat import FailureOrigin
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.run_warnings import warn_once

DEADLINE = "deadline"
SNOOZED_AFTER_REPLAY = (
    "Run %s %s snoozed again after it only replayed its steps. Recorded steps are not called again after "
    "Snooze, so if their results decide, it will snooze forever. Raise Snooze inside the step, or give the "
    "step max_attempts"
)


def outcome_of(error: BaseException, context: WorkflowContext, declaration: WorkflowDeclaration) -> Outcome:
    """Return the outcome for an error. Before a retry, drop the failed steps from the history."""
    origin = context.origin_of(error)
    try:
        outcome = _judged(error, context.run, declaration, origin)
    except BaseException as fault:  # inspecting the user's exception raised
        unreadable = _unreadable(error, fault)
        return Failed(serializer.encode_error(unreadable), unreadable)
    if isinstance(error, Snooze) and _only_replayed(context):
        warn_once(context.run, "snoozed_after_replay", SNOOZED_AFTER_REPLAY)
    if isinstance(outcome, Deferred) and outcome.failures and origin is not None:
        return _retried(context, origin, outcome)
    return outcome


def _only_replayed(context: WorkflowContext) -> bool:
    """Whether the execution made durable calls, and all of them were recorded already."""
    return context.calls > 0 and context.numbering.last in context.history


def _judged(
    error: BaseException, run: Run, declaration: WorkflowDeclaration, origin: FailureOrigin | None
) -> Outcome:
    match error:
        case Superseded():
            return NoLongerOwned()
        case DeadlinePassed():
            return Cancelled(serializer.encode_error(WorkflowCancelled(run.id, DEADLINE)))
        case Snooze():
            return _snoozed(error.delay)
        case Cancel():
            return Cancelled(serializer.encode_error(WorkflowCancelled(run.id, error.reason)))
        case Fail() | UnexpectedStep() | NotSerializable() | PayloadTooLarge():
            return Failed(_encoded(error, origin), error)
    failures = run.attempt + 1
    if failures < run.max_attempts and declaration.retries.allows(error):
        return Deferred(
            declaration.retries.delay(failures, error), failures=1, error=_encoded(error, origin), cause=error
        )
    return Failed(_encoded(error, origin), error)


def _snoozed(delay: Any) -> Outcome:
    try:
        length = duration("the delay of Snooze", delay)
        if length is None:
            raise InvalidOption("the delay of Snooze must be a timedelta or a number of seconds; it is None")
    except InvalidOption as refused:
        return Failed(serializer.encode_error(refused), refused)
    return Deferred(length.total_seconds(), forgiven=1)


def _encoded(error: BaseException, origin: FailureOrigin | None) -> str:
    return serializer.encode_error(error, None if origin is None else {"origin": origin.written()})


def _unreadable(error: BaseException, fault: BaseException) -> InvalidOption:
    """Build a substitute for an error that cannot be inspected, with only its type and traceback."""
    explained = InvalidOption(
        f"the body ended with {type_name(type(error))}, and inspecting that raised "
        f"{type_name(type(fault))}; raise it with plain values"
    )
    return explained.with_traceback(error.__traceback__)


def _retried(context: WorkflowContext, origin: FailureOrigin, retry: Deferred) -> Outcome:
    """Drop the failed steps before deferring. A crash in between repeats them, as the retry would."""
    delay = timedelta(seconds=retry.seconds)
    try:
        through_outages(lambda: _drop(context, origin, delay), context.using)
    except Superseded:
        return NoLongerOwned()
    return retry


def _drop(context: WorkflowContext, origin: FailureOrigin, delay: timedelta) -> None:
    with read_committed(context.using), transaction.atomic(using=context.using):
        server, _ = lock_own_run(context.fence, context.using)
        go_on({context.run.id: origin}, context.using, delay=delay)
    context.witnesses.confirm_deletion(server)
