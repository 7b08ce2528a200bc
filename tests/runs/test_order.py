"""Ordered runs keep their order when a command enqueues several of them again."""

import pytest
from django.urls import reverse

from django_durable import control, gather, workflow
from django_durable.admin.runs import actions, bulk
from django_durable.management import arguments
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.support.commands import command

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

EVENTS = list(range(12))  # As text, the id of child 10 precedes that of child 2.


class Receiver:
    def __init__(self):
        self.is_up = False
        self.events = []

        @workflow(name="deliver", limit_key="customer", ordered=True)
        def deliver(event):
            if not self.is_up:
                raise ConnectionError
            self.events.append(event)

        @workflow(name="parent")
        def parent():
            gather(
                *deliver.enqueue_many(((event,), {}) for event in EVENTS[:-1]), deliver.enqueue(EVENTS[-1])
            )

        self.deliver, self.parent = deliver, parent

    def list_newest_first(self):
        return [run.id for run in control.list_workflows(name="deliver", status="failed")]

    def receive(self):
        self.is_up = True
        drain(replay=False)
        return self.events


@pytest.fixture
def receiver(monkeypatch):
    """A receiver whose deliveries have all failed. They are children, and fill several batches."""
    for module in (actions, bulk, arguments):
        monkeypatch.setattr(module, "BATCH", 5)
    receiver = Receiver()
    receiver.parent.enqueue()
    drain(replay=False)
    return receiver


@pytest.mark.parametrize("change", [control.retry, control.fork, lambda ids: control.rewind(ids, to_step=1)])
def test_a_function_keeps_the_order(receiver, change):
    change(receiver.list_newest_first())
    assert receiver.receive() == EVENTS


def test_a_resume_keeps_the_order_and_returns_the_ids_as_given(receiver):
    ids = receiver.list_newest_first()
    assert control.retry(ids) == ids
    control.cancel(ids)
    assert control.resume(ids) == ids
    assert receiver.receive() == EVENTS


def test_forks_keep_the_order_when_they_are_retried_in_turn(receiver):
    ids = receiver.list_newest_first()
    copies = control.fork(ids)
    assert [control.handle(copy).record.forked_from for copy in copies] == ids
    drain(replay=False)
    control.retry(copies)
    assert receiver.receive() == EVENTS


def test_the_retry_of_a_parent_keeps_the_order_of_its_children(receiver):
    control.retry(control.list_workflows(name="parent"))
    assert receiver.receive() == EVENTS


def test_children_that_are_retried_through_their_parent_stay_before_a_later_run(receiver):
    later = receiver.deliver.enqueue("later")
    drain(replay=False)
    control.retry([later, *control.list_workflows(name="parent")])
    assert receiver.receive() == [*EVENTS, "later"]


@pytest.mark.parametrize("verb", ["retry", "fork"])
@pytest.mark.parametrize("by_id", [False, True])
def test_the_command_keeps_the_order_across_batches(receiver, verb, by_id):
    command(verb, *(receiver.list_newest_first() if by_id else ["--name", "deliver"]))
    assert receiver.receive() == EVENTS


@pytest.mark.parametrize("verb", ["retry", "fork"])
@pytest.mark.parametrize("at_once", [2, 100])
def test_a_bulk_action_keeps_the_order_across_batches(receiver, admin_client, monkeypatch, verb, at_once):
    monkeypatch.setattr(bulk, "AT_ONCE", at_once)
    address = reverse("admin:durable_workflowstatus_ask", args=[verb], query={"name": "deliver"})
    admin_client.post(admin_client.get(address).context["address"], {"from_step": 1})
    assert WorkflowStatus.objects.filter(name=bulk.BULK_WORKFLOW).exists() == (at_once == 2)
    assert receiver.receive() == EVENTS


def test_the_action_on_selected_runs_keeps_the_order(receiver, admin_client):
    selection = {"action": "retry", "_selected_action": receiver.list_newest_first()}
    admin_client.post(reverse("admin:durable_workflowstatus_changelist"), selection)
    assert receiver.receive() == EVENTS


def test_other_runs_are_retried_in_the_given_order():
    receiver = Receiver()
    ids = [receiver.deliver.using(ordered=False).enqueue(event).id for event in range(3)]
    drain(replay=False)
    control.retry([ids[2], ids[0], ids[1]])
    assert receiver.receive() == [2, 0, 1]
