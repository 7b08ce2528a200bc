"""If several waits are over when a run wakes, they return in the order of their branches."""

from __future__ import annotations

import asyncio

from django_durable import arecv, asleep, send, workflow
from django_durable.testing import drain as drain_all
from django_durable.testing import freeze


def test_an_elapsed_sleep_finishes_before_a_message_that_arrived_later(drain):
    @workflow(name="order.late_message")
    async def body():
        timer, message = asyncio.create_task(asleep(3600)), asyncio.create_task(arecv())
        ended, _ = await asyncio.wait([timer, message], return_when=asyncio.FIRST_COMPLETED)
        return "too late" if timer in ended else "in time"

    with freeze() as clock:
        run = body.enqueue()
        drain()
        clock.shift(7200)
        send(run, "approved")
        drain_all()
    assert run.result() == "too late"
