"""Workers take turns to look for work, so that a job costs the same in a large fleet, and starts as soon."""

import random
from collections import Counter
from datetime import UTC, datetime, timedelta
from uuid import UUID

import pytest
from django.contrib.postgres.functions import TransactionNow
from django.db.models.functions import Now

from django_durable import Status
from django_durable.database import notifications
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.worker.services.timing import MAX_PAUSE, SOON
from tests.factories import ExecutorFactory, QueueFactory, WorkflowFactory
from tests.support.mutants import in_sql
from tests.support.still_clock import StillClock
from tests.support.still_poller import ready
from tests.worker.fleet import MODULES, Fleet

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]
LARGE = 32


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    rng = random.Random(1)
    create = ExecutorFactory.create
    monkeypatch.setattr(ExecutorFactory, "create", lambda: create(id=UUID(int=rng.getrandbits(128))))
    monkeypatch.setattr(notifications, "_numbers", rng)
    for module in ("team", "timing"):
        monkeypatch.setattr(f"django_durable.worker.services.{module}.random", rng)
    return StillClock(monkeypatch, *MODULES)


def occupy(fleet: Fleet, runs: int) -> None:
    """Start runs that don't end."""
    fleet.keeps_runs = True
    ready(runs)
    fleet.notify()
    fleet.run_for(1.0)
    fleet.keeps_runs = False


@pytest.mark.parametrize("size", [2, LARGE])
def test_two_workers_look_for_each_job_of_a_steady_stream(clock, size):
    fleet = Fleet(clock, size)
    assert {fleet.pick_up(0.1) for _ in range(40)} == {0.0}
    assert (fleet.claims, fleet.calls) == (2 * 40, 0)
    assert fleet.polls <= size


def test_the_jobs_of_a_stream_are_spread_over_the_workers(clock):
    fleet = Fleet(clock, 8)
    for _ in range(80):
        fleet.pick_up(0.07)
    assert max(Counter(fleet.starters).values()) < 80 / 2


def test_a_rare_job_costs_only_a_few_more_claims(clock):
    fleet = Fleet(clock, LARGE)
    fleet.pick_up(30.0)
    assert fleet.claims <= 8


def test_a_burst_starts_at_once_on_all_workers(clock):
    fleet = Fleet(clock, LARGE)
    began = clock.now
    occupy(fleet, 5 * LARGE)
    assert len(fleet.starts) == 5 * LARGE
    assert fleet.starts[-1] - began < 0.001


def test_a_burst_starts_although_its_notification_was_dropped(clock):
    fleet = Fleet(clock, LARGE)
    fleet.pick_up(0.01, in_burst=True)
    fleet.keeps_runs = True
    ready(4 * LARGE)
    fleet.run_for(0.1)
    assert len(fleet.starts) == 1 + 4 * LARGE


def test_a_queue_with_few_workers_is_served_at_once_beside_a_busy_one(clock):
    QueueFactory.create(name="rare")
    fleet = Fleet(clock, 1)
    fleet.due.clear()
    Executor.objects.all().delete()
    fleet.add(16, only=("default",))
    fleet.add(1, only=("rare",))
    for _ in range(10):
        fleet.pick_up(0.05, in_burst=True)
        assert fleet.pick_up(0.05, "rare") == 0.0


def test_a_dead_worker_delays_no_job(clock):
    fleet = Fleet(clock, 4)
    fleet.pick_up(1.0)
    del fleet.due[fleet.starters[-1]]
    assert {fleet.pick_up(0.1) for _ in range(30)} == {0.0}


@pytest.mark.parametrize("survivor", range(8))
def test_the_last_worker_steps_in_within_a_second_and_then_answers_at_once(clock, survivor):
    fleet = Fleet(clock, 8)
    fleet.due = dict([list(fleet.due.items())[survivor]])
    *others, longest = sorted(fleet.pick_up(1.5) for _ in range(8))
    assert longest <= 1.0
    assert set(others) == {0.0}


@pytest.mark.parametrize("survivor", range(3))
def test_a_stream_from_the_sql_functions_does_not_wait_for_dead_workers(clock, survivor):
    fleet = Fleet(clock, 3)
    fleet.due = dict([list(fleet.due.items())[survivor]])
    fleet.sends_calls = False
    for _ in range(5):
        ready(1)
        fleet.notify()
        fleet.run_for(0.1)
    assert len(fleet.starts) == 5


@pytest.mark.parametrize("how", ["stops", "stops listening", "loses its lease"])
def test_the_others_no_longer_count_on_a_worker_that(clock, how):
    fleet = Fleet(clock, 8)
    survivor, *others = fleet.due
    for worker in others:
        del fleet.due[worker]
        if how == "stops":
            worker.listener.team.leave()
        elif how == "stops listening":
            worker.listener.is_listening = False
        else:
            Executor.objects.filter(pk=worker.lease.executor).update(lease_expires_at=Now() - timedelta(1))
        worker.listener.team.tick()
    survivor.listener.team.tick()
    assert {fleet.pick_up(0.1) for _ in range(10)} == {0.0}


@pytest.mark.parametrize("slots", [1, 5])
def test_the_last_free_slot_of_a_fleet_is_found_at_once_and_then_without_calls(clock, slots):
    fleet = Fleet(clock, 16, slots)
    occupy(fleet, 16 * slots - 1)
    assert fleet.pick_up(0.1) == 0.0
    (free,) = [worker for worker in fleet.due if worker.poller.has_capacity]
    for worker in fleet.due:
        worker.poller.notifier.call = lambda queue, workers: None
    assert {fleet.pick_up(0.1) for _ in range(20)} == {0.0}
    assert set(fleet.starters[-20:]) == {free}


def test_a_job_that_finds_every_slot_taken_starts_when_any_is_freed(clock):
    fleet = Fleet(clock, 16, 1)
    for _ in range(16):
        occupy(fleet, 1)
    for worker in list(fleet.due)[:5]:
        occupy(fleet, 1)
        fleet.keeps_runs = True
        worker.pool.end(worker.pool.owned[0])
        fleet.run_for(0.001)
        assert not WorkflowStatus.objects.filter(status=Status.ENQUEUED).exists()


@pytest.mark.parametrize("limit", ["worker_concurrency", "partition_worker_concurrency"])
def test_a_worker_at_a_limit_of_its_own_calls_others(clock, limit):
    Queue.objects.set("default", **{limit: 1})
    fleet = Fleet(clock, 16)
    fleet.keeps_runs = True
    assert {fleet.pick_up(0.1) for _ in range(16)} == {0.0}


@pytest.fixture
def _still_database(monkeypatch):
    for statement in ("select_queue_work", "update_claimed_woken"):
        in_sql(statement, "statement_timestamp()", "transaction_timestamp()")(monkeypatch)


@pytest.mark.usefixtures("_still_database")
@pytest.mark.parametrize("size", [2, 8])
@pytest.mark.parametrize("is_first", [True, False])
def test_a_full_worker_calls_others_to_a_run_whose_wake_time_only_it_knows(clock, size, is_first):
    fleet = Fleet(clock, size, slots=1)
    occupy(fleet, 1)
    (full,) = fleet.starters
    state = full.poller.timing.queues["default"]
    state.role = state.role._replace(is_first=is_first)
    wake_at = TransactionNow() + timedelta(seconds=0.5)
    WorkflowFactory.create(status=Status.WAITING, wake_at=wake_at, input="", started_at=Now())
    due = clock.now + 0.5
    full.poller.run_suspended("default", datetime.fromtimestamp(due - full.poller.timing._clock_offset, UTC))
    fleet.moves_wake_times = True
    fleet.run_for(1.0)
    assert abs(fleet.starts[1] - due) <= MAX_PAUSE + SOON


@pytest.mark.usefixtures("_still_database")
def test_few_workers_poll_for_each_run_that_wakes(clock):
    fleet = Fleet(clock, LARGE)
    wake_times = [clock.now + number / 10 for number in range(1, 41)]
    for instant in wake_times:
        wake_at = TransactionNow() + timedelta(seconds=instant - clock.now)
        WorkflowFactory.create(status=Status.WAITING, wake_at=wake_at, input="", started_at=Now())
    fleet.moves_wake_times = True
    fleet.notify(None, LARGE)
    fleet.run_for(1.05)
    fleet.polls = 0
    fleet.run_for(3.0)
    assert max(start - due for start, due in zip(fleet.starts, wake_times, strict=True)) <= SOON
    assert fleet.polls < 30 * 4
