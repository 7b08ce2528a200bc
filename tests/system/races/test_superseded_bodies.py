"""No durable call of a superseded execution has any effect."""

import threading
from functools import partial

import pytest

from django_durable import (
    close_stream,
    control,
    enqueue_by_name,
    gather,
    recv,
    send,
    send_many,
    set_event,
    sleep,
    step,
    wait_first,
    workflow,
    write_stream,
)
from django_durable.core.run import Completed, NoLongerOwned
from django_durable.models import Event, EventHistory, Message, Queue, StepOutput, StreamEntry, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.runs import commands
from django_durable.runs.writer import Writer
from django_durable.workflows.calls.base import guarded
from django_durable.workflows.runner import Runner
from django_durable.workflows.state.host import Host
from tests.factories import WorkflowFactory
from tests.system.races.executions import USING, claim, owner, recover
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@step(max_attempts=2, interval=3600, max_interval=3600)
def fails():
    raise ValueError


@step
def does(call):
    call()


IN_A_STEP = {
    "send": lambda: send("bystander", "from a zombie"),
    "send_many": lambda: send_many(["bystander", "other"], "from a zombie"),
    "enqueue": lambda: echo.enqueue(1),
    "enqueue with an id": lambda: echo.using(id="of a zombie").enqueue(1),
    "enqueue by name": lambda: enqueue_by_name("elsewhere"),
    "enqueue_many": lambda: echo.enqueue_many([((1,), {})]),
    "start": lambda: echo.start(1),
    "debounce": lambda: echo.debounce("key", 60).enqueue(1),
    "set_event": lambda: set_event("key", 1),
    "write_stream": lambda: write_stream("log", 1),
    "close_stream": lambda: close_stream("log"),
    "cancel of another": lambda: control.cancel(["other"]),
    "cancel by a handle": lambda: control.handle("other").cancel(cascade=True),
    "fork of another": lambda: control.fork(["bystander"]),
    "rewind of another": lambda: control.rewind(["bystander"], to_step=1),
    "delay of another": lambda: control.set_delay(["other"], delay=1),
    "deletion of another": lambda: control.delete(["bystander"]),
}
CALLS = {
    "send": lambda: send("bystander", "from a zombie"),
    "recv": lambda: recv("waiting"),
    "recv with a timeout": lambda: recv("nothing", timeout=3600),
    "sleep": lambda: sleep(3600),
    "set_event": lambda: set_event("key", 1),
    "write_stream": lambda: write_stream("log", 1),
    "enqueue": lambda: echo.enqueue(1),
    "enqueue_many": lambda: echo.enqueue_many([((1,), {})]),
    "child": lambda: echo(1),
    "result": lambda: control.handle("bystander").result(),
    "gather": lambda: gather(control.handle("bystander")),
    "wait_first": lambda: wait_first(control.handle("bystander")),
    "cancel of another": lambda: control.cancel(["other"]),
    "fork of another": lambda: control.fork(["bystander"]),
    "edit of another": lambda: control.set_attributes(["bystander"], {"zombie": True}),
    "a long retry": lambda: fails(),
    "a wait": lambda: recv("nothing"),
    **{f"{name}, in a step": partial(does, call) for name, call in IN_A_STEP.items()},
}
SUPERSEDED = {
    "recovered": lambda run: recover(owner(run)),
    "claimed again": lambda run: (recover(owner(run)), claim("zombies")),
    "cancelled": lambda run: commands.cancel([run.id], using=USING),
}


@pytest.fixture
def world():
    WorkflowFactory.create(id="bystander", output="1")
    WorkflowFactory.create(id="other", status="DELAYED")


PLACE = {"claim_seq", "executor_id", "cancelled_claim", "updated_at"}


def everything():
    tables = (WorkflowStatus, StepOutput, Message, Event, EventHistory, StreamEntry)
    return [sorted(map(repr, map(but_its_place, table.objects.values()))) for table in tables]


def but_its_place(row):
    """A cancelled run keeps its place under limits until its body has ended."""
    return {name: row[name] for name in row if name not in PLACE}


@pytest.mark.parametrize("how", SUPERSEDED)
@pytest.mark.parametrize("call", CALLS)
def test_a_workflow_changes_nothing_after_its_worker_has_lost_ownership_of_the_run(world, how, call):
    seen = []

    def body():
        with unsealed():
            SUPERSEDED[how](run)
            seen.append(everything())
        CALLS[call]()

    declared = workflow(name="zombie", queue="zombies")(body)
    Queue.objects.create(name="zombies")
    declared.using(id="zombie").enqueue()
    send("zombie", "for its successor", "waiting")
    (run,) = claim("zombies")
    outcome = Runner(Host(Writer(USING))).run(run)
    assert isinstance(outcome, NoLongerOwned)
    assert everything() == seen[0]


def test_steps_that_deadlock_by_updating_each_others_runs_both_complete(race):
    """Each holds its own row and asks for the other's: a deadlock, which PostgreSQL ends for one of them."""
    meeting, met = threading.Barrier(2), set()

    def change(own, other):
        if own not in met:
            met.add(own)
            meeting.wait(30)
        control.set_attributes([other], {"by": own})

    def body(own, other):
        does(lambda: guarded(lambda: change(own, other)))

    declared = workflow(name="zombie")(body)
    for own, other in (("a", "b"), ("b", "a")):
        declared.using(id=own).enqueue(own, other)
    runs = claim()
    sides = [race.side().start(Runner(Host(Writer(USING))).run, run) for run in runs]
    outcomes = [side.result(60) for side in sides]
    assert all(isinstance(outcome, Completed) for outcome in outcomes)
    found = dict(WorkflowStatus.objects.filter(pk__in="ab").values_list("id", "attributes"))
    assert found == {"a": {"by": "b"}, "b": {"by": "a"}}
