"""Warns about live workers of a release that must not run beside this one."""

from __future__ import annotations

from uuid import UUID

from django_durable import formats
from django_durable.models import Executor
from django_durable.worker.background_loop import Job

CHECK_INTERVAL = 30.0  # seconds


class ReportOldWorkers(Job):
    """Logs each incompatible worker once."""

    name = "old workers"

    def __init__(self, using: str) -> None:
        self.using = using
        self._reported: set[UUID] = set()

    def tick(self) -> float:
        workers = list(Executor.objects.using(self.using).incompatible())
        for worker in workers:
            if worker.id not in self._reported:
                formats.warn_incompatible(str(worker), worker.format)
        self._reported = {worker.id for worker in workers}
        return CHECK_INTERVAL
