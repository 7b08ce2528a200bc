"""A workflow that cancels itself together with other runs cancels the others first."""

import pytest

from django_durable import Status, control, recv, workflow, workflow_id
from django_durable.models import StepOutput
from tests.factories import WorkflowFactory

pytestmark = pytest.mark.django_db


@pytest.fixture
def waits():
    @workflow(name="waits")
    def waits():
        recv("never")

    return waits


def cancels(ids, **options):
    """A workflow whose body cancels the runs that `ids` names when it is called there."""

    @workflow(name="cancels")
    def body():
        control.cancel(ids(), reason="enough", **options)
        raise AssertionError("it went on")

    return body


def acancels(ids, **options):
    @workflow(name="acancels")
    async def body():
        await control.acancel(ids(), reason="enough", **options)
        raise AssertionError("it went on")

    return body


@pytest.mark.parametrize("make", [cancels, acancels])
@pytest.mark.parametrize("order", [1, -1])
def test_a_workflow_that_cancels_others_and_itself_cancels_them_and_ends(drain, waits, make, order):
    other = waits.enqueue()
    drain()
    run = make(lambda: [other.id, workflow_id()][::order]).enqueue()
    drain()
    assert (other.status, run.status) == (Status.CANCELLED, Status.CANCELLED)
    assert "enough" in other.record.error
    assert "enough" in run.record.error
    assert StepOutput.objects.get(workflow_id=run.id).name == "durable.cancel"


def test_a_workflow_can_cancel_itself_together_with_a_run_that_has_ended(drain):
    ended = WorkflowFactory.create(status=Status.SUCCESS)
    run = cancels(lambda: [ended.id, workflow_id()]).enqueue()
    drain()
    assert run.status == Status.CANCELLED


@pytest.mark.parametrize("door", ["handle", "control"])
def test_a_workflow_that_cancels_itself_with_cascade_also_cancels_its_children(drain, waits, door):
    children = []

    @workflow(name="parent")
    def parent():
        children.append(waits.enqueue())
        if door == "handle":
            control.handle(workflow_id()).cancel("enough", cascade=True)
        control.cancel([workflow_id() or ""], reason="enough", cascade=True)

    run = parent.enqueue()
    drain()
    assert (run.status, children[0].status) == (Status.CANCELLED, Status.CANCELLED)
    assert "enough" in children[0].record.error


def test_a_child_that_cancels_its_parent_with_cascade_also_cancels_itself_and_its_siblings(drain, waits):
    siblings = []
    child = cancels(lambda: [run.id], cascade=True)

    @workflow(name="parent")
    def parent():
        siblings.append(waits.enqueue())
        siblings.append(child.enqueue())
        recv("never")

    run = parent.enqueue()
    drain()
    assert [each.status for each in (run, *siblings)] == [Status.CANCELLED] * 3


def test_a_resumed_workflow_that_cancelled_itself_and_others_does_not_cancel_the_others_again(drain, waits):
    other = waits.enqueue()
    drain()
    run = cancels(lambda: [other.id, workflow_id()]).enqueue()
    drain()
    other.resume()
    run.resume()
    drain()
    assert (run.status, other.status) == (Status.CANCELLED, Status.WAITING)
    assert StepOutput.objects.filter(workflow_id=run.id).count() == 1
