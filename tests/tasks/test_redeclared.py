"""A task that is declared as a workflow after a refusal doesn't repeat what it has enqueued or sent."""

import sys
from textwrap import dedent
from uuid import uuid4

import pytest

from django_durable import Status, retrieve
from django_durable.exceptions import NeedsWorkflow
from django_durable.models import Message, WorkflowStatus
from django_durable.testing import advance, drain
from tests.support.declarations import undeclare
from tests.support.modules import make_module
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db

SYNC = """
    @{decorator}
    def checkout():
        send("inbox", "paid")
        first = echo.enqueue(1)
        many = echo.enqueue_many([((1,), {{}}), ((2,), {{}})])
        results = gather(first, *many)
        sleep(60)
        send("inbox", "paid")
        return [*results, echo(1)]
"""
ASYNC = """
    @{decorator}
    async def checkout():
        await asend("inbox", "paid")
        first = await echo.aenqueue(1)
        many = await echo.aenqueue_many([((1,), {{}}), ((2,), {{}})])
        results = await agather(first, *many)
        await asleep(60)
        await asend("inbox", "paid")
        return [*results, await echo.acall(1)]
"""
IMPORTS = """
    from django_durable import agather, asend, asleep, gather, send, sleep, workflow
    from django_durable.tasks import task
    from tests.testapp.workflows import echo
"""


@pytest.mark.parametrize("source", [SYNC, ASYNC], ids=["sync", "async"])
def test_the_retry_finds_the_children_and_messages_of_the_task(settings, monkeypatch, source):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    name = f"shop_{uuid4().hex}"

    def deploy(decorator):
        undeclare(f"{name}.checkout")
        monkeypatch.setitem(sys.modules, name, module := make_module(name))
        exec(dedent(IMPORTS + source.format(decorator=decorator)), vars(module))
        return module.checkout

    echo.using(id="inbox", delay=86_400).enqueue(0)
    run = retrieve(deploy("task").enqueue().id)
    drain()
    with pytest.raises(NeedsWorkflow):
        run.result(timeout=0)

    deploy("workflow")
    run.retry()
    advance(120)
    assert (run.status, run.result()) == (Status.SUCCEEDED, [1, 1, 2, 1])
    assert (WorkflowStatus.objects.filter(parent_id=run.id).count(), Message.objects.count()) == (4, 2)
