"""A replay gives each branch of an async workflow its own results."""

import asyncio
import gc
from datetime import timedelta
from itertools import permutations

import pytest

from django_durable import (
    Status,
    aget_event,
    apatch,
    arecv,
    aset_event,
    asleep,
    control,
    get_event,
    send,
    step,
    workflow,
    workflow_id,
)
from django_durable.exceptions import UnorderedTask
from django_durable.models import Message, StepOutput
from django_durable.testing import freeze, shift
from django_durable.workflows.earlier.numbering import FIRST, SCATTERED, WIDTH, get_old_number
from django_durable.workflows.replay.numbering import LAST
from tests.support.worker_jobs import end_delays

pytestmark = pytest.mark.django_db


class Turns:
    """Lets the calls of branches come to their ends in an order of the test's choice."""

    def __init__(self) -> None:
        self.begin([])

    def begin(self, order):
        self.order = list(order)
        self.hits = []
        self.moved = asyncio.Event()

    async def come(self, who):
        while self.order and self.order[0] != who:
            self.moved.clear()
            await self.moved.wait()
        self.order[:1] = []
        self.moved.set()


turns = Turns()


@step
async def fetch(who, part):
    await turns.come(who)
    turns.hits.append((who, part))
    return f"{who}{part}"


async def branch(who):
    return [await fetch(who, 1), await fetch(who, 2)]


async def in_a_group(branches):
    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(each) for each in branches]
    return [task.result() for task in tasks]


async def as_they_end(branches):
    tasks = [asyncio.create_task(each) for each in branches]
    return sorted([await ended for ended in asyncio.as_completed(tasks)])


async def gathered(branches):
    return list(await asyncio.gather(*branches))


@pytest.mark.slow
@pytest.mark.parametrize("together", [gathered, in_a_group, as_they_end])
@pytest.mark.parametrize("order", sorted(set(permutations("aabb"))), ids="".join)
def test_a_replay_gives_each_branch_its_own_results_whatever_their_original_order(die_once, together, order):
    results = []

    @workflow(name="branches.two")
    async def body():
        results.append(await together([branch("a"), branch("b")]))
        die_once()

    turns.begin(order)
    run = die_once.then_run(body.enqueue())
    assert run.status == Status.SUCCESS
    assert results == [[["a1", "a2"], ["b1", "b2"]]] * 2
    assert len(turns.hits) == 4


def test_an_interrupted_step_of_a_branch_keeps_its_idempotency_key(die_once):
    keys = []

    @step
    def charge(who, *, idempotency_key):
        keys.append((who, idempotency_key))
        if who == "a":
            die_once()
        return who

    @workflow(name="branches.keys")
    async def body():
        async def pay(who):
            await fetch(who, 1)
            return await charge.acall(who)  # type: ignore[call-arg]  # the key is filled in

        return await asyncio.gather(pay("a"), pay("b"))

    turns.begin("ba")
    run = die_once.then_run(body.enqueue())
    assert run.result() == ["a", "b"]
    of_a = {key for who, key in keys if who == "a"}
    assert (len(of_a), len(keys)) == (1, len(set(keys)) + 1)


def test_branches_that_sleep_and_receive_get_their_own_messages_at_each_replay(drain):
    @workflow(name="branches.waits")
    async def body():
        async def one(topic, days):
            first = await arecv(topic)
            await asleep(timedelta(days=days))
            return [first, await arecv(topic)]

        return await asyncio.gather(one("a", 2), one("b", 1))

    run = body.enqueue()
    with freeze():
        for message, topic, passed in (("b1", "b", 1), ("a1", "a", 3), ("a2", "a", 0), ("b2", "b", 0)):
            drain()
            send(run, message, topic)
            drain()
            shift(timedelta(days=passed))
        drain()
    assert run.result() == [["a1", "a2"], ["b1", "b2"]]


def test_asyncio_tasks_started_inside_a_step_do_not_affect_the_replay_of_the_workflow(die_once):
    @step
    async def start_some():
        await asyncio.gather(asyncio.sleep(0), asyncio.sleep(0))

    results = []

    @workflow(name="branches.inside")
    async def body():
        await start_some()
        results.append(await gathered([branch("a"), branch("b")]))
        die_once()

    turns.begin("")
    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    assert results == [[["a1", "a2"], ["b1", "b2"]]] * 2
    assert len(turns.hits) == 4


def test_a_workflow_and_its_nested_asyncio_tasks_each_get_their_own_results_on_replay(die_once):
    results = []

    @workflow(name="branches.nested")
    async def body():
        async def both(who):
            return await gathered([branch(f"{who}x"), branch(f"{who}y")])

        beside = asyncio.create_task(both("a"))
        own = await fetch("own", 0)
        results.append([await beside, own, await branch("body")])
        die_once()

    turns.begin("")
    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    expected = [[["ax1", "ax2"], ["ay1", "ay2"]], "own0", ["body1", "body2"]]
    assert results == [expected, expected]
    assert len(turns.hits) == 7


def test_calls_in_asyncio_tasks_are_counted_separately_from_those_of_the_workflow_function(drain):
    @workflow(name="branches.counts")
    async def body():
        await fetch("before", 0)
        await gathered([branch("a")])
        await fetch("after", 0)

    turns.begin("")
    body.enqueue()
    drain()
    calls = StepOutput.objects.order_by("step").values_list("step", "key")
    assert list(calls) == [(1, None), (2, "/branch.1:1"), (3, "/branch.1:2"), (4, ":2")]


def test_a_retry_of_the_run_repeats_only_the_failed_branch(drain):
    refusals = [1]

    @step
    def charge(who):
        if who == "a" and refusals:
            raise ConnectionError(refusals.pop())
        return who

    @workflow(name="branches.retry", max_attempts=2)
    async def body():
        async def pay(who):
            await fetch(who, 1)
            return await charge.acall(who)

        await fetch("before", 0)
        paid = await asyncio.gather(pay("a"), pay("b"), return_exceptions=True)
        for each in paid:
            if isinstance(each, Exception):
                raise each
        return paid

    turns.begin("")
    run = body.enqueue()
    drain()
    end_delays()
    drain()
    assert run.result() == ["a", "b"]
    assert sorted(turns.hits) == [("a", 1), ("b", 1), ("before", 0)]


def test_a_retry_reverts_the_recv_and_set_event_calls_made_after_the_failed_step(drain):
    refusals = [1]

    @step
    def refuse():
        if refusals:
            raise ConnectionError(refusals.pop())

    @workflow(name="branches.given_back", max_attempts=2, backoff=lambda *_: 600)
    async def body():
        async def one():
            try:
                await refuse.acall()
            finally:
                await aset_event("stage", await arecv())

        await asyncio.gather(one())
        return await aget_event(workflow_id(), "stage")

    run = body.enqueue()
    send(run, "early")
    drain()
    assert get_event(run, "stage") is None
    assert Message.objects.filter(consumed_step=None).count() == 1
    end_delays()
    drain()
    assert run.result() == "early"


def test_apatch_in_an_asyncio_task_returns_the_same_value_on_replay(die_once):
    taken = []

    @workflow(name="branches.patched")
    async def body():
        async def one(who):
            await fetch(who, 1)
            taken.append(await apatch("new"))
            return await fetch(who, 2)

        await gathered([one("a"), one("b")])
        die_once()

    turns.begin("ba")
    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    assert taken == [True] * 4


def test_the_replay_check_passes_for_a_run_with_concurrent_asyncio_tasks(drain):
    @workflow(name="branches.replayed")
    async def body():
        return await gathered([branch("a"), branch("b")])

    turns.begin("ba")
    run = body.enqueue()
    drain()
    assert control.replay(run).divergence == ""


def test_coroutines_started_in_an_undefined_order_are_rejected_with_a_hint(drain):
    @workflow(name="branches.unordered")
    async def body():
        return [await ended for ended in asyncio.as_completed([branch("a"), branch("b")])]

    turns.begin("")
    run = body.enqueue()
    drain()
    gc.collect()  # The second task logs its error, which must not happen during another test.
    assert turns.hits == []
    with pytest.raises(UnorderedTask, match="create_task"):
        run.result()


def test_the_old_numbering_scheme_gives_unique_step_numbers_to_calls_in_asyncio_tasks():
    numbers = [get_old_number((task,), call) for task in range(1, 50) for call in range(1, WIDTH + 1)]
    assert len(set(numbers)) == len(numbers)
    assert all(FIRST <= number < SCATTERED for number in numbers)
    beyond = [get_old_number((1,), WIDTH + 1), get_old_number((10**6 * 2,), 1), get_old_number((1, 1), 1)]
    assert all(SCATTERED <= number < LAST for number in beyond)
