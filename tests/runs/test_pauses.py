"""Pausing a workflow or a task by its name."""

from datetime import timedelta
from io import StringIO

import pytest
from asgiref.sync import async_to_sync
from django.core.management import CommandError, call_command
from django.db.models.functions import Now

from django_durable import Status, control, enqueue_by_name, recv, send, sleep, step, workflow
from django_durable.exceptions import InvalidIdentifier, UnknownWorkflow
from django_durable.models import Queue, WorkflowStatus
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def manage(*arguments):
    output = StringIO()
    call_command(*arguments, stdout=output, stderr=output)
    return output.getvalue()


@pytest.fixture
def calls():
    return []


@pytest.fixture
def sync(calls):
    @workflow(name="shop.sync", aliases=["shop.old_sync"])
    def sync(value):
        calls.append(value)

    return sync


@pytest.mark.parametrize("limits", [{}, {"concurrency": 1}, {"fair": True}])
def test_pausing_a_workflow_blocks_only_its_runs_and_preserves_their_order_and_delays(sync, calls, limits):
    Queue.objects.set("default", **limits)
    sync.enqueue("first")
    sync.using(delay=3600).enqueue("later")
    assert [control.pause_workflows("shop.sync") for _ in range(2)] == [1, 0]
    sync.enqueue("second")
    sync.using(priority=5).enqueue("urgent")
    other = echo.enqueue(1)
    drain(replay=False)
    assert calls == []
    assert other.status == Status.SUCCESS
    assert [control.unpause_workflows("shop.sync") for _ in range(2)] == [1, 0]
    drain(replay=False)
    assert calls == ["urgent", "first", "second"]
    shift(3600)
    drain(replay=False)
    assert calls[-1] == "later"


@pytest.mark.parametrize("options", [{}, {"waiting_holds_slot": False}, {"partition_worker_concurrency": 5}])
def test_paused_runs_neither_wake_nor_retry(options):
    Queue.objects.set("default", **options)
    errors = [ConnectionError()]

    @step(max_attempts=2, interval=60)
    def call():
        if errors:
            raise errors.pop()

    waits = {"message": recv, "sleep": lambda: sleep(60), "retry": call}
    job = workflow(name="shop.wait")(lambda kind: waits[kind]())
    runs = [job.enqueue(kind) for kind in waits]
    drain()
    assert {run.status for run in runs} == {Status.WAITING}
    control.pause_workflows("shop.wait")
    send(runs[0], "hello")
    shift(600)
    assert drain() == 0
    control.unpause_workflows("shop.wait")
    drain()
    assert {run.status for run in runs} == {Status.SUCCESS}


@pytest.mark.parametrize("names", [("shop.sync", "shop.old_sync"), ("shop.old_sync", "shop.sync")])
def test_pausing_a_workflow_also_pauses_its_aliases(sync, names):
    for name in names:
        WorkflowStatus.objects.filter(pk=sync.enqueue(1).id).update(name=name)
    control.pause_workflows(names[0])
    assert drain() == 0
    assert async_to_sync(control.aunpause_workflows)(names[1]) == 1
    assert drain() == 2


def test_a_paused_run_times_out_and_is_undone(calls):
    @step
    def refund():
        calls.append("refund")

    @step(undo=refund)
    def charge(): ...

    @workflow(name="shop.buy", timeout=60)
    def buy():
        charge()
        control.pause_workflows("shop.buy")
        sleep(10)

    run = buy.enqueue()
    drain()
    shift(30)
    assert drain() == 0
    shift(31)
    drain()
    assert run.status == Status.CANCELLED
    assert calls == ["refund"]


def test_pause_workflows_pauses_nothing_if_one_of_the_names_is_unknown_or_invalid(sync):
    with pytest.raises(UnknownWorkflow):
        control.pause_workflows(["shop.sync", "shop.snyc"])
    with pytest.raises(InvalidIdentifier):
        control.pause_workflows(["shop.sync", ""])
    with pytest.raises(CommandError, match=r"shop\.sync"):
        manage("durable_workflows", "pause", "shop.sync", "shop.snyc")
    sync.enqueue(1)
    assert drain() == 1


def test_a_workflow_that_is_not_declared_in_this_project_can_be_paused_if_it_has_runs():
    run = enqueue_by_name("elsewhere")
    assert control.pause_workflows("elsewhere") == 1
    control.cancel(run)
    assert control.unpause_workflows("elsewhere") == 1


def test_runs_of_a_paused_workflow_are_shown_as_paused_and_pass_the_health_check():
    job = workflow(name="shop.nap")(lambda: sleep(60))
    sleeping = job.enqueue()
    drain()
    queued = job.enqueue()
    manage("durable_workflows", "pause", "shop.nap")
    shift(7200)
    ExecutorFactory.create()
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(hours=1))
    for run in (sleeping, queued):
        (reason,) = control.why_waiting(run)
        assert (reason.cause, reason.workflow) == (control.Cause.WORKFLOW_PAUSED, "shop.nap")
    assert "durable_workflows resume shop.nap" in manage("durable_status")
    assert "shop.nap" in manage("durable_queues", "list")
    assert "shop.nap" not in manage("durable_limits", "list")
    manage("durable_health", "--deep")

    other = echo.enqueue(1)
    assert [reason.cause for reason in control.why_waiting(other)] == [control.Cause.NEXT]
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(hours=1))
    with pytest.raises(CommandError, match="waiting"):
        manage("durable_health")


def test_durable_limits_hold_suggests_pausing_the_workflow_if_given_a_workflow_name(sync):
    assert "durable_workflows pause shop.sync" in manage("durable_limits", "hold", "shop.sync", "1h")
    assert "durable_workflows" not in manage("durable_limits", "hold", "customer:7", "1h")
    sync.enqueue(1)
    sync.using(limit_key="shop.sync").enqueue(2)
    assert drain() == 1
