"""An async task that fails closes its generators as part of its own attempt."""

import asyncio

import pytest

from django_durable import Fail, Status, workflow
from django_durable.exceptions import WorkflowFailed
from django_durable.models import WorkflowStatus
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@workflow
def release(): ...


async def read_pages():
    try:
        yield
    finally:
        await asyncio.sleep(0.01)
        await release.aenqueue()


def wrap_coroutine(loop, work, **options):
    """Create a task as Sentry's factory does."""

    async def wrapper():
        return await work

    return asyncio.Task(wrapper(), loop=loop, **options)


@pytest.mark.parametrize("has_factory", [False, True])
def test_the_cleanup_of_a_generator_is_awaited_and_may_enqueue(enqueue_task, has_factory):
    async def fail_while_reading(attempt):
        if has_factory:
            asyncio.get_running_loop().set_task_factory(wrap_coroutine)
        pages = read_pages()
        async for _ in pages:
            raise Fail("bad page")

    run = enqueue_task(fail_while_reading)
    drain()
    with pytest.raises(WorkflowFailed, match="bad page"):
        run.result()
    assert WorkflowStatus.objects.get(name=release.name).status == Status.SUCCESS
