"""Delayed and sleeping runs join the queue when they are due, earliest first."""

from datetime import timedelta

import pytest
from django.contrib.postgres.functions import TransactionNow

from django_durable import Status
from django_durable.models import WorkflowStatus
from django_durable.worker.maintenance.timers import enqueue_delayed
from django_durable.worker.services.maintenance import MaintenanceTimer
from django_durable.worker.services.timing import REREAD_INTERVAL
from tests.factories import WorkflowFactory
from tests.support.mutants import in_sql
from tests.support.still_clock import StillClock
from tests.testapp.workflows import echo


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


def test_due_runs_are_queued_in_the_order_of_their_due_times(db):
    late, early = delayed(-1), delayed(-2)
    later = delayed(60)
    assert enqueue_delayed("default") == {"default": 2}
    assert in_line() == [early.id, late.id]
    later.refresh_from_db()
    assert (later.status, later.line) == (Status.DELAYED, None)


def test_a_previously_queued_run_returns_to_its_old_queue_position_after_a_delay(db):
    first = echo.enqueue(1)
    returned = delayed(-1, seq=first.record.seq - 1)
    enqueue_delayed("default")
    assert in_line() == [returned.id, first.id]


def test_a_due_run_gets_the_same_column_values_as_an_enqueued_run(db):
    run = delayed(-1)
    enqueue_delayed("default")
    enqueued = echo.enqueue(1).record
    run.refresh_from_db()
    for mark in ("status", "delay_until", "claim_token", "executor_id", "claim_seq"):
        assert getattr(run, mark) == getattr(enqueued, mark)
    assert run.seq == run.line == run.group_line
    assert run.enqueued_xid == enqueued.enqueued_xid


def test_enqueue_delayed_queues_the_earliest_due_runs_up_to_its_batch_size(db):
    runs = [delayed(-10 + number) for number in range(5)]
    enqueue_delayed("default", batch=2)
    assert in_line() == [run.id for run in runs[:2]]
    enqueue_delayed("default", batch=2)
    assert in_line() == [run.id for run in runs[:4]]


def test_a_due_run_that_another_worker_has_locked_is_skipped(transactional_db):
    from tests.support.race import Side

    held, free = delayed(-2), delayed(-1)
    peer = Side()
    try:
        peer.begin()
        peer.do(WorkflowStatus.objects.select_for_update().get, pk=held.pk)
        enqueue_delayed("default")
        assert in_line() == [free.id]
        maintenance_timer = MaintenanceTimer("default")
        assert (
            0 < maintenance_timer.tick() < REREAD_INTERVAL
        )  # overdue, and not to be had: neither spin nor oversleep
    finally:
        peer.close()
