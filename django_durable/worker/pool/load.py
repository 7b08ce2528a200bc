"""Measures a worker's throughput and the load of its event loop.

A busy loop gets no faster with more tasks. They only take memory, slow down the others, and are kept from
workers that have time for them.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable, Sized

THROUGHPUT_SAMPLE = 0.1  # the least seconds of a sample, as runs end in batches
ENOUGH = 100  # while the rate is unknown, a sample ends early after this many runs

FEWEST_RUNS = 100  # runs that a loop takes however busy it is
RUNS_PER_IDLE_SAMPLE = 150  # further runs after a sample of an idle loop; the busier it is, the fewer
BUSY = 0.75  # the part of its time that a busy loop works
BRIEF = 0.25  # it also takes as many as end in so many seconds, because short runs need large batches
LARGEST_BATCH = 300
LOAD_SAMPLE = 0.02  # seconds
MEMORY = 5.0  # seconds that a sample counts: runs that began together also wait together, for seconds


class Throughput:
    """The rate is the lower of the last two samples, because one may be an outlier."""

    def __init__(self) -> None:
        self.per_second = 0.0
        self.last_end = self._sampled_at = -math.inf
        self._last_rate = 0.0
        self._ended = self._sampled = 0

    def note(self, ended: int, now: float) -> None:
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
    """Limits how many `runs` a loop has, and calls `on_capacity` when it can take more."""

    def __init__(self, runs: Sized, on_capacity: Callable[[], None]) -> None:
        self._runs = runs
        self._on_capacity = on_capacity
        self.ended = 0  # how many bodies have ended on the loop
        self._throughput = Throughput()
        self._allowed = 0
        self._worked = self._passed = 0.0  # seconds, in which older samples count less
        self._sampled_at = time.monotonic()
        self._is_sampling = False

    @property
    def capacity(self) -> int:
        count = len(self._runs)
        least = FEWEST_RUNS + int(self._throughput.per_second * BRIEF)
        return max(min(least - count, LARGEST_BATCH), min(self._allowed - count, RUNS_PER_IDLE_SAMPLE), 0)

    def watch(self) -> None:
        """Take samples for as long as there is little capacity. Call it on the loop, when runs have begun."""
        self._throughput.note(self.ended, time.monotonic())
        if not self._is_sampling and self.capacity < RUNS_PER_IDLE_SAMPLE // 3:
            self._is_sampling = True
            asyncio.get_running_loop().call_later(
                LOAD_SAMPLE, self._sample, time.monotonic(), time.thread_time()
            )

    def _sample(self, began: float, cpu_before: float) -> None:
        now = time.monotonic()
        lag = now - began - LOAD_SAMPLE  # a loop that waits for a core is busy too
        weight = math.exp((self._sampled_at - now) / MEMORY)
        self._worked = self._worked * weight + max(time.thread_time() - cpu_before, lag)
        self._passed = self._passed * weight + now - began
        self._sampled_at, self._is_sampling = now, False
        spare = 1 - self._worked / (BUSY * self._passed)
        self._allowed = len(self._runs) + math.ceil(RUNS_PER_IDLE_SAMPLE * spare) if spare > 0 else 0
        if self.capacity:
            self._on_capacity()
        self.watch()
