"""Stops runs that this worker no longer owns: cancelled, timed out, or given to another worker."""

from __future__ import annotations

from django_durable.claimed_run import Fence
from django_durable.runs.ownership import still_owned
from django_durable.worker.background_loop import Job
from django_durable.workflows.active_executions import Executions

INTERVAL = 0.5


class StopLostRuns(Job):
    """Checks with one query per interval that the worker still owns any runs older than an interval."""

    name = "lost runs"

    def __init__(self, executions: Executions, using: str) -> None:
        self.using = using
        self._executions = executions
        self._before: set[Fence] = set()

    def tick(self) -> float:
        under_way = self._executions.fences
        long = under_way & self._before
        self._before = under_way
        self._executions.stop(long - still_owned(long, self.using))
        return INTERVAL
