"""What is due by the clock: delayed and woken runs join the line, each at its time, the earliest first."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.contrib.postgres.functions import TransactionNow

from django_durable import Status
from django_durable.maintenance.due_runs import DelayedRuns
from django_durable.models import WorkflowStatus
from django_durable.worker.maintenance_timer import LONGEST_SLEEP, MaintenanceTimer
from django_durable.worker.when_to_poll import LONGEST
from tests.factories import QueueFactory, WorkflowFactory
from tests.mutants import in_sql
from tests.still_clock import StillClock
from tests.testapp.workflows import echo


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    """For the timer no time passes: neither here, nor in the database while a transaction lasts."""
    in_sql("select_next_due_times", "statement_timestamp()", "transaction_timestamp()")(monkeypatch)
    return StillClock(monkeypatch, "worker.maintenance_timer")


def delayed(seconds: float, **more: object) -> WorkflowStatus:
    due = TransactionNow() + timedelta(seconds=seconds)
    row: WorkflowStatus = WorkflowFactory.create(status=Status.DELAYED, delay_until=due, **more)
    return row


@pytest.fixture
def delayed_runs(db: None) -> DelayedRuns:
    return DelayedRuns("default")


def in_line() -> list[str]:
    return list(
        WorkflowStatus.objects.filter(line__isnull=False).order_by("line").values_list("id", flat=True)
    )


def test_those_whose_time_has_come_stand_in_line_in_the_order_of_their_times(delayed_runs):
    late, early = delayed(-1), delayed(-2)
    later = delayed(60)
    assert delayed_runs.run_once().queues == {"default": 2}
    assert in_line() == [early.id, late.id]
    later.refresh_from_db()
    assert (later.status, later.line) == (Status.DELAYED, None)


def test_one_that_had_a_place_gets_it_back(delayed_runs):
    first = echo.enqueue(1)
    returned = delayed(-1, seq=first.record.seq - 1)
    delayed_runs.run_once()
    assert in_line() == [returned.id, first.id]


def test_what_it_writes_is_what_an_enqueue_writes(delayed_runs):
    run = delayed(-1)
    delayed_runs.run_once()
    enqueued = echo.enqueue(1).record
    run.refresh_from_db()
    for mark in ("status", "delay_until", "claim_token", "executor_id", "claim_seq"):
        assert getattr(run, mark) == getattr(enqueued, mark)
    assert run.seq == run.line == run.group_line
    assert run.enqueued_xid == enqueued.enqueued_xid


def test_a_batch_takes_the_earliest_and_leaves_the_rest_to_the_next(db):
    runs = [delayed(-10 + number) for number in range(5)]
    delayed_runs = DelayedRuns("default", batch=2)
    delayed_runs.run_once()
    assert in_line() == [run.id for run in runs[:2]]
    delayed_runs.run_once()
    assert in_line() == [run.id for run in runs[:4]]


def test_one_that_a_peer_is_at_is_left_to_it(transactional_db):
    from tests.race import Side

    held, free = delayed(-2), delayed(-1)
    peer = Side()
    try:
        peer.begin()
        peer.do(WorkflowStatus.objects.select_for_update().get, pk=held.pk)
        DelayedRuns("default").run_once()
        assert in_line() == [free.id]
        maintenance_timer = MaintenanceTimer("default")
        assert (
            0 < maintenance_timer.tick() < LONGEST_SLEEP
        )  # overdue, and not to be had: neither spin nor oversleep
    finally:
        peer.close()


def test_the_timekeeper_rests_until_the_next_is_due_and_no_longer_than_a_second(db):
    maintenance_timer = MaintenanceTimer("default")
    assert maintenance_timer.tick() == LONGEST_SLEEP
    delayed(3600)
    assert maintenance_timer.tick() == LONGEST_SLEEP
    delayed(0.5)
    assert 0 < maintenance_timer.tick() <= 0.5


def test_the_timekeeper_looks_again_at_once_after_it_did_something(db):
    woken = []
    maintenance_timer = MaintenanceTimer("default")
    maintenance_timer.on_work = lambda: woken.append(1)
    run = delayed(-1)
    assert maintenance_timer.tick() == 0
    assert in_line() == [run.id]
    assert woken == [1]
    assert maintenance_timer.tick() == LONGEST_SLEEP


def test_the_timekeeper_wakes_those_that_go_back_in_line(db):
    QueueFactory.create(name="light", waiting_holds_slot=False)
    past = TransactionNow() - timedelta(seconds=1)
    waiting = {"status": Status.WAITING, "queue": "light", "claim_seq": None}
    run = WorkflowFactory.create(**waiting, wake_at=past, seq=7)
    WorkflowFactory.create(**waiting, wake_at=TransactionNow() + timedelta(seconds=9))
    maintenance_timer = MaintenanceTimer("default", is_listening=lambda: True)
    assert maintenance_timer.tick() == 0
    assert in_line() == [run.id]
    assert maintenance_timer.tick() == 9


def test_the_first_notice_makes_the_timekeeper_look_at_once_and_later_ones_wait_if_it_was_in_vain(
    db, django_assert_num_queries
):
    wakes = []
    maintenance_timer = MaintenanceTimer("default")
    maintenance_timer.wake = lambda: wakes.append(1)
    maintenance_timer.tick()
    maintenance_timer.notice()
    assert wakes == [1]
    assert maintenance_timer.tick() == LONGEST_SLEEP  # it looked
    maintenance_timer._notice_backoff.between = lambda low, high: high
    maintenance_timer.notice()
    with django_assert_num_queries(0):
        assert 0 < maintenance_timer.tick() <= LONGEST
    delayed(0.5)
    assert 0 < maintenance_timer.tick() <= 0.5


def test_a_timekeeper_that_found_something_due_looks_at_the_next_notice_at_once(db):
    maintenance_timer = MaintenanceTimer("default")
    maintenance_timer._notice_backoff.between = lambda low, high: high
    for _ in range(5):
        maintenance_timer.notice()
        maintenance_timer.tick()
    delayed(-1)
    assert maintenance_timer.tick() == 0
    maintenance_timer.notice()
    assert maintenance_timer.tick() == LONGEST_SLEEP  # it looked


HALF = 0.5


class AtItsInstant:
    """A timekeeper that knows an instant, and whether a peer was there before it."""

    def __init__(self, clock: StillClock) -> None:
        self.clock = clock
        self.maintenance_timer = MaintenanceTimer("default")
        self.maintenance_timer._due_backoff.between = lambda low, high: high

    def comes_late(self) -> float:
        """Rest until what is due in half a second; by how many hundredths of one it comes later than that."""
        rest = self.maintenance_timer.tick()
        self.clock.now += rest
        return round((rest - HALF) * 100)


def test_who_comes_to_an_instant_in_vain_comes_later_to_the_next_until_it_finds_something(db, clock):
    keeper = AtItsInstant(clock)
    late = []
    for _ in range(6):
        run = delayed(HALF)
        late.append(keeper.comes_late())
        run.delete()  # a peer was there
        assert keeper.maintenance_timer.tick() == LONGEST_SLEEP
    assert late == [0, 2, 4, 8, 16, 25]
    delayed(-1)
    assert keeper.maintenance_timer.tick() == 0
    delayed(HALF)
    assert keeper.comes_late() == 0


def test_who_is_woken_before_an_instant_did_not_come_in_vain(db, clock):
    keeper = AtItsInstant(clock)
    delayed(HALF)
    for _ in range(3):
        assert round(keeper.maintenance_timer.tick(), 1) == HALF


def test_a_timekeeper_at_rest_loses_no_punctuality(db, clock):
    keeper = AtItsInstant(clock)
    for _ in range(3):
        clock.now += keeper.maintenance_timer.tick()
    delayed(HALF)
    assert keeper.comes_late() == 0
