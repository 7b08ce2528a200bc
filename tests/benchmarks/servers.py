"""Workflows of five steps on one server with its worker, and on two servers with one worker each.

One server with two workers is measured too, to tell what the second server adds from what its worker adds.
The queues are filled while they are paused; time runs from the end of the pause to the end of the last run.
"""

from collections.abc import Sequence
from contextlib import ExitStack

from django.core.management import call_command
from django.db import connections
from django.utils import timezone

from django_durable import control
from django_durable.core.states import Status
from django_durable.models import Executor, WorkflowStatus
from tests.benchmarks.bodies import STEPS, steps
from tests.benchmarks.crew import workers
from tests.benchmarks.report import Report
from tests.benchmarks.workflows import GLANCE, RUNS, SLOTS
from tests.support.waiting import until

# the database of each worker; each database has one queue, which is named like it
LAYOUTS = {"one": ["default"], "shared": ["default", "default"], "two": ["default", "second"]}


def run(quick: bool, only: Sequence[str]) -> Report:
    report, each = Report("servers"), RUNS // (10 if quick else 1)
    call_command("migrate", database="second", verbosity=0)
    for name, layout in LAYOUTS.items():
        if not only or name in only:
            runs = each * len(layout)
            named = {"servers": len(set(layout)), "workers": len(layout), "runs": runs, "steps": STEPS}
            report.add("workflows_per_s", runs / _seconds(layout, each), "workflows/s", **named)
    return report


def _seconds(layout: list[str], each: int) -> float:
    aliases = sorted(set(layout))
    for alias in aliases:
        with connections[alias].cursor() as cursor:
            cursor.execute("TRUNCATE durable_workflow_status, durable_step_output, durable_executor")
    control.pause(aliases)
    tables = [WorkflowStatus.objects.using(alias) for alias in aliases]
    with ExitStack() as running:
        for alias in layout:
            steps.using(queue=alias).enqueue_many([((STEPS,), {})] * each)
            options = f"--database={alias}", f"--slots={SLOTS}"
            running.enter_context(workers(1, *options, settings="tests.benchmarks.servers_settings"))
        until(lambda: sum(Executor.objects.using(alias).count() for alias in aliases) == len(layout), 60)
        began = timezone.now()  # both servers are on this machine, so they share its clock
        control.unpause(aliases)
        until(lambda: not any(runs.active().exists() for runs in tables), 300, GLANCE)
    assert sum(runs.filter(status=Status.SUCCESS).count() for runs in tables) == each * len(layout)
    return (max(runs.latest("completed_at").completed_at for runs in tables) - began).total_seconds()
