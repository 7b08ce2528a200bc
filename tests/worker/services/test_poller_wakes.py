"""Woken runs are claimed first, and those blocked by a limit cause no extra polls."""

import time
from datetime import timedelta

import pytest
from django.db.models.functions import Now

from django_durable import Status
from django_durable.models import Queue, WorkflowStatus
from django_durable.worker.services.timing import MAX_PAUSE
from tests.factories import QueueFactory, WorkflowFactory
from tests.support.still_poller import Watch, ready
from tests.support.waiting import LONGEST

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def sleeper(seconds: float = -1.0, queue: str = "default", **options: object) -> WorkflowStatus:
    return WorkflowFactory.create(
        status=Status.WAITING,
        wake_at=Now() + timedelta(seconds=seconds),
        input="",
        started_at=Now(),
        queue=queue,
        **options,
    )


def cool(watch: Watch) -> float:
    """Tick until nothing is left of what a notification or a find heated; then how long it rests."""
    until = time.monotonic() + LONGEST
    while (rest := watch.tick()) < 1.0 and time.monotonic() < until:
        pass
    return rest


@pytest.fixture(params=["worker_concurrency", "partition_worker_concurrency"])
def full(request) -> Watch:
    """This worker has all it may have of the queue, and a run of it is due to go on."""
    Queue.objects.update(**{request.param: 1})
    ready(1, partition_key="p")
    watch = Watch(slots=5, interval=100.0)
    watch.tick()
    sleeper(partition_key="p")
    watch.poller.notify()
    return watch


def test_a_woken_run_that_a_worker_limit_holds_back_causes_no_extra_polls(full, django_assert_num_queries):
    assert cool(full) > 90
    with django_assert_num_queries(0):
        assert full.tick() > 90
    assert len(full.taken) == 1


def test_a_woken_run_blocked_by_a_per_worker_limit_is_claimed_as_soon_as_the_worker_ends_a_run(full):
    cool(full)
    full.wakes = 0
    full.pool.end(full.pool.owned[0])
    assert full.wakes == 1
    full.tick()
    assert len(full.taken) == 1
    assert not WorkflowStatus.objects.filter(status=Status.WAITING).exists()


def test_a_woken_run_blocked_by_a_limit_does_not_delay_woken_runs_of_other_queues(full):
    QueueFactory.create(name="other")
    full.served_queues.tick()
    cool(full)
    sleeper(0.2, "other")
    full.poller.notify()
    until = time.monotonic() + LONGEST
    while "other" not in full.taken and time.monotonic() < until:
        full.tick()
    assert "other" in full.taken
    assert cool(full) > 90


def test_a_partition_at_its_concurrency_limit_does_not_delay_wake_ups_in_other_partitions():
    Queue.objects.update(partition_worker_concurrency=1)
    ready(1, partition_key="p")
    watch = Watch(slots=5, interval=100.0)
    watch.tick()
    sleeper(partition_key="p")
    later = sleeper(4 * MAX_PAUSE, partition_key="another")
    watch.poller.notify()
    until = time.monotonic() + 10
    while later.id not in {run.id for run in watch.pool.owned} and time.monotonic() < until:
        watch.tick()
    assert later.id in {run.id for run in watch.pool.owned}
    assert cool(watch) > 90


def test_woken_runs_are_claimed_before_a_backlog_of_queued_runs(monkeypatch):
    monkeypatch.setattr("django_durable.worker.services.timing.LEARN_WAKES", 0.0)
    ready(20)
    watch = Watch(slots=1, interval=100.0)
    watch.tick()
    woken = sleeper()
    watch.poller.run_suspended("default")
    watch.pool.end(watch.pool.owned[0])
    watch.tick()
    assert [run.id for run in watch.pool.owned] == [woken.id]


def test_a_busy_worker_promptly_resumes_a_due_run_that_another_worker_suspended():
    ready(20)
    watch = Watch(slots=1, interval=0.02)
    watch.tick()
    woken = sleeper()
    until = time.monotonic() + LONGEST
    took = 0
    while woken.id not in {run.id for run in watch.pool.owned} and time.monotonic() < until and took < 20:
        time_of_a_run = time.monotonic() + 0.01
        while time.monotonic() < time_of_a_run:
            pass
        watch.pool.end(watch.pool.owned[0])
        watch.tick()
        took += 1
    assert took < 10
