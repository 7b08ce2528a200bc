"""A failover loses a run's latest commits, while the worker lives on and keeps its connections.

The tests undo commits by hand. tests/system/production_stack/test_failover.py promotes a real replica.
"""

import asyncio
import threading
from contextvars import Context

import pytest
from django.db import connection

from django_durable import (
    Status,
    continue_as_new,
    control,
    recv,
    send,
    set_event,
    sleep,
    step,
    workflow,
    workflow_id,
    write_stream,
)
from django_durable.models import Queue, StepOutput, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.services import poller
from tests.support.waiting import until
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]


@pytest.fixture(autouse=True)
def worker(transactional_db, settings, monkeypatch):
    settings.DURABLE = {**getattr(settings, "DURABLE", {}), "LEASE": 3, "SUSPEND_AFTER": 0.01}
    monkeypatch.setattr(poller, "RECHECK_DELAY", 0.02)
    worker = BackgroundWorker(slots=2, poll_interval=0.05)
    worker.start()
    yield
    worker.stop()


@step(atomic=True)
def book(entry):
    Ledger.objects.create(run_id=workflow_id(), step=entry)


def entries():
    return list(Ledger.objects.order_by("pk").values_list("step", flat=True))


def lose_records(run_id):
    StepOutput.objects.filter(workflow_id=run_id).delete()
    Ledger.objects.all().delete()


@step
def plain():
    pass


@step
def publish():
    write_stream("log", 1)


def fail():
    raise ValueError


NEXT_WRITES = {
    "plain step": plain,
    "atomic step": lambda: book("second"),
    "child": lambda: echo.enqueue(1),
    "message": lambda: send(workflow_id(), "hello"),
    "event": lambda: set_event("state", 1),
    "stream in a step": publish,
    "sleep": lambda: sleep(3600),
    "wait": recv,
    "continue_as_new": lambda: continue_as_new(is_new=True),
    "success": lambda: None,
    "failure": fail,
}


@pytest.mark.parametrize("write", NEXT_WRITES.values(), ids=NEXT_WRITES)
def test_a_run_is_replayed_if_a_failover_loses_its_last_recorded_step(write):
    calls = []

    @workflow(name="test.transfer")
    def transfer(is_new=False):
        if is_new:
            return
        book("first")
        calls.append(1)
        if len(calls) == 1:
            with unsealed():
                lose_records(workflow_id())
        write()

    run = transfer.enqueue()
    until(lambda: run.status in (Status.SUCCESS, Status.ERROR, Status.WAITING))
    assert len(calls) == 2
    assert entries() in (["first"], ["first", "second"])
    assert WorkflowStatus.objects.filter(parent_id=run.id).count() <= 1


def test_an_async_workflow_repeats_concurrent_steps_whose_results_were_lost_in_a_failover():
    first_is_lost, begun = threading.Event(), []

    @step
    def lose():
        if not first_is_lost.is_set():
            lose_records(workflow_id())
            first_is_lost.set()

    @workflow(name="test.branches")
    async def branches():
        begun.append(1)
        await asyncio.gather(book.acall("first"), plain.acall())
        await lose.acall()
        await book.acall("second")

    run = branches.enqueue()
    run.result(timeout=30)
    assert entries() == ["first", "second"]
    assert len(begun) == 2


def test_a_step_result_hidden_by_repeatable_read_is_not_mistaken_for_a_lost_commit():
    has_snapshot, is_recorded, begun = threading.Event(), threading.Event(), []

    @step(atomic=True)
    def read_twice():
        with connection.cursor() as cursor:
            cursor.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
        Ledger.objects.count()
        has_snapshot.set()
        return is_recorded.wait(10)

    @step
    async def follow():
        await asyncio.to_thread(has_snapshot.wait, 10)

    async def other_branch():
        await follow()
        is_recorded.set()

    @workflow(name="test.snapshots")
    async def snapshots():
        begun.append(1)
        return await asyncio.gather(read_twice.acall(), other_branch())

    assert snapshots.enqueue().result(timeout=30) == [True, None]
    assert len(begun) == 1


def test_a_run_is_repeated_promptly_if_a_failover_loses_its_result():
    may_end, claims = threading.Event(), {}

    @workflow(name="test.pair")
    @unsealed()
    def pair(waits):
        row = WorkflowStatus.objects.filter(pk=workflow_id())
        claims[waits] = row.values("status", "claim_token", "claim_seq", "executor_id", "completed_at").get()
        return may_end.wait(30) if waits else None

    short, long = pair.enqueue_many([((False,), {}), ((True,), {})])
    short.result(timeout=30)
    WorkflowStatus.objects.filter(pk=short.id).update(**claims[False])
    until(lambda: short.status == Status.SUCCESS)
    may_end.set()
    assert long.result(timeout=30)


def test_a_cancelled_run_does_not_keep_its_concurrency_slot_after_a_failover():
    Queue.objects.set("default", concurrency=1)
    rows = []

    @workflow(name="test.cancelled")
    def cancelled():
        Context().run(cancel, workflow_id())  # as an operator, not as the run

    def cancel(run_id):
        control.cancel(run_id)
        rows.extend(WorkflowStatus.objects.values("claim_seq", "cancelled_claim", "executor_id"))

    run = cancelled.enqueue()
    row = WorkflowStatus.objects.filter(pk=run.id)
    until(lambda: rows and row.get().executor_id is None)
    row.update(**rows[0])
    assert echo.enqueue(1).result(timeout=30) == 1
    until(lambda: row.get().executor_id is None)
