"""`start()` executes a durable run immediately in the calling process."""

import os
import sys
import threading

import pytest
from asgiref.sync import async_to_sync
from django.core.management import CommandError, call_command
from django.db import OperationalError, connection, transaction

from django_durable import Status, sleep, step, workflow, workflow_id
from django_durable.database import statements
from django_durable.exceptions import InsideWorkflow, InvalidOption, NotSerializable, WorkflowCancelled
from django_durable.models import Executor, Limit, Queue, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.signals import transition
from django_durable.worker import inline
from django_durable.worker.maintenance.recovery import delete_executor
from django_durable.workflows.runner import Runner
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture(autouse=True)
def default_queue(transactional_db):
    Queue.objects.get_or_create(name="default")
    yield
    wait_for_started_runs()
    inline._executors.clear()


def wait_for_started_runs():
    for executor in inline._executors.values():
        executor._threads.shutdown()


def declare(function):
    return workflow(name=function.__name__)(function)


def test_a_run_begun_with_start_is_cancelled_at_its_deadline_without_a_worker():
    let_go = threading.Event()

    @declare
    def late():
        assert let_go.wait(30)

    run = late.using(timeout=0.3).start()
    with pytest.raises(WorkflowCancelled):
        run.result(timeout=10)
    let_go.set()
    wait_for_started_runs()
    assert run.status == Status.CANCELLED


def test_start_executes_the_run_on_another_thread_of_the_same_process():
    @step
    def place():
        return os.getpid(), threading.current_thread().name

    @declare
    def where():
        return place()

    pid, thread = where.start().result(timeout=10)
    assert pid == os.getpid()
    assert thread.startswith("durable-start")


def test_start_in_a_transaction_executes_the_run_only_if_and_when_the_transaction_commits():
    with transaction.atomic():
        run = echo.start(1)
        assert run.status == Status.ENQUEUED
    assert run.result(timeout=10) == 1
    with transaction.atomic():
        echo.using(id="gone").start(1)
        transaction.set_rollback(True)
    assert not WorkflowStatus.objects.filter(pk="gone").exists()


@pytest.mark.parametrize(
    "change",
    [
        "UPDATE durable_queue SET paused_at = now()",
        "UPDATE durable_queue SET concurrency = 1",
        "DELETE FROM durable_queue",
        "INSERT INTO durable_limit (key, max_running) VALUES ('k', 1)",
    ],
)
def test_start_leaves_the_run_queued_if_its_queue_or_limit_changes_before_the_commit(change):
    peer = connection.copy()
    with transaction.atomic():
        run = echo.using(limit_key="k").start(1)
        with peer.cursor() as cursor:
            cursor.execute(change)
    peer.close()
    wait_for_started_runs()
    assert run.status == Status.ENQUEUED


def test_start_registers_the_calling_process_in_the_database_only_while_the_run_executes():
    held, go = threading.Event(), threading.Event()

    @step
    def hold():
        held.set()
        go.wait(10)

    @declare
    def holds():
        hold()

    run = holds.start()
    assert held.wait(10)
    executor = Executor.objects.get()
    assert (executor.pid, run.record.executor_id) == (os.getpid(), executor.id)
    go.set()
    run.result(timeout=10)
    wait_for_started_runs()
    assert not Executor.objects.exists()


class Frozen:
    """A run that is held in a step, in a process that was frozen past its lease: others took it for lost."""

    def __init__(self, declare):
        self.held, self.go = threading.Event(), threading.Event()

        @step
        def hold():
            self.held.set()
            self.go.wait(10)

        @declare
        def holds():
            hold()

        holds.start()
        assert self.held.wait(10)
        self.process = inline._get_executor("default")
        self.lost = Executor.objects.get().id
        self.process._heartbeat.trusted_until = 0.0
        lost = {"executor": self.lost, "batch": 10, "max_claims": 101, "refused": []}
        lost |= {"quarantined": [], "crash_records": "{}"}
        statements.fetch("update_runs_of_crashed", lost, "default")
        assert delete_executor(self.lost, "default")

    def end(self):
        self.go.set()
        self.process._threads.shutdown()


@pytest.fixture
def frozen():
    frozen = Frozen(declare)
    yield frozen
    frozen.end()


def test_start_still_works_after_the_calling_process_was_wrongly_declared_dead(frozen, caplog):
    @step
    def owner():
        return WorkflowStatus.objects.get(pk=workflow_id()).executor_id

    @declare
    def asks():
        return owner()

    run = asks.start()
    claimed_by = run.result(timeout=10)
    successor = Executor.objects.get()
    assert (claimed_by, successor.pid) == (successor.id, os.getpid())
    (told,) = [record for record in caplog.records if record.name == "django_durable.start"]
    assert (told.executor, told.successor) == (str(frozen.lost), str(successor.id))
    frozen.end()
    assert not Executor.objects.exists()


def test_a_process_that_called_start_registers_again_after_losing_its_lease(frozen):
    frozen.process._renew_at = 0.0
    frozen.process.tick()
    assert Executor.objects.get().id == frozen.process._heartbeat.executor != frozen.lost
    frozen.end()
    assert not Executor.objects.exists()


def test_start_logs_the_error_and_cleans_up_if_it_cannot_unregister_the_calling_process(monkeypatch, caplog):
    @declare
    def returns():
        return 1

    def refuse(executor, using):
        monkeypatch.undo()
        raise OperationalError("not now")

    monkeypatch.setattr("django_durable.worker.services.heartbeat.delete_executor", refuse)
    returns.start().result(timeout=10)
    wait_for_started_runs()
    assert "not now" in caplog.text
    assert inline._get_executor("default")._heartbeat.executor is None


def test_a_run_begun_with_start_is_suspended_during_a_long_sleep():
    @declare
    def sleeps():
        sleep(3600)

    run = sleeps.start()
    wait_for_started_runs()
    assert (run.status, run.record.executor_id) == (Status.WAITING, None)


def test_a_replay_after_an_outage_gets_the_original_arguments_even_if_the_workflow_mutated_them():
    cuts = []

    @declare
    def appends(items):
        items.append("mine")
        if not cuts:
            cuts.append(1)
            with unsealed(), connection.cursor() as cursor:
                cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")
        return items

    assert appends.start(["given"]).result(timeout=10) == ["given", "mine"]
    assert cuts == [1]


def test_start_logs_an_internal_crash_and_leaves_the_run_to_a_worker(caplog, monkeypatch):
    @declare
    def returns():
        return 1

    monkeypatch.setattr(Runner, "execute_here", lambda *_: sys.exit("broken"))
    run = returns.start()
    wait_for_started_runs()
    (told,) = [record for record in caplog.records if record.name == "django_durable.start"]
    assert (told.levelname, told.workflow_id) == ("CRITICAL", run.id)
    assert (run.status, run.record.executor_id) == (Status.DELAYED, None)


@pytest.mark.parametrize("limits", [{"concurrency": 1}, {"worker_concurrency": 2}])
def test_start_rejects_delays_unknown_queues_and_runs_that_are_subject_to_a_limit(limits):
    Queue.objects.create(name="tight", **limits)
    Limit.objects.create(key="limited", max_running=1)
    for options in ({"queue": "tight"}, {"queue": "not there"}, {"limit_key": "limited"}, {"delay": 1}):
        with pytest.raises(InvalidOption):
            echo.using(**options).start(1)
    assert not WorkflowStatus.objects.exists()


@pytest.mark.parametrize(("options", "given"), [({}, object()), ({"delay": 1}, 1)])
def test_start_refuses_invalid_options_and_arguments_before_any_query(
    django_assert_num_queries, options, given
):
    with django_assert_num_queries(0), pytest.raises((InvalidOption, NotSerializable)):
        echo.using(**options).start(given)


def test_start_is_refused_inside_a_workflow():
    @declare
    def wrong():
        echo.start(1)

    with pytest.raises(InsideWorkflow):
        wrong.start().result(timeout=10)


def test_start_leaves_the_run_queued_if_a_transition_receiver_rejects_the_claim():
    def refuse(verb, **_):
        if verb == "claim":
            raise ValueError("not now")

    transition.connect(refuse)
    try:
        run = echo.start(1)
        wait_for_started_runs()
    finally:
        transition.disconnect(refuse)
    assert run.status == Status.ENQUEUED


def test_a_process_that_only_starts_runs_does_not_count_as_a_worker():
    began, let_go = threading.Event(), threading.Event()

    @workflow(name="test.start.long")
    def long():
        began.set()
        assert let_go.wait(30)

    run = long.start()
    try:
        assert began.wait(30)
        with pytest.raises(CommandError, match="no worker is alive"):
            call_command("durable_health")
    finally:
        let_go.set()
    run.result(timeout=30)


def test_astart_executes_the_run_without_a_worker():
    run = async_to_sync(echo.using(id="here").astart)(1)
    assert (run.id, run.result(timeout=10)) == ("here", 1)
