"""An async workflow is suspended once all its tasks wait, whatever its main task awaits."""

import asyncio
import time

import pytest
from asgiref.sync import sync_to_async

from django_durable import Status, arecv, continue_as_new, control, send, step, workflow
from django_durable.testing import drain

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


async def from_a_queue():
    answers = asyncio.Queue()

    async def listen(topic):
        answers.put_nowait(await arecv(topic))

    listeners = [asyncio.create_task(listen(topic)) for topic in ("yes", "no")]
    return await answers.get(), len(listeners)


async def after_an_event():
    answered = asyncio.Event()

    async def listen():
        answer = await arecv("yes")
        answered.set()
        return answer

    listener = asyncio.create_task(listen())
    await answered.wait()
    return await listener, 1


@pytest.mark.parametrize("body", [from_a_queue, after_an_event])
def test_a_workflow_is_suspended_while_it_awaits_asyncio_tasks_that_all_wait_for_messages(body):
    run = workflow(name="idle.listeners")(body).enqueue()
    drain()
    assert run.status == Status.WAITING
    assert control.replay(run).fits
    send(run, "approved", "yes")
    drain()
    assert run.result()[0] == "approved"


def test_a_background_task_can_call_continue_as_new_while_the_workflow_waits():
    @workflow
    async def rounds(number):
        async def listen():
            continue_as_new(await arecv())

        if number:
            return number
        listener = asyncio.create_task(listen())
        listener.add_done_callback(asyncio.Task.exception)
        return await asyncio.Event().wait()

    run = rounds.enqueue(0)
    send(run, 2)
    drain()
    assert run.result() == 2


def test_suspending_a_run_lets_an_await_in_its_finally_block_finish():
    closed = []

    @workflow
    async def tidy():
        try:
            await asyncio.gather(arecv("yes"), arecv("no"))
        finally:
            await asyncio.sleep(0.25)
            closed.append(True)

    run = tidy.enqueue()
    drain()
    assert (run.status, closed) == (Status.WAITING, [True])


@pytest.mark.parametrize("call", [asyncio.to_thread, lambda *args: sync_to_async(args[0])(*args[1:])])
def test_a_workflow_is_not_suspended_while_it_awaits_a_thread(call):
    @step
    async def remind():
        return "reminded"

    @workflow
    async def sign_up():
        listener = asyncio.create_task(arecv())
        await asyncio.sleep(0)
        await call(time.sleep, 0.1)
        return await remind(), listener.done()

    run = sign_up.enqueue()
    drain()
    assert run.status == Status.SUCCESS


async def with_wait(went_on):
    await asyncio.wait([asyncio.create_task(arecv())])
    went_on.append(True)


async def with_returned_exceptions(went_on):
    await asyncio.gather(arecv(), return_exceptions=True)
    went_on.append(True)


async def with_a_nested_wait(went_on):
    await asyncio.wait([asyncio.create_task(with_wait(went_on))])


async def with_a_lock(went_on):
    lock = asyncio.Lock()

    async def hold():
        async with lock:
            await arecv()

    async def follow():
        async with lock:
            went_on.append(True)

    await asyncio.wait([asyncio.create_task(hold()), asyncio.create_task(follow())])


@pytest.mark.parametrize("wait", [with_wait, with_returned_exceptions, with_a_nested_wait, with_a_lock])
def test_no_task_goes_on_because_its_run_is_suspended(wait):
    went_on = []

    @workflow
    async def approve():
        await wait(went_on)

    run = approve.enqueue()
    drain(replay=False)
    assert (run.status, went_on) == (Status.WAITING, [])
    send(run, None)
    drain(replay=False)
    assert (run.status, went_on) == (Status.SUCCESS, [True])
