"""The sides of the benchmark, and their settings.

All keep their connections open, and keep the records of finished jobs. Whether threads make this job faster
depends on the machine, so a queue that has them is measured with one, four and ten. These sides log only
errors.

A side that ends in `-logging` has neither `-v 0` nor a LOGGING setting, so it logs what a user gets by
default. One that ends in `-computing` does too, and one of its ten threads computes for as long as the jobs
last. django-tasks-db has no such side, because its only thread would run no jobs until the computation ends.
"""

from __future__ import annotations

from typing import NamedTuple


class Side(NamedTuple):
    distribution: str
    app: str | None
    worker: str  # a management command and its arguments
    task_backend: str = "django.tasks.backends.dummy.DummyBackend"
    logs: bool = False
    computes: bool = False


def _vary_threads(name: str, side: Side, option: str) -> dict[str, Side]:
    return {
        f"{name}-{count}": side._replace(worker=f"{side.worker} {option} {count}") for count in (1, 4, 10)
    }


def _with_default_logging(side: Side, **changes: bool) -> Side:
    return side._replace(worker=side.worker.replace(" -v 0", ""), logs=True, **changes)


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
SIDES["django-tasks-db-logging"] = _with_default_logging(TASKS_DB)
for name in ("task", "django-ox", "procrastinate"):
    SIDES[f"{name}-logging"] = _with_default_logging(SIDES[f"{name}-10"])
    SIDES[f"{name}-computing"] = _with_default_logging(SIDES[f"{name}-10"], computes=True)
