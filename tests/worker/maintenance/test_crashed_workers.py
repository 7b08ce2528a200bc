"""Recovery returns a dead worker's runs to their original positions in the queue."""

from datetime import timedelta
from uuid import uuid4

import pytest
from django.db import DataError
from django.db.models import F

from django_durable import Status
from django_durable.models import Executor, LostWorker, WorkflowStatus
from django_durable.payloads.errors import summary
from django_durable.signals import executor_lost
from django_durable.worker.maintenance.recovery import Recovery
from tests.factories import ExecutorFactory
from tests.support.mutants import in_sql
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

LEASE = 30.0
HEARTBEAT = 10.0


class Clock:
    """A monotonic clock that goes when it is told to."""

    now = 0.0

    def __call__(self) -> float:
        return self.now

    def go_on(self, seconds: float, recovery: Recovery) -> int:
        """Let the time pass, with a look at each heartbeat; returns how many runs went back."""
        end, returned = self.now + seconds, 0
        while self.now < end:
            self.now = min(self.now + HEARTBEAT, end)
            returned += recovery.run_once().runs
        return returned


@pytest.fixture
def recovery(db: None) -> Recovery:
    return Recovery("default", LEASE)


def running(count: int, executor: Executor) -> list[WorkflowStatus]:
    echo.enqueue_many([((number,), {}) for number in range(count)])
    claim_ready(count, executor=executor.id)
    return list(WorkflowStatus.objects.filter(executor=executor).order_by("seq"))


def test_recovery_deletes_a_dead_worker_and_requeues_its_runs_at_their_old_positions(recovery):
    before = running(3, ExecutorFactory.create(lost=True))
    done = recovery.run_once()
    assert (len(done.executors), done.returned, done.parked) == (1, 3, 0)
    assert not Executor.objects.exists()
    after = list(WorkflowStatus.objects.order_by("line"))
    assert [(run.id, run.seq, run.line) for run in after] == [(run.id, run.seq, run.seq) for run in before]
    for run in after:
        assert (run.status, run.claims) == (Status.ENQUEUED, 1)
        assert (run.claim_token, run.executor_id, run.claim_seq, run.started_at) == (None, None, None, None)


def test_recovery_records_a_dead_worker_in_the_activity_log_and_lists_it_as_lost_for_a_day(db):
    worker = ExecutorFactory.create(lost=True, hostname="web-1", pid=7)
    runs = running(3, worker)
    done = Recovery("default", LEASE, batch=2).run_once()
    assert (done.names, sorted(done.run_ids)) == ({"web-1:7"}, sorted(run.id for run in runs))
    assert [(str(lost), lost.runs) for lost in LostWorker.objects.recent()] == [("web-1:7", 3)]
    for (entry,) in WorkflowStatus.objects.values_list("activity", flat=True):
        assert (entry["event"], entry["worker"]) == ("recover", "web-1:7")

    LostWorker.objects.update(recovered_at=F("recovered_at") - timedelta(hours=25))
    assert not LostWorker.objects.recent()
    later = ExecutorFactory.create(lost=True)
    Recovery("default", LEASE).run_once()
    assert [lost.pk for lost in LostWorker.objects.all()] == [later.pk]


def test_recovery_ignores_the_runs_of_a_live_worker(recovery):
    living = ExecutorFactory.create()
    before = running(2, living)
    assert recovery.run_once().runs == 0
    assert list(WorkflowStatus.objects.order_by("seq").values()) == [
        WorkflowStatus.objects.filter(pk=run.pk).values().get() for run in before
    ]
    assert Executor.objects.get() == living


def test_recovery_continues_in_batches_until_no_run_is_left(db, monkeypatch):
    # No pass is cut short.
    monkeypatch.setattr("django_durable.worker.maintenance.recovery.LONGEST_PASS", 60.0)
    lost = [ExecutorFactory.create(lost=True), ExecutorFactory.create(lost=True)]
    for executor in lost:
        running(5, executor)
    done = Recovery("default", LEASE, batch=2).run_once()
    assert sorted(done.executors) == sorted(executor.id for executor in lost)
    assert done.returned == 10


def test_recovery_quarantines_a_run_that_was_claimed_too_often(recovery, settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 2}
    executor = ExecutorFactory.create(lost=True)
    worn, fresh = running(2, executor)
    WorkflowStatus.objects.filter(pk=worn.pk).update(claims=4)
    WorkflowStatus.objects.filter(pk=fresh.pk).update(claims=3)
    done = recovery.run_once()
    assert (done.returned, done.parked) == (1, 1)
    worn.refresh_from_db()
    fresh.refresh_from_db()
    assert (worn.status, worn.claim_token, worn.line) == (Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED, None, None)
    assert worn.completed_at is not None
    assert fresh.status == Status.ENQUEUED


def test_the_error_of_a_quarantined_run_says_why_and_what_to_do(recovery, settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 2}
    executor = ExecutorFactory.create(lost=True, hostname="kiln", pid=77)
    (worn,) = running(1, executor)
    WorkflowStatus.objects.filter(pk=worn.pk).update(claims=4)
    recovery.run_once()
    worn.refresh_from_db()
    told = summary(worn.error)
    assert told.type == "django_durable.exceptions.WorkflowParked"
    for part in (worn.id, "4 executions", str(executor.id), "process 77 on kiln", "then resume it"):
        assert part in told.message


def test_the_quarantine_error_identifies_the_worker_even_if_its_row_is_deleted(db, settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 2}
    clock = Clock()
    recovery = Recovery("default", LEASE, clock=clock)
    executor = ExecutorFactory.create()
    (worn,) = running(1, executor)
    WorkflowStatus.objects.filter(pk=worn.pk).update(claims=4)
    Executor.objects.all().delete()
    recovery.run_once()
    clock.go_on(LEASE, recovery)
    worn.refresh_from_db()
    assert worn.status == Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED
    assert str(executor.id) in summary(worn.error).message


def test_runs_of_an_unregistered_worker_are_recovered_after_one_lease(db):
    clock = Clock()
    recovery = Recovery("default", LEASE, clock=clock)
    executor = ExecutorFactory.create()
    running(1, executor)
    Executor.objects.all().delete()
    assert recovery.run_once().runs == 0
    assert clock.go_on(LEASE - 1, recovery) == 0
    assert clock.go_on(1, recovery) == 1


def test_a_worker_that_registers_again_keeps_its_runs(db):
    clock = Clock()
    recovery = Recovery("default", LEASE, clock=clock)
    executor = ExecutorFactory.create()
    running(1, executor)
    Executor.objects.all().delete()
    recovery.run_once()
    Executor.objects.bulk_create([executor])
    assert clock.go_on(LEASE * 2, recovery) == 0
    Executor.objects.all().delete()
    assert recovery.run_once().runs == 0


def test_recovery_leaves_a_locked_run_for_its_next_pass(transactional_db, django_db_blocker):
    from tests.support.race import Side

    executor = ExecutorFactory.create(lost=True)
    held, _ = running(2, executor)
    other = Side()
    try:
        other.begin()
        other.do(WorkflowStatus.objects.select_for_update().get, pk=held.pk)
        recovery = Recovery("default", LEASE)
        done = recovery.run_once()
        assert (done.returned, done.left, done.executors) == (1, {executor.id}, [])
        other.rollback()
        done = recovery.run_once()
        assert (done.returned, done.executors) == (1, [executor.id])
    finally:
        other.close()
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.ENQUEUED}


def test_recovery_sends_the_executor_lost_signal_for_a_dead_worker(recovery):
    heard = []

    def hear(sender: object, **facts: object) -> None:
        heard.append((facts["executor"], facts["successor"]))

    executor_lost.connect(hear)
    try:
        executor = ExecutorFactory.create(lost=True)
        recovery.run_once()
    finally:
        executor_lost.disconnect(hear)
    assert heard == [(executor.id, None)]


def test_a_signal_receiver_that_raises_does_not_stop_recovery(recovery):
    def complain(**_: object) -> None:
        raise RuntimeError("not today")

    executor_lost.connect(complain)
    try:
        running(1, ExecutorFactory.create(lost=True))
        assert recovery.run_once().returned == 1
    finally:
        executor_lost.disconnect(complain)


def test_recovery_skips_a_run_that_another_worker_has_since_claimed(recovery):
    """The condition is asked again where it is written."""
    lost = ExecutorFactory.create(lost=True)
    (run,) = running(1, lost)
    successor = ExecutorFactory.create()
    WorkflowStatus.objects.filter(pk=run.pk).update(
        executor=successor, claim_token=uuid4(), claims=F("claims") + 1
    )
    assert recovery.run_once().runs == 0
    run.refresh_from_db()
    assert (run.status, run.executor_id, run.claims) == (Status.PENDING, successor.id, 2)


@pytest.fixture
def patient(transactional_db):
    """A recovery that gives others a heartbeat, its clock, and a run of an executor whose lease ended."""
    clock = Clock()
    running(1, ExecutorFactory.create(lost=True))
    return Recovery("default", LEASE, grace=HEARTBEAT, clock=clock), clock


def test_a_worker_that_had_no_outage_recovers_runs_at_once(patient):
    recovery, _ = patient
    assert recovery.run_once().runs == 1


def test_recovery_waits_one_heartbeat_after_an_outage_so_workers_can_renew_leases(patient, monkeypatch):
    recovery, clock = patient
    with monkeypatch.context() as away:
        in_sql("select_lost_workers", "owner.executor_id, false", "owner.executor_id, 1 / 0 = 1")(away)
        with pytest.raises(DataError):
            recovery.run_once()
    assert recovery.run_once().runs == 0
    assert clock.go_on(HEARTBEAT - 1, recovery) == 0
    assert clock.go_on(1, recovery) == 1


def test_a_worker_that_was_frozen_waits_one_heartbeat_before_it_recovers_runs(transactional_db):
    clock = Clock()
    recovery = Recovery("default", LEASE, grace=HEARTBEAT, clock=clock)
    recovery.run_once()
    running(1, ExecutorFactory.create(lost=True))
    clock.now = LEASE
    assert recovery.run_once().runs == 0
    assert clock.go_on(HEARTBEAT, recovery) == 1


def test_an_unregistered_worker_gets_another_full_lease_after_an_outage(db):
    clock = Clock()
    recovery = Recovery("default", LEASE, clock=clock)
    running(1, ExecutorFactory.create())
    Executor.objects.all().delete()
    recovery.run_once()
    clock.now = LEASE
    assert recovery.run_once().runs == 0
    assert clock.go_on(LEASE, recovery) == 1
