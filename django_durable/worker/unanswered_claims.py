"""Finds runs that this worker owns without knowing it, because the response to a claim was lost."""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Iterable
from uuid import UUID

from django_durable.claimed_run import Run
from django_durable.database import statements

logger = logging.getLogger("django_durable.worker")

SOON, LATEST = 1.0, 60.0  # back-off between checks, in seconds: the commit may still be in progress


class UnansweredClaims:
    """Finds the runs of lost claims. Use it only between claims, on the thread that claims."""

    def __init__(self, using: str) -> None:
        self.using = using
        self.due = math.inf  # monotonic; no check is due until a response is lost
        self._pause = SOON

    def note_lost_answer(self) -> None:
        self._pause = SOON
        self.due = time.monotonic() + SOON

    def find(self, executor: UUID, known: Iterable[Run]) -> list[Run]:
        """Return the executor's runs that are not in `known`, if a check is due."""
        if time.monotonic() < self.due:
            return []
        tokens = list({run.token for run in known})
        found = statements.fetch(
            "select_unanswered_claims", {"executor": executor, "known": tokens}, self.using
        )
        self._pause = min(self._pause * 2, LATEST)
        self.due = time.monotonic() + self._pause
        if found:
            extra = {"event": "strays_found", "runs": len(found)}
            logger.warning("continuing %d runs of a claim whose response was lost", len(found), extra=extra)
        return [Run(*row) for row in found]
