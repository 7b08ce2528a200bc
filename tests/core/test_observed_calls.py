"""The rules that depend on observed calls hold beside other tools. A process claims its tool id only once."""

import sys
from contextlib import closing
from unittest import mock

import pytest

from django_durable.core import observed_calls
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = pytest.mark.rotating

CODE = """
import threading
from concurrent.futures import ThreadPoolExecutor

from django.db.models import F

from django_durable import step, workflow
from django_durable.models import Queue

@step
def double(number):
    return 2 * number

@workflow
def in_pool():
    with ThreadPoolExecutor(1) as pool:
        pool.submit(double, 1)

@workflow
def in_thread():
    thread = threading.Thread(target=double, args=[1])
    thread.start()
    thread.join()

@step
def create():
    return Queue.objects.update_or_create(name="observed", defaults={"concurrency": 1})[0]

@step
def refresh(queue):
    Queue.objects.filter(pk=queue.pk).update(concurrency=2)
    queue.refresh_from_db()
    Queue.objects.filter(pk=queue.pk).update(concurrency=1)

@workflow
def refreshing():
    refresh(create())
"""
CHECK = """
from app.workflows import in_pool, in_thread, refreshing
from django_durable.core import observed_calls
from django_durable.testing import drain

def check():
    runs = [each.enqueue() for each in (in_pool, in_thread, refreshing)]
    drain()
    assert ["AnotherThread" in str(run.record.error) for run in runs] == [True, True, False]
    runs[-1].result()

def take(*ids):
    for each in ids:
        sys.monitoring.use_tool_id(each, "other")
"""
REPLACE = """
import gc
from concurrent.futures import Future
from threading import Thread
from django.db.models import Model

def replace(owner, name):
    original = getattr(owner, name)
    setattr(owner, name, lambda *args, **kwargs: original(*args, **kwargs))

for each in (Thread, "start"), (Thread, "join"), (Future, "__init__"), (Model, "refresh_from_db"):
    replace(*each)
gc.freeze()
check()
"""
NEIGHBORS = {
    "replaced functions": REPLACE,
    "one free id": "take(0, 2, 3, 4, 5); check()",
    "later tools": "check(); take(0, 1, 2, 3); check()",
    "cProfile": "import cProfile; cProfile.run('check()')",
    "pdb": "import pdb; pdb.set_trace(commands=['break check', 'continue', 'next', 'continue'])\ncheck()",
    "freezegun": "import freezegun; freezegun.freeze_time(tick=True)(check)()",
    "fork": "import os\nobserved_calls.start()\nif os.fork(): sys.exit(os.wait()[1] != 0)\ncheck()",
}


@pytest.fixture(scope="module")
def server():
    with closing(Postgres()) as postgres:
        yield postgres.create()


@pytest.fixture
def project(server, tmp_path):
    server.query("TRUNCATE durable_workflow_status CASCADE")
    with closing(Project(tmp_path, server.url())) as project:
        project.write("app/workflows.py", CODE)
        yield project


def execute(project, source):
    return project.python(f"import sys\n{CHECK}\n{source}")


@pytest.mark.slow
@pytest.mark.parametrize("neighbor", NEIGHBORS)
def test_the_verdicts_are_the_same_beside_other_tools(project, neighbor):
    assert "checked" in execute(project, f"{NEIGHBORS[neighbor]}\nprint('checked')")


@pytest.mark.slow
def test_without_a_free_tool_id_runs_are_enqueued_but_not_claimed(project, server):
    project.write(
        "settings.py", "import sys\nfor each in range(6): sys.monitoring.use_tool_id(each, 'other')"
    )
    execute(project, "refreshing.enqueue()")
    worker = project.worker("--burst")
    assert worker.wait() != 0
    assert "Start this process without one of them" in worker.output
    assert server.value("SELECT status FROM durable_workflow_status") == "ENQUEUED"


def add(first, second):
    return first + second


def test_each_observer_of_a_function_sees_each_call_once():
    seen = []
    observed_calls.start()
    observed_calls.before_calls(f"{__name__}:add", lambda frame: seen.append(frame.f_locals["first"]))
    observed_calls.before_calls(f"{__name__}:add", lambda frame: seen.append(frame.f_locals["second"]))
    observed_calls.after_calls(f"{__name__}:add", lambda frame, result: seen.append(result))
    observed_calls.start()
    add(1, 2)
    assert seen == [1, 2, 3]
    [tool] = [each for each in range(6) if sys.monitoring.get_tool(each) == "django_durable"]
    assert sys.monitoring.get_events(tool) == sys.monitoring.events.NO_EVENTS


def negate(number):
    return -number


def test_a_function_is_found_while_a_mock_stands_for_it():
    seen = []
    observed_calls.start()
    with mock.patch(f"{__name__}.negate"):
        observed_calls.after_calls(f"{__name__}:negate", lambda frame, result: seen.append(result))
    negate(1)
    assert seen == [-1]
