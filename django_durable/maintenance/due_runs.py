"""Moves delayed runs and woken runs into their queue when their time has come."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from typing import ClassVar

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.models.transition_signal import announce, skipping_refused_runs

BATCH = 500


@dataclass(frozen=True, slots=True)
class EnqueuedCounts:
    """How many runs joined each queue; a full batch may have left more."""

    queues: Counter[str] = field(default_factory=Counter)


class DueRuns:
    """Moves due runs into their queues; all workers can run it at once, as only one gets each row."""

    statement: ClassVar[str]
    verb: ClassVar[str]

    def __init__(self, using: str, batch: int = BATCH) -> None:
        self.using = using
        self.batch = batch

    def run_once(self) -> EnqueuedCounts:
        """Move one batch of due runs into their queues, the earliest first."""
        rows = skipping_refused_runs(self._join, self.using)
        return EnqueuedCounts(Counter(queue for _, queue in rows))

    def _join(self, refused: list[str]) -> list[tuple[str, str]]:
        rows = statements.fetch(self.statement, {"batch": self.batch, "refused": refused}, self.using)
        announce(self.verb, [workflow_id for workflow_id, _ in rows], self.using)
        if rows:
            give_notice(self.using)
        return rows


class DelayedRuns(DueRuns):
    """Queues the delayed runs that are due; the batch size applies to all queues together."""

    statement = "update_delayed_now_due"
    verb = "promote"


class WokenRuns(DueRuns):
    """Requeues woken runs that gave up their slot to wait; the batch size applies to each queue."""

    statement = "update_woken_now_due"
    verb = "wake"
