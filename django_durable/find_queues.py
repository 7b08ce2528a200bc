"""Reads how many runs each queue has, and how long they have waited."""

from __future__ import annotations

from datetime import timedelta
from typing import NamedTuple

from django_durable.database import statements

MOST_QUEUES = 1000
MOST_COUNTED = 100_000  # runs counted per queue, so that the query stays cheap


class QueueAtWork(NamedTuple):
    """The load of a queue. `first` is the id of its next run, `oldest` of the longest-waiting run."""

    name: str
    concurrency: int | None
    is_paused: bool
    waiting: int
    running: int
    in_flight: int
    first: str | None
    oldest: str | None
    waited: timedelta | None


def queues_at_work(using: str, most: int = MOST_COUNTED, *, queues: int = MOST_QUEUES) -> list[QueueAtWork]:
    """Return the load of up to `queues` queues, sorted by name; counts are capped at `most`."""
    params = {"queues": queues, "most": most}
    return [QueueAtWork(*row) for row in statements.fetch("select_queues_at_work", params, using)]
