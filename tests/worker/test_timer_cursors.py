"""Queries for timers, wake-ups and ordered runs skip dead rows, and still find every run."""

from datetime import timedelta
from uuid import UUID

import pytest
from django.db import connection
from django.db.models.functions import Now

from django_durable import Status, control, schedules, workflow
from django_durable.claims import cursors
from django_durable.claims.claimer import Claimer
from django_durable.models import Queue, Schedule, Turn, WorkflowStatus
from django_durable.worker.maintenance.recovery import Recovery
from django_durable.worker.services.maintenance import MaintenanceTimer
from tests.benchmarks.pinned import end
from tests.factories import ExecutorFactory, WorkflowFactory
from tests.support.mutants import in_sql
from tests.support.plans import DELETE_PASSING, LOAD_PASSING
from tests.support.reads import old_horizon, record_reads
from tests.support.still_clock import StillClock
from tests.system.races.stage import held
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]
FULL_PASS_INTERVAL = 10
KINDS = {
    "delay": lambda at: {"status": Status.DELAYED, "delay_until": at},
    "deadline": lambda at: {"status": Status.WAITING, "wait_topic": "message ", "deadline": at},
    "expiry": lambda at: {"status": Status.ENQUEUED, "queue": "unserved", "expires_at": at},
    "wake-up": lambda at: {"status": Status.WAITING, "wake_at": at},
    "wake-up without a slot": lambda at: {"status": Status.WAITING, "wake_at": at, "claim_seq": None},
    "turn": None,
}


@pytest.fixture(autouse=True)
def clock(monkeypatch, settings):
    settings.DURABLE = {"CURSORS": "always"}
    monkeypatch.setattr(cursors, "COMMIT_MARGIN", FULL_PASS_INTERVAL)  # The server's clock keeps going.
    return StillClock(monkeypatch, "claims.cursors", "worker.services.maintenance")


@pytest.fixture
def work():
    """A function that does a worker's maintenance, polls and claims."""
    Queue.objects.set("default"), Queue.objects.set("idle")
    timer, claimer = MaintenanceTimer("default"), Claimer(ExecutorFactory.create().id, "default")

    def work():
        timer.tick()
        for queue in claimer.queues_with_work(["default", "idle"]):
            claimer.claim(queue, 10)

    return work


def create_due(kind, *, is_old=False):
    """Create a run that is due. An old one looks as if its transaction had been open for an hour."""
    if kind != "turn":
        return WorkflowFactory.create(input="", **KINDS[kind](Now() - timedelta(hours=int(is_old)))).id
    run = echo.using(limit_key="key", ordered=True).enqueue()
    if is_old:
        Turn.objects.update(change_seq=1)
    return run.id


def was_handled(run_id):
    return WorkflowStatus.objects.get(pk=run_id).status in (Status.PENDING, Status.CANCELLED)


@pytest.mark.parametrize("kind", KINDS)
def test_a_backdated_run_that_incremental_scans_miss_is_found_by_the_next_full_scan(work, clock, kind):
    echo.enqueue_many([((), {})] * 3)
    work()
    run = create_due(kind, is_old=True)
    work()
    assert not was_handled(run)
    clock.now += FULL_PASS_INTERVAL
    work()
    assert was_handled(run)


@pytest.mark.parametrize("kind", KINDS)
def test_a_due_run_skipped_while_locked_is_found_after_the_unlock_without_a_full_scan(work, kind):
    run = create_due(kind, is_old=True)
    with held("SELECT FROM durable_workflow_status FOR UPDATE"):
        work(), work()
    assert not was_handled(run)
    work()
    assert was_handled(run)


def test_a_run_that_woke_in_a_paused_queue_is_found_after_the_unpause_without_a_full_scan(work):
    control.pause("default")
    run = create_due("wake-up", is_old=True)
    work(), work()
    assert not was_handled(run)
    control.unpause("default")
    work()
    assert was_handled(run)


def test_a_delayed_run_is_still_queued_if_the_query_that_monitors_vacuum_fails(work, settings, monkeypatch):
    settings.DURABLE = {}
    in_sql("select_vacuum_lag", "pg_replication_slots", "missing")(monkeypatch)
    run = create_due("delay")
    work()
    assert was_handled(run)


@pytest.mark.parametrize("queue", ["default", "idle"])
def test_queries_for_due_runs_skip_dead_rows_with_the_default_settings(work, settings, monkeypatch, queue):
    settings.DURABLE = {}
    monkeypatch.setattr(cursors, "MANY_DEAD_ROWS", 5)
    with old_horizon(), connection.cursor() as cursor:
        cursor.execute(LOAD_PASSING.replace("'default'", f"'{queue}'"))
        cursor.execute(DELETE_PASSING)
        for _ in range(3):
            echo.enqueue()
            work()
        runs = [create_due(kind) for kind in KINDS]
        with record_reads() as reads:
            work()
        assert all(map(was_handled, runs))
        assert max(reads)[0] < 100, max(reads)

        first = echo.using(queue="idle").enqueue()
        work()
        assert was_handled(first.id)


def test_recovery_finds_the_runs_of_dead_workers_without_scanning_finished_runs(monkeypatch):
    StillClock(monkeypatch, "worker.maintenance.recovery")
    with connection.cursor() as cursor:  # Earlier tests leave dead entries in the indexes of these tables.
        cursor.execute("TRUNCATE durable_executor, durable_workflow_status CASCADE")
    Queue.objects.set("default")
    with old_horizon():
        for number in (2, 5):
            claimer = Claimer(ExecutorFactory.create(id=UUID(int=number)).id, "default")
            echo.enqueue_many([((), {})] * 200)
            end([run.id for run in claimer.claim("default", 200).runs[:-1]])
        orphaned = [
            WorkflowFactory.create(status=Status.PENDING, seq=number, executor_id=UUID(int=number)).id
            for number in (1, 3, 4, 6)
        ]
        with record_reads() as reads:
            assert set(Recovery("default", lease=0).run_once().run_ids) == set(orphaned)
    assert max(reads)[0] < 100, max(reads)


def test_a_new_schedule_is_found_immediately_and_a_backdated_one_by_the_full_scan(work, clock):
    job = workflow(name="job", schedulable=True)(lambda: None)
    work()
    for name in ("new", "late"):
        schedules.set(name, job, every=86400)
    Schedule.objects.filter(name="late").update(starts_after=Now() - timedelta(hours=1))
    work()
    assert Schedule.objects.get(next_at=None).name == "late"
    clock.now += FULL_PASS_INTERVAL
    work()
    assert not Schedule.objects.filter(next_at=None).exists()
