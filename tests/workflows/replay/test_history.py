"""A worker reads a long history once, and an async workflow replays it without switching threads."""

from __future__ import annotations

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
from django_durable.database import statements
from django_durable.models import StepOutput
from django_durable.runs.writer import Writer
from django_durable.workflows.replay import history
from django_durable.workflows.runner import Runner
from django_durable.workflows.runtime import driver
from tests.support.worker_jobs import claim_ready

pytestmark = pytest.mark.django_db
STEPS, UNSETTLED = 20, 3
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
def wake(drain, monkeypatch):
    """Send a message, let the same worker execute the run, and return how many checkpoints it read."""
    monkeypatch.setattr(history, "UNSETTLED", UNSETTLED)
    price[0] = 1
    runner, fetch, read = Runner(Writer("default"), "default"), statements.fetch, []

    def counting(name, params, using):
        rows = fetch(name, params, using)
        read.extend(rows if name == "select_steps" else ())
        return rows

    def wake(run, message="more"):
        send(run, message)
        read.clear()
        (claimed,) = claim_ready()
        runner.run(claimed)
        return len(read)

    monkeypatch.setattr(statements, "fetch", counting)
    return wake


def test_a_worker_that_has_cached_a_history_reads_only_the_newest_steps_when_the_run_wakes(drain, wake):
    run, _other = total.enqueue(), total.enqueue()
    drain()
    assert [wake(run), wake(run), wake(run, "end")] == [STEPS, UNSETTLED + 2, UNSETTLED + 2]
    assert run.result() == STEPS + 2


def test_a_worker_with_a_cached_history_reads_the_steps_that_another_worker_added(drain, wake):
    run = total.enqueue()
    drain()
    wake(run)
    price[0] = 100
    send(run, "more")
    drain()
    price[0] = 0
    assert wake(run, "end") == UNSETTLED + 4
    assert run.result() == STEPS + 101


def test_a_worker_rereads_a_cached_history_after_another_worker_rewrote_it(drain, wake):
    run = total.enqueue()
    drain()
    wake(run)
    run.cancel()
    run.rewind(to_step=2)
    price[0] = 100
    drain()
    wake(run, "end")
    assert run.result() == 1 + STEPS * 100


def test_a_worker_rereads_a_cached_step_result_after_it_was_edited_in_the_database(drain, wake):
    run = total.enqueue()
    drain()
    wake(run)
    StepOutput.objects.filter(step=1).update(output="1000")
    wake(run, "end")
    assert run.result() == 1000 + STEPS


@pytest.mark.parametrize(
    ("bound", "value"), [("CACHED_RUNS", 1), ("CACHE_SIZE", 30 * history.CHECKPOINT_SIZE)]
)
def test_a_full_history_cache_evicts_the_least_recently_woken_run(drain, wake, monkeypatch, bound, value):
    monkeypatch.setattr(history, bound, value)
    first, second = total.enqueue(), total.enqueue()
    drain()
    assert [wake(run) for run in (first, second, second, first)] == [STEPS, STEPS, UNSETTLED + 2, STEPS + 2]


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
    in_thread_to_completion, calls = driver.in_thread_to_completion, []
    monkeypatch.setattr(
        driver, "in_thread_to_completion", lambda *given: calls.append(1) or in_thread_to_completion(*given)
    )
    send(run, "end")
    drain()
    assert (run.result(), len(calls)) == ([0, 0, 0, 1, 1, 1], 1)
