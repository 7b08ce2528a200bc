"""A sync step keeps its result if it is a TaskGroup's task by itself, and only the group cancels it."""

import asyncio
import threading
from contextlib import asynccontextmanager, suppress

import pytest

from django_durable import Status, arecv, control, step, workflow
from django_durable.testing import drain
from tests.support.event_loop import worker  # noqa: F401
from tests.support.waiting import LONGEST, until
from tests.testapp.models import Ledger

pytestmark = pytest.mark.django_db(transaction=True)
seen: list[object] = []
has_begun = threading.Event()
may_end = threading.Event()


@pytest.fixture(autouse=True)
def _nothing_has_happened():
    seen.clear()
    has_begun.clear()
    may_end.clear()


@step
async def note(what):
    seen.append(what)


def work_until_cancelled():
    seen.append("charge")
    has_begun.set()
    assert may_end.wait(LONGEST)
    return "charged"


@step
def charge():
    return work_until_cancelled()


@step(atomic=True)
def charge_atomically():
    Ledger.objects.create(run_id="group", step="charge", amount=1)
    return work_until_cancelled()


@step
def decline_once():
    if not may_end.is_set():
        raise ValueError("declined")


async def wait_for_charge():
    """This isn't a step, because its record would have to wait for the thread that is charging."""
    await asyncio.to_thread(has_begun.wait, LONGEST)


async def decline_during_charge():
    try:
        await decline_once.acall()
    finally:
        await wait_for_charge()


async def end_charge_after_cancellation():
    """Let the step finish once the group has cancelled its tasks, and they have noticed."""
    try:
        await asyncio.Event().wait()
    finally:
        asyncio.get_running_loop().call_later(0.05, may_end.set)


@asynccontextmanager
async def failing_group():
    with suppress(ExceptionGroup):
        async with asyncio.TaskGroup() as group:
            group.create_task(decline_during_charge())
            group.create_task(end_charge_after_cancellation())
            yield group


@asynccontextmanager
async def expiring_group():
    with suppress(TimeoutError):
        async with asyncio.timeout(None) as limit, asyncio.TaskGroup() as group:
            group.create_task(end_charge_after_cancellation())
            yield group
            await wait_for_charge()
            limit.reschedule(0)


@pytest.fixture
def execute_and_replay(worker):  # noqa: F811
    """Return a function that executes code in a workflow, and checks that a replay has the same result."""

    def execute(function):
        results = []

        @workflow(name="group.order")
        async def order():
            results.append(await function())
            await arecv()

        run = order.enqueue()
        worker.start(run)
        worker.await_ends(1)
        assert control.replay(run).fits
        first, replayed = results
        assert replayed == first
        return first

    return execute


def test_a_retry_does_not_repeat_a_sync_step_that_finished_after_its_group_had_failed(worker):  # noqa: F811
    @workflow
    async def bill():
        async with asyncio.TaskGroup() as group:
            group.create_task(decline_during_charge())
            helper = group.create_task(end_charge_after_cancellation())
            charging = group.create_task(charge.acall())
            charging.add_done_callback(lambda _: helper.cancel())
        return charging.result()

    run = bill.enqueue()
    worker.start(run)
    until(lambda: run.status == Status.ERROR)
    run.retry()
    drain()
    assert (run.result(), seen) == ("charged", ["charge"])


@pytest.mark.slow
@pytest.mark.parametrize("open_group", [failing_group, expiring_group])
@pytest.mark.parametrize(("function", "outcome"), [(charge, "charged"), (charge_atomically, "cancelled")])
def test_a_cancelled_group_keeps_a_finished_step_unless_it_is_atomic(
    execute_and_replay, open_group, function, outcome
):
    async def bill():
        async with open_group() as group:
            charging = group.create_task(function.acall())
        return "cancelled" if charging.cancelled() else charging.result()

    assert execute_and_replay(bill) == outcome
    assert (seen, Ledger.objects.count()) == (["charge"], 0)


@pytest.mark.slow
@pytest.mark.parametrize("open_group", [failing_group, expiring_group])
def test_a_group_still_cancels_a_task_with_code_of_its_own_in_its_sync_step(execute_and_replay, open_group):
    async def charge_and_ship(group):
        try:
            await charge.acall()
            group.create_task(note("ship"))
        finally:
            await note("clean up")

    async def bill():
        async with open_group() as group:
            task = group.create_task(charge_and_ship(group))
        return task.cancelled()

    assert execute_and_replay(bill)
    assert seen == ["charge", "clean up"]


async def ship_after(charging):
    await charging
    await note("ship")


@pytest.mark.slow
@pytest.mark.parametrize("others", range(4))
def test_a_group_still_cancels_a_task_that_awaits_the_step_of_its_sibling(execute_and_replay, others):
    async def bill():
        async with failing_group() as group:
            for _ in range(others):  # This varies the order in which the group cancels its tasks.
                group.create_task(asyncio.Event().wait())
            shipping = group.create_task(ship_after(group.create_task(charge.acall())))
        return shipping.cancelled()

    assert execute_and_replay(bill)
    assert seen == ["charge"]


@pytest.mark.slow
def test_a_task_that_awaits_the_step_of_a_failed_group_can_still_be_cancelled(execute_and_replay):
    async def cancel_after_group(shipping):
        try:
            await asyncio.Event().wait()
        finally:
            for _ in range(5):  # Let the step notice the group's cancellation first.
                await asyncio.sleep(0)
            shipping.cancel()

    async def bill():
        async with failing_group() as group:
            shipping = asyncio.create_task(ship_after(group.create_task(charge.acall())))
            group.create_task(cancel_after_group(shipping))
        await asyncio.wait([shipping])
        return shipping.cancelled()

    assert execute_and_replay(bill)
    assert seen == ["charge"]


@pytest.mark.slow
def test_a_step_that_a_failed_group_has_kept_is_undone_once(worker):  # noqa: F811
    @step
    def refund():
        seen.append("refund")

    @step(undo=refund)
    def charge_with_undo():
        return work_until_cancelled()

    @workflow
    async def bill():
        async with failing_group() as group:
            group.create_task(charge_with_undo.acall())
        raise ValueError("no stock")

    run = bill.enqueue()
    worker.start(run)
    until(lambda: run.status == Status.ERROR)
    drain()
    assert seen == ["charge", "refund"]
