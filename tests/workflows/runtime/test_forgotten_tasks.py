"""An async workflow can't succeed without the work of an asyncio task that it has forgotten."""

import asyncio
import linecache
import re
import threading
import time
from contextlib import suppress

import pytest

from django_durable import Status, arecv, asleep, continue_as_new, sleep, step, workflow
from django_durable.exceptions import NeverAwaited
from django_durable.testing import drain
from tests.support.lenient_runs import begin_in_0_12
from tests.support.waiting import LONGEST

pytestmark = pytest.mark.django_db


class Shop:
    """Has a step that hangs until `is_slow` is unset, and one that returns as soon as the first has begun."""

    def __init__(self):
        self.is_slow = True
        self.has_begun = False
        self.sent = []

        @step
        async def send_receipt():
            self.has_begun = True
            if self.is_slow:
                await asyncio.Event().wait()
            self.sent.append("receipt")

        @step
        async def ship():
            while not self.has_begun:
                await asyncio.sleep(0.001)

        self.send_receipt, self.ship = send_receipt, ship

    async def notify(self):
        await self.send_receipt()

    async def notify_in_group(self):
        async with asyncio.TaskGroup() as group:
            group.create_task(self.send_receipt())


@pytest.fixture
def shop():
    return Shop()


def in_a_set(shop):
    tasks = {task := asyncio.create_task(shop.notify())}
    task.add_done_callback(tasks.discard)
    return task


STARTS = {
    "a step": lambda shop: asyncio.create_task(shop.send_receipt()),
    "a function": lambda shop: asyncio.create_task(shop.notify()),
    "a group": lambda shop: asyncio.create_task(shop.notify_in_group()),
    "a gather": lambda shop: asyncio.gather(shop.notify()),
    "a set": in_a_set,
    "a timeout": lambda shop: asyncio.create_task(asyncio.wait_for(shop.send_receipt(), 30)),
}


@pytest.mark.slow
@pytest.mark.parametrize(("begins", "restarts"), [(False, False), (True, False), (True, True)])
@pytest.mark.parametrize("start", STARTS)
def test_the_run_fails_and_finishes_after_the_repair(shop, start, begins, restarts):
    @workflow
    async def fulfil(is_new=False):
        if is_new:
            return
        sending = STARTS[start](shop)
        if begins:
            await shop.ship()
        if not shop.is_slow:
            await sending
        if restarts:
            continue_as_new(True)

    run = fulfil.enqueue()
    drain()
    with pytest.raises(NeverAwaited, match="an asyncio task"):
        run.result()
    assert shop.has_begun == begins

    shop.is_slow = False
    run.retry()
    drain()
    assert (run.status, shop.sent) == (Status.SUCCEEDED, ["receipt"])


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("is_nested", [False, True])
def test_the_retry_does_not_repeat_a_sync_step_that_has_finished(is_nested, restarts):
    sent = []
    has_begun, has_ended = threading.Event(), threading.Event()

    @step
    def send():
        has_begun.set()
        assert has_ended.wait(LONGEST)
        time.sleep(0.05)
        sent.append("receipt")

    async def notify():
        await send.acall()

    @workflow
    async def fulfil(is_new=False):
        if is_new:
            return
        sending = asyncio.create_task(notify() if is_nested else send.acall())
        await asyncio.to_thread(has_begun.wait, LONGEST)
        if has_ended.is_set():
            await sending
        has_ended.set()
        if restarts:
            continue_as_new(True)

    run = fulfil.enqueue()
    drain()
    assert run.status == Status.FAILED
    run.retry()
    drain()
    assert (run.status, sent) == (Status.SUCCEEDED, ["receipt"])


def test_a_task_cannot_forget_its_own_task_or_an_item_in_a_queue(shop):
    queue = asyncio.Queue()

    async def consume():
        await queue.get()
        await shop.send_receipt()

    async def start_consumer():
        return asyncio.create_task(consume())

    @workflow
    async def fulfil():
        await asyncio.wait([asyncio.create_task(asyncio.sleep(0))])  # This race is over before they start.
        await asyncio.create_task(start_consumer())
        queue.put_nowait("order")

    run = fulfil.enqueue()
    drain()
    with pytest.raises(NeverAwaited):
        run.result()
    assert not shop.has_begun


def test_the_error_names_the_line_and_cancelling_is_a_repair(shop):
    @workflow
    async def fulfil():
        sending = asyncio.create_task(shop.notify())
        await shop.ship()
        if is_repaired:
            sending.cancel()

    is_repaired = False
    run = fulfil.enqueue()
    drain()
    with pytest.raises(NeverAwaited) as raised:
        run.result()
    path, line = re.search(r"\((\S+):(\d+)\)", str(raised.value)).groups()
    assert linecache.getline(path, int(line)).strip() == "await self.send_receipt()"

    is_repaired = True
    run.retry()
    drain()
    assert (run.status, shop.sent) == (Status.SUCCEEDED, [])


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
@pytest.mark.parametrize("is_async", [False, True])
def test_a_restart_does_not_hide_an_unawaited_call(is_async):
    def forget(is_new=False):
        if not is_new:
            asleep(60)
            continue_as_new(True)
        sleep(60)

    async def aforget(is_new=False):
        forget(is_new)

    run = workflow(aforget if is_async else forget).enqueue()
    drain()
    with pytest.raises(NeverAwaited, match="sleep"):
        run.result(timeout=0)


def test_a_run_that_began_in_0_12_is_not_refused(shop):
    @workflow
    async def fulfil():
        sending = asyncio.create_task(shop.notify())
        await shop.ship()
        return sending.done()

    run = fulfil.enqueue()
    begin_in_0_12(run)
    drain()
    assert run.result() is False


async def loses_a_wait(shop):
    await asyncio.wait(
        map(asyncio.create_task, [shop.notify_in_group(), shop.ship()]), return_when="FIRST_COMPLETED"
    )


async def loses_in_a_gather(shop):
    racers = [asyncio.gather(shop.notify()), asyncio.create_task(shop.ship())]
    await asyncio.wait(racers, return_when="FIRST_COMPLETED")


async def loses_to_a_timeout(shop):
    await asyncio.wait([asyncio.gather(shop.notify())], timeout=0.01)


async def loses_as_completed(shop):
    for first in asyncio.as_completed([asyncio.create_task(shop.notify()), asyncio.create_task(shop.ship())]):
        return await first


async def loses_to_an_error(shop):
    async def fail():
        await shop.ship()
        raise LookupError

    with suppress(LookupError):
        await asyncio.gather(shop.notify(), fail())


async def is_skipped_by_an_error(shop):
    @step
    async def charge():
        await shop.ship.call()
        raise LookupError

    sending = asyncio.create_task(shop.notify())
    with suppress(LookupError):
        await charge()
        await sending


async def is_cancelled_before_it_begins(shop):
    asyncio.create_task(shop.send_receipt()).cancel()


async def repeats_after_a_sleep(shop):
    async def beat():
        while True:
            await asyncio.sleep(0.001)
            await shop.send_receipt()

    beating = asyncio.create_task(beat())
    await shop.ship()
    assert not beating.done()


async def listens(shop):
    async def listen():
        while True:
            await arecv(timeout=0)
            await shop.send_receipt()

    listening = asyncio.create_task(listen())
    await shop.ship()
    assert not listening.done()


async def has_yet_to_listen(shop):
    async def listen():
        await arecv()
        await shop.send_receipt()

    return [asyncio.create_task(each) for each in (listen(), asleep(60), asyncio.Queue().get())]


async def belongs_to_a_generator(shop):
    async def prefetch():
        sending = asyncio.create_task(shop.notify())
        try:
            yield await shop.ship()
        finally:
            sending.cancel()

    async for first in prefetch():
        return first


@pytest.mark.parametrize(
    "function",
    [
        loses_a_wait,
        loses_in_a_gather,
        loses_to_a_timeout,
        loses_as_completed,
        loses_to_an_error,
        is_skipped_by_an_error,
        is_cancelled_before_it_begins,
        repeats_after_a_sleep,
        listens,
        has_yet_to_listen,
        belongs_to_a_generator,
    ],
)
def test_a_task_that_is_not_forgotten_is_cancelled(shop, function):
    @workflow
    async def fulfil():
        await function(shop)

    run = fulfil.enqueue()
    drain()
    assert (run.result(), shop.sent) == (None, [])
