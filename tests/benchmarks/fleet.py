"""Measures what a steady stream of jobs costs the server as the number of workers grows. It needs Linux.

Jobs arrive at random moments, and each sleeps for 50 ms without a query, so all of the server's work is the
queue's. The cost of the idle workers is measured first, and left out of the cost of a job.
"""

import random
import signal
import time
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from django.db import connection

from django_durable import Status
from django_durable.models import Executor, Queue, WorkflowStatus
from tests.benchmarks.bodies import timed_job
from tests.benchmarks.crew import rest, workers
from tests.benchmarks.report import Report
from tests.support.waiting import until

SIZES = (2, 32)
RATE = 10  # jobs a second
SLOTS = 10
SETTLE = 12.0  # seconds until every worker has polled, and knows all the others
IDLE = 20.0
LOADS = {
    "plain": "no limits",
    "limited": "a concurrency limit that is never reached",
    "delayed": "each job starts after a second",
    "sleeping": "each job sleeps durably for three seconds",
    "crashed": "one worker has just been killed",
    "crowded": "long jobs hold all slots but four",
}
USAGE = """
SELECT array_agg(pid), pg_current_wal_insert_lsn() - '0/0'
FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'
"""


class Usage(NamedTuple):
    at: float
    cpu_ms: dict[int, float]  # by server process
    wal: int

    @classmethod
    def read(cls) -> Usage:
        with connection.cursor() as cursor:
            pids, wal = cursor.execute(USAGE).fetchone()
        nanoseconds = {pid: Path(f"/proc/{pid}/schedstat").read_text().split()[0] for pid in pids}
        return cls(time.monotonic(), {pid: int(each) / 1e6 for pid, each in nanoseconds.items()}, int(wal))

    def since(self, earlier: Usage) -> tuple[float, float, int]:
        """Return the seconds, the milliseconds of CPU and the bytes of WAL in between."""
        cpu = sum(used - earlier.cpu_ms.get(pid, 0.0) for pid, used in self.cpu_ms.items())
        return self.at - earlier.at, cpu, self.wal - earlier.wal


def run(quick: bool, only: Sequence[str], sizes: Sequence[int] = SIZES, seconds: int = 60) -> Report:
    report = Report("fleet")
    for load in only or LOADS:
        for size in sizes:
            _measure(report, load, size, RATE * (20 if quick else seconds))
    return report


def _measure(report: Report, load: str, size: int, jobs: int) -> None:
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status, durable_executor CASCADE")
    Queue.objects.set("default", concurrency=1000 if load == "limited" else None)
    with workers(size, f"--slots={SLOTS}", "--shutdown-timeout=0") as crew:
        until(lambda: Executor.objects.count() == size, 300, 0.5)
        if load == "crowded":
            timed_job.enqueue_many([((0, 3600), {})] * (size * SLOTS - 4))
        rest(SETTLE)
        start = Usage.read()
        rest(IDLE)
        if load == "crashed":
            crew[0].send_signal(signal.SIGKILL)
            rest(0.1)
        idle = Usage.read()
        handles = list(_stream(load, jobs))
        until(lambda: WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == jobs, 60, 1.0)
        end = Usage.read()
        waits = sorted(handle.result() for handle in handles)
        burst = None if load in ("crashed", "crowded") else _burst(size * SLOTS // 2)
    idle_seconds, idle_cpu, idle_wal = idle.since(start)
    seconds, cpu, wal = end.since(idle)
    share = seconds / idle_seconds
    named = {"load": load, "workers": size}
    report.add("server_cpu", (cpu - idle_cpu * share) / jobs, "ms a job", **named)
    report.add("wal", (wal - idle_wal * share) / jobs, "bytes a job", **named)
    report.add("idle_server_cpu", idle_cpu / idle_seconds / size, "ms/s a worker", **named)
    report.add("idle_wal", idle_wal / idle_seconds / size, "bytes/s a worker", **named)
    report.add("connections", (len(end.cpu_ms) - 1) / size, "a worker", **named)
    report.add("pickup_p50", waits[len(waits) // 2] * 1000, "ms", **named)
    report.add("pickup_p99", waits[len(waits) * 99 // 100] * 1000, "ms", **named)
    if burst is not None:
        report.add("burst", burst, "s", **named)


def _stream(load: str, count: int):
    rng = random.Random(1)
    delay = 1 if load == "delayed" else 0
    job = timed_job.using(delay=delay) if delay else timed_job
    due = time.time()
    for _ in range(count):
        due += rng.expovariate(RATE)
        rest(max(0, due - time.time()))
        yield job.enqueue(time.time() + delay, 0.05, 3 if load == "sleeping" else 0)


def _burst(count: int) -> float:
    """Enqueue many long jobs at once, and return the seconds until the last one starts."""
    handles = timed_job.enqueue_many([((time.time(), 3), {})] * count)
    rest(3)
    return max(handle.result() for handle in handles)
