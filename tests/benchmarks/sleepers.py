"""Measures the cost of sleeping workflows for a worker and for monitoring, and how late they wake."""

import time
from collections.abc import Sequence
from datetime import timedelta
from statistics import median
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.contrib.auth.models import User
from django.db import connection
from django.test import Client

from django_durable import health, send
from django_durable.claims.claimer import Claimer
from django_durable.core.states import Status
from django_durable.database.statements import ClockTimestamp
from django_durable.metrics import Fleet
from django_durable.models import Limit, Queue, WorkflowStatus
from tests.benchmarks.bodies import long_lived, long_lived_async, parent, sleeper
from tests.benchmarks.claim import timed
from tests.benchmarks.crew import rest, rss_mb, time_until, workers
from tests.benchmarks.data_sets import load_sleepers
from tests.benchmarks.pinned import end
from tests.benchmarks.report import Report
from tests.factories import ExecutorFactory
from tests.support.waiting import until

SLEEPERS = 100_000
ON_TIME = 200
SLOTS = 20
IDLE = 10.0
REPORTED_AFTER = 11.0  # seconds until an idle session has reported its earlier transactions
WAKES = 9
ROUNDS = 15
# The options of the queue, and the column in which each sleeping run has a value of its own.
QUEUES = {
    "fair": ({"fair": True}, "partition_key"),
    "partition_concurrency": ({"partition_concurrency": 2}, "partition_key"),
    "worker_concurrency": ({"worker_concurrency": 5}, "partition_key"),
    "pattern": ({}, "limit_key"),
}


def run(quick: bool, only: Sequence[str]) -> Report:
    report = Report("sleepers")
    if not only or "asleep" in only:
        _asleep(report, SLEEPERS // (20 if quick else 1))
    if not only or "beside" in only:
        _beside(report, SLEEPERS // (20 if quick else 1))
    if not only or "parents" in only:
        _parents(report)
    if not only or "histories" in only:
        _histories(report, 1_000 if quick else 10_000)
    return report


def _asleep(report: Report, count: int) -> None:
    _empty()
    named = {"sleepers": count, "slots": SLOTS}
    with workers(1, f"--slots={SLOTS}") as (worker,):
        for start in range(0, count, 10_000):
            sleeper.enqueue_many([((3600,), {})] * min(10_000, count - start))
        seconds = time_until(lambda: _count(Status.WAITING) == count, 900, 1.0)
        report.add("sleeping", _count(Status.WAITING), "workflows", **named)
        report.add("asleep_per_s", count / seconds, "workflows/s", **named)
        report.add("rss_mb", rss_mb(worker.pid), "MiB", **named)
        rest(REPORTED_AFTER)
        before = _queries()
        rest(IDLE)
        report.add("idle_queries_per_s", (_queries() - before) / IDLE, "transactions/s", **named)
        late = _lateness()
        report.add("woken", len(late), "workflows", **named)
        report.add("late_p50_ms", late[len(late) // 2] * 1000, "ms", **named)
        report.add("late_p99_ms", late[int(len(late) * 0.99) - 1] * 1000, "ms", **named)


def _lateness() -> list[float]:
    """Seconds between the instant at which each of some workflows meant to wake and its claim, sorted."""
    sleeper.enqueue_many([((4 + number / 50,), {}) for number in range(ON_TIME)])
    ended = WorkflowStatus.objects.filter(
        completed_at__isnull=False
    )  # a question that costs the server little
    until(lambda: ended.count() == ON_TIME, 120)
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT extract(epoch FROM w.started_at) - s.output::float8 FROM durable_workflow_status AS w"
            " JOIN durable_step_output AS s ON s.workflow_id = w.id AND s.step = 1 WHERE w.status = 'SUCCESS'"
        )
        return sorted(float(late) for (late,) in cursor.fetchall())


def _beside(report: Report, count: int) -> None:
    """The time of a claim and of the monitoring, without sleeping runs and beside many."""
    settings.ALLOWED_HOSTS = ["testserver"]
    client = Client()
    client.force_login(User.objects.create_superuser("admin"))

    def get(address: str) -> None:
        if (status := client.get(address).status_code) != 200:
            raise RuntimeError(f"{address} answered {status}")

    readers = {
        "overview_ms": lambda: get("/admin/durable/"),
        "runs_ms": lambda: get("/admin/durable/workflowstatus/"),
        "limits_ms": lambda: get("/admin/durable/limit/"),
        "health_ms": health.problems,
        "metrics_ms": lambda: list(Fleet().collect()),
    }
    for name, (options, column) in QUEUES.items():
        for sleepers in (0, count):
            _empty()
            Queue.objects.update(**options)
            if name == "pattern":
                Limit.objects.set("s*", concurrency=2, pattern=True)
            load_sleepers(sleepers, column)
            with connection.cursor() as cursor:
                cursor.execute("VACUUM ANALYZE")
                cursor.execute("CHECKPOINT")
            report.add("claim_ms", _claim_seconds(column) * 1000, "ms", queue=name, sleepers=sleepers)
            # Monitoring has the most to do if it must explain why a run is still queued.
            ExecutorFactory.create(lease_expires_at=ClockTimestamp() + timedelta(hours=1))
            queued = sleeper.using(**{column: "s0"}).enqueue(0)
            WorkflowStatus.objects.filter(pk=queued.id).update(
                updated_at=ClockTimestamp() - timedelta(hours=1)
            )
            for measure, read in readers.items():
                seconds = median(timed(read)[0] for _ in range(ROUNDS))
                report.add(measure, seconds * 1000, "ms", queue=name, sleepers=sleepers)


def _claim_seconds(column: str) -> float:
    claimer = Claimer(uuid4(), "default")
    times = []
    for number in range(ROUNDS):
        sleeper.using(**{column: f"s{number}"}).enqueue(0)
        claimer.queues_with_work(["default"])
        seconds, (claimed,) = timed(lambda: claimer.claim("default", SLOTS).runs)
        end([claimed.id])
        times.append(seconds)
    return median(times)


def _parents(report: Report) -> None:
    """A family of parents that wait for each other, on one slot."""
    _empty()
    with workers(1, "--slots=1"):
        run = parent.enqueue(20)
        seconds = time_until(lambda: run.status == Status.SUCCESS, 60)
    report.add("parents_on_one_slot", seconds, "s", depth=20, slots=1)


def _histories(report: Report, most: int) -> None:
    """The time from a message to the next step of a run that has recorded few or many steps."""
    _empty()
    with workers(1):
        for kind, body in (("sync", long_lived), ("async", long_lived_async)):
            for count in (10, most):
                report.add("wake_ms", _wake_seconds(body, count) * 1000, "ms", body=kind, steps=count)


def _wake_seconds(body: Any, count: int) -> float:
    run = body.enqueue(count, WAKES)
    asleep = WorkflowStatus.objects.filter(pk=run.id, status=Status.WAITING, wake_at=None)
    for _ in range(WAKES):
        until(asleep.exists, 300, 0.3)
        send(run, time.time())
    return float(median(run.result(60)))


def _empty() -> None:
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status, durable_step_output, durable_executor")
        cursor.execute("TRUNCATE durable_queue, durable_limit")
    Queue.objects.create(name="default")


def _count(status: str) -> int:
    return WorkflowStatus.objects.filter(status=status).count()


def _queries() -> int:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_stat_clear_snapshot()")
        cursor.execute("SELECT xact_commit FROM pg_stat_database WHERE datname = current_database()")
        return int(cursor.fetchone()[0])
