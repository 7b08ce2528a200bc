"""Helpers that enqueue and claim runs, for races between claims."""

from uuid import uuid4

from django_durable.claims.claimer import Claimer, ClaimResult
from tests.support.queue_world import HERE, Row, load_rows

LOCK_ROWS = "SELECT id FROM durable_workflow_status WHERE id = ANY(%s) FOR UPDATE"
LOCK_LIMIT = "SELECT key FROM durable_limit WHERE key = %s FOR UPDATE"


def line(*keys: str | None, queue: str = HERE, partition: str | None = None, first: int = 1) -> None:
    """Rows in line: w1, w2, … with these limit keys."""
    load_rows(
        Row(id=f"w{seq}", seq=seq, key=key, queue=queue, partition=partition)
        for seq, key in enumerate(keys, start=first)
    )


def claim(queue: str = HERE, slots: int = 2) -> ClaimResult:
    return Claimer(uuid4(), "default").claim(queue, slots)


def ids(claims: ClaimResult) -> list[str]:
    return [run.id for run in claims.runs]
