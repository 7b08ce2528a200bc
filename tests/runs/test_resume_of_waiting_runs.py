"""A run that was stopped during a wait continues from that wait when it is resumed."""

import pytest

from django_durable import (
    Snooze,
    Status,
    gather,
    get_event,
    recv,
    send,
    set_event,
    sleep,
    step,
    wait_first,
    workflow,
    workflow_id,
)
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.testing import shift
from tests.support.worker_jobs import end_delays, enforce_deadlines

pytestmark = pytest.mark.django_db

LONG = 1800.0  # seconds, which retries do not cut
TIMEOUT = 600.0


@workflow(name="waits.child")
def child():
    sleep(LONG)
    return "child"


@workflow(name="waits.publisher")
def publisher():
    sleep(LONG)
    set_event("e", "event")


def napping():
    sleep(LONG)
    return "slept"


def receiving():
    return recv("t")


def receiving_in_time():
    return recv("nothing", timeout=LONG) or "nothing"


def reading_an_event():
    run = publisher.using(id=f"{workflow_id()}-p", timeout=None).enqueue()
    return get_event(run.id, "e")


def awaiting_a_child():
    return child.using(timeout=None).enqueue().result()


def gathering():
    return gather(child.using(timeout=None).enqueue(), child.using(timeout=None).enqueue())


def waiting_for_the_first():
    return wait_first(child.using(timeout=None).enqueue()).result()


def retrying_a_step():
    return stubborn()


@step(max_attempts=2, interval=LONG)
def stubborn():
    if not StepOutput.objects.filter(workflow_id=workflow_id(), step__lt=0).exists():
        raise ValueError("not yet")
    return "at last"


def snoozing():
    if was_put_off():
        return "awake"
    raise Snooze(LONG)


def failing_once():
    if was_put_off():
        return "again"
    raise ValueError("not yet")


def was_put_off():
    """Whether this run's body was here before; it is told apart by its id."""
    before = workflow_id() in put_off
    put_off.add(workflow_id())
    return before


put_off: set[str | None] = set()

WAITS = {
    napping: "slept",
    receiving: "message",
    receiving_in_time: "nothing",
    reading_an_event: "event",
    awaiting_a_child: "child",
    gathering: ["child", "child"],
    waiting_for_the_first: "child",
    retrying_a_step: "at last",
    snoozing: "awake",
    failing_once: "again",
}


def cancelled(run):
    run.cancel("enough")


def timed_out(run):
    shift(TIMEOUT + 1)
    assert enforce_deadlines() == (run.id,)


@pytest.mark.slow
@pytest.mark.parametrize("end", [cancelled, timed_out])
@pytest.mark.parametrize("wait", WAITS, ids=lambda wait: wait.__name__)
def test_a_run_stopped_during_a_wait_resumes_from_that_wait(drain, wait, end):
    @workflow(name="waits.body", max_attempts=2, backoff=lambda attempt, error: LONG)
    def body():
        return wait()

    run = body.using(timeout=TIMEOUT).enqueue()
    drain()
    assert run.status in (Status.WAITING, Status.DELAYED)
    end(run)
    assert (run.record.status, run.record.claim_seq) == (Status.CANCELLED, None)
    shift(2 * LONG)
    end_delays()
    drain()
    assert run.record.status == Status.CANCELLED
    assert not StepOutput.objects.filter(workflow_id=run.id, error__contains="Cancelled").exists()
    run.resume()
    if wait is receiving:
        send(run.id, "message", "t")
    WorkflowStatus.objects.filter(pk=run.id).update(timeout=None)
    for _ in range(3):
        drain()
        shift(2 * LONG)
        end_delays()
    assert run.result() == WAITS[wait]
