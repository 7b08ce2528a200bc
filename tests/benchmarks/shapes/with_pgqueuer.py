"""The loads on pgqueuer, with asyncpg, uvloop and batches of 100. All its jobs are async."""

import asyncio
import os
from collections.abc import Callable

import asyncpg
import uvloop
from pgqueuer import PgQueuer
from pgqueuer.db import AsyncpgDriver
from pgqueuer.models import Job
from pgqueuer.queries import Queries
from pgqueuer.types import QueueExecutionMode

from tests.benchmarks.shapes import measures
from tests.benchmarks.shapes.measures import BATCH, Result, execute, start_clock, stop_clock

SUCCESSFUL = "FROM pgqueuer_log WHERE status = 'successful'"


async def connect() -> AsyncpgDriver:
    return AsyncpgDriver(await asyncpg.connect(os.environ["DATABASE_URL"]))


def install() -> None:
    async def create_tables() -> None:
        await Queries(await connect()).install()

    uvloop.run(create_tables())


async def work(mode: QueueExecutionMode) -> None:
    queuer = PgQueuer(await connect())

    @queuer.entrypoint("empty")
    async def empty(job: Job) -> None:
        start_clock()

    @queuer.entrypoint("report_delay")
    async def report_delay(job: Job) -> None:
        measures.report_delay(float(job.payload))

    await queuer.qm.run(batch_size=100, mode=mode)


async def fill(queries: Queries, count: int) -> None:
    for start in range(0, count, BATCH):
        size = min(BATCH, count - start)
        await queries.enqueue(["empty"] * size, [None] * size, [0] * size)


async def drain(count: int) -> Result:
    await fill(Queries(await connect()), count)
    measures.settle_database()
    await work(QueueExecutionMode.drain)
    result = stop_clock(count, execute(f"SELECT max(created) {SUCCESSFUL}").timestamp())
    assert execute(f"SELECT count(*) {SUCCESSFUL}") == count
    return result


async def enqueue(count: int) -> Result:
    queries = Queries(await connect())
    await queries.enqueue("empty", None)
    start_clock()
    for _ in range(count):
        await queries.enqueue("empty", None)
    return stop_clock(count)


async def enqueue_many(count: int) -> Result:
    queries = Queries(await connect())
    await queries.enqueue("empty", None)
    start_clock()
    await fill(queries, count)
    return stop_clock(count)


def pickup(count: int) -> Result:
    with (
        measures.fork_workers(lambda: uvloop.run(work(QueueExecutionMode.continuous))),
        asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner,
    ):
        run = runner.get_loop().run_until_complete
        queries = Queries(run(connect()))
        return measures.measure_pickup(lambda at: run(queries.enqueue("report_delay", b"%f" % at)), count)


LOADS: dict[str, Callable[[int], Result]] = {
    "plain": lambda count: uvloop.run(drain(count)),
    "plain-async": lambda count: uvloop.run(drain(count)),
    "enqueue": lambda count: uvloop.run(enqueue(count)),
    "enqueue-many": lambda count: uvloop.run(enqueue_many(count)),
    "pickup": pickup,
}
