"""A workflow's open asyncio tasks end with its execution, without spurious errors in the log."""

import asyncio
import gc
import logging

import pytest

from django_durable import Status, arecv, asleep, retrieve, send, step, workflow
from django_durable.testing import drain as drain_all
from django_durable.testing import shift
from django_durable.workflows.concurrency import asyncio_tasks as tasks_module
from django_durable.workflows.runtime.loop_errors import ignore_control_flow

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@step
async def note(what):
    return what


async def branch(topic):
    return await note(await arecv(topic))


async def each_awaited(tasks):
    return [await task for task in tasks]


async def all_waited_for(tasks):
    await asyncio.wait(tasks)
    return [task.result() for task in tasks]


async def in_a_group(tasks):
    async with asyncio.TaskGroup() as group:
        group.create_task(arecv("of the group"))
    return await each_awaited(tasks)


async def left_alone(tasks):
    return await arecv("of the group")


@pytest.fixture
def complaints(caplog):
    gc.collect()  # tasks of earlier tests complain when they are collected
    caplog.set_level(logging.WARNING, "asyncio")

    def told():
        gc.collect()
        return [record.getMessage() for record in caplog.records if record.name == "asyncio"]

    return told


@pytest.mark.parametrize("way", [each_awaited, all_waited_for, in_a_group, left_alone])
def test_a_workflow_that_suspends_with_open_tasks_logs_no_asyncio_error(complaints, way):
    @workflow
    async def waits():
        tasks = [asyncio.create_task(branch(topic)) for topic in ("a", "b")]
        tasks.append(asyncio.create_task(asleep(60)))
        return await way(tasks)

    run = waits.enqueue()
    drain_all()
    assert retrieve(run.id).status == Status.WAITING
    for topic in ("of the group", "b", "a"):
        send(run.id, topic, topic)
    shift(60)
    drain_all()
    assert run.status == Status.SUCCESS
    assert complaints() == []


def test_the_run_suspends_as_soon_as_its_last_branch_has_to_wait(monkeypatch):
    monkeypatch.setattr(tasks_module, "LINGER", 1000.0)  # of each that waits while another may go on

    @workflow
    async def waits():
        tasks = [asyncio.create_task(branch(topic)) for topic in ("a", "b", "c")]
        return await all_waited_for(tasks)

    run = waits.enqueue()
    drain_all()
    assert retrieve(run.id).status == Status.WAITING
    for topic in ("a", "c", "b"):
        send(run.id, topic, topic)
    drain_all()
    assert run.result() == ["a", "b", "c"]


def test_the_error_of_a_task_that_nobody_awaited_is_still_logged(complaints):
    async def fails():
        raise ValueError("nobody looked")

    @workflow
    async def careless():
        asyncio.create_task(fails())  # noqa: RUF006
        await note(1)

    run = careless.enqueue()
    drain_all()
    assert run.status == Status.SUCCESS
    assert "nobody looked" in "".join(complaints())


def test_a_custom_event_loop_exception_handler_is_wrapped_once_and_still_gets_errors():
    heard = []

    async def complain():
        loop = asyncio.get_running_loop()
        loop.set_exception_handler(lambda loop, context: heard.append(context["message"]))
        ignore_control_flow(loop)
        handler = loop.get_exception_handler()
        ignore_control_flow(loop)
        assert loop.get_exception_handler() is handler
        loop.call_exception_handler({"message": "something else"})

    asyncio.run(complain())
    assert heard == ["something else"]
