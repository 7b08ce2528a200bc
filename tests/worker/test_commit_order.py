"""On a worker, concurrent calls return in the order of their checkpoints, which a replay then repeats."""

import asyncio
import threading
import time
from functools import partial

import pytest
from django.db import transaction

from django_durable import Status, anow, arecv, aset_event, asleep, send, step, workflow
from django_durable.database import clock
from django_durable.models import StepOutput
from django_durable.runs.batch import Batch
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.workflows.calls import results
from tests.support.waiting import LONGEST, until

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

ROUNDS = 10
HEAD_START = 0.2  # seconds in which a later result could overtake a delayed one


@pytest.fixture(autouse=True)
def _worker():
    worker = BackgroundWorker(poll_interval=0.05)
    worker.start()
    yield
    worker.stop()


@workflow
def child():
    pass


@step
async def async_step():
    await asyncio.sleep(0.001)


@step
def sync_step():
    pass


@step(atomic=True)
def atomic_step():
    pass


CALLS = {
    "async step": async_step,
    "sync step": sync_step.acall,
    "atomic step": atomic_step.acall,
    "enqueue": child.aenqueue,
    "recv": partial(arecv, "news"),
    "event": partial(aset_event, "key", 1),
    "sleep": partial(asleep, 0.001),
    "now": anow,
}


def race(*calls, repeat=1):
    """Make the calls concurrently. Return the order of their results in the execution and in its replay."""
    orders = []

    @workflow
    async def racing():
        order = []

        async def branch(index):
            for _ in range(repeat):
                await calls[index]()
                order.append(index)

        await asyncio.gather(*map(branch, range(len(calls))))
        orders.append(order)
        await arecv()

    with transaction.atomic():
        run = racing.enqueue()
        for _ in range(repeat):
            send(run, None, "news")
    until(lambda: orders and run.status == Status.WAITING)
    send(run, None)
    run.result(timeout=LONGEST)
    return orders


@pytest.mark.parametrize("other", CALLS)
@pytest.mark.parametrize("kind", ["async step", "sync step"])
def test_steps_and_other_calls_finish_in_the_same_order_on_replay(kind, other):
    first, replayed = race(CALLS[kind], CALLS[kind], CALLS[other], repeat=ROUNDS)
    assert replayed == first


def test_a_sleep_keeps_its_order_if_the_worker_overestimates_the_database_time(monkeypatch):
    now = clock.now
    monkeypatch.setattr(clock, "now", lambda using: now(using) + 0.05)
    first, replayed = race(async_step, CALLS["sleep"], repeat=ROUNDS)
    assert replayed == first


class Overtaker:
    """An async step that finishes while another call is being delayed by `delay()`."""

    def __init__(self):
        self.may_finish = threading.Event()

        @step(name="overtake")
        async def overtake():
            await asyncio.to_thread(self.may_finish.wait, LONGEST)

        self.step = overtake

    def delay(self):
        self.may_finish.set()
        until(StepOutput.objects.filter(name="overtake").exists)
        time.sleep(HEAD_START)


def test_an_async_step_does_not_overtake_a_child_result_that_is_slow_to_decode(monkeypatch):
    overtaker = Overtaker()
    decode = results.decoded

    def decode_slowly(checkpoint):
        overtaker.delay()
        return decode(checkpoint)

    monkeypatch.setattr(results, "decoded", decode_slowly)
    assert race(child.acall, overtaker.step) == [[0, 1], [0, 1]]


@pytest.mark.parametrize("hook_fails", [False, True])
def test_a_step_that_finishes_during_the_commit_hook_of_an_atomic_step_comes_first(hook_fails):
    overtaker = Overtaker()

    def hook():
        overtaker.delay()
        if hook_fails:
            raise ValueError

    @step(atomic=True)
    def save():
        transaction.on_commit(hook)

    assert race(save.acall, overtaker.step) == [[1, 0], [1, 0]]


def test_an_atomic_step_does_not_overtake_a_step_whose_commit_is_confirmed_late(monkeypatch):
    committed = threading.Event()
    confirm = Batch.confirm

    def confirm_late(batch):
        if any(getattr(receipt.write, "name", None) == "early" for receipt in batch.answers):
            committed.set()
            until(StepOutput.objects.filter(name="save").exists)
            time.sleep(HEAD_START)
        confirm(batch)

    monkeypatch.setattr(Batch, "confirm", confirm_late)

    @step(name="early")
    async def early():
        pass

    @step(name="save", atomic=True)
    def save():
        committed.wait(LONGEST)

    assert race(early, save.acall) == [[0, 1], [0, 1]]


def test_an_unfinished_child_does_not_hold_back_the_results_of_later_steps():
    started = threading.Event()
    delivered = threading.Event()

    @workflow
    def slow_child():
        started.set()
        assert delivered.wait(LONGEST)

    @step
    async def wait_for_start():
        await asyncio.to_thread(started.wait, LONGEST)

    async def release_child():
        await wait_for_start()
        delivered.set()

    assert race(slow_child.acall, release_child) == [[1, 0], [1, 0]]
