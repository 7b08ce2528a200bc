"""A call that has committed is never cancelled. Its task gets the cancellation at its next await."""

import asyncio
import threading

import pytest
from django.db import transaction

from django_durable import Status, arecv, control, send, step, workflow
from django_durable.testing import drain
from tests.support.crashes import die
from tests.support.event_loop import worker  # noqa: F401
from tests.support.worker_jobs import recover_all
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
seen: list[object] = []
committed = threading.Event()
may_end = threading.Event()


@pytest.fixture(autouse=True)
def _nothing_has_happened():
    seen.clear()
    committed.clear()
    may_end.clear()


def linger():
    committed.set()
    assert may_end.wait(30)


@step(atomic=True)
def book():
    Ledger.objects.create(run_id="late", step="book", amount=1)
    transaction.on_commit(linger)
    return "booked"


@step
async def wait_for_commit():
    await asyncio.to_thread(committed.wait, 30)


@step
async def note(what):
    seen.append(what)
    return what


def count_bookings():
    return Ledger.objects.filter(run_id="late").count()


async def book_under_a_timeout(then):
    async def expire():
        await wait_for_commit()
        limit.reschedule(0)
        asyncio.get_running_loop().call_later(0.01, may_end.set)

    async with asyncio.timeout(None) as limit:
        expiry = asyncio.create_task(expire())
        booked = await book.acall()
        await then()
    await expiry
    return booked


async def nothing():
    pass


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(
    ("then", "expected"),
    [
        (nothing, "booked"),
        (lambda: note("next step"), "timed out"),
        (lambda: asyncio.Event().wait(), "timed out"),
    ],
)
def test_a_timeout_after_the_commit_interrupts_only_what_follows_the_step(worker, then, expected):  # noqa: F811
    @workflow
    async def pay():
        try:
            seen.append(await book_under_a_timeout(then))
        except TimeoutError:
            seen.append("timed out")
        await arecv()

    run = pay.enqueue()
    worker.start(run)
    worker.await_ends(1)
    assert control.replay(run).fits
    assert seen == [expected] * 2
    assert count_bookings() == 1
    assert book.name in [each.name for each in run.steps()]


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("together", ["task group", "gather"])
def test_a_retry_does_not_repeat_a_step_that_committed_beside_a_failure(worker, together):  # noqa: F811
    @step
    async def fail_once():
        await asyncio.to_thread(committed.wait, 30)
        if not may_end.is_set():
            threading.Timer(0.1, may_end.set).start()
            raise ValueError("not yet")

    @workflow(max_attempts=2, backoff=lambda attempt, error: 0)
    async def pay():
        if together == "gather":
            await asyncio.gather(book.acall(), fail_once())
            return
        async with asyncio.TaskGroup() as group:
            group.create_task(book.acall())
            group.create_task(fail_once())

    run = pay.enqueue()
    worker.start(run)
    worker.await_ends(1)
    worker.close()
    drain()
    assert (run.status, count_bookings()) == (Status.SUCCESS, 1)


def test_a_step_that_catches_its_cancellation_returns_the_same_value_in_a_replay():
    @step
    async def search():
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            return "partial"

    async def search_and_go_on():
        seen.append(await search())
        await asyncio.Event().wait()

    @workflow
    async def find():
        task = asyncio.create_task(search_and_go_on())
        await asyncio.sleep(0.05)
        task.cancel()
        await asyncio.wait([task])
        seen.append(task.cancelled())
        await arecv()

    run = find.enqueue()
    drain(replay=False)
    send(run, None)
    drain(replay=False)
    assert seen == ["partial", True] * 2


def test_a_task_group_that_fails_inside_a_step_does_not_cancel_the_workflow():
    async def fail():
        raise ValueError

    @step
    async def try_both():
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(fail())
                group.create_task(asyncio.Event().wait())
        except* ValueError:
            pass

    @workflow
    async def careful():
        await try_both()
        return await note("went on")

    run = careful.enqueue()
    drain()
    assert run.result() == "went on"


@pytest.mark.django_db(transaction=True)
def test_a_step_whose_callbacks_were_cut_off_returns_after_the_results_that_overtook_it(worker):  # noqa: F811
    @step(atomic=True)
    def book_and_crash():
        transaction.on_commit(linger)
        transaction.on_commit(die)

    @workflow
    async def pay():
        order = []
        seen.append(order)

        async def watch(name, call):
            await call
            order.append(name)
            may_end.set()

        await asyncio.gather(watch("booked", book_and_crash.acall()), watch("overtook", wait_for_commit()))
        await asyncio.gather(watch("later", note("later")), arecv())

    run = pay.enqueue()
    worker.start(run)
    worker.await_ends(1)
    assert seen == [["overtook"]]
    recover_all()
    drain(replay=False)
    send(run, None)
    drain(replay=False)
    assert run.status == Status.SUCCESS
    assert [each for each in seen[1:] if each != "later"] == [["overtook", "booked", "later"]] * 2
