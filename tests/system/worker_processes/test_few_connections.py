"""Workers finish all runs even if they may open fewer connections than they have slots."""

from collections.abc import Iterator
from urllib.parse import urlsplit, urlunsplit
from uuid import uuid4

import pytest
from django.db import OperationalError, connection

from django_durable import Status, control, health, retrieve
from django_durable.exceptions import StepTimeout
from django_durable.models import Executor, WorkflowStatus
from tests.support.sizes import size
from tests.support.waiting import until
from tests.support.workers import LEASE, are_all, database_url
from tests.testapp.hosted_workflows import acall, call, call_in_body, read_marks
from tests.testapp.lifecycle_workflows import (
    books,
    iterates_and_awaits,
    queries_on_a_thread,
    queries_then_awaits,
    queries_then_isolates,
)
from tests.testapp.models import Ledger, Probe
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

ROLE = "durable_few_connections"
RUNS = size(30, thorough=60)
MINUTE = 60.0
POOL_TIMEOUT = 30.0  # seconds that psycopg waits for a connection


@pytest.fixture
def url(request, transactional_db) -> Iterator[str]:
    """Of the test's database, for a role that is allowed so many connections."""
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE ROLE {ROLE} LOGIN CONNECTION LIMIT {request.param}")
        cursor.execute(f"GRANT ALL ON ALL TABLES IN SCHEMA public TO {ROLE}")
        cursor.execute(f"GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO {ROLE}")
    parts = urlsplit(database_url())
    yield urlunsplit(parts._replace(netloc=f"{ROLE}@{parts.netloc.rpartition('@')[2]}"))
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s", [ROLE])
        cursor.execute(f"DROP OWNED BY {ROLE}")
        cursor.execute(f"DROP ROLE {ROLE}")


@pytest.mark.parametrize("url", size([6, 12], thorough=[6, 12, 20]), indirect=True)
def test_two_workers_finish_all_runs_and_say_how_many_connections_are_missing(start, url):
    books.enqueue_many([((), {})] * RUNS)
    workers = [start(DATABASE_URL=url) for _ in range(2)]
    until(are_all(Status.SUCCESS), MINUTE)
    assert any("are missing" in worker.lines for worker in workers)


@pytest.mark.parametrize("url", [2], indirect=True)
def test_a_worker_with_too_few_connections_reports_that_and_exits(start, url):
    worker = start(DATABASE_URL=url)
    assert worker.wait() == 1
    assert "needs at least 3 connections" in worker.lines


def test_all_runs_finish_with_a_connection_pool_of_the_default_size(start):
    books.enqueue_many([((), {})] * RUNS)
    worker = start(DURABLE_POOL="1")
    until(are_all(Status.SUCCESS), MINUTE)
    assert "max_size of the pool" in worker.lines
    assert worker.stop() == 0


def test_async_steps_isolated_steps_and_threads_all_get_connections_from_a_small_pool(start):
    start(DURABLE_POOL="1")
    for body in (queries_then_awaits, queries_on_a_thread, queries_then_isolates):
        runs = body.enqueue_many([((), {})] * 4)
        until(are_all(Status.SUCCESS), POOL_TIMEOUT - 5)
    assert [run.result() for run in runs] == [[True, True]] * 4


def test_a_connection_that_the_code_returns_to_the_pool_is_reset(start):
    start(DURABLE_POOL="1")
    call.enqueue("lock_and_close", 7).result(timeout=MINUTE)
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_try_advisory_xact_lock(7)")
        assert cursor.fetchone() == (True,)


def test_a_lenient_workflow_keeps_its_pooled_connection_while_it_iterates_over_a_query(start):
    for name in "abc":
        Probe.note("", name)
    run = iterates_and_awaits.enqueue()
    WorkflowStatus.objects.update(last_executor=uuid4())  # An earlier release has begun it.
    start(DURABLE_POOL="1")
    assert run.result(timeout=MINUTE) == ["a", "b", "c"]


@pytest.mark.parametrize("url", [8], indirect=True)
def test_isolated_steps_wait_for_a_connection_and_do_not_fail(start, url):
    runs = queries_then_isolates.enqueue_many([((), {})] * 6)
    worker = start(DATABASE_URL=url)
    assert [run.result(timeout=MINUTE) for run in runs] == [[True, True]] * 6
    assert "retrying" not in worker.lines


def allow_connections(limit):
    with connection.cursor() as cursor:
        cursor.execute(f"ALTER ROLE {ROLE} CONNECTION LIMIT {limit}")


@pytest.mark.parametrize("url", [50], indirect=True)
def test_a_query_waits_for_a_free_connection_unless_its_run_is_stopped(start, url, tmp_path):
    def enqueue(workflow, name, **options):
        files.append(tmp_path / f"marks-{len(files)}")
        return workflow.enqueue(name, str(files[-1]), **options)

    files = []
    start("--slots=20", DATABASE_URL=url)
    echo.enqueue().result(timeout=MINUTE)  # The worker now has its own connections.
    allow_connections(0)
    modes = (False, True, "reuse")
    waiting = [enqueue(workflow, "count", isolated=mode) for workflow in (call, acall) for mode in modes]
    waiting += [enqueue(call, name) for name in ("count_in_own_loop", "count_async", "count_on_thread")]
    cancelled = [enqueue(call, "count", isolated=mode) for mode in modes]
    until(lambda: all(map(read_marks, files)))
    until(lambda: "database connection" in str(health.problems(max_age=0.5)))
    control.cancel(cancelled)
    until(lambda: all(run.record.executor_id is None for run in cancelled))
    for mode in modes:
        with pytest.raises(StepTimeout):
            call.enqueue("count", str(tmp_path / "late"), isolated=mode, timeout=0.3).result(timeout=MINUTE)
    # A thread of the project can't wait. Its step is repeated, because a failure would start undos.
    waiting.append(call.enqueue("count_on_own_thread", str(tmp_path / "repeated")))
    until(lambda: read_marks(tmp_path / "repeated"))

    allow_connections(5)

    assert {run.result(timeout=MINUTE) for run in waiting} == {0}
    assert {len(read_marks(file)) for file in files} == {1}


@pytest.mark.parametrize("isolated", [False, "reuse"])
@pytest.mark.parametrize("url", [50], indirect=True)
def test_a_step_whose_thread_got_no_connection_is_repeated_once_one_is_available(
    start, url, tmp_path, isolated
):
    start("--no-listen", "--no-maintenance", DATABASE_URL=url)
    echo.enqueue().result(timeout=MINUTE)
    allow_connections(3)  # The worker needs two, and the step itself takes the third.
    run = call.enqueue("count_here_and_on_own_thread", str(file := tmp_path / "marks"), isolated=isolated)
    until(lambda: read_marks(file))
    until(lambda: "database connection" in str(health.problems(max_age=0.5)))

    allow_connections(50)

    assert run.result(timeout=MINUTE) == 0
    assert len(read_marks(file)) == 2


@pytest.mark.parametrize("url", [50], indirect=True)
def test_a_workflow_waiting_for_a_connection_shows_in_the_health_check_and_can_be_cancelled(
    start, url, tmp_path
):
    start("--no-listen", "--no-maintenance", DATABASE_URL=url)
    echo.enqueue().result(timeout=MINUTE)
    allow_connections(0)
    run = call_in_body.enqueue("count_on_own_thread", str(tmp_path / "marks"))
    until(lambda: "database connection" in str(health.problems(max_age=0.5)))
    run.cancel()
    until(lambda: run.record.executor_id is None)
    assert len(read_marks(tmp_path / "marks")) == 1


@pytest.mark.parametrize("url", [50], indirect=True)
def test_a_connection_shortage_does_not_close_a_connection_with_an_open_iterator(start, url, tmp_path):
    Ledger.objects.bulk_create(Ledger() for _ in range(3))
    start(DATABASE_URL=url)
    run = call.enqueue("continue_iterator_of_thread", str(file := tmp_path / "marks"))
    until(lambda: read_marks(file))
    allow_connections(0)
    call.enqueue("count", str(tmp_path / "other"), isolated=True)
    until(lambda: "database connection" in str(health.problems(max_age=2)))
    allow_connections(50)
    (tmp_path / "marks.go").touch()
    assert run.result(timeout=MINUTE) == 3
    assert len(read_marks(file)) == 1


@pytest.mark.parametrize("url", [10], indirect=True)
def test_a_run_that_opens_too_many_connections_fails_without_affecting_the_next_run(start, url, tmp_path):
    start("--no-listen", "--no-maintenance", DATABASE_URL=url)
    with pytest.raises(OperationalError, match="too many connections"):
        call.enqueue("count_on_too_many_threads", str(tmp_path / "marks")).result(timeout=MINUTE)
    assert call.enqueue("count", str(tmp_path / "next")).result(timeout=MINUTE) == 0


@pytest.mark.parametrize("url", [50], indirect=True)
def test_a_run_does_not_wait_for_a_connection_that_it_holds_itself(start, url, tmp_path, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.isolated_jobs import count_loops

    start("--no-listen", "--no-maintenance", DATABASE_URL=url, DURABLE_REPLICA="1")
    echo.enqueue().result(timeout=MINUTE)
    allow_connections(3)  # The worker needs two.
    for name in ("count_in_each_database", "count_in_own_loop_and_after"):
        assert call.enqueue(name, str(tmp_path / name)).result(timeout=MINUTE) == 0
        assert len(read_marks(tmp_path / name)) == 1
    run = retrieve(count_loops.enqueue().id)
    assert run.result(timeout=MINUTE) == [1, run.id]


def disconnect_heartbeat():
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s AND query LIKE %s",
            [ROLE, 'UPDATE "durable_executor"%'],
        )
        return cursor.fetchall()


def wait_for_renewals():
    since = Executor.objects.get().heartbeat_at
    until(lambda: (Executor.objects.get().heartbeat_at - since).total_seconds() > LEASE)


@pytest.mark.parametrize("url", [50], indirect=True)
def test_a_worker_keeps_its_runs_while_its_heartbeat_has_no_connection(start, url, tmp_path):
    start(DATABASE_URL=url)
    run = call.enqueue("hold_connection", str(file := tmp_path / "held"))
    until(lambda: read_marks(file))
    allow_connections(0)
    until(disconnect_heartbeat)
    wait_for_renewals()

    allow_connections(3)  # The listener and the maintenance thread must make room.
    call.enqueue("count", str(tmp_path / "later"))
    until(lambda: read_marks(tmp_path / "later"))
    (tmp_path / "held.go").touch()
    run.result(timeout=MINUTE)
    assert len(read_marks(file)) == 1


def test_waiting_for_a_pooled_connection_is_reported_and_ends_on_cancel_or_timeout(start, tmp_path):
    def fill_pool(file):
        runs = [call.enqueue("hold_connection", str(file)) for _ in range(2)]
        until(lambda: len(read_marks(file)) == 2)
        return runs

    start("--no-maintenance", DURABLE_POOL="1")
    fill_pool(tmp_path / "first")
    cancelled = call.enqueue("count", str(tmp_path / "cancelled"))
    until(lambda: "database connection" in str(health.problems(max_age=0.5)), POOL_TIMEOUT / 2)
    cancelled.cancel()
    until(lambda: cancelled.record.executor_id is None, POOL_TIMEOUT / 2)
    with pytest.raises(StepTimeout):
        call.enqueue("count", str(tmp_path / "late"), timeout=0.3).result(timeout=POOL_TIMEOUT / 2)
    (tmp_path / "first.go").touch()
    fill_pool(tmp_path / "second")  # The abandoned waits have given their connections back.
