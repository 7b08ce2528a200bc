"""The loads on DBOS. It polls every 10 ms, runs 100 workflows at once, and starts children in its process."""

import os
from collections.abc import Callable
from functools import partial
from typing import Any

import psycopg
from dbos import DBOS, SetEnqueueOptions

from tests.benchmarks.shapes.measures import STEPS, Result, execute, settle_database, start_clock, stop_clock
from tests.support.waiting import until

URL = os.environ["DATABASE_URL"]
QUEUE = "shapes"
UNFINISHED = "SELECT EXISTS (SELECT FROM dbos.workflow_status WHERE status IN ('ENQUEUED', 'PENDING'))"


@DBOS.step()
def echo(value: int) -> int:
    return value


@DBOS.step()
async def echo_async(value: int) -> int:
    return value


@DBOS.workflow()
def empty() -> None:
    start_clock()


@DBOS.workflow()
def five_steps() -> None:
    start_clock()
    for number in range(STEPS):
        echo(number)


@DBOS.workflow()
async def five_steps_async() -> None:
    start_clock()
    for number in range(STEPS):
        await echo_async(number)


@DBOS.workflow()
def parent(children: int) -> None:
    start_clock()
    for handle in [DBOS.start_workflow(empty) for _ in range(children)]:
        handle.get_result()


@DBOS.workflow()
def call_child() -> None:
    start_clock()
    empty()


@DBOS.workflow()
def answer(times: int) -> None:
    start_clock()
    for _ in range(times):
        DBOS.send(DBOS.recv(), "pong")


@DBOS.workflow()
def ask(other: str, times: int) -> None:
    start_clock()
    for _ in range(times):
        DBOS.send(other, DBOS.workflow_id)
        DBOS.recv()


def launch() -> None:
    DBOS(config={"name": "shapes", "system_database_url": URL, "run_admin_server": False})
    DBOS.launch()


def install() -> None:
    launch()
    DBOS.destroy()


def drain(function: Any, count: int, keys: int = 0, **limits: int) -> Result:
    """Fill a queue before it is registered, so that nothing starts until all workflows are queued."""
    launch()
    for number in range(count):
        with SetEnqueueOptions(queue_partition_key=f"k{number % keys}" if keys else None):
            DBOS.enqueue_workflow(QUEUE, function)
    settle_database()
    DBOS.register_queue(QUEUE, polling_interval_sec=0.01, **limits)
    with psycopg.connect(URL, autocommit=True) as connection:
        until(lambda: not connection.execute(UNFINISHED).fetchone()[0], 300, 0.2)
    result = stop_clock(count, execute("SELECT max(updated_at) FROM dbos.workflow_status") / 1000)
    assert not execute("SELECT count(*) FROM dbos.workflow_status WHERE status <> 'SUCCESS'")
    DBOS.destroy()
    return result


def call(count: int, function: Callable[[], object]) -> Result:
    launch()
    function()
    result = stop_clock(count)
    DBOS.destroy()
    return result


def ping_pong(messages: int) -> Result:
    times = messages // 2
    return call(2 * times, lambda: ask(DBOS.start_workflow(answer, times).workflow_id, times))


LOADS: dict[str, Callable[[int], Result]] = {
    "child": partial(drain, call_child, worker_concurrency=100),
    "ping-pong": ping_pong,
    "fan-out": lambda children: call(children, partial(parent, children)),
    "concurrency-100": partial(drain, empty, global_concurrency=100),
    "concurrency-1": partial(drain, empty, global_concurrency=1),
    "one-by-one-1000": partial(drain, empty, keys=1_000, partition_concurrency=1, worker_concurrency=100),
    "five-steps": partial(drain, five_steps, worker_concurrency=100),
    "five-steps-async": partial(drain, five_steps_async, worker_concurrency=100),
}
