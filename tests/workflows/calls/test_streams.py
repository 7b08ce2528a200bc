"""Streams: ordered, append-only, readable while they grow."""

from itertools import islice

import pytest
from asgiref.sync import async_to_sync

from django_durable import (
    Status,
    aread_stream,
    awrite_stream,
    close_stream,
    read_stream,
    recv,
    send,
    step,
    workflow,
    write_stream,
)
from django_durable.exceptions import InsideWorkflow, OutsideWorkflow, StreamClosed, WorkflowNotFound
from django_durable.models import StreamEntry

pytestmark = pytest.mark.django_db


@pytest.fixture
def writer():
    @workflow(name="writes")
    def writes():
        write_stream("log", "first")
        write_stream("log", None)
        write_stream("other", 0)
        order = recv()
        write_stream("log", "last")
        if order == "close":
            close_stream("log")
            recv("stay")

    return writes


def test_a_reader_gets_existing_and_new_values_until_the_stream_is_closed(drain, writer):
    run = writer.enqueue()
    drain()
    values = read_stream(run.id, "log")
    assert list(islice(values, 2)) == ["first", None]
    send(run.id, "close")
    drain()
    assert list(values) == ["last"]
    assert run.status == Status.WAITING


def test_a_reader_stops_when_the_writer_has_ended_without_closing(drain, writer):
    run = writer.enqueue()
    send(run.id, "end")
    drain()
    assert list(read_stream(run.id, "log")) == ["first", None, "last"]
    assert list(read_stream(run.id, "log", position=2)) == ["last"]
    assert list(read_stream(run.id, "nothing")) == []


def test_read_stream_stops_after_the_last_value_if_the_writing_run_was_cancelled(drain, writer):
    run = writer.enqueue()
    drain()
    run.cancel()
    assert list(read_stream(run.id, "log")) == ["first", None]


@pytest.mark.slow
def test_a_stream_longer_than_one_batch_is_read_in_order(drain):
    @workflow(name="floods")
    def floods():
        for number in range(250):
            write_stream("log", number)

    run = floods.enqueue()
    drain()
    assert list(read_stream(run.id, "log")) == list(range(250))


def test_aread_stream_reads_the_values_in_order(drain):
    @workflow(name="writes")
    async def writes():
        for number in range(3):
            await awrite_stream("log", number)

    run = writes.enqueue()
    drain()

    async def read():
        return [value async for value in aread_stream(run.id, "log")]

    assert async_to_sync(read)() == [0, 1, 2]


def test_a_closed_stream_rejects_writes_and_can_be_closed_again(drain):
    @workflow(name="closes")
    def closes():
        close_stream("log")
        close_stream("log")
        try:
            write_stream("log", 1)
        except StreamClosed as closed:
            return str(closed)

    run = closes.enqueue()
    drain()
    assert "log" in run.result()
    assert StreamEntry.objects.count() == 1


def test_stream_entries_from_all_attempts_of_a_step_are_kept_with_the_same_step_number(drain):
    @step(max_attempts=2, interval=0)
    def works():
        write_stream("log", "trying")
        if StreamEntry.objects.count() < 2:
            raise ValueError

    @workflow(name="works")
    def body():
        works()

    run = body.enqueue()
    drain()
    assert list(StreamEntry.objects.values_list("position", "step")) == [(0, 1), (1, 1)]
    assert run.status == Status.SUCCESS


def test_streams_can_be_written_only_inside_workflows_and_read_only_outside(drain):
    with pytest.raises(OutsideWorkflow):
        write_stream("log", 1)
    with pytest.raises(WorkflowNotFound):
        list(read_stream("nobody", "log"))

    @workflow(name="reads")
    def reads():
        return list(read_stream("anybody", "log"))

    run = reads.enqueue()
    drain()
    with pytest.raises(InsideWorkflow):
        run.result()
