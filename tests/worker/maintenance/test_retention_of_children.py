"""Child runs are kept for as long as their parent may need them."""

from datetime import timedelta

import pytest
from django.db.models.functions import Now

from django_durable import Status, continue_as_new, recv, retrieve, send, set_event, step, testing, workflow
from django_durable.models import WorkflowStatus
from django_durable.worker.maintenance.retention import Pruner

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
DAY = 86_400.0
is_down: list[bool] = []


@step
def fetch():
    if is_down:
        raise ConnectionError("the service is down")
    return 1


@workflow
def child():
    return 7


@workflow
def parent():
    started = child.enqueue()
    return fetch() + started.result()


def prune(*statuses: str) -> None:
    """All that ended so has done it long ago."""
    WorkflowStatus.objects.filter(status__in=statuses).update(completed_at=Now() - timedelta(days=9))
    pruner = Pruner("default", dict.fromkeys(statuses, DAY))
    while pruner.run_once().runs.total():
        pass


@pytest.fixture
def failed(drain):
    is_down.append(True)
    run = parent.enqueue()
    drain()
    is_down.clear()
    assert run.status == Status.ERROR
    return run


def test_a_failed_parent_can_still_be_retried_after_successful_runs_are_pruned(failed, drain):
    prune("SUCCESS")
    failed.retry()
    drain()
    assert failed.result() == 8


def test_children_are_deleted_once_their_failed_parent_is_deleted(failed):
    prune("SUCCESS", "ERROR")
    assert not WorkflowStatus.objects.exists()


def test_children_of_a_successful_run_can_be_deleted_before_their_parent(drain):
    run = parent.enqueue()
    drain()
    WorkflowStatus.objects.filter(parent=run.id).update(completed_at=Now() - timedelta(days=9))
    pruner = Pruner("default", {"SUCCESS": DAY})
    while pruner.run_once().runs.total():
        pass
    assert list(WorkflowStatus.objects.values_list("pk", flat=True)) == [run.id]


def test_children_from_before_continue_as_new_are_deleted_and_their_ids_are_not_reused():
    @workflow
    def endless(results=0):
        result = child.enqueue().result()
        recv()
        continue_as_new(results + result)

    run = endless.enqueue()
    children = WorkflowStatus.objects.filter(parent=run.id).values_list("pk", flat=True)
    for suffix in ("", ".2", ".3"):
        testing.drain()
        prune("SUCCESS")
        assert list(children.all()) == [f"{run.id}-1{suffix}"]
        send(run, "next")


@pytest.mark.parametrize("where", ["arguments", "message", "event", "own id"])
def test_a_child_is_kept_if_its_parent_still_knows_its_id_after_continue_as_new(where):
    wanted = 'order "ü"'

    @workflow
    def endless(carried=None):
        if carried is not None:
            if where == "own id":
                child.using(id=wanted).enqueue()
            recv("go")
            return retrieve(wanted).result()
        child.using(id=wanted).enqueue().result()
        child.using(id="order").enqueue().result()
        if where == "event":
            set_event("last", wanted)
        continue_as_new({"ids": [wanted] if where == "arguments" else []})

    run = endless.enqueue()
    if where == "message":
        send(run, wanted, "later")
    testing.drain()
    prune("SUCCESS")
    assert list(WorkflowStatus.objects.filter(parent=run.id).values_list("pk", flat=True)) == [wanted]
    send(run, True, "go")
    testing.drain()
    assert run.result() == 7
