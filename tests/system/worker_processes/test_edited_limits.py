"""An edited limit applies to a worker's next claim, and doesn't interrupt running work."""

import signal
from collections.abc import Callable
from functools import partial

import pytest

from django_durable import Status
from django_durable.models import Limit, Queue
from tests.support.waiting import until
from tests.support.workers import are_all, open_gate
from tests.testapp.lifecycle_workflows import gated
from tests.testapp.models import Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def entered() -> int:
    return Probe.objects.filter(ev="enter").count()


def have_entered(count: int) -> Callable[[], bool]:
    return lambda: entered() == count


@pytest.mark.parametrize(
    ("set_to", "clear"),
    [
        (lambda most: Queue.objects.set("default", concurrency=most), lambda: Queue.objects.clear("default")),
        (lambda most: Limit.objects.set("gate", max_running=most), lambda: Limit.objects.clear("gate")),
    ],
    ids=["queue", "key"],
)
def test_running_workers_pick_up_an_edited_limit(start, set_to, clear):
    set_to(1)
    for _ in range(6):
        gated.using(limit_key="gate").enqueue("g")
    workers = [start(), start()]
    for most in (1, 3):
        set_to(most)
        until(have_entered(most))
    set_to(2)
    assert sum(len(worker.owned()) for worker in workers) == 3
    clear()
    until(have_entered(6))
    open_gate("g")
    until(are_all(Status.SUCCESS))
    assert [worker.stop() for worker in workers] == [0, 0]


@pytest.mark.parametrize(
    ("limit", "more"),
    [
        (
            partial(Queue.objects.set, "seldom", concurrency=1),
            lambda: Queue.objects.set("seldom", concurrency=2),
        ),
        (partial(Queue.objects.set, "seldom", concurrency=1), lambda: Queue.objects.clear("seldom")),
        (partial(Limit.objects.set, "gate", max_running=1), lambda: Limit.objects.clear("gate")),
        (partial(Limit.objects.set, "gate", max_running=1), lambda: Limit("gate", 2).save()),
    ],
    ids=["queue set", "queue cleared", "key cleared", "key saved"],
)
def test_raising_a_limit_starts_runs_without_waiting_for_a_poll(start, limit, more):
    Queue.objects.set("seldom", polling_interval=3600)
    limit()
    worker = start().says("registered")
    for _ in range(2):
        gated.using(queue="seldom", limit_key="gate").enqueue("g")
    until(have_entered(1))
    more()
    until(have_entered(2))
    open_gate("g")
    until(are_all(Status.SUCCESS))
    assert worker.stop() == 0


def test_capacity_freed_by_a_stopping_worker_is_used_without_waiting_for_a_poll(start):
    Queue.objects.set("default", concurrency=1)
    gated.enqueue("first")
    stopping = start("--poll-interval=100")
    until(have_entered(1))
    gated.enqueue("second")
    start("--poll-interval=100", "-v2").says("held back")
    stopping.send(signal.SIGTERM)
    stopping.says("Stopping")
    open_gate("first")
    until(have_entered(2), 20)
