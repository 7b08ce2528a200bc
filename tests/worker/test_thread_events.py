"""How threads wake each other, and wait for a checkpoint that is not written yet."""

import os
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest

from django_durable.exceptions import Superseded
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writes import Receipt
from django_durable.worker.signals import Wakeup

PATIENCE = 10


@pytest.fixture
def threads():
    with ThreadPoolExecutor(8) as pool:
        yield pool


def in_flight() -> Receipt:
    checkpoint = Checkpoint("w", uuid4(), 1, "step", "1", None, "json")
    return Receipt(checkpoint)


def asleep(receipt: Receipt, count: int) -> None:
    while len(receipt._callbacks) < count:
        pass


def test_waiting_for_a_checkpoint_blocks_until_it_is_written(threads):
    receipt = in_flight()
    waits = threads.submit(receipt.wait)
    asleep(receipt, 1)
    assert not waits.done()
    receipt.finish(True)
    waits.result(PATIENCE)


def test_waiting_for_a_checkpoint_does_not_block_if_it_is_already_written(threads):
    receipt = in_flight()
    receipt.finish(True)
    threads.submit(receipt.wait).result(PATIENCE)


def test_all_threads_waiting_for_the_same_checkpoint_are_woken(threads):
    receipt = in_flight()
    waits = [threads.submit(receipt.wait) for _ in range(8)]
    asleep(receipt, 8)
    receipt.finish(error=Superseded(receipt.fence))
    for each in waits:
        with pytest.raises(Superseded):
            each.result(PATIENCE)


def test_a_write_error_is_raised_in_the_thread_waiting_for_that_write(threads):
    receipt = in_flight()
    waits = threads.submit(receipt.wait)
    asleep(receipt, 1)
    receipt.finish(error=ValueError("too long"))
    with pytest.raises(ValueError, match="too long"):
        waits.result(PATIENCE)


class TestWakeup:
    def test_a_wakeup_set_in_advance_ends_only_the_next_wait(self):
        wakeup = Wakeup()
        wakeup.set()
        wakeup.set()
        assert wakeup.wait(PATIENCE)
        assert not wakeup.wait(0)

    def test_a_wakeup_from_another_thread_ends_a_wait(self):
        wakeup = Wakeup()
        threading.Timer(0.01, wakeup.set).start()
        assert wakeup.wait()

    def test_a_wakeup_from_a_signal_handler_ends_a_wait(self):
        wakeup = Wakeup()
        former = signal.signal(signal.SIGUSR1, lambda *_: wakeup.set())
        try:
            threading.Timer(0.01, os.kill, (os.getpid(), signal.SIGUSR1)).start()
            assert wakeup.wait(PATIENCE)
        finally:
            signal.signal(signal.SIGUSR1, former)
