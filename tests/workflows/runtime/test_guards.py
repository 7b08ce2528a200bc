"""Code that won't survive a replay gets a warning that names its run and its line."""

from __future__ import annotations

import asyncio
import linecache
import re
import runpy
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from asgiref.sync import sync_to_async
from django.contrib.auth.models import User

from django_durable import arecv, asleep, recv, step, workflow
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


class TestQueries:
    def test_a_query_outside_a_step_warns_in_a_sync_workflow(self, warned):
        def body():
            for _ in range(2):
                User.objects.exists()

        assert warned("query_in_body", body) == ["User.objects.exists()"]

    def test_a_query_outside_a_step_warns_in_an_async_workflow(self, warned):
        def read():
            User.objects.first()

        async def branch():
            await User.objects.acount()

        async def body():
            await User.objects.aexists()
            await asyncio.gather(branch())
            await sync_to_async(read)()

        expected = ["await User.objects.aexists()", "await User.objects.acount()", "User.objects.first()"]
        assert warned("query_in_body", body) == expected

    @pytest.mark.parametrize("is_async", [False, True])
    def test_queries_from_steps_and_model_arguments_do_not_warn(self, warned, is_async):
        def body(user):
            return user.username, count_users()

        async def async_body(user):
            return user.username, await count_users.acall()

        assert not warned("query_in_body", async_body if is_async else body, User.objects.create())

    @pytest.mark.parametrize("is_project_installed", [False, True])
    def test_a_warning_names_the_line_of_the_project_and_not_that_of_a_library(
        self, warned, tmp_path, is_project_installed
    ):
        def load(folder, name, source, **names):
            path = tmp_path / folder / f"{name}.py"
            path.parent.mkdir(exist_ok=True)
            path.write_text(source)
            return runpy.run_path(str(path), {"User": User, **names}, run_name=name)

        library = load("site-packages", "library", "def count(): return User.objects.count()")
        folder = "site-packages" if is_project_installed else "project"
        project = load(folder, "shop", "def body(): count()", count=library["count"])

        assert warned("query_in_body", project["body"]) == ["def body(): count()"]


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

    def test_steps_timers_and_queries_do_not_log_this_warning(self, warned):
        @step
        async def wait_for_everything():
            for wait, _ in UNRECORDED_WAITS:
                await wait()

        async def body():
            async with asyncio.timeout(60):
                await wait_for_everything()
                await count_users.acall()
                await asyncio.sleep(0.001)
            await User.objects.acount()

        assert not warned("wait_in_body", body)


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
class TestAwaits:
    @pytest.mark.parametrize("waits", [False, True])
    def test_an_unawaited_call_warns_in_an_async_workflow(self, warned, waits):
        async def body():
            asleep(3600)
            await count_users.acall()
            if waits:
                await arecv()

        assert warned("never_awaited", body) == ["asleep(3600)"]

    def test_an_unawaited_call_warns_in_a_sync_workflow(self, warned):
        def body():
            asleep(3600)
            recv()

        assert warned("never_awaited", body) == ["asleep(3600)"]

    def test_calls_that_are_cancelled_or_awaited_later_cause_no_never_awaited_warning(self, warned):
        async def body():
            asyncio.create_task(asleep(60)).cancel()
            later = count_users.acall()
            try:
                await arecv()
                await later
            finally:
                later.close()

        assert not warned("never_awaited", body)
