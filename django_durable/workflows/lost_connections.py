"""Limits the retries of work that loses its connection while the database is up.

A real outage is waited out, however long it takes. But without a limit, a step that kills its own connection
or exceeds the server's idle timeout would be retried forever. Losses do not count while the worker's own
connections are being ended too, as when a pooler restarts.
"""

from __future__ import annotations

import logging
import math
import time

from django_durable.text import excerpt

MOST_LOSSES = 5
FIRST_PAUSE = 0.2  # seconds, doubled each time
LONGEST_PAUSE = 5.0
RETRYING = (
    "%s of workflow %s failed because its work on the database was interrupted (%s); retrying in %.1f s"
)

logger = logging.getLogger("django_durable.outages")


class LostConnections:
    """Counts the lost connections of one step or one body."""

    def __init__(self, what: str, workflow_id: str | None, using: str) -> None:
        self.what = what
        self.workflow_id = workflow_id
        self.using = using
        self.count = 0
        self._lost_at = math.inf

    def pause(self, error: BaseException) -> float | None:
        """Wait until the database is up. Returns the back-off in seconds, or None to stop retrying."""
        # imported late: workflows can be declared without the driver
        from django_durable.database.error_codes import ErrorKind, kind_of
        from django_durable.database.outages import await_database, was_disrupted_since

        was_away = await_database(self.using)
        if was_away:
            return 0.0
        self.count = 1 if was_disrupted_since(self._lost_at, self.using) else self.count + 1
        self._lost_at = time.monotonic()
        if self.count >= MOST_LOSSES and kind_of(error) is ErrorKind.CONNECTION_LOST:
            return None
        pause = min(FIRST_PAUSE * (1 << min(self.count - 1, 10)), LONGEST_PAUSE)
        logger.warning(RETRYING, self.what, self.workflow_id, excerpt(f"{error}".strip(), 200), pause)
        return pause

    def allow_again(self, error: BaseException) -> bool:
        """Wait for the database and sleep through the back-off. Returns whether to retry."""
        pause = self.pause(error)
        time.sleep(pause or 0)
        return pause is not None
