"""The jobs that need this package."""

import time

from django.contrib.auth.models import Group

from django_durable import progress, recv, step, workflow
from django_durable.tasks import TaskContext, task
from tests.benchmarks.breadth_project import rules  # noqa: F401  # A worker needs its workflows too.
from tests.benchmarks.breadth_project.tasks import query

ATTEMPTS = 3


@task(max_attempts=ATTEMPTS, interval=0, takes_context=True)
def succeed_at_last(context: TaskContext) -> None:
    query()
    if context.attempt < ATTEMPTS:
        raise LookupError("There is no such group yet.")


@task(isolated=True)
def in_new_process() -> None:
    query()


@task(isolated="reuse")
def in_reused_process() -> None:
    query()


@task
def time_progress(calls: int) -> float:
    began = time.perf_counter()
    for done in range(calls):
        progress(done / calls)
    return time.perf_counter() - began


@task
def read(groups: list[Group]) -> int:
    return sum(len(group.name) for group in groups)


@task
async def read_async(groups: list[Group]) -> int:
    return sum(len(group.name) for group in groups)


@step
def read_step(groups: list[Group]) -> int:
    return sum(len(group.name) for group in groups)


@step
def query_step() -> None:
    query()


@step
async def query_step_async() -> None:
    await Group.objects.filter(pk=0).aexists()


@workflow
def read_in_step(groups: list[Group]) -> int:
    return read_step(groups)


@workflow
def one_step() -> None:
    query_step()


@workflow
async def one_step_async() -> None:
    await query_step_async()


@workflow
def receive() -> object:
    return recv()
