"""Every way to wait for many children gives the same results, with few queries."""

import asyncio
from contextlib import suppress

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import Status, arecv, control, recv, send, step, wait_first, workflow, workflow_id
from django_durable.exceptions import ChildCancelled, ResultTimeout, WorkflowNotFound
from django_durable.testing import drain, shift
from tests.support.parents import (
    ASYNC_WAYS,
    SAMPLED_WAYS,
    start_parent,
)

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


@pytest.fixture
def child():
    @workflow
    def child():
        return recv("go")

    return child


@pytest.mark.parametrize("way", SAMPLED_WAYS)
def test_the_query_count_of_waking_a_parent_does_not_grow_with_its_children(way, child):
    counts = []
    for size in (35, 70):
        parent, ids = start_parent(way, child, size)
        send(ids[0], 0, "go")
        with CaptureQueriesContext(connection) as queries:
            drain()
        counts.append(len(queries))
        assert parent.status == Status.WAITING
        for number in range(1, size):
            send(ids[number], number, "go")
        drain()
        assert sorted(parent.result(timeout=0)) == list(range(size))
        assert control.replay(parent).fits
    assert counts[1] < counts[0] + 10


def test_concurrent_aresult_calls_each_get_the_result_or_error_of_their_own_child(child):
    @workflow
    async def parent():
        runs = [await child.using(id=name).aenqueue() for name in ("large", "cancelled", "deleted", "late")]
        results = [run.aresult(timeout=3600) for run in [*runs, runs[0]]]
        outcomes = await asyncio.gather(*results, return_exceptions=True)
        return [len(each) if isinstance(each, str) else type(each).__name__ for each in outcomes]

    run = parent.enqueue()
    drain()
    send("large", "x" * 1_500_000, "go")
    control.cancel(["cancelled", "deleted"])
    control.delete("deleted")
    drain()
    assert run.status == Status.WAITING
    shift(3601)
    drain()
    errors = [each.__name__ for each in (ChildCancelled, WorkflowNotFound, ResultTimeout)]
    assert run.result(timeout=0) == [1_500_000, *errors, 1_500_000]


def test_cancelling_the_wait_for_one_child_does_not_affect_the_wait_for_another(child):
    @workflow
    async def parent():
        dropped, kept = [asyncio.create_task(child.using(id=name).acall()) for name in ("dropped", "kept")]
        await arecv("drop")
        dropped.cancel()
        return await kept

    run = parent.enqueue()
    drain()
    send(run, True, "drop")
    drain()
    assert run.status == Status.WAITING
    send("kept", 7, "go")
    drain()
    assert run.result(timeout=0) == 7


@pytest.mark.parametrize("way", ASYNC_WAYS)
def test_a_failed_parent_needs_only_one_retry_after_its_cancelled_children_are_resumed(way, child):
    parent, ids = start_parent(way, child, 4)
    control.cancel(ids)
    drain()
    assert parent.status == Status.ERROR
    control.resume(ids)
    for each in ids:
        send(each, 7, "go")
    drain()
    control.retry(parent)
    drain()
    assert parent.result(timeout=0) == [7] * 4


@pytest.mark.parametrize("way", ASYNC_WAYS)
def test_a_retry_repeats_only_the_children_that_had_failed(way):
    calls = []

    @workflow
    def child():
        calls.append(workflow_id())
        if len(calls) in (2, 4):
            raise ValueError

    @workflow
    async def parent():
        await way([child] * 5)

    run = parent.enqueue()
    drain(replay=False)
    control.retry(run)
    drain(replay=False)
    assert run.status == Status.SUCCESS
    assert sorted(calls[5:]) == [calls[1], calls[3]]


def test_a_parent_gets_the_new_result_of_a_cancelled_child_after_resuming_it(child):
    @workflow
    def parent():
        runs = [child.using(id=f"child-{number}").enqueue() for number in range(3)]
        for run in runs:
            run.cancel()
        with suppress(ChildCancelled):
            wait_first(*runs).result()
        step(name="resume")(lambda: control.resume("child-2"))()
        return runs[2].result()

    run = parent.enqueue()
    drain()
    send("child-2", 7, "go")
    drain()
    assert run.result(timeout=0) == 7


def test_wait_first_returns_runs_in_the_order_they_finished(child):
    @workflow
    def parent():
        return [wait_first(*ids).id for ids in ("abc", "ab", "ad", "a")]

    for name in "dcba":
        send(child.using(id=name).enqueue(), name, "go")
        drain()
    run = parent.enqueue()
    drain()
    assert run.result(timeout=0) == ["c", "b", "d", "a"]
