"""How quickly workers pick up runs and how often they poll, measured on a clock that stands still."""

from __future__ import annotations

import random

import pytest
from django.db import connection

from django_durable.models import Queue
from django_durable.worker.services.timing import LISTENING_INTERVAL, MAX_PAUSE, SOON
from tests.factories import QueueFactory
from tests.races.stage import held, statement_names
from tests.support.still_clock import StillClock
from tests.worker.test_poller import POLLING, Watch, ready

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    monkeypatch.setattr("django_durable.core.retry.chance", random.Random(1).random)
    monkeypatch.setattr("django_durable.worker.services.timing.random", random.Random(2))
    return StillClock(monkeypatch, *POLLING)


class Fleet:
    """Idle workers that listen for notifications. Their runs end as soon as they are claimed."""

    def __init__(self, clock: StillClock, size: int = 1) -> None:
        self.clock = clock
        self.due = {Watch(slots=5, listens=True): clock.now for _ in range(size)}
        self.starts: list[float] = []
        self.polls = self.claims = 0
        self.run_for(1.0)
        self.polls = self.claims = 0

    def notify(self, queue: str | None = "default") -> None:
        for worker in self.due:
            worker.poller.notify(queue)
            self.due[worker] = self.clock.now

    def run_for(self, seconds: float) -> None:
        end = self.clock.now + seconds
        with connection.execute_wrapper(self._count):
            while self.due[worker := min(self.due, key=self.due.get)] < end:
                self.clock.now = self.due[worker]
                self.due[worker] += worker.tick() + 1e-9
                for run in worker.pool.owned:
                    self.starts.append(self.clock.now)
                    worker.pool.end(run)
        self.clock.now = end

    def pick_up(self, within: float, *, notify: bool = True) -> float:
        """Enqueue a run, let time pass, and return how long the run has waited."""
        enqueued_at = self.clock.now
        ready(1)
        if notify:
            self.notify()
        self.run_for(within)
        assert self.starts[-1] >= enqueued_at
        return self.starts[-1] - enqueued_at

    def _count(self, execute, text, *rest):
        self.polls += "select_queue_work" in statement_names(text)
        self.claims += "update_claimed_from_front" in statement_names(text)
        return execute(text, *rest)


def test_an_idle_worker_polls_all_its_queues_together_once_per_interval(clock):
    QueueFactory.create_batch(3)
    fleet = Fleet(clock)
    fleet.run_for(10 * LISTENING_INTERVAL)
    assert 9 <= fleet.polls <= 11


@pytest.mark.parametrize("size", [1, 16])
def test_an_occasional_enqueue_causes_one_claim_per_worker_and_no_polls(clock, size):
    fleet = Fleet(clock, size)
    fleet.pick_up(1.0)
    fleet.polls = fleet.claims = 0
    assert [fleet.pick_up(1.0) for _ in range(5)] == [0.0] * 5
    assert (fleet.claims, fleet.polls) == (5 * size, 0)


def test_another_worker_starts_new_runs_without_delay_after_the_busiest_worker_dies(clock):
    fleet = Fleet(clock, 3)
    while fleet.due:
        assert [fleet.pick_up(0.5) for _ in range(5)] == [0.0] * 5
        del fleet.due[next(iter(fleet.due))]


def test_extra_polls_quickly_find_runs_whose_notifications_were_dropped_during_a_burst(clock):
    fleet = Fleet(clock)
    for worker in fleet.due:
        worker.listener.is_in_burst = True
    fleet.pick_up(0.05)
    assert max(fleet.pick_up(0.05, notify=False) for _ in range(10)) < 0.05


@pytest.mark.parametrize("queue", ["default", None])
def test_notifications_that_yield_no_work_cause_few_queries_and_barely_delay_the_next_run(clock, queue):
    fleet = Fleet(clock)
    for _ in range(200):
        fleet.notify(queue)
        fleet.run_for(0.01)
    assert fleet.polls + fleet.claims < 20
    assert fleet.pick_up(1.0) <= MAX_PAUSE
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
    (worker,) = fleet.due
    worker.listener.is_in_burst = True
    worker.poller.wake = lambda: fleet.due.update({worker: clock.now})
    fleet.pick_up(0.002)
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
