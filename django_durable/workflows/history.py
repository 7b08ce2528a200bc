"""Reads what a run has recorded, and which messages wait for it."""

from __future__ import annotations

from functools import partial

from django_durable.database import statements
from django_durable.database.outages import through_outages
from django_durable.runs.step_record import Recorded

LARGE = 100_000  # bytes; larger results are loaded on demand


def read_history(workflow_id: str, using: str) -> dict[int, Recorded]:
    """Return all checkpoints of a run, by step number."""
    rows = statements.fetch("select_steps", {"id": workflow_id, "large": LARGE}, using)

    def later(step: int) -> Recorded:
        return through_outages(lambda: read_step(workflow_id, step, using), using)

    return {
        step: Recorded._make([step, *rest, partial(later, step) if is_large else None])
        for step, *rest, is_large in rows
    }


def read_topics(workflow_id: str, using: str) -> frozenset[str]:
    """Return the topics of the messages that the run has not received yet."""
    rows = statements.fetch("select_topics_of_messages", {"id": workflow_id}, using)
    return frozenset(topic for (topic,) in rows)


def has_step(workflow_id: str, number: int, using: str) -> bool:
    return bool(statements.fetch("select_step", {"id": workflow_id, "step": number}, using))


def read_step(workflow_id: str, number: int, using: str) -> Recorded:
    """Return one checkpoint, which must exist."""
    (row,) = statements.fetch("select_step", {"id": workflow_id, "step": number}, using)
    return Recorded(*row)
