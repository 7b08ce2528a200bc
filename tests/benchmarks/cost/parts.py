"""The measurements. This process enqueues, and both it and the workers connect through the proxy."""

import json
import os
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import timedelta
from itertools import pairwise
from pathlib import Path
from statistics import mean, mode
from typing import Any, NamedTuple

import psycopg
import pytest
from django.db import connection, transaction

from django_durable.models import Queue, WorkflowStatus
from tests.benchmarks.cost.workflows import empty_task, job, parent, query_task, steps
from tests.benchmarks.crew import ROOT, rest, start_worker, workers
from tests.benchmarks.proxy import CountingProxy
from tests.benchmarks.report import Report
from tests.releases import old_code
from tests.support.waiting import until

SETTINGS = "tests.benchmarks.cost.settings"
COUNTING_SETTINGS = "tests.benchmarks.cost.counting_settings"
SHORT_GAP = 0.1  # seconds in which a worker finishes a task and comes to rest
GAP = 1.25  # seconds between the runs of a trickle; eight of them span one period of a worker's idle traffic
FLEET = 16
LATENCY = 0.02
KEPT = 100_000
DAY = 86_400

# Commits, and changes to the application's relations. Full-page images depend on checkpoints, not on runs.
WAL_BYTES = r"""
    SELECT sum((record_length - fpi_length + 7) / 8 * 8)::bigint
    FROM pg_get_wal_records_info(%s, pg_current_wal_flush_lsn())
    WHERE resource_manager = 'Transaction' OR substring(block_ref FROM 'rel \d+/\d+/(\d+)')::oid IN (
        SELECT pg_relation_filenode(oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace
    )
"""
BUFFERS = """
    SELECT sum(heap_blks_read + heap_blks_hit + coalesce(idx_blks_read + idx_blks_hit, 0))::bigint
    FROM pg_statio_user_tables
"""
SESSIONS = "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'"


class Mark(NamedTuple):
    """What a body has recorded."""

    time: float
    calls: float  # that its worker has made so far, if it counts them


class Bench:
    """The proxy, a direct connection that isn't counted, and the times that the bodies record."""

    def __init__(self, direct: psycopg.Connection[Any], times: Any, runs: int) -> None:
        self.report = Report("cost")
        self.direct = direct
        self.times = times
        self.runs = runs
        info = direct.info
        self.proxy = CountingProxy(info.host, info.port)
        os.environ["DATABASE_URL"] = f"postgresql://{info.user}@127.0.0.1:{self.proxy.port}/{info.dbname}"
        os.environ.update(BENCH_TIMES=times.name, PGSSLMODE="disable", PGGSSENCMODE="disable")
        connection.close()
        connection.settings_dict.update(HOST="127.0.0.1", PORT=self.proxy.port)
        connection.settings_dict["OPTIONS"].pop("host", None)

    def ask(self, query: str, *params: object) -> Any:
        return self.direct.execute(query, params or None).fetchone()[0]

    @contextmanager
    def serving(self, count: int = 1, settings: str = SETTINGS) -> Iterator[None]:
        with workers(count, settings=settings):
            until(lambda: self.ask("SELECT count(*) FROM durable_executor") == count, 300)
            rest(2.0)
            yield

    def wait_for(self, count: int) -> list[float]:
        """Wait until this many more bodies have recorded their time, and return those times."""
        return [mark.time for mark in self.read_marks(count)]

    def read_marks(self, count: int) -> list[Mark]:
        lines: list[str] = []
        until(lambda: lines.extend(self.times.readlines()) or len(lines) >= count, 120)
        return sorted(Mark(*map(float, line.split())) for line in lines)

    def trickle(self, function: Any, count: int, gap: float = GAP) -> list[tuple[float, float]]:
        """Enqueue runs one by one. Return when each was enqueued, and the time that its body recorded."""
        spans = []
        for _ in range(count):
            enqueued_at = time.time()
            function.enqueue()
            spans.append((enqueued_at, *self.wait_for(1)))
            rest(max(enqueued_at + gap - time.time(), gap / 3))
        return spans

    def count_round_trips(self, load: str, function: Any) -> None:
        """Report the round trips and the WAL of each run of a trickle, once the connections are warm."""
        self.trickle(function, 3, GAP / 2)
        before, position = len(self.proxy.round_trips), self.ask("SELECT pg_current_wal_flush_lsn()::text")
        self.trickle(function, self.runs)
        self.report.add(load, (len(self.proxy.round_trips) - before) / self.runs, "round trips")
        self.report.add(load, self.ask(WAL_BYTES, position) // self.runs, "WAL bytes")


def trickle(bench: Bench) -> None:
    with bench.serving():
        bench.count_round_trips("a job", job)
        bench.count_round_trips("a task with one query", query_task)
        bench.count_round_trips("a parent and its child", parent)
        Queue.objects.set("default", concurrency=1)
        bench.count_round_trips("a job under a concurrency limit", job)


def fleet(bench: Bench) -> None:
    with bench.serving(FLEET):
        bench.count_round_trips(f"a job with {FLEET} workers", job)


def calls(bench: Bench) -> None:
    count_calls(bench, "checkout", ROOT)
    try:
        source = old_code.extract(old_code.PREVIOUS)
    except pytest.skip.Exception as reason:
        print(f"The comparison {reason}.")
    else:
        count_calls(bench, old_code.PREVIOUS, source)


def count_calls(bench: Bench, version: str, source: Path) -> None:
    """Report what a worker does from one task or step to the next.

    They execute one at a time, because the sizes of batches would depend on timing. The most common count
    leaves out the worker's warm-up and its periodic work.
    """
    count = bench.runs * 4
    loads: dict[str, list[Mark]] = {}
    os.environ["BENCH_SOURCE"] = str(source)
    with bench.serving(settings=COUNTING_SETTINGS):
        for load, function in {"an empty task": empty_task, "a task with one query": query_task}.items():
            loads[load] = []
            for _ in range(count):
                function.enqueue()
                loads[load] += bench.read_marks(1)
                rest(SHORT_GAP)
        for load, is_atomic in {"an empty step": False, "an atomic step with one insert": True}.items():
            steps.enqueue(count, is_atomic)
            loads[load] = bench.read_marks(count)
    for load, marks in loads.items():
        made = [end.calls - start.calls for start, end in pairwise(marks)]
        trips = [bench.proxy.count_between(start.time, end.time) for start, end in pairwise(marks)]
        bench.report.add(load, mode(made), "Python calls", version=version)
        bench.report.add(load, mode(trips), "round trips", version=version)


def distant(bench: Bench) -> None:
    Queue.objects.set("default", concurrency=1)
    with bench.serving():
        bench.trickle(job, 3, GAP / 2)
        bench.proxy.latency = LATENCY
        spans = {"under a limit, until the start": bench.trickle(job, bench.runs // 2)}
        job.enqueue_many([((), {})] * 25)
        spans["under a limit, between two runs"] = list(pairwise(bench.wait_for(25)))
        bench.proxy.latency = 0.0
    for name, pairs in spans.items():
        bench.report.add(
            name, mean(bench.proxy.count_in_a_row(*pair) for pair in pairs), "round trips in a row"
        )


def connections(bench: Bench) -> None:
    with bench.serving():
        with transaction.atomic():  # A burst starts all threads.
            for _ in range(40):
                query_task.enqueue(0.2)
        bench.wait_for(40)
        bench.trickle(query_task, 10, 0.2)
        before = bench.proxy.connections
        bench.trickle(query_task, 20, 0.2)
        bench.report.add("a task, at five a second", (bench.proxy.connections - before) / 20, "connections")


def pruning(bench: Bench) -> None:
    def read_buffers() -> int:
        connection.close()
        until(lambda: bench.ask(SESSIONS) == 1, 60)  # A session reports its buffers when it ends.
        bench.direct.execute("SELECT pg_stat_force_next_flush()")
        return bench.ask(BUFFERS)

    with bench.serving():
        bench.trickle(job, 1)
    add_history(bench)
    before = read_buffers()
    # A worker prunes when it starts. These periods apply to none of the runs.
    retention = {"RETENTION": dict.fromkeys(["cancelled", "quarantined"], timedelta(days=1))}
    if start_worker("--burst", settings=SETTINGS, BENCH_DURABLE=json.dumps(retention)).wait(120):
        raise RuntimeError("The worker failed.")
    bench.report.add(f"a pruning pass beside {KEPT:,} runs", read_buffers() - before, "buffers")


def add_history(bench: Bench) -> None:
    """Copy a finished run KEPT times. The copies ended during the last week."""
    table = WorkflowStatus._meta.db_table
    columns = [field.column for field in WorkflowStatus._meta.concrete_fields if not field.generated]
    ended_at = f"now() - interval '7 days' * n / {KEPT}"
    own = dict.fromkeys(("created_at", "updated_at", "started_at", "completed_at"), ended_at)
    own["id"] = "'kept-' || n"
    bench.direct.execute(
        f"INSERT INTO {table} ({', '.join(columns)})"
        f" SELECT {', '.join(own.get(name, name) for name in columns)}"
        f" FROM (SELECT * FROM {table} WHERE status = 'SUCCESS' LIMIT 1) AS run,"
        f" generate_series({KEPT}, 1, -1) AS n"
    )
    bench.direct.execute(f"VACUUM ANALYZE {table}")


PARTS = {part.__name__: part for part in (trickle, fleet, calls, distant, connections, pruning)}


def measure(names: Sequence[str], runs: int) -> Report:
    connection.ensure_connection()
    with (
        psycopg.connect(connection.connection.info.dsn, autocommit=True) as direct,
        tempfile.NamedTemporaryFile("r") as times,
    ):
        direct.execute("CREATE EXTENSION pg_walinspect")
        bench = Bench(direct, times, runs)
        for name in names:
            Queue.objects.set("default", concurrency=None)
            PARTS[name](bench)
    return bench.report
