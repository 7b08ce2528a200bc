"""The async runs whose retries keep calls, in the dumps from 0.9.0 on. Leave them as they are."""

import asyncio

from django_durable import arecv, workflow
from tests.releases.stored_features import record

QUEUE = "kept-calls"


@workflow(name="stored.restock")
async def restock(shop):
    """Order in turns, so that the tea and the rice are ordered after the order of milk has failed."""
    one_at_a_time = asyncio.Semaphore(1)

    async def order(article):
        async with one_at_a_time:
            return await record.acall(f"{article} {shop}")

    tasks = [asyncio.create_task(order(article)) for article in ("milk", "tea", "rice")]
    await asyncio.wait(tasks)
    orders = [task.result() for task in tasks]
    await arecv()
    return [*orders, await record.acall(f"shelve {shop}")]
