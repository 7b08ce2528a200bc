"""Keeps shutdowns and outages from counting as crashes of a run that is close to quarantine.

To the worker that recovers a run, every expired lease looks like a crash. Only this worker knows that it had
been told to stop before it was killed, or that it lost its lease because it couldn't reach the database.
"""

import math
from collections.abc import Sequence
from uuid import UUID

from django_durable.core.crashes import ALONE_AFTER
from django_durable.core.run import Run
from django_durable.worker.maintenance.quarantine import exempt_crash
from django_durable.worker.services.base import Service

RETRY_DELAY = 0.2  # seconds until the next try, if the run is locked


class CrashExemptions(Service):
    """Tells recovery not to blame a run for the loss of this worker. It must share the poller's thread."""

    name = "excuses"

    def __init__(self, using: str) -> None:
        self.using = using
        # For each id that this worker has had, the last run that it executed as its only suspect.
        self._singled_out: dict[UUID, str] = {}
        self._exempt: set[UUID] = set()

    def record_started(self, runs: Sequence[Run]) -> None:
        for run in runs:
            if run.crashes >= ALONE_AFTER and run.executor is not None:
                self._singled_out[run.executor] = run.id
                self.wake()  # The worker may have been told to stop during the claim.

    def exempt_loss(self, executor: UUID) -> None:
        """Report that this worker is stopping, or has lost its lease in an outage. Any thread may call it."""
        self._exempt.add(executor)
        self.wake()

    def tick(self) -> float:
        for executor in self._exempt.copy() & self._singled_out.keys():
            is_recorded = exempt_crash(self._singled_out[executor], executor, self.using)
            if not is_recorded:
                return RETRY_DELAY
            del self._singled_out[executor]
        return math.inf
