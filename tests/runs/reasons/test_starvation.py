"""A warning is logged when a parent holds the capacity that its children need."""

import logging
from uuid import uuid4

import pytest

from django_durable import Status, control, gather, sleep, workflow
from django_durable.models import Limit
from tests.factories import QueueFactory
from tests.support.worker_jobs import queue_woken

pytestmark = pytest.mark.django_db


@pytest.fixture(params=["called", "started and awaited", "gathered"])
def nested(request):
    """A parent and its child in queues given."""

    @workflow(name="child")
    def child():
        return "done"

    @workflow(name="parent")
    def parent(queue):
        given = child.using(queue=queue)
        if request.param == "called":
            return given()
        started = given.enqueue()
        return started.result() if request.param == "started and awaited" else gather(started)[0]

    return parent


def warnings(caplog):
    return [each.getMessage() for each in caplog.records if "wait forever" in each.getMessage()]


def test_a_parent_that_blocks_its_child_in_a_single_slot_queue_logs_one_warning(drain, nested, caplog):
    queue = QueueFactory(name=f"one {uuid4()}", concurrency=1).name
    with caplog.at_level(logging.WARNING, "django_durable.enqueue"):
        runs = [nested.using(queue=queue).enqueue(queue)]
        drain(queue)
        assert runs[0].status == Status.WAITING
        runs[0].cancel(cascade=True)
        runs.append(nested.using(queue=queue).enqueue(queue))
        drain(queue)
    assert len(warnings(caplog)) == 1
    assert repr(queue) in warnings(caplog)[0]
    assert [each.status for each in control.list_workflows(parent=runs[1].id)] == [Status.ENQUEUED]


@pytest.mark.parametrize("way_out", ["another queue", "waiting_holds_slot=False"])
def test_no_warning_if_the_child_uses_another_queue_or_the_parent_frees_its_slot(
    drain, nested, caplog, way_out
):
    holds = way_out == "another queue"
    own = QueueFactory(name=f"one {uuid4()}", concurrency=1, waiting_holds_slot=holds).name
    other = QueueFactory(name=f"two {uuid4()}", concurrency=1).name if holds else own
    with caplog.at_level(logging.WARNING, "django_durable.enqueue"):
        run = nested.using(queue=own).enqueue(other)
        for _ in range(3):
            queue_woken()
            drain(own)
            drain(other)
    assert run.result() == "done"
    assert warnings(caplog) == []


def test_a_parent_that_blocks_its_child_under_a_limit_key_gets_one_warning_with_the_fix(drain, caplog):
    key = f"key {uuid4()}"
    Limit.objects.set(key, max_running=1)

    @workflow(name="child")
    def child():
        return "done"

    @workflow(name="parent")
    def parent():
        return child.using(limit_key=key)()

    with caplog.at_level(logging.WARNING, "django_durable.enqueue"):
        first, second = (parent.using(limit_key=key).enqueue() for _ in range(2))
        drain()
    assert (first.status, second.status) == (Status.WAITING, Status.ENQUEUED)
    (warning,) = [each.getMessage() for each in caplog.records if key in each.getMessage()]
    for part in (first.id, "Raise that limit", "without this key"):
        assert part in warning


def test_no_warning_if_there_is_capacity_for_the_child(drain, caplog):
    Limit.objects.set("two", max_running=2)

    @workflow(name="child")
    def child():
        return "done"

    @workflow(name="parent")
    def parent():
        return child.using(limit_key="two")()

    run = parent.using(limit_key="two").enqueue()
    drain()
    queue_woken()
    drain()
    assert run.result() == "done"
    assert "two" not in caplog.text


def test_a_parent_that_does_not_wait_for_its_children_gets_no_warning(drain, caplog):
    @workflow(name="walker")
    def walker(left):
        if left:
            walker.using(queue=queue).enqueue(left - 1)
            sleep(3600)

    queue = QueueFactory(name=f"one {uuid4()}", concurrency=2).name
    with caplog.at_level(logging.WARNING, "django_durable.enqueue"):
        run = walker.using(queue=queue).enqueue(2)
        drain(queue)
    assert run.status == Status.WAITING
    assert warnings(caplog) == []
