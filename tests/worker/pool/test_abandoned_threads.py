"""A run counts as stopped only after the calls that it started in threads have returned."""

# ruff: noqa: F811

import asyncio
import threading
import time

import pytest
from asgiref.sync import sync_to_async

from django_durable import Status, arecv, control, recv, step, workflow
from django_durable.exceptions import StepTimeout
from django_durable.models import Executor, WorkflowStatus
from django_durable.testing import drain
from tests.support.event_loop import worker  # noqa: F401
from tests.support.waiting import LONGEST, until

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

WAYS = {
    "to_thread": asyncio.to_thread,
    "run_in_executor": lambda call: asyncio.get_running_loop().run_in_executor(None, call),
    "sync_to_async": lambda call: sync_to_async(call)(),
    "not thread_sensitive": lambda call: sync_to_async(call, thread_sensitive=False)(),
}


class Provider:
    """A blocking client that answers when it is told to."""

    def __init__(self):
        self.called, self.answer = threading.Event(), threading.Event()

    def __call__(self):
        self.called.set()
        self.answer.wait(LONGEST)


@pytest.fixture
def provider(worker):
    provider = Provider()
    yield provider
    provider.answer.set()


def wait_until_the_function_has_ended(worker):
    (execution,) = worker.slots.active.copy()
    deadline = time.monotonic() + LONGEST
    while (context := execution.context) is None or not context.stop.has_returned:
        assert time.monotonic() < deadline
        assert not worker.outcomes
        time.sleep(0.005)
    time.sleep(0.05)


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("is_async", [False, True])
def test_the_undo_of_a_cancelled_run_starts_only_after_the_steps_thread_has_returned(
    worker, provider, way, is_async
):
    refunds = []

    @step
    def refund():
        refunds.append(provider.answer.is_set())

    @step(undo=refund)
    async def charge():
        await WAYS[way](provider)

    async def buy_async():
        await charge()

    run = workflow(name="buy")(buy_async if is_async else lambda: charge()).enqueue()
    worker.start(run)
    assert provider.called.wait(LONGEST)
    control.cancel(run)
    worker.stop()
    if way != "sync_to_async" or not is_async:  # Otherwise the function waits for the run's one thread.
        wait_until_the_function_has_ended(worker)
    drain()
    assert not refunds
    provider.answer.set()
    until(WorkflowStatus.objects.filter(pk=run.id, executor=None).exists)
    drain()
    assert refunds == [True]


@pytest.mark.parametrize("is_async", [False, True])
def test_a_run_is_not_suspended_while_a_step_that_timed_out_still_has_a_thread(worker, provider, is_async):
    timed_out = threading.Event()

    @step(timeout=0.05)
    async def book():
        call = asyncio.get_running_loop().run_in_executor(None, provider)
        assert provider.called.wait(LONGEST)  # Block the loop, so that the timeout can't come first.
        await call

    def trip():
        with pytest.raises(StepTimeout):
            book()
        timed_out.set()
        recv()

    async def trip_async():
        with pytest.raises(StepTimeout):
            await book()
        timed_out.set()
        await arecv()

    run = workflow(name="trip")(trip_async if is_async else trip).enqueue()
    worker.start(run)
    assert timed_out.wait(LONGEST)
    time.sleep(0.2)
    assert run.status == Status.PENDING
    provider.answer.set()
    worker.await_ends(1)
    assert run.status == Status.WAITING


def test_a_run_is_reported_as_stuck_while_a_steps_thread_outlives_the_failed_workflow(
    worker,
    provider,
    monkeypatch,
    caplog,
):
    monkeypatch.setattr("django_durable.workflows.runtime.threads.REPORT_AFTER", 0)

    @step
    async def book():
        await asyncio.to_thread(provider)

    @step
    def fail():
        provider.called.wait(LONGEST)
        raise ValueError

    @workflow
    async def trip():
        await asyncio.gather(book(), fail.acall())

    run = trip.enqueue()
    worker.start(run)
    wait_until_the_function_has_ended(worker)
    worker.slots.list_long_steps()
    assert [run_id for run_id, _ in Executor(steps=worker.slots.list_long_steps()).stuck_runs] == [run.id]
    assert [each.workflow_id for each in caplog.records if each.event == "abandoned_thread"] == [run.id]
    assert run.status == Status.PENDING
    provider.answer.set()
    worker.await_ends(1)
    assert (run.status, worker.slots.list_long_steps()) == (Status.ERROR, {})
