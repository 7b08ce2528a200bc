"""What isolation adds to each task, on a worker with one slot."""

from collections.abc import Sequence
from typing import Any

from django.db import transaction
from django.db.models import Max, Min
from django.test import override_settings

from django_durable.models import WorkflowStatus
from tests.benchmarks.crew import workers
from tests.benchmarks.report import Report
from tests.support.waiting import until

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
COUNT = 300


@override_settings(TASKS=TASKS)
def run(quick: bool, only: Sequence[str]) -> Report:
    from tests.testapp.jobs import add, count_groups

    report, count = Report("isolation"), COUNT // (10 if quick else 1)
    with workers(1, "--slots=1"):
        _measure(add, 1, 1)  # Wait for the worker to start.
        report.add("first_ms", _measure(add.using(isolated=True), 1, 1), "ms", task="empty", isolated=True)
        for name, task, arguments in (("empty", add, [1]), ("one query", count_groups, [])):
            for isolated in (False, "reuse", True):
                milliseconds = _measure(task.using(isolated=isolated), count, *arguments)
                report.add("each_ms", milliseconds, "ms", task=name, isolated=isolated)
    return report


def _measure(task: Any, count: int, *arguments: Any) -> float:
    """Return the milliseconds per task from the first start to the last end, by the database's clock."""
    with transaction.atomic():
        runs = WorkflowStatus.objects.filter(pk__in=[task.enqueue(*arguments).id for _ in range(count)])
    until(lambda: runs.filter(status="SUCCESS").count() == count, 300, 0.5)
    times = runs.aggregate(start=Min("started_at"), end=Max("completed_at"))
    return float((times["end"] - times["start"]).total_seconds() * 1000 / count)
