"""A pause or a shutdown keeps new steps from beginning, and disturbs nothing else."""

import asyncio
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.db import transaction

from django_durable import Status, asleep, cancelled, control, sleep, step, workflow
from django_durable.models import Queue, Undo, WorkflowStatus
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.workflows.processes import isolated
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.support.waiting import until
from tests.testapp.models import Probe

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture
def worker():
    Queue.objects.get_or_create(name="default")
    worker = BackgroundWorker(slots=2, shutdown_timeout=10)
    yield worker
    worker.stop()


@pytest.fixture(params=["pause", "shutdown"])
def close_gate(request, worker):
    """Return a function that pauses the workflow "gated", or begins to stop the worker."""
    with ThreadPoolExecutor(1) as thread:
        if request.param == "pause":
            yield lambda: control.pause_workflows("gated")
        else:
            yield lambda: thread.submit(worker.stop)


class Steps:
    def __init__(self):
        self.calls = []
        self.has_begun = threading.Event()

    @step
    def note(self, name):
        self.calls.append(name)

    @step
    async def anote(self, name):
        self.calls.append(name)

    @step
    def wait_for_gate(self):
        self.has_begun.set()
        until(enclosing_workflow().get_gate_wait)
        self.calls.append(f"cancelled: {cancelled()}")

    @step
    async def outlast_gate(self):
        self.has_begun.set()
        while not enclosing_workflow().get_gate_wait():
            await asyncio.sleep(0.01)
        await asyncio.sleep(0.6)  # The other calls look at the gate twice meanwhile.
        self.calls.append("outlasted")


@pytest.fixture
def steps():
    return Steps()


def suspend(worker, close_gate, steps, body):
    run = workflow(name="gated")(body).enqueue()
    worker.start()
    assert steps.has_begun.wait(30)
    close_gate()
    until(lambda: run.status == Status.WAITING)
    return run


def finish(worker, run):
    worker.stop()
    control.unpause_workflows("gated")
    drain()
    return run.result(timeout=0)


@pytest.mark.parametrize("kind", ["sync", "async", "async step", "async_to_sync"])
def test_a_run_is_suspended_before_its_next_step_and_continues_from_there(worker, close_gate, steps, kind):
    def sync_body():
        steps.wait_for_gate()
        (steps.note if kind == "sync" else steps.anote)("next")

    async def async_body():
        await steps.wait_for_gate.acall()
        await steps.note.acall("next")

    bodies = {"async": async_body, "async_to_sync": lambda: async_to_sync(async_body)()}
    run = suspend(worker, close_gate, steps, bodies.get(kind, sync_body))
    assert steps.calls == ["cancelled: False"]
    row = WorkflowStatus.objects.get()
    assert (row.attempt, row.claims) == (0, 0)
    assert row.claim_seq is not None  # It keeps its place in the limits.
    finish(worker, run)
    assert steps.calls == ["cancelled: False", "next"]


def test_a_concurrent_step_is_not_cut_off(worker, close_gate, steps, caplog):
    async def branch():
        await steps.wait_for_gate.acall()
        async with asyncio.timeout(600):
            await steps.anote("next")

    async def body():
        await asyncio.gather(steps.outlast_gate(), branch())

    run = suspend(worker, close_gate, steps, body)
    assert sorted(steps.calls) == ["cancelled: False", "outlasted"]
    finish(worker, run)
    assert steps.calls[2:] == ["next"]
    assert [record.message for record in caplog.records if record.levelname == "WARNING"] == []


@pytest.mark.parametrize("kind", ["sync", "async"])
def test_a_timeout_around_a_step_does_not_expire_while_the_step_may_not_begin(
    worker, close_gate, steps, kind
):
    @step
    async def upload():
        while not steps.calls:
            await asyncio.sleep(0.01)
        await asyncio.sleep(2.5)

    async def branch():
        await steps.wait_for_gate.acall()
        async with asyncio.timeout(2):
            await (steps.note if kind == "sync" else steps.anote).acall("next")

    async def body():
        await asyncio.gather(upload(), branch())

    finish(worker, suspend(worker, close_gate, steps, body))
    assert steps.calls == ["cancelled: False", "next"]


def test_a_sleep_ends_beside_a_step_that_is_still_executing(worker, close_gate, steps):
    @step
    async def hang():
        await asyncio.sleep(60)

    async def nap():
        await steps.wait_for_gate.acall()
        await asleep(0.5)
        return "woke"

    @workflow(name="gated")
    async def body():
        tasks = [asyncio.create_task(hang()), asyncio.create_task(nap())]
        [done], _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        return done.result()

    run = body.enqueue()
    worker.start()
    assert steps.has_begun.wait(30)
    close_gate()
    assert run.result(timeout=30) == "woke"


def test_a_step_sees_a_cancel_while_another_call_waits_at_the_gate(worker, close_gate, steps):
    @step
    async def wait_for_cancel():
        try:
            await asyncio.sleep(60)
        finally:
            steps.calls.append("stopped")

    async def branch():
        await steps.wait_for_gate.acall()
        await steps.anote("next")

    @workflow(name="gated")
    async def body():
        await asyncio.gather(wait_for_cancel(), branch())

    run = body.enqueue()
    worker.start()
    assert steps.has_begun.wait(30)
    close_gate()
    until(lambda: steps.calls)
    run.cancel()
    until(lambda: "stopped" in steps.calls)
    assert (run.status, steps.calls) == (Status.CANCELLED, ["cancelled: False", "stopped"])


@step(isolated=True)
def occupy_process():
    Probe.note("gated", "process")
    until(Probe.objects.filter(step="may end").exists)


def test_an_isolated_step_that_has_waited_for_a_process_does_not_begin(
    worker, close_gate, steps, monkeypatch
):
    monkeypatch.setattr(isolated, "ASYNC_PROCESSES", 1)

    @step
    async def free_process():
        await sync_to_async(until)(lambda: Probe.hits("gated", "process"))
        await steps.outlast_gate()
        await sync_to_async(Probe.note)("gated", "may end")

    async def body():
        await asyncio.gather(occupy_process.acall(), occupy_process.acall(), free_process())

    run = suspend(worker, close_gate, steps, body)
    assert Probe.hits("gated", "process") == 1
    finish(worker, run)
    assert Probe.hits("gated", "process") == 2


def test_a_step_that_has_not_begun_has_nothing_to_undo(worker, close_gate, steps):
    @step(undo=release)
    def reserve():
        pass

    suspend(worker, close_gate, steps, lambda: [steps.wait_for_gate(), reserve()])
    assert not Undo.objects.exists()


@step
def release():
    pass


def test_a_loop_of_short_sleeps_is_suspended(worker, close_gate, steps):
    def body():
        steps.has_begun.set()
        while True:
            sleep(0.2)

    suspend(worker, close_gate, steps, body)


def test_a_waiting_step_begins_if_the_pause_ends_before_the_run_is_suspended(worker, steps):
    async def branch():
        await steps.wait_for_gate.acall()
        await steps.anote("next")

    @step
    async def wait_for_next():
        while "next" not in steps.calls:
            await asyncio.sleep(0.01)

    @workflow(name="gated")
    async def body():
        await asyncio.gather(wait_for_next(), branch())

    run = body.enqueue()
    worker.start()
    assert steps.has_begun.wait(30)
    control.pause_workflows("gated")
    until(lambda: steps.calls)
    control.unpause_workflows("gated")
    run.result(timeout=30)


@pytest.mark.parametrize(("version", "seconds"), [(None, 5), ("1.0", 8)])
def test_a_stopping_worker_begins_steps_for_longer_if_its_runs_have_a_version(settings, version, seconds):
    settings.DURABLE = {"APP_VERSION": version} if version else {}
    Queue.objects.get_or_create(name="default")
    starts = []

    @step
    def tick():
        starts.append(time.monotonic())
        time.sleep(0.05)

    run = workflow(name="gated")(lambda: [tick() for _ in range(10_000)]).enqueue()
    worker = BackgroundWorker(shutdown_timeout=10)
    worker.start()
    until(lambda: starts)
    stopped_at = time.monotonic()
    worker.stop()
    assert run.status == Status.WAITING
    assert seconds - 1.5 < starts[-1] - stopped_at < seconds + 1.9


def stop_during(body, steps, timeout):
    """Stop a worker once a run of this function has begun, and return the run."""
    Queue.objects.get_or_create(name="default")
    run = workflow(name="gated")(body).enqueue()
    worker = BackgroundWorker(shutdown_timeout=timeout)
    worker.start()
    assert steps.has_begun.wait(30)
    worker.stop()
    return run


def test_a_run_of_short_steps_finishes_in_the_stopping_worker(steps):
    def body():
        steps.has_begun.set()
        time.sleep(5.5)  # more than the first fifth
        steps.note("first")
        steps.note("second")

    run = stop_during(body, steps, timeout=25)
    assert (run.status, steps.calls) == (Status.SUCCEEDED, ["first", "second"])


@pytest.mark.parametrize("is_atomic", [False, True])
def test_no_step_begins_after_the_first_fifth_unless_twice_the_longest_one_fits(steps, is_atomic):
    @step(atomic=is_atomic)
    def upload():
        steps.has_begun.set()
        transaction.on_commit(lambda: time.sleep(3.6))

    run = stop_during(lambda: [upload(), steps.note("next")], steps, timeout=10)
    assert (run.status, steps.calls) == (Status.WAITING, [])
