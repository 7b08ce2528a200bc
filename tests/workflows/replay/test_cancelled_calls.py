"""A durable call that an async workflow cancelled is cancelled again on replay."""

import asyncio
from contextlib import asynccontextmanager
from threading import Event

import pytest

from django_durable import Status, apatch, arecv, control, send, step, workflow
from django_durable.core.record_names import GIVEN_UP
from django_durable.models import Message, StepOutput
from django_durable.workflows.concurrency import cancellations
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.support.worker_jobs import claim_ready, end_delays, execute_claimed, recover_all
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
calls: list[str] = []


@pytest.fixture(autouse=True)
def _nothing_was_called() -> None:
    calls.clear()


def until_given_up() -> None:
    """The first call lasts until the body has given it up."""
    while len(calls) == 1 and not enclosing_workflow().branches.given_up:
        Event().wait(0.001)


@step
async def patient() -> int:
    calls.append("patient")
    if len(calls) == 1:
        await asyncio.Event().wait()
    return 7


@step
def blocking() -> int:
    calls.append("blocking")
    until_given_up()
    return 7


@step(atomic=True)
def booking() -> int:
    calls.append("booking")
    Ledger.objects.create(run_id="given-up", step="booking", amount=7)
    until_given_up()
    return 7


@step
def note(what: object) -> object:
    return what


@asynccontextmanager
async def timeout_during_the_first_call():
    """Expire once the first step has started. Later executions get plenty of time."""

    def expire_if_started():
        if calls:
            timeout.reschedule(0)
        else:
            asyncio.get_running_loop().call_later(0.001, expire_if_started)

    async with asyncio.timeout(30) as timeout:
        if not calls:
            expire_if_started()
        yield


async def under_a_timeout(slow):
    async with asyncio.timeout(0.02):
        return await slow.acall() if slow is not patient else await patient()


async def waited_for(slow):
    return await asyncio.wait_for(slow.acall() if slow is not patient else patient(), 0.02)


async def cancelled(slow):
    task = asyncio.create_task(under_no_timeout(slow))
    await asyncio.wait([task], timeout=0.02)
    task.cancel()
    try:
        return await task
    except asyncio.CancelledError:
        raise TimeoutError from None


async def under_no_timeout(slow):
    return await slow.acall() if slow is not patient else await patient()


@pytest.mark.parametrize("mean", [under_a_timeout, waited_for, cancelled])
@pytest.mark.parametrize("slow", [patient, blocking, booking], ids=["async", "blocking", "atomic"])
def test_a_call_that_timed_out_in_the_first_execution_also_times_out_on_replay(die_once, mean, slow):
    @workflow
    async def hasty():
        try:
            got = await mean(slow)
        except TimeoutError:
            got = "late"
        noted = await note.acall(got)
        die_once()
        return [got, noted]

    run = die_once.then_run(hasty.enqueue())
    assert run.result() == ["late", "late"]
    assert len(calls) <= 1  # a busy machine may give it up before it begins
    assert StepOutput.objects.get(workflow_id=run.id, name=GIVEN_UP).error is not None
    assert not Ledger.objects.filter(run_id="given-up").exists()
    assert control.replay(run.id).fits


def test_a_cancelled_step_executes_again_if_the_replay_does_not_cancel_it(die_once, monkeypatch):
    monkeypatch.setattr(cancellations, "MARGIN", 0.01)

    @workflow
    async def changed():
        async with timeout_during_the_first_call():
            try:
                return await patient()
            except asyncio.CancelledError:
                die_once()

    run = die_once.then_run(changed.enqueue())
    assert run.result() == 7
    assert [step.name for step in run.steps()] == [patient.name]


def test_a_replay_raises_unexpected_step_if_another_step_replaces_a_cancelled_one(die_once):
    steps = [patient, blocking]

    @workflow
    async def changed():
        try:
            await under_a_timeout(steps.pop(0))
        except TimeoutError:
            die_once()

    run = die_once.then_run(changed.enqueue())
    assert run.status == Status.DELAYED
    assert "UnexpectedStep" in run.record.error
    assert "patient" in run.record.error


def test_a_cancelled_patch_does_not_send_the_replay_to_the_old_code(drain):
    answers = []

    async def patched():
        answers.append(await apatch("new"))

    @workflow
    async def hasty():
        busy = asyncio.create_task(blocking.acall())  # It has the thread that would record the patch.
        while not calls:
            await asyncio.sleep(0)
        task = asyncio.create_task(patched())
        await asyncio.sleep(0)
        task.cancel()
        await asyncio.wait([busy, task])
        return [task.cancelled(), await arecv("end")]

    run = hasty.enqueue()
    drain()
    send(run.id, "end", "end")
    drain()
    assert run.result(timeout=0) == [True, "end"]
    assert not answers


def test_a_message_that_arrives_after_a_recv_was_cancelled_goes_to_the_next_recv(drain, die_once):
    @workflow
    async def listener():
        other = asyncio.create_task(under_no_timeout(patient))  # keeps the body with its worker
        try:
            got = await asyncio.wait_for(arecv("a"), 0.02)
        except TimeoutError:
            got = "none"
        other.cancel()
        await note.acall(got)
        die_once()
        return [got, await arecv("a")]

    run = listener.enqueue()
    (claimed,) = claim_ready()
    execute_claimed(claimed)
    send(run.id, "hello", "a")
    recover_all()
    drain()
    assert run.result() == ["none", "hello"]
    assert Message.objects.get(workflow_id=run.id).consumed_step is not None


def test_a_run_that_failed_on_an_asyncio_timeout_repeats_the_timed_out_step_when_retried(drain, monkeypatch):
    monkeypatch.setattr(
        cancellations, "MARGIN", 3600.0
    )  # a call that still counted as given up would time out

    @workflow(max_attempts=2)
    async def hasty():
        async with timeout_during_the_first_call():
            return await patient()

    run = hasty.enqueue()
    drain()
    end_delays()
    drain()
    assert run.result() == 7


def test_a_retry_repeats_the_steps_that_a_task_group_cancelled_when_another_step_failed(drain):
    @step
    async def fails_once():
        calls.append("fails_once")
        if calls.count("fails_once") == 1:
            while "patient" not in calls:
                await asyncio.sleep(0)
            raise ValueError("once")
        return 1

    @workflow(max_attempts=2)
    async def together():
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(call()) for call in (patient, fails_once)]
        return [task.result() for task in tasks]

    run = together.enqueue()
    drain()
    end_delays()
    drain()
    assert run.result() == [7, 1]
