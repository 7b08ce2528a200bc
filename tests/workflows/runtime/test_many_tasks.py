"""An async workflow may have many more asyncio tasks than its thread can serve at once."""

import asyncio
import os
import subprocess
import sys
import threading

import pytest
from asgiref.sync import async_to_sync, sync_to_async

from django_durable import Status, control, step, workflow
from django_durable.testing import drain
from tests.meta.tree import ROOT
from tests.support.workers import database_url

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

TASKS = 400


@pytest.mark.django_db(transaction=True)
def test_a_task_that_awaits_a_child_takes_little_memory():
    code = f"from tests.workflows.runtime import task_memory; task_memory.print_bytes_per_task({TASKS})"
    command = [sys.executable, "-m", "django", "shell", "--verbosity=0", "-c", code]
    output = subprocess.check_output(command, cwd=ROOT, env=os.environ | {"DATABASE_URL": database_url()})
    assert int(output) < 11_000


def test_all_children_start_although_the_first_fails():
    @workflow
    async def child(number):
        return 1 / number

    @workflow
    async def parent():
        await asyncio.gather(*map(child, range(TASKS)))

    run = parent.enqueue()
    drain()
    assert run.status == Status.ERROR
    assert len(control.list_workflows(parent=run.id, limit=1000)) == TASKS


def test_a_step_that_is_cancelled_while_it_waits_for_the_thread_never_begins():
    begun = []
    note = step(name="note")(lambda number: begun.append(number))

    @workflow
    async def many():
        tasks = [asyncio.create_task(note.acall(number)) for number in range(TASKS)]
        await asyncio.sleep(0)
        for task in tasks[-100::2]:
            task.cancel()
        await asyncio.wait(tasks)
        return sum(task.cancelled() for task in tasks)

    run = many.enqueue()
    drain()
    assert run.result(0) == 50
    assert sorted(begun) == [*range(TASKS - 100), *range(TASKS - 99, TASKS, 2)]


def test_a_helper_on_the_thread_can_await_a_step_while_many_others_wait_for_that_thread():
    double = step(name="double")(lambda number: 2 * number)
    are_waiting = threading.Event()

    async def call_step():
        async with asyncio.timeout(30):
            return await double.acall(1)

    def helper():
        are_waiting.wait(30)
        return async_to_sync(call_step)()

    @workflow
    async def many():
        results = asyncio.gather(sync_to_async(helper)(), *map(double.acall, range(TASKS)))
        await asyncio.sleep(0)
        are_waiting.set()
        return await results

    run = many.enqueue()
    drain(raise_errors=True)
    assert run.result(0) == [2, *range(0, 2 * TASKS, 2)]
