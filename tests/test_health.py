"""The health checks report runs that are stuck or damaged, and nothing else."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.management import CommandError, call_command
from django.db import connection

from django_durable import (
    control,
    gather,
    get_event,
    recv,
    retrieve,
    send,
    set_event,
    sleep,
    sql,
    step,
    workflow,
)
from django_durable.claims.claimer import Claimer
from django_durable.diagnostics.invariants import parameters, violations
from django_durable.health import problems
from django_durable.models import Limit, Queue
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory

pytestmark = pytest.mark.django_db
HOUR = timedelta(hours=1)
RUNS = "UPDATE durable_workflow_status SET"


@step
def work(fails=False):
    if fails:
        raise ValueError


@workflow(name="health.job")
def job(fails=False):
    work(fails)


@workflow(name="health.receiver")
def receiver():
    work()
    recv("first")
    work()
    set_event("stage", 1)
    recv("second", timeout=HOUR)


@workflow(name="health.watcher")
def watcher(event=None):
    return get_event("receiver", event, timeout=HOUR) if event else retrieve("receiver").result()


@workflow(name="health.parent")
def parent():
    gather(job.enqueue(True), job.enqueue())


@workflow(name="health.sleeper")
def sleeper():
    sleep(HOUR)


@pytest.fixture(autouse=True)
def _worker():
    Queue.objects.set("default")
    ExecutorFactory()


@pytest.fixture
def _runs():
    receiver.using(id="receiver").enqueue()
    send("receiver", 1, "first")
    watcher.using(id="of-result").enqueue()
    watcher.using(id="of-event").enqueue("other")
    sleeper.using(id="sleeper").enqueue()
    parent.using(id="parent").enqueue()
    drain()


def broken():
    return {each.invariant: each.ids for each in violations("default")}


@pytest.mark.usefixtures("_runs")
def test_unused_step_numbers_and_pending_waits_are_healthy():
    assert problems(HOUR, deep=True) == []
    control.retry("parent")
    assert [row.number for row in control.steps("parent")] == [1, 2, 4]
    assert problems(HOUR, deep=True) == []


@pytest.mark.usefixtures("_runs")
@pytest.mark.parametrize(
    ("damage", "expected"),
    [
        (f"{RUNS} wake_at = NULL WHERE id = 'sleeper'", {"lost_wake_up": ["sleeper"]}),
        (f"{RUNS} awaited = false", {"lost_wake_up": ["of-result"]}),
        ("UPDATE durable_event SET key = 'other'", {"lost_wake_up": ["of-event"]}),
        ("UPDATE durable_message SET topic = 'second', consumed_step = NULL", {"lost_wake_up": ["receiver"]}),
        ("DELETE FROM durable_step_output WHERE name = 'durable.set_event'", {"hole": ["receiver"]}),
        (
            "DELETE FROM durable_step_output WHERE step = 1 AND workflow_id = 'receiver'",
            {"hole": ["receiver"]},
        ),
        ("UPDATE durable_message SET consumed_step = 9", {"lost_message": ["receiver"]}),
        (f"{RUNS} claim_seq = 1 WHERE id = 'parent'", {"wrong_slot": ["parent"]}),
        ("DELETE FROM durable_workflow_status WHERE id = 'sleeper'", {"missing_run": ["sleeper"]}),
    ],
)
def test_the_deep_check_names_the_damaged_run(execute, damage, expected):
    execute(damage)
    assert broken() == expected
    assert problems() == []
    ((run,),) = expected.values()
    with pytest.raises(CommandError, match=run):
        call_command("durable_health", "--deep")


@pytest.mark.django_db(transaction=True)
def test_a_limit_is_exceeded_by_a_later_claim_but_not_by_lowering_it(execute):
    claimer = Claimer(ExecutorFactory().id, "default")
    Limit.objects.set("key", max_running=2)
    for name in "ab":
        job.using(id=name, limit_key="key").enqueue()
    assert len(claimer.claim("default", 2).runs) == 2
    Limit.objects.set("key", max_running=1)
    assert broken() == {}
    job.using(id="c").enqueue()
    claimer.claim("default", 1)
    execute(f"{RUNS} limit_key = 'key' WHERE id = 'c'")
    assert broken() == {"exceeded_limit": ["a", "b", "c"]}


@pytest.mark.django_db(transaction=True)
def test_the_deep_check_needs_no_write_access(execute):
    execute("SET default_transaction_read_only = on")
    try:
        assert problems(HOUR, deep=True) == []
    finally:
        connection.close()


def test_a_run_is_reported_once_a_live_worker_should_have_recovered_it(execute):
    lost = ExecutorFactory().id
    job.using(id="stuck").enqueue()
    Claimer(lost, "default").claim("default", 1)
    execute("UPDATE durable_executor SET lease_expires_at = now() - %s WHERE id = %s", HOUR, lost)
    assert problems() == []
    execute("UPDATE durable_executor SET started_at = now() - %s", HOUR)
    for deep in (False, True):
        (problem,) = problems(deep=deep)
        assert "stuck" in problem


def test_a_queue_that_does_not_exist_is_reported():
    job.using(queue="defualt").enqueue()
    (problem,) = problems()
    assert "defualt" in problem


@pytest.mark.parametrize("delay", [None, HOUR])
def test_a_run_that_is_overdue_is_reported_unless_its_queue_is_paused(execute, delay):
    sleeper.using(id="late", delay=delay).enqueue()
    drain()
    shift(3 * HOUR)
    execute(f"{RUNS} updated_at = now() - %s", 3 * HOUR)
    assert problems(3 * HOUR) == []
    (problem,) = problems(HOUR)
    assert "late" in problem
    control.pause("default")
    assert problems(HOUR) == []


@pytest.mark.usefixtures("_runs")
def test_a_run_that_is_woken_just_as_the_check_begins_has_not_lost_its_wake_up():
    """Statements that are sent together share a timestamp, so the wake-up is later than the check's."""
    wake = "SELECT durable_send('receiver', '1', 'second')"
    with connection.cursor() as cursor:
        cursor.execute(f"{wake}; {sql.load('select_broken_invariants')}", parameters())
        cursor.nextset()
        assert cursor.fetchall() == []
