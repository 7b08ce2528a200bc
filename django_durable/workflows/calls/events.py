"""Events and progress, which a run publishes about itself."""

from __future__ import annotations

import time
from datetime import timedelta
from typing import Any

from django_durable.core.run import Wait
from django_durable.core.validators import check_identifier
from django_durable.database import statements
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import DeadlinePassed, Superseded, WorkflowNotFound
from django_durable.models import Event
from django_durable.payloads import serializer
from django_durable.runs.ownership import still_owned
from django_durable.runs.waits import wake_for_event
from django_durable.workflows.calls.base import (
    RunAddress,
    WriteResult,
    database_of,
    effect,
    record_error,
    record_value,
)
from django_durable.workflows.calls.results import settled
from django_durable.workflows.calls.sleep import NOTHING, growing_pauses, poll_until, seconds_of, timer
from django_durable.workflows.replay.records import DurableCall, Operation, Pause, at_once, replayed
from django_durable.workflows.runtime.context import WorkflowContext, current, enclosing_workflow, required
from django_durable.workflows.runtime.driver import is_on_loop
from django_durable.workflows.runtime.fencing import fenced

SET_EVENT = "durable.set_event"
GET_EVENT = "durable.get_event"
GET_EVENT_TIMER = "durable.get_event.timer"

PROGRESS = "progress"  # the key of the event
INTERVAL = 1.0  # minimum seconds between writes of a fraction, and between polls for cancellation


def set_event(key: str, value: Any) -> DurableCall:
    check_identifier("event key", key)
    context = current()
    if context is None:
        return at_once(lambda: set_from_step(key, value))
    row = _row(context, key, value)
    return context.on_loop_if_recorded(
        effect(context, SET_EVENT, lambda number: _set(row, number, context.using))
    )


def get_event(run: RunAddress, key: str, timeout: timedelta | float | None) -> DurableCall:
    """Wait for an event's value, and return None on timeout. Outside a body, wait only if given a timeout."""
    check_identifier("workflow id", run.id)
    check_identifier("event key", key)
    seconds = None if timeout is None else seconds_of("the timeout of get_event()", timeout)
    context = current()
    if context is None:
        return _read_outside(run, key, seconds)
    context.refuse_open_transaction("get_event()")
    numbers = context.take_number(), context.take_number()
    return context.on_loop_if_recorded(_get(context, numbers, (run.id, key), seconds), numbers[0])


def _get(
    context: WorkflowContext, numbers: tuple[int, int], event: tuple[str, str], seconds: float | None
) -> Operation:
    number, timer_number = numbers
    recorded = context.find(number, GET_EVENT)
    if recorded is not None:
        return replayed(recorded)

    read = _read if seconds is not None else _read_or_give_up

    def poll() -> Any:
        return retry_on_outage(lambda: read(*event, context.using), context.using)

    try:
        found = poll()
        if found is NOTHING:
            until = None if seconds is None else timer(context, timer_number, GET_EVENT_TIMER, seconds)
            found = yield from poll_until(context, poll, _wait(context, event, until), until)
    except WorkflowNotFound as missing:
        return record_error(context, number, GET_EVENT, missing)
    return record_value(context, number, GET_EVENT, None if found is NOTHING else found)


def _wait(context: WorkflowContext, event: tuple[str, str], until: float | None) -> Wait:
    """Build the wait for an event. Without a timeout, it also ends when the publishing run ends."""
    publisher = event[0]
    is_over_at_its_end = until is None and publisher != context.run.id
    return Wait(events=(event,), runs=(publisher,) if is_over_at_its_end else ())


def _read_outside(run: RunAddress, key: str, seconds: float | None) -> Operation:
    waited = 0.0
    for pause in growing_pauses():
        found = _read(run.id, key, database_of(*run))
        if found is not NOTHING:
            return found
        if seconds is None or waited >= seconds:
            break
        yield Pause(min(pause, seconds - waited))
        waited += pause
    return None


def _read(workflow_id: str, key: str, using: str) -> Any:
    events = Event.objects.using(using).filter(workflow_id=workflow_id, key=key)
    row = events.values_list("value", "serialization").first()
    return NOTHING if row is None else serializer.decode(*row)


def _read_or_give_up(workflow_id: str, key: str, using: str) -> Any:
    """Read an event, and return None if its run ended without it. This may raise WorkflowNotFound."""
    found = _read(workflow_id, key, using)
    if found is NOTHING and settled([workflow_id], using):
        last = _read(workflow_id, key, using)  # The event may have been set since the first read.
        return None if last is NOTHING else last
    return found


def set_from_step(key: str, value: Any) -> None:
    """Set an event if the run is still owned. This is not recorded, so a repeated step sets it again."""
    context = enclosing_workflow() or required("set_event()")
    row = _row(context, key, value)
    fenced(lambda number: _set(row, number, context.using))


def _row(context: WorkflowContext, key: str, value: Any) -> dict[str, Any]:
    run = context.run
    text = serializer.encode(value, f"the value of event {key!r}", run.serialization)
    return {"workflow": run.id, "key": key, "value": text, "serialization": run.serialization}


def _set(row: dict[str, Any], number: int, using: str) -> WriteResult:
    statements.change("insert_event", {**row, "step": number}, using)
    wake_for_event(row["workflow"], row["key"], using)
    return WriteResult()


def events_of(run_id: str, using: str) -> dict[str, Any]:
    """Return all events that a run has set, by key."""
    found = Event.objects.using(using).filter(workflow_id=run_id).order_by("key")
    return {event.key: serializer.decode(event.value, event.serialization) for event in found}


def progress(done: float | str) -> Operation:
    """Publish the progress as an event. Do nothing outside a run or in a dry run."""
    return at_once(lambda: _report(done))


def _report(done: float | str) -> None:
    context = enclosing_workflow()
    if context is None or context.is_dry_run:
        return
    now = time.monotonic()
    if isinstance(done, str) or done >= 1 or now - context.reported_at >= INTERVAL:
        context.reported_at = now
        set_from_step(PROGRESS, done)


def is_cancelled() -> bool:
    """Return whether the run should stop.

    A worker polls on behalf of its runs. Without a worker, this function polls the database itself, unless it
    is called on an event loop.
    """
    context = enclosing_workflow()
    if context is None or context.is_dry_run:
        return False
    if context.recorder.blocks and not is_on_loop():
        _ask(context)
    if context.broken_by is None and context.is_due:
        context.broken_by = DeadlinePassed(context.run.id)
    context.was_told_to_stop = context.broken_by is not None
    return context.was_told_to_stop


def _ask(context: WorkflowContext) -> None:
    now = time.monotonic()
    if now - context.cancel_checked_at >= INTERVAL:
        context.cancel_checked_at = now
        if not retry_on_outage(lambda: still_owned({context.fence}, context.using), context.using):
            context.broken_by = context.broken_by or Superseded(context.fence)
