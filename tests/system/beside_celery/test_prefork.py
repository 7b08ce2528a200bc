"""With CELERY_WORKER_POOL = "prefork", `run_queues` treats its task processes as Celery's worker does."""

import fcntl
import signal
import time
from contextlib import closing

import psutil
import pytest

from tests.stages import thorough_cases
from tests.support.child_processes import is_gone
from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Project, until

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

CODE = """
import os, threading, time

from celery import signals

from django_durable import step, workflow
from tests.system.beside_celery.tasks import app

def note(event):
    with open("events", "a") as file:
        file.write(f"{event} {os.getpid()}\\n")

signals.worker_process_init.connect(lambda **_: note("init"), weak=False)
signals.worker_process_shutdown.connect(lambda **_: note("shutdown"), weak=False)

@app.task
def quick():
    assert threading.enumerate() == [threading.current_thread()] == [threading.main_thread()]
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
    server.query(f"TRUNCATE {tables}, durable_turn CASCADE")
    with closing(Shop(tmp_path, server.url())) as shop:
        shop.write("settings.py", SETTINGS)
        shop.write("app/__init__.py", "from tests.system.beside_celery.tasks import app")
        shop.write("app/workflows.py", CODE)
        shop.write("events", "")
        shop.environment["NOTES"] = str(tmp_path)
        yield shop


@pytest.fixture
def statuses(server):
    return lambda: dict(server.query("SELECT id, status FROM durable_workflow_status WHERE id !~ '-'"))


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


@pytest.mark.parametrize(("options", "lines"), [([], 0), (["-v2"], 1)])
def test_celerys_own_line_about_a_task_is_logged_only_on_request(shop, options, lines):
    shop.send("quick.delay()")
    output = shop.manage("run_queues", "--burst", "--slots=1", *options)
    assert output.count("Task app.workflows.quick[") == lines


def test_terminating_a_task_kills_its_process_without_affecting_other_tasks(shop):
    shop.send("wait.apply_async(['first'], task_id='first'); wait.delay('second')")
    shop.worker("--slots=3", "--preload")
    first, second = shop.wait_for("first"), shop.wait_for("second")
    shop.send("app.control.revoke('first', terminate=True); outer.delay()")
    shop.wait_for("outer")
    until(lambda: is_gone(first))
    shop.write("go", "")
    assert shop.wait_for("finished") == second


CLEANUP = """
import signal

from django.db import connection, transaction

def query(sql):
    with connection.cursor() as cursor:
        cursor.execute(sql)

@app.task(bind=True, acks_late=True, reject_on_worker_lost=True, retry_on_worker_lost=True)
def rebuild(self, way):
    try:
        note("locked")
        if way == "query":
            with transaction.atomic():
                query("SELECT pg_sleep(600)")
        elif way == "wait":
            child = wait.delay("child")
            child.get()
        elif way == "send":
            while True:
                wait.apply_async(["later"], expires=0.001)
                note("sent")
                time.sleep(0.2)
        elif way == "handler":
            signal.signal(signal.SIGTERM, lambda *_: 1 / 0)
            note("handling")
        time.sleep(600)
    except (SystemExit, ZeroDivisionError) as error:
        note(type(error).__name__)
        if way != "swallow":
            raise
    finally:
        if way != "handler":
            signal.raise_signal(signal.SIGTERM)  # as when a deploy signals every process
        time.sleep(0.5)
        query("SELECT 1")
        with transaction.atomic():
            self.update_state(state="CLEANING")
        wait.delay("notified")
        note("released")

@app.task
def stubborn():
    note("locked")
    while True:
        try:
            time.sleep(600)
        except BaseException:
            note("refused")
"""


@pytest.mark.parametrize(
    ("way", "ready", "error"),
    [
        ("sleep", "locked", "SystemExit"),
        ("wait", "child", "SystemExit"),
        ("send", "sent", "SystemExit"),
        *thorough_cases(
            ("query", "locked", "SystemExit"),
            ("swallow", "locked", "SystemExit"),
            ("handler", "handling", "ZeroDivisionError"),
        ),
    ],
)
def test_a_terminated_task_can_clean_up_and_stays_revoked(shop, server, way, ready, error):
    shop.write("app/workflows.py", CLEANUP)
    shop.send(f"(rebuild.s({way!r}).set(task_id='task') | quick.si()).delay()")
    worker = shop.worker("--slots=1" if way == "wait" else "--slots=2")
    shop.wait_for(ready)
    shop.send("app.control.revoke('task', terminate=True)")
    process = shop.wait_for("released")
    until(lambda: is_gone(process))
    shop.write("go", "")
    until(lambda: not server.value("SELECT count(*) FROM durable_workflow_status WHERE completed_at IS NULL"))

    assert shop.get_pids("locked") == shop.get_pids(error) == [process]
    assert process in shop.get_pids("shutdown")
    assert len(shop.get_pids("notified")) == 1
    assert not shop.get_pids("quick")
    assert ("ZeroDivisionError" in worker.output) == (way == "handler")
    shop.send("assert app.AsyncResult('task').state == 'REVOKED'")
    assert not server.query("SELECT key FROM durable_celery_result WHERE key LIKE 'unreported%'")


@pytest.mark.parametrize(
    ("pool", "stop", "cleans_up"),
    [
        ("prefork", "from django_durable import control; control.cancel('task')", True),
        ("prefork", "app.control.revoke('task', terminate=True, signal=signal.SIGKILL)", False),
        ("threads", "app.control.revoke('task', terminate=True)", True),
    ],
    ids=["cancel", "KILL", "own process"],
)
def test_only_the_signal_kill_denies_a_cancelled_task_its_cleanup(shop, pool, stop, cleans_up):
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    shop.write("app/workflows.py", CLEANUP)
    shop.send("rebuild.apply_async(['sleep'], task_id='task', time_limit=900)")
    shop.worker("--slots=1")
    process = shop.wait_for("locked")
    shop.send(stop)
    until(lambda: is_gone(process))
    assert bool(shop.get_pids("released")) == cleans_up


def test_a_terminated_task_that_is_resumed_before_its_process_has_ended_starts_again(shop):
    shop.write("app/workflows.py", CLEANUP)
    shop.send("stubborn.apply_async(task_id='task')")
    shop.worker("--slots=1")
    shop.wait_for("locked")
    shop.send(
        """
from pathlib import Path

from django_durable import control

app.control.revoke("task", terminate=True)
while "refused" not in Path("events").read_text():
    time.sleep(0.05)
control.resume("task")
"""
    )
    until(lambda: len(shop.get_pids("locked")) == 2)


def test_a_terminated_task_that_does_not_end_is_killed_and_its_worker_stays_healthy(shop):
    shop.write("app/workflows.py", CLEANUP)
    shop.send("stubborn.apply_async(task_id='task')")
    worker = shop.worker("--slots=1", "--format=json")
    process = shop.wait_for("locked")
    shop.send("app.control.revoke('task', terminate=True); quick.delay()")
    shop.wait_for("quick")
    assert is_gone(process)
    assert shop.get_pids("refused") == [process]
    assert "cleanup_killed" in worker.output
    assert "slot_held" not in worker.output


BLOCKED = """
import fcntl, ctypes, multiprocessing, subprocess

def wait_in_python():
    wait.run("fork")

@app.task
def wait_in_c():
    fork = multiprocessing.get_context("fork").Process(target=wait_in_python)
    fork.start()
    with open("lock") as lock:
        note("blocked")
        failed = ctypes.CDLL(None).flock(lock.fileno(), fcntl.LOCK_EX)
    fork.join()
    program = subprocess.run("ulimit -c 0; kill -QUIT $$", shell=True)
    note(f"ended{failed, fork.exitcode, program.returncode}".replace(" ", ""))
"""


def test_a_flood_of_sigquit_kills_nothing_and_reaches_a_task_that_has_used_an_event_loop(shop):
    shop.write(
        "app/workflows.py",
        """
        import asyncio, signal

        async def handle_signals():
            asyncio.get_running_loop().add_signal_handler(signal.SIGUSR2, print)

        @app.task
        def wait_after_loop():
            asyncio.run(handle_signals())
            wait.run("blocked")
        """,
    )
    shop.send("wait_after_loop.delay()")
    worker = shop.worker("--slots=1")
    task = shop.wait_for("blocked")
    processes = psutil.Process(worker.pid).children(recursive=True)
    for _ in range(500):
        for process in processes:
            process.send_signal(signal.SIGQUIT)
        time.sleep(0.001)
    worker.says("in wait_after_loop")
    shop.write("go", "")
    assert shop.wait_for("finished") == task
    assert not any(is_gone(each.pid) for each in processes)


@pytest.mark.parametrize("options", [[], *thorough_cases(["--processes=2"], ["--preload"])], ids=str)
def test_sigquit_shows_where_a_task_is_blocked_and_kills_no_process(shop, options):
    shop.write("app/workflows.py", BLOCKED)
    shop.send("wait_in_c.delay()")
    with (shop.folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        worker = shop.worker("--slots=1", *options)
        task, _ = shop.wait_for("blocked"), shop.wait_for("fork")
        worker.until(
            lambda: worker.output.count("has registered") >= (2 if "--processes=2" in options else 1)
        )
        worker.send(signal.SIGQUIT)
        worker.says(f"Process {task}, Thread MainThread:\n(  .*\n)*.*in wait_in_c")

        processes = psutil.Process(worker.pid).children(recursive=True)
        for process in processes:
            process.send_signal(signal.SIGQUIT)
            worker.says(f"Process {process.pid}, Thread MainThread")
    shop.write("go", "")
    assert shop.wait_for(f"ended(0,0,{-signal.SIGQUIT})") == task
    assert shop.get_pids("blocked") == [task]
    assert [each.pid for each in processes if is_gone(each.pid)] == shop.get_pids("fork")


@pytest.mark.parametrize("pool", ["prefork", "threads"])
def test_the_first_sigterm_waits_for_celery_tasks_but_releases_other_runs(shop, statuses, pool):
    shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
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


@pytest.mark.parametrize(
    "options", [["--preload", "--processes=2"], *thorough_cases([], ["--preload"])], ids=str
)
def test_no_process_survives_a_killed_worker(shop, options):
    shop.send("wait.delay('busy'); quick.delay()")
    worker = shop.worker("--slots=2", *options)
    pids = {shop.wait_for("busy"), shop.wait_for("quick")}
    pids |= {each.pid for each in psutil.Process(worker.pid).children(recursive=True)}
    worker.send(signal.SIGKILL)
    until(lambda: all(map(is_gone, pids)))


def test_a_task_that_loses_its_claim_unknown_to_its_worker_does_not_wait_to_be_terminated(shop):
    shop.write(
        "app/workflows.py",
        """
        from unittest import mock

        from django_durable.exceptions import Superseded

        @app.task
        def notify():
            lost = Superseded(("run", None))  # as after a crash of the database that may have lost a commit
            with mock.patch("django_durable.contrib.celery.executing.runs.enqueue", side_effect=lost):
                try:
                    quick.delay()
                except Superseded:
                    note("superseded")
        """,
    )
    shop.send("notify.delay()")
    shop.manage("run_queues", "--burst", "--slots=1")
    assert shop.get_pids("superseded")
