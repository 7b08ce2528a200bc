"""Finds recent failures, groups similar ones and counts them per queue."""

from __future__ import annotations

from datetime import timedelta
from typing import NamedTuple

from django_durable.database import statements

HOUR = timedelta(hours=1)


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
