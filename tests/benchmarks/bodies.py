"""The workflows that the benchmarks run."""

import asyncio
import os
import random
import time
from typing import Any

from django.apps import apps
from django.db.models import F, QuerySet

from django_durable import arecv, gather, in_batches, recv, sleep, step, wait_first, workflow
from django_durable.payloads.lazy_instances import unsealed

STEPS = 5
ASKS = os.environ.get("BENCH_ORM") == "1"  # whether the steps of an agent use the ORM


@step
def nothing(number: int) -> int:
    return number


@workflow(name="benchmarks.steps")
def steps(count: int) -> int:
    return sum(nothing(number) for number in range(count))


@step(atomic=True)
def increment(rows: QuerySet[Any]) -> None:
    rows.update(amount=F("amount") + 1)


@workflow(name="benchmarks.backfill")
def backfill() -> int:
    # The settings import this module, so it can't import a model.
    return in_batches(apps.get_model("testapp", "Ledger").objects.all(), increment)


@workflow(name="benchmarks.tick", schedulable=True)
def tick() -> None: ...


@workflow(name="benchmarks.sleeper")
def sleeper(seconds: float) -> None:
    sleep(seconds)


@step
def since(instant: float) -> float:
    return time.time() - instant


@workflow(name="benchmarks.long_lived")
def long_lived(count: int, wakes: int) -> list[float]:
    """Record `count` steps, then return how late each message was received."""
    for number in range(count):
        nothing(number)
    return [since(recv()) for _ in range(wakes)]


@workflow(name="benchmarks.long_lived_async")
async def long_lived_async(count: int, wakes: int) -> list[float]:
    for number in range(count):
        await nothing.acall(number)
    return [await since.acall(await arecv()) for _ in range(wakes)]


@workflow(name="benchmarks.parent")
def parent(depth: int) -> int:
    return 1 if depth == 0 else int(parent(depth - 1)) + 1


@step
async def call_model(seconds: float) -> int:
    """Wait as for the answer of a language model."""
    await asyncio.sleep(seconds)
    if not ASKS:
        return 0
    from django.contrib.auth.models import User  # settings import this module: no models are loaded then

    return await User.objects.acount()


@workflow(name="benchmarks.agent")
async def agent() -> int:
    return sum([await call_model(seconds) for seconds in (1.0, 2.0, 2.0)])


@workflow
def slow_child(number: int) -> int:
    time.sleep(random.Random(number).uniform(1, 2))
    return number


@workflow
def with_gather(size: int) -> int:
    return sum(gather(*[slow_child.enqueue(number) for number in range(size)]))


@workflow
async def with_asyncio_gather(size: int) -> int:
    return sum(await asyncio.gather(*[slow_child.acall(number) for number in range(size)]))


@workflow
async def with_task_group(size: int) -> int:
    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(slow_child.acall(number)) for number in range(size)]
    return sum(task.result() for task in tasks)


@workflow
def with_result(size: int) -> int:
    children = [slow_child.enqueue(number) for number in range(size)]
    return sum(child.result() for child in children)


@workflow
def with_wait_first(size: int) -> int:
    children = [slow_child.enqueue(number) for number in range(size)]
    total = 0
    while children:
        first = wait_first(*children)
        children.remove(first)
        total += first.result()
    return total


FAN_OUTS: dict[str, Any] = {
    "gather": with_gather,
    "asyncio-gather": with_asyncio_gather,
    "task-group": with_task_group,
    "result": with_result,
    "wait-first": with_wait_first,
}


@workflow
def timed_job(due_at: float, seconds: float, asleep: float = 0) -> float:
    """Keep a slot for some `seconds`, after a durable sleep if any. Return how late that began."""
    if asleep:
        due_at = read_clock() + asleep
        sleep(asleep)
    with unsealed():  # A step would add its own delay.
        late = time.time() - due_at
    time.sleep(seconds)
    return late


@step
def read_clock() -> float:
    return time.time()
