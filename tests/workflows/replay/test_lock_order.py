"""The branches of an async workflow acquire a lock in the same order on replay."""

import asyncio
from datetime import timedelta

import pytest

from django_durable import Status, arecv, asleep, step, workflow
from django_durable.testing import advance, freeze
from django_durable.testing import drain as drain_all

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
seen: list[list[str]] = []


@pytest.fixture(autouse=True)
def _nothing_was_seen() -> None:
    seen.clear()


@step
async def work(name):
    return name


@step
async def one_after_the_other():
    return "a, a"


@step
async def in_turns():
    return "a, b"


async def passing_on(lock):
    order: list[str] = []

    async def twice(name):
        for _ in range(2):
            async with lock:
                order.append(await work(name))

    async with asyncio.TaskGroup() as group:
        group.create_task(twice("a"))
        group.create_task(twice("b"))
    seen.append(order)
    return order


@pytest.mark.parametrize("lock", [asyncio.Lock, asyncio.Semaphore, asyncio.Condition])
def test_branches_get_a_lock_in_the_same_order_on_replay(die_once, lock):
    @workflow
    async def locked():
        order = await passing_on(lock())
        die_once()
        return order

    run = die_once.then_run(locked.enqueue())
    assert run.status == Status.SUCCESS
    assert seen[0] == seen[1]


def test_tasks_acquire_an_asyncio_lock_in_the_same_order_when_replayed_after_a_sleep():
    @workflow
    async def locked():
        order = await passing_on(asyncio.Lock())
        told = await (one_after_the_other() if order[0] == order[1] else in_turns())
        await asleep(timedelta(hours=1))
        return told

    with freeze() as clock:
        run = locked.enqueue()
        drain_all()
        clock.shift(timedelta(hours=2))
        drain_all()
    assert run.status == Status.SUCCESS, run.record.error
    assert run.result() == "a, b"


def test_a_test_neither_waits_nor_wakes_for_a_lock_of_the_run_itself(monkeypatch):
    monkeypatch.setattr("django_durable.workflows.concurrency.lock_waits.LOCK_WAIT", 3600)

    @workflow
    async def ask_in_turn():
        lock = asyncio.Lock()

        async def ask(name):
            await lock.acquire()
            await arecv(name)
            lock.release()

        await asyncio.gather(ask("buyer"), ask("seller"))

    run = ask_in_turn.enqueue()
    assert advance(timedelta(days=1)) == 1
    assert run.status == Status.WAITING
