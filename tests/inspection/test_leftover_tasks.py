"""A dry run ends although asyncio tasks of the workflow outlive its function."""

import asyncio
import threading

import pytest
from asgiref.sync import sync_to_async

from django_durable import arecv, control, step
from tests.support.replays import deploy, recorded
from tests.support.waiting import LONGEST

pytestmark = [pytest.mark.django_db, pytest.mark.timeout(LONGEST, func_only=True)]


def test_a_call_is_cancelled_just_as_it_reaches_the_end_of_the_history():
    async def leave_a_listener():
        has_looked = threading.Event()
        # Both tasks use the calling thread, in this order.
        tasks = [asyncio.create_task(arecv()), asyncio.create_task(sync_to_async(has_looked.set)())]
        await asyncio.sleep(0)
        assert has_looked.wait(LONGEST)  # Block the loop, so that the listener can't receive its answer.
        return tasks[0].done()

    run = recorded(leave_a_listener)
    assert run.result() is False
    found = control.replay(run)
    assert found.fits
    assert "recv" in found.stopped_at


def test_the_cleanup_of_a_leftover_task_stops_at_a_new_call():
    done = []

    @step
    async def do(what):
        done.append(what)

    async def listen():
        try:
            await arecv()
        finally:
            await do("cleanup")

    async def old():
        await do("work")

    async def new():
        await do("work")
        listener = asyncio.create_task(listen())
        await asyncio.sleep(0)
        return listener.done() or None

    run = recorded(old)
    deploy(new)
    assert control.replay(run).stopped_at
    assert done == ["work"]
