"""The runs whose cost is counted. Each appends a line to a file, which costs the database nothing."""

import os
import time

from django.contrib.auth.models import Group

from django_durable import step, workflow
from django_durable.payloads.lazy_instances import unsealed
from django_durable.tasks import task
from tests.benchmarks.cost import counter


@unsealed()
def record_time() -> None:
    with open(os.environ["BENCH_TIMES"], "a") as file:
        print(time.time(), counter.read(), file=file)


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


@task
def empty_task() -> None:
    record_time()


@step
def empty_step(number: int) -> int:
    record_time()
    return number


@step(atomic=True)
def insert_step(number: int) -> None:
    Group.objects.create(name=f"{number} {time.time()}")
    record_time()


@workflow(name="cost.steps")
def steps(count: int, is_atomic: bool) -> None:
    function = insert_step if is_atomic else empty_step
    for number in range(count):
        function(number)
