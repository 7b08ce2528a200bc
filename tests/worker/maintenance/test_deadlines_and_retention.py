"""Maintenance ends overdue runs and deletes old ones, and leaves all others alone."""

from collections import Counter
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models.expressions import CombinedExpression
from django.db.models.functions import Now

from django_durable import Status
from django_durable.core.states import ACTIVE, FINAL
from django_durable.database.retry import bounded_transaction
from django_durable.exceptions import WorkflowCancelled
from django_durable.models import (
    Event,
    EventHistory,
    Limit,
    Message,
    RateStart,
    StepOutput,
    StreamEntry,
    WorkflowStatus,
)
from django_durable.payloads.serializer import decode_error
from django_durable.planner.limits import limit_bucket, partition_bucket, queue_bucket
from django_durable.worker.maintenance import retention as retention_module
from django_durable.worker.maintenance.retention import Pruner
from django_durable.worker.maintenance.timers import cancel_overdue
from tests.factories import LimitFactory, QueueFactory, StepFactory, WorkflowFactory
from tests.support.worker_jobs import claim_ready, release
from tests.testapp.workflows import echo

DAY = 86_400.0


def ago(seconds: float) -> CombinedExpression:
    return Now() - timedelta(seconds=seconds)


class TestDeadlines:
    @pytest.mark.parametrize("status", sorted(ACTIVE))
    def test_a_run_past_its_deadline_is_cancelled_in_any_unfinished_status(self, db, status):
        run = WorkflowFactory.create(status=status, deadline=ago(1), deduplication_id="k")
        assert cancel_overdue("default").timed_out == (run.id,)
        run.refresh_from_db()
        assert run.status == Status.CANCELLED
        assert run.completed_at is not None
        marks = ("claim_token", "line", "deduplication_id", "wake_at")
        assert [getattr(run, mark) for mark in marks] == [None] * len(marks)
        kept = [run.executor_id is not None, run.claim_seq is not None]  # while its body may still work
        assert kept == [status == Status.PENDING] * 2

    @pytest.mark.parametrize("status", sorted(FINAL))
    def test_an_ended_run_is_not_changed_by_its_deadline_or_expiry(self, db, status):
        run = WorkflowFactory.create(status=status, deadline=ago(1), expires_at=ago(1))
        assert cancel_overdue("default").total == 0
        run.refresh_from_db()
        assert run.status == status

    def test_a_run_is_not_cancelled_before_its_deadline(self, db):
        WorkflowFactory.create(status=Status.PENDING, deadline=Now() + timedelta(seconds=60))
        assert cancel_overdue("default").total == 0

    @pytest.mark.parametrize("status", [Status.DELAYED, Status.ENQUEUED])
    def test_a_run_that_does_not_start_in_time_expires(self, db, status):
        run = WorkflowFactory.create(status=status, expires_at=ago(1))
        assert cancel_overdue("default").expired == (run.id,)
        run.refresh_from_db()
        assert (run.status, run.line) == (Status.CANCELLED, None)

    @pytest.mark.parametrize("status", [Status.PENDING, Status.WAITING])
    def test_a_started_run_does_not_expire(self, db, status):
        WorkflowFactory.create(status=status, expires_at=ago(1))
        assert cancel_overdue("default").total == 0

    @pytest.mark.parametrize(("column", "reason"), [("deadline", "deadline"), ("expires_at", "expired")])
    def test_the_error_of_an_overdue_run_says_why_it_was_cancelled(self, db, column, reason):
        run = WorkflowFactory.create(status=Status.ENQUEUED, **{column: ago(1)})
        cancel_overdue("default")
        run.refresh_from_db()
        error = decode_error(run.error)
        assert isinstance(error, WorkflowCancelled)
        assert reason in str(error)

    def test_a_maintenance_pass_cancels_at_most_one_batch_of_runs(self, db):
        for _ in range(5):
            WorkflowFactory.create(status=Status.ENQUEUED, deadline=ago(1))
        assert [len(cancel_overdue("default", batch=2).timed_out) for _ in range(4)] == [2, 2, 1, 0]

    def test_a_maintenance_pass_sets_no_idle_timeout_on_the_callers_transaction(self, db):
        cancel_overdue("default")
        with connection.cursor() as cursor:
            cursor.execute("SHOW idle_in_transaction_session_timeout")
            assert cursor.fetchone() == ("0",)

    def test_bounded_transaction_sets_a_one_minute_idle_in_transaction_timeout(self, transactional_db):
        with bounded_transaction("default"), connection.cursor() as cursor:
            cursor.execute("SHOW idle_in_transaction_session_timeout")
            assert cursor.fetchone() == ("1min",)


class TestPruner:
    def test_a_run_past_its_retention_is_deleted_with_all_its_related_rows(self, db):
        old = WorkflowFactory.create(completed_at=ago(8 * DAY))
        young = WorkflowFactory.create(completed_at=ago(6 * DAY))
        for run in (old, young):
            hang_everything_on(run)
        pruned = Pruner("default", {"SUCCESS": 7 * DAY}).run_once()
        assert pruned.runs == {"SUCCESS": 1}
        for table in (WorkflowStatus, StepOutput, Event, EventHistory, Message, StreamEntry):
            owner = "id" if table is WorkflowStatus else "workflow_id"
            assert set(table.objects.values_list(owner, flat=True)) == {young.id}, table

    def test_retention_is_per_status_and_a_status_without_a_period_is_kept(self, db):
        runs = {status: WorkflowFactory.create(status=status, completed_at=ago(5 * DAY)) for status in FINAL}
        Pruner("default", {"SUCCESS": DAY, "ERROR": 9 * DAY, "CANCELLED": None}).run_once()
        kept = set(WorkflowStatus.objects.values_list("id", flat=True))
        assert kept == {run.id for status, run in runs.items() if status != Status.SUCCESS}

    def test_nothing_is_deleted_by_default(self, db, settings):
        WorkflowFactory.create(completed_at=ago(10_000 * DAY))
        assert Pruner("default", {}).run_once().total == 0

    @pytest.mark.parametrize("status", sorted(ACTIVE))
    @pytest.mark.parametrize("age", [0.0, DAY])
    def test_a_run_that_has_not_ended_is_never_deleted(self, db, status, age):
        run = WorkflowFactory.create(status=status, created_at="2020-01-01T00:00:00Z")
        retention = dict.fromkeys((*FINAL, *ACTIVE), age)
        assert Pruner("default", retention).run_once().total == 0
        assert WorkflowStatus.objects.filter(pk=run.pk).exists()

    def test_retention_counts_from_the_end_of_the_run(self, db):
        """A run that took longer than the retention period is still kept for that long."""
        WorkflowFactory.create(created_at="2020-01-01T00:00:00Z", completed_at=ago(60))
        assert Pruner("default", {"SUCCESS": DAY}).run_once().total == 0

    def test_a_running_child_is_kept_when_its_parent_is_deleted(self, db):
        parent = WorkflowFactory.create(completed_at=ago(2 * DAY))
        child = WorkflowFactory.create(status=Status.PENDING, parent_id=parent.id)
        Pruner("default", {"SUCCESS": DAY}).run_once()
        assert list(WorkflowStatus.objects.values_list("id", flat=True)) == [child.id]

    def test_a_new_run_with_the_id_of_a_deleted_run_finds_none_of_its_steps(self, db, drain):
        run = echo.using(id="order-1").enqueue(1)
        drain()
        StepFactory.create(workflow_id=run.id, step=1, name="note", output='"old"')
        WorkflowStatus.objects.update(completed_at=ago(DAY))
        Pruner("default", {"SUCCESS": 1.0}).run_once()
        again = echo.using(id="order-1").enqueue(2)
        drain()
        assert again.result() == 2
        assert not StepOutput.objects.exists()

    def test_each_maintenance_pass_deletes_one_batch_of_runs_past_their_retention(self, db):
        for age in range(20, 10, -1):
            WorkflowFactory.create(completed_at=ago(age * DAY))
            WorkflowFactory.create(status=Status.ERROR, completed_at=ago(age * DAY))
        retention_module = Pruner("default", {"SUCCESS": DAY}, batch=4)
        passes = [retention_module.run_once() for _ in range(3)]
        assert [done.total for done in passes] == [4, 4, 2]
        assert [done.is_cut_short for done in passes] == [True, True, False]
        WorkflowFactory.create(completed_at=ago(30 * DAY))  # older than where the last pass ended
        assert retention_module.run_once().total == 1

    def test_a_locked_run_is_left_for_the_next_maintenance_pass(self, transactional_db):
        from tests.support.race import Side

        run = WorkflowFactory.create(completed_at=ago(2 * DAY))
        other = Side()
        try:
            other.begin()
            other.do(WorkflowStatus.objects.filter(pk=run.pk).update, error=None)
            retention_module = Pruner("default", {"SUCCESS": DAY})
            assert retention_module.run_once().total == 0
            other.rollback()
            assert retention_module.run_once().total == 1
        finally:
            other.close()

    def test_stored_start_times_are_pruned_once_no_rate_limit_counts_them(self, db):
        LimitFactory.create(key="k", max_starts=1, window=timedelta(hours=2))
        RateStart.objects.bulk_create(
            [RateStart(bucket="limit\x1fk", started_at=ago(hours * 3600)) for hours in (9, 5, 3, 1)]
        )
        assert Pruner("default", {}).run_once().starts == 3
        assert RateStart.objects.count() == 1
        Limit.objects.all().delete()
        assert Pruner("default", {}).run_once().starts == 1

    def test_stored_start_times_are_kept_for_the_window_of_their_own_rate_limit(self, db):
        LimitFactory.create(key="k", max_starts=1, window=timedelta(days=30))
        QueueFactory.create(
            name="q",
            rate_limit=2,
            rate_period=timedelta(hours=1),
            partition_rate_limit=1,
            partition_rate_period=timedelta(hours=3),
        )
        buckets = [limit_bucket("k"), queue_bucket("q"), partition_bucket("q", "p"), limit_bucket("gone")]
        RateStart.objects.bulk_create(
            RateStart(bucket=bucket, started_at=ago(hours * 3600))
            for bucket in buckets
            for hours in (4, 2, 0)
        )
        assert Pruner("default", {}).run_once().starts == 5
        left = Counter(RateStart.objects.values_list("bucket", flat=True))
        assert [left[bucket] for bucket in buckets] == [3, 1, 2, 1]

    @pytest.mark.parametrize("batch", [1, 3, 100])
    def test_expired_rate_limit_records_are_all_pruned_in_batches(self, db, monkeypatch, batch):
        monkeypatch.setattr(retention_module, "BUCKETS", 2)
        RateStart.objects.bulk_create(
            RateStart(bucket=limit_bucket(f"k{number % 5}"), started_at=ago(hours * 3600))
            for number, hours in enumerate([9, 9, 9, 9, 9, 0, 9, 9, 0, 9])
        )
        one = Pruner("default", {}, batch=batch)
        done = [one.run_once()]
        while done[-1].is_cut_short:
            done.append(one.run_once())
        assert sum(each.starts for each in done) == 8
        assert RateStart.objects.count() == 2


class TestRelease:
    def test_released_runs_keep_their_queue_position_and_claim_count(self, db):
        echo.enqueue_many([((number,), {}) for number in range(3)])
        before = list(WorkflowStatus.objects.order_by("seq").values("id", "seq", "line", "claims", "attempt"))
        runs = claim_ready(2)
        assert release(runs) == {run.id for run in runs}
        after = list(WorkflowStatus.objects.order_by("seq").values("id", "seq", "line", "claims", "attempt"))
        assert after == before

    def test_releasing_a_run_with_a_stale_claim_token_changes_nothing(self, db):
        echo.enqueue(1)
        (mine,) = claim_ready(1)
        release([mine])
        (theirs,) = claim_ready(1)
        assert release([mine]) == set()
        assert WorkflowStatus.objects.get().claim_token == theirs.token

    def test_releasing_no_runs_makes_no_query(self, db, django_assert_num_queries):
        with django_assert_num_queries(0):
            assert release([]) == set()


def hang_everything_on(run: WorkflowStatus) -> None:
    now = Now()
    StepFactory.create(workflow=run)
    Event.objects.create(workflow=run, key="k", value="1", updated_at=now)
    EventHistory.objects.create(workflow=run, key="k", step=1, value="1", set_at=now)
    Message.objects.create(workflow=run, topic="t", payload="1", sent_at=now)
    StreamEntry.objects.create(workflow=run, key="k", position=1, step=1, value="1", written_at=now)
