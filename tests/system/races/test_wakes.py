"""No wake-up is lost when a run suspends just as the thing it waits for arrives."""

import pytest

from django_durable import Status, send
from django_durable.core.run import Wait, Waiting
from django_durable.models import Queue, WorkflowStatus
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Change, CommitCheck, Ending
from tests.support.worker_jobs import submit
from tests.system.races.executions import (
    ENDINGS,
    USING,
    cancel,
    claim,
    end,
    owner,
    recover,
    running,
    status,
    write,
)
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow

EVENT = {"key": "key", "value": "1"}
WAITS = {
    "message": Wait(mailboxes=("t",)),
    "message from a body": Wait(mailboxes=("t",)),
    "event": Wait(events=(("other", "key"),)),
    "event from a transaction": Wait(events=(("other", "key"),)),
    "run": Wait(runs=("other",)),
}


def comes(kind, other):
    """What the waiter waits for."""
    if kind == "message":
        send("w", "hello", "t")
    elif kind == "message from a body":
        message = {"topic": "t", "payload": "1", "idempotency_key": None, "receivers": ["w"]}
        message["late_output"] = "false"
        assert write(change(other, "insert_sent_messages", message, topic="message t", recipients=["w"]))
    elif kind == "event":
        assert write(change(other, "insert_event", EVENT, topic="event other key"))
    elif kind == "event from a transaction":
        with Writer(USING).joining() as join:
            join(change(other, "insert_event", EVENT, topic="event other key"))
    else:
        assert end(other, "complete")


def change(run, statement, params, **wakes):
    call = {
        "step": 1,
        "name": "call",
        "call_key": None,
        "output": "null",
        "record_serialization": "json",
        "digest": None,
    }
    return Change(
        run.fence, statement, {**call, **params, "serialization": "json"}, CommitCheck.CHECKPOINT, **wakes
    )


def suspend(run, wait):
    receipt = submit(Writer(USING), Ending(run.fence, Waiting(wait)))
    return "superseded" if receipt.error else "suspended" if receipt.answer else "over"


@pytest.fixture
def two(race):
    waiter = running("w")
    echo.using(id="other").enqueue()
    (other,) = claim()
    return waiter, other


def is_woken():
    row = WorkflowStatus.objects.get(pk="w")
    return row.status == Status.WAITING and row.wake_at is not None


@pytest.mark.parametrize("kind", WAITS)
def test_a_run_does_not_suspend_if_its_wake_up_commits_concurrently(race, two, kind):
    waiter, other = two
    with race.holding(comes, kind, other):
        leaving = race.blocked(suspend, waiter, WAITS[kind])
    assert leaving.result(30) == "over"
    assert status() == Status.PENDING


@pytest.mark.parametrize("kind", WAITS)
def test_a_run_suspends_if_a_concurrent_wake_up_is_rolled_back(race, two, kind):
    waiter, other = two
    with race.holding(comes, kind, other, commits=False):
        leaving = race.blocked(suspend, waiter, WAITS[kind])
    assert leaving.result(30) == "suspended"
    assert not is_woken()


@pytest.mark.parametrize("kind", WAITS)
def test_a_wake_up_waits_for_a_concurrent_suspension_to_commit_and_then_wakes_the_run(race, two, kind):
    waiter, other = two
    with race.holding(suspend, waiter, WAITS[kind]):
        coming = race.blocked(comes, kind, other)
    coming.result(30)
    assert is_woken()


@pytest.mark.parametrize("kind", WAITS)
def test_a_wake_up_is_not_lost_if_a_concurrent_suspension_rolls_back(race, two, kind):
    waiter, other = two
    with race.holding(suspend, waiter, WAITS[kind], commits=False):
        coming = race.blocked(comes, kind, other)
    coming.result(30)
    assert status() == Status.PENDING
    assert suspend(waiter, WAITS[kind]) == "over"


@pytest.mark.parametrize("how", [how for how in ENDINGS if how != "defer"])
def test_a_waiting_run_is_woken_however_the_awaited_run_ends(race, two, how):
    waiter, other = two
    assert suspend(waiter, WAITS["run"]) == "suspended"
    assert end(other, how)
    assert is_woken()


def test_a_cancel_from_outside_wakes_the_run_that_waits_for_the_cancelled_run(race, two):
    waiter, _ = two
    suspend(waiter, WAITS["run"])
    cancel("other")
    assert is_woken()


def test_cancelling_an_awaited_run_wakes_a_waiter_that_is_being_suspended_concurrently(race, two):
    waiter, _ = two
    with race.holding(suspend, waiter, WAITS["run"]):
        cancelling = race.blocked(cancel, "other")
    cancelling.result(30)
    assert is_woken()


def test_a_run_that_is_being_cancelled_cannot_suspend(race, two):
    waiter, _ = two
    with race.holding(cancel, "w"):
        leaving = race.blocked(suspend, waiter, WAITS["message"])
    assert leaving.result(30) == "superseded"
    assert status() == Status.CANCELLED


def test_a_superseded_execution_cannot_suspend(race, two):
    waiter, _ = two
    recover(owner(waiter))
    assert suspend(waiter, WAITS["message"]) == "superseded"
    assert status() == Status.ENQUEUED


def test_a_message_that_is_being_sent_blocks_no_checkpoint(race, two):
    from tests.system.races.executions import checkpoint

    waiter, _ = two
    with race.holding(send, "w", 1, "t"):
        assert checkpoint(waiter)


@pytest.mark.parametrize("limits", [{}, {"partition_worker_concurrency": 1}])
def test_two_workers_never_claim_the_same_woken_run(race, two, limits):
    waiter, other = two
    Queue.objects.set("default", **limits)
    suspend(waiter, WAITS["run"])
    end(other, "complete")
    with race.holding(claim_woken):
        assert claim() == []
    assert status() == Status.PENDING


def claim_woken():
    from uuid import uuid4

    mine = {
        "executor": uuid4(),
        "token": uuid4(),
        "version": None,
        "newest": True,
        "skipped": None,
        "paused": None,
    }
    woken_claim = WorkflowStatus.objects.claim("default", mine)
    woken_claim.add_woken(5)
    runs = woken_claim.fetch_woken().runs
    assert [run.id for run in runs] == ["w"]
