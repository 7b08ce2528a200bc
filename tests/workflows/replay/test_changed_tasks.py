"""If new code starts different asyncio tasks, a replay finds their checkpoints or reports a mismatch."""

import asyncio
from datetime import timedelta

import pytest

from django_durable import Status, apatch, arecv, control, keyed, recv, send, sleep, step, workflow
from django_durable.exceptions import CallLeftBehind, UnexpectedStep
from django_durable.testing import freeze
from tests.support.lenient_runs import begin_in_0_12
from tests.support.stopped_runs import raise_mismatch

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
hits: list[str] = []


@pytest.fixture(autouse=True)
def _nothing_was_called():
    hits.clear()


@pytest.fixture(autouse=True)
def _stalls_are_short(monkeypatch):
    monkeypatch.setattr("django_durable.workflows.concurrency.fit.STALL_POLLS", 10)


@step
async def ask(what):
    hits.append(what)
    return f"{what}!"


async def one(who):
    answer = await ask(who)
    return [answer, await arecv(who)]


async def beat():
    await asyncio.sleep(0)


async def wrapped(work):
    return await work


async def only_these(*works):
    return await asyncio.gather(*works)


async def one_task_more(*works):
    asyncio.create_task(beat())  # noqa: RUF006 - as libraries do
    _, *given = await asyncio.gather(beat(), *works)
    return given


async def in_tasks_of_a_library(*works):
    return await asyncio.gather(*map(wrapped, works))


async def in_a_group(*works):
    async with asyncio.TaskGroup() as group:
        group.create_task(beat())
        tasks = [group.create_task(work) for work in works]
    return [task.result() for task in tasks]


@pytest.fixture
def deployed(drain):
    """Runs a body until it waits, then changes its code."""

    def deploy(before, after):
        code = [before]

        @workflow(name="tasks.changed")
        async def body():
            first = await arecv("start")
            return [first, await code[0]()]

        run = body.enqueue()
        send(run, "go", "start")
        drain()
        code[0] = after
        return run

    return deploy


@pytest.mark.parametrize("after", [one_task_more, in_tasks_of_a_library, in_a_group])
def test_asyncio_tasks_reuse_their_recorded_results_even_if_new_code_starts_other_tasks(
    deployed, drain, after
):
    run = deployed(lambda: only_these(one("a"), one("b")), lambda: after(one("a"), one("b")))
    assert hits == ["a", "b"]
    for topic in "ab":
        send(run, topic.upper(), topic)
        drain()
    assert run.result() == ["go", [["a!", "A"], ["b!", "B"]]]
    assert hits == ["a", "b"]


def test_an_asyncio_task_keeps_its_received_message_when_new_code_adds_another_task(deployed, drain):
    run = deployed(lambda: only_these(one("a"), one("b")), lambda: one_task_more(one("a"), one("b")))
    send(run, "early", "a")
    drain()
    send(run, "late", "b")
    drain()
    assert run.result() == ["go", [["a!", "early"], ["b!", "late"]]]


async def other(who):
    return await one(who)


@pytest.mark.parametrize("ends", [False, True], ids=["it waits", "it ends"])
def test_a_run_stops_with_a_hint_if_new_code_drops_an_asyncio_task_that_has_recorded_calls(
    deployed, drain, ends
):
    async def after():
        if not ends:
            await only_these(other("a"))

    run = deployed(lambda: only_these(one("a")), after)
    send(run, "wake", "a")
    drain()
    with pytest.raises(CallLeftBehind, match="or use patch") as raised:
        raise_mismatch(run)
    assert isinstance(raised.value, UnexpectedStep)


async def after_a_cancelled_task(work):
    task = asyncio.create_task(beat())
    task.cancel()
    await asyncio.wait([task])
    await only_these(work)


async def beside_a_queue(work):
    answers, task = asyncio.Queue(), asyncio.create_task(work)
    task.add_done_callback(lambda _: task.cancelled() or task.exception() or answers.put_nowait(None))
    await answers.get()


async def beside_a_heartbeat(work):
    heartbeat = asyncio.create_task(asyncio.sleep(60))
    try:
        await only_these(work)
    finally:
        heartbeat.cancel()


async def with_a_timeout(work, seconds):
    task = asyncio.create_task(work)
    # Retrieve the error. Otherwise asyncio would log it during some later test.
    task.add_done_callback(lambda _: task.cancelled() or task.exception())
    await asyncio.wait([task], timeout=seconds)


CHANGES = {
    "renamed": (lambda: only_these(one("a")), lambda: only_these(other("a"))),
    "moved into a task": (lambda: one("a"), lambda: only_these(one("a"))),
    "moved out of a task": (lambda: only_these(one("a")), lambda: one("a")),
    "replaced": (lambda: only_these(one("a")), lambda: ask("b")),
    "beside a queue": (lambda: beside_a_queue(one("a")), lambda: beside_a_queue(other("a"))),
    "beside a heartbeat": (lambda: only_these(one("a")), lambda: beside_a_heartbeat(other("a"))),
    "with a timeout": (lambda: with_a_timeout(one("a"), 60), lambda: with_a_timeout(other("a"), 0.5)),
    "after a cancelled task": (lambda: only_these(one("a")), lambda: after_a_cancelled_task(other("a"))),
}


@pytest.mark.parametrize("change", CHANGES)
def test_asyncio_tasks_that_no_longer_match_the_history_stop_the_run_before_any_new_step(
    deployed, drain, change
):
    run = deployed(*CHANGES[change])
    assert not control.replay(run).fits
    send(run, "wake", "a")
    drain()
    with pytest.raises(CallLeftBehind):
        raise_mismatch(run)
    assert hits == ["a"]


def test_a_replay_succeeds_if_an_asyncio_task_with_recorded_calls_starts_late(die_once):
    recorded = asyncio.Event()

    @step
    async def slow():
        if die_once.alive:
            await recorded.wait()
            die_once()

    async def late():
        await ask("late")
        recorded.set()

    @workflow
    async def staggered():
        first = asyncio.create_task(slow())
        await asyncio.sleep(0.15)
        await asyncio.gather(first, late())

    assert die_once.then_run(staggered.enqueue()).status == Status.SUCCESS
    assert hits == ["late"]


async def await_timeout():
    await asyncio.wait([asyncio.get_running_loop().create_future()], timeout=0.2)


async def await_program():
    await (await asyncio.create_subprocess_exec("sleep", "0.2")).wait()


@pytest.mark.parametrize("pause", [await_timeout, await_program])
def test_a_replay_waits_for_an_asyncio_task_that_is_slow_to_reach_its_recorded_step(drain, pause):
    recorded = asyncio.Event()

    @step
    async def slow():
        await recorded.wait()

    async def late():
        await pause()
        await ask("late")
        recorded.set()

    async def listen():
        await slow()
        await arecv()

    @workflow
    async def staggered():
        await asyncio.gather(late(), listen())

    run = begin_in_0_12(staggered.enqueue())  # A later run can't start a program.
    drain()
    send(run, None)
    drain()
    assert (run.status, hits) == (Status.SUCCESS, ["late"])


def test_a_new_patch_does_not_apply_to_a_run_whose_asyncio_tasks_are_already_past_it(deployed, drain):
    async def patched():
        return await only_these((other if await apatch("renamed") else one)("a"))

    run = deployed(lambda: only_these(one("a")), patched)
    send(run, "wake", "a")
    drain()
    assert (run.result(), hits) == (["go", [["a!", "wake"]]], ["a"])


def test_a_replay_succeeds_if_an_asyncio_task_is_cancelled_before_it_reaches_its_recorded_calls(die_once):
    @workflow(name="tasks.raced")
    async def body():
        async def late():
            await asyncio.sleep(0 if die_once.alive else 60)
            return await asyncio.gather(ask("late"))

        task = asyncio.create_task(late())
        if die_once.alive:
            await task
            die_once()
        await ask("early")
        task.cancel()

    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS


def test_calls_in_keyed_blocks_get_their_recorded_results_even_if_a_replay_reorders_the_blocks(drain):
    order = ["a", "b", "c"]

    @workflow(name="keys.order")
    def body():
        found = {}
        for each in order:
            with keyed(f"tool {each}"):
                found[each] = [called(each), called(each)]
        sleep(timedelta(days=1))
        return found

    @step
    def called(what):
        hits.append(what)
        return len(hits)

    with freeze() as clock:
        run = body.enqueue()
        drain()
        order.reverse()
        clock.shift(timedelta(days=2))
        drain()
    assert run.result() == {"a": [1, 2], "b": [3, 4], "c": [5, 6]}
    assert len(hits) == 6


def test_moving_a_keyed_block_into_a_nested_asyncio_task_does_not_repeat_its_steps(deployed, drain):
    async def under(key):
        with keyed(key):
            return await asyncio.gather(ask(key), one(key))

    async def nested():
        return await asyncio.gather(only_these(under("a")))

    run = deployed(lambda: under("a"), nested)
    send(run, "yes", "a")
    drain()
    assert run.result() == ["go", [[["a!", ["a!", "yes"]]]]]
    assert hits == ["a", "a"]


def test_a_run_stops_if_its_replay_skips_a_call_recorded_in_a_keyed_block(drain):
    keys = ["first", "second"]

    @workflow(name="keys.dropped")
    def body():
        for key in keys:
            with keyed(key):
                recv(key)

    run = body.enqueue()
    send(run, 1, "first")
    drain()
    del keys[0]
    send(run, 1, "second")
    drain()
    with pytest.raises(CallLeftBehind, match="=first:1"):
        raise_mismatch(run)


def test_the_timeout_of_arecv_in_an_asyncio_task_does_not_restart_on_replay(drain):
    @workflow(name="keys.timers")
    async def body():
        return await asyncio.gather(arecv("a", timeout=timedelta(days=2)), arecv("b"), patient())

    async def patient():
        await ask("before")
        return await arecv("c", timeout=timedelta(days=2))

    with freeze() as clock:
        run = body.enqueue()
        drain()
        clock.shift(timedelta(days=1))
        send(run, 1, "b")
        drain()
        clock.shift(timedelta(days=1, hours=1))
        drain()
    assert run.result() == [None, 1, None]


def test_a_fork_or_rewind_from_a_step_in_an_asyncio_task_keeps_the_earlier_steps(drain):
    @workflow(name="keys.cuts")
    async def body():
        async def agent():
            plan = await ask("model 1")
            used = await asyncio.gather(tool("x"), tool("y"))
            return [plan, *used, await ask("model 2")]

        return await asyncio.gather(agent())

    async def tool(name):
        return await ask(name)

    run = body.enqueue()
    drain()
    assert [(each.number, each.value()) for each in run.steps()] == [
        (1, "model 1!"),
        (2, "x!"),
        (3, "y!"),
        (4, "model 2!"),
    ]
    del hits[:]
    copy = run.fork(from_step=3)
    drain()
    assert (copy.result(), hits) == (run.result(), ["y", "model 2"])
    run.rewind(4)
    drain()
    assert hits == ["y", "model 2", "model 2"]


def test_a_fork_or_rewind_without_a_step_keeps_the_whole_history(drain):
    outcomes = ["first"]

    @workflow(name="keys.whole")
    async def body():
        await ask("once")
        return outcomes[-1]

    run = body.enqueue()
    drain()
    outcomes.append("second")
    copy = run.fork(from_step=None)
    run.rewind()
    drain()
    assert (run.result(), copy.result(), hits) == ("second", "second", ["once"])
    assert control.replay(run).fits


def test_the_steps_method_returns_each_recorded_call_with_its_value_or_error(drain):
    @step
    def fail():
        raise ValueError("why")

    @workflow(name="keys.read")
    def body():
        recv("a", timeout=timedelta(days=1))
        fail()

    run = body.enqueue()
    send(run, {"a": 1}, "a")
    drain()
    received, failed = run.steps()
    assert (received.name, received.value(), received.failed) == ("durable.recv", {"a": 1}, False)
    assert (failed.number, failed.key, failed.attempts, failed.failed) == (3, None, 1, True)
    with pytest.raises(ValueError, match="why"):
        failed.value()


def test_asyncio_tasks_find_checkpoints_recorded_by_older_releases(deployed, drain):
    from django_durable.models import StepOutput

    run = deployed(lambda: only_these(one("a"), one("b")), lambda: only_these(one("a"), one("b")))
    for number, task in enumerate("ab", 1):
        rows = StepOutput.objects.filter(workflow_id=run.id, key=f"/one.{number}:1")
        assert rows.update(step=1_000_000 + 1_000 * number, key=None) == 1, task
    for topic in "ab":
        send(run, 1, topic)
    drain()
    assert run.result() == ["go", [["a!", 1], ["b!", 1]]]
    assert hits == ["a", "b"]


def test_the_replay_check_reports_an_asyncio_task_that_the_new_code_no_longer_starts(deployed):
    run = deployed(lambda: only_these(one("a"), one("b")), lambda: only_these(one("a"), other("b")))
    replay = control.replay(run)
    assert "'/one.2:1'" in replay.divergence
    run = deployed(lambda: only_these(one("a"), one("b")), lambda: one_task_more(one("a"), one("b")))
    replay = control.replay(run)
    assert (replay.fits, replay.replayed, "durable.recv" in replay.stopped_at) == (True, 3, True)
