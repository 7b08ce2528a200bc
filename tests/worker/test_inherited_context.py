"""A real worker behaves the same with and without `-X thread_inherit_context=1`."""

import json
from contextlib import closing

import pytest

from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

CODE = """
import asyncio
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context

from asgiref.sync import sync_to_async
from django.db import connection

from django_durable import step, workflow, workflow_id
from django_durable.models import Queue

pools = {name: ThreadPoolExecutor(1) for name in ("function", "step", "async", "isolated")}

@step
def double(number):
    return 2 * number

def work():
    with connection.temporary_connection():
        Queue.objects.exists()
    return [workflow_id(), double(2)]

def use(name):
    carried = [pools[name].submit(copy_context().run, workflow_id).result()]
    thread = threading.Thread(target=lambda: carried.append(workflow_id()), context=copy_context())
    thread.start()
    thread.join()
    return [*pools[name].submit(work).result(), carried == [workflow_id()] * 2]

@step
def plain(name):
    return use(name)

@step
async def on_loop():
    carried = [await asyncio.to_thread(workflow_id), await sync_to_async(workflow_id)()]
    return [*await asyncio.wrap_future(pools["async"].submit(work)), carried == [workflow_id()] * 2]

@step(isolated=True)
def isolated():
    return use("isolated"), sys.flags.thread_inherit_context

@workflow(name="share")
def share():
    in_function = pools["function"].submit(workflow_id).result()
    in_process, flag = isolated()
    return [in_function, plain("function"), plain("step"), on_loop(), in_process, flag]
"""


@pytest.fixture(scope="module")
def server():
    with closing(Postgres()) as postgres:
        yield postgres.create()


@pytest.mark.parametrize("flag", [0, 1])
def test_a_shared_pool_belongs_to_no_run(server, tmp_path, flag):
    with closing(Project(tmp_path, server.url())) as project:
        project.write("app/workflows.py", CODE)
        runs = [server.value("SELECT durable_enqueue('share')") for _ in range(2)]
        worker = project.start(
            "-X", f"thread_inherit_context={flag}", "-m", "django", "run_queues", "--burst"
        )
        assert worker.wait() == 0
        output = project.python(f"""
            import json
            from django_durable import Handle
            print(json.dumps([Handle(each).result(timeout=0) for each in {runs}]))
        """)
    assert json.loads(output) == [[None, *[[None, 4, True]] * 4, flag]] * 2
