"""write_stream() and read_stream(): sequences of values that others can read while a run appends to them."""

from collections.abc import AsyncIterator, Iterator
from typing import Any, NamedTuple

from django_durable.core.record_names import CLOSE_STREAM, WRITE_STREAM
from django_durable.core.run import Wait
from django_durable.core.validators import check_identifier
from django_durable.database import statements
from django_durable.database.statements import Rows
from django_durable.exceptions import InsideWorkflow, InvalidOption, StreamClosed, WorkflowNotFound
from django_durable.exceptions.messages import quoted
from django_durable.payloads import serializer
from django_durable.workflows.calls import base
from django_durable.workflows.calls.base import RunAddress
from django_durable.workflows.calls.sleep import POLL_BACKOFF, wait_for
from django_durable.workflows.calls.task_effects import TaskEffects
from django_durable.workflows.replay.records import DurableCall, Operation, ShortSleep, at_once
from django_durable.workflows.runtime.context import (
    WorkflowContext,
    current_task_run,
    current_workflow,
    enclosing_workflow,
)
from django_durable.workflows.runtime.driver import adrive, drive
from django_durable.workflows.runtime.refusals import required

BATCH = 100
CLOSE_CALL = "close_stream()"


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
    return _append(context, WRITE_STREAM, key, text, value)


def close_stream(key: str) -> DurableCall:
    check_identifier("stream key", key)
    return _append(enclosing_workflow() or required(CLOSE_CALL), CLOSE_STREAM, key, None)


def _append(
    context: WorkflowContext, name: str, key: str, text: str | None, value: Any = None
) -> DurableCall:
    params = {"key": key, "value": text, "closes": name == CLOSE_STREAM}

    def check(rows: Rows) -> None:
        if not rows:
            raise StreamClosed(context.run.id, key)

    def write(number: int) -> None:
        check(context.journal.commit(base.build_change(context, number, name, "insert_stream_value", params)))

    def write_from_step() -> None:
        with context.journal.joining() as join:
            rows = join(base.build_unrecorded_change(context, "insert_stream_value", params))
        # If an earlier attempt of a task has closed the stream, its readers have had all of its values.
        if current_task_run() is None or key in TaskEffects.of(context).closed_streams:
            check(rows)
        elif name == CLOSE_STREAM:
            TaskEffects.of(context).closed_streams.add(key)

    if current_workflow() is None:
        return at_once(write_from_step)
    title = CLOSE_CALL if name == CLOSE_STREAM else "write_stream()"
    return context.on_loop_if_recorded(base.record_call(context, name, title, write, key=key, value=value))


def read_stream(run: RunAddress, key: str, position: int) -> Iterator[Any]:
    """Yield the values from `position` on as they arrive, until the stream closes or its run ends."""
    page = _begin(run, key, position)
    while not page.ended:
        page = drive(None, _wait_for_page(page, key))
        yield from page.values


async def aread_stream(run: RunAddress, key: str, position: int) -> AsyncIterator[Any]:
    page = _begin(run, key, position)
    while not page.ended:
        page = await adrive(_wait_for_page(page, key))
        for value in page.values:
            yield value


def _begin(run: RunAddress, key: str, position: int) -> StreamPage:
    if current_workflow() is not None:
        raise InsideWorkflow("read_stream()")
    check_identifier("stream key", key)
    if type(position) is not int or not 0 <= position < 2**63:
        raise InvalidOption(f"position must be a non-negative integer, got {quoted(position)}")
    return StreamPage(run, [], position, ended=False)


def _wait_for_page(last: StreamPage, key: str) -> Operation:
    def poll(_: Wait | None) -> StreamPage | Wait:
        page = read_page(last.run, key, last.position)
        return page if page.values or page.ended else Wait()

    # ShortSleep between pages, so that a fast stream is read many values at a time.
    if last.values and len(last.values) < BATCH:
        yield ShortSleep(POLL_BACKOFF.first)
    return (yield from wait_for(None, poll, None))


def read_page(run: RunAddress, key: str, position: int) -> StreamPage:
    """Read the next values and the run's status in one query, so that no final value is missed."""
    using = base.find_database(*run)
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
