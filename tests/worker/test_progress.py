"""In workers and under start(), progress is stored outside the caller's transaction."""

import asyncio
import os
import time
from itertools import count

import pytest
from django.db import transaction

from django_durable import (
    aprogress,
    cancelled,
    control,
    get_event,
    progress,
    set_event,
    step,
    workflow,
)
from django_durable.exceptions import StepProcessDied, StepTimeout
from django_durable.models import EventHistory, Executor, WorkflowStatus
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.waiting import LONGEST, until
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]


@step
def execute(name, *args):
    return globals()[name](*args)


@step(atomic=True)
def execute_atomically(name, *args):
    return globals()[name](*args)


def wait_for(folder, name="go"):
    until(lambda: os.path.exists(f"{folder}/{name}"))


def touch(folder, name):
    open(f"{folder}/{name}", "w").close()


LOCKS = {
    "nothing": lambda: None,
    "event": lambda: set_event("stage", "loading"),
    "child": lambda: echo.enqueue(),
    "progress event": lambda: set_event("progress", "loading"),
}


def load(folder, lock="nothing", is_rolled_back=False):
    with transaction.atomic():
        LOCKS[lock]()
        progress(0.1)
        progress(0.2)  # This one is throttled.
        touch(folder, "reported")
        wait_for(folder)
        progress(0.3)
        progress(0.4)
        transaction.set_rollback(is_rolled_back)


def report_when_told(folder):
    touch(folder, "began")
    wait_for(folder)
    progress("done")
    touch(folder, "reported")


def report_forever(checks_for_cancel=None):
    for number in count():
        progress(f"row {number}")
        if checks_for_cancel and cancelled():
            return touch(checks_for_cancel, "stopped")
        time.sleep(0.001)


def flood():
    while True:
        progress("busy")


def crash():
    progress("about to crash")
    os._exit(1)


@pytest.fixture
def worker():
    worker = BackgroundWorker(slots=2, shutdown_timeout=0)
    worker.start()
    yield worker
    worker.stop()


@pytest.fixture
def job():
    @workflow(name="job")
    def job(*args, atomic=False, **options):
        return (execute_atomically if atomic else execute).using(**options)(*args)

    return job


@pytest.fixture(params=["thread", "atomic step", "async", "process", "start", "start in a process"])
def launch(request, job):
    """Start a run that calls a function of this module in a step."""

    @workflow(name="async job")
    async def async_job(*args):
        return await execute.acall(*args)

    where = request.param
    options = {"atomic": where == "atomic step", "isolated": "process" in where}
    if where.startswith("start"):
        yield lambda *args: job.start(*args, **options)
        until(lambda: not Executor.objects.exists())
    else:
        request.getfixturevalue("worker")
        yield async_job.enqueue if where == "async" else lambda *args: job.enqueue(*args, **options)


def get_progress(run):
    return control.events(run.id).get("progress")


def test_the_bar_moves_in_a_transaction_and_a_cancel_does_not_wait_for_it(launch, tmp_path):
    run = launch("load", str(tmp_path))
    until(lambda: get_progress(run) == 0.2)
    run.cancel()
    touch(tmp_path, "go")
    until(lambda: run.record.executor_id is None)
    assert (run.status, get_progress(run)) == ("CANCELLED", 0.2)


@pytest.mark.parametrize(("lock", "is_rolled_back"), [("event", True), ("child", False)])
def test_the_bar_moves_while_its_own_transaction_has_locked_the_run(launch, tmp_path, lock, is_rolled_back):
    run = launch("load", str(tmp_path), lock, is_rolled_back)
    until(lambda: get_progress(run) == 0.2)
    touch(tmp_path, "go")
    run.result(timeout=LONGEST)
    assert get_progress(run) == 0.4
    assert EventHistory.objects.get(workflow_id=run.id, key="progress").value == "0.4"


@pytest.mark.parametrize("lock", ["event", "progress event"])
def test_progress_that_needs_a_lock_does_not_hold_up_other_runs(worker, job, tmp_path, lock):
    run = job.enqueue("load", str(tmp_path), lock, atomic=True)
    wait_for(tmp_path, "reported")
    other = workflow(name="other")(lambda: progress(1)).enqueue()
    other.result(timeout=LONGEST)
    assert get_progress(other) == 1
    touch(tmp_path, "go")
    run.result(timeout=LONGEST)
    assert get_progress(run) == 0.4


def test_progress_does_not_wait_for_another_transaction_and_arrives_afterwards(launch, tmp_path):
    run = launch("report_when_told", str(tmp_path))
    wait_for(tmp_path, "began")
    with transaction.atomic():
        WorkflowStatus.objects.select_for_update().get(pk=run.id)
        touch(tmp_path, "go")
        wait_for(tmp_path, "reported")
    run.result(timeout=LONGEST)
    assert get_progress(run) == "done"


def test_a_run_that_waits_for_the_progress_of_another_is_woken(worker, job, tmp_path):
    waiter = workflow(name="waiter")(lambda: get_event("import", "progress", timeout=3600)).enqueue()
    until(lambda: waiter.status == "WAITING")
    job.using(id="import").enqueue("load", str(tmp_path))
    assert waiter.result(timeout=LONGEST) in (0.1, 0.2)
    touch(tmp_path, "go")


def test_progress_stops_a_cancelled_step_that_does_not_check_for_that(launch):
    run = launch("report_forever")
    until(lambda: get_progress(run))
    run.cancel()
    until(lambda: run.record.executor_id is None)


def test_a_step_that_checks_for_a_cancel_between_its_reports_stops_by_itself(worker, job, tmp_path):
    run = job.enqueue("report_forever", str(tmp_path), atomic=True)
    until(lambda: get_progress(run))
    run.cancel()
    wait_for(tmp_path, "stopped")


def test_constant_reports_do_not_keep_a_process_from_timing_out(worker, job):
    with pytest.raises(StepTimeout):
        job.enqueue("flood", isolated=True, timeout=0.5).result(timeout=LONGEST)


def test_the_last_message_of_a_process_that_crashed_is_stored(worker, job):
    run = job.enqueue("crash", isolated=True)
    with pytest.raises(StepProcessDied):
        run.result(timeout=LONGEST)
    assert get_progress(run) == "about to crash"


@pytest.mark.parametrize("in_step", [False, True])
def test_aprogress_does_not_wait_for_the_thread_of_a_concurrent_step(worker, tmp_path, in_step):
    @step
    async def report():
        while not (tmp_path / "began").exists():
            await asyncio.sleep(0.01)
        await aprogress(0.1)
        await aprogress(0.2)

    @workflow(name="job")
    async def job():
        reporting = report.acall() if in_step else report.declaration.function()
        await asyncio.gather(execute.acall("report_when_told", str(tmp_path)), reporting)

    run = job.enqueue()
    until(lambda: get_progress(run) == 0.2)
    touch(tmp_path, "go")
    run.result(timeout=LONGEST)
    assert get_progress(run) == "done"
