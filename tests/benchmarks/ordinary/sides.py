"""The sides of the benchmark, and their settings.

All keep their connections open, keep the records of finished jobs, and have their default logging. Whether
threads make this job faster depends on the machine, so a queue that has them is measured with one, four and
ten. Procrastinate may get fewer, because it uses asyncio's default executor.

In a side that ends in `-computing`, one of the threads computes for as long as the jobs last. django-tasks-db
has no such side, because its only thread would run no jobs until the computation ends.
"""

import os
from typing import NamedTuple

EXECUTOR_THREADS = (os.cpu_count() or 1) + 4  # as in ThreadPoolExecutor


class Side(NamedTuple):
    distribution: str
    app: str | None
    worker: str  # a management command and its arguments
    task_backend: str = "django.tasks.backends.dummy.DummyBackend"
    threads: int = 1
    computes: bool = False


def _vary_threads(name: str, side: Side, option: str, at_most: int = 10) -> dict[str, Side]:
    return {
        f"{name}-{count}": side._replace(
            worker=f"{side.worker} {option} {count}", threads=min(count, at_most)
        )
        for count in (10, 4, 1)
    }


DURABLE = Side(
    "django-durable-workflows",
    "django_durable",
    "run_queues",
    "django_durable.tasks.DurableBackend",
    threads=10,
)
TASKS_DB = Side(
    "django-tasks-db",
    "django_tasks_db",
    "db_worker --no-startup-delay",
    "django_tasks_db.DatabaseBackend",
)
OX = Side("django-ox", "django_ox", "ox_worker", "django_ox.backend.OxBackend")
PROCRASTINATE = Side("procrastinate", "procrastinate.contrib.django", "procrastinate worker")

SIDES = {
    "loop": Side("django", None, "run_loop"),
    **_vary_threads("task", DURABLE, "--slots"),
    "step": DURABLE,
    "atomic-step": DURABLE,
    "django-tasks-db": TASKS_DB,
    **_vary_threads("django-ox", OX, "--concurrency"),
    **_vary_threads("procrastinate", PROCRASTINATE, "--concurrency", at_most=EXECUTOR_THREADS),
}
for name in ("task", "django-ox", "procrastinate"):
    SIDES[f"{name}-computing"] = SIDES[f"{name}-10"]._replace(computes=True)
