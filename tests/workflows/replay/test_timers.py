"""The asyncio timers of a workflow function fire in their place in a replay, and survive a suspension."""

import asyncio
import math
import sys
from contextlib import suppress

import pytest
from asgiref.sync import async_to_sync, sync_to_async

from django_durable import Status, arecv, asend, asleep, control, retrieve, send, step, workflow
from django_durable.core.record_names import ASYNCIO_TIMER
from django_durable.models import StepOutput
from django_durable.testing import adrain, drain, fail_step, shift
from tests.support.event_loop import worker  # noqa: F401
from tests.support.lenient_runs import begin_in_0_12

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
HOUR = 3600
done: list[object] = []
seen: list[object] = []


@pytest.fixture(autouse=True)
def _nothing_has_happened():
    done.clear()
    seen.clear()


@step
async def do(what):
    done.append(what)
    return what


@step
async def hang():
    done.append("hang")
    await asyncio.Event().wait()


def find_timers(run):
    return StepOutput.objects.filter(workflow_id=run.id, name=ASYNCIO_TIMER)


async def time_out(seconds):
    try:
        async with asyncio.timeout(seconds):
            await hang()
    except TimeoutError:
        return await do("too late")


async def miss_a_deadline(seconds):
    try:
        async with asyncio.timeout_at(asyncio.get_running_loop().time() + seconds - 1):
            await hang()
    except TimeoutError:
        return await do("too late")


async def wait_for_a_step(seconds):
    try:
        await asyncio.wait_for(hang(), seconds)
    except TimeoutError:
        return await do("too late")


async def wait_for_a_task(seconds):
    task = asyncio.create_task(hang())
    await asyncio.wait([task], timeout=seconds)
    task.cancel()
    return await do("too late")


async def wait_for_a_lock(seconds):
    lock = asyncio.Semaphore(0)
    try:
        await asyncio.wait_for(lock.acquire(), seconds)
    except TimeoutError:
        return await do("too late")


async def sleep_first(seconds):
    await asyncio.sleep(seconds)
    return await do("too late")


async def call_later(seconds):
    rung = asyncio.Event()
    asyncio.get_running_loop().call_later(seconds, rung.set)
    await rung.wait()
    return await do("too late")


WAYS = [time_out, miss_a_deadline, wait_for_a_step, wait_for_a_task, wait_for_a_lock, sleep_first, call_later]


def enqueue_with_a_replay(way, *, first, later):
    """Enqueue a workflow whose timer takes `first` seconds in its first execution, and `later` in replays."""

    @workflow(name=f"timers.{way.__name__}")
    async def timed():
        seen.append(await way(later if seen else first))
        await arecv()

    return timed.enqueue()


class TestReplays:
    @pytest.mark.parametrize("way", WAYS)
    def test_a_timer_that_fired_fires_again_without_waiting(self, way):
        run = enqueue_with_a_replay(way, first=0.01, later=HOUR)
        drain(replay=False)
        assert control.replay(run).fits
        send(run, None)
        drain(replay=False)
        assert run.status == Status.SUCCESS
        assert seen == ["too late"] * 3
        assert done.count("too late") == 1

    @pytest.mark.django_db(transaction=True)
    @pytest.mark.parametrize("way", WAYS)
    def test_a_worker_records_a_timer_that_fires(self, way, worker):  # noqa: F811
        run = enqueue_with_a_replay(way, first=0.01, later=HOUR)
        worker.start(run)
        worker.await_ends(1)
        assert control.replay(run).fits
        assert seen == ["too late"] * 2

    def test_a_timer_that_did_not_fire_does_not_fire_in_a_replay(self):
        async def in_time(seconds):
            tasks = [asyncio.create_task(do(number)) for number in range(30)]
            _, pending = await asyncio.wait(tasks, timeout=seconds)
            return len(pending)

        run = enqueue_with_a_replay(in_time, first=HOUR, later=1e-9)
        drain(replay=False)
        send(run, None)
        drain(replay=False)
        assert seen == [0, 0]

    def test_a_result_after_a_long_sleep_keeps_its_place(self):
        async def race(seconds):
            order = []
            has_slept = asyncio.Event()

            @step
            async def follow():
                await has_slept.wait()

            async def sleep():
                await asyncio.sleep(seconds)
                order.append(await do("slept"))
                has_slept.set()

            async def wait():
                await follow()
                order.append("followed")

            await asyncio.gather(sleep(), wait())
            return order

        run = enqueue_with_a_replay(race, first=0.01, later=HOUR)
        drain(replay=False)
        send(run, None)
        drain(replay=False)
        assert seen == [["slept", "followed"]] * 2

    @pytest.mark.parametrize("way", WAYS)
    def test_a_history_without_timer_records_waits_for_its_timers_again(self, way):
        run = enqueue_with_a_replay(way, first=0.01, later=0.01)
        drain()
        find_timers(run).delete()
        send(run, None)
        drain()
        assert run.status == Status.SUCCESS
        assert done.count("too late") == 1

    def test_a_run_continues_after_a_sleep_was_removed_from_its_code(self):
        async def sleep_once(seconds):
            await asyncio.sleep(seconds)
            return await do("awake")

        run = enqueue_with_a_replay(sleep_once, first=0.01, later=0)
        drain()
        send(run, None)
        drain()
        assert (run.status, done) == (Status.SUCCESS, ["awake"])

    def test_a_timeout_that_was_added_around_a_recorded_sleep_does_not_take_its_record(self):
        async def sleep_within(seconds):
            async with asyncio.timeout(seconds):
                await asyncio.sleep(0.01)
                return await do("awake")

        run = enqueue_with_a_replay(sleep_within, first=None, later=HOUR)
        drain(replay=False)
        send(run, None)
        drain(replay=False)
        assert (run.status, seen) == (Status.SUCCESS, ["awake"] * 2)

    @pytest.mark.parametrize("is_limited_first", [True, False])
    def test_a_timer_in_only_some_executions_does_not_disturb_a_timeout(self, is_limited_first):
        async def acquire():
            with suppress(TimeoutError):
                async with asyncio.timeout(0.01):
                    await asyncio.Event().wait()

        @workflow
        async def approve():
            seen.append("executes")
            if (len(seen) == 1) == is_limited_first:
                await acquire()
            async with asyncio.timeout(HOUR):
                await do("call")
                return await arecv()

        run = approve.enqueue()
        drain()
        send(run, "approved")
        drain()
        assert run.result() == "approved"

    def test_a_timer_keeps_its_deadline_after_its_line_has_moved(self):
        async def moved():
            async with asyncio.timeout(HOUR):
                return await arecv()

        code = [recv_in_a_timeout]

        @workflow
        async def approve():
            await code[-1]()

        run = approve.enqueue()
        drain()
        code.append(moved)
        shift(HOUR)
        drain()
        assert run.status == Status.ERROR


class TestRecords:
    def test_timers_in_steps_and_timers_that_do_not_fire_are_not_recorded(self):
        @step(timeout=HOUR)
        async def nap():
            await asyncio.sleep(0.001)

        @workflow
        async def quick():
            async with asyncio.timeout(HOUR):
                await asyncio.wait_for(nap(), HOUR)

        run = quick.enqueue()
        drain()
        assert run.status == Status.SUCCESS
        assert not find_timers(run).exists()

    def test_a_timer_record_is_not_listed_as_a_step(self):
        run = enqueue_with_a_replay(sleep_first, first=0.001, later=0.001)
        drain()
        assert find_timers(run).exists()
        assert [(each.number, each.name) for each in run.steps()] == [(1, do.name)]

    def test_a_timer_that_is_recorded_between_two_attempts_keeps_the_idempotency_key(self):
        @step(max_attempts=2, backoff=lambda attempt, error: 60)
        async def charge(idempotency_key):
            done.append(idempotency_key)
            if len(done) == 1:
                raise ConnectionError

        @workflow
        async def pay():
            async with asyncio.timeout(HOUR):
                await charge()

        run = pay.enqueue()
        drain()
        assert find_timers(run).exists()
        shift(60)
        drain()
        assert run.status == Status.SUCCESS
        assert done == [done[0]] * 2


async def recv_in_a_timeout():
    async with asyncio.timeout(HOUR):
        return await arecv()


async def recv_in_wait_for():
    return await asyncio.wait_for(arecv(), HOUR)


async def recv_in_wait():
    ended, _ = await asyncio.wait([asyncio.create_task(arecv())], timeout=HOUR)
    if not ended:
        raise TimeoutError
    return ended.pop().result()


async def recv_beside_a_sleep():
    listener = asyncio.create_task(arecv())
    timer = asyncio.create_task(asyncio.sleep(HOUR))
    await asyncio.wait([listener, timer], return_when=asyncio.FIRST_COMPLETED)
    if timer.done():
        raise TimeoutError
    timer.cancel()
    return listener.result()


LIMITED_WAITS = [recv_in_a_timeout, recv_in_wait_for, recv_in_wait, recv_beside_a_sleep]


def enqueue_limited(wait):
    @workflow(name=f"timers.{wait.__name__}")
    async def approve():
        await arecv("begin")
        return await wait()

    run = approve.enqueue()
    send(run, None, "begin")
    drain()
    return run


@pytest.mark.parametrize("wait", LIMITED_WAITS)
class TestSuspensions:
    def test_a_timer_keeps_its_deadline_and_wakes_the_run(self, wait):
        run = enqueue_limited(wait)
        shift(HOUR - 600)
        assert drain() == 0
        shift(600)
        drain()
        with pytest.raises(TimeoutError):
            run.result()

    def test_a_replay_does_not_move_the_deadline(self, wait):
        @workflow
        async def approve():
            reminder = asyncio.create_task(asleep(HOUR / 2))
            try:
                return await wait()
            finally:
                seen.append(reminder.done() and not reminder.cancelled() and not reminder.exception())

        run = approve.enqueue()
        drain()
        for _ in range(2):
            assert run.status == Status.WAITING
            shift(HOUR / 2)
            drain()
        assert (run.status, seen[-1]) == (Status.ERROR, True)

    def test_a_message_that_came_in_time_wins_although_the_run_wakes_late(self, wait):
        run = enqueue_limited(wait)
        send(run, "approved")
        shift(2 * HOUR)
        drain()
        assert run.result() == "approved"

    def test_a_message_that_came_too_late_loses(self, wait):
        run = enqueue_limited(wait)
        shift(2 * HOUR)
        send(run, "approved")
        drain()
        assert run.status == Status.ERROR
        assert control.replay(run).fits

    @pytest.mark.parametrize("again", ["retry", "rewind", "fork"])
    def test_the_timer_starts_afresh_when_the_wait_is_repeated(self, wait, again):
        run = enqueue_limited(wait)
        shift(HOUR)
        drain()
        assert run.status == Status.ERROR
        if again == "fork":
            run = run.fork(from_step=3)
        else:
            run.retry() if again == "retry" else run.rewind(to_step=3)
        drain()
        assert run.status == Status.WAITING
        send(run, "approved")
        drain()
        assert run.result() == "approved"


@pytest.mark.parametrize("again", ["retry", "rewind", "fork"])
def test_a_timer_before_the_repeated_part_of_a_run_is_kept(again):
    @step
    async def finish():
        return "finished"

    @workflow
    async def order():
        await sleep_first(HOUR if done else 0.001)
        return await finish()

    with fail_step(finish, ValueError):
        run = order.enqueue()
        drain()
    if again == "fork":
        run = run.fork(from_step=2)
    else:
        run.retry() if again == "retry" else run.rewind(to_step=2)
    drain()
    assert (run.result(), done) == ("finished", ["too late"])


@pytest.mark.django_db(transaction=True)
def test_a_suspended_run_leaves_no_sleeping_task_in_its_worker(worker):  # noqa: F811
    @workflow
    async def approve():
        seen.append(asyncio.create_task(sleep_first(HOUR)))
        await arecv()

    worker.start(approve.enqueue())
    worker.await_ends(1)
    assert seen[0].cancelled()


@pytest.mark.parametrize("seconds", [math.inf, sys.maxsize])
def test_a_run_with_an_endless_timer_is_suspended_until_its_message(seconds):
    @workflow
    async def approve():
        return await asyncio.wait_for(arecv(), seconds)

    run = approve.enqueue()
    drain()
    assert (run.status, run.record.wake_at) == (Status.WAITING, None)
    send(run, "approved")
    drain()
    assert run.result() == "approved"


def test_a_deadline_of_anyio_is_left_to_the_clock_in_a_run_of_0_12():
    anyio = pytest.importorskip("anyio")

    async def time_out_with_anyio(seconds):
        try:
            with anyio.fail_after(seconds):
                await hang()
        except TimeoutError:
            return await do("too late")

    run = begin_in_0_12(enqueue_with_a_replay(time_out_with_anyio, first=0.01, later=0.01))
    drain()
    send(run, None)
    drain()
    assert seen == ["too late"] * 2
    assert not find_timers(run).exists()


def test_a_fork_from_the_first_step_keeps_no_timer():
    run = enqueue_with_a_replay(sleep_first, first=0.001, later=0.001)
    drain()
    assert not find_timers(run.fork(from_step=1)).exists()


def test_a_sleep_alone_does_not_suspend_the_run(settings):
    settings.DURABLE = {**settings.DURABLE, "SUSPEND_AFTER": 0.0}
    run = workflow(name="timers.alone")(sleep_first).enqueue(0.05)
    assert drain() == 1
    assert run.result() == "too late"


def test_a_loop_of_short_sleeps_does_not_keep_a_waiting_run_in_its_slot(settings):
    settings.DURABLE = {**settings.DURABLE, "SUSPEND_AFTER": 0.1}

    @workflow
    async def poll():
        listener = asyncio.create_task(arecv())
        while not listener.done():
            await asyncio.sleep(0.001)

    run = poll.enqueue()
    drain()
    assert run.status == Status.WAITING
    send(run, None)
    drain()
    assert run.status == Status.SUCCESS


@pytest.mark.parametrize("is_in_time", [True, False])
def test_an_async_test_keeps_its_own_event_loop_for_steps_unless_a_timer_has_expired(is_in_time):
    @step
    async def is_on_test_loop():
        return asyncio.get_running_loop() is seen[0]

    @workflow
    async def approve():
        before = await is_on_test_loop()
        try:
            answer = await recv_in_a_timeout()
        except TimeoutError:
            answer = "too late"
        return [before, answer, await is_on_test_loop()]

    async def test():
        seen.append(asyncio.get_running_loop())
        await adrain()
        await (asend(run, "approved") if is_in_time else sync_to_async(shift)(HOUR))
        await adrain()

    run = approve.enqueue()
    async_to_sync(test)()
    assert run.result() == [True, "approved" if is_in_time else "too late", is_in_time]


async def nap():
    await asyncio.sleep(0.01)


def test_a_django_task_records_no_timers(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from django_durable.tasks import task

    monkeypatch.setitem(globals(), "nap", task(nap))
    result = nap.enqueue()
    drain()
    assert retrieve(result.id).status == Status.SUCCESS
    assert not find_timers(result).exists()
