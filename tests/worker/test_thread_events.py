"""Waiting for a checkpoint in flight, whichever way threads are woken."""

from __future__ import annotations

import os
import signal
import threading
import weakref
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest

from django_durable.exceptions import Superseded
from django_durable.runs.step_record import Checkpoint
from django_durable.worker import thread_events
from django_durable.worker.thread_events import FileWakeup, Wakeup, wakeup_of_this_thread
from django_durable.worker.unwritten_results import UnwrittenCheckpoint

PATIENCE = 10


@pytest.fixture(params=[[0], [0, 1]], ids=["one core", "two cores"])
def cores(request, monkeypatch):
    monkeypatch.setattr(thread_events, "cores", lambda: request.param)
    return request.param


@pytest.fixture
def threads(cores):
    with ThreadPoolExecutor(8) as pool:
        yield pool


def in_flight() -> UnwrittenCheckpoint:
    checkpoint = Checkpoint("w", uuid4(), 1, "step", "1", None, "json")
    return UnwrittenCheckpoint(checkpoint, os.getpid())


def asleep(receipt: UnwrittenCheckpoint, count: int) -> None:
    while len(receipt._then) < count:
        pass


def test_a_thread_uses_a_file_wakeup_only_if_it_is_pinned_to_one_core(threads, cores):
    kind = FileWakeup if len(cores) == 1 else Wakeup
    assert isinstance(threads.submit(wakeup_of_this_thread).result(PATIENCE), kind)


def test_a_thread_sleeps_until_the_answer(threads):
    receipt = in_flight()
    waits = threads.submit(receipt.wait)
    asleep(receipt, 1)
    assert not waits.done()
    receipt.answer(True)
    waits.result(PATIENCE)


def test_an_answer_that_came_before_is_not_waited_for(threads):
    receipt = in_flight()
    receipt.answer(True)
    threads.submit(receipt.wait).result(PATIENCE)


def test_all_threads_that_wait_for_one_receipt_are_woken(threads):
    receipt = in_flight()
    waits = [threads.submit(receipt.wait) for _ in range(8)]
    asleep(receipt, 8)
    receipt.answer(False)
    for each in waits:
        with pytest.raises(Superseded):
            each.result(PATIENCE)


def test_a_stale_wakeup_does_not_end_a_later_wait(threads):
    def both() -> None:
        wakeup_of_this_thread().set()  # as where the answer came between the look and the sleep
        second.wait()

    second = in_flight()
    waits = threads.submit(both)
    asleep(second, 1)
    with pytest.raises(TimeoutError):
        waits.result(0.05)
    second.refuse(ValueError("too long"))
    with pytest.raises(ValueError, match="too long"):
        waits.result(PATIENCE)


def test_a_wakeup_is_freed_when_its_thread_ends(threads, cores):
    wakeup = threads.submit(lambda: weakref.ref(wakeup_of_this_thread())).result(PATIENCE)
    assert wakeup() is not None
    threads.shutdown()
    assert wakeup() is None


def test_a_deleted_file_wakeup_closes_its_file():
    wakeup = FileWakeup()
    file = wakeup._file
    del wakeup
    with pytest.raises(OSError, match="Bad file descriptor"):
        os.fstat(file)


SECONDS = 30


class TestWakeup:
    def test_a_set_before_the_wait_ends_only_the_next_wait(self):
        wakeup = Wakeup()
        wakeup.set()
        wakeup.set()
        assert wakeup.wait(SECONDS)
        assert not wakeup.wait(0)

    def test_a_set_from_another_thread_ends_a_wait(self):
        wakeup = Wakeup()
        threading.Timer(0.01, wakeup.set).start()
        assert wakeup.wait()

    def test_a_set_from_a_signal_handler_ends_a_wait(self):
        wakeup = Wakeup()
        former = signal.signal(signal.SIGUSR1, lambda *_: wakeup.set())
        try:
            threading.Timer(0.01, os.kill, (os.getpid(), signal.SIGUSR1)).start()
            assert wakeup.wait(SECONDS)
        finally:
            signal.signal(signal.SIGUSR1, former)
