"""Reads the checkpoints of a run and the topics of its pending messages."""

from collections import defaultdict
from collections.abc import Sequence
from functools import partial

from django_durable.database import statements
from django_durable.database.retry import retry_on_outage
from django_durable.database.statements import text_array
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.history import History

LARGE_RESULT = 100_000  # bytes; larger results are loaded on demand
# A short history has at most FEW_STEPS checkpoints, of at most SMALL bytes each.
FEW_STEPS = 20
SMALL = 2_000


def read_history(workflow_id: str, using: str) -> History:

    def load(step: int) -> StoredCheckpoint:
        return retry_on_outage(lambda: read_step(workflow_id, step, using), using)

    rows = statements.fetch("select_steps", {"id": workflow_id, "large": LARGE_RESULT}, using)
    return History(
        StoredCheckpoint(*row[:-1], later=partial(load, row[0]) if row[-1] else None)  # type: ignore[misc]
        for row in rows
    )


def read_short_histories(workflow_ids: Sequence[str], using: str) -> dict[str, History]:
    """Return {run id: history} with one query, omitting runs with many or large checkpoints."""
    params = {"ids": text_array(workflow_ids), "most": FEW_STEPS + 1, "large": SMALL}
    found: dict[str, list[StoredCheckpoint]] = defaultdict(list)
    long = set()
    for workflow_id, is_large, *row in statements.fetch("select_steps_of_runs", params, using):
        found[workflow_id].append(StoredCheckpoint(*row))
        if is_large or len(found[workflow_id]) > FEW_STEPS:
            long.add(workflow_id)
    return {workflow_id: History(rows) for workflow_id, rows in found.items() if workflow_id not in long}


def read_topics(workflow_id: str, using: str) -> frozenset[str]:
    """Return the topics of the messages that the run has not received yet."""
    rows = statements.fetch("select_topics_of_messages", {"id": workflow_id}, using)
    return frozenset(topic for (topic,) in rows)


def read_step(workflow_id: str, number: int, using: str) -> StoredCheckpoint:
    """Return one checkpoint, which must exist."""
    (row,) = statements.fetch("select_step", {"id": workflow_id, "step": number}, using)
    return StoredCheckpoint(*row)
