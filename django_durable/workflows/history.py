"""Reads what a run has recorded, and which messages wait for it."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from django_durable.database import statements
from django_durable.database.bulk_rows import text_array
from django_durable.database.outages import through_outages
from django_durable.runs.step_record import Recorded

LARGE = 100_000  # bytes; larger results are loaded on demand
FEW_STEPS, SMALL = 20, 2_000  # a short history has at most so many checkpoints, of so many bytes each


def read_history(workflow_id: str, using: str) -> dict[int, Recorded]:
    """Return all checkpoints of a run, by step number."""
    rows = statements.fetch("select_steps", {"id": workflow_id, "large": LARGE}, using)

    def later(step: int) -> Recorded:
        return through_outages(lambda: read_step(workflow_id, step, using), using)

    return {
        step: Recorded._make([step, *rest, partial(later, step) if is_large else None])
        for step, *rest, is_large in rows
    }


def read_short_histories(workflow_ids: Sequence[str], using: str) -> dict[str, dict[int, Recorded]]:
    """Return the checkpoints of those runs whose history is short, with one query."""
    params = {"ids": text_array(workflow_ids), "most": FEW_STEPS + 1, "large": SMALL}
    histories: dict[str, dict[int, Recorded]] = {}
    long = set()
    for workflow_id, is_large, step, *rest in statements.fetch("select_steps_of_runs", params, using):
        history = histories.setdefault(workflow_id, {})
        history[step] = Recorded(step, *rest)
        if is_large or len(history) > FEW_STEPS:
            long.add(workflow_id)
    return {workflow_id: history for workflow_id, history in histories.items() if workflow_id not in long}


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
