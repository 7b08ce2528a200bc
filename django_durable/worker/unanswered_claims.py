"""Finds runs that this worker owns but is not executing. Nobody else recovers them while its lease holds.

That happens when the response to a claim is lost, when a failover loses the outcome of a run, and when a
claim is revoked because a failover lost some of its records.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence
from uuid import UUID

from django_durable.claimed_run import Run
from django_durable.database import statements
from django_durable.database.bulk_rows import text_array, uuid_array
from django_durable.worker.background_loop import Job
from django_durable.worker.poller import Poller

SOON = 1.0  # the fewest seconds between two searches
FOUND = "Continuing %d runs whose claim was not answered or whose latest commits were lost"

logger = logging.getLogger("django_durable.worker")


class AdoptStrayRuns(Job):
    """Searches once per lease, because a pooler can hide a failover, and sooner if there is a reason to.

    It must share a thread with the poller, or it would take the runs of a claim that is in progress.
    """

    name = "stray runs"

    def __init__(self, poller: Poller, using: str, lease: float, wake: Callable[[], None]) -> None:
        self.poller = poller
        self.using = using
        self.lease = lease
        self.wake = wake
        self._pause = lease
        self._searched_at = time.monotonic()

    def search_soon(self) -> None:
        """Search now, and again at growing intervals, as an unanswered commit may still be in progress."""
        self._pause = SOON / 2
        self.wake()

    def tick(self) -> float:
        executor, now = self.poller.executor, time.monotonic()
        if executor is None or now < self._searched_at + SOON:
            return max(self._pause, SOON)
        self._searched_at = now
        if runs := adopt_stray_runs(executor, self.poller.slots.owned, self.using):
            logger.warning(FOUND, len(runs), extra={"event": "strays_found", "runs": len(runs)})
            self.poller.dispatch(runs)
        self._pause = min(self._pause * 2, self.lease)
        return self._pause


def adopt_stray_runs(executor: UUID, known: Sequence[Run], using: str) -> list[Run]:
    """Claim the executor's runs that are not in `known` again, and return them."""
    params = {
        "executor": executor,
        "ids": text_array(run.id for run in known),
        "tokens": uuid_array(run.token for run in known),
    }
    return [Run(*row) for row in statements.fetch("update_adopted", params, using)]
