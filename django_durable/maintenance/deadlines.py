"""Cancels runs that passed their deadline, or expired before they started."""

from __future__ import annotations

from dataclasses import dataclass

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.exceptions import WorkflowCancelled
from django_durable.models.transition_signal import announce, skipping_refused_runs
from django_durable.payloads import recorded_exceptions
from django_durable.runs.suspend_and_wake import wake_waiters
from django_durable.runs.task_runs import send_finished

BATCH = 500


@dataclass(frozen=True, slots=True)
class OverdueRuns:
    """The ids of the runs that one pass cancelled; after a full batch, more may be left."""

    timed_out: tuple[str, ...]
    expired: tuple[str, ...]

    @property
    def total(self) -> int:
        return len(self.timed_out) + len(self.expired)


def cancel_overdue(using: str, batch: int = BATCH) -> OverdueRuns:
    """Cancel one batch of timed-out runs and one of expired runs, the longest overdue first."""
    timed_out = _cancel("time_out", "update_past_deadline", "deadline", using, batch)
    if timed_out:
        give_notice(using)  # A waiting run may have held a slot of a limit.
    return OverdueRuns(timed_out, _cancel("expire", "update_expired", "expired", using, batch))


def _cancel(verb: str, statement: str, reason: str, using: str, batch: int) -> tuple[str, ...]:
    params = {"batch": batch, "error": recorded_exceptions.describe(WorkflowCancelled("", reason))}

    def cancel(refused: list[str]) -> tuple[str, ...]:
        rows = statements.fetch(statement, params | {"refused": refused}, using)
        cancelled = tuple(workflow_id for (workflow_id,) in rows)
        wake_waiters(cancelled, using)
        announce(verb, cancelled, using)
        return cancelled

    cancelled = skipping_refused_runs(cancel, using)
    send_finished(cancelled, using)
    return cancelled
