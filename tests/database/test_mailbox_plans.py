"""A wait for a message doesn't read those of other topics, whatever the statistics say."""

import asyncio

import pytest
from django.db import connection

from django_durable import arecv, recv, send, workflow
from django_durable.testing import drain
from tests.support.reads import record_reads

pytestmark = [
    pytest.mark.slow,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("new_tables"),
]

URGENT, ROUTINE = 10, 150


def receive_in_turn():
    return [recv("urgent") for _ in range(URGENT)], recv("stop")


async def receive_concurrently():
    async def take_urgent():
        return [await arecv("urgent") for _ in range(URGENT)]

    return await asyncio.gather(take_urgent(), arecv("stop"))


@pytest.mark.parametrize("function", [receive_in_turn, receive_concurrently])
@pytest.mark.parametrize("has_statistics", [False, True])
def test_a_wait_does_not_read_the_messages_of_another_topic(function, has_statistics):
    run = workflow(function).enqueue()
    for number in range(ROUTINE):
        send(run, number, "routine")
    for number in range(URGENT):
        send(run, number, "urgent")
    if has_statistics:
        with connection.cursor() as cursor:
            cursor.execute("ANALYZE durable_message")
    with record_reads() as reads:
        drain()
        send(run, "now", "stop")
        drain()
    assert list(run.result(0)) == [list(range(URGENT)), "now"]
    assert max(rows for rows, name, _ in reads if name.startswith("durable_message")) < ROUTINE / 5
