"""A complete worker in the test process, from startup to shutdown."""

import asyncio
import json
import logging
import signal
import sys
import threading
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.core.management import CommandError, call_command
from django.db import connection

from django_durable import Status, asleep, step, workflow
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.maintenance.retention import Pruner
from django_durable.worker.options import WorkerOptions
from django_durable.worker.pool import slots
from django_durable.worker.pool.admission import Throughput
from django_durable.worker.services.timing import LISTENING_INTERVAL, FullPoll
from django_durable.worker.signals import StopRequests
from django_durable.worker.worker import Worker, get_resident_megabytes
from django_durable.workflows.execution import Execution
from tests.factories import ExecutorFactory, QueueFactory, WorkflowFactory
from tests.support.waiting import until
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo, two_steps

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.rotating]
LONGEST = 30


def burst(*arguments: str) -> None:
    call_command("run_queues", "--burst", "--slots=3", *arguments)


def test_a_burst_worker_executes_all_ready_runs_and_cleans_up_after_itself():
    handles = two_steps.enqueue_many([((), {})] * 10)
    before = set(threading.enumerate())
    handlers = signal.getsignal(signal.SIGTERM), signal.getsignal(signal.SIGINT)
    burst()
    assert {handle.status for handle in handles} == {Status.SUCCESS}
    assert set(threading.enumerate()) <= before
    assert (signal.getsignal(signal.SIGTERM), signal.getsignal(signal.SIGINT)) == handlers
    assert not Executor.objects.exists()


def test_a_burst_worker_ends_when_there_are_no_runs():
    burst()
    assert not Executor.objects.exists()


@pytest.mark.slow
def test_a_burst_worker_finishes_its_pruning(settings):
    settings.DURABLE = {"RETENTION": {"SUCCESS": timedelta(hours=1)}}
    long_ago = datetime(2020, 1, 1, tzinfo=UTC)
    WorkflowStatus.objects.bulk_create(WorkflowFactory.build_batch(8000, completed_at=long_ago))
    burst()
    assert not WorkflowStatus.objects.exists()


def test_a_burst_worker_ends_although_its_pruning_fails(monkeypatch, caplog):
    def fail(pruner):
        raise RuntimeError("cannot prune")

    monkeypatch.setattr(Pruner, "run_once", fail)
    burst()
    assert "cannot prune" in caplog.text


def test_a_burst_worker_executes_the_runs_that_its_runs_enqueue():
    made = []

    @workflow(name="test.burst.grow")
    def grow(depth: int) -> None:
        if depth:
            made.append(grow.enqueue(depth - 1))

    first = grow.enqueue(5)
    burst()
    assert first.status == Status.SUCCESS
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == 6


def test_a_burst_worker_serves_a_queue_that_its_last_run_has_created():
    @workflow(name="test.burst.branch")
    def branch() -> None:
        echo.using(queue=step(name="create")(lambda: QueueFactory().name)()).enqueue(1)

    branch.enqueue()
    burst()
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == 2


def test_a_burst_worker_polls_again_before_exiting_if_a_run_ended_during_its_last_poll():
    supervisor = Worker(WorkerOptions(using="default", burst=True, maintains=False), StopRequests())
    poller, active = supervisor.threads.poller, supervisor.threads.slots.active
    echo.enqueue(1)
    execution = Execution(*claim_ready(1))
    assert not supervisor.check_for_exit()
    active.add([execution], "sync")
    poller.timing.last_full_poll = FullPoll(
        1, found=False
    )  # it looked while the run was about to put another in line
    active.remove(execution, "succeeded")
    assert not supervisor.check_for_exit()
    assert not supervisor.check_for_exit()
    poller.timing.last_full_poll = FullPoll(2, found=False)
    assert supervisor.check_for_exit()


def test_a_burst_worker_exits_if_other_workers_have_filled_the_limit():
    Queue.objects.update(concurrency=1)
    WorkflowFactory.create(status=Status.PENDING, executor=ExecutorFactory.create())
    waiting = echo.enqueue(1)
    burst()
    assert waiting.status == Status.ENQUEUED


def test_a_burst_worker_finishes_all_runs_if_its_own_runs_fill_the_limit():
    Queue.objects.update(concurrency=1)
    echo.enqueue_many([((number,), {}) for number in range(5)])
    burst()
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.SUCCESS}


@pytest.mark.slow
def test_limit_capacity_is_freed_once_the_code_of_a_cancelled_run_stops():
    Queue.objects.update(concurrency=1)
    began, ends, next_began = threading.Event(), threading.Event(), threading.Event()
    seen = []

    @workflow(name="test.burst.works_on")
    def works_on() -> None:
        began.set()
        assert ends.wait(LONGEST)

    @workflow(name="test.burst.next")
    def follows() -> None:
        next_began.set()

    def cancel() -> None:
        assert began.wait(LONGEST)
        first.cancel()
        seen.append(next_began.wait(0.5))
        ends.set()
        connection.close()

    first, second = works_on.enqueue(), follows.enqueue()
    canceller = threading.Thread(target=cancel)
    canceller.start()
    burst()
    canceller.join()
    assert (seen, first.status, second.status) == ([False], Status.CANCELLED, Status.SUCCESS)


def test_a_burst_worker_executes_overdue_runs_and_the_runs_of_lost_workers():
    lost = ExecutorFactory.create(lost=True)
    orphan = echo.enqueue(1)

    claim_ready(1, executor=lost.id)
    delayed = echo.using(delay=0.001).enqueue(2)
    burst()
    assert (orphan.status, delayed.status) == (Status.SUCCESS, Status.SUCCESS)


def test_a_worker_with_the_no_maintenance_flag_does_not_queue_delayed_runs():
    delayed = echo.using(delay=0.001).enqueue(2)
    burst("--no-maintenance")
    assert delayed.status == Status.DELAYED


def test_a_worker_serves_only_the_queues_that_its_options_select():
    for name in ("a", "b"):
        QueueFactory.create(name=name)
    handles = {name: echo.using(queue=name).enqueue(1) for name in ("a", "b", "default")}
    burst("--queue=a", "--queue=b", "--exclude=b")
    done = {name for name, handle in handles.items() if handle.status == Status.SUCCESS}
    assert done == {"a"}


def test_a_worker_ends_after_max_tasks_runs():
    echo.enqueue_many([((number,), {}) for number in range(10)])
    call_command("run_queues", "--slots=1", "--max-tasks=3")
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == 3
    assert WorkflowStatus.objects.filter(status=Status.ENQUEUED, claims=0).count() == 7


def test_a_worker_that_exceeds_max_memory_exits_after_its_runs_have_ended(caplog):
    @workflow
    def export():
        until(lambda: "recycling" in events(caplog))

    run = export.enqueue()
    with caplog.at_level(logging.INFO, "django_durable"):
        call_command("run_queues", "--max-memory=1", "--shutdown-timeout=0")
    assert run.status == Status.SUCCESS
    assert "recycled" in events(caplog)


def test_a_run_that_outlasts_the_shutdown_timeout_is_released():
    let_go, entered = threading.Event(), threading.Event()

    @workflow(name="test.supervisor.long")
    def long() -> None:
        entered.set()
        assert let_go.wait(LONGEST)

    run = long.enqueue()
    requests = StopRequests()
    options = WorkerOptions(using="default", slots=1, shutdown_timeout=0.1)
    supervisor = Worker(options, requests)
    verdicts: list[Any] = []
    thread = threading.Thread(target=lambda: verdicts.append(supervisor.run()))
    thread.start()
    try:
        assert entered.wait(LONGEST)
        requests.stop()
        thread.join(LONGEST)
        (exit_status,) = verdicts
        assert (exit_status.code, exit_status.is_hung) == (0, True)
        assert (run.status, run.record.claims) == (Status.ENQUEUED, 0)
        assert not Executor.objects.exists()
    finally:
        let_go.set()
        assert supervisor.threads.slots.join(time.monotonic() + LONGEST)
    assert run.status == Status.ENQUEUED


def test_claiming_ahead_preserves_fair_order_and_requeues_unstarted_runs_at_shutdown(
    monkeypatch,
):
    # However slow the machine is, the worker finds its runs quick, and releases none for being stalled.
    monkeypatch.setattr(Throughput, "record", lambda self, ended, now: setattr(self, "per_second", 100))
    monkeypatch.setattr(slots, "STALLED", 10 * LONGEST)
    monkeypatch.setattr(slots, "MAX_WAIT_FOR_SLOT", 10 * LONGEST)
    Queue.objects.set("default", fair=True)
    requests, let_go, entered = StopRequests(), threading.Event(), threading.Event()
    worker = Worker(WorkerOptions(using="default", slots=1), requests)
    claimed = WorkflowStatus.objects.filter(status=Status.PENDING)
    executed, in_flight = [], []

    @workflow(name="test.fair", partition_key="{tenant}")
    def job(tenant: str, number: int) -> None:
        work(tenant, number)

    @step
    def work(tenant: str, number: int) -> None:
        executed.append((tenant, number))
        if let_go.is_set():
            in_flight.append(claimed.filter(partition_key=tenant).count())
        elif len(executed) >= 30 and worker.threads.slots.unstarted:
            entered.set()
            assert let_go.wait(LONGEST)

    calls = [(tenant, number) for tenant in "abc" for number in range(25)]
    job.enqueue_many([(call, {}) for call in calls])
    thread = threading.Thread(target=worker.run)
    thread.start()
    try:
        assert entered.wait(LONGEST)
        assert claimed.filter(executor=Executor.objects.get()).count() > 1
        requests.stop()
        until(lambda: claimed.count() == 1)  # The others are released while this one is still running.
    finally:
        requests.stop()
        let_go.set()
        thread.join(LONGEST)
    assert all(sum(tenant == each for tenant, _ in executed[:30]) >= 7 for each in "abc")
    assert WorkflowStatus.objects.filter(status=Status.SUCCESS).count() == len(executed)
    assert WorkflowStatus.objects.filter(status=Status.ENQUEUED, claims=0).count() == 75 - len(executed)

    Queue.objects.set("default", partition_concurrency=1)
    burst()
    assert set(in_flight) == {1}
    assert sorted(executed, key=lambda call: call[0]) == calls  # each once, in its tenant's order


def test_a_service_thread_that_died_is_started_again(caplog):
    supervisor = Worker(WorkerOptions(using="default", slots=1), StopRequests())
    threads = supervisor.threads
    threads.start()
    try:
        service_thread = threads.service_threads["poller"]
        service_thread.stop(LONGEST)
        service_thread.is_stopping = False  # as if it had ended by itself
        supervisor._watch()
        assert service_thread.is_alive
        assert "dead_part" in events(caplog)
    finally:
        threads.stop_claiming()
        assert threads.finish(time.monotonic() + LONGEST)


def test_a_worker_logs_its_options_at_the_start_and_its_counts_at_the_end(caplog, monkeypatch):
    monkeypatch.setattr("django_durable.worker.startup.isolated_steps", set())
    echo.enqueue(1)
    with caplog.at_level(logging.INFO, "django_durable"):
        burst("--queue=default")
    by_event = {record.event: record for record in caplog.records}
    start, end = by_event["start"], by_event["end"]
    assert (start.queues, start.slots, start.connections) == ("default", 3, 15)
    assert (end.claimed, end.succeeded, end.released) == (1, 1, 0)
    assert by_event["workflow"].outcome == "succeeded"
    assert not [record for record in caplog.records if record.levelno > logging.INFO]


def test_an_outcome_is_logged_after_its_commit(caplog):
    committed = []

    def note(record: logging.LogRecord) -> bool:
        def read() -> None:
            committed.append(WorkflowStatus.objects.get(pk=record.workflow_id).status)
            connection.close()

        if record.event == "workflow":
            other = threading.Thread(target=read)  # another connection: it sees what is committed
            other.start()
            other.join(LONGEST)
        return True

    caplog.handler.addFilter(note)
    echo.enqueue_many([((number,), {}) for number in range(5)])
    with caplog.at_level(logging.INFO, "django_durable"):
        burst()
    caplog.handler.removeFilter(note)
    assert committed == [Status.SUCCESS] * 5


@pytest.mark.slow
def test_a_run_timeout_is_enforced_without_waiting_for_the_next_poll():
    let_go, times = threading.Event(), []

    @workflow(name="test.supervisor.timed", timeout=1)
    def timed() -> None:
        times.append(time.monotonic())
        assert let_go.wait(LONGEST)

    requests = StopRequests()
    supervisor = Worker(WorkerOptions(using="default", slots=1), requests)
    thread = threading.Thread(target=supervisor.run)
    thread.start()
    try:
        until(lambda: supervisor.threads.listener.is_reliable)  # Its polls are now ten seconds apart.
        run = timed.enqueue()
        until(lambda: run.status == Status.CANCELLED)
        assert time.monotonic() - times[0] < LISTENING_INTERVAL / 2
    finally:
        let_go.set()
        requests.stop()
        thread.join(LONGEST)


@pytest.mark.slow
def test_a_deadline_is_enforced_during_a_graceful_shutdown():
    entered, let_go = threading.Event(), threading.Event()

    @workflow(name="test.supervisor.late", timeout=1)
    def late() -> None:
        entered.set()
        assert let_go.wait(LONGEST)

    run = late.enqueue()
    requests = StopRequests()
    supervisor = Worker(WorkerOptions(using="default", slots=1), requests)
    thread = threading.Thread(target=supervisor.run)
    thread.start()
    try:
        assert entered.wait(LONGEST)
        requests.stop()
        until(lambda: run.status == Status.CANCELLED)
    finally:
        let_go.set()
        thread.join(LONGEST)
    assert run.status == Status.CANCELLED


def test_a_heartbeat_file_that_cannot_be_written_is_refused(tmp_path):
    with pytest.raises(CommandError, match="cannot write to"):
        burst(f"--heartbeat-file={tmp_path}/missing/beat")


def test_a_worker_logs_json_lines_with_format_json(capsys):
    echo.enqueue(1)
    burst("--format=json")
    lines = [json.loads(line) for line in capsys.readouterr().err.splitlines()]
    assert {"start", "registered", "workflow", "end"} <= {line["event"] for line in lines}
    assert all({"at", "level", "logger", "message"} <= line.keys() for line in lines)


@pytest.mark.parametrize(
    ("argument", "word"),
    [
        ("--slots=0", "at least 1"),
        ("--slots=x", "expected an integer"),
        ("--poll-interval=0", "at least 0.01"),
        ("--poll-interval=nan", "at least 0.01"),
        ("--poll-interval=inf", "at most"),
        ("--shutdown-timeout=-1", "at least 0"),
        ("--max-tasks=0", "at least 1"),
        ("--database=nowhere", "nowhere"),
        ("--format=xml", "xml"),
    ],
)
def test_an_invalid_option_raises_a_command_error(argument, word):
    with pytest.raises(CommandError, match=word):
        call_command("run_queues", argument)


def test_a_worker_writes_its_heartbeat_file(tmp_path: Path):
    file = tmp_path / "beat"
    burst(f"--heartbeat-file={file}", "--worker-id=here")
    assert file.exists()


def test_a_relative_heartbeat_file_stays_in_place_when_the_directory_changes(tmp_path, monkeypatch):
    (elsewhere := tmp_path / "elsewhere").mkdir()
    monkeypatch.chdir(tmp_path)
    worker = BackgroundWorker(heartbeat_file="beat")
    monkeypatch.chdir(elsewhere)
    worker.start()
    try:
        until(lambda: list(tmp_path.rglob("beat")))
    finally:
        worker.stop()
    assert not (elsewhere / "beat").exists()


def events(caplog: pytest.LogCaptureFixture) -> list[str]:
    return [record.event for record in caplog.records if hasattr(record, "event")]


def test_the_event_loop_survives_an_asyncio_task_that_calls_sys_exit():
    async def exits():
        sys.exit(2)

    @workflow(name="test.worker.exits")
    async def body(does_exit):
        await asyncio.gather(exits() if does_exit else asyncio.sleep(0))

    first, second = body.enqueue(True), body.enqueue(False)
    burst("--async-slots=1")
    assert (first.status, second.status) == (Status.ERROR, Status.SUCCESS)


@pytest.mark.slow
def test_reaching_max_tasks_lets_the_last_run_finish_regardless_of_the_shutdown_timeout():
    @workflow(name="test.worker.last")
    async def last():
        await asleep(0.3)  # short enough to stay in the worker

    run = last.enqueue()
    burst("--max-tasks=1", "--shutdown-timeout=0")
    assert run.status == Status.SUCCESS


def test_get_resident_megabytes_returns_a_plausible_size():
    assert 10 < get_resident_megabytes() < 10_000
