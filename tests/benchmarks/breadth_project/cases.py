"""Measure one case, and print its milliseconds: `python -m tests.benchmarks.breadth_project.cases CASE SIZE`.

The cases also run on earlier commits, so they use only the public API. Each one checks that its work is done.
"""

import os
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

import django
from django.db import connection, transaction
from django.db.models import Max, Min
from django.test import TestCase

django.setup()

from django.contrib.auth.models import Group  # noqa: E402

from tests.benchmarks.breadth_project import tasks  # noqa: E402
from tests.benchmarks.breadth_project.timing import (  # noqa: E402
    IS_DURABLE,
    REPEATS,
    WORKER,
    build_dicts,
    manage,
    time_call,
)

if IS_DURABLE:
    from django_durable import send
    from django_durable.models import WorkflowStatus
    from django_durable.testing import drain
    from tests.benchmarks.breadth_project import descendants, replays, rules, workflows

SLOTS = 10  # the default of `run_queues`


def time_command(command: list[str], declared: int) -> float:
    """Time a management command in a project that imports this many tasks when it loads."""
    functions = "".join(f"@task\ndef job_{number}(): pass\n" for number in range(declared))
    Path("declarations").mkdir()
    Path("declarations/tasks.py").write_text(f"from django.tasks import task\n{functions}")
    Path("declarations/models.py").write_text("import declarations.tasks\n")
    os.environ["BENCH_APP"] = "declarations"
    manage("check")  # This compiles the modules.
    return time_call(manage, *command)


def time_test(jobs: int) -> float:
    """Return the time for each job of a test that enqueues and executes them in its transaction."""

    class Test(TestCase):
        def runTest(self) -> None:
            began = time.perf_counter()
            results = [tasks.succeed.enqueue() for _ in range(jobs)]
            if IS_DURABLE:
                drain()
            seconds.append(time.perf_counter() - began)
            for result in results if IS_DURABLE else ():
                result.refresh()
            assert all(result.status == "SUCCESSFUL" for result in results)

    seconds: list[float] = []
    Test().debug()
    return seconds[0] / jobs


def time_backlog(job: Any, count: int, *args: object, status: str = "SUCCESS") -> float:
    """Return a worker's time for each job, from the first start to the last end by the database's clock."""
    with transaction.atomic():
        tasks.succeed.enqueue()  # It marks the beginning, because a retry gets a new start time.
        runs = WorkflowStatus.objects.filter(pk__in=[job.enqueue(*args).id for _ in range(count)])
    with connection.cursor() as cursor:
        cursor.execute("VACUUM ANALYZE")
    manage(*WORKER)
    assert runs.filter(status=status).count() == count, f"Some runs are not {status}."
    times = WorkflowStatus.objects.aggregate(start=Min("started_at"), end=Max("completed_at"))
    return float((times["end"] - times["start"]).total_seconds() / count)


def time_forks(count: int) -> float:
    """Return the time for each process that connects and queries, with as many at once as a worker has."""

    def fork_all() -> None:
        for number in range(count):
            if number >= SLOTS:
                assert os.wait()[1] == 0, "A process has failed."
            if os.fork() == 0:
                tasks.query()
                connection.close()
                os._exit(0)
        assert all(os.wait()[1] == 0 for _ in range(min(count, SLOTS))), "A process has failed."

    tasks.query()  # This fills the ORM's caches.
    connection.close()
    return time_call(fork_all) / count


def time_sends(count: int) -> float:
    runs = [workflows.receive.enqueue() for _ in range(count)]
    manage(*WORKER)
    assert WorkflowStatus.objects.filter(status="WAITING").count() == count
    seconds = median(time_call(send, run.id, "go") for run in runs)
    manage(*WORKER)
    assert all(run.result(0) == "go" for run in runs)
    return seconds


def time_inserts(count: int) -> float:
    return median(time_call(partial(Group.objects.create, name=number)) for number in range(count))


def time_progress(calls: int) -> float:
    result = workflows.time_progress.enqueue(calls)
    manage(*WORKER)
    result.refresh()
    return float(result.return_value / calls)


def time_updates(calls: int) -> float:
    row = Group.objects.filter(pk=Group.objects.create().pk)
    return time_call(lambda: [row.update(name=done) for done in range(calls)]) / calls


def time_enqueue(payload: object) -> float:
    return median(time_call(tasks.succeed.enqueue, payload) for _ in range(REPEATS))


def time_instances(job: Any, count: int) -> float:
    """Return a worker's time for each job that reads a field of this many rows."""
    groups = Group.objects.bulk_create(Group(name=f"group {number}") for number in range(count))
    return time_backlog(job, REPEATS, [each.pk for each in groups] if job is tasks.read_by_ids else groups)


CASES: dict[str, Callable[[int], float]] = {
    "check": partial(time_command, ["check"]),
    "worker": partial(time_command, WORKER),
    "migrate": partial(time_command, ["migrate"]),
    "first-drain": time_test,
    "drain": lambda size: median(time_test(size) for _ in range(REPEATS)),
    "task": partial(time_backlog, tasks.succeed),
    "async-task": partial(time_backlog, tasks.succeed_async),
    "workflow": lambda size: time_backlog(workflows.one_step, size),
    "async-workflow": lambda size: time_backlog(workflows.one_step_async, size),
    "failure": partial(time_backlog, tasks.fail, status="ERROR"),
    "retry": lambda size: time_backlog(workflows.succeed_at_last, size) / workflows.ATTEMPTS,
    "isolated": lambda size: time_backlog(workflows.in_new_process, size),
    "reuse": lambda size: time_backlog(workflows.in_reused_process, size),
    "fork": time_forks,
    "send": time_sends,
    "insert": time_inserts,
    "progress": time_progress,
    "update": time_updates,
    "enqueue-text": lambda size: time_enqueue(os.urandom(size * 500).hex()),
    "enqueue-dicts": lambda size: time_enqueue(build_dicts(size)),
    "ids": partial(time_instances, tasks.read_by_ids),
    "instances": lambda size: time_instances(workflows.read, size),
    "instances-in-step": lambda size: time_instances(workflows.read_in_step, size),
    "instances-async": lambda size: time_instances(workflows.read_async, size),
}
if IS_DURABLE:
    CASES |= descendants.CASES | replays.CASES | rules.CASES

if __name__ == "__main__":
    print(CASES[sys.argv[1]](int(sys.argv[2])) * 1000)
