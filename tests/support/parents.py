"""The ways in which a parent can wait for many children."""

import asyncio

from django_durable import wait_first, workflow
from django_durable.testing import drain
from tests.stages import usually_only


async def with_asyncio_gather(children):
    return await asyncio.gather(*[child.acall() for child in children])


async def with_task_group(children):
    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(child.acall()) for child in children]
    return [task.result() for task in tasks]


async def with_timeouts(children):
    async def call(child):
        run = await child.aenqueue()
        return await run.aresult(timeout=3600)

    return await asyncio.gather(*map(call, children))


def with_result(children):
    runs = [child.enqueue() for child in children]
    return [run.result() for run in runs]


def with_wait_first(children):
    runs = [child.enqueue() for child in children]
    results = []
    while runs:
        first = wait_first(*runs)
        runs.remove(first)
        results.append(first.result())
    return results


ASYNC_WAYS = [with_asyncio_gather, with_task_group, with_timeouts]
WAYS = [*ASYNC_WAYS, with_result, with_wait_first]
SAMPLED_WAYS = usually_only([with_asyncio_gather, with_result], WAYS)


def start_parent(way, child, size):
    """Return a waiting parent, and the ids of its children."""
    ids = [f"child-{size}-{number}" for number in range(size)]
    children = [child.using(id=each) for each in ids]

    async def await_children():
        return await way(children)

    body = await_children if way in ASYNC_WAYS else lambda: way(children)
    parent = workflow(name=f"parent-{size}")(body).enqueue()
    drain()
    return parent, ids
