"""Measures how many runs a worker finishes per second."""

from __future__ import annotations

import math

SAMPLE = 0.1  # the least seconds of a sample, as runs end in batches
ENOUGH = 100  # while the rate is unknown, a sample ends early after this many runs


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
        if is_enough or now - self._sampled_at >= SAMPLE:
            rate = (ended - self._sampled) / (now - self._sampled_at)
            self.per_second = min(self._last_rate, rate)
            self._last_rate, self._sampled, self._sampled_at = rate, ended, now
