"""Measures how fast a queue drains behind a large backlog of a paused workflow."""

from collections.abc import Sequence

from django.db import connection
from django.db.models import Max, Min

from django_durable import control
from django_durable.models import Executor, Limit, Queue, WorkflowStatus
from tests.benchmarks.bodies import steps, tick
from tests.benchmarks.crew import workers
from tests.benchmarks.report import Report
from tests.support.waiting import until

PAUSED = 100_000
JOBS = 20_000
# "keys" is a plain queue in a project that has a limit for some other key.
QUEUES = {"plain": {}, "keys": {}, "priorities": {}, "fair": {"fair": True}, "limited": {"concurrency": 100}}


def run(quick: bool, only: Sequence[str]) -> Report:
    report = Report("paused")
    jobs = JOBS // 4 if quick else JOBS
    for kind in only or QUEUES:
        usual = _measure_rate(kind, jobs, paused=0)
        behind = _measure_rate(kind, jobs, paused=PAUSED)
        report.add("drain", usual, "jobs/s", queue=kind, paused=0)
        report.add("drain", behind, "jobs/s", queue=kind, paused=PAUSED)
        report.add("ratio", behind / usual, "", queue=kind, paused=PAUSED)
    return report


def _measure_rate(kind: str, jobs: int, paused: int) -> float:
    """Return the jobs per second. The time counts from the worker's registration, before its first poll."""
    _fill_queue(kind, jobs, paused)
    finished = WorkflowStatus.objects.filter(completed_at__isnull=False)
    with workers(1, "--slots=20"):
        until(lambda: finished.count() >= jobs, 900, 0.5)
        start = Executor.objects.aggregate(time=Min("started_at"))["time"]
    assert WorkflowStatus.objects.filter(claims=0, name="benchmarks.steps").count() == paused
    end = finished.aggregate(time=Max("completed_at"))["time"]
    return float(jobs / (end - start).total_seconds())


def _fill_queue(kind: str, jobs: int, paused: int) -> None:
    with connection.cursor() as cursor:
        cursor.execute(
            "TRUNCATE durable_workflow_status, durable_executor, durable_queue, durable_limit, "
            "durable_limit_hold"
        )
        Queue.objects.create(name="default", **QUEUES[kind])
        if kind == "keys":
            Limit.objects.set("other", concurrency=1)
        if paused:
            control.pause_workflows("benchmarks.steps")
            steps.enqueue_many([((0,), {})] * paused)
        for priority in (0, -1 if kind == "priorities" else 0):
            tick.using(priority=priority).enqueue_many([((), {})] * (jobs // 2))
        cursor.execute("VACUUM ANALYZE durable_workflow_status")
