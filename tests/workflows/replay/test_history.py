"""A worker reads the current history at each wake, and an async workflow replays it on its loop."""

from unittest.mock import Mock

import pytest

from django_durable import (
    aget_event,
    arecv,
    asend,
    aset_event,
    asleep,
    awrite_stream,
    recv,
    send,
    step,
    workflow,
    workflow_id,
)
from django_durable.models import StepOutput
from django_durable.runs.writer import Writer
from django_durable.workflows.runner import Runner
from django_durable.workflows.runtime import driver
from django_durable.workflows.state.host import Host
from tests.support.worker_jobs import claim_ready

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
STEPS = 20
price = [1]


@step
def read_price():
    return price[0]


@workflow(name="histories.total")
def total():
    found = sum(read_price() for _ in range(STEPS))
    while recv() != "end":
        found += read_price()
    return found


@pytest.fixture
def wake():
    """Send a message, and let the same worker execute the run each time."""
    price[0] = 1
    runner = Runner(Host(Writer("default")))

    def wake(run, message="more"):
        send(run, message)
        (claimed,) = claim_ready()
        runner.run(claimed)

    return wake


def test_a_worker_replays_the_steps_that_another_worker_added(drain, wake):
    run = total.enqueue()
    drain()
    wake(run)
    price[0] = 100
    send(run, "more")
    drain()
    price[0] = 0
    wake(run, "end")
    assert run.result() == STEPS + 101


def test_a_worker_replays_a_history_that_another_worker_rewrote(drain, wake):
    run = total.enqueue()
    drain()
    wake(run)
    run.cancel()
    run.rewind(to_step=2)
    price[0] = 100
    drain()
    wake(run, "end")
    assert run.result() == 1 + STEPS * 100


def test_a_worker_replays_a_step_result_that_was_edited_in_the_database(drain, wake):
    run = total.enqueue()
    drain()
    wake(run)
    StepOutput.objects.filter(step=1).update(output="1000")
    wake(run, "end")
    assert run.result() == 1000 + STEPS


@workflow(name="histories.child")
async def child(number):
    return number


@workflow(name="histories.every_call")
async def every_call(rounds):
    found = []
    for number in range(rounds):
        await asleep(0)
        await aset_event("round", number)
        await awrite_stream("rounds", number)
        await asend(workflow_id(), number, "own")
        started = await child.aenqueue(number)
        found += [await started.aresult(), await child(number), await aget_event(workflow_id(), "round")]
    await arecv()
    return found


def test_an_async_workflow_replays_recorded_calls_without_switching_threads(drain, monkeypatch):
    run = every_call.enqueue(2)
    drain()
    in_thread = Mock(wraps=driver.in_thread_to_completion)
    monkeypatch.setattr(driver, "in_thread_to_completion", in_thread)
    send(run, "end")
    drain()
    assert (run.result(), in_thread.call_count) == ([0, 0, 0, 1, 1, 1], 1)
