"""Each call that reads, messages or controls other runs has the same effect in a task as in a view."""

from contextlib import nullcontext

import pytest
from django.db import connection, transaction
from django.utils import timezone

from django_durable import control, recv, retrieve, send, send_many, workflow
from django_durable.exceptions import DurableError
from django_durable.models import AppVersion, Message, Queue, WorkflowStatus
from django_durable.testing import drain, shift
from tests.stages import thorough_cases

pytestmark = [pytest.mark.django_db, pytest.mark.slow, pytest.mark.rotating]


@workflow(name="like_a_view.a")
def first(fails=False):
    return 1 / 0 if fails else recv("never")


@workflow(name="like_a_view.b")
def second(fails=False):
    return 1 / 0 if fails else recv("never")


def read_counts(x):
    with control.use_database("default"):
        return control.counts(queue=x)


# Each takes "a" or "b", which names a queue, a workflow, a version and a set of runs.
CALLS = {
    "send": lambda x: send(f"{x} waiting", x, "paid"),
    "send with a key": lambda x: send(f"{x} waiting", x, "paid", idempotency_key="once"),
    "send to an ended run": lambda x: send(f"{x} failed", x),
    "send_many": lambda x: send_many([f"{x} waiting", f"{x} delayed"], x),
    "retrieve": lambda x: retrieve(f"{x} waiting").id,
    "status": lambda x: retrieve("a waiting" if x == "a" else "b failed").status,
    "result_now": lambda x: retrieve(f"{x} failed").result_now,
    "steps": lambda x: retrieve(f"{x} failed").steps(),
    "follow_ups": lambda x: retrieve(f"{x} failed").follow_ups(),
    "Handle.cancel": lambda x: retrieve(f"{x} waiting").cancel("withdrawn"),
    "Handle.resume": lambda x: retrieve(f"{x} cancelled").resume(),
    "Handle.retry": lambda x: retrieve(f"{x} failed").retry(),
    "Handle.rewind": lambda x: retrieve(f"{x} failed").rewind(1),
    "Handle.fork": lambda x: retrieve(f"{x} failed").fork(new_id=f"{x} copy").id,
    "Handle.delete": lambda x: control.handle(f"{x} failed").delete(),
    "cancel": lambda x: control.cancel([f"{x} waiting", f"{x} delayed"]),
    "resume": lambda x: control.resume(f"{x} cancelled"),
    "retry": lambda x: control.retry(f"{x} failed"),
    "rewind": lambda x: control.rewind(f"{x} failed", to_step=1),
    "fork": lambda x: len(control.fork(f"{x} failed")),
    "delete": lambda x: control.delete(f"{x} failed"),
    "set_delay": lambda x: control.set_delay(f"{x} delayed", delay=0),
    "set_priority": lambda x: control.set_priority("a waiting", ord(x)),
    "set_attributes": lambda x: control.set_attributes("a waiting", {"by": x}),
    "pause": lambda x: control.pause(f"{x} open"),
    "unpause": lambda x: control.unpause(f"{x} closed"),
    "pause_workflows": lambda x: control.pause_workflows(f"like_a_view.{x}"),
    "unpause_workflows": lambda x: [
        change(f"like_a_view.{x}") for change in (control.pause_workflows, control.unpause_workflows)
    ],
    "set_latest_version": lambda x: control.set_latest_version(x),
    "list_workflows": lambda x: [run.id for run in control.list_workflows(queue=x)],
    "counts": read_counts,
    "queues": lambda x: [queue.waiting for queue in control.queues() if queue.name == x],
    "control.steps": lambda x: control.steps(f"{x} failed"),
    "events": lambda x: control.events(f"{x} failed"),
    "why_waiting": lambda x: control.why_waiting(f"{x} waiting")[-1].cause,
    "why_queue_waits": lambda x: control.why_queue_waits(x),
}


@pytest.fixture(autouse=True)
def _runs():
    for x, function in ("a", first), ("b", second):
        for queue in "default", x, f"{x} open", f"{x} closed":
            Queue.objects.set(queue)
        control.pause(f"{x} closed")
        function.using(id=f"{x} waiting", queue=x).enqueue()
        function.using(id=f"{x} failed", queue=x).enqueue(fails=True)
        function.using(id=f"{x} delayed", queue=x, delay=10**6).enqueue()
        function.using(id=f"{x} cancelled", queue=x).enqueue().cancel()
        AppVersion.objects.create(name=x, registered_at=timezone.now(), promoted_at=timezone.now())
    drain()


def read_effects():
    runs = WorkflowStatus.objects.filter(queue__in=["a", "b"])
    return {
        "runs": sorted(
            map(str, runs.values_list("queue", "status", "priority", "attributes", "forked_from"))
        ),
        "delayed": sorted(runs.filter(delay_until__gt=timezone.now()).values_list("pk", flat=True)),
        "messages": sorted(Message.objects.values_list("workflow_id", "topic", "payload")),
        "paused": sorted(Queue.objects.exclude(paused_at=None).values_list("name", flat=True)),
        "latest version": AppVersion.objects.latest("promoted_at").name,
    }


def let_an_hour_pass():
    drain("default")
    shift(3600)
    drain("default")


@pytest.mark.parametrize(
    ("block", "attempts"),
    [
        (nullcontext, ["a", "b"]),  # The retry skips what is done.
        *thorough_cases((nullcontext, ["a", "ab"])),  # It repeats that.
        (nullcontext, ["b", "ab"]),  # It has found other work, which comes first.
        *thorough_cases((transaction.atomic, ["a", "b"])),
    ],
    ids=["skipping", "repeating", "reordered", "atomic"],
)
@pytest.mark.parametrize("name", CALLS)
def test_a_call_has_the_same_effects_in_a_retried_task_as_in_a_view(enqueue_task, name, block, attempts):
    values = {}

    def make_calls(subjects):
        for x in subjects:
            try:
                with block():
                    values[x] = CALLS[name](x)
            except DurableError as error:  # A repeated command may be refused.
                values[x] = type(error)

    def body(attempt):
        make_calls(attempts[attempt - 1])
        if attempt == 1:
            raise ConnectionError

    savepoint = connection.savepoint()
    subjects = "".join(attempts)
    # A retry repeats everything but messages.
    make_calls(dict.fromkeys(subjects) if name.startswith("send") else subjects)
    let_an_hour_pass()
    in_view = values.copy(), read_effects()
    connection.savepoint_rollback(savepoint)
    values.clear()

    run = enqueue_task(body)
    let_an_hour_pass()

    assert run.status == "SUCCESS"
    assert (values, read_effects()) == in_view


@pytest.mark.parametrize("name", CALLS)
def test_a_call_is_rolled_back_with_the_transaction_of_the_task(enqueue_task, name):
    def body(attempt):
        with transaction.atomic():
            CALLS[name]("a")
            transaction.set_rollback(True)

    before = read_effects()
    run = enqueue_task(body)
    drain("default")

    assert (run.status, run.steps()) == ("SUCCESS", [])
    assert read_effects() == before
