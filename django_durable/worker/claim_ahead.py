"""Decides how many runs a fast worker claims beyond its free slots, and releases them if it slows down."""

from __future__ import annotations

import math

from django_durable.worker.slots import Slots
from django_durable.worker.throughput import Throughput

BATCH = 0.06  # seconds of work that one claim takes ahead
LARGEST_BATCH = 400
BATCHES_AHEAD = 3  # one runs while the next is claimed, and their sizes vary
STALLED = 0.1  # seconds without a finished run, after which runs claimed ahead are released
LONGEST_AHEAD = 0.5  # and seconds after the last such claim, in case the runs have only become slow


class ClaimAhead:
    """Follows the worker's throughput. Times are monotonic."""

    def __init__(self, slots: Slots) -> None:
        self.slots = slots
        self.throughput = Throughput()
        self.claimed_at = math.inf  # when runs were claimed ahead, if any may be left of them

    @property
    def count(self) -> int:
        """How many runs the next claim takes ahead."""
        if self.slots.most != math.inf:
            return 0
        batch = min(int(self.throughput.per_second * BATCH), LARGEST_BATCH)
        return batch if self.slots.unstarted <= (BATCHES_AHEAD - 1) * batch else 0

    def release_stalled(self, now: float) -> float:
        """Release runs claimed ahead if the slots have slowed. Returns the seconds to the next check."""
        if self.claimed_at == math.inf or not self.slots.unstarted:
            self.claimed_at = math.inf
            return math.inf
        stalled_at = max(self.throughput.last_end, self.claimed_at) + STALLED
        left = min(stalled_at, self.claimed_at + LONGEST_AHEAD) - now
        if left <= 0:
            self.claimed_at = math.inf  # or the next claim's runs would be released before they can begin
            self.slots.release_unstarted()
        return max(left, 0.0)
