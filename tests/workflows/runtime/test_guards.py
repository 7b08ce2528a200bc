"""Code that won't survive a replay gets a warning that names its run and its line."""

import asyncio
import linecache
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from asgiref.sync import sync_to_async
from django.contrib.auth.models import User

from django_durable import step, workflow
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@pytest.fixture
def warned(caplog, request):
    """Execute a function as a workflow, and return the source lines that warnings of this kind name."""

    def warned(event, function, *args):
        run = workflow(name=f"mistakes.{request.node.name}")(function).enqueue(*args)
        drain()
        assert run.status in ("SUCCESS", "WAITING")
        messages = [each.getMessage() for each in caplog.records if getattr(each, "event", "") == event]
        assert all(run.id in message for message in messages)
        places = [re.search(r"\((\S+):(\d+)\)", message).groups() for message in messages]
        return [linecache.getline(path, int(line)).strip() for path, line in places]

    return warned


@step
def count_users():
    return User.objects.count()


async def with_to_thread():
    await asyncio.to_thread(time.sleep, 0)


async def with_sync_to_async():
    await sync_to_async(time.sleep)(0)


async def with_a_pool():
    with ThreadPoolExecutor(1) as pool:
        await asyncio.wrap_future(pool.submit(int))


async def with_a_connection():
    server = await asyncio.start_server(lambda reader, writer: writer.close(), "127.0.0.1")
    async with server:
        _, writer = await asyncio.open_connection(*server.sockets[0].getsockname())
        writer.close()
        await writer.wait_closed()


async def with_a_process():
    process = await asyncio.create_subprocess_exec(sys.executable, "-S", "-c", "")
    await process.wait()


UNRECORDED_WAITS = [
    (with_to_thread, "await asyncio.to_thread("),
    (with_sync_to_async, "await sync_to_async("),
    (with_a_pool, "await asyncio.wrap_future("),
    (with_a_connection, "_, writer = await asyncio.open_connection("),
    (with_a_process, "process = await asyncio.create_subprocess_exec("),
]


class TestUnrecordedWaits:
    @pytest.mark.parametrize(("body", "line"), UNRECORDED_WAITS)
    def test_a_workflow_function_that_waits_for_the_outside_world_logs_a_warning(self, warned, body, line):
        (found,) = warned("wait_in_body", body)
        assert found.startswith(line)

    def test_steps_and_timers_do_not_log_this_warning(self, warned):
        @step
        async def wait_for_everything():
            for wait, _ in UNRECORDED_WAITS:
                await wait()

        async def body():
            async with asyncio.timeout(60):
                await wait_for_everything()
                await count_users.acall()
                await asyncio.sleep(0.001)

        assert not warned("wait_in_body", body)
