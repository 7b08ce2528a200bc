"""Long-lived runs can continue as new, and handle each message at a constant cost."""

import asyncio

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import (
    Status,
    arecv,
    continue_as_new,
    get_event,
    read_stream,
    recv,
    send,
    set_event,
    step,
    workflow,
    write_stream,
)
from django_durable.exceptions import ContinuedAsNew, OutsideWorkflow
from django_durable.models import Message, StepOutput
from django_durable.testing import drain

pytestmark = pytest.mark.django_db
hits: list[int] = []


@step
def count(number):
    hits.append(number)
    return number


@pytest.fixture(autouse=True)
def _nothing_was_counted():
    hits.clear()


@workflow(name="lives.counter")
def counter(life, *, until):
    set_event("life", life)
    write_stream("lives", life)
    got = recv("next")
    count(got)
    if life == until:
        return life
    continue_as_new(life + 1, until=until)


def test_continue_as_new_restarts_a_run_with_new_arguments_and_an_empty_history():
    run = counter.enqueue(1, until=3)
    for number in range(3):
        send(run, number, "next")
    drain()
    assert run.result() == 3
    assert hits == [0, 1, 2]
    assert StepOutput.objects.filter(workflow_id=run.id).count() == 4
    assert get_event(run, "life") == 3
    assert list(read_stream(run, "lives")) == [1, 2, 3]
    assert Message.objects.filter(workflow_id=run.id).count() == 1


def test_a_rewind_keeps_events_that_were_set_before_continue_as_new():
    run = counter.enqueue(1, until=2)
    send(run, 1, "next")
    send(run, 2, "next", idempotency_key="2")
    drain()
    run.rewind(1)
    assert get_event(run, "life") == 1
    drain()
    assert run.result() == 2


def test_an_idempotency_key_still_blocks_a_duplicate_message_after_continue_as_new():
    run = counter.enqueue(1, until=2)
    send(run, 1, "next", idempotency_key="a")
    drain()
    send(run, 1, "next", idempotency_key="a")
    drain()
    assert run.status == Status.WAITING
    assert hits == [1]


def test_continue_as_new_with_wrong_arguments_raises_type_error():
    @workflow(name="lives.refused")
    def body():
        continue_as_new("too", "many")

    run = body.enqueue()
    drain()
    with pytest.raises(TypeError):
        run.result()


def test_a_workflow_cannot_run_a_step_after_continue_as_new():
    @workflow(name="lives.stubborn")
    def body(life=1):
        if life == 2:
            return "second"
        try:
            continue_as_new(life + 1)
        except ContinuedAsNew:
            count(1)

    run = body.enqueue()
    drain()
    assert (run.result(), hits) == ("second", [])


def test_an_asyncio_task_in_a_workflow_can_call_continue_as_new():
    @workflow(name="lives.task")
    async def body(life=1):
        async def end():
            continue_as_new(life + 1)

        if life == 1:
            await asyncio.gather(end())
        return life

    run = body.enqueue()
    drain()
    assert run.result() == 2


def test_continue_as_new_raises_outside_a_workflow():
    with pytest.raises(OutsideWorkflow):
        continue_as_new()


@pytest.mark.slow
@pytest.mark.parametrize("branches", [5, 200])
def test_the_query_count_of_handling_a_message_does_not_grow_with_waiting_asyncio_tasks(branches):
    @workflow(name="lives.branches")
    async def body():
        return await asyncio.gather(*[arecv(f"{number}") for number in range(branches)])

    run = body.enqueue()
    drain()
    send(run, "first", "0")
    drain()
    with CaptureQueriesContext(connection) as sent:
        send(run, "second", "1")
        drain()
    assert 0 < len(sent) < 100
    for number in range(2, branches):
        send(run, number, f"{number}")
    drain()
    assert run.result() == ["first", "second", *range(2, branches)]
