"""Uses PostgreSQL's NOTIFY to tell workers about new work, which they would otherwise find by polling.

Each notification's payload is a *subject*, such as "timers", which tells the workers what to check.
"""

from __future__ import annotations

import logging
import threading
import time
from collections import defaultdict
from collections.abc import Sequence
from typing import Any, NamedTuple

from django.db import Error, connections

from django_durable import compat, sql
from django_durable.conf import settings

READY = "ready "  # This is followed by the name of a queue, which has new runs to claim.
RUNS = "runs"  # Runs of any queue may be able to start, or may have woken.
TIMERS = "timers"  # A delay, a deadline or the next ordered run may be due earlier than planned.
RUNS_AND_TIMERS = "runs and timers"
ANYTHING = "anything"  # This includes the settings of queues.

# Each process drops notifications beyond this rate. That only happens right after a burst of delivered ones,
# so listeners poll once more when a burst has ended.
PER_SECOND = 10
# The seconds after a burst in which notifications may be dropped: the time to gain a permit, and a margin.
MAX_SILENCE = 3 / PER_SECOND

logger = logging.getLogger("django_durable")


class Throttle:
    """Limits notifications to `rate` a second, with bursts of up to one second's worth (a token bucket)."""

    def __init__(self, rate: float) -> None:
        self.rate = rate
        self._full_at = 0.0
        self._lock = threading.Lock()

    @property
    def permits(self) -> float:
        return self.rate * (1 - max(0.0, self._full_at - time.monotonic()))

    def take(self, count: int = 1) -> None:
        """Take `count` tokens from the bucket, or all that are left if there are fewer."""
        with self._lock:
            now = time.monotonic()
            self._full_at = min(max(self._full_at, now) + count / self.rate, now + 1)


# Each database has its own throttle, because its listeners cannot see a burst in another one.
_throttles: defaultdict[str, Throttle] = defaultdict(lambda: Throttle(PER_SECOND))


def notify_workers(using: str, subject: str = RUNS_AND_TIMERS) -> None:
    """Send the workers a PostgreSQL notification once the caller's transaction, if any, has committed.

    `subject` tells them what to check for, such as new runs or due timers.
    """
    if settings().notify:
        # A transaction that has notified holds a global lock while its commit waits for the disk and for
        # replicas. So notify in a separate transaction, which writes nothing.
        _call_on_commit(_AfterCommit(using, subject))


def parse_subjects(payloads: Sequence[str]) -> set[str]:
    """Return what these notifications ask a worker to check, as a set of constants such as RUNS or TIMERS."""
    subjects = set()
    follows_subject = False
    for payload in payloads:
        # An empty payload on its own comes from a release before 0.4.
        if not payload and not follows_subject:
            subjects.add(ANYTHING)
        follows_subject = payload.startswith(READY) or payload in (RUNS, TIMERS, RUNS_AND_TIMERS, ANYTHING)
        if follows_subject:
            subjects.add(payload)
    return subjects


class _AfterCommit(NamedTuple):
    """An `on_commit()` callback that notifies workers of new work, unless notifications are throttled."""

    using: str
    subject: str

    def __call__(self) -> None:
        throttle = _throttles[self.using]
        if throttle.permits >= 1:
            throttle.take()
            try:
                _send(self.using, self.subject)
            except Error as error:  # The work is committed, so the caller must not see a failure.
                extra = {"event": "notify_failed", "database": self.using}
                logger.warning("Could not notify the workers, which will poll: %s", error, extra=extra)


def _call_on_commit(hook: _AfterCommit) -> None:
    connection: Any = connections[hook.using]
    if not connection.in_atomic_block and connection.get_autocommit():
        hook()
    elif not (connection.in_atomic_block and connection.commit_on_exit):
        _send(hook.using, hook.subject)  # The caller commits by hand, so no hook would run.
    elif compat.runs_commit_hooks(connection) and hook not in compat.list_commit_hooks(connection):
        connection.on_commit(hook)  # A TestCase gets no hook, because it never commits.


def _send(using: str, subject: str) -> None:
    """Send the workers a PostgreSQL notification now, with `subject` as its payload."""
    # This reads no table, so it doesn't need the planner settings that statements.send() adds.
    with connections[using].cursor() as cursor:
        # This also sends an empty payload, the only kind that releases before 0.4 understand.
        cursor.execute(sql.load("notify_workers"), {"notify": subject})
