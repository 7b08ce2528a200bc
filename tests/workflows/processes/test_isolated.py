"""An isolated step runs in a separate process, which is stopped at its time and memory limits."""

import asyncio
import logging
import mmap
import multiprocessing
import os
import re
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from datetime import date
from pathlib import Path
from types import SimpleNamespace

import pytest
from django.db import OperationalError, connection

from django_durable import (
    Snooze,
    Status,
    cancelled,
    control,
    get_event,
    progress,
    step,
    step_context,
    workflow,
    workflow_id,
)
from django_durable.core.retry import Backoff
from django_durable.exceptions import (
    InvalidOption,
    ReferenceLost,
    SoftTimeout,
    StepOutOfMemory,
    StepProcessDied,
    StepTimeout,
)
from django_durable.models import WorkflowStatus
from django_durable.testing import shift
from django_durable.workflows.processes import isolated
from tests.support.child_processes import burst, day_after, is_running
from tests.support.still_clock import StillClock
from tests.support.waiting import until
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture(autouse=True)
def _as_in_production(monkeypatch):
    """Give a step that is called directly its process, which it doesn't get in a test."""
    monkeypatch.setattr(isolated, "compat", SimpleNamespace(is_in_test=lambda: False))


@pytest.fixture
def run(transactional_db):
    def run(workflow):
        handle = workflow.enqueue()
        burst()
        return handle

    return run


class Fault(Exception):
    def __init__(self, code):
        super().__init__(f"code {code}")
        self.code = code


@step(isolated=True)
def fails():
    raise Fault(7)


@step(isolated=True, timeout=0.2)
def goes_on(path):
    with open(path, "w") as file:
        file.write(f"{os.getpid()} {subprocess.Popen(['sleep', '60']).pid}")
    time.sleep(60)


@step(isolated=True, max_memory=400)
def takes(megabytes):
    return len(bytearray(megabytes << 20))


@step(isolated=True)
def is_killed():
    os.kill(os.getpid(), signal.SIGSEGV)


@step(isolated=True)
def looks_around():
    progress("half")
    return [workflow_id(), step_context().name, WorkflowStatus.objects.count(), cancelled()]


def test_an_isolated_step_runs_in_another_process_and_returns_its_result(run):
    @workflow
    def body():
        return day_after(date(2026, 2, 28))

    process, day = run(body).result()
    assert (process != os.getpid(), day) == (True, date(2026, 3, 1))


def test_an_async_workflow_can_await_an_isolated_step(run):
    @workflow
    async def body():
        return await day_after.acall(date(2026, 2, 28))

    assert run(body).result()[1] == date(2026, 3, 1)


def test_the_error_of_an_isolated_step_is_raised_in_the_workflow(run):
    @workflow
    def body():
        try:
            fails()
        except Fault as fault:
            return fault.code

    assert run(body).result() == 7


def test_an_isolated_step_and_its_subprocesses_are_killed_on_timeout(tmp_path, monkeypatch):
    pids = tmp_path / "pids"
    pids.touch()
    # however slow the step is, no time passes until it has named its processes
    began = time.monotonic()
    monkeypatch.setattr(
        asyncio.BaseEventLoop, "time", lambda loop: time.monotonic() if pids.read_text() else began
    )
    with pytest.raises(StepTimeout, match="timed out"):
        goes_on(str(pids))
    for pid in pids.read_text().split():
        until(lambda pid=pid: not is_running(pid))


@step(isolated=True, soft_timeout=50, timeout=60)
def stops_early():
    try:
        signal.setitimer(signal.ITIMER_REAL, 0.01)  # Bring the limit forward, now that it can be caught.
        time.sleep(60)
    except SoftTimeout:
        return "partial"


def test_a_step_may_catch_its_soft_timeout_and_return():
    assert stops_early() == "partial"


@step(isolated=True)
def snoozes():
    raise Snooze(3600)


def test_an_isolated_step_can_snooze_its_run(run):
    @workflow
    def body():
        snoozes()

    assert run(body).status == Status.WAITING


def test_an_isolated_step_is_stopped_when_it_exceeds_its_memory_limit():
    assert takes(10) == 10 << 20
    with pytest.raises(StepOutOfMemory, match="400 MB"):
        takes(500)


def test_an_isolated_step_fails_if_its_process_dies():
    with pytest.raises(StepProcessDied, match=f"exit code -{int(signal.SIGSEGV)}"):
        is_killed()


@pytest.mark.django_db(transaction=True)
def test_an_isolated_step_knows_its_run_and_can_report_progress(run):
    @workflow
    def body():
        return looks_around()

    handle = run(body)
    assert handle.result() == [handle.id, looks_around.name, 1, False]
    assert get_event(handle.id, "progress") == "half"


@step(isolated=True)
def read_keys(rows):
    return [row.pk for row in rows]


@pytest.mark.django_db(transaction=True)
def test_an_isolated_step_loads_a_lazy_model_argument_or_raises_if_its_row_was_deleted():
    @workflow
    def body(customer):
        return read_keys([customer])

    @workflow
    async def async_body(customer):
        return await read_keys.acall([customer])

    kept, deleted = Customer.objects.create(), Customer.objects.create()
    runs = [(each.enqueue(kept), each.enqueue(deleted)) for each in (body, async_body)]
    deleted.delete()
    burst()
    for found, lost in runs:
        assert found.result() == [kept.pk]
        with pytest.raises(ReferenceLost):
            lost.result()


def test_invalid_isolation_options_and_arguments_that_cannot_be_pickled_are_refused():
    def local():
        pass

    for options in ({"isolated": True}, {"max_memory": 100}, {"isolated": True, "max_memory": 0}):
        with pytest.raises(InvalidOption, match=r"isolated|max_memory"):
            step(**options)(local)
    with pytest.raises(InvalidOption, match="picklable"):
        takes(lambda: None)


def test_a_running_step_can_detect_that_its_run_was_cancelled(drain):
    seen = []

    @step
    def long():
        seen.append(cancelled())
        control.cancel([workflow_id()])
        while not cancelled():
            time.sleep(0.01)
        seen.append(cancelled())

    @workflow
    def body():
        long()

    handle = body.enqueue()
    drain()
    assert handle.status == Status.CANCELLED
    assert seen == [False, True]
    assert not cancelled()


def test_progress_updates_are_throttled_but_the_final_one_is_written(drain, monkeypatch):
    StillClock(monkeypatch, "workflows.calls.events")

    @step
    def long():
        for done in range(1, 11):
            progress(done / 10)
            if done == 9:
                seen.append(get_event(workflow_id(), "progress"))

    @workflow
    def body():
        long()

    seen = []
    handle = body.enqueue()
    drain()
    assert seen == [0.1]
    assert get_event(handle.id, "progress") == 1


@step(isolated=True)
def returns_a_lock():
    return threading.Lock()


def test_an_unpicklable_result_fails_with_an_error_that_names_its_type(run):
    @workflow(name="test.isolated.lock")
    def body():
        returns_a_lock()

    with pytest.raises(TypeError, match=r"cannot pickle .*lock"):
        run(body).result()


@pytest.mark.parametrize("atomic", [False, True])
def test_a_steps_partial_result_is_not_recorded_if_its_run_has_timed_out(drain, atomic):
    @step(atomic=atomic)
    def convert():
        until(cancelled)
        return "half"

    @workflow(timeout=0.05)
    def body():
        return convert()

    handle = body.enqueue()
    drain()
    assert (handle.status, handle.steps()) == (Status.CANCELLED, [])


@step(isolated=True, max_memory=300)
def grows():
    kept = []
    while True:
        kept.append("y" * 1000 + str(len(kept)))


def test_a_step_that_has_no_memory_left_to_report_its_error_still_raises_out_of_memory():
    with pytest.raises(StepOutOfMemory):
        grows()


@step(isolated=True, timeout=30)
def dies_before_its_child():
    if os.fork() == 0:
        time.sleep(60)
    os._exit(3)


def test_a_dead_step_process_is_detected_even_if_its_child_keeps_its_files_open():
    with pytest.raises(StepProcessDied, match="exit code 3"):
        dies_before_its_child()


@step(isolated=True, timeout=2)
def ends_when_blocked(folder):
    Path(folder, "begun").touch()
    until(Path(folder, "blocked").exists)


def test_a_concurrent_blocking_step_does_not_make_an_isolated_step_time_out(run, tmp_path):
    @step
    def blocks():
        (tmp_path / "blocked").touch()
        time.sleep(2.1)

    async def blocks_later():
        await asyncio.to_thread(until, (tmp_path / "begun").exists)
        await blocks.acall()

    @workflow
    async def body():
        return await asyncio.gather(ends_when_blocked.acall(str(tmp_path)), blocks_later())

    assert run(body).result() == [None, None]


@step(isolated=True, timeout=60)
def interval():
    began, due = time.monotonic(), step_context().due
    time.sleep(0.1)
    return [due - 60, began, time.monotonic()]


def test_isolated_steps_of_an_async_run_wait_for_a_free_process_without_timing_out(run, monkeypatch):
    monkeypatch.setattr("django_durable.workflows.processes.isolated.ASYNC_PROCESSES", 1)

    @workflow
    async def body():
        return await asyncio.gather(*[interval.acall() for _ in range(3)])

    instants = [instant for each in sorted(run(body).result()) for instant in each]
    assert instants == sorted(instants)


@step(isolated=True)
def holds_the_gil(path):
    Path(path).write_text(str(os.getpid()))
    re.match("(a+)+$", "a" * 40 + "b")


def test_an_isolated_step_dies_with_its_worker_even_if_it_holds_the_gil(tmp_path):
    pid = tmp_path / "pid"
    pid.touch()
    call = f"import django; django.setup(); from {__name__} import holds_the_gil; holds_the_gil({str(pid)!r})"
    with subprocess.Popen([sys.executable, "-c", call]) as worker:
        try:
            until(pid.read_text)
        finally:
            worker.kill()
    until(lambda: not is_running(pid.read_text()))


def get_parents():
    """Return the process ids of the fork server and of the supervisor."""
    supervisor = os.getppid()
    return int(Path(f"/proc/{supervisor}/stat").read_text().rpartition(")")[2].split()[1]), supervisor


@step(isolated=True)
def outlives_its_supervisor():
    fork_server, supervisor = get_parents()
    for pid in (fork_server, supervisor):
        os.kill(pid, signal.SIGKILL)
    until(lambda: not is_running(fork_server) and not is_running(supervisor))
    time.sleep(0.1)
    return "done"


def test_an_isolated_step_continues_when_the_fork_server_and_its_supervisor_are_killed():
    assert outlives_its_supervisor() == "done"
    assert day_after(date(2026, 2, 28))[1] == date(2026, 3, 1)


@step(isolated=True)
def ends_its_connection(path):
    with open(path, "a") as calls, connection.cursor() as cursor:
        calls.write(".")
        cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")


@pytest.mark.django_db(transaction=True)
def test_an_isolated_step_that_keeps_ending_its_own_connection_fails_after_a_few_tries(
    run, tmp_path, monkeypatch
):
    monkeypatch.setattr("django_durable.database.retry.LOSS_BACKOFF", Backoff(0, 0))

    @workflow
    def body():
        ends_its_connection(str(tmp_path / "calls"))

    with pytest.raises(OperationalError):
        run(body).result()
    assert (tmp_path / "calls").read_text() == "....."


@step(isolated=True)
def logs(text):
    logger = logging.getLogger("tests.isolated")
    logger.debug("hidden")
    logger.info("%s", text, extra={"lock": threading.Lock()})
    try:
        raise Fault(3)
    except Fault:
        logger.exception("caught")


def test_logs_of_an_isolated_step_reach_the_worker_handlers_at_their_level(caplog):
    caplog.set_level("INFO", "tests.isolated")
    caplog.handler.setLevel("DEBUG")
    text = "long\n" * 100_000
    logs(text)
    info, error = [record for record in caplog.records if record.name == "tests.isolated"]
    assert (info.getMessage(), info.funcName) == (text, "logs")
    assert isinstance(error.exc_info[1], Fault)
    assert "raise Fault(3)" in caplog.text


@step(isolated=True)
def starts_programs(path, exit_code):
    ways = [{}, {"process_group": 0}, {"start_new_session": True}]
    programs = [subprocess.Popen(["sleep", "60"], **way) for way in ways]
    Path(path).write_text(" ".join(str(program.pid) for program in programs))
    if exit_code:
        os._exit(exit_code)


def test_subprocesses_in_other_groups_and_sessions_are_killed_when_the_step_process_dies(tmp_path):
    with pytest.raises(StepProcessDied):
        starts_programs(str(tmp_path / "pids"), 3)
    pids = (tmp_path / "pids").read_text().split()
    assert [Path("/proc", pid).exists() for pid in pids] == [False, False, False]


def test_only_daemonized_subprocesses_outlive_an_isolated_step(tmp_path):
    starts_programs(str(tmp_path / "pids"), 0)
    pids = (tmp_path / "pids").read_text().split()
    alive = [is_running(pid) for pid in pids]
    os.kill(int(pids[-1]), signal.SIGKILL)
    assert alive == [False, False, True]


@step(isolated=True, timeout=60)
def maps_in_a_pool(numbers):
    with multiprocessing.get_context("fork").Pool(2) as pool:
        return pool.map(abs, numbers)


def test_an_isolated_step_can_use_a_process_pool():
    assert maps_in_a_pool([-1, -2]) == [1, 2]


def test_an_isolated_step_is_rejected_on_a_system_without_fork(monkeypatch):
    monkeypatch.delattr(os, "fork")
    with pytest.raises(InvalidOption, match="POSIX"):
        takes(1)


@step(isolated=True, timeout=1)
def logs_and_returns():
    logging.getLogger("tests.isolated").warning("almost done")
    time.sleep(0.05)
    return "done"


def test_a_slow_log_handler_does_not_make_an_isolated_step_time_out(monkeypatch):
    handler = logging.Handler()
    handler.emit = lambda record: time.sleep(1.1)
    monkeypatch.setattr(logging.getLogger("tests.isolated"), "handlers", [handler])
    assert logs_and_returns() == "done"


@step(isolated=True)
def is_signalled_with_its_parents(number):
    parents = get_parents()
    for pid in (*parents, os.getpid()):
        os.kill(pid, number)
    time.sleep(0.05)
    return all(map(is_running, parents))


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGHUP])
def test_an_isolated_step_finishes_when_a_stop_signal_reaches_every_process(number):
    assert is_signalled_with_its_parents(number) is True


@step(isolated=True)
def loses_its_program(path, times, *, to_every_process=True):
    with open(path, "a") as calls:
        calls.write(".")
    if len(Path(path).read_text()) <= times:
        if to_every_process:
            os.kill(os.getppid(), signal.SIGTERM)
        subprocess.run("kill -TERM $$", shell=True, check=True)
    return step_context().attempt


def test_a_step_uses_no_attempt_if_a_shutdown_signal_kills_its_subprocess(tmp_path, monkeypatch):
    monkeypatch.setattr("django_durable.workflows.processes.isolated.LOSS_BACKOFF", Backoff(0, 0))
    assert loses_its_program(str(tmp_path / "calls"), 2) == 1


@pytest.mark.parametrize(("to_every_process", "calls"), [(True, "....."), (False, ".")])
def test_a_step_that_keeps_killing_its_own_subprocess_eventually_fails(
    tmp_path, monkeypatch, to_every_process, calls
):
    monkeypatch.setattr("django_durable.workflows.processes.isolated.LOSS_BACKOFF", Backoff(0, 0))
    with pytest.raises(subprocess.CalledProcessError):
        loses_its_program(str(tmp_path / "calls"), 100, to_every_process=to_every_process)
    assert (tmp_path / "calls").read_text() == calls


@step(isolated=True, timeout=60)
def terminates_a_busy_pool():
    with multiprocessing.get_context("fork").Pool(1) as pool:
        pool.apply_async(time.sleep, [600])
    return "terminated"


def test_processes_forked_by_an_isolated_step_still_exit_on_sigterm():
    assert terminates_a_busy_pool() == "terminated"


@step(isolated=True, timeout=60)
def leaves_work_to_threads(folder):
    def touch_later(name):
        time.sleep(0.3)
        Path(folder, name).touch()

    threading.Thread(target=touch_later, args=["thread"]).start()
    executors.append(ThreadPoolExecutor())
    executors[-1].submit(touch_later, "executor")
    threading.Thread(target=time.sleep, args=[600], daemon=True).start()


executors = []


def test_an_isolated_step_waits_for_its_non_daemon_threads(tmp_path, monkeypatch):
    monkeypatch.setattr("django_durable.workflows.processes.isolated.EXIT_TIMEOUT", 0.2)
    leaves_work_to_threads(str(tmp_path))
    assert sorted(file.name for file in tmp_path.iterdir()) == ["executor", "thread"]


@step(isolated=True, timeout=1)
def leaves_an_endless_thread():
    threading.Thread(target=time.sleep, args=[600]).start()
    return "done"


def test_a_leftover_thread_of_an_isolated_step_is_killed_and_the_step_keeps_its_result(monkeypatch, caplog):
    monkeypatch.setattr("django_durable.workflows.processes.isolated.EXIT_TIMEOUT", 0.5)
    assert leaves_an_endless_thread() == "done"
    assert "threads were killed" in caplog.text


@step(isolated=True, max_memory=300)
def reserves_memory():
    with mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE), ThreadPoolExecutor(64) as pool:
        return len(list(pool.map(time.sleep, [0.2] * 64)))


def test_reserved_but_unused_memory_does_not_count_toward_the_limit():
    assert reserves_memory() == 64


def hold_memory(megabytes):
    held = bytearray(megabytes << 20)
    sum(range(3_000_000))
    time.sleep(60 if held else 0.3)
    return len(held)


@step(isolated=True, max_memory=300, timeout=60)
def forks(shared, each):
    held = bytearray(shared << 20)
    with multiprocessing.get_context("fork").Pool(3) as pool:
        return len(held) + sum(pool.map(hold_memory, [each] * 3, chunksize=1))


def test_the_memory_limit_includes_subprocesses_and_counts_shared_memory_once():
    assert forks(shared=120, each=0) == 120 << 20
    with pytest.raises(StepOutOfMemory):
        forks(shared=0, each=120)


@step(isolated=True)
def converts():
    return "converted"


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("broken", ["project", "step"])
def test_a_run_is_deferred_if_the_isolated_process_cannot_load_its_code(run, monkeypatch, broken):
    @workflow
    def body():
        return converts()

    with monkeypatch.context() as deploy:
        if broken == "project":
            deploy.setattr(isolated, "LOSS_BACKOFF", Backoff(0, 0))
            deploy.setattr(isolated.pool.fork_server, "fork", lambda sockets: None)
        else:
            deploy.setattr(converts.declaration.function, "__qualname__", "renamed")
        handle = run(body)
    assert handle.status == Status.DELAYED
    shift(3600)
    burst()
    assert handle.result() == "converted"


@step(isolated=True, timeout=10)
def uses_a_process_pool(report, seconds):
    pool = multiprocessing.get_context("forkserver").Pool(1)
    pool.apply(abs, [1])
    semaphore = multiprocessing.get_context("forkserver").Semaphore()
    Path(report).write_text(
        f"{multiprocessing.util.get_temp_dir()}\n/dev/shm/sem.{semaphore._semlock.name[1:]}"
    )
    assert all(map(os.path.exists, Path(report).read_text().splitlines()))
    time.sleep(seconds)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux shows semaphores as files")
@pytest.mark.parametrize("times_out", [False, True], ids=["returns", "times out"])
def test_a_process_pool_leaves_no_folder_and_no_semaphore(tmp_path, times_out):
    report = tmp_path / "report"
    with pytest.raises(StepTimeout) if times_out else nullcontext():
        uses_a_process_pool(str(report), 600 * times_out)
    until(lambda: not any(map(os.path.exists, report.read_text().splitlines())))
