"""sleep(), and the timers and polling that other waits use. A long wait suspends the run."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from itertools import chain, repeat
from typing import Any

from django_durable.conf import settings
from django_durable.core.options import given_duration
from django_durable.core.run import Wait
from django_durable.database import clock
from django_durable.database.retry import retry_on_outage
from django_durable.runs.checkpoints import Checkpoint
from django_durable.workflows.replay.records import DurableCall, NonBlocking, Operation, Pause
from django_durable.workflows.runtime.context import WorkflowContext, required
from django_durable.workflows.runtime.fencing import write_own_run

RETRIES = "durable.retries"
SLEEP = "durable.sleep"
NOTHING = object()


def database_time(context: WorkflowContext) -> float:
    """Return the database's current time as a Unix timestamp.

    A worker uses an estimate. Other callers query the database, because tests shift its time by exact
    amounts.
    """
    if context.recorder.blocks:
        return retry_on_outage(lambda: clock.read(context.using), context.using)
    return clock.now(context.using)


def seconds_left(context: WorkflowContext, until: float) -> float:
    """Return the seconds left until `until`. Skip reading the clock if the run was claimed after that."""
    if until <= context.run.started_at.timestamp():
        return 0.0
    return until - database_time(context)


def timer(context: WorkflowContext, number: int, name: str, seconds: float) -> float:
    """Return the Unix time at which a timer ends. The first call computes and records it."""
    until = _start_timer(context, number, name, seconds)
    context.await_checkpoints()
    return until


def _start_timer(context: WorkflowContext, number: int, name: str, seconds: float) -> float:
    recorded = context.find(number, name)
    if recorded is not None:
        return float(recorded.output or 0)
    until = database_time(context) + seconds
    context.record(Checkpoint.of(context.run, number, name, json.dumps(until), serialization="json"))
    return until


def note_end(context: WorkflowContext, number: int, until: float) -> None:
    """Record when a sleep ended, so that a replay can order it among the calls of other branches."""
    if not context.is_dry_run:
        write_own_run(context, "update_sleep_ended", step=number, until=until)


def seconds_of(name: str, delay: timedelta | float) -> float:
    """Convert a duration to seconds. Raise InvalidOption if it is invalid."""
    return given_duration(name, delay).total_seconds()


def sleep(delay: timedelta | float) -> DurableCall:
    context = required("sleep()")
    seconds = seconds_of("the delay of sleep()", delay)
    context.refuse_open_transaction("sleep()")
    number = context.take_number()
    sleeping = _sleep(context, number, seconds)
    return NonBlocking(sleeping) if _only_replays(context, number) else sleeping


def _only_replays(context: WorkflowContext, number: int) -> bool:
    """Return whether the sleep ended before this execution began, so that the clock needn't be read."""
    recorded = context.history.get(number)
    if recorded is None or recorded.name != SLEEP:
        return False
    return float(recorded.output or 0) <= context.run.started_at.timestamp()


def _sleep(context: WorkflowContext, number: int, seconds: float) -> Operation:
    until = _start_timer(context, number, SLEEP, seconds)
    # A longer sleep needn't wait for the commit, because its timer is written with the suspension.
    if seconds <= settings().suspend_after:
        context.await_checkpoints()
    yield from sleep_until(context, until)
    if context.numbering.body.tasks and not context.deliveries.has(number):
        yield Pause(0)  # A replay begins on the event loop. Yielding moves the write below to a thread.
        note_end(context, number, until)


def sleep_until(context: WorkflowContext, until: float) -> Operation:
    """Wait until a Unix time on the database's clock. A long wait suspends the run."""
    while (left := seconds_left(context, until)) > 0:
        yield Pause(left) if left <= settings().suspend_after else Wait(until=instant(until))


def poll_until(
    context: WorkflowContext,
    poll: Callable[[], Any],
    wait: Wait,
    until: float | None,
    *,
    has_polled: bool = False,
) -> Operation:
    """Call `poll` until it finds a value, and return that. Return NOTHING once `until` has passed."""
    pauses = growing_pauses()
    while True:
        found = NOTHING if has_polled else poll()
        has_polled = False
        if found is not NOTHING:
            return found
        left = None if until is None else seconds_left(context, until)
        if left is not None and left <= 0:
            return NOTHING
        if left is not None and left <= settings().suspend_after:
            yield Pause(min(next(pauses), left))
        else:
            yield wait._replace(until=None if until is None else instant(until))


def growing_pauses() -> Iterator[float]:
    """Return growing poll intervals, in seconds."""
    return chain((0.005, 0.01, 0.02, 0.05, 0.1, 0.2), repeat(0.5))


def instant(epoch: float) -> datetime:
    return datetime.fromtimestamp(epoch, UTC)
