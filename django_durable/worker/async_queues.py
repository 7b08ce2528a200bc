"""Tracks which queues have async runs and which have sync runs, as each kind has its own slots."""

from __future__ import annotations

import time
from collections.abc import Collection

from django_durable.exceptions import UnknownWorkflow
from django_durable.registry import workflows

CACHE_SECONDS = 60.0  # seconds for which a queue is expected to have more runs of the same kind
BOTH = (True, False)


class AsyncQueues:
    """The kinds of runs seen in each queue; True means async. An unknown queue may have both."""

    def __init__(self) -> None:
        self._seen: dict[str, dict[bool, float]] = {}

    def note(self, queue: str, is_async: bool) -> None:
        """Note that a run of this kind was claimed from the queue."""
        self._seen.setdefault(queue, {})[is_async] = time.monotonic()

    def of(self, queue: str) -> Collection[bool]:
        seen = self._seen.get(queue)
        if seen is None:
            return BOTH
        if len(seen) > 1:
            latest = max(seen.values())
            for kind in [kind for kind, instant in seen.items() if latest - instant > CACHE_SECONDS]:
                del seen[kind]
        return tuple(seen)


def is_async(workflow: str) -> bool:
    try:
        return workflows.get(workflow).is_async
    except UnknownWorkflow:
        return False  # the run will only be deferred
