"""Requeues the runs of workers that have crashed or are stopping.

Each worker renews a lease in its `Executor` row, and counts as *lost* once that lease expires. Another worker
then locks the row, requeues the runs in batches, and deletes the row.
"""

import json
import logging
import math
import time
from collections.abc import Callable, Sequence
from dataclasses import KW_ONLY, dataclass, field
from functools import partial
from uuid import UUID

from django.db import Error

from django_durable.core.conf import settings
from django_durable.core.log_handlers import send_robust
from django_durable.core.states import PARKED
from django_durable.database import statements
from django_durable.database.errors import ErrorKind, classify_error
from django_durable.database.locks import report_lock
from django_durable.database.notifications import notify_workers
from django_durable.database.statements import uuid_array
from django_durable.models import Executor
from django_durable.models.executor import LOST_WORKERS_KEPT
from django_durable.models.transitions import announce, skipping_refused_runs
from django_durable.runs.tasks import send_finished_on_commit
from django_durable.runs.waits import wake_waiters
from django_durable.signals import executor_lost
from django_durable.worker.maintenance.quarantine import examine_crash

BATCH = 200
LONGEST_PASS = 1.0  # seconds that one pass may take
# A gap between passes that exceeds this fraction of a lease may be an outage that affected other workers too.
LONGEST_GAP = 0.5
ENDED = "Terminated database session %d, which held locks for a worker that lost its lease"
NOT_ENDED = "Could not terminate the database session of a worker that lost its lease: %s"

logger = logging.getLogger("django_durable.worker")


@dataclass(slots=True)
class Recovered:
    """The dead workers that one recovery pass handled, and the runs that it requeued or quarantined."""

    executors: list[UUID] = field(default_factory=list)
    left: set[UUID] = field(default_factory=set)  # workers left for the next pass, as their runs were locked
    names: set[str] = field(default_factory=set)  # of the lost workers, as host:pid
    run_ids: list[str] = field(default_factory=list)
    returned: int = 0
    parked: int = 0
    is_cut_short: bool = False

    @property
    def runs(self) -> int:
        return self.returned + self.parked


@dataclass(eq=False)
class Recovery:
    """Requeues the runs of workers whose leases have expired. Any number of workers can do so at once."""

    using: str
    lease: float  # in seconds
    batch: int = BATCH
    _: KW_ONLY
    # No lease can be renewed during an outage, so workers get this many seconds to renew theirs after one.
    grace: float = 0.0
    clock: Callable[[], float] = time.monotonic
    get_executor: Callable[[], UUID | None] = lambda: None  # this worker's id, while its lease is certain

    def __post_init__(self) -> None:
        self._offset = math.inf  # by how much the database's clock was ahead of `clock` in the last pass
        # When each orphan was first seen. An orphan is a worker that owns runs but has no Executor row.
        self._orphans: dict[UUID, float] = {}
        self._reached_since = -math.inf  # since when the database has been reachable without a long gap
        self._reached_last = math.inf

    def run_once(self) -> Recovered:
        """Recover the runs of lost workers for up to about a second, one batch per transaction."""
        try:
            lost, [(now,)] = statements.fetch_all(
                [("select_lost_workers", {}), ("select_time", {})], self.using
            )
            self._allow_for_sleep(now.timestamp(), lost)
            is_grace_over = self._advance_grace_period()
            return self._recover(lost) if is_grace_over else Recovered()
        except Error:
            self._reached_last = -math.inf
            raise

    def _allow_for_sleep(self, database_time: float, lost: list[tuple[UUID, bool]]) -> None:
        """Postpone recovery after this machine wakes from sleep, so that workers can renew their leases."""
        now = self.clock()
        offset = database_time - now
        # The monotonic clock stops during sleep. So either the database's clock seems to jump ahead, or this
        # worker's own lease expires without it noticing.
        if offset - self._offset > self.lease * LONGEST_GAP or (self.get_executor(), True) in lost:
            # Unlike after an outage, the other workers see no reason to hurry, so they get twice as long.
            self._reached_since = now + self.grace
        self._offset = offset

    def _advance_grace_period(self) -> bool:
        """Note that the database is reachable. Return whether workers have had time to renew their leases."""
        now = self.clock()
        # Start over after a long gap between calls, as when this process has stalled.
        if now - self._reached_last > self.lease * LONGEST_GAP:
            self._reached_since = now
            self._orphans.clear()
        self._reached_last = now
        return now - self._reached_since >= self.grace

    def _recover(self, lost: list[tuple[UUID, bool]]) -> Recovered:
        done = Recovered()
        until = time.monotonic() + LONGEST_PASS
        orphans = self._expired_orphans([executor for executor, is_registered in lost if not is_registered])
        has_crashed = any(is_registered for _, is_registered in lost)
        while has_crashed:
            found_worker = skipping_refused_runs(partial(self._recover_first, done), self.using)
            if not found_worker:
                break
            if time.monotonic() > until:
                done.is_cut_short = True
                break
        for orphan in orphans:
            while not done.is_cut_short:
                has_more = skipping_refused_runs(partial(self._requeue, orphan, done), self.using)
                if not has_more:
                    break
                done.is_cut_short = time.monotonic() > until
        for executor in done.executors:
            send_robust(executor_lost, Executor, executor=executor, successor=None)
        if done.left:
            self._end_frozen_sessions(done.left)
            report_lock("The recovery of a run", None, self.using)
        return done

    def _end_frozen_sessions(self, executors: set[UUID]) -> None:
        """Terminate the database sessions that these workers left idle in a transaction.

        This releases the locks on their runs, which can then be requeued.
        """
        params = {"executors": uuid_array(executors), "seconds": self.lease}
        try:
            sessions = statements.fetch("delete_frozen_sessions", params, self.using)
        except Error as error:
            if classify_error(error) is not ErrorKind.BAD_STATEMENT:  # such as a missing privilege
                raise
            logger.warning(NOT_ENDED, error, extra={"event": "frozen_session"})
            return
        for pid, was_ended in sessions:
            if was_ended:
                logger.warning(ENDED, pid, extra={"event": "frozen_session"})

    def _recover_first(self, done: Recovered, refused: list[str]) -> bool:
        """Requeue a batch of one dead worker's runs. Return False if no dead worker's row can be locked."""
        lost = statements.fetch("lock_crashed_workers", {"batch": len(done.left) + 1}, self.using)
        executor = next((found for (found,) in lost if found not in done.left), None)
        if executor is None:
            return False
        before = done.runs
        has_more = self._requeue(executor, done, refused)
        params = {"executor": executor, "runs": done.runs - before, "kept": LOST_WORKERS_KEPT}
        done.names.update(name for (name,) in statements.fetch("insert_lost_worker", params, self.using))
        if has_more:
            return True
        was_deleted = delete_executor(executor, self.using)
        if was_deleted:
            done.executors.append(executor)
        else:
            done.left.add(executor)
        return True

    def _requeue(self, executor: UUID, done: Recovered, refused: list[str]) -> bool:
        """Requeue or quarantine a batch of a dead worker's runs. Return whether it may have more."""
        rows = requeue_runs(executor, self.batch, self.using, refused=refused)
        parked = sum(status == PARKED for _, status in rows)
        done.run_ids += [workflow_id for workflow_id, _ in rows]
        done.parked += parked
        done.returned += len(rows) - parked
        return len(rows) >= self.batch

    def _expired_orphans(self, orphans: list[UUID]) -> list[UUID]:
        """Return the workers that have owned runs for a whole lease period without an `Executor` row."""
        now = self.clock()
        self._orphans = {orphan: self._orphans.get(orphan, now) for orphan in orphans}
        return [orphan for orphan, since in self._orphans.items() if now - since >= self.lease]


def requeue_runs(
    executor: UUID, batch: int, using: str, *, refused: Sequence[str] = (), is_simulated: bool = False
) -> list[tuple[str, str]]:
    """Requeue a batch of a worker's runs, and return (run id, new status) pairs.

    A run that has lost its worker too often, or is what kills its workers, is quarantined instead. Call this
    inside a transaction.
    """
    findings = examine_crash(executor, using, is_simulated=is_simulated)
    params = {
        "executor": executor,
        "batch": batch,
        "max_claims": settings().max_recovery_attempts + 1,
        "quarantined": findings.quarantined,
        "crash_records": json.dumps({run: {"evidence": each} for run, each in findings.records.items()}),
        "refused": list(refused),  # runs to skip, because a signal receiver has rejected the change
    }
    rows = statements.fetch("update_runs_of_crashed", params, using)
    parked = [workflow_id for workflow_id, status in rows if status == PARKED]
    returned = [workflow_id for workflow_id, status in rows if status != PARKED]
    wake_waiters(parked, using)
    announce("park", parked, using)
    send_finished_on_commit(parked, using)
    announce("recover", returned, using)
    if rows:
        notify_workers(using)  # A quarantined run may have a failure handler.
    return rows


def delete_executor(executor: UUID, using: str) -> bool:
    """Delete the `Executor` row that registers a worker, unless the worker still owns a run.

    Return whether the row was deleted.
    """
    return bool(statements.fetch("delete_worker", {"executor": executor}, using))
