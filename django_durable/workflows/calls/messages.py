"""send() and recv(): messages to a run, each received once."""

from __future__ import annotations

import logging
import time
from collections.abc import Sequence
from contextlib import ExitStack
from datetime import timedelta
from functools import partial
from typing import Any

from django_durable.core.run import Wait
from django_durable.core.states import FINAL
from django_durable.core.validators import check_identifier
from django_durable.database import statements
from django_durable.database.retry import retry_on_outage, transaction
from django_durable.exceptions import WorkflowNotFound
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import StepNumber
from django_durable.runs.waits import wake_for_message
from django_durable.workflows.calls.base import RunAddress, WriteResult, by_database, effect, record_value
from django_durable.workflows.calls.sleep import NOTHING, poll_until, seconds_of, timer
from django_durable.workflows.replay.history import read_topics
from django_durable.workflows.replay.records import (
    DurableCall,
    NonBlocking,
    Operation,
    at_once,
    is_light,
    replayed,
)
from django_durable.workflows.runtime.context import WorkflowContext, current, required
from django_durable.workflows.runtime.fencing import fetch_own_run, guarded

ENDED = "a message of topic %r went to workflow %s, which is %s: nobody receives it unless the run goes on"

logger = logging.getLogger("django_durable.send")

SEND = "durable.send"
RECV = "durable.recv"
RECV_TIMER = "durable.recv.timer"
TOPICS_CACHE_SECONDS = 0.1  # seconds for which the branches of a body share one read of the topics


def send(
    runs: Sequence[RunAddress], message: Any, topic: str | None, idempotency_key: str | None
) -> DurableCall:
    """Send the message to all the runs. If one is missing, send nothing and raise WorkflowNotFound."""
    check_identifier("topic", topic, optional=True)
    check_identifier("idempotency key", idempotency_key, optional=True)
    ids = sorted({check_identifier("workflow id", run.id) for run in runs})
    writer = serializer.own()
    row = {
        "topic": topic or "",
        "payload": serializer.encode(message, "the message", writer.tag),
        "serialization": writer.tag,
        "idempotency_key": idempotency_key,
    }
    context = current()
    if context is None:
        return at_once(lambda: guarded(lambda: _deliver_alone(runs, row), own_row_first=False))
    using = context.using

    def do(number: int) -> WriteResult:
        _deliver(ids, row, using)
        return WriteResult()

    return context.on_loop_if_recorded(effect(context, SEND, do, own_row_first=False))


def recv(topic: str | None, timeout: timedelta | float | None) -> Operation | NonBlocking:
    context = required("recv()")
    check_identifier("topic", topic, optional=True)
    seconds = None if timeout is None else seconds_of("the timeout of recv()", timeout)
    context.refuse_open_transaction("recv()")
    numbers = context.take_number(), context.take_number()
    receiving = _recv(context, numbers, topic or "", seconds)
    recorded = context.history.get(numbers[0])
    is_known = seconds is None and _is_empty(context, topic or "") if recorded is None else is_light(recorded)
    return NonBlocking(receiving) if is_known else receiving


def _is_empty(context: WorkflowContext, topic: str) -> bool:
    """Return whether the topic had no message at the last read. Any message sent since wakes the run."""
    return context.topics is not None and topic not in context.topics


def _recv(
    context: WorkflowContext, numbers: tuple[StepNumber, StepNumber], topic: str, seconds: float | None
) -> Operation:
    number, timer_number = numbers
    recorded = context.find(number, RECV)
    if recorded is not None:
        return replayed(recorded)
    found = NOTHING if seconds is None and _is_empty(context, topic) else _poll(context, number, topic)
    if found is NOTHING:
        until = None if seconds is None else timer(context, timer_number, RECV_TIMER, seconds)
        wait = Wait(mailboxes=(topic,))
        poll = partial(_poll, context, number, topic)
        found = yield from poll_until(context, poll, wait, until, has_polled=True)
    return record_value(context, number, RECV, None) if found is NOTHING else found


def _poll(context: WorkflowContext, number: StepNumber, topic: str) -> Any:
    """Poll for a message. The branches of an async body share one periodic query for the topics."""
    if context.is_async and time.monotonic() >= context.topics_until:
        context.topics = retry_on_outage(lambda: read_topics(context.run.id, context.using), context.using)
        context.topics_until = time.monotonic() + TOPICS_CACHE_SECONDS
    return NOTHING if context.is_async and _is_empty(context, topic) else _take(context, number, topic)


def _take(context: WorkflowContext, number: StepNumber, topic: str) -> Any:
    """Consume and record the oldest message in one statement. Return NOTHING if there is none."""
    is_there, payload, serialization = fetch_own_run(
        context, "update_message_received", topic=topic, step=number, name=RECV, key=number.key
    )
    if not is_there:
        return NOTHING
    context.witnesses.confirm_step(number)
    return serializer.decode(payload, serialization)


def _deliver_alone(runs: Sequence[RunAddress], row: dict[str, Any]) -> None:
    """Deliver a message from outside a body.

    Nothing is committed until all receivers are found. Databases and ids are sorted to prevent deadlocks.
    """
    with ExitStack() as transactions:
        for using, ids in sorted(by_database(runs).items()):
            transactions.enter_context(transaction(using))
            _deliver(sorted(set(ids)), row, using)


def _deliver(ids: Sequence[str], row: dict[str, Any], using: str) -> None:
    found: dict[str, str] = dict(statements.fetch("lock_receivers", {"ids": ids}, using))
    for workflow_id in ids:
        if workflow_id not in found:
            raise WorkflowNotFound(workflow_id)
        if found[workflow_id] in FINAL:
            logger.warning(ENDED, row["topic"], workflow_id, found[workflow_id])
        if statements.fetch("insert_message", {**row, "workflow": workflow_id}, using):
            wake_for_message(workflow_id, row["topic"], using)
