"""Tracks contention between the claims of several workers, so that later claims wait for their peers."""

from __future__ import annotations

import time

WAITS_FOR = 1.0  # seconds after contention; then one claim tries again without waiting
PEER_TIMEOUT = 0.5  # seconds; a longer wait means that a peer hangs or the server is overloaded


class Contention:
    """Remembers the queues in which one claimer recently competed with other claims."""

    def __init__(self) -> None:
        self._waits_until: dict[str, float] = {}
        self._hurries_until: dict[str, float] = {}

    def waits(self, queue: str) -> bool:
        """Whether the next claim from this queue should wait for its peers."""
        now = time.monotonic()
        return self._hurries_until.get(queue, 0.0) <= now < self._waits_until.get(queue, 0.0)

    def met_peers(self, queue: str) -> None:
        """Note that a claim found rows or limits held by others."""
        self._waits_until[queue] = time.monotonic() + WAITS_FOR

    def wait_timed_out(self, queue: str) -> None:
        self._hurries_until[queue] = time.monotonic() + WAITS_FOR
