"""A cancelled or timed-out run counts against limits until its code has stopped."""

import pytest
from django.db.models.functions import Now

from django_durable import Status, control, recv, workflow
from django_durable.claims.claimer import Claimer
from django_durable.core.run import NoLongerOwned
from django_durable.models import Executor, Limit, Queue, WorkflowStatus
from django_durable.runs.writes import Ending
from django_durable.worker.maintenance.recovery import Recovery, delete_executor
from django_durable.worker.maintenance.retention import Pruner
from tests.factories import ExecutorFactory, QueueFactory
from tests.support.worker_jobs import claim_ready, enforce_deadlines, free_slot, queue_delayed, submit
from tests.support.writers import StandaloneWriter
from tests.testapp.workflows import echo

LIMITS = {
    "concurrency": {"concurrency": 1},
    "fair": {"concurrency": 1, "fair": True},
    "worker_concurrency": {"worker_concurrency": 1},
    "partition_concurrency": {"partition_concurrency": 1},
    "partition_worker_concurrency": {"partition_worker_concurrency": 1},
    "limit_key": {},
}


def time_out(run):
    WorkflowStatus.objects.filter(pk=run.id).update(deadline=Now())
    assert enforce_deadlines() == (run.id,)


ENDS = {"cancelled": lambda run: control.cancel(run.id), "late": time_out}


@pytest.fixture
def claim(db):
    claimer = Claimer(ExecutorFactory.create().id, "default")
    return lambda queue="default": claimer.claim(queue, 5).runs


@pytest.fixture(params=ENDS.values(), ids=ENDS)
def end(request):
    return request.param


@pytest.mark.parametrize("limit", LIMITS)
def test_a_cancelled_run_counts_toward_limits_until_its_code_stops(claim, end, limit):
    Queue.objects.update(**LIMITS[limit])
    Limit.objects.set("k", max_running=1)
    keys = {"limit_key": "k"} if limit == "limit_key" else {"partition_key": "p"}
    first, second = echo.using(**keys).enqueue_many([((1,), {}), ((2,), {})])
    (run,) = claim()
    assert run.id == first.id
    end(first)
    assert (first.status, claim()) == (Status.CANCELLED, [])
    free_slot(run.fence)
    assert [run.id for run in claim()] == [second.id]


@pytest.fixture
def cancelled(claim, end):
    """A run whose body works on, in a queue that has room for one."""
    Queue.objects.update(concurrency=1)
    handle = echo.enqueue(1)
    (run,) = claim()
    end(handle)
    return run


def test_a_cancelled_run_stops_counting_toward_limits_when_its_worker_dies(cancelled, claim):
    echo.enqueue(2)
    Executor.objects.update(lease_expires_at=Now())
    assert len(Recovery("default", 30.0).run_once().executors) == 1
    assert len(claim()) == 1


def test_a_worker_row_is_kept_while_its_cancelled_run_is_still_executing(cancelled):
    assert not delete_executor(cancelled.executor, "default")
    free_slot(cancelled.fence)
    assert delete_executor(cancelled.executor, "default")


def test_a_cancelled_run_that_is_resumed_is_not_claimed_until_its_code_has_stopped(cancelled, claim):
    control.resume(cancelled.id)
    assert queue_delayed().total() == 0
    assert claim() == []
    free_slot(cancelled.fence)
    assert queue_delayed() == {"default": 1}
    (again,) = claim()
    assert (again.id, again.token != cancelled.token) == (cancelled.id, True)


def test_a_run_resumed_in_another_queue_counts_toward_the_limit_of_that_queue(cancelled, claim):
    QueueFactory.create(name="other", concurrency=1)
    echo.using(queue="other").enqueue(2)
    echo.enqueue(3)
    control.resume(cancelled.id, queue="other")
    assert claim("other") == []
    assert len(claim()) == 1


def test_a_run_cancelled_twice_counts_toward_limits_until_its_code_stops(cancelled, claim):
    control.resume(cancelled.id)
    control.cancel(cancelled.id)
    echo.enqueue(2)
    assert claim() == []
    free_slot(cancelled.fence)
    assert len(claim()) == 1


def test_a_cancelled_run_is_not_pruned_before_its_code_stops(cancelled):
    pruner = Pruner("default", {"CANCELLED": 0.0})
    assert pruner.run_once().total == 0
    free_slot(cancelled.fence)
    assert pruner.run_once().total == 1


def test_freeing_the_slot_of_a_cancelled_run_with_the_wrong_claim_token_has_no_effect(cancelled, claim):
    echo.enqueue(2)
    free_slot(cancelled.fence._replace(token=ExecutorFactory.create().id))
    assert claim() == []


def test_the_slot_of_a_locked_cancelled_run_is_freed_after_the_lock_is_released(transactional_db):
    from tests.support.race import Side

    handle = echo.enqueue(1)
    (run,) = claim_ready(1)
    handle.cancel()
    other = Side()
    try:
        other.begin()
        other.do(WorkflowStatus.objects.select_for_update().get, pk=run.id)
        writer = StandaloneWriter("default")
        submit(writer, Ending(run.fence, NoLongerOwned()))
        writer.tick()
        assert writer.backlog == 1
        other.rollback()
        writer.finish()
        assert WorkflowStatus.objects.get().claim_seq is None
    finally:
        other.close()


def test_cancelling_a_waiting_run_frees_its_slot_immediately(db, drain):
    @workflow
    def waits() -> None:
        recv("never")

    Queue.objects.update(concurrency=1)
    waiting = waits.enqueue()
    drain()
    assert waiting.status == Status.WAITING
    waiting.cancel()
    following = echo.enqueue(1)
    drain()
    assert following.status == Status.SUCCESS
