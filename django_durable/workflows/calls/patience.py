"""Decides whether a run with many children stays in its worker slot or is suspended while it awaits one.

Each suspension costs a replay, which takes longer the more children there are. A parent that was suspended
after every child would therefore need quadratic time.
"""

from __future__ import annotations

import time
from collections.abc import Sequence

from django_durable.core.states import Status
from django_durable.workflows.runtime.context import SUSPENSION_COST, WorkflowContext
from django_durable.workflows.runtime.tasks import LINGER

MANY_CALLS = 32  # A shorter history replays so quickly that none of this pays off.
# A parent keeps its slot only while this many of the awaited runs are executing. Waiting parents thus hold at
# most a fifth of the slots, and can't keep all their children from starting.
MIN_EXECUTING = 4
SECONDS_PER_CALL = 0.002
MAX_SECONDS = 2.0


class Patience:
    """Decides how long a run that waits for other runs keeps its worker slot before it is suspended.

    Create an instance at the start of each wait.
    """

    def __init__(self, context: WorkflowContext) -> None:
        self._context = context
        self._began = time.monotonic()

    def lasts(self, statuses: Sequence[str]) -> bool:
        """Return whether to poll again instead of suspending, given the statuses of the awaited runs."""
        context = self._context
        if not context.in_worker or context.is_ending or context.is_worker_stopping:
            return False
        size = max(context.calls, len(context.awaited.children), len(statuses))
        if size < MANY_CALLS or statuses.count(Status.PENDING) < MIN_EXECUTING:
            return False
        return time.monotonic() - self._began < min(size * SECONDS_PER_CALL, MAX_SECONDS)


def get_poll_interval(runs: int) -> float:
    """Return the seconds between two polls, given the number of awaited runs."""
    return min(SUSPENSION_COST + runs * SECONDS_PER_CALL, LINGER)
