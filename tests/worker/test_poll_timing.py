"""How quickly workers pick up runs and how often they poll, measured on a clock that stands still."""

from __future__ import annotations

import random
from statistics import mean

import pytest
from django.db import connection

from django_durable.models import Queue
from django_durable.worker.services.timing import FOLLOW_UP, LISTENING_INTERVAL, SLOWEST, SOON
from tests.factories import QueueFactory
from tests.faults import CLAIMS, fault
from tests.races.stage import held, statement_names
from tests.still_clock import StillClock
from tests.worker.test_poller import POLLING, Watch, ready

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    monkeypatch.setattr("django_durable.worker.services.timing.random", random.Random(1))
    monkeypatch.setattr("django_durable.worker.services.poller.random", random.Random(2))
    return StillClock(monkeypatch, *POLLING)


class Fleet:
    """Idle workers that listen for notifications. Their runs end as soon as they are claimed."""

    def __init__(self, clock: StillClock, size: int = 1) -> None:
        self.clock = clock
        self.due = {Watch(slots=5, is_listening=lambda: True): clock.now for _ in range(size)}
        for worker in self.due:
            worker.poller.backoff.workers = size
        self.starts: list[float] = []
        self.polls = 0
        self.run_for(1.0)
        self.polls = 0

    def notify(self) -> None:
        for worker in self.due:
            worker.poller.notify()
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
        return execute(text, *rest)


def test_an_idle_worker_polls_all_its_queues_together_once_per_interval(clock):
    QueueFactory.create_batch(3)
    fleet = Fleet(clock)
    fleet.run_for(10 * LISTENING_INTERVAL)
    assert 9 <= fleet.polls <= 11


def test_a_single_worker_starts_each_run_of_a_trickle_at_once(clock):
    fleet = Fleet(clock)
    assert [fleet.pick_up(1.0) for _ in range(5)] == [0.0] * 5
    assert fleet.polls <= 5 * 5


@pytest.mark.parametrize(("pause", "most_polls"), [(1.0, 20), (0.2, 16)])
def test_a_fleet_starts_the_runs_of_a_trickle_promptly_with_few_polls(clock, pause, most_polls):
    fleet = Fleet(clock, 16)
    for _ in range(6):
        fleet.pick_up(pause)
    fleet.polls = 0
    assert mean(fleet.pick_up(pause) for _ in range(10)) < SOON
    assert fleet.polls <= 10 * most_polls


def test_runs_whose_notifications_were_dropped_are_found_by_follow_up_polls(clock):
    fleet = Fleet(clock)
    fleet.pick_up(0.05)
    assert max(fleet.pick_up(0.05, notify=False) for _ in range(10)) < 0.05


def test_notifications_about_other_work_cause_few_polls_and_a_short_delay(clock):
    fleet = Fleet(clock)
    for _ in range(200):
        fleet.notify()
        fleet.run_for(0.01)
    assert fleet.polls < 30
    assert fleet.pick_up(1.0) <= FOLLOW_UP
    assert fleet.pick_up(1.0) == 0.0


def test_a_queue_at_its_limit_is_not_polled_again_and_again(clock):
    Queue.objects.set("default", rate_limit=1, rate_period=3600)
    fleet = Fleet(clock)
    ready(1)
    fleet.pick_up(LISTENING_INTERVAL / 2)
    assert fleet.polls <= 1


@pytest.mark.django_db(transaction=True)
def test_a_run_that_was_locked_at_its_notification_is_found_by_one_extra_poll(clock):
    fleet = Fleet(clock)
    fleet.notify()
    fleet.run_for(1.0)
    ready(1)
    with held("SELECT FROM durable_workflow_status FOR UPDATE"):
        fleet.notify()
        fleet.run_for(0.1)
    assert not fleet.starts
    fleet.run_for(FOLLOW_UP)
    assert fleet.starts


def test_conflicts_slow_the_polls_down_to_a_limit_and_they_recover_afterwards(clock):
    ready(1)
    watch, pauses = Watch(slots=2), []
    with fault("40001", times=12, condition=CLAIMS):
        for _ in range(80):
            pauses.append(watch.tick())
            clock.now += pauses[-1] + 1e-9
    assert pauses[:12] == sorted(pauses[:12], key=round)
    assert max(pauses) == pytest.approx(SLOWEST, rel=0.05)
    assert pauses[-1] == pytest.approx(1.0, rel=0.06)
