"""Limits the runs that a worker takes on, even if it has free slots.

Adding tasks to a busy event loop doesn't make it faster. The extra runs only use memory and slow down the
others, when another worker might have had time for them. `LoopLoad` therefore holds back async runs.

A crash takes down all the runs of a worker, and recovery returns them to their old positions. Left alone,
they would be claimed together and crash together until all of them were parked. A worker therefore executes
only a few of these *suspects* at a time, and fewer after each crash. A suspect on its last attempt runs
without any other suspect.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable

from django_durable.conf import settings
from django_durable.core.run import Deferred, Run
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Ending

THROUGHPUT_SAMPLE = 0.1  # minimum seconds per sample, because runs end in batches
ENOUGH = 100  # While the rate is unknown, a sample ends early after this many runs.

FEWEST_RUNS = 100  # runs that a loop accepts no matter how busy it is
# The extra runs that a loop accepts after a sample shows it idle. A busier loop accepts fewer.
RUNS_PER_IDLE_SAMPLE = 150
BUSY = 0.75  # A loop is busy if it works for this fraction of the time.
# In addition to FEWEST_RUNS, a loop accepts as many runs as it finishes in this many seconds, because short
# runs need large batches.
BRIEF = 0.25
LARGEST_BATCH = 300
LOAD_SAMPLE = 0.02  # seconds
# The seconds over which a sample's weight decays. Runs that start together also wait together, often for
# seconds, so a short idle period doesn't mean that the loop has spare capacity.
MEMORY = 5.0

SUSPECT_AFTER = 2  # crashes; a single one is more likely a deploy or a failed host
ALONE_AFTER = 6
SHRINK = 4  # Each crash divides the size of a suspect's group by this factor.
PATIENCE = 30.0  # seconds for which a full group of suspects may hold up other work


class Throughput:
    """Measures runs finished per second. It uses the lower of the last two samples, to ignore outliers."""

    def __init__(self) -> None:
        self.per_second = 0.0
        self.last_end = self._sampled_at = -math.inf
        self._last_rate = 0.0
        self._ended = self._sampled = 0

    def record(self, ended: int, now: float) -> None:
        """Record that `ended` runs have finished in total."""
        if ended > self._ended:
            self._ended = ended
            self.last_end = now
        is_enough = not self.per_second and ended - self._sampled >= ENOUGH and now > self._sampled_at
        if is_enough or now - self._sampled_at >= THROUGHPUT_SAMPLE:
            rate = (ended - self._sampled) / (now - self._sampled_at)
            self.per_second = min(self._last_rate, rate)
            self._last_rate, self._sampled, self._sampled_at = rate, ended, now


class LoopLoad:
    """Limits how many runs a loop has, and calls `on_capacity` when it can take more."""

    def __init__(self, count_runs: Callable[[], int], on_capacity: Callable[[], None]) -> None:
        self._count_runs = count_runs
        self._on_capacity = on_capacity
        self.ended = 0  # how many bodies have ended on the loop
        self._throughput = Throughput()
        self._allowed = 0
        self._worked = self._passed = 0.0  # seconds, with older samples weighted less
        self._sampled_at = time.monotonic()
        self._is_sampling = False

    @property
    def capacity(self) -> int:
        count = self._count_runs()
        least = FEWEST_RUNS + int(self._throughput.per_second * BRIEF)
        return max(min(least - count, LARGEST_BATCH), min(self._allowed - count, RUNS_PER_IDLE_SAMPLE), 0)

    def watch(self) -> None:
        """Sample the load for as long as capacity is low. Call this on the loop after starting runs."""
        self._throughput.record(self.ended, time.monotonic())
        if not self._is_sampling and self.capacity < RUNS_PER_IDLE_SAMPLE // 3:
            self._is_sampling = True
            asyncio.get_running_loop().call_later(
                LOAD_SAMPLE, self._sample, time.monotonic(), time.thread_time()
            )

    def _sample(self, began: float, cpu_before: float) -> None:
        now = time.monotonic()
        lag = now - began - LOAD_SAMPLE  # A loop that is waiting for a CPU core counts as busy too.
        weight = math.exp((self._sampled_at - now) / MEMORY)
        self._worked = self._worked * weight + max(time.thread_time() - cpu_before, lag)
        self._passed = self._passed * weight + now - began
        self._sampled_at, self._is_sampling = now, False
        spare = 1 - self._worked / (BUSY * self._passed)
        self._allowed = self._count_runs() + math.ceil(RUNS_PER_IDLE_SAMPLE * spare) if spare > 0 else 0
        if self.capacity:
            self._on_capacity()
        self.watch()


class Suspects:
    """Decides which claimed runs may start. Use it only on the thread that claims.

    While the group of running suspects is full, the worker stops claiming: a crash would count against
    every run that it had claimed at that moment, started or not.
    """

    def __init__(
        self,
        writer: Writer,
        running: Callable[[], list[Run]],
        *,
        flush: Callable[[], None],
        on_deferred: Callable[[], None],
    ) -> None:
        self.writer = writer
        self.flush = flush  # commits what has been submitted to the writer
        self.running = running
        self.on_deferred = on_deferred
        self._full_at = 0  # how many suspects were running when the group became full
        self._patient_until = -math.inf

    @property
    def allows_claims(self) -> bool:
        if not self._full_at or time.monotonic() >= self._patient_until:
            return True
        return sum(map(_is_suspect, self.running())) < self._full_at

    def admit(self, claimed: list[Run]) -> list[Run]:
        """Return the runs to start. Release the others first, so that a crash doesn't count against them."""
        if not any(map(_is_suspect, claimed)):
            return claimed
        sizes = [_group_size(run) for run in self.running() if _is_suspect(run)]
        count, limit = len(sizes), min(sizes, default=math.inf)
        admitted: list[Run] = []
        surplus: list[Run] = []
        for run in claimed:
            if not _is_suspect(run):
                admitted.append(run)
            elif count < min(limit, _group_size(run)):
                count, limit = count + 1, min(limit, _group_size(run))
                self._patient_until = time.monotonic() + PATIENCE
                admitted.append(run)
            else:
                surplus.append(run)
        self._full_at = count if surplus or count >= limit else 0
        if surplus:
            self._return_to_queues(surplus)
            self.flush()  # An admitted run may crash the worker before the next batch.
        return admitted

    def _return_to_queues(self, runs: list[Run]) -> None:
        """Return runs to their queues. If the group is slow, delay them so that other runs can pass."""
        if time.monotonic() < self._patient_until:
            return self.writer.release(runs)
        later = Deferred(PATIENCE, forgiven=1, keeps_position=True)
        for run in runs:
            self.writer.end(Ending(run.fence, later), lambda was_owned: self.on_deferred())


def _is_suspect(run: Run) -> bool:
    """Return whether the run has lost its worker repeatedly and will be executed rather than parked."""
    return run.crashes >= SUSPECT_AFTER and _count_attempts_left(run) >= 0


def _count_attempts_left(run: Run) -> int:
    return settings().max_recovery_attempts - run.crashes


def _group_size(run: Run) -> int:
    """Return how many suspects, including this one, may run at the same time as this run."""
    return int(SHRINK ** max(0, min(ALONE_AFTER - run.crashes, _count_attempts_left(run))))
