"""Live workers follow the pauses of workflows, and don't read a paused backlog in every claim."""

import asyncio
import threading

import pytest
from django.core.management import call_command
from django.db.models.functions import Now

from django_durable import Status, asleep, control, sleep, step, workflow
from django_durable.claims.cursors import MANY_PAUSED_RUNS
from django_durable.database import statements
from django_durable.models import Executor, Limit, Queue, WorkflowStatus
from django_durable.testing import shift
from django_durable.worker import inline
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.waiting import until
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]
BACKLOG = 2 * MANY_PAUSED_RUNS


@pytest.fixture(autouse=True)
def queue():
    Queue.objects.get_or_create(name="default")


@pytest.fixture
def worker():
    worker = BackgroundWorker(slots=1)
    yield worker
    worker.stop()


@pytest.mark.parametrize("limits", [{}, {"concurrency": 5}, {"fair": True}])
def test_a_long_backlog_starts_in_order_after_its_pause(worker, limits):
    Queue.objects.set("default", **limits)
    calls = []
    job = workflow(name="shop.sync")(lambda number: calls.append(number))
    control.pause_workflows("shop.sync")
    runs = job.enqueue_many([((number,), {}) for number in range(BACKLOG)])
    worker.start()
    for priority in (0, -1, 1):
        echo.using(priority=priority).enqueue(1).result(timeout=60)
    assert calls == []
    control.unpause_workflows("shop.sync")
    runs[-1].result(timeout=120)
    assert calls == list(range(BACKLOG))


def test_many_runs_that_became_due_during_a_pause_wake_after_it(worker):
    job = workflow(name="shop.nap")(lambda: sleep(3600))
    job.enqueue_many([((), {})] * BACKLOG)
    call_command("run_queues", "--burst", verbosity=0)
    control.pause_workflows("shop.nap")
    shift(7200)
    worker.start()
    workflow(name="shop.other")(lambda: sleep(3)).enqueue().result(timeout=60)
    waiting = WorkflowStatus.objects.filter(status=Status.WAITING)
    assert waiting.count() == BACKLOG
    control.unpause_workflows("shop.nap")
    until(lambda: not waiting.exists())


@pytest.mark.parametrize("kind", ["retries", "sleeps", "async retries", "async sleeps"])
def test_pausing_a_workflow_suspends_its_run_at_the_next_sleep_or_retry_however_short(worker, kind):
    calls = []
    is_repaired = False

    @step(max_attempts=10_000, interval=0.05, backoff=1)
    def call():
        calls.append(None)
        if "retries" in kind and not is_repaired:
            raise ConnectionError
        return is_repaired

    def poll():
        while not call():
            sleep(0.05)

    async def apoll():
        while not await call.acall():
            await asleep(0.05)

    run = workflow(name="shop.poll")(apoll if "async" in kind else poll).enqueue()
    worker.start()
    until(lambda: calls)
    control.pause_workflows("shop.poll")
    until(WorkflowStatus.objects.filter(status=Status.WAITING, wake_at__lt=Now()).exists)
    count = len(calls)
    echo.enqueue(1).result(timeout=60)
    assert len(calls) == count
    is_repaired = True
    control.unpause_workflows("shop.poll")
    run.result(timeout=60)


def test_priorities_and_limits_still_apply_to_runs_queued_behind_many_paused_runs():
    calls = []
    job = workflow(name="shop.other")(lambda value: calls.append(value))
    echo.enqueue_many([((1,), {})] * BACKLOG)
    control.pause_workflows(echo.declaration.name)
    Limit.objects.set("scarce", rate_limit=1, rate_period=3600)
    for priority in (-1, 0, 1) * 5:
        job.using(priority=priority).enqueue(priority)
    job.using(priority=-2, limit_key="scarce").enqueue_many([(("scarce",), {})] * 3)
    call_command("run_queues", "--burst", "--slots=1", verbosity=0)
    assert calls == [1] * 5 + [0] * 5 + [-1] * 5 + ["scarce"]


@pytest.mark.parametrize("backlog", [10, BACKLOG])
def test_claims_use_a_cursor_to_skip_a_paused_backlog_only_if_it_is_long(backlog, monkeypatch):
    workflow(name="shop.sync")(lambda: None).enqueue_many([((), {})] * backlog)
    control.pause_workflows("shop.sync")
    Limit.objects.set("unrelated", concurrency=1)
    echo.enqueue_many([((1,), {})] * 20)
    names = []
    send = statements.send

    def record(queries, using):
        names.extend(name for name, _ in queries)
        return send(queries, using)

    monkeypatch.setattr(statements, "send", record)
    call_command("run_queues", "--burst", "--slots=1", verbosity=0)
    claims = {"update_claimed_after_cursor", "update_claimed_from_front"}.intersection(names)
    assert claims == {"update_claimed_after_cursor" if backlog == BACKLOG else "update_claimed_from_front"}


def test_the_start_method_leaves_the_run_queued_if_its_workflow_is_paused(monkeypatch):
    monkeypatch.setattr(inline.LocalExecutor, "submit", inline.LocalExecutor._run)  # on this thread
    control.pause_workflows(echo.declaration.name)
    assert echo.start(1).status == Status.ENQUEUED
    control.unpause_workflows(echo.declaration.name)
    assert echo.start(1).status == Status.SUCCESS


def test_pausing_a_workflow_also_stops_step_retries_in_a_run_started_without_a_worker():
    has_begun = threading.Event()
    is_repaired = threading.Event()

    @step(max_attempts=10_000, interval=0.05, backoff=1)
    def call():
        has_begun.set()
        if not is_repaired.is_set():
            raise ConnectionError

    run = workflow(name="shop.poll")(lambda: call()).start()
    try:
        until(has_begun.is_set)
        control.pause_workflows("shop.poll")
        until(lambda: run.status == Status.WAITING)
    finally:
        is_repaired.set()
        until(lambda: not Executor.objects.exists())


def test_pausing_a_workflow_stops_a_steps_retries_even_while_a_concurrent_step_is_executing(worker):
    calls = []
    is_repaired = False

    @step(max_attempts=10_000, interval=0.05, backoff=1)
    async def call():
        calls.append(None)
        if not is_repaired:
            raise ConnectionError

    @step
    async def wait_until_quiet():
        seen = 0
        while not calls or seen < len(calls):
            seen = len(calls)
            await asyncio.sleep(2)

    @workflow(name="shop.poll")
    async def poll():
        await asyncio.gather(call.acall(), wait_until_quiet.acall())

    run = poll.enqueue()
    worker.start()
    until(lambda: calls)
    control.pause_workflows("shop.poll")
    try:
        until(lambda: run.status == Status.WAITING)
    finally:
        is_repaired = True
    control.unpause_workflows("shop.poll")
    run.result(timeout=60)
