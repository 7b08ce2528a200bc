"""Suspends a run while it waits, and wakes it when the message, event or result arrives.

Before a run is suspended, it locks its own row FOR UPDATE and checks once more whether its wait is over.
Either the sender sees the run waiting, or the run sees what was sent, so no wake-up is lost.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from enum import Enum, auto

from django_durable.core.run import Fence, Wait
from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.database.retry import transaction
from django_durable.database.statements import text_array, uuid_array
from django_durable.models.transitions import announce, together
from django_durable.runs.ownership import fetch_as_owner, fetch_checked


class SuspendResult(Enum):
    """The result of an attempt to suspend a run."""

    WAITS = auto()
    HAS_COME = auto()  # The wait is already over, so the run continues in its worker.
    SUPERSEDED = auto()


def suspend(fence: Fence, wait: Wait, using: str) -> SuspendResult:
    """Suspend the run unless its wait is already over.

    The run is locked FOR UPDATE first, and then the awaited runs are locked in id order.
    """
    with transaction(using):
        if not fetch_as_owner(fence, "lock_run_before_wait", using):
            return SuspendResult.SUPERSEDED
        if _has_come(fence, wait, using):
            return SuspendResult.HAS_COME
        suspend_all([(fence, wait)], using)
    return SuspendResult.WAITS


def suspend_all(waits: Sequence[tuple[Fence, Wait]], using: str) -> set[Fence]:
    """Suspend runs in one statement. Return the fences that still owned their runs."""
    if not waits:
        return set()
    params = {
        "ids": text_array(fence.workflow_id for fence, _ in waits),
        "tokens": uuid_array(fence.token for fence, _ in waits),
        "wakes": text_array(None if wait.until is None else wait.until.isoformat() for _, wait in waits),
        "topics": text_array(wait.topic for _, wait in waits),
        "several": text_array(json.dumps(wait.topics) if wait.topics else None for _, wait in waits),
    }
    with together(using):
        (rows,) = fetch_checked([("update_suspended", params)], [fence for fence, _ in waits], using)
        held = {Fence(*row) for row in rows}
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
    """Wake the runs that wait for these runs, which ended in the open transaction."""
    if settled and statements.fetch("update_woken_by_result", {"ids": list(settled)}, using):
        notify_workers(using)


def wake_for_event(workflow_id: str, key: str, using: str) -> None:
    """Wake the runs that wait for this event, which was set in the open transaction."""
    if statements.fetch("update_woken_by_event", {"topic": f"event {workflow_id} {key}"}, using):
        notify_workers(using)


def wake_for_message(workflow_id: str, topic: str, using: str) -> None:
    """Wake the receiver of a message, which was sent in the open transaction."""
    if statements.fetch("update_woken_by_message", {"id": workflow_id, "topic": topic}, using):
        notify_workers(using)
