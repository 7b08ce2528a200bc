"""A worker keeps working whatever a run does to its thread or to the event loop."""

import asyncio
import threading
import time
from contextlib import closing, suppress
from functools import cache

import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.core.exceptions import SynchronousOnlyOperation
from django.db import DataError, connection, transaction

from django_durable import control, recv, step, workflow
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.pool import threads
from tests.support.waiting import LONGEST, until
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]


@pytest.fixture
def start_worker(request):
    def start_worker(**options):
        worker = BackgroundWorker(slots=1, **options)
        worker.start()
        request.addfinalizer(worker.stop)

    return start_worker


@pytest.fixture
def use_browser():
    """Return a function that keeps a loop running in its thread and needs it later, as Playwright does."""
    loop = asyncio.new_event_loop()
    start = cache(lambda: asyncio._set_running_loop(loop))
    yield lambda: start() or asyncio.get_running_loop() is loop
    loop.close()


def ask(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0]


def list_records(caplog, event):
    return [record for record in caplog.records if getattr(record, "event", None) == event]


def test_an_event_loop_that_a_step_leaves_running_stays_usable_for_later_runs(start_worker, use_browser):
    errors = [ConnectionError()]

    @step(max_attempts=2, interval=0.01)
    def render():
        if use_browser() and errors:
            raise errors.pop()
        return use_browser()

    @step
    async def upload():
        return await Ledger.objects.acount()

    @workflow
    def publish():
        return [render(), upload(), step(use_browser, name="check", atomic=True)(), use_browser()]

    runs = [publish.enqueue() for _ in range(2)]
    start_worker()
    assert [run.result(timeout=LONGEST) for run in runs] == [[True, 0, True, True]] * 2


def use_django_and_asyncio():
    with suppress(ZeroDivisionError), transaction.atomic():
        Ledger.objects.create(step="rolled back")
        raise ZeroDivisionError
    with suppress(DataError):
        ask("SELECT 1 / 0")
    with asyncio.Runner() as runner, closing(asyncio.new_event_loop()) as loop:
        waits = [asyncio.run, runner.run, loop.run_until_complete]
        counts = [wait(Ledger.objects.acount()) for wait in waits]
    return [Ledger.objects.count(), async_to_sync(Ledger.objects.all().acount)(), *counts]


@pytest.mark.parametrize("is_in_async_run", [False, True])
def test_an_event_loop_that_a_run_has_left_does_not_make_later_runs_fail(
    start_worker, use_browser, is_in_async_run, monkeypatch
):
    monkeypatch.setattr("django_durable.worker.pool.event_loop.DATABASE_THREADS", 1)

    async def query_on_loop():
        return Ledger.objects.count()

    @step
    def work(is_first):
        if is_first:
            return use_browser()
        with pytest.raises(SynchronousOnlyOperation):
            asyncio.run(query_on_loop())
        return [use_django_and_asyncio(), use_browser()]

    async def await_work(is_first):
        return await work.acall(is_first)

    job = workflow(name="job")(await_work if is_in_async_run else lambda is_first: work(is_first))
    start_worker()
    assert job.enqueue(True).result(timeout=LONGEST)
    assert job.enqueue(False).result(timeout=LONGEST) == [[0] * 5, True]


def test_runs_share_a_playwright_that_one_of_them_has_started_and_others_can_query(start_worker):
    playwright = pytest.importorskip("playwright.sync_api", reason="needs the package playwright")
    start = cache(lambda: playwright.sync_playwright().start())

    @step
    def read_cookies():
        return start().request.new_context().storage_state()["cookies"]

    first = workflow(name="first")(lambda: read_cookies())
    unrelated = workflow(name="unrelated")(lambda: step(use_django_and_asyncio)())
    second = workflow(name="second")(lambda: [step(use_django_and_asyncio)(), read_cookies()])
    stop = workflow(name="stop")(lambda: step(name="stop")(lambda: start().stop())())
    start_worker()
    results = [job.enqueue().result(timeout=LONGEST) for job in (first, unrelated, second, stop, unrelated)]
    assert results == [[], [0] * 5, [[0] * 5, []], None, [0] * 5]


def test_an_event_loop_left_running_in_an_executor_thread_is_available_to_later_calls(start_worker, request):
    loop, started = asyncio.new_event_loop(), set()
    request.addfinalizer(loop.close)

    def use_browser():
        if threading.current_thread() not in started:
            started.add(threading.current_thread())
            asyncio._set_running_loop(loop)
        return asyncio.get_running_loop() is loop

    @step
    async def render():
        return all([await asyncio.to_thread(use_browser) for _ in range(10)])

    start_worker()
    assert workflow(name="publish")(lambda: render()).enqueue().result(timeout=LONGEST)


def test_a_workflow_that_leaves_an_event_loop_running_does_not_leak_a_database_connection(
    start_worker, use_browser, monkeypatch
):
    monkeypatch.setenv("DJANGO_ALLOW_ASYNC_UNSAFE", "1")

    @workflow
    def render():
        return use_browser() and step(name="test.ask")(ask)("SELECT pg_backend_pid()")

    start_worker()
    first, second, third = [render.enqueue().result(timeout=LONGEST) for _ in range(3)]
    assert second == third
    until(lambda: not ask(f"SELECT count(*) FROM pg_stat_activity WHERE pid = {first}"))


@pytest.mark.parametrize("is_async", [False, True])
def test_queries_made_through_asyncio_run_share_a_connection_and_survive_its_loss(start_worker, is_async):
    losses = ["SELECT pg_terminate_backend(pg_backend_pid())"]

    @step
    def query():
        statements = [
            losses.pop() if losses else "SHOW work_mem",
            "SELECT set_config('work_mem', '71MB', false)",
            "SHOW work_mem",
        ]
        return [asyncio.run(sync_to_async(ask)(each)) for each in statements]

    async def await_query():
        return await query.acall()

    report = workflow(name="report")(await_query if is_async else lambda: query())
    start_worker()
    for _ in range(2):
        assert report.enqueue().result(timeout=LONGEST) == [ask("SHOW work_mem"), "71MB", "71MB"]


@pytest.fixture
def current():
    return threading.local()


@pytest.fixture
def look(current):
    """Return a step that reports its thread's store and connection."""
    return step(name="look")(lambda: [getattr(current, "store", None), ask("SELECT pg_backend_pid()")])


@pytest.mark.parametrize("ending", ["suspension", "failure", "failed step", "cancel", "timeout"])
def test_a_run_that_ends_halfway_leaves_its_connection_but_no_thread_local_to_the_next(
    start_worker, current, look, ending
):
    has_begun = threading.Event()

    def end_halfway():
        current.store = "acme"
        has_begun.set()
        if ending == "suspension":
            recv()
        while ending in ("cancel", "timeout"):
            step(name="pause")(lambda: time.sleep(0.05))()
        raise ValueError

    def survive_step():
        with suppress(ValueError):
            step(end_halfway)()

    halfway = workflow(name="halfway")(survive_step if ending == "failed step" else end_halfway)
    probe = workflow(name="probe")(lambda: look())
    start_worker()
    before = probe.enqueue().result(timeout=LONGEST)
    run = halfway.using(timeout=0.5 if ending == "timeout" else LONGEST).enqueue()
    assert has_begun.wait(LONGEST)
    if ending == "cancel":
        control.cancel(run)
    assert probe.enqueue().result(timeout=LONGEST) == before


@pytest.mark.parametrize("is_step", [False, True])
def test_a_blocking_call_that_fails_in_an_async_run_leaves_no_thread_local(
    start_worker, current, look, monkeypatch, is_step
):
    monkeypatch.setattr("django_durable.worker.pool.event_loop.DATABASE_THREADS", 1)

    def fail():
        current.store = "acme"
        raise ValueError

    @workflow
    async def compare():
        before = await look.acall()
        with suppress(ValueError):
            await (step(fail).acall() if is_step else sync_to_async(fail)())
        return [before, await look.acall()]

    start_worker()
    before, after = compare.enqueue().result(timeout=LONGEST)
    assert after == before


@pytest.mark.parametrize("ending", [recv, lambda: 1 / 0], ids=["suspension", "failure"])
def test_a_run_that_ends_halfway_without_a_thread_local_keeps_its_thread(start_worker, ending):
    used = []

    @workflow
    def end_halfway():
        used.append(threading.current_thread())
        step(name="query")(Ledger.objects.count)()
        ending()

    start_worker()
    end_halfway.enqueue_many([((), {})] * 3)
    until(lambda: len(used) == 3)
    assert len(set(used)) == 1


def test_a_thread_local_lasts_from_one_successful_run_to_the_next(start_worker, current):
    @workflow
    def count():
        current.count = getattr(current, "count", 0) + 1
        return current.count

    start_worker()
    assert [count.enqueue().result(timeout=LONGEST) for _ in range(3)] == [1, 2, 3]


def test_a_thread_that_dies_while_it_is_idle_is_replaced(start_worker, monkeypatch, caplog):
    monkeypatch.setattr(threads, "IDLE_CHECK_INTERVAL", 0.01)
    monkeypatch.setattr(threads, "close_idle_connections", lambda expects_run: 1 / 0)
    count = workflow(name="count")(lambda: step(name="query")(Ledger.objects.count)())
    start_worker()
    assert count.enqueue().result(timeout=LONGEST) == 0
    until(lambda: list_records(caplog, "dead_part"))
    assert count.enqueue().result(timeout=LONGEST) == 0


def test_the_workers_event_loop_survives_a_workflow_that_calls_loop_stop(start_worker):
    @workflow
    async def stop_loop():
        asyncio.get_running_loop().stop()
        await asyncio.sleep(0.01)
        return "continued"

    start_worker()
    assert stop_loop.enqueue().result(timeout=LONGEST) == "continued"


def test_an_async_run_is_requeued_if_the_event_loop_is_too_blocked_to_start_it(
    start_worker, monkeypatch, caplog
):
    monkeypatch.setattr("django_durable.worker.services.monitors.SLOT_STUCK_AFTER", 0.1)
    is_blocked, may_continue = threading.Event(), threading.Event()

    @workflow
    async def block():
        is_blocked.set()
        return may_continue.wait(LONGEST)

    start_worker()
    block.enqueue()
    assert is_blocked.wait(LONGEST)
    caplog.clear()
    run = block.enqueue()
    until(lambda: list_records(caplog, "not_started") and run.status == "ENQUEUED")
    may_continue.set()
    assert run.result(timeout=LONGEST)


def test_a_background_worker_restarts_at_max_tasks(start_worker, caplog):
    caplog.set_level("INFO", "django_durable")
    runs = [echo.enqueue(number) for number in range(5)]
    start_worker(max_tasks=2)
    assert [run.result(timeout=LONGEST) for run in runs] == list(range(5))
    assert len(list_records(caplog, "recycled")) == 2
