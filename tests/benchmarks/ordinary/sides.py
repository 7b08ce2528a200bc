"""The sides of the benchmark, and their settings.

All keep their connections open, keep the records of finished jobs, and log only errors. Whether threads make
this job faster depends on the machine, so a queue that has them is measured with one, four and ten.
"""

from __future__ import annotations

from typing import NamedTuple


class Side(NamedTuple):
    distribution: str
    app: str | None
    worker: str  # a management command and its arguments
    task_backend: str = "django.tasks.backends.dummy.DummyBackend"


def _vary_threads(name: str, side: Side, option: str) -> dict[str, Side]:
    return {
        f"{name}-{count}": side._replace(worker=f"{side.worker} {option} {count}") for count in (1, 4, 10)
    }


DURABLE = Side(
    "django-durable-workflows", "django_durable", "run_queues -v 0", "django_durable.tasks.DurableBackend"
)
TASKS_DB = Side(
    "django-tasks-db",
    "django_tasks_db",
    "db_worker -v 0 --no-startup-delay",
    "django_tasks_db.DatabaseBackend",
)
OX = Side("django-ox", "django_ox", "ox_worker -v 0", "django_ox.backend.OxBackend")
PROCRASTINATE = Side("procrastinate", "procrastinate.contrib.django", "procrastinate worker")

SIDES = {
    "loop": Side("django", None, "run_loop"),
    **_vary_threads("task", DURABLE, "--slots"),
    "step": DURABLE,
    "atomic-step": DURABLE,
    "django-tasks-db": TASKS_DB,
    **_vary_threads("django-ox", OX, "--concurrency"),
    **_vary_threads("procrastinate", PROCRASTINATE, "--concurrency"),
}
