"""Queues that share a limit key get its capacity by priority, and alternate at equal priority."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import control
from django_durable.claims.claimer import Claimer
from django_durable.claims.rivals import MAX_IDLE, PERIOD
from django_durable.models import Executor, Limit, Queue
from tests.benchmarks.pinned import end
from tests.factories import ExecutorFactory
from tests.support.still_clock import StillClock
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture(autouse=True)
def clock(monkeypatch):
    return StillClock(monkeypatch, "claims.rivals")


@pytest.fixture(params=["never", "always"])
def work(request, settings):
    """A function that lets a queue's worker claim and end runs, and returns their number."""
    settings.DURABLE = {"CURSORS": request.param}
    Limit.objects.set("partner", max_running=1)
    claimers = {}
    for queue in ("bulk", "other"):
        Queue.objects.set(queue)
        claimers[queue] = Claimer(ExecutorFactory.create(queues=[queue]).id, "default")

    def work(queue):
        runs = claimers[queue].claim(queue, 5).runs
        end([run.id for run in runs])
        return len(runs)

    enqueue("bulk", 30)
    assert work("bulk") == 1
    return work


def enqueue(queue, count=1, limit_key="partner", **options):
    echo.using(queue=queue, limit_key=limit_key, **options).enqueue_many([((), {})] * count)


@pytest.mark.parametrize("partition", [None, "customer"])
def test_a_shared_limit_goes_first_to_the_queue_whose_runs_have_the_higher_priority(work, partition):
    enqueue("other", 3, priority=1, partition_key=partition)
    assert [(work("bulk"), work("other")) for _ in range(4)] == [(0, 1)] * 3 + [(1, 0)]


def test_a_lower_priority_run_in_another_queue_waits_for_a_shared_limit(work):
    enqueue("other", priority=-1)
    assert [(work("bulk"), work("other")) for _ in range(3)] == [(1, 0)] * 3


def test_queues_of_equal_priority_alternate_on_a_shared_limit(work):
    enqueue("other", 30)
    assert [(work(queue), work(queue)) for queue in ("bulk", "other") * 3] == [(1, 0)] * 6


@pytest.mark.parametrize("priority", [0, 1])
def test_a_queue_keeps_its_share_of_a_limit_as_long_as_its_worker_keeps_claiming(work, clock, priority):
    enqueue("other", 10, priority=priority)
    for _ in range(10):
        if not priority:
            assert work("bulk") == 1
        assert (work("bulk"), work("other")) == (0, 1)
        clock.now += MAX_IDLE / 5


def test_a_shared_limit_is_reserved_for_a_higher_priority_run_far_back_in_another_queue(work):
    enqueue("other", 50, limit_key="unrelated", priority=1)
    enqueue("other", priority=1)
    assert work("bulk") == 0


def test_a_lower_priority_queue_uses_the_remaining_capacity_of_a_shared_limit(work):
    Limit.objects.set("partner", max_running=3)
    enqueue("other", priority=1)
    assert work("bulk") == 2


@pytest.mark.parametrize(
    "change",
    [
        lambda: control.pause("other"),
        lambda: Executor.objects.filter(queues=["other"]).update(lease_expires_at="2020-01-01T00:00Z"),
        lambda: Executor.objects.filter(queues=["other"]).update(app_version="2"),
    ],
    ids=["paused", "no worker", "another version"],
)
def test_a_shared_limit_is_not_reserved_for_a_higher_priority_run_that_cannot_start(work, change):
    enqueue("other", priority=1, app_version="1")
    change()
    assert work("bulk") == 1


def test_a_shared_limit_is_reserved_only_briefly_for_a_queue_whose_worker_is_busy(work, clock):
    enqueue("other", priority=1)
    began = clock.now
    while not work("bulk"):
        clock.now += 0.2
        assert clock.now < began + MAX_IDLE + 0.3
    assert work("bulk") == 1
    clock.now += PERIOD
    assert work("bulk") == 0


def test_competing_queues_add_no_round_trip_to_a_claim(work):
    def count_round_trips():
        with CaptureQueriesContext(connection) as queries:
            assert work("bulk") == 1
        return len(queries)

    Queue.objects.filter(name="other").delete()
    Queue.objects.filter(name="default").delete()
    alone = count_round_trips()
    Queue.objects.set("other")
    enqueue("other", priority=-1)
    assert count_round_trips() == alone
