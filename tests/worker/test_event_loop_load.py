"""A worker claims many async runs only while its event loop has time for them."""

from __future__ import annotations

import asyncio

import pytest
from django.core.management import call_command

from django_durable import workflow
from django_durable.models import Queue
from django_durable.worker.pool import admission
from django_durable.worker.pool.admission import FEWEST_RUNS, LOAD_SAMPLE, RUNS_PER_IDLE_SAMPLE, LoopLoad
from tests.worker.test_poller import Watch


class Loop:
    """An event loop with FEWEST_RUNS runs, and its clocks, which move only when the test says so."""

    def __init__(self):
        self.now = self.cpu = 0.0
        self.timers = []
        self.runs = [None] * FEWEST_RUNS
        self.wakes = []

    def monotonic(self):
        return self.now

    def thread_time(self):
        return self.cpu

    def get_running_loop(self):
        return self

    def call_later(self, seconds, *call):
        self.timers.append(call)

    def passes(self, *, cpu=0.0, lag=0.0):
        self.now += LOAD_SAMPLE + lag
        self.cpu += cpu
        function, *arguments = self.timers.pop()
        function(*arguments)


@pytest.fixture
def loop(monkeypatch):
    loop = Loop()
    monkeypatch.setattr(admission, "time", loop)
    monkeypatch.setattr(admission, "asyncio", loop)
    loop.load = LoopLoad(loop.runs.__len__, lambda: loop.wakes.append(loop.load.capacity))
    loop.load.watch()
    return loop


def test_an_idle_loop_takes_more_and_stops_measuring(loop):
    assert loop.load.capacity == 0
    loop.passes()
    assert (loop.wakes, loop.timers) == ([RUNS_PER_IDLE_SAMPLE], [])


@pytest.mark.parametrize("busy", [{"cpu": LOAD_SAMPLE}, {"lag": 1.0}])
def test_a_loop_that_computes_or_lags_only_replaces_runs_that_ended(loop, busy):
    loop.passes(**busy)
    assert (loop.load.capacity, loop.wakes) == (0, [])
    del loop.runs[:3]
    assert loop.load.capacity == 3


def test_a_loop_that_was_busy_for_long_takes_more_after_a_short_rest(loop):
    for _ in range(1000):
        loop.passes(cpu=LOAD_SAMPLE)
    began = loop.now
    while not loop.wakes:
        loop.passes()
    assert loop.now - began == pytest.approx(1.4, abs=0.1)
    assert loop.wakes == [1]  # it is still nearly busy


@pytest.mark.django_db(transaction=True)
def test_runs_that_only_wait_all_run_at_once_however_many_they_are():
    count = FEWEST_RUNS + 2 * RUNS_PER_IDLE_SAMPLE
    all_are_here = asyncio.Barrier(count)

    @workflow
    async def meets():
        async with asyncio.timeout(120):
            return await all_are_here.wait()

    Queue.objects.get_or_create(name="default")
    runs = meets.enqueue_many([((), {})] * count)
    call_command("run_queues", "--burst", verbosity=0)
    assert sorted(run.result(timeout=1) for run in runs) == list(range(count))


@pytest.mark.django_db
def test_a_full_loop_holds_back_only_queues_without_sync_runs(monkeypatch):
    @workflow
    async def waits(): ...

    monkeypatch.setattr(LoopLoad, "capacity", 0)
    Queue.objects.set("sync")
    watch = Watch(slots=5)
    waits.enqueue()
    watch.tick()
    assert watch.taken == ["default"]
    assert (watch.pool.capacity("default"), watch.pool.capacity("sync")) == (0, 5)


def test_a_busy_loop_takes_larger_batches_only_while_its_runs_are_short(loop):
    for ended, room in ((100, admission.LARGEST_BATCH), (0, 0)):
        for _ in range(20):
            loop.load.ended += ended
            if loop.timers:
                loop.passes(cpu=LOAD_SAMPLE)
            else:
                loop.now += LOAD_SAMPLE
                loop.load.watch()
        assert loop.load.capacity == room
