"""If several waits are over when a run wakes, they return in the order in which they ended."""

import asyncio

import pytest

from django_durable import agather, aget_event, arecv, asleep, await_first, recv, send, set_event, workflow
from django_durable.models import Queue
from django_durable.testing import drain, shift

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]
HOUR = 3600


@pytest.fixture(autouse=True)
def _queue_for_approvals(db):
    Queue.objects.create(name="approvals")


@workflow(name="order.approver")
def approver():
    recv()
    set_event("answer", "approved")


async def in_a_sleep():
    await asleep(HOUR)


async def in_an_asyncio_sleep():
    await asyncio.sleep(HOUR)


async def in_a_timeout():
    await arecv("never", timeout=HOUR)


WAITS = {
    "message": lambda other: arecv(),
    "first message": lambda other: await_first(topics=["answer"]),
    "result": lambda other: other.aresult(),
    "all results": lambda other: agather(other),
    "event": lambda other: aget_event(other, "answer"),
}


@pytest.mark.parametrize("is_in_time", [True, False])
@pytest.mark.parametrize("deadline", [in_a_sleep, in_an_asyncio_sleep, in_a_timeout])
@pytest.mark.parametrize("awaited", WAITS)
def test_the_earlier_of_an_answer_and_a_deadline_wins(awaited, deadline, is_in_time):
    @workflow
    async def approve():
        other = await approver.using(id="approver", queue="approvals").aenqueue()
        answer, timer = asyncio.create_task(WAITS[awaited](other)), asyncio.create_task(deadline())
        ended, _ = await asyncio.wait([timer, answer], return_when=asyncio.FIRST_COMPLETED)
        return [answer in ended, timer in ended]

    run = approve.enqueue()
    drain()
    shift(HOUR / 2 if is_in_time else 2 * HOUR)
    send(run, "approved")
    send(run, "approved", "answer")
    send("approver", None)
    drain("approvals")
    shift(2 * HOUR)
    drain()
    assert run.result() == [is_in_time, not is_in_time]


def test_sleeps_and_messages_that_are_all_over_end_in_the_order_of_their_times():
    @workflow
    async def listen():
        order = []

        async def sleep(hours):
            await asleep(hours * HOUR)
            order.append(hours)

        async def receive():
            for _ in range(2):
                order.append(await arecv())

        await asyncio.gather(sleep(5), sleep(1), receive(), sleep(3))
        return order

    run = listen.enqueue()
    drain()
    for hours in (2, 4):
        shift(2 * HOUR)
        send(run, hours)
    shift(2 * HOUR)
    drain()
    assert run.result() == [1, 2, 3, 4, 5]


@pytest.mark.parametrize("is_in_time", [True, False])
def test_a_child_that_ended_before_its_timeout_wins_although_its_parent_wakes_late(is_in_time):
    @workflow
    async def parent():
        async with asyncio.timeout(HOUR):
            await approver.using(id="approver", queue="approvals").acall()

    run = parent.enqueue()
    drain()
    shift(HOUR / 2 if is_in_time else 2 * HOUR)
    send("approver", None)
    drain("approvals")
    shift(2 * HOUR)
    drain()
    assert run.status == ("SUCCESS" if is_in_time else "ERROR")
