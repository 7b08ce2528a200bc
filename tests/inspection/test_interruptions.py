"""Ctrl-C and a test's time limit interrupt a dry run, but the workflow's own errors don't."""

import asyncio
import signal
import threading
import time
from contextlib import suppress

import pytest
from asgiref.sync import sync_to_async

from django_durable import Status, asleep, control
from tests.support.replays import deploy, first, recorded
from tests.support.waiting import GLANCE, LONGEST, until

pytestmark = pytest.mark.django_db
interrupted = threading.Event()
released = threading.Event()


class Abort(BaseException):
    pass


@pytest.fixture(autouse=True)
def _as_in_a_terminal():
    def interrupt_once(*_):
        if not interrupted.is_set():
            interrupted.set()
            raise KeyboardInterrupt

    interrupted.clear()
    released.clear()
    threads = set(threading.enumerate())
    before = signal.signal(signal.SIGINT, interrupt_once)
    yield
    released.set()
    until(lambda: set(threading.enumerate()) <= threads)
    assert signal.signal(signal.SIGINT, before) is interrupt_once


def press_ctrl_c():
    while not interrupted.is_set():  # Python misses a signal that arrives just before it waits for a lock.
        signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
        time.sleep(GLANCE)


def blocks():
    press_ctrl_c()
    released.wait(LONGEST)


def catches_everything():
    with suppress(BaseException):
        blocks()


def cleans_up_with_a_step():
    try:
        blocks()
    finally:
        first()


async def awaits():
    press_ctrl_c()
    await asyncio.sleep(LONGEST)


async def awaits_the_calling_thread():
    await asyncio.gather(sync_to_async(blocks)(), asyncio.sleep(LONGEST), return_exceptions=True)


async def cleans_up_with_a_wait():
    try:
        await awaits()
    finally:
        await asleep(1)


async def blocks_the_loop():
    blocks()


@pytest.mark.parametrize(
    "function",
    [
        blocks,
        catches_everything,
        cleans_up_with_a_step,
        awaits,
        awaits_the_calling_thread,
        cleans_up_with_a_wait,
        pytest.param(blocks_the_loop, marks=pytest.mark.slow),
    ],
)
def test_ctrl_c_interrupts_a_dry_run(function):
    run = recorded(lambda: None)
    deploy(function)
    began = time.monotonic()
    with pytest.raises(KeyboardInterrupt):
        control.replay(run)
    assert time.monotonic() - began < LONGEST
    assert run.status == Status.SUCCESS


def test_the_time_limit_of_a_test_interrupts_a_dry_run():
    run = recorded(lambda: None)
    deploy(lambda: signal.raise_signal(signal.SIGALRM))
    before = signal.signal(signal.SIGALRM, lambda *_: pytest.fail("Timeout"))
    try:
        with pytest.raises(pytest.fail.Exception, match="Timeout"):
            control.replay(run)
    finally:
        signal.signal(signal.SIGALRM, before)


@pytest.mark.parametrize("error", [SystemExit, KeyboardInterrupt, asyncio.CancelledError, Abort])
@pytest.mark.parametrize("is_async", [False, True], ids=["sync", "async"])
def test_an_error_that_the_workflow_raises_is_replayed(error, is_async):
    def fail():
        raise error

    async def afail():
        raise error

    run = recorded(afail if is_async else fail)
    assert run.status == Status.ERROR
    assert control.replay(run).fits
