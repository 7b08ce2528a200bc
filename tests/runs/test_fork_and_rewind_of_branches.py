"""Forking and rewinding runs of older releases, which numbered each asyncio task's calls separately."""

import asyncio

import pytest
from django.db.models import F

from django_durable import (
    arecv,
    aset_event,
    awrite_stream,
    control,
    get_event,
    read_stream,
    send,
    step,
    workflow,
)
from django_durable.models import EventHistory, Message, StepOutput, StreamEntry
from django_durable.workflows.earlier.numbering import FIRST, WIDTH, get_old_number

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
hits: list[str] = []
BEFORE, AFTER = FIRST + WIDTH, FIRST + 3 * WIDTH


@step
def do(what: str) -> str:
    hits.append(what)
    return what


@pytest.fixture
def run(drain):
    """1, two branches, 2, a branch, 3."""

    @workflow(name="cuts.branches")
    async def body():
        async def branch(who):
            await do.acall(who)
            got = await arecv(who)
            await aset_event("who", who)
            await awrite_stream("log", who)
            return await do.acall(f"{who} {got}")

        await aset_event("who", "the body")
        first = await asyncio.gather(branch("a"), branch("b"))
        await do.acall("between")
        second = await asyncio.gather(branch("c"))
        await do.acall("last")
        return [*first, *second]

    hits.clear()
    run = body.enqueue()
    for topic in ("a", "b", "c"):
        send(run, 1, topic)
    drain()
    assert run.result() == ["a 1", "b 1", "c 1"]
    number_as_before(run)
    assert [number for number in numbers(run) if number < FIRST] == [1, 2, 3]
    hits.clear()
    return run


def number_as_before(run):
    """Give the calls the numbers of older releases, which recorded no keys."""
    calls = StepOutput.objects.filter(workflow_id=run.id)
    new = {}
    for number, key in calls.exclude(key=None).values_list("step", "key"):
        branch, _, call = key.rpartition(":")
        new[number] = get_old_number((int(branch.rpartition(".")[2]),) if branch else (), int(call))
    for number in sorted(new, reverse=True):
        calls.filter(step=number).update(step=-new[number], key=None)
        Message.objects.filter(workflow_id=run.id, consumed_step=number).update(consumed_step=-new[number])
        EventHistory.objects.filter(workflow_id=run.id, step=number).update(step=-new[number])
        StreamEntry.objects.filter(workflow_id=run.id, step=number).update(step=-new[number])
    calls.filter(step__lt=0).update(step=-F("step"))
    Message.objects.filter(workflow_id=run.id, consumed_step__lt=0).update(consumed_step=-F("consumed_step"))
    EventHistory.objects.filter(workflow_id=run.id, step__lt=0).update(step=-F("step"))
    StreamEntry.objects.filter(workflow_id=run.id, step__lt=0).update(step=-F("step"))


def numbers(run):
    return list(StepOutput.objects.filter(workflow_id=run.id).values_list("step", flat=True).order_by("step"))


def log(run):
    return list(read_stream(run, "log"))


def test_a_rewind_keeps_the_async_branches_before_the_given_step(run, drain):
    control.rewind([run.id], to_step=2)
    assert [number for number in numbers(run) if number < FIRST] == [1]
    assert max(numbers(run)) < AFTER
    assert get_event(run, "who") in ("a", "b")
    assert Message.objects.get(workflow_id=run.id, consumed_step=None).topic == "c"
    drain()
    assert run.result() == ["a 1", "b 1", "c 1"]
    assert hits == ["between", "c", "c 1", "last"]
    assert control.replay(run.id).fits


def test_a_fork_copies_the_async_branches_before_the_given_step(run, drain):
    copy = run.fork(2)
    assert get_event(copy, "who") in ("a", "b")
    assert numbers(copy) == [number for number in numbers(run) if number == 1 or BEFORE <= number < AFTER]
    send(copy, 2, "c")
    drain()
    assert copy.result() == ["a 1", "b 1", "c 2"]
    assert hits == ["between", "c", "c 2", "last"]


def test_a_fork_and_a_rewind_restore_the_event_value_that_was_set_last(run):
    """Its number is above each of the body, and it was not the last to set."""

    control.rewind([run.id], to_step=3)
    assert get_event(run, "who") == "c"
    assert get_event(run.fork(3), "who") == "c"


def test_a_fork_or_rewind_from_step_1_keeps_no_steps(run, drain):
    assert numbers(run.fork(1)) == []
    control.rewind([run.id], to_step=1)
    assert numbers(run) == []
    assert Message.objects.filter(workflow_id=run.id, consumed_step=None).count() == 3


def test_fork_and_rewind_keep_the_latest_event_value_if_an_asyncio_task_set_an_earlier_one(drain):
    @workflow(name="cuts.events")
    async def body():
        async def branch():
            await aset_event("who", "a branch")

        await do.acall("before")
        await asyncio.gather(branch())
        await aset_event("who", "the body")
        await do.acall("last")

    run = body.enqueue()
    drain()
    number_as_before(run)
    assert get_event(run.fork(3), "who") == "the body"
    control.rewind([run.id], to_step=3)
    assert get_event(run, "who") == "the body"
