"""Snooze, Fail and Cancel mean the same inside a TaskGroup."""

import asyncio

import pytest
from django.core.management import call_command
from django.tasks import task

from django_durable import Cancel, Fail, Snooze, Status, retrieve, step, workflow
from django_durable.testing import drain

pytestmark = pytest.mark.django_db

ERRORS = {"snooze": lambda: Snooze(3600), "fail": Fail, "cancel": Cancel, "error": ConnectionError}


async def raise_all(names):
    async def raise_one(name):
        raise ERRORS[name]()

    async with asyncio.TaskGroup() as group:
        for name in names:
            group.create_task(raise_one(name))


def raise_on_new_loop(names):
    asyncio.run(raise_all(names))


@step(isolated=True)
def isolated(names):
    raise_on_new_loop(names)


@task
async def in_task(names):
    await raise_all(names)


def enqueue_step(function, names):
    def body():
        try:
            function(names)
        except ExceptionGroup as group:
            return [type(each).__name__ for each in group.exceptions]

    return workflow(body).enqueue()


CASES = [
    (["snooze"], Status.WAITING),
    (["snooze", "snooze"], Status.WAITING),
    (["fail"], Status.FAILED),
    (["snooze", "cancel"], Status.CANCELLED),
    (["error", "cancel", "fail"], Status.FAILED),
    (["snooze", "error"], Status.SUCCEEDED),
]


@pytest.mark.parametrize("function", [step(raise_all), step(raise_on_new_loop)], ids=["async", "sync"])
@pytest.mark.parametrize(("names", "status"), CASES)
def test_in_a_step(function, names, status):
    run = enqueue_step(function, names)
    drain()
    assert run.status == status
    assert status != Status.SUCCEEDED or run.result() == ["ConnectionError"]


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_in_the_process_of_an_isolated_step():
    run = enqueue_step(isolated, ["snooze", "snooze"])
    call_command("run_queues", "--burst", "--no-scheduler", verbosity=0)
    assert run.status == Status.WAITING


@pytest.mark.parametrize("is_task", [True, False])
@pytest.mark.parametrize(
    ("names", "status"), [(["snooze", "snooze"], Status.DELAYED), (["cancel", "snooze"], Status.CANCELLED)]
)
def test_in_a_task_or_a_workflow_function(settings, is_task, names, status):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    run = retrieve((in_task if is_task else workflow(raise_all)).enqueue(names).id)
    drain()
    assert run.status == status
