"""Kills a worker at a moment when it is executing runs."""

import time
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.db import connection

from django_durable import Status
from django_durable.models import WorkflowStatus
from shop.demo.work import Progress, Work
from shop.demo.worker import Worker

SETTLE_INTERVAL = 0.25  # seconds


@dataclass(frozen=True)
class Kill:
    """The killed worker, the database's time when it stopped, and the executor of each of its runs."""

    worker: Worker
    at: datetime
    executors: dict[str, UUID]

    @property
    def run_ids(self) -> list[str]:
        return list(self.executors)


def is_due(work: Work, progress: Progress) -> bool:
    """Return whether a quarter of the rows or a third of the orders are done."""
    return progress.rows * 4 >= work.catalogue_import.rows_total or progress.orders * 3 >= len(work.orders)


def kill_busy_worker(workers: Sequence[Worker], work: Work) -> Kill | None:
    """Kill a busy worker, preferably the one with the import. Return None if all workers are idle."""
    import_id = work.catalogue_import.workflow_id
    for worker in sorted(workers, key=lambda worker: import_id not in _get_runs(worker)):
        worker.pause()  # Otherwise it could finish its runs between the query and the kill.
        try:
            at = _get_database_time()
            if runs := _get_settled_runs(worker):
                worker.kill()
                return Kill(worker, at, runs)
        finally:
            if not worker.is_killed:
                worker.resume()
    return None


def _get_runs(worker: Worker) -> dict[str, UUID]:
    """Map the id of each run that the worker is executing to its executor."""
    running = WorkflowStatus.objects.filter(status=Status.RUNNING, executor__isnull=False)
    rows = running.order_by("started_at").values_list("pk", "executor", "executor__pid")
    return {run_id: executor for run_id, executor, pid in rows if worker.owns(pid)}


def _get_settled_runs(worker: Worker) -> dict[str, UUID]:
    """Return a paused worker's runs, once the statements that it has already sent stop changing them."""
    runs, previous = _get_runs(worker), None
    while runs and runs != previous:
        time.sleep(SETTLE_INTERVAL)
        runs, previous = _get_runs(worker), runs
    return runs


def _get_database_time() -> datetime:
    with connection.cursor() as cursor:
        cursor.execute("SELECT clock_timestamp()")
        now: datetime = cursor.fetchone()[0]
    return now
