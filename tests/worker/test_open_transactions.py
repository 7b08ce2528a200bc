"""An open transaction of the application holds up only the runs that need the rows it has locked."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import timedelta

import pytest
from django.db import connection, connections, transaction
from django.utils import timezone

from django_durable import (
    Status,
    arecv,
    asend,
    control,
    get_event,
    recv,
    schedules,
    send,
    send_many,
    set_event,
    step,
    workflow,
)
from django_durable.database import locks
from django_durable.models import Limit, Message, Queue, Schedule, WorkflowStatus
from django_durable.schedules.firing import Scheduler
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.maintenance.recovery import Recovery
from django_durable.worker.maintenance.timers import cancel_overdue, enqueue_woken
from tests.support.waiting import until
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

SLOTS = 2
MANY = 3 * SLOTS


@contextmanager
def left_open(function, *args, **kwargs):
    """Call a function in a transaction on another connection, and yield its process id until it commits."""
    block = transaction.atomic()

    def begin():
        block.__enter__()
        function(*args, **kwargs)
        return connection.connection.info.backend_pid

    with ThreadPoolExecutor(1) as thread:
        try:
            yield thread.submit(begin).result()
        finally:
            thread.submit(block.__exit__, None, None, None).result()
            thread.submit(connections.close_all).result()


@pytest.fixture
def start_worker(transactional_db):
    worker = BackgroundWorker(slots=SLOTS, async_slots=SLOTS, poll_interval=0.05)
    yield worker.start
    worker.stop()


@workflow(name="open.ledger")
def ledger():
    return recv()


@workflow(name="open.parent")
def parent(name):
    return ledger.using(id=name)()


@workflow(name="open.reindex", schedulable=True)
def reindex():
    pass


@step
def send_in_step():
    send("ledger", 1)


@step(limit_key="api")
def limited():
    pass


follow = reindex.using(deduplication_id="index", on_duplicate="follow", delay=3600)


def lock_everything():
    send("ledger", 0)
    follow.enqueue()
    Limit.objects.set("api", max_starts=2000, window=1)


CALLS = {
    "send": lambda: send("ledger", 1),
    "send in a step": send_in_step,
    "command": lambda: control.set_attributes("ledger", {"seen": True}),
    "wait for a result": lambda: control.handle("ledger").result(),
    "enqueue": follow.enqueue,
    "limited step": limited,
}


@pytest.mark.parametrize("call", CALLS.values(), ids=CALLS)
def test_runs_that_wait_for_a_lock_free_their_slots(start_worker, call):
    @workflow(name="open.caller")
    def caller():
        call()

    Limit.objects.set("api", max_starts=1000, window=1)
    ledger.using(id="ledger").enqueue()
    drain()
    with left_open(lock_everything):
        runs = [caller.enqueue() for _ in range(MANY)]
        start_worker()
        assert echo.enqueue(1).result(timeout=20) == 1
        assert {run.status for run in runs} == {Status.PENDING}
    assert [run.result(timeout=20) for run in runs] == [None] * MANY
    assert Message.objects.count() == 1 + (MANY if call in (CALLS["send"], send_in_step) else 0)


def test_async_runs_that_wait_for_a_lock_free_their_slots_and_threads(start_worker):
    @workflow(name="open.async_sender")
    async def sender():
        await asend("ledger", 1)

    @workflow(name="open.async_other")
    async def other():
        return await arecv(timeout=0)

    ledger.using(id="ledger").enqueue()
    drain()
    with left_open(send, "ledger", 0):
        runs = [sender.enqueue() for _ in range(10)]
        start_worker()
        assert other.enqueue().result(timeout=20) is None
    assert [run.result(timeout=20) for run in runs] == [None] * 10


def test_a_step_that_waits_for_a_lock_keeps_what_a_stored_function_has_set(start_worker, caplog, monkeypatch):
    @step
    def send_as_tenant():
        with connection.cursor() as cursor:
            cursor.execute("SELECT select_tenant('acme')")
        send("ledger", 1)
        with connection.cursor() as cursor:
            cursor.execute("SELECT current_setting('app.tenant', true)")
            return cursor.fetchone()[0]

    @workflow(name="open.caller")
    def caller():
        return send_as_tenant()

    monkeypatch.setattr(locks, "LONG_LOCK", 0.3)
    ledger.using(id="ledger").enqueue()
    drain()
    with connection.cursor() as cursor:
        cursor.execute(
            "CREATE FUNCTION select_tenant(text) RETURNS text RETURN set_config('app.tenant', $1, false)"
        )
        try:
            with left_open(send, "ledger", 0):
                run = caller.enqueue()
                start_worker()
                until(lambda: "locked by an open transaction" in caplog.text)
            assert run.result(timeout=20) == "acme"
        finally:
            cursor.execute("DROP FUNCTION select_tenant")


def test_runs_that_keep_their_sessions_while_they_wait_for_a_lock_free_their_slots(start_worker):
    @step
    def query_and_send():
        with connection.cursor() as cursor:
            cursor.execute("SELECT count(*) FROM auth_user")
        send("ledger", 1)

    @workflow(name="open.raw_caller")
    def caller():
        query_and_send()

    @workflow(name="open.unrelated")
    def unrelated():
        return "done"

    ledger.using(id="ledger").enqueue()
    drain()
    with left_open(send, "ledger", 0):
        runs = [caller.enqueue() for _ in range(SLOTS + 1)]
        other = unrelated.enqueue()
        start_worker()
        assert other.result(timeout=20) == "done"
    assert [run.result(timeout=20) for run in runs] == [None] * len(runs)


def test_runs_blocked_by_an_uncommitted_send_free_their_worker_slots(start_worker):
    runs = [ledger.enqueue() for _ in range(MANY)]
    with left_open(send_many, runs, "hello"):
        start_worker()
        assert echo.enqueue(1).result(timeout=20) == 1
    assert [run.result(timeout=20) for run in runs] == ["hello"] * MANY


def test_a_finished_child_frees_its_worker_slot_even_if_its_parents_row_is_locked(start_worker):
    parents = [parent.enqueue(f"child {number}") for number in range(MANY)]
    drain()
    send_many([f"child {number}" for number in range(MANY)], "done")
    with left_open(control.set_priority, parents, 1):
        start_worker()
        assert echo.enqueue(1).result(timeout=20) == 1
    assert [run.result(timeout=20) for run in parents] == ["done"] * MANY


def test_runs_that_resume_after_a_lock_wait_do_not_exceed_the_slot_count(start_worker):
    working, seen = set(), []

    @step
    def work():
        working.add(threading.get_ident())
        seen.append(len(working))
        time.sleep(0.05)
        working.remove(threading.get_ident())

    @workflow(name="open.publisher")
    def publisher():
        set_event("stage", 1)
        work()

    @workflow(name="open.watcher")
    def watcher(run_id):
        return get_event(run_id, "stage", timeout=3600)

    watchers = [watcher.enqueue(str(number)) for number in range(MANY)]
    drain()
    with left_open(control.set_priority, watchers, 1):
        runs = [publisher.using(id=str(number)).enqueue() for number in range(MANY)]
        start_worker()
        until(lambda: {run.status for run in runs} == {Status.PENDING})
    for run in runs:
        run.result(timeout=20)
    assert len(seen) == MANY
    assert max(seen) <= SLOTS


def test_a_blocking_transaction_is_logged_once(start_worker, caplog, monkeypatch):
    monkeypatch.setattr(locks, "_reports", {})
    ledger.using(id="ledger").enqueue()
    drain()
    with left_open(send, "ledger", 0) as pid:
        sender = workflow(name="open.sender")(lambda: send("ledger", 1))
        runs = [sender.enqueue() for _ in range(2)]
        start_worker()
        until(lambda: f"server process {pid}" in caplog.text)
    (record,) = (each for each in caplog.records if getattr(each, "event", "") == "row_locked")
    assert any(run.id in record.getMessage() for run in runs)


@pytest.mark.parametrize("column", ["deadline", "expires_at"])
def test_a_run_with_a_locked_parent_does_not_keep_others_from_timing_out(column):
    waiting = parent.enqueue("child")
    drain()
    control.cancel("child")
    WorkflowStatus.objects.filter(pk=waiting.id).update(wake_at=None)
    control.resume("child")
    WorkflowStatus.objects.filter(pk="child").update(awaited=True)
    other = echo.enqueue(1)
    WorkflowStatus.objects.exclude(pk=waiting.id).update(**{column: timezone.now() - timedelta(hours=1)})
    with left_open(control.set_priority, waiting, 1):
        assert cancel_overdue("default", batch=1).total == 1
        assert other.status == Status.CANCELLED
    overdue = cancel_overdue("default")
    assert overdue.timed_out + overdue.expired == ("child",)
    assert waiting.record.wake_at is not None


def test_a_run_with_a_locked_parent_does_not_keep_others_from_being_recovered():
    waiting = parent.enqueue("child")
    drain()
    send("child", 1)
    other = echo.enqueue(1)
    claim_ready(2)
    WorkflowStatus.objects.filter(pk="child").update(claims=1000)
    control.handle("child").record.executor.delete()
    recovery = Recovery("default", lease=0.0, clock=lambda: 0.0)
    with left_open(control.set_priority, waiting, 1):
        assert recovery.run_once().run_ids == [other.id]
    assert recovery.run_once().parked == 1
    assert waiting.record.wake_at is not None


def test_locked_runs_do_not_keep_later_ones_from_waking():
    Queue.objects.set("default", waiting_holds_slot=False)
    first, second = ledger.enqueue(), ledger.enqueue()
    drain()
    send(first, 1)
    send(second, 2)
    with left_open(control.set_priority, first, 1):
        assert enqueue_woken("default", batch=1).total() == 1


def test_a_schedule_whose_deduplication_id_is_locked_does_not_stop_the_others():
    schedules.set("blocked", reindex.using(deduplication_id="index"), every=60)
    schedules.set("free", reindex, every=60)
    due = timezone.now() - timedelta(seconds=1)
    Schedule.objects.update(next_at=due)
    with left_open(follow.enqueue):
        Scheduler("default").run_once()
    assert list(WorkflowStatus.objects.exclude(schedule_name=None).values_list("schedule_name")) == [
        ("free",)
    ]
    assert Schedule.objects.get(pk="blocked").next_at == due


@pytest.mark.parametrize("age", [0, 3600])
def test_two_transactions_can_enqueue_the_same_run_id_and_then_update_the_run_without_deadlock(age):
    once, both_have_enqueued = echo.using(id="once"), threading.Barrier(2)
    once.enqueue(1)
    WorkflowStatus.objects.update(updated_at=timezone.now() - timedelta(seconds=age))

    def view(priority):
        try:
            with transaction.atomic():
                run = once.enqueue(1)
                both_have_enqueued.wait(20)
                control.set_priority(run, priority)
        finally:
            connections.close_all()

    with ThreadPoolExecutor(2) as threads:
        list(threads.map(view, [1, 2]))
    assert WorkflowStatus.objects.get().priority in (1, 2)


@pytest.mark.parametrize("limits", [{}, {"concurrency": 5}])
def test_an_uncommitted_duplicate_enqueue_delays_a_run_but_an_uncommitted_message_does_not(limits):
    Queue.objects.set("default", **limits)
    held, other = echo.using(id="held").enqueue(1), echo.using(id="other").enqueue(2)
    with left_open(echo.using(id="held").enqueue, 1), left_open(send, other, "hello"):
        assert drain() == 1
        assert other.result() == 2
    drain()
    assert held.result() == 1


def test_a_locked_queue_whose_declaration_has_changed_does_not_delay_a_worker(start_worker, settings):
    Queue.objects.create(name="mail", concurrency=1)
    settings.DURABLE = {"QUEUES": {"mail": {"concurrency": 2}}}
    with left_open(control.pause, "mail"):
        start_worker()
        assert echo.enqueue(1).result(timeout=30) == 1
