"""When a worker looks for delayed and woken runs that are due."""

from datetime import timedelta

import pytest
from django.contrib.postgres.functions import TransactionNow

from django_durable import Status
from django_durable.models import WorkflowStatus
from django_durable.worker.services.listener import Listener
from django_durable.worker.services.maintenance import MaintenanceTimer
from django_durable.worker.services.timing import MAX_PAUSE, REREAD_INTERVAL, SOON
from tests.factories import QueueFactory, WorkflowFactory
from tests.support.mutants import in_sql
from tests.support.still_clock import StillClock
from tests.system.races.stage import held


@pytest.fixture(autouse=True)
def clock(monkeypatch) -> StillClock:
    """For the timer no time passes: neither here, nor in the database while a transaction lasts."""
    in_sql("select_next_due_times", "statement_timestamp()", "transaction_timestamp()")(monkeypatch)
    return StillClock(monkeypatch, "worker.services.maintenance", "worker.services.timing")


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
    assert maintenance_timer.tick() == REREAD_INTERVAL
    delayed(3600)
    assert maintenance_timer.tick() == REREAD_INTERVAL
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
    assert maintenance_timer.tick() == REREAD_INTERVAL


def test_the_timer_requeues_woken_runs_that_gave_up_their_slot(db):
    QueueFactory.create(name="light", waiting_holds_slot=False)
    past = TransactionNow() - timedelta(seconds=1)
    waiting = {"status": Status.WAITING, "queue": "light", "claim_seq": None}
    run = WorkflowFactory.create(**waiting, wake_at=past, seq=7)
    WorkflowFactory.create(**waiting, wake_at=TransactionNow() + timedelta(seconds=9))
    listener = Listener("default")
    listener.is_listening = True
    maintenance_timer = MaintenanceTimer("default", listener)
    assert maintenance_timer.tick() == 0
    assert in_line() == [run.id]
    assert maintenance_timer.tick() == 9


def answer_notification(maintenance_timer: MaintenanceTimer, clock: StillClock) -> float:
    """Notify the timer, let it tick when it asks to, and return how long it has waited."""
    wanted = []
    maintenance_timer.wake_by = wanted.append
    maintenance_timer.notify()
    waited = max(wanted[0] - clock.now, 0.0)
    clock.now = max(wanted[0], clock.now)
    maintenance_timer.tick()
    return waited


def test_the_timer_pauses_between_repeated_notifications_if_no_run_is_due(db, clock):
    maintenance_timer = MaintenanceTimer("default")
    waits = [answer_notification(maintenance_timer, clock) for _ in range(3)]
    assert waits == pytest.approx([0, SOON, SOON])
    delayed(-1)
    assert maintenance_timer.tick() == 0
    assert answer_notification(maintenance_timer, clock) == 0


def test_the_timer_resets_its_backoff_after_a_period_without_notifications(db, clock):
    maintenance_timer = MaintenanceTimer("default")
    for _ in range(8):
        answer_notification(maintenance_timer, clock)
    clock.now += 1
    assert answer_notification(maintenance_timer, clock) == 0


def test_the_timer_rests_when_another_worker_has_handled_a_due_run_until_it_is_notified(db, clock):
    listener = Listener("default")
    listener.is_listening = True
    listener.team.choose_rest = lambda: 5.0
    maintenance_timer = MaintenanceTimer("default", listener)
    delayed(0.5)
    assert maintenance_timer.tick() == 0.5
    clock.now += 0.5
    assert maintenance_timer.tick() == 5.0
    clock.now += 1
    assert maintenance_timer.tick() == 0.5


@pytest.mark.django_db(transaction=True)
def test_the_timer_looks_less_and_less_often_at_a_due_run_that_is_locked(clock):
    maintenance_timer = MaintenanceTimer("default")
    delayed(-0.1)
    pauses = []
    with held("SELECT FROM durable_workflow_status FOR UPDATE"):
        for _ in range(7):
            pauses.append(maintenance_timer.tick())
            clock.now += pauses[-1]
    assert (pauses[0], pauses[-1]) == (SOON, MAX_PAUSE)


def test_repeated_polls_do_not_make_the_timer_sleep_past_the_next_due_run(db, clock):
    maintenance_timer = MaintenanceTimer("default")
    delayed(0.5)
    for _ in range(8):
        assert maintenance_timer.tick() == 0.5
        clock.now += 0.1
