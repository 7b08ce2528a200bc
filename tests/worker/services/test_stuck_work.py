"""A worker reports stuck runs and queues that no worker serves."""

import logging

import pytest

from django_durable import control
from django_durable.models import Executor, Queue
from django_durable.worker.services.monitors import SLOT_STUCK_AFTER, CheckOwnership, ReportUnservedQueues
from tests.factories import ExecutorFactory, QueueFactory
from tests.support.still_clock import StillClock
from tests.support.still_poller import Watch, ready

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def clock(monkeypatch) -> StillClock:
    return StillClock(monkeypatch, "worker.services.monitors")


@pytest.fixture
def watch() -> Watch:
    ready(2)
    watch = Watch(slots=2)
    watch.tick()
    for execution in watch.pool.active.copy():
        execution.started_at = 0.0
    return watch


def test_a_cancelled_run_whose_code_keeps_running_is_logged_once(watch, clock, caplog):
    check = CheckOwnership(watch.pool, "default")
    check.tick()
    lost = watch.pool.owned[0]
    control.cancel([lost.id])
    check.tick()
    assert not caplog.records
    for _ in range(2):
        clock.now += 2 * SLOT_STUCK_AFTER
        check.tick()
    (record,) = caplog.records
    assert (record.event, record.workflow_id, record.held) == ("slot_held", lost.id, 1)
    assert check.stuck_since is None


def test_the_worker_reports_when_cancelled_runs_hold_all_its_slots(watch, clock, caplog):
    check = CheckOwnership(watch.pool, "default")
    check.tick()
    control.cancel([run.id for run in watch.pool.owned])
    for _ in range(3):
        check.tick()
        clock.now += 2 * SLOT_STUCK_AFTER
    assert check.stuck_since is not None
    assert [record.event for record in caplog.records].count("all_slots_held") == 1
    watch.pool.end(watch.pool.owned[0])
    check.tick()
    assert check.stuck_since is None


def test_a_worker_that_reached_max_tasks_is_reported_as_stuck_if_only_cancelled_runs_remain(watch, clock):
    watch.pool.max_runs = 2
    check, (lost, other) = CheckOwnership(watch.pool, "default"), watch.pool.owned
    control.cancel([lost.id])
    for _ in range(3):
        check.tick()
        clock.now += 2 * SLOT_STUCK_AFTER
    assert check.stuck_since is None
    watch.pool.end(other)
    check.tick()
    assert check.stuck_since is not None


def test_a_worker_does_not_query_whether_it_still_owns_runs_that_just_started(
    watch, django_assert_num_queries
):
    with django_assert_num_queries(0):
        CheckOwnership(watch.pool, "default").tick()


def test_a_worker_that_has_not_registered_yet_reports_no_queue_as_unserved(caplog):
    QueueFactory.create(name="its own")
    ready(1, "its own")
    ReportUnservedQueues("default", is_registered=lambda: False).tick()
    assert not caplog.records


def test_a_queue_with_work_but_no_worker_is_reported_until_a_worker_serves_it(caplog):
    for name in ("served", "unserved", "empty", "paused"):
        QueueFactory.create(name=name)
    for name in ("served", "unserved", "paused"):
        ready(1, name)
    Queue.objects.filter(name="paused").pause()
    ExecutorFactory.create(queues=["served"])
    unserved = ReportUnservedQueues("default")
    with caplog.at_level(logging.WARNING, "django_durable"):
        unserved.tick()
        unserved.tick()
    assert [(record.event, record.queue) for record in caplog.records] == [("unserved_queue", "unserved")]
    Executor.objects.update(queues=[])
    unserved.tick()
    assert len(caplog.records) == 1
