"""How quickly workers pick up runs and how often they poll, measured on a clock that stands still."""

import random

import pytest

from django_durable.models import Queue
from django_durable.worker.services.timing import LISTENING_INTERVAL, MAX_PAUSE, SOON
from tests.factories import QueueFactory
from tests.support.still_clock import StillClock
from tests.support.still_poller import ready
from tests.system.races.stage import held
from tests.worker.fleet import MODULES, Fleet

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    monkeypatch.setattr("django_durable.worker.services.timing.random", random.Random(2))
    return StillClock(monkeypatch, *MODULES)


def test_an_idle_worker_polls_all_its_queues_together_once_per_interval(clock):
    QueueFactory.create_batch(3)
    fleet = Fleet(clock)
    fleet.run_for(10 * LISTENING_INTERVAL)
    assert 9 <= fleet.polls <= 11


@pytest.mark.parametrize("size", [1, 2])
def test_an_occasional_enqueue_causes_one_claim_per_worker_and_no_polls(clock, size):
    fleet = Fleet(clock, size)
    fleet.pick_up(1.0)
    fleet.polls = fleet.claims = 0
    assert [fleet.pick_up(1.0) for _ in range(5)] == [0.0] * 5
    assert (fleet.claims, fleet.polls) == (5 * size, 0)


def test_extra_polls_quickly_find_runs_whose_notifications_were_dropped_during_a_burst(clock):
    fleet = Fleet(clock)
    for _ in range(5):
        fleet.pick_up(0.03, in_burst=True)
        assert max(fleet.pick_up(0.04, notify=False) for _ in range(2)) < 0.04


@pytest.mark.parametrize("queue", ["default", None])
def test_notifications_that_yield_no_work_cause_few_queries_and_barely_delay_the_next_run(clock, queue):
    fleet = Fleet(clock)
    for _ in range(200):
        fleet.notify(queue)
        fleet.run_for(0.001)
    assert fleet.polls + fleet.claims < 20
    assert fleet.pick_up(1.0) <= SOON
    assert fleet.pick_up(1.0) == 0.0


def test_one_spurious_notification_barely_delays_the_next_run(clock):
    fleet = Fleet(clock)
    for _ in range(10):
        fleet.run_for(1.0)
        fleet.notify()
    fleet.run_for(0.001)
    assert fleet.pick_up(1.0) <= SOON


def test_a_queue_at_its_limit_is_not_polled_again_and_again(clock):
    Queue.objects.set("default", rate_limit=1, rate_period=3600)
    fleet = Fleet(clock)
    ready(1)
    fleet.pick_up(LISTENING_INTERVAL / 2)
    assert fleet.polls <= 1


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("queue", ["default", None])
def test_an_extra_poll_finds_a_run_whose_row_was_locked_when_the_worker_was_notified(clock, queue):
    fleet = Fleet(clock)
    fleet.pick_up(1.0)
    fleet.starts.clear()
    ready(1)
    with held("SELECT FROM durable_workflow_status FOR UPDATE"):
        fleet.notify(queue)
        fleet.run_for(0.1)
    assert not fleet.starts
    fleet.run_for(MAX_PAUSE)
    assert fleet.starts


def test_runs_enqueued_one_after_another_in_a_burst_each_start_within_milliseconds(clock):
    fleet = Fleet(clock)
    fleet.pick_up(0.002, in_burst=True)
    waits = []
    for _ in range(30):
        sent_at = clock.now
        ready(1)
        while fleet.starts[-1] < sent_at:
            fleet.run_for(0.001)
        waits.append(fleet.starts[-1] - sent_at)
        fleet.run_for(0.002)
    assert max(waits[5:]) < 0.004
    assert fleet.polls < 3 * len(waits)
