"""Measurement code that is shared by all benchmarked products."""

import multiprocessing
import os
import random
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from statistics import median, quantiles
from typing import Any

import psutil
import psycopg

from tests.benchmarks.comparison import RATE, Result, divide, read_cpu
from tests.benchmarks.crew import rest

STEPS = 5
BATCH = 1_000  # jobs in one transaction of a bulk enqueue

forking = multiprocessing.get_context("fork")
delays = forking.SimpleQueue()
starts: list[tuple[float, Result]] = []
_starting = threading.Lock()


def execute(statement: str) -> Any:
    """Run a statement on a connection of its own, and return the first value, if any."""
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
        cursor = connection.execute(statement)
        return cursor.fetchone()[0] if cursor.description else None


def settle_database() -> None:
    execute("VACUUM ANALYZE")
    execute("CHECKPOINT")


def start_clock() -> None:
    """Start measuring, unless that has begun. Jobs call this, so a worker's start-up is not measured."""
    with _starting:
        if not starts:
            cpu = read_cpu(psutil.Process())
            starts.append((time.time(), cpu))


def stop_clock(count: int, ended_at: float | None = None) -> Result:
    """Return the rate since start_clock(), and the CPU times for each of `count` items."""
    started_at, cpu = starts[0]
    seconds = (time.time() if ended_at is None else ended_at) - started_at
    return {RATE: count / seconds, **divide(cpu, read_cpu(psutil.Process()), count)}


@contextmanager
def fork_workers(work: Callable[[], object], count: int = 1) -> Iterator[None]:
    """Run `work` in other processes during the block. The caller must have no open connection."""
    workers = [forking.Process(target=work) for _ in range(count)]
    for worker in workers:
        worker.start()
    try:
        yield
        assert all(worker.is_alive() for worker in workers), "a worker has exited"
    finally:
        for worker in workers:
            worker.kill()
            worker.join()


def report_delay(since: float) -> None:
    delays.put(time.time() - since)


def summarize_delays(seconds: Sequence[float]) -> Result:
    return {
        "median, ms": median(seconds) * 1000,
        "95th percentile, ms": quantiles(seconds, n=20, method="inclusive")[-1] * 1000,
    }


def measure_pickup(enqueue: Callable[[float], object], count: int) -> Result:
    """Time from an enqueue to the job on an idle worker. The job passes its argument to report_delay()."""
    enqueue(time.time())
    delays.get()  # The worker has started.
    rest(1)
    pauses, seconds = random.Random(7), []
    for _ in range(count):
        rest(pauses.uniform(0.02, 0.2))
        enqueue(time.time())
        seconds.append(delays.get())
    return summarize_delays(seconds)
