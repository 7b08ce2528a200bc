"""Counts the runs of each queue, and groups recent failures."""

from __future__ import annotations

from datetime import timedelta
from typing import NamedTuple

from django_durable.database import statements

MOST_QUEUES = 1000
# Counting stops at this many runs per queue, so that the query stays cheap.
MOST_COUNTED = 100_000

HOUR = timedelta(hours=1)


class QueueAtWork(NamedTuple):
    """The load of a queue.

    `first` is the id of its next run, and `oldest` is the id of the run that has waited longest.
    """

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


class AlikeFailures(NamedTuple):
    """The failures of one workflow with one error type. `last` and `ago` are the latest one's id and age."""

    workflow: str
    error: str | None
    times: int
    last: str
    ago: timedelta


class FailureSummary(NamedTuple):
    """Groups of similar failures, the latest first, and the number of failures per queue name."""

    alike: list[AlikeFailures]
    in_queue: dict[str, int]


def recent_failures(using: str, most: int, within: timedelta = HOUR) -> FailureSummary:
    """Summarize up to `most` of the newest failures."""
    params = {"seconds": within.total_seconds(), "most": most}
    rows = statements.fetch("select_recent_failures", params, using)
    return FailureSummary(
        [AlikeFailures(*row) for queue, *row in rows if queue is None],
        {queue: times for queue, _workflow, _error, times, *_last in rows if queue is not None},
    )
