"""Warns about deadlocks in which parent runs fill a concurrency limit that their children need."""

import logging
from collections.abc import Sequence
from functools import lru_cache

from django_durable.core.run import Run
from django_durable.database.querysets import unindexed
from django_durable.models import Queue, WorkflowStatus
from django_durable.runs.reasons.causes import Cause
from django_durable.runs.reasons.waiting import why_waiting
from django_durable.runs.shown_keys import show_limit_key

logger = logging.getLogger("django_durable.enqueue")
_logged: set[tuple[str, str]] = set()  # the (database, limit) pairs that were already reported


def warn_about_starvation(run: Run, awaited: Sequence[str], using: str) -> None:
    """Log a warning if `run` could deadlock by waiting for the runs in `awaited`.

    That can happen if they share a concurrency limit, and `run` counts toward it while it waits. A process
    reports each limit only once.
    """
    if awaited:
        _warn_about_queue(run.queue, awaited, using)
        _warn_about_limit(run, awaited, using)


def _warn_about_limit(run: Run, awaited: Sequence[str], using: str) -> None:
    """Log a warning if an awaited run can't start because waiting runs fill its key's limit."""
    if run.limit_key is None or (using, f"limit {run.limit_key}") in _logged:
        return
    same_key = WorkflowStatus.objects.using(using).filter(unindexed(limit_key=run.limit_key), pk__in=awaited)
    for workflow_id in same_key.filter(claim_seq=None, completed_at=None).values_list("pk", flat=True)[:1]:
        if any(reason.cause is Cause.LIMIT_BLOCKS_ITSELF for reason in why_waiting(workflow_id, using)):
            _logged.add((using, f"limit {run.limit_key}"))
            key = show_limit_key(run.limit_key, using)
            logger.warning(
                "Run %r will wait forever for %r: both have the limit key %r, and waiting runs have filled "
                "its limit. Raise that limit, or start the awaited run without this key.",
                run.id,
                workflow_id,
                key,
                extra={"event": "starvation", "workflow_id": run.id, "limit_key": key},
            )


def _warn_about_queue(queue: str, awaited: Sequence[str], using: str) -> None:
    """Warn of a possible deadlock if a run counts toward a queue's limit while it awaits a run there."""
    if (using, f"queue {queue}") in _logged:
        return
    concurrency = _get_concurrency_with_waiting(queue, using)
    if concurrency is None:
        return
    if WorkflowStatus.objects.using(using).filter(pk__in=awaited, queue=queue).exists():
        _logged.add((using, f"queue {queue}"))
        logger.warning(
            "In queue %r, waiting runs count toward the concurrency of %s. If that many parents wait for "
            "children in this queue, they wait forever. Start the children in another queue, or set "
            "waiting_holds_slot=False.",
            queue,
            concurrency,
        )


@lru_cache(maxsize=1000)
def _get_concurrency_with_waiting(queue: str, using: str) -> int | None:
    """Return the queue's concurrency limit, or None if it has none or suspended runs don't count toward it.

    The result is cached, so later changes to the queue are not seen.
    """
    counting = Queue.objects.using(using).filter(pk=queue, waiting_holds_slot=True)
    return counting.values_list("concurrency", flat=True).first()
