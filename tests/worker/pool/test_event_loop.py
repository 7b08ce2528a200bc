"""Async runs of a worker: tasks on one event loop, whose blocking calls share a few threads."""

import asyncio
import socket
import threading
import time
from contextvars import ContextVar

import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.core.management import call_command
from django.db import connection, transaction

from django_durable import Status, control, step, workflow
from django_durable.exceptions import TransactionLeftOpen
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.worker.services.heartbeat import Heartbeat, Registration
from django_durable.worker.services.monitors import CheckOwnership, ReportBlockedLoop
from tests.support.event_loop import worker as worker
from tests.support.waiting import LONGEST

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
tenant: ContextVar[str] = ContextVar("tenant", default="nobody")


def test_async_runs_can_share_a_module_level_semaphore(worker):
    only_one = asyncio.Semaphore(1)
    inside = []

    @workflow
    async def one_by_one(number):
        async with only_one:
            inside.append(number)
            await asyncio.sleep(0)
            assert inside == [number]
            inside.remove(number)
        return threading.get_ident()

    threads = worker.run(*[one_by_one.enqueue(number) for number in range(20)])
    assert len(set(threads)) == 1


def test_many_async_runs_share_a_few_connections(worker):
    @step
    async def ask():
        return await sync_to_async(server_process)()

    @step
    async def count():
        return await WorkflowStatus.objects.acount()

    @workflow
    async def asks():
        return [await ask(), await step(name="test.ask")(server_process).acall(), await count()]

    answers = worker.run(*[asks.enqueue() for _ in range(20)])
    assert len({process for answer in answers for process in answer[:2]}) <= 2
    assert {answer[2] for answer in answers} == {20}


def server_process():
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        return cursor.fetchone()[0]


def test_a_context_variable_set_by_a_workflow_is_visible_to_its_steps_but_not_to_other_runs(worker):
    @step
    async def name():
        return tenant.get()

    @workflow
    async def sets(own):
        seen = tenant.get()
        tenant.set(own)
        await asyncio.sleep(0)
        return [seen, await name(), await sync_to_async(tenant.get)()]

    assert worker.run(sets.enqueue("a"), sets.enqueue("b")) == [["nobody", "a", "a"], ["nobody", "b", "b"]]


def test_a_transaction_left_open_by_a_sync_to_async_call_is_rolled_back_with_an_error(worker):
    @workflow
    async def leaves_it_open():
        try:
            await sync_to_async(transaction.atomic().__enter__)()
        except TransactionLeftOpen as error:
            return str(error)

    assert "rolled back" in worker.run(leaves_it_open.enqueue())[0]


def test_database_session_settings_do_not_leak_from_one_sync_to_async_call_to_the_next(worker):
    def set_language():
        with connection.cursor() as cursor:
            cursor.execute("SET lc_messages = 'C'")
            cursor.execute("SET application_name = 'changed'")

    def read():
        with connection.cursor() as cursor:
            cursor.execute("SHOW application_name")
            return cursor.fetchone()[0]

    @step
    async def change_and_read():
        await sync_to_async(set_language)()
        return await asyncio.gather(*[sync_to_async(read)() for _ in range(4)])

    @workflow
    async def changes():
        return await change_and_read()

    assert "changed" not in worker.run(changes.enqueue())[0]


def test_a_cancelled_async_workflow_cannot_run_steps_in_its_finally_block(worker):
    entered, seen = threading.Event(), []

    @step
    async def note(what):
        seen.append(what)

    @workflow
    async def waits():
        try:
            entered.set()
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            seen.append("cancelled")
            raise
        finally:
            await note("a step")

    handle = waits.enqueue()
    worker.start(handle)
    assert entered.wait(LONGEST)
    control.cancel([handle.id])
    worker.stop()
    worker.await_ends(1)
    assert seen == ["cancelled"]
    assert (handle.status, worker.slots.active.totals["superseded"]) == (Status.CANCELLED, 1)


def test_an_async_run_interrupted_by_shutdown_gets_no_outcome(worker):
    entered, ended = threading.Event(), []

    @workflow
    async def waits():
        try:
            entered.set()
            await asyncio.Event().wait()
        finally:
            ended.append(True)

    handle = waits.enqueue()
    worker.start(handle)
    assert entered.wait(LONGEST)
    assert worker.slots.join(time.monotonic())
    assert (handle.status, ended) == (Status.PENDING, [True])


def test_a_cancelled_async_run_gets_cancelled_error_at_its_current_await(worker):
    entered, seen = threading.Event(), []

    @workflow
    async def waits():
        try:
            entered.set()
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            seen.append("cancelled")
            raise

    watch = CheckOwnership(worker.slots, "default")
    cancelled, goes_on = waits.enqueue(), waits.enqueue()
    for handle in (cancelled, goes_on):
        entered.clear()
        worker.start(handle)
        assert entered.wait(LONGEST)
    watch.tick()
    control.cancel([cancelled.id])
    watch.tick()
    worker.await_ends(1)
    assert seen == ["cancelled"]
    assert [run.id for run in worker.slots.owned] == [goes_on.id]
    control.cancel([goes_on.id])
    watch.tick()


@pytest.mark.parametrize("is_async", [False, True])
def test_the_heartbeat_reports_a_step_while_it_is_in_progress(worker, monkeypatch, is_async):
    monkeypatch.setattr("django_durable.worker.pool.slots.LONG_STEP", 0)
    begun, let_go = threading.Event(), threading.Event()

    @step(name="upload")
    async def upload():
        begun.set()
        await asyncio.to_thread(let_go.wait, LONGEST)

    async def export():
        await upload()

    run = workflow(name="export")(export if is_async else lambda: upload()).enqueue()
    heartbeat = Heartbeat(
        Registration(using="default", lease=LONGEST), list_steps=worker.slots.list_long_steps
    )
    heartbeat.tick()
    worker.start(run)
    assert begun.wait(LONGEST)
    heartbeat.tick()
    row = Executor.objects.get(pk=heartbeat.executor)
    let_go.set()
    assert [reported[:2] for reported in row.steps[run.id]] == [[1, "upload"]]
    worker.await_ends(1)
    heartbeat.tick()
    assert Executor.objects.get(pk=row.pk).steps is None


def test_a_worker_does_not_query_whether_it_still_owns_async_runs_that_just_started(
    worker, django_assert_num_queries
):
    begun, let_go = threading.Event(), threading.Event()

    @workflow
    async def waits():
        begun.set()
        while not let_go.is_set():
            await asyncio.sleep(0.01)

    watch = CheckOwnership(worker.slots, "default")
    worker.start(waits.enqueue(), waits.enqueue())
    assert begun.wait(LONGEST)
    for questions in (0, 1):
        with django_assert_num_queries(questions):
            watch.tick()
    let_go.set()
    worker.await_ends(2)


def test_a_call_that_blocks_the_loop_is_reported_once_with_its_run_and_line(worker, caplog):
    entered, let_go = threading.Event(), threading.Event()

    @workflow(name="tests.blocks")
    async def blocks():
        entered.set()
        let_go.wait(LONGEST)

    watch = ReportBlockedLoop(worker.loop)
    watch.tick()
    handle = blocks.enqueue()
    worker.start(handle)
    assert entered.wait(LONGEST)
    for _ in range(3):
        watch.tick()
    let_go.set()
    worker.await_ends(1)
    (record,) = [record for record in caplog.records if record.event == "blocked_loop"]
    assert record.workflow_id == handle.id
    assert f"Run tests.blocks {handle.id} has kept the event loop busy" in record.getMessage()
    assert f"{__file__}:" in record.getMessage()
    assert "let_go.wait(LONGEST)" in record.getMessage()


def test_async_steps_of_a_sync_workflow_run_on_the_workers_event_loop(worker):
    @step
    async def where():
        await sync_to_async(server_process)()
        return threading.get_ident()

    @workflow
    def blocking():
        return [where(), where()]

    handle = blocking.enqueue()
    worker.start(handle)
    worker.await_ends(1)
    assert handle.result() == [worker.loop.thread_id] * 2


def test_an_async_step_of_a_sync_workflow_is_cancelled_when_the_worker_loses_the_run(worker):
    entered, seen = threading.Event(), []

    @step
    async def waits():
        entered.set()
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            await asyncio.sleep(0.2)  # The execution must not end before the step has cleaned up.
            seen.append("cancelled")
            raise

    @workflow
    def blocking():
        waits()

    worker.start(blocking.enqueue())
    assert entered.wait(LONGEST)
    worker.stop()
    worker.await_ends(1)
    assert seen == ["cancelled"]


def test_consecutive_calls_of_the_same_callback_are_not_mistaken_for_a_blocked_event_loop(worker, caplog):
    ours, theirs = socket.socketpair()
    inside, leave = threading.Semaphore(0), threading.Semaphore(0)

    def read():
        if ours.recv(1) == b"2":
            asyncio.get_running_loop().remove_reader(ours)
        inside.release()
        assert leave.acquire(timeout=LONGEST)

    report = ReportBlockedLoop(worker.loop)
    with ours, theirs:
        theirs.send(b"12")
        worker.loop.call(lambda: asyncio.get_running_loop().add_reader(ours, read))
        for _ in range(2):
            assert inside.acquire(timeout=LONGEST)
            report.tick()
            leave.release()
    assert "busy" not in caplog.text


@pytest.mark.parametrize("kind", ["task of an async body", "async_to_sync in a sync body"])
def test_a_cancel_reaches_a_step_that_the_workflow_does_not_await_itself(worker, kind):
    entered, left = threading.Event(), threading.Event()

    @step
    async def hangs():
        try:
            entered.set()
            await asyncio.Event().wait()
        finally:
            left.set()

    @workflow
    async def in_a_task():
        await asyncio.wait([asyncio.create_task(hangs())])

    @workflow
    def in_a_sync_body():
        async def awaits():
            await hangs()

        async_to_sync(awaits)()

    worker.start((in_a_task if kind.startswith("task") else in_a_sync_body).enqueue())
    assert entered.wait(LONGEST)
    worker.stop()
    assert left.wait(LONGEST)
    worker.await_ends(1)


def test_a_worker_executes_hundreds_of_awaiting_async_runs_concurrently():
    count = 400
    barrier = asyncio.Barrier(count)

    @workflow
    async def meets():
        async with asyncio.timeout(120):
            return await barrier.wait()

    Queue.objects.get_or_create(name="default")
    runs = meets.enqueue_many([((), {})] * count)
    call_command("run_queues", "--burst", verbosity=0)
    assert sorted(run.result(timeout=1) for run in runs) == list(range(count))
