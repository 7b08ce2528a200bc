"""Queues the runs that become due and can't be claimed directly, and cancels those that time out or expire.

With `lookback=N`, a function finds only the runs that became due in the last N seconds, which lets PostgreSQL
skip dead index entries. See `TimerCursors`.
"""

import logging
from collections import Counter
from functools import partial
from typing import NamedTuple

from django.db.models import F, QuerySet

from django_durable.core.states import Status
from django_durable.database import statements
from django_durable.database.notifications import READY, RUNS, notify_workers
from django_durable.exceptions import WorkflowCancelled
from django_durable.models.transitions import announce, skipping_refused_runs
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.errors import describe
from django_durable.runs.commands import cancel_descendants
from django_durable.runs.descendants import find_descendants
from django_durable.runs.tasks import send_finished
from django_durable.runs.waits import wake_waiters

BATCH = 500
PARENT_TIMED_OUT = "its parent has timed out"

logger = logging.getLogger("django_durable.worker")


class OverdueRuns(NamedTuple):
    """The ids of the runs that one call of `cancel_overdue()` cancelled."""

    timed_out: tuple[str, ...]
    expired: tuple[str, ...]
    cascaded: int = 0  # how many timeouts have reached all their descendants

    @property
    def total(self) -> int:
        return len(self.timed_out) + len(self.expired) + self.cascaded


def cancel_overdue(
    using: str,
    batch: int = BATCH,
    *,
    deadline_lookback: float | None = None,
    expiry_lookback: float | None = None,
) -> OverdueRuns:
    """Cancel one batch of timed-out runs and one batch of expired runs, most overdue first."""
    timed_out = _cancel("time_out", "update_past_deadline", "deadline", using, batch, deadline_lookback)
    for run_id, name in timed_out.items():
        extra = {"event": "timed_out", "workflow_id": run_id, "workflow": name}
        logger.warning("%s %s was cancelled because it passed its deadline", name, run_id, extra=extra)
    expired = _cancel("expire", "update_expired", "expired", using, batch, expiry_lookback)
    cascaded = skipping_refused_runs(partial(_cascade_timeouts, using, batch, deadline_lookback), using)
    return OverdueRuns(tuple(timed_out), tuple(expired), cascaded)


def _cascade_timeouts(using: str, batch: int, lookback: float | None, refused: list[str]) -> int:
    """Cancel the descendants of runs that have timed out in any process. Return how many have none left."""

    def lock_if_free(ids: list[str]) -> list[str]:
        wanted = {"ids": statements.text_array(set(ids).difference(refused))}
        return [each for (each,) in statements.fetch("lock_free_runs", wanted, using)]

    rows = statements.fetch("lock_new_timeouts", {"batch": batch, "lookback": lookback}, using)
    parents = [each for (each,) in rows]
    found = find_descendants("time_out", parents, using, lock_if_free)
    cancel_descendants(found, PARENT_TIMED_OUT, using)
    unfinished = {each.root for each in found.left}
    runs: QuerySet[WorkflowStatus] = WorkflowStatus.objects.using(using)
    return runs.filter(pk__in=set(parents) - unfinished).update(cancelled_at=F("deadline"))


def _cancel(
    verb: str, statement: str, reason: str, using: str, batch: int, lookback: float | None
) -> dict[str, str]:
    """Execute an SQL statement that cancels a batch of overdue runs. Return {run id: workflow name}."""
    params = {"batch": batch, "lookback": lookback, "error": describe(WorkflowCancelled("", reason))}

    def cancel(refused: list[str]) -> dict[str, str]:
        cancelled: dict[str, str] = dict(statements.fetch(statement, params | {"refused": refused}, using))
        wake_waiters(list(cancelled), using)
        if cancelled:
            # A run may have an undo or a failure handler, or have counted toward a concurrency limit.
            notify_workers(using)
        announce(verb, list(cancelled), using)
        return cancelled

    cancelled = skipping_refused_runs(cancel, using)
    send_finished(list(cancelled), using)
    return cancelled


def enqueue_delayed(using: str, batch: int = BATCH, *, lookback: float | None = None) -> Counter[str]:
    """Queue up to `batch` delayed runs that are due, and return the count for each queue."""
    return _enqueue("promote", "update_delayed_now_due", using, batch, lookback)


def enqueue_woken(using: str, batch: int = BATCH, *, lookback: float | None = None) -> Counter[str]:
    """Requeue a batch of suspended runs whose waits are over. Return the count for each queue."""
    # This is for queues with waiting_holds_slot=False. In other queues, workers claim such runs directly.
    return _enqueue("wake", "update_woken_now_due", using, batch, lookback)


def _enqueue(verb: str, statement: str, using: str, batch: int, lookback: float | None) -> Counter[str]:
    """Execute an SQL statement that queues a batch of due runs. Return the count for each queue."""

    def move(refused: list[str]) -> list[tuple[str, str, str]]:
        # The earliest runs go first. Concurrent workers never move the same run twice.
        rows = statements.fetch(statement, {"batch": batch, "lookback": lookback, "refused": refused}, using)
        announce(verb, [workflow_id for workflow_id, _, status in rows if status == Status.ENQUEUED], using)
        if queues := {queue for _, queue, _ in rows}:
            notify_workers(using, READY + queues.pop() if len(queues) == 1 else RUNS)
        return rows

    return Counter(queue for _, queue, _ in skipping_refused_runs(move, using))
