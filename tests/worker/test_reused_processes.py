"""Steps and tasks with isolated="reuse" share long-lived processes."""

import asyncio
import logging
import multiprocessing
import os
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import ContextVar
from pathlib import Path

import pytest
from asgiref.sync import sync_to_async
from django.db import connection, transaction

from django_durable import set_event, step, workflow
from django_durable.exceptions import InvalidOption, StepOutOfMemory, StepProcessDied, StepTimeout
from django_durable.models import WorkflowStatus
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.child_processes import is_running
from tests.support.waiting import LONGEST, until
from tests.testapp.hosted_workflows import mark, read_marks

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]
customer = ContextVar("customer", default=None)
ballast = []


@step(isolated="reuse")
def execute(name, *args):
    return globals()[name](*args)


def get_pid():
    assert threading.current_thread() is threading.main_thread()
    return os.getpid()


def fail():
    raise ValueError("out of stock")


def nap():
    time.sleep(1000)


def crash():
    os._exit(3)


def grow(megabytes, seconds=0):
    ballast.append(b"x" * (megabytes << 20))
    time.sleep(seconds)


def echo(value):
    return value


def leave_state():
    """Change the state of the process, and return what it was."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT pg_backend_pid(), current_setting('work_mem'), set_config('work_mem', '71MB', false)"
        )
        state = [*cursor.fetchone(), customer.get(), signal.alarm(100)]
    customer.set("acme")
    return state


def get_backend():
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        return cursor.fetchone()[0]


def get_backend_in_fork():
    with multiprocessing.get_context("fork").Pool(1) as pool:
        return pool.apply(get_backend)


def install_handlers():
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.signal(signal.SIGALRM, lambda *_: ballast.append("alarm"))


def receive_signals():
    signal.raise_signal(signal.SIGTERM)
    signal.raise_signal(signal.SIGALRM)
    return ballast


def nap_with_own_alarm():
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.alarm(1000)
    nap()


def log_now_and_later():
    logging.getLogger("shop").warning("during the call")
    threading.Timer(0.1, logging.getLogger("shop").warning, ["after the call"]).start()


def publish(file):
    mark(file)
    until(lambda: os.path.exists(f"{file}.go"))
    set_event("stage", "done")


@pytest.fixture
def worker():
    worker = BackgroundWorker(slots=1, shutdown_timeout=0)
    worker.start()
    yield worker
    worker.stop()


@pytest.fixture(params=["sync", "async"])
def job(request, worker):
    def call(*args, **options):
        return execute.using(**options)(*args)

    async def acall(*args, **options):
        return await execute.using(**options).acall(*args)

    return workflow(name="job")(call if request.param == "sync" else acall)


@pytest.fixture
def call(job):
    return lambda *args, **options: job.enqueue(*args, **options).result(timeout=LONGEST)


def test_a_reused_process_executes_many_steps_and_exits_with_its_worker(call, worker):
    pid = call("get_pid")
    with pytest.raises(ValueError, match="stock"):
        call("fail")
    assert call("echo", "x" * 900_000) == "x" * 900_000
    assert call("get_pid", isolated=True) not in (pid, os.getpid())
    assert call("get_pid", timeout=LONGEST) == pid != os.getpid()
    worker.stop()
    assert not is_running(pid)


def test_a_reused_process_keeps_its_connection_but_resets_its_state_between_steps(call):
    assert call("leave_state") == call("leave_state")


def test_a_fork_of_a_reused_process_opens_its_own_database_connection(call):
    backend = call("get_backend")
    assert call("get_backend_in_fork") != backend
    assert call("get_backend") == backend


def test_an_alarm_handler_persists_between_calls_but_stop_signal_handlers_are_reset(call):
    call("install_handlers")
    call("get_pid", soft_timeout=LONGEST)
    assert call("receive_signals") == ["alarm"]


def test_a_soft_timeout_interrupts_code_that_sets_its_own_alarm(call):
    with pytest.raises(StepTimeout):
        call("nap_with_own_alarm", soft_timeout=0.2)


def test_a_reused_process_is_ended_after_a_timeout_a_memory_overrun_or_a_crash(call):
    for arguments, options, error in [
        (["nap"], {"timeout": 0.1}, StepTimeout),
        (["nap"], {"soft_timeout": 0.1}, StepTimeout),
        (["grow", 400, 1000], {"max_memory": 400}, StepOutOfMemory),
        (["crash"], {}, StepProcessDied),
    ]:
        pid = call("get_pid")
        with pytest.raises(error):
            call(*arguments, **options)
        assert not is_running(pid)


def test_a_steps_memory_limit_does_not_apply_to_the_next_step_in_the_same_process(call):
    pid = call("get_pid", max_memory=400)
    call("grow", 400, 0.3)
    assert call("get_pid") == pid
    assert call("get_pid", max_memory=400) != pid


def test_a_reused_process_that_dies_while_idle_is_replaced_without_failing_the_next_step(call):
    os.kill(pid := call("get_pid"), signal.SIGKILL)
    assert call("get_pid") != pid


def test_cancelling_a_run_kills_the_reused_process_that_executes_its_step(job, call, tmp_path):
    run = job.enqueue("publish", str(tmp_path / "marks"))
    (pid,) = until(lambda: read_marks(tmp_path / "marks"))
    run.cancel()
    until(lambda: not is_running(pid))
    assert call("get_pid") != pid


def test_a_stopping_worker_kills_a_busy_reused_process_and_requeues_its_run(job, worker, tmp_path):
    run = job.enqueue("publish", str(tmp_path / "marks"))
    (pid,) = until(lambda: read_marks(tmp_path / "marks"))
    worker.stop()
    assert (run.status, run.record.claims, is_running(pid)) == ("ENQUEUED", 0, False)


def test_a_reused_process_forwards_log_records_both_during_and_after_a_step(call, caplog):
    call("log_now_and_later")
    assert "during the call" in caplog.messages
    until(lambda: "after the call" in caplog.messages)


def test_a_step_in_a_reused_process_frees_its_worker_slot_while_blocked_by_a_lock_on_its_run(job, tmp_path):
    blocked = job.enqueue("publish", str(tmp_path / "marks"))
    until(lambda: read_marks(tmp_path / "marks"))
    other = job.enqueue("get_pid")
    with transaction.atomic():
        WorkflowStatus.objects.select_for_update().get(pk=blocked.id)
        (tmp_path / "marks.go").touch()
        until(lambda: other.status == "SUCCESS")
    blocked.result(timeout=LONGEST)
    assert len(read_marks(tmp_path / "marks")) == 1


def upload(file):
    until(lambda: os.path.exists(f"{file}.go"))
    time.sleep(0.5)  # This is longer than `EXIT_TIMEOUT` in these tests.
    Path(file).touch()


def upload_in_thread(file):
    threading.Thread(target=upload, args=[file]).start()
    return os.getpid()


def upload_in_executor(file):
    ballast.append(executor := ThreadPoolExecutor())
    asyncio.run(sync_to_async(executor.submit)(upload, file))  # Its thread is a daemon, as in an async task.
    return os.getpid()


@pytest.fixture
def start_worker(request, monkeypatch):
    for module in ("isolated", "process_pool"):
        monkeypatch.setattr(f"django_durable.workflows.processes.{module}.EXIT_TIMEOUT", 0.3)

    def start_worker(shutdown_timeout):
        worker = BackgroundWorker(slots=1, shutdown_timeout=shutdown_timeout)
        worker.start()
        request.addfinalizer(worker.stop)
        return worker

    return start_worker


@pytest.mark.parametrize("place", ["thread", "executor"])
def test_a_stopping_worker_waits_for_the_threads_of_a_reused_process(start_worker, tmp_path, place, caplog):
    worker, file = start_worker(LONGEST), str(tmp_path / "file")
    job = workflow(name="job")(lambda: execute(f"upload_in_{place}", file))
    pid = job.enqueue().result(timeout=LONGEST)
    Path(f"{file}.go").touch()
    worker.stop()
    assert (os.path.exists(file), is_running(pid), "killed" in caplog.text) == (True, False, False)


@pytest.mark.parametrize("limit", ["soft_timeout", "max_memory"])
def test_the_threads_of_a_replaced_process_finish_while_later_steps_run(start_worker, tmp_path, limit):
    start_worker(LONGEST)
    file = str(tmp_path / "file")

    @workflow
    def job():
        pid = execute("upload_in_thread", file)
        if limit == "max_memory":
            execute("grow", 400)
        else:
            with suppress(StepTimeout):
                execute.using(soft_timeout=0.1)("nap")
        return [pid, execute.using(max_memory=400)("get_pid")]

    replaced, successor = job.enqueue().result(timeout=LONGEST)
    assert replaced != successor
    Path(f"{file}.go").touch()
    until(lambda: not is_running(replaced))
    assert os.path.exists(file)


def test_an_endless_thread_of_a_reused_process_is_killed_at_the_shutdown_timeout(
    start_worker, tmp_path, caplog
):
    worker = start_worker(1)
    job = workflow(name="job")(lambda: execute("upload_in_thread", str(tmp_path / "file")))
    pid = job.enqueue().result(timeout=LONGEST)
    worker.stop()
    until(lambda: "killed before its threads" in caplog.text)
    assert not is_running(pid)


def test_drain_runs_the_step_in_the_test_process(drain):
    run = workflow(name="job")(lambda: execute("get_pid")).enqueue()
    drain()
    assert run.result() == os.getpid()


def test_a_misspelled_isolation_mode_is_rejected():
    with pytest.raises(InvalidOption, match="reuse"):
        execute.using(isolated="reused")
