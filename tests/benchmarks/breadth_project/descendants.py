"""The cases that cancel a run with its descendants, and then resume it."""

import io
from collections.abc import Callable
from functools import partial
from math import isqrt

from django.contrib.auth.models import User
from django.core.management import call_command
from django.db import connection
from django.test import Client

from django_durable import control, recv, workflow
from django_durable.models import Queue, WorkflowStatus
from django_durable.testing import drain
from tests.benchmarks.breadth_project.timing import time_call

type Command = Callable[[str, str], object]  # It takes a verb and the id of a run.


@workflow(queue="leaves")
def leaf() -> None:
    pass


@workflow
def branch(leaves: int) -> None:
    leaf.enqueue_many([((), {})] * leaves)
    recv()


@workflow
def root(descendants: int) -> None:
    branches = isqrt(descendants)
    branch.enqueue_many([((descendants // branches - 1,), {})] * branches)
    recv()


def time_both(command: Command, count: int) -> float:
    """Time a cancel and a resume of a run that has waiting children, and queued grandchildren."""
    Queue.objects.set("leaves")
    run = root.enqueue(count)
    drain("default")
    with connection.cursor() as cursor:
        cursor.execute("VACUUM ANALYZE")
    seconds = 0.0
    for verb, status in [("cancel", "CANCELLED"), ("resume", "ENQUEUED")]:
        seconds += time_call(command, verb, run.id)
        assert not WorkflowStatus.objects.exclude(status=status).exists(), f"Some runs are not {status}."
    return seconds


def time_by_ids(count: int) -> float:
    """Time the same changes for a caller that already knows all the ids."""

    def change(verb: str, _: str) -> None:
        ids = list(WorkflowStatus.objects.values_list("pk", flat=True))
        control.cancel(ids, cascade=False) if verb == "cancel" else control.resume(ids)

    return time_both(change, count)


def use_command(verb: str, run: str) -> None:
    call_command("durable_runs", verb, run, "--noinput", stdout=io.StringIO())


def time_admin(count: int) -> float:
    def submit(verb: str, run: str) -> None:
        url = f"/admin/durable/workflowstatus/{run}/do/{verb}/"
        if verb == "cancel":
            assert client.get(url).status_code == 200  # It asks first.
        assert client.post(url).status_code == 302

    client = Client()
    client.force_login(User.objects.create_superuser("operator"))
    assert client.get("/admin/").status_code == 200  # This imports the views.
    return time_both(submit, count)


CASES: dict[str, Callable[[int], float]] = {
    "descendants": partial(time_both, lambda verb, run: getattr(control, verb)(run)),
    "descendants-command": partial(time_both, use_command),
    "descendants-admin": time_admin,
    "by-ids": time_by_ids,
}
