"""Keeps a run going while one of its asyncio tasks waits for a lock, a semaphore or a rate limiter.

Other runs may share the lock, so the task may be able to continue before any durable call has ended. Nothing
tells a suspended run about that. The run therefore stays in its worker for a while, and is then woken at
doubling intervals.

`locks` has to guess which waits these are. If it is wrong, the run stays in its worker needlessly, or is
suspended with a task that continues only when the run next wakes.
"""

import json
import time
from collections.abc import Iterable
from datetime import UTC, datetime

from django_durable.core.headers import LOCK_WAIT_HEADER
from django_durable.core.run import Wait
from django_durable.runs.writes import Change
from django_durable.workflows.concurrency.locks import LockWait
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.runtime.guards import warn_about_line
from django_durable.workflows.runtime.lines import UNKNOWN_LINE, find_project_line

LOCK_WAIT = 10.0  # seconds for which the run stays after its last result, and until it is first woken
LEFT_AT_LIMITER = (
    "Run %s %s is being suspended while it waits for a limiter outside of a step (%s). Each replay has to "
    "pass the limiter from the start, and may get no further. Use the limiter inside the step."
)


def should_stay(context: AsyncState, shared: list[LockWait]) -> bool:
    """Return whether these waits put off the suspension of a run whose durable calls are all waiting."""
    if not (shared and context.may_stay()) or context.host.stopping.is_set():
        return False
    if not context.host.shares_loop:  # drain() has to return, even if a task polls under a limiter.
        return time.monotonic() - context.activity.began < LOCK_WAIT
    # A replay takes a rate limiter's tokens again, so it would get no further than this execution.
    if any(wait.has_timer for wait in shared):
        return True
    return time.monotonic() - context.deliveries.timers.last_result_at < LOCK_WAIT


def schedule_wake(context: AsyncState) -> Wait:
    """Return a wait that ends when the run should try its locks again.

    The interval doubles for as long as the run is suspended at the same position.
    """
    run = context.run
    journal = context.journal
    now = journal.estimate_time()
    position = [
        run.id,
        run.headers.restarts,
        len(journal.history) + len(journal.history.attempts),
        journal.calls,
    ]
    last = run.headers.get(LOCK_WAIT_HEADER)
    has_moved = last is None or last["position"] != position
    if has_moved or last["until"] <= now:  # Otherwise, something else has woken the run.
        seconds = LOCK_WAIT if has_moved else 2 * last["seconds"]
        last = {"position": position, "seconds": seconds, "until": now + seconds}
        headers = json.dumps({LOCK_WAIT_HEADER: last})
        journal.commit(Change(run.fence, "update_added_headers", {"headers": headers}))
    return Wait(until=datetime.fromtimestamp(last["until"], UTC), purpose="a lock or a limiter")


def warn_about_limiters(context: AsyncState, waits: Iterable[LockWait]) -> None:
    """Warn about the tasks that are still waiting for a custom limiter when their run is suspended."""
    for wait in waits:
        if not wait.is_standard and not context.host.stopping.is_set():
            scope = context.branches.tasks.get(wait.task)
            line = find_project_line(wait.frames) or (scope and scope.line) or UNKNOWN_LINE
            warn_about_line(context, "limiter_in_body", LEFT_AT_LIMITER, line)
