"""Reserves capacity of a shared limit for runs of higher priority in other queues."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping

LONGEST_RESERVATION = 0.5  # seconds; after that, assume that the other queue has no worker with a free slot
BACKOFF_IF_UNUSED = 10.0  # seconds of back-off before reserving again after a reservation went unused


class UrgentElsewhere:
    """Tracks, for one claimer, since when runs of other queues have waited for each limit key."""

    def __init__(self) -> None:
        self._since: dict[str, float] = {}
        self.has_reserved = False  # whether the last call of `reserved` reserved anything

    def reserved(self, keys: Iterable[str], urgent: Mapping[str, int]) -> dict[str, int]:
        """Return how much capacity of each key to reserve; `urgent` counts the runs waiting elsewhere."""
        now = time.monotonic()
        for key in keys:
            if key not in urgent or now - self._since.get(key, now) > BACKOFF_IF_UNUSED:
                self._since.pop(key, None)
        left = {
            key: count
            for key, count in urgent.items()
            if now - self._since.setdefault(key, now) < LONGEST_RESERVATION
        }
        self.has_reserved = bool(left)
        return left
