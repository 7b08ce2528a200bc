"""The jobs of the comparison on pgqueuer, with asyncpg and uvloop. All its jobs are async."""

from __future__ import annotations

import os
from functools import cache

import asyncpg
import uvloop
from pgqueuer import PgQueuer
from pgqueuer.db import AsyncpgDriver
from pgqueuer.models import Job
from pgqueuer.queries import Queries

from tests.benchmarks.peers import jobs

run = uvloop.new_event_loop().run_until_complete


async def _driver() -> AsyncpgDriver:
    return AsyncpgDriver(await asyncpg.connect(os.environ["DATABASE_URL"]))


@cache
def connect() -> Queries:
    return Queries(run(_driver()))


def install() -> None:
    run(connect().install())


def enqueue(job: str, *args: float) -> None:
    run(connect().enqueue(job, str(*args).encode() or None))


def enqueue_each(job: str, count: int) -> None:
    async def each(queries: Queries) -> None:
        for _ in range(count):
            await queries.enqueue(job, None)

    run(each(connect()))


def enqueue_many(job: str, count: int) -> None:
    for start in range(0, count, jobs.BATCH):
        size = min(jobs.BATCH, count - start)
        run(connect().enqueue([job] * size, [None] * size, [0] * size))


async def _plain(job: Job) -> None:
    jobs.note_first_call()


async def _pickup(job: Job) -> None:
    jobs.note_delay(float(job.payload))


async def _work() -> None:
    queuer = PgQueuer(await _driver())
    for name, function in (("sync", _plain), ("async", _plain), ("pickup", _pickup)):
        queuer.entrypoint(name)(function)
    await queuer.run(batch_size=jobs.SLOTS)


def work() -> None:
    run(_work())
