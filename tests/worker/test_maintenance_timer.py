"""When a worker looks for delayed and woken runs that are due."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.contrib.postgres.functions import TransactionNow

from django_durable import Status
from django_durable.models import WorkflowStatus
from django_durable.worker.services.maintenance import LONGEST_SLEEP, MaintenanceTimer
from django_durable.worker.services.timing import LONGEST_BACKOFF
from tests.factories import QueueFactory, WorkflowFactory
from tests.mutants import in_sql
from tests.still_clock import StillClock

HALF = 0.5


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    """For the timer no time passes: neither here, nor in the database while a transaction lasts."""
    in_sql("select_next_due_times", "statement_timestamp()", "transaction_timestamp()")(monkeypatch)
    return StillClock(monkeypatch, "worker.services.maintenance")


def delayed(seconds: float, **more: object) -> WorkflowStatus:
    due = TransactionNow() + timedelta(seconds=seconds)
    row: WorkflowStatus = WorkflowFactory.create(status=Status.DELAYED, delay_until=due, **more)
    return row


def in_line() -> list[str]:
    return list(
        WorkflowStatus.objects.filter(line__isnull=False).order_by("line").values_list("id", flat=True)
    )


def test_the_timer_sleeps_until_the_next_run_is_due_and_at_most_a_second(db):
    maintenance_timer = MaintenanceTimer("default")
    assert maintenance_timer.tick() == LONGEST_SLEEP
    delayed(3600)
    assert maintenance_timer.tick() == LONGEST_SLEEP
    delayed(0.5)
    assert 0 < maintenance_timer.tick() <= 0.5


def test_the_timer_polls_again_at_once_after_it_queued_a_run(db):
    woken = []
    maintenance_timer = MaintenanceTimer("default")
    maintenance_timer.on_work = lambda: woken.append(1)
    run = delayed(-1)
    assert maintenance_timer.tick() == 0
    assert in_line() == [run.id]
    assert woken == [1]
    assert maintenance_timer.tick() == LONGEST_SLEEP


def test_the_timer_requeues_woken_runs_that_hold_no_place(db):
    QueueFactory.create(name="light", waiting_holds_slot=False)
    past = TransactionNow() - timedelta(seconds=1)
    waiting = {"status": Status.WAITING, "queue": "light", "claim_seq": None}
    run = WorkflowFactory.create(**waiting, wake_at=past, seq=7)
    WorkflowFactory.create(**waiting, wake_at=TransactionNow() + timedelta(seconds=9))
    maintenance_timer = MaintenanceTimer("default", is_listening=lambda: True)
    assert maintenance_timer.tick() == 0
    assert in_line() == [run.id]
    assert maintenance_timer.tick() == 9


def test_the_timer_polls_at_once_on_the_first_notification_and_backs_off_if_nothing_was_due(
    db, django_assert_num_queries
):
    wakes = []
    maintenance_timer = MaintenanceTimer("default")
    maintenance_timer.wake = lambda: wakes.append(1)
    maintenance_timer.tick()
    maintenance_timer.notify()
    assert wakes == [1]
    assert maintenance_timer.tick() == LONGEST_SLEEP  # it looked
    maintenance_timer._notification_backoff.between = lambda low, high: high
    maintenance_timer.notify()
    with django_assert_num_queries(0):
        assert 0 < maintenance_timer.tick() <= LONGEST_BACKOFF
    delayed(0.5)
    assert 0 < maintenance_timer.tick() <= 0.5


def test_the_timer_polls_at_once_on_the_next_notification_after_it_found_a_due_run(db):
    maintenance_timer = MaintenanceTimer("default")
    maintenance_timer._notification_backoff.between = lambda low, high: high
    for _ in range(5):
        maintenance_timer.notify()
        maintenance_timer.tick()
    delayed(-1)
    assert maintenance_timer.tick() == 0
    maintenance_timer.notify()
    assert maintenance_timer.tick() == LONGEST_SLEEP  # it looked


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


def test_the_timer_wakes_later_after_each_empty_poll_until_it_finds_a_due_run(db, clock):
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


def test_a_poll_before_the_due_time_does_not_make_the_timer_back_off(db, clock):
    keeper = AtItsInstant(clock)
    delayed(HALF)
    for _ in range(3):
        assert round(keeper.maintenance_timer.tick(), 1) == HALF


def test_idle_polls_do_not_make_the_timer_late(db, clock):
    keeper = AtItsInstant(clock)
    for _ in range(3):
        clock.now += keeper.maintenance_timer.tick()
    delayed(HALF)
    assert keeper.comes_late() == 0
