"""Moves delayed runs and woken runs into their queue when their time has come."""

from __future__ import annotations

from collections import Counter

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.models.transition_signal import announce, skipping_refused_runs

BATCH = 500


def enqueue_delayed(using: str, batch: int = BATCH) -> Counter[str]:
    """Queue the delayed runs that are due, at most `batch` in all; returns how many joined each queue."""
    return _enqueue("promote", "update_delayed_now_due", using, batch)


def enqueue_woken(using: str, batch: int = BATCH) -> Counter[str]:
    """Queue the woken runs that gave up their place, at most `batch` for each queue; returns how many."""
    return _enqueue("wake", "update_woken_now_due", using, batch)


def _enqueue(verb: str, statement: str, using: str, batch: int) -> Counter[str]:
    """Move one batch, the earliest first. All workers can do so at once, as only one gets each row."""

    def move(refused: list[str]) -> list[tuple[str, str]]:
        rows = statements.fetch(statement, {"batch": batch, "refused": refused}, using)
        announce(verb, [workflow_id for workflow_id, _ in rows], using)
        if rows:
            give_notice(using)
        return rows

    return Counter(queue for _, queue in skipping_refused_runs(move, using))
