"""A replay delivers results to concurrent branches in their original order."""

import asyncio
import gc
import threading
import time

import pytest

from django_durable import Status, aprogress, arecv, asleep, control, keyed, send, step, workflow
from django_durable.core.run import Run
from django_durable.exceptions import CallLeftBehind
from django_durable.models import StepOutput
from django_durable.payloads.lazy_instances import unsealed
from django_durable.testing import drain as drain_all
from django_durable.testing import freeze
from django_durable.workflows.replay.records import as_replayed, replayed
from tests.support.event_loop import worker  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
ORDER = [2, 0, 3, 1]
gates: dict[int, asyncio.Event] = {}
left: list[int] = []
seen: list[list[object]] = []


@pytest.fixture(autouse=True)
def _all_gates_are_closed() -> None:
    gates.clear()
    gates.update({number: asyncio.Event() for number in ORDER})
    left[:] = ORDER
    seen.clear()


def let_the_next_end() -> None:
    if left:
        gates[left.pop(0)].set()


@step
async def work(number):
    await gates[number].wait()
    return number


@step
async def note(what):
    return what


async def as_they_come():
    got = []
    tasks = [asyncio.create_task(one(number)) for number in range(len(ORDER))]
    let_the_next_end()
    for ended in asyncio.as_completed(tasks):
        got.append(await ended)
        await note(got[-1])
        let_the_next_end()
    return got


async def the_first_each_time():
    got = []
    tasks = {asyncio.create_task(one(number)) for number in range(len(ORDER))}
    let_the_next_end()
    while tasks:
        ended, tasks = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        got.append([task.result() for task in ended])
        await note(got[-1])
        let_the_next_end()
    return got


async def each_by_itself():
    got: list[object] = []

    async def noted(number):
        got.append(await work(number))
        let_the_next_end()
        await note(list(got))

    async with asyncio.TaskGroup() as group:
        for number in range(len(ORDER)):
            group.create_task(noted(number))
        let_the_next_end()
    return got


async def through_a_queue():
    queue: asyncio.Queue[int] = asyncio.Queue()

    async def put(number):
        await queue.put(await work(number))

    tasks = [asyncio.create_task(put(number)) for number in range(len(ORDER))]
    let_the_next_end()
    got = []
    for _ in tasks:
        got.append(await queue.get())
        await note(got[-1])
        let_the_next_end()
    return got


async def one(number):
    return await work(number)


WAYS = [as_they_come, the_first_each_time, each_by_itself, through_a_queue]


@pytest.mark.parametrize("way", WAYS)
def test_branches_finish_in_their_original_order_on_replay(die_once, way):
    @workflow
    async def racing():
        got = await way()
        seen.append(got)
        die_once()
        return got

    run = die_once.then_run(racing.enqueue())
    assert run.status == Status.SUCCESS
    assert seen[0] == seen[1]
    assert [number for each in seen[0] for number in (each if isinstance(each, list) else [each])] == ORDER
    assert control.replay(run.id).fits


def test_a_result_that_is_slow_to_load_keeps_its_original_order_on_replay(die_once, monkeypatch):
    def load_slowly(recorded):
        time.sleep(0.05)
        return replayed(recorded)

    monkeypatch.setattr("django_durable.workflows.concurrency.result_order.SKIP_AFTER", 0.001)
    monkeypatch.setattr("django_durable.workflows.steps.call.is_light", lambda row: row.step != 1)
    monkeypatch.setattr("django_durable.workflows.steps.call.replayed", load_slowly)

    @workflow
    async def racing():
        tasks = [asyncio.create_task(one(number)) for number in (0, 1)]
        let_the_next_end()
        ended, waiting = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        seen.append([task.result() for task in ended])
        let_the_next_end()
        await asyncio.gather(*waiting)
        die_once()

    left[:] = [0, 1]
    die_once.then_run(racing.enqueue())
    assert seen == [[0], [0]]


@pytest.mark.django_db(transaction=True)
def test_a_result_delivered_second_because_of_slow_decoding_is_also_second_on_replay(worker, monkeypatch):  # noqa: F811
    decoding, overtaken = threading.Event(), threading.Event()

    def decode_slowly(value, *stored):
        if value == "slow":
            decoding.set()
            assert overtaken.wait(30)
        return as_replayed(value, *stored)

    monkeypatch.setattr("django_durable.workflows.steps.call.as_replayed", decode_slowly)

    @step
    def slow():
        return "slow"

    @step
    async def quick():
        await asyncio.to_thread(decoding.wait, 30)
        return "quick"

    @workflow
    async def racing():
        tasks = [asyncio.create_task(call) for call in (slow.acall(), quick())]
        tasks[1].add_done_callback(lambda _: overtaken.set())
        seen.append([await ended for ended in asyncio.as_completed(tasks)])
        await arecv()

    run = racing.enqueue()
    worker.start(run)
    worker.await_ends(1)
    assert control.replay(run).fits
    assert seen == [["quick", "slow"]] * 2


def test_a_replay_delivers_recorded_results_before_the_result_of_a_newly_executed_step(die_once):
    """It is quick the second time, and the others were there before it the first time."""

    @workflow
    async def racing():
        tasks = [asyncio.create_task(one(number)) for number in (0, 1)]
        let_the_next_end()
        ended, waiting = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        seen.append([task.result() for task in ended])
        let_the_next_end()
        die_once()
        return await asyncio.gather(*waiting)

    left[:] = [1, 0]
    run = die_once.then_run(racing.enqueue())
    assert run.result() == [0]
    assert seen == [[1], [1]]


def test_concurrent_sleep_and_recv_calls_finish_in_their_original_order_on_replay():
    @workflow
    async def racing():
        got: list[object] = []

        async def slept():
            await asleep(3600)
            got.append("slept")

        async def heard(topic):
            got.append(await arecv(topic))

        await asyncio.gather(heard("before"), heard("after"), slept())
        seen.append(got)
        return [got, await arecv("last")]

    run = racing.enqueue()
    with freeze() as clock:
        drain_all(replay=False)
        send(run.id, "early", "before")
        drain_all(replay=False)
        clock.shift(3600)
        drain_all(replay=False)
        for topic in ("after", "last"):
            send(run.id, topic, topic)
            drain_all(replay=False)
    assert run.result() == [["early", "slept", "after"], "last"]
    assert seen == [["early", "slept", "after"]] * 2
    assert control.replay(run.id).fits


def test_a_sleep_and_a_recv_that_become_ready_together_finish_in_the_same_order_on_replay():
    @workflow
    async def racing():
        got: list[object] = []

        async def slept():
            await asleep(3600)
            got.append("slept")

        async def heard():
            got.append(await arecv("topic"))

        await asyncio.gather(heard(), slept())
        seen.append(got)
        await arecv("last")

    run = racing.enqueue()
    with freeze() as clock:
        drain_all(replay=False)
        clock.shift(3600)
        send(run.id, "a message", "topic")
        drain_all(replay=False)
        clock.shift(3600)
        send(run.id, None, "last")
        drain_all(replay=False)
    assert run.status == Status.SUCCESS
    assert len(seen) == 2
    assert seen[0] == seen[1]


def test_a_replay_keeps_the_order_of_an_asyncio_timeout_and_a_later_step_result(die_once):
    @workflow
    async def racing():
        got: list[object] = []

        async def hasty():
            try:
                async with asyncio.timeout(0.02):
                    await work(0)
            except TimeoutError:
                got.append("late")
            let_the_next_end()

        async def patient():
            got.append(await work(1))

        await asyncio.gather(hasty(), patient())
        seen.append(got)
        die_once()
        return got

    left[:] = [1]
    run = die_once.then_run(racing.enqueue())
    assert run.result() == ["late", 1]
    assert seen == [["late", 1]] * 2
    assert control.replay(run.id).fits


def test_a_run_stops_instead_of_hanging_if_its_replay_skips_a_recorded_call(die_once, monkeypatch):
    monkeypatch.setattr("django_durable.workflows.concurrency.result_order.SKIP_AFTER", 0.001)
    branches = [[1, 0], [0]]

    @workflow
    async def changed():
        numbers = branches.pop(0)
        tasks = [asyncio.create_task(noted(number)) for number in sorted(numbers)]
        left[:] = numbers
        let_the_next_end()
        await asyncio.gather(*tasks)
        die_once()
        return len(tasks)

    async def noted(number):
        await work(number)
        let_the_next_end()

    run = die_once.then_run(changed.enqueue())
    assert run.status == "DELAYED"
    assert CallLeftBehind.__name__ in run.record.error


def test_a_branch_cancelled_during_replay_does_not_block_other_branches(die_once):
    @workflow
    async def racing():
        tasks = [asyncio.create_task(one(number)) for number in range(len(ORDER))]
        await note("the tasks have begun")
        if not die_once.alive:
            tasks[ORDER[-1]].cancel()
        for _ in ORDER:
            let_the_next_end()
        got = await asyncio.gather(*tasks, return_exceptions=True)
        die_once()
        return [number for number in got if isinstance(number, int)]

    run = die_once.then_run(racing.enqueue())
    assert run.status == Status.SUCCESS
    assert set(run.result()) >= set(range(len(ORDER))) - {ORDER[-1]}


def test_the_end_time_of_a_sleep_is_recorded_only_if_other_calls_run_concurrently():
    @workflow
    async def alone():
        await asleep(3600)

    @workflow
    async def beside():
        await asyncio.gather(asleep(3600), note(1))

    runs = [alone.enqueue(), beside.enqueue()]
    with freeze() as clock:
        drain_all(replay=False)
        clock.shift(3600)
        drain_all(replay=False)
    rows = [StepOutput.objects.get(workflow_id=run.id, name="durable.sleep") for run in runs]
    assert [row.completed_at.timestamp() >= float(row.output or 0) for row in rows] == [False, True]


@pytest.mark.parametrize("loser", ["sleep", "child"])
def test_a_call_that_was_cancelled_after_losing_a_race_is_not_executed_again_on_replay(die_once, loser):
    @workflow
    async def child():
        await arecv()

    @step
    def win():
        pass

    @workflow
    async def racing():
        calls = [asleep(3600) if loser == "sleep" else child(), win.acall()]
        tasks = [asyncio.create_task(call) for call in calls]
        _, waiting = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        waiting.pop().cancel()
        await asyncio.wait(tasks)
        with unsealed():
            seen.append([row async for row in StepOutput.objects.order_by("step").values()])
        die_once()

    run = die_once.then_run(racing.enqueue())
    assert run.status == Status.SUCCESS
    assert seen[1] == seen[0]


@pytest.mark.parametrize("wrap", [asyncio.create_task, asyncio.shield])
def test_the_sets_that_wait_returns_have_the_same_order_in_each_replay_and_in_a_fork(wrap):
    @workflow
    async def racing():
        futures = [wrap(note(number)) for number in range(20)]
        _, pending = await asyncio.wait(futures, return_when=asyncio.FIRST_COMPLETED)
        done, _ = await asyncio.wait(futures)
        seen.append([futures.index(each) for each in (*done, *pending)])
        await arecv()

    run = racing.enqueue()
    drain_all(replay=False)
    send(run, None)
    drain_all(replay=False)
    run.fork(from_step=21)
    drain_all(replay=False)
    assert seen == [seen[0]] * 3


async def inside_keyed():
    with keyed("all"):
        return await each_by_itself()


async def through_many_tasks():
    got = []

    async def nested(depth, number):
        return await (asyncio.create_task(nested(depth - 1, number)) if depth else work(number))

    async def noted(number):
        got.append(await nested(60 if number == ORDER[0] else 0, number))

    async def release():
        for number in ORDER:
            gates[number].set()
            await note(number)

    await asyncio.gather(*map(noted, sorted(ORDER)), release())
    return got


async def with_progress():
    got = []

    async def noted(number):
        await work(number)
        let_the_next_end()
        if number == ORDER[0]:
            await aprogress("first")
        got.append(number)

    let_the_next_end()
    await asyncio.gather(*map(noted, sorted(ORDER)))
    return got


@pytest.mark.parametrize("way", [inside_keyed, through_many_tasks, with_progress])
def test_a_task_finishes_reacting_to_its_result_before_the_next_one_is_delivered(die_once, way):
    @workflow
    async def racing():
        seen.append(await way())
        die_once()

    die_once.then_run(racing.enqueue())
    assert seen == [ORDER] * 2


def test_a_task_that_polls_with_sleep_zero_still_gets_the_result():
    @workflow
    async def spinning():
        task = asyncio.create_task(note("done"))
        while not task.done():
            await asyncio.sleep(0)
        return task.result()

    run = spinning.enqueue()
    drain_all(replay=False)
    assert run.result() == "done"


def test_a_run_with_concurrent_calls_is_freed_without_the_garbage_collector(drain):
    @step
    async def echo(value):
        return value

    @workflow(name="result_order.freed")
    async def gathers():
        await asyncio.gather(echo(1), echo(2))

    run = gathers.enqueue()
    gc.disable()
    try:
        drain()
        assert [each for each in gc.get_objects() if type(each) is Run and each.id == run.id] == []
    finally:
        gc.enable()
    assert run.status == Status.SUCCESS
