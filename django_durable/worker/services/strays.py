"""Resumes stray runs: those that the database assigns to this worker, although it isn't executing them.

Strays arise when the response to a claim is lost, or when a database failover loses a run's latest writes.
"""

import logging
import time
from collections.abc import Callable
from dataclasses import dataclass
from uuid import UUID

from django_durable.core.run import Run
from django_durable.models import WorkflowStatus
from django_durable.worker.pool.slots import Slots
from django_durable.worker.services.base import Service
from django_durable.worker.services.writer import ResultWriter

RECHECK_DELAY = 1.0  # minimum seconds between two searches for stray runs
FOUND = "Continuing %d runs whose claim was not answered or whose latest commits were lost"

logger = logging.getLogger("django_durable.worker")


@dataclass(eq=False)
class AdoptStrayRuns(Service):
    """A service that resumes runs which this worker owns in the database but isn't executing.

    It must share the poller's thread, or it could find runs that the poller is about to start.
    """

    name = "stray runs"

    slots: Slots
    writer: ResultWriter
    lease: float
    get_executor: Callable[[], UUID | None]
    start: Callable[[list[Run]], None]

    def __post_init__(self) -> None:
        self._pause = self.lease
        self._searched_at = time.monotonic()

    def search_soon(self) -> None:
        """Schedule a search for runs that the database assigns to this worker but that it isn't executing.

        The search is repeated at growing intervals, because a claim whose response was lost may still be
        committing.
        """
        self._pause = RECHECK_DELAY / 2
        self.wake()

    def tick(self) -> float:
        executor = self.get_executor()
        now = time.monotonic()
        if executor is None or now < self._searched_at + RECHECK_DELAY:
            return max(self._pause, RECHECK_DELAY)
        self._searched_at = now
        known = self.slots.owned
        self.writer.write()  # Finish pending releases first, or their runs would look like strays.
        runs: list[Run] = WorkflowStatus.objects.db_manager(self.writer.using).adopt(executor, known)
        if runs:
            logger.warning(FOUND, len(runs), extra={"event": "strays_found", "runs": len(runs)})
            self.writer.note_interruptions(runs)
            self.start([run._replace(was_interrupted=True) for run in runs])
        # Keep searching once per lease period, because a failover behind a pooler can go unnoticed.
        self._pause = min(self._pause * 2, self.lease)
        return self._pause
