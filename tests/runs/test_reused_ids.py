"""A deleted run that is still executing can't affect a new run with the same id."""

import pytest

from django_durable import (
    Options,
    Status,
    control,
    recv,
    set_event,
    sleep,
    step,
    workflow,
    workflow_id,
    write_stream,
)
from django_durable.models import Event, EventHistory, Message, StepOutput, StreamEntry, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.runs import commands, enqueue
from tests.support.worker_jobs import claim_ready, execute_claimed
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@step
def plain():
    return 1


@step(atomic=True)
def booked():
    Ledger.objects.create(run_id="old", step="booked")


@step
def telling():
    set_event("from a step", 1)


CALLS = {
    "a step": plain,
    "an atomic step": booked,
    "an event": lambda: set_event("e", 1),
    "an event from a step": telling,
    "a stream": lambda: write_stream("s", 1),
    "a child": lambda: echo.enqueue(1),
    "a child awaited": lambda: echo(1),
    "a message": lambda: control.handle(workflow_id()).status and recv("t", timeout=100),
    "a sleep": lambda: sleep(100),
    "a verb": lambda: control.set_priority([workflow_id() or ""], 9),
    "an end": lambda: None,
}


@pytest.mark.parametrize("call", CALLS.values(), ids=CALLS)
def test_a_deleted_run_that_is_still_executing_cannot_write_to_a_new_run_with_its_id(db, call):
    @workflow(name="old")
    def body():
        with unsealed():  # This stands for what an operator does meanwhile.
            commands.cancel([run.id], using="default")
            commands.delete([run.id], using="default")
            enqueue.enqueue_one("old", Options(id=run.id, queue="other"), enqueue.encoded("old", ((), {})))
        call()
        return "old"

    run = body.using(id="order-1").enqueue()
    (claimed,) = claim_ready()
    execute_claimed(claimed)
    row = WorkflowStatus.objects.get()
    assert (row.status, row.priority, row.output) == (Status.ENQUEUED, 0, None)
    for table in (StepOutput, Event, EventHistory, StreamEntry, Message, Ledger):
        assert not table.objects.exists(), table
