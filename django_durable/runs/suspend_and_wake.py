"""Lets a run leave its worker while it waits, and wakes it when what it waits for is there.

Whoever is about to wait holds its own row FOR UPDATE and looks once more before it leaves; whoever announces
something either sees it waiting, or is seen. A wake-up cannot get lost between the two.
"""

from __future__ import annotations

import json
import logging
from collections.abc import Sequence
from enum import Enum, auto
from functools import lru_cache

from django.db import transaction

from django_durable.claimed_run import Fence, Run, Wait
from django_durable.claims.waiting_reasons import Cause
from django_durable.claims.why_waiting import why_waiting
from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.database.transactions import read_committed
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.transition_signal import announce, together

logger = logging.getLogger("django_durable.enqueue")
_told: set[tuple[str, str]] = set()  # the database and the limit


def warn_of_starvation(run: Run, awaited: Sequence[str], using: str) -> None:
    """Say once a limit that runs which keep its places wait for others that need one."""
    if awaited:
        _warn_of_queue(run.queue, awaited, using)
        _warn_of_limit(run, awaited, using)


def _warn_of_limit(run: Run, awaited: Sequence[str], using: str) -> None:
    """Where all places are taken by runs that wait, this one too, none of them ever goes on."""
    if run.limit_key is None or (using, f"limit {run.limit_key}") in _told:
        return
    same_key = WorkflowStatus.objects.using(using).filter(pk__in=awaited, limit_key=run.limit_key)
    for workflow_id in same_key.filter(claim_seq=None, completed_at=None).values_list("pk", flat=True)[:1]:
        if any(reason.cause is Cause.LIMIT_BLOCKS_ITSELF for reason in why_waiting(workflow_id, using)):
            _told.add((using, f"limit {run.limit_key}"))
            logger.warning(
                "workflow %r waits for ever for %r: both have the limit key %r, and runs that wait take all "
                "its places; raise that limit, or start what is waited for without this key",
                run.id,
                workflow_id,
                run.limit_key,
                extra={"event": "starvation", "workflow_id": run.id, "limit_key": run.limit_key},
            )


def _warn_of_queue(queue: str, awaited: Sequence[str], using: str) -> None:
    """It is said of any such wait: with more parents than places they wait for ever."""
    if (using, f"queue {queue}") in _told:
        return
    concurrency = _counting_those_that_wait(queue, using)
    if concurrency is None:
        return
    if WorkflowStatus.objects.using(using).filter(pk__in=awaited, queue=queue).exists():
        _told.add((using, f"queue {queue}"))
        logger.warning(
            "in queue %r runs that wait count toward its concurrency of %s, so that many parents that wait "
            "for children in it wait for ever: start the children in another queue, or set "
            "waiting_holds_slot=False",
            queue,
            concurrency,
        )


@lru_cache(maxsize=1000)
def _counting_those_that_wait(queue: str, using: str) -> int | None:
    """The concurrency of the queue, if they count; as it was when it was first asked for."""
    counting = Queue.objects.using(using).filter(pk=queue, waiting_holds_slot=True)
    return counting.values_list("concurrency", flat=True).first()


class SuspendResult(Enum):
    """What came of an attempt to leave."""

    WAITS = auto()
    HAS_COME = auto()  # what it would have waited for is there: the run stays, and goes on
    SUPERSEDED = auto()


def suspend(fence: Fence, wait: Wait, using: str) -> SuspendResult:
    """Leave unless it came meanwhile. Locks: the run FOR UPDATE, then what it waits for, in id order."""
    with read_committed(using), transaction.atomic(using=using):
        if not statements.fetch("lock_run_before_wait", fence._asdict() | {"id": fence.workflow_id}, using):
            return SuspendResult.SUPERSEDED
        if _has_come(fence, wait, using):
            return SuspendResult.HAS_COME
        suspend_all([(fence, wait)], using)
    return SuspendResult.WAITS


def suspend_all(waits: Sequence[tuple[Fence, Wait]], using: str) -> set[Fence]:
    """Write sleeps in one statement; returns the fences that held."""
    if not waits:
        return set()
    params = {
        "ids": [fence.workflow_id for fence, _ in waits],
        "tokens": [fence.token for fence, _ in waits],
        "wakes": [wait.until for _, wait in waits],
        "topics": [wait.topic for _, wait in waits],
        "several": [json.dumps(wait.topics) if wait.topics else None for _, wait in waits],
    }
    with together(using):
        held = {Fence(*row) for row in statements.fetch("update_suspended", params, using)}
        announce("suspend", [fence.workflow_id for fence in held], using)
    return held


def _has_come(fence: Fence, wait: Wait, using: str) -> bool:
    if wait.runs:
        statements.fetch("update_awaited", {"runs": list(wait.runs)}, using)
    for workflow_id in sorted({workflow_id for workflow_id, _ in wait.events}):
        statements.fetch("lock_event_sender", {"workflow": workflow_id}, using)
    params = {
        "id": fence.workflow_id,
        "mailboxes": list(wait.mailboxes),
        "publishers": [workflow_id for workflow_id, _ in wait.events],
        "keys": [key for _, key in wait.events],
        "runs": list(wait.runs),
    }
    return bool(statements.fetch("select_wait_is_over", params, using)[0][0])


def wake_waiters(settled: Sequence[str], using: str) -> None:
    """Wake who waits for these runs, which were settled in the open transaction."""
    if settled and statements.fetch("update_woken_by_result", {"ids": list(settled)}, using):
        give_notice(using)


def wake_for_event(workflow_id: str, key: str, using: str) -> None:
    """Wake who waits for this event, which was set in the open transaction."""
    if statements.fetch("update_woken_by_event", {"topic": f"event {workflow_id} {key}"}, using):
        give_notice(using)


def wake_for_message(workflow_id: str, topic: str, using: str) -> None:
    """Wake the receiver of a message, which was sent in the open transaction."""
    if statements.fetch("update_woken_by_message", {"id": workflow_id, "topic": topic}, using):
        give_notice(using)
