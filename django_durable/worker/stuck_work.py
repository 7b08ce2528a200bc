"""Reports work that stands still: slots held by runs that have ended, and queues that no worker serves."""

from __future__ import annotations

import logging
import random
import time
from collections.abc import Callable

from django_durable.claimed_run import Fence, Run
from django_durable.claims.workers_for_a_run import AbleWorkers
from django_durable.database import statements
from django_durable.models import Queue
from django_durable.runs.ownership import still_owned
from django_durable.worker.background_loop import Job
from django_durable.worker.slots import Slots

CHECK_INTERVAL = 5.0  # seconds between checks of the slots
MINUTE = 60.0
SLOT_HELD = (
    "workflow %s %s was cancelled, timed out or given to another worker, and its code still runs here "
    "after %.0f s: %d of %d slots are held this way"
)
ALL_HELD = (
    "every slot is held by a run that has ended elsewhere, so this worker does nothing: restart it. "
    "Its heartbeat file is not touched any more"
)
UNSERVED = "queue %r has queued runs and no worker serves it: start one, or see --queue and --exclude"

logger = logging.getLogger("django_durable.worker")


class ReportHeldSlots(Job):
    """Logs slots held by runs that the worker has lost. Queries only for runs older than an interval."""

    name = "held slots"

    def __init__(self, slots: Slots, using: str) -> None:
        self.using = using
        self.are_all_held = False
        self._slots = slots
        self._since: dict[Fence, float] = {}
        self._reported: set[Fence] = set()

    def tick(self) -> float:
        now, busy = time.monotonic(), self._slots.busy
        self._since = {fence: self._since.get(fence, now) for fence in busy}
        long = {fence for fence, since in self._since.items() if since < now}
        held = long - still_owned(long, self.using)
        for fence in held - self._reported:
            self._report(busy[fence], now - self._since[fence], len(held))
        self._reported = held
        if len(held) >= self._slots.sync_slots and not self.are_all_held:
            logger.error(ALL_HELD, extra={"event": "all_slots_held", "slots": len(held)})
        self.are_all_held = len(held) >= self._slots.sync_slots
        return CHECK_INTERVAL

    def _report(self, run: Run, seconds: float, held: int) -> None:
        extra = {"event": "slot_held", "workflow_id": run.id, "workflow": run.name, "held": held}
        logger.warning(SLOT_HELD, run.name, run.id, seconds, held, self._slots.sync_slots, extra=extra)


class ReportUnservedQueues(Job):
    """Logs each queue that has work but no worker, once for as long as that lasts."""

    name = "unserved queues"

    def __init__(self, using: str, is_registered: Callable[[], bool] = lambda: True) -> None:
        self.using = using
        self._is_registered = is_registered
        self._reported: set[str] = set()

    def tick(self) -> float:
        if not self._is_registered():  # or it would report the queues of this worker
            return 1.0
        workers = AbleWorkers(self.using)
        names = Queue.objects.using(self.using).filter(paused_at=None).values_list("name", flat=True)
        unserved = [name for name in names if not workers.serving(name)]
        waiting = self._with_work(unserved) if unserved else set()
        for name in sorted(waiting - self._reported):
            logger.warning(UNSERVED, name, extra={"event": "unserved_queue", "queue": name})
        self._reported = waiting
        return MINUTE * random.uniform(0.9, 1.1)

    def _with_work(self, queues: list[str]) -> set[str]:
        params = {"queues": queues, "version": None, "newest": True, "skipped": None}
        return {row[0] for row in statements.fetch("select_queues_with_work", params, self.using)}
