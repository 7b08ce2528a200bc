"""Lost connections, crashes and stalls count only against the run that caused them."""

import threading
import time
from contextlib import suppress

import pytest
from django.db import DatabaseError, connection

from django_durable import Status, set_event, step, workflow
from django_durable.core.retry import Backoff
from django_durable.database import retry
from django_durable.models import Queue, WorkflowStatus
from django_durable.signals import transition
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.pool import admission
from django_durable.worker.services import monitors
from django_durable.worker.services.base import Service, ServiceThread
from tests.support.waiting import until
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]


@pytest.fixture
def worker(transactional_db):
    worker = BackgroundWorker(slots=4, poll_interval=0.05)
    yield worker
    worker.stop()


def query(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchall()


@pytest.mark.parametrize("call", [lambda: set_event("a", 1), lambda: echo.enqueue(1)], ids=["event", "child"])
def test_a_connection_error_swallowed_by_a_step_does_not_fail_the_next_call(worker, call):
    @step
    def best_effort():
        with suppress(DatabaseError):
            query("SELECT pg_terminate_backend(pg_backend_pid())")

    @workflow(name="test.order")
    def order():
        best_effort()
        call()
        return "done"

    run = order.enqueue()
    worker.start()
    assert run.result(timeout=30) == "done"


@pytest.mark.parametrize(("ends_all", "status"), [(True, Status.SUCCESS), (False, Status.ERROR)])
def test_repeated_connection_losses_fail_a_step_only_if_the_workers_other_connections_survive(
    worker, monkeypatch, ends_all, status
):
    monkeypatch.setattr(retry, "LOSS_BACKOFF", Backoff(0.02, 5.0))
    monkeypatch.setattr(monitors, "INTERVAL", 0.01)
    tries = []

    @step
    def copy():
        tries.append(1)
        if len(tries) > retry.MAX_LOSSES:
            return
        if ends_all:
            query(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                f"WHERE datname = current_database() AND pid NOT IN (pg_backend_pid(), {spared})"
            )
        query("SELECT pg_terminate_backend(pg_backend_pid())")

    @workflow(name="test.copy")
    def body():
        copy()

    ((spared,),) = query("SELECT pg_backend_pid()")
    run = body.enqueue()
    worker.start()
    until(lambda: run.status in (Status.SUCCESS, Status.ERROR))
    assert run.status == status


@pytest.mark.parametrize("max_pause", [30, 0.02], ids=["quick", "slow"])
def test_runs_on_their_last_crash_recovery_attempt_are_executed_one_at_a_time(
    worker, settings, monkeypatch, max_pause
):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 3}
    monkeypatch.setattr(admission, "MAX_PAUSE", max_pause)
    alone = threading.Lock()

    @workflow(name="test.suspect")
    def suspect():
        if not alone.acquire(blocking=False):
            return "in company"
        time.sleep(0.05)
        alone.release()
        return "alone"

    runs = [suspect.enqueue() for _ in range(3)]
    WorkflowStatus.objects.update(claims=3)
    worker.start()
    assert [run.result(timeout=30) for run in runs] == ["alone"] * 3


def test_a_worker_that_claims_two_runs_suspected_of_causing_crashes_requeues_one_first(worker, settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 3}

    @step
    def count_running():
        return WorkflowStatus.objects.filter(status=Status.PENDING).count()

    @workflow(name="test.suspect")
    def suspect():
        return count_running()

    def delay_release(verb, **kwargs):
        if verb == "release":
            time.sleep(0.2)

    runs = [suspect.enqueue() for _ in range(2)]
    WorkflowStatus.objects.update(claims=3)
    transition.connect(delay_release)
    try:
        worker.start()
        assert [run.result(timeout=30) for run in runs] == [1, 1]
    finally:
        transition.disconnect(delay_release)


def test_a_worker_stops_claiming_while_it_executes_a_run_suspected_of_crashing_workers(worker, settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 3}
    released = []

    @workflow(name="test.suspect")
    def suspect():
        time.sleep(0.1)

    def note_release(verb, **kwargs):
        if verb == "release":
            released.append(kwargs)

    queues = Queue.objects.bulk_create([Queue("first"), Queue("second")])
    runs = [suspect.using(queue=queue.name).enqueue() for queue in queues]
    WorkflowStatus.objects.update(claims=3)
    transition.connect(note_release)
    try:
        worker.start()
        for run in runs:
            run.result(timeout=30)
    finally:
        transition.disconnect(note_release)
    assert not released  # A crash between the claim and the release would have counted against both runs.


def test_a_stall_of_the_process_is_not_mistaken_for_a_database_that_does_not_answer(monkeypatch):
    class Waits(Service):
        def tick(self):
            query("SELECT pg_advisory_xact_lock(7)")
            return 60.0

    now, cuts = [time.monotonic()], []
    monkeypatch.setattr(monitors, "time", type("Clock", (), {"monotonic": lambda: now[0]}))
    monkeypatch.setattr(ServiceThread, "stuck_for", 100.0)
    thread = ServiceThread("poller", Waits(), using="default")
    dog = monitors.Watchdog({"poller": thread}, 10, on_cut=lambda: cuts.append(1), on_heartbeat_waiting=list)
    query("SELECT pg_advisory_lock(7)")
    thread.start()
    try:
        until(lambda: query("SELECT FROM pg_locks WHERE locktype = 'advisory' AND objid = 7 AND NOT granted"))
        now[0] += 100
        dog.check()
        assert not cuts
        for _ in range(11):
            now[0] += 1
            dog.check()
        assert cuts
    finally:
        query("SELECT pg_advisory_unlock(7)")
        thread.stop()
