"""write_stream() and read_stream(): sequences of values that others can read while a run appends to them."""

from __future__ import annotations

import asyncio
import time
from collections.abc import AsyncIterator, Iterator
from typing import Any, NamedTuple

from asgiref.sync import sync_to_async

from django_durable.core.validators import check_identifier
from django_durable.database import statements
from django_durable.exceptions import InsideWorkflow, InvalidOption, StreamClosed, WorkflowNotFound
from django_durable.exceptions.messages import quoted
from django_durable.payloads import serializer
from django_durable.payloads.model_references import looked_up_at_once
from django_durable.workflows.calls.base import RunAddress, WriteResult, database_of, effect
from django_durable.workflows.calls.sleep import growing_pauses
from django_durable.workflows.replay.records import DurableCall, at_once
from django_durable.workflows.runtime.context import WorkflowContext, current, enclosing_workflow, required
from django_durable.workflows.runtime.fencing import fenced

WRITE = "durable.write_stream"
CLOSE = "durable.close_stream"
BATCH = 100


class StreamPage(NamedTuple):
    """The result of one poll of a stream: new values, and whether the stream has ended."""

    run: RunAddress
    values: list[Any]
    position: int
    ended: bool


def write_stream(key: str, value: Any) -> DurableCall:
    check_identifier("stream key", key)
    context = enclosing_workflow() or required("write_stream()")
    text = serializer.encode(value, f"a value of stream {key!r}", context.run.serialization)
    return _append(context, WRITE, key, text)


def close_stream(key: str) -> DurableCall:
    check_identifier("stream key", key)
    return _append(enclosing_workflow() or required("close_stream()"), CLOSE, key, None)


def _append(context: WorkflowContext, name: str, key: str, text: str | None) -> DurableCall:
    row = {
        "workflow": context.run.id,
        "key": key,
        "value": text,
        "serialization": context.run.serialization,
        "closes": name == CLOSE,
    }

    def do(number: int) -> WriteResult:
        appended = statements.fetch("insert_stream_value", {**row, "step": number}, context.using)
        if not appended and name == WRITE:
            raise StreamClosed(context.run.id, key)
        return WriteResult()

    if current() is None:
        return at_once(lambda: fenced(do).value)
    return context.on_loop_if_recorded(effect(context, name, do))


def read_stream(run: RunAddress, key: str, position: int) -> Iterator[Any]:
    """Yield the values from `position` on as they arrive, until the stream closes or its run ends."""
    page, pauses = _first(run, key, position)
    while True:
        yield from page.values
        if page.ended:
            return
        pauses = growing_pauses() if page.values else pauses
        time.sleep(next(pauses))
        page = read_page(page.run, key, page.position)


async def aread_stream(run: RunAddress, key: str, position: int) -> AsyncIterator[Any]:
    page, pauses = await _first_for_loop(run, key, position)
    while True:
        for value in page.values:
            yield value
        if page.ended:
            return
        pauses = growing_pauses() if page.values else pauses
        await asyncio.sleep(next(pauses))
        page = await _aread_page(page.run, key, page.position)


def _first(run: RunAddress, key: str, position: int) -> tuple[StreamPage, Iterator[float]]:
    if current() is not None:
        raise InsideWorkflow("read_stream()")
    check_identifier("stream key", key)
    if type(position) is not int or not 0 <= position < 2**63:
        raise InvalidOption(f"position must be a whole number from 0; it is {quoted(position)}")
    return read_page(run, key, position), growing_pauses()


def read_page(run: RunAddress, key: str, position: int) -> StreamPage:
    """Read the next values and the run's status in one query, so that no final value is missed."""
    using = database_of(*run)
    run = RunAddress(run.id, using)
    params = {"workflow": run.id, "key": key, "position": position, "batch": BATCH}
    rows = statements.fetch("select_stream", params, using)
    if not rows:
        raise WorkflowNotFound(run.id)
    values: list[Any] = []
    for is_active, at, value, serialization, closes in rows:
        if at is None:
            return StreamPage(run, values, position, ended=not is_active)
        if closes:
            return StreamPage(run, values, position, ended=True)
        values.append(serializer.decode(value, serialization))
        position = at + 1
    return StreamPage(run, values, position, ended=False)


_first_for_loop = sync_to_async(looked_up_at_once()(_first))
_aread_page = sync_to_async(looked_up_at_once()(read_page))
