"""Waiting runs that are due are part of their queue's backlog, wherever that is shown."""

import json
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import connection, transaction
from django.db.models.functions import Now
from django.utils import timezone

from django_durable import Status, control, recv, send, sleep, step, workflow
from django_durable.health import problems
from django_durable.models import Queue, WorkflowStatus
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory, WorkflowFactory

prometheus_client = pytest.importorskip("prometheus_client")
metrics = pytest.importorskip("django_durable.metrics")
pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

HOUR = timedelta(hours=1)
MANY_DUE = """
INSERT INTO durable_workflow_status
    (id, name, status, queue, priority, attempt, max_attempts, claims, created_at, updated_at, wake_at,
     claim_seq, input, serialization, attributes, headers, awaited)
SELECT 'due-' || n, 'a', 'WAITING', 'default', 0, 0, 1, 0, now(), now(), now() - n * interval '1 ms',
    nullif(n % 2, 0) * n, '[]', 'json', '{}', '{}', false
FROM generate_series(1, 60000) AS n
"""
ROWS_READ = """
SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables WHERE relname = 'durable_workflow_status'
"""


@step(max_attempts=2, interval=HOUR)
def fail():
    raise ConnectionError


@workflow(name="backlog.job")
def job(kind):
    {"sleep": lambda: sleep(HOUR), "message": recv, "retry": fail}[kind]()


def due(**columns):
    return WorkflowFactory(status=Status.WAITING, wake_at=Now() - HOUR, **columns)


def read_status():
    output = StringIO()
    call_command("durable_status", "--format", "json", stdout=output)
    return json.loads(output.getvalue())


def list_problems():
    return [(problem["cause"], problem["runs"]) for problem in read_status()["problems"]]


@pytest.fixture
def backlog(admin_client):
    """Return a function that reads the backlog and its age in minutes, and checks that all reports agree."""
    registry = prometheus_client.CollectorRegistry()
    registry.register(metrics.Fleet())

    def read():
        (queue,) = control.queues()
        count, minutes = queue.waiting, (queue.waited or timedelta(0)) // timedelta(minutes=1)
        labels = {"queue": "default"}
        assert registry.get_sample_value("durable_queue_waiting_runs", labels) == count
        assert registry.get_sample_value("durable_queue_oldest_seconds", labels) // 60 == minutes
        (status,) = read_status()["queues"]
        assert (status["in_line"], (status["oldest"] or 0) // 60) == (count, minutes)
        (row,) = admin_client.get("/admin/durable/").context["durable"]["queues"]
        assert row.waiting.number == admin_client.get(row.waiting.url).context["cl"].result_count == count
        numbers = dict(admin_client.get("/admin/durable/queue/default/change/").context["durable"]["numbers"])
        assert f">{count}</a>" in numbers["Backlog"]
        return count, minutes

    return read


@pytest.mark.parametrize("holds_slot", [True, False])
def test_a_run_is_in_the_backlog_from_the_time_that_it_is_due(backlog, holds_slot):
    Queue.objects.set("default", waiting_holds_slot=holds_slot)
    receiver, sleeper, _retrying = map(job.enqueue, ("message", "sleep", "retry"))
    drain()
    assert backlog() == (0, 0)
    send(receiver.id, None)
    assert backlog() == (1, 0)
    shift(timedelta(minutes=30))
    job.enqueue("message")
    assert backlog() == (2, 30)
    shift(HOUR)
    control.set_priority([receiver.id, sleeper.id], -5)
    assert backlog() == (4, 90)
    drain()
    assert backlog() == (0, 0)


def test_a_retry_that_is_moved_into_the_past_has_not_been_waiting_since_then(backlog):
    run = job.enqueue("retry")
    drain()
    control.set_delay(run.id, run_at=timezone.now() - HOUR)
    assert backlog() == (1, 0)


@pytest.mark.parametrize("columns", [{}, {"claim_seq": None}])
def test_a_due_run_is_reported_once_whatever_keeps_it_waiting(columns):
    due(**columns)
    assert list_problems() == [("no_worker", 1)]
    ExecutorFactory(queues=["other"])
    assert list_problems() == [("no_worker", 1)]
    assert len(problems()) == 1
    ExecutorFactory(app_version="2")
    assert list_problems() == [("backlog", 1)]
    assert (len(problems(HOUR / 2)), problems(2 * HOUR, deep=True)) == (1, [])
    WorkflowStatus.objects.update(app_version="1")
    control.pause("default")
    assert list_problems() == [("paused", 1)]
    assert problems(HOUR / 2, deep=True) == []


def test_a_due_run_in_a_queue_that_does_not_exist_is_reported():
    ExecutorFactory()
    due(queue="gone")
    (problem,) = problems(HOUR / 2)
    assert "does not exist" in problem


@pytest.mark.parametrize("stuck", [Status.ENQUEUED, Status.WAITING])
def test_the_next_run_does_not_hide_a_stuck_one_of_the_other_kind(stuck):
    ExecutorFactory(app_version="2")
    run = {
        Status.ENQUEUED: WorkflowFactory(status=Status.ENQUEUED, priority=1),
        Status.WAITING: due(priority=1),
    }
    WorkflowStatus.objects.update(app_version="2")
    WorkflowStatus.objects.filter(pk=run[stuck].pk).update(app_version="1", priority=0)
    (problem,) = problems(deep=True)
    assert "version 1" in problem


def test_due_runs_of_a_paused_name_are_counted_but_not_late(backlog):
    ExecutorFactory()
    due(name=job.name)
    control.pause_workflows(job.name)
    assert backlog() == (1, 0)
    assert [reason.cause for reason in control.why_queue_waits("default")] == ["workflow_paused"]
    assert problems(HOUR / 2, deep=True) == []
    due()
    assert backlog() == (2, 60)
    assert len(problems(HOUR / 2)) == 1


@pytest.mark.usefixtures("new_tables")
@pytest.mark.parametrize("is_analyzed", [False, True])
def test_explaining_a_queue_reads_a_bounded_number_of_its_due_runs(is_analyzed):
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(MANY_DUE)
        if is_analyzed:
            cursor.execute("ANALYZE durable_workflow_status")
        (before,) = cursor.execute(ROWS_READ).fetchone()
        assert control.why_queue_waits("default")
        (after,) = cursor.execute(ROWS_READ).fetchone()
    assert 1000 < after - before < 12_000
