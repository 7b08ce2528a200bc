"""Finds what failed lately: alike failures in one row, and how many there were in each queue."""

from __future__ import annotations

from datetime import timedelta
from typing import NamedTuple

from django_durable.database import statements

HOUR = timedelta(hours=1)


class AlikeFailures(NamedTuple):
    """Failures of one workflow with one type of error: the latest has the id `last` and was so long `ago`."""

    workflow: str
    error: str | None
    times: int
    last: str
    ago: timedelta


class FailureSummary(NamedTuple):
    """The alike ones with the latest first; counts by the names of queues."""

    alike: list[AlikeFailures]
    in_queue: dict[str, int]


def recent_failures(using: str, most: int, within: timedelta = HOUR) -> FailureSummary:
    """The newest `most` of them."""
    asked = {"seconds": within.total_seconds(), "most": most}
    rows = statements.fetch("select_recent_failures", asked, using)
    return FailureSummary(
        [AlikeFailures(*row) for queue, *row in rows if queue is None],
        {queue: times for queue, _workflow, _error, times, *_last in rows if queue is not None},
    )
