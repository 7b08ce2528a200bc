"""Enqueues the planned tasks."""

import threading
import time
from functools import partial

from django.db import connection

from tests.system.stress.soak import task_bodies
from tests.system.stress.soak.commands import once
from tests.system.stress.soak.plan import Batch


class TaskLoad(threading.Thread):
    def __init__(self, batches: list[Batch]) -> None:
        super().__init__(name="task load", daemon=True)
        self.batches = batches
        self._ids: dict[Batch, list[str]] = {}

    def run(self) -> None:
        started = time.monotonic()
        for number, batch in enumerate(self.batches):
            time.sleep(max(0, started + batch.at - time.monotonic()))
            once(f"tasks {number}", partial(self._enqueue, batch))
        connection.close()

    def enqueued(self) -> dict[str, tuple[bool, str]]:
        """For the id of each task, whether it has `at_most_once`, and its kind of work."""
        return {
            id: (batch.is_at_most_once, work)
            for batch, ids in self._ids.items()
            for id, (work, _) in zip(ids, batch.calls, strict=True)
        }

    def _enqueue(self, batch: Batch) -> None:
        task = getattr(task_bodies, f"{batch.kind}_once" if batch.is_at_most_once else batch.kind)
        if batch.is_bulk:
            results = task.enqueue_many((call, {}) for call in batch.calls)
        else:
            results = [task.enqueue(*call) for call in batch.calls]
        self._ids[batch] = [
            result.id for result in results
        ]  # If the commit fails, a later call replaces them.
