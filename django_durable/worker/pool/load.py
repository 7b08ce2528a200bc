"""Measures a worker's throughput and the load of its event loop.

Adding tasks to a busy loop doesn't make it faster. The extra runs only use memory and slow down the others,
when another worker might have had time for them.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable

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


class Throughput:
    """Measures runs finished per second. It uses the lower of the last two samples, to ignore outliers."""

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
        self._throughput.note(self.ended, time.monotonic())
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
