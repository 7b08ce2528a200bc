"""With CELERY_WORKER_POOL = "prefork", `run_queues` treats its task processes as Celery's worker does."""

from __future__ import annotations

import signal
from contextlib import closing

import psutil
import pytest

from tests.differential.conftest import SETTINGS
from tests.stack.processes import Project, until

pytestmark = pytest.mark.slow

CODE = """
import os, threading, time

from celery import signals

from django_durable import step, workflow
from tests.differential.tasks import app

def note(event):
    with open("events", "a") as file:
        file.write(f"{event} {os.getpid()}\\n")

signals.worker_process_init.connect(lambda **_: note("init"), weak=False)
signals.worker_process_shutdown.connect(lambda **_: note("shutdown"), weak=False)

@app.task
def quick():
    assert threading.current_thread() is threading.main_thread()
    note("quick")

@app.task
def wait(name):
    note(name)
    while not os.path.exists("go"):
        time.sleep(0.05)
    note("finished")

@app.task
def outer():
    quick.delay().get()
    note("outer")

@step(isolated=True)
def wait_natively():
    wait.run("native")

@workflow
def native():
    wait_natively()
"""


class Shop(Project):
    def send(self, code):
        self.python(f"from app.workflows import *\n{code}")

    def get_pids(self, event):
        lines = map(str.split, (self.folder / "events").read_text().split("\n")[1:-1])
        return [int(pid) for name, pid in lines if name == event]

    def wait_for(self, event):
        return until(lambda: self.get_pids(event))[0]


@pytest.fixture
def shop(project, server, tmp_path):
    """A new project on the database that `project` has migrated."""
    tables = "durable_workflow_status, durable_step_output, durable_executor, durable_celery_result"
    server.query(f"TRUNCATE {tables} CASCADE")
    with closing(Shop(tmp_path, server.url())) as shop:
        shop.write("settings.py", SETTINGS)
        shop.write("app/__init__.py", "from tests.differential.tasks import app")
        shop.write("app/workflows.py", CODE)
        shop.write("events", "")
        shop.environment["NOTES"] = str(tmp_path)
        yield shop


@pytest.fixture
def statuses(server):
    return lambda: dict(server.query("SELECT id, status FROM durable_workflow_status WHERE id !~ '-'"))


def is_gone(pid):
    try:
        return psutil.Process(pid).status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


@pytest.mark.parametrize(
    ("setting", "processes"),
    [
        ("TASK_TIME_LIMIT = 600", 1),
        ("WORKER_MAX_TASKS_PER_CHILD = 2", 2),
        ("WORKER_MAX_MEMORY_PER_CHILD = 1", 4),
    ],
)
def test_a_task_process_is_reused_until_it_reaches_a_configured_limit(shop, setting, processes):
    shop.write("settings.py", f"CELERY_{setting}")
    shop.send("for _ in range(4): quick.delay()")
    shop.manage("run_queues", "--burst", "--slots=1", "--preload")
    pids = shop.get_pids("quick")
    assert (len(pids), len(set(pids))) == (4, processes)
    assert sorted(shop.get_pids("init")) == sorted(shop.get_pids("shutdown")) == sorted(set(pids))


@pytest.mark.parametrize(("options", "slots"), [([], [3]), (["--processes=2"], [1, 2]), (["--slots=2"], [2])])
def test_worker_concurrency_is_divided_among_the_processes_unless_slots_is_given(
    shop, server, options, slots
):
    shop.write("settings.py", "CELERY_WORKER_CONCURRENCY = 3")
    worker = shop.worker("--preload", *options)
    worker.until(lambda: server.value("SELECT count(*) FROM durable_executor") == len(slots))
    assert server.value("SELECT array_agg(slots ORDER BY slots) FROM durable_executor") == slots


def test_terminating_a_task_kills_its_process_without_affecting_other_tasks(shop):
    shop.send("wait.apply_async(['first'], task_id='first'); wait.delay('second')")
    shop.worker("--slots=3", "--preload")
    first, second = shop.wait_for("first"), shop.wait_for("second")
    shop.send("app.control.revoke('first', terminate=True); outer.delay()")
    shop.wait_for("outer")
    until(lambda: is_gone(first))
    shop.write("go", "")
    assert shop.wait_for("finished") == second


def test_the_first_sigterm_waits_for_celery_tasks_but_releases_other_runs(shop, statuses):
    shop.write(
        "app/workflows.py", "from django_durable.worker import options; options.SHUTDOWN_TIMEOUT = 0.1"
    )
    shop.write("app/models.py", "import app.workflows")
    shop.send("wait.apply_async(['task'], task_id='task'); native.using(id='native').enqueue()")
    worker = shop.worker("--slots=2", "--preload")
    task, native = shop.wait_for("task"), shop.wait_for("native")
    worker.send(signal.SIGTERM)
    worker.until(lambda: statuses() == {"task": "PENDING", "native": "ENQUEUED"} and is_gone(native))
    shop.write("go", "")
    assert (worker.wait(), shop.get_pids("finished"), statuses()["task"]) == (0, [task], "SUCCESS")


@pytest.mark.parametrize("options", [[], ["--shutdown-timeout=0.1"]], ids=["second signal", "timeout"])
def test_a_running_task_is_requeued_on_a_forced_shutdown(shop, statuses, options):
    shop.send("wait.apply_async(['task'], task_id='task')")
    worker = shop.worker("--preload", *options)
    task = shop.wait_for("task")
    worker.send(signal.SIGTERM)
    if not options:
        worker.says("Stopping")
        until(lambda: worker.send(signal.SIGTERM) or not worker.is_running)
    worker.wait()
    assert (statuses(), is_gone(task)) == ({"task": "ENQUEUED"}, True)


@pytest.mark.parametrize("options", [[], ["--preload"], ["--preload", "--processes=2"]], ids=str)
def test_no_process_survives_a_killed_worker(shop, options):
    shop.send("wait.delay('busy'); quick.delay()")
    worker = shop.worker("--slots=2", *options)
    pids = {shop.wait_for("busy"), shop.wait_for("quick")}
    pids |= {each.pid for each in psutil.Process(worker.pid).children(recursive=True)}
    worker.send(signal.SIGKILL)
    until(lambda: all(map(is_gone, pids)))
