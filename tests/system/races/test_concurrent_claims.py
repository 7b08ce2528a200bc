"""Concurrent claims never take the same run or exceed a limit."""

import threading
from contextlib import contextmanager

import pytest

from django_durable import Status
from django_durable.claims.claimer import Claimer
from django_durable.models import Queue, WorkflowStatus
from django_durable.signals import transition
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory
from tests.system.races.executions import USING, claim, claim_the_head
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@contextmanager
def claim_held_open(race, queue="default", slots=1):
    """A claim of another connection that took its rows and has not committed yet."""
    taken, let_go = threading.Event(), threading.Event()
    side = race.side()

    def wait(run, verb, **_):
        if threading.current_thread() is thread:
            taken.set()
            assert let_go.wait(30)

    thread = side.do(threading.current_thread)
    transition.connect(wait)
    future = side.start(claim, queue, slots)
    try:
        assert taken.wait(30), future.exception(0)
        yield future
    finally:
        let_go.set()
        transition.disconnect(wait)
        future.result(30)


def ids(runs):
    return [run.id for run in runs]


LIMITS = [{}, {"fair": True}, {"worker_concurrency": 9}]


@pytest.mark.parametrize("limits", LIMITS, ids=str)
def test_a_claim_skips_rows_locked_by_another_claim(race, limits):
    QueueFactory(name="q", **limits)
    handles = echo.using(queue="q").enqueue_many([((n,), {}) for n in range(4)])
    with claim_held_open(race, "q", slots=2) as first:
        second = claim("q", slots=4)
    assert sorted(ids(first.result()) + ids(second)) == sorted(handle.id for handle in handles)
    assert not set(ids(first.result())) & set(ids(second))


def test_only_one_of_two_claims_gets_the_last_row(race):
    echo.enqueue()
    with race.holding(claim_the_head) as first:
        second = race.side().do(claim_the_head)
    assert (len(first), len(second)) == (1, 0)


def test_a_rolled_back_claim_leaves_its_rows_to_the_next_claim(race):
    run = echo.enqueue()
    with race.holding(claim_the_head, commits=False):
        assert race.side().do(claim_the_head) == []
    assert ids(claim_the_head()) == [run.id]
    assert run.record.claims == 1


@pytest.mark.parametrize(
    "limits",
    [{"concurrency": 2}, {"partition_concurrency": 2}, {"rate_limit": 2, "rate_period": "01:00"}],
    ids=str,
)
def test_only_one_claim_at_a_time_checks_the_limits_of_a_queue(race, limits):
    QueueFactory(name="q", **limits)
    echo.using(queue="q", partition_key="p").enqueue_many([((n,), {}) for n in range(6)])
    with claim_held_open(race, "q", slots=1) as first:
        assert race.side().do(claim, "q", 5) == []  # a peer is at work: nobody counts beside it
    second = claim("q", slots=5)
    assert (len(first.result()), len(second)) == (1, 1)
    assert WorkflowStatus.objects.filter(status=Status.PENDING).count() == 2


def test_concurrent_claims_on_two_queues_do_not_exceed_the_limit_of_a_shared_limit_key(race):
    LimitFactory(key="stripe", max_running=2)
    for name in ("a", "b"):
        QueueFactory(name=name)
        echo.using(queue=name, limit_key="stripe").enqueue_many([((n,), {}) for n in range(3)])
    free = echo.using(queue="b").enqueue()
    with claim_held_open(race, "a", slots=1) as first:
        peer = Claimer(ExecutorFactory.create().id, USING)
        taken = [
            peer.claim("b", 5).runs for _ in range(2)
        ]  # a key is held elsewhere: the next looks behind it
        assert [run.id for runs in taken for run in runs] == [free.id]
    second = claim("b", slots=5)
    assert (len(first.result()), len(second)) == (1, 1)
    assert claim("a") == []


def test_concurrent_claims_take_each_run_exactly_once(race):
    handles = echo.enqueue_many([((n,), {}) for n in range(300)])
    gate = threading.Barrier(6)

    def drain():
        gate.wait(30)
        taken = []
        while runs := claim(slots=7):
            taken += ids(runs)
        return taken

    taken = [run for side in race.at_once([drain] * 6) for run in side]
    assert sorted(taken) == sorted(handle.id for handle in handles)


def test_pausing_a_queue_stops_claims_only_after_the_transaction_commits(race):
    echo.enqueue_many([((), {})] * 2)
    with race.holding(Queue.objects.filter(name="default").pause):
        assert len(race.side().do(claim, slots=1)) == 1
    assert claim() == []
