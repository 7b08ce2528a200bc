"""The runs whose cost is counted. Each appends a line to a file, which costs the database nothing."""

from __future__ import annotations

import os
import time

from django.contrib.auth.models import Group

from django_durable import workflow
from django_durable.tasks import task


def record_time() -> None:
    with open(os.environ["BENCH_TIMES"], "a") as file:
        print(time.time(), file=file)


@workflow(name="cost.job")
def job() -> None:
    record_time()


@workflow(name="cost.child")
def child() -> None: ...


@workflow(name="cost.parent")
def parent() -> None:
    child()
    record_time()


@task
def query_task(seconds: float = 0) -> None:
    Group.objects.exists()
    time.sleep(seconds)
    record_time()
