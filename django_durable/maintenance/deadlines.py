"""Cancels runs that passed their deadline, or expired before they started."""

from __future__ import annotations

from dataclasses import dataclass

from django_durable.database import statements
from django_durable.exceptions import WorkflowCancelled
from django_durable.models.transition_signal import announce, skipping_refused_runs
from django_durable.payloads import recorded_exceptions
from django_durable.runs.suspend_and_wake import wake_waiters

BATCH = 500
STATEMENTS = {"time_out": "update_past_deadline", "expire": "update_expired"}


@dataclass(frozen=True, slots=True)
class OverdueRuns:
    """The ids of the runs that one pass cancelled; after a full batch, more may be left."""

    timed_out: tuple[str, ...]
    expired: tuple[str, ...]

    @property
    def total(self) -> int:
        return len(self.timed_out) + len(self.expired)


class Deadlines:
    """Cancels overdue runs; a running workflow notices this at its next durable call."""

    def __init__(self, using: str, batch: int = BATCH) -> None:
        self.using = using
        self.batch = batch

    def run_once(self) -> OverdueRuns:
        """Cancel one batch of timed-out runs and one of expired runs, the longest overdue first."""
        return OverdueRuns(self._cancel("time_out", "deadline"), self._cancel("expire", "expired"))

    def _cancel(self, verb: str, reason: str) -> tuple[str, ...]:
        params = {"batch": self.batch, "error": recorded_exceptions.describe(WorkflowCancelled("", reason))}

        def cancel(refused: list[str]) -> tuple[str, ...]:
            rows = statements.fetch(STATEMENTS[verb], params | {"refused": refused}, self.using)
            cancelled = tuple(workflow_id for (workflow_id,) in rows)
            wake_waiters(cancelled, self.using)
            announce(verb, cancelled, self.using)
            return cancelled

        return skipping_refused_runs(cancel, self.using)
