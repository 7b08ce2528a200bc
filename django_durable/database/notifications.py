"""Notifies listening workers that there may be work. Without a notification, their next poll finds it.

The payload is a *subject*, which tells workers what to read. Workers of releases before 0.4 react only to an
empty payload, so one follows each subject. An empty payload without a subject comes from such a release,
and may mean anything.

PostgreSQL takes one lock for the whole commit of every transaction that has sent a notification, including
the wait for the disk and for replicas. If all transactions notified, they would commit one at a time. So a
notification is normally sent after the commit, in a transaction of its own that has nothing to flush.

An enqueue saves that round trip by notifying in its own statement, provided that it gets an advisory lock.
Only one such transaction is open at a time, so none waits for another. Enqueues that don't get the lock
notify after their commit and never rely on the lock's holder, which may be slow or roll back.

A process sends about PER_SECOND notifications a second and drops the rest. It decides at the commit, so a
dropped notification always follows closely on a burst of delivered ones. Listeners measure the same rate,
and poll once more when a burst has ended.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from django.db import Error, connections

from django_durable import compat, sql
from django_durable.conf import settings
from django_durable.database import statements

READY = "ready "  # This is followed by the name of a queue, which has new runs to claim.
RUNS = "runs"  # Runs of any queue may be able to start, or may have woken.
TIMERS = "timers"  # A delay, a deadline or a turn may be due earlier than planned.
RUNS_AND_TIMERS = "runs and timers"
ANYTHING = "anything"  # This includes the settings of queues.

PER_SECOND = 10
# Notifications are dropped when fewer than this many permits are left. An enqueue needs only one, so a permit
# that is refilled during an enqueue is saved for the next enqueue, which uses it without a round trip.
RESERVE = 2
MAX_SILENCE = (RESERVE + 1) / PER_SECOND  # seconds after a burst in which notifications may be dropped

logger = logging.getLogger("django_durable")


class Throttle:
    """A token bucket that gains `rate` permits a second, and holds at most one second's worth."""

    def __init__(self, rate: float) -> None:
        self.rate = rate
        self._full_at = 0.0
        self._lock = threading.Lock()

    @property
    def permits(self) -> float:
        return self.rate * (1 - max(0.0, self._full_at - time.monotonic()))

    def take(self, count: int = 1) -> None:
        """Use up permits, or as many as are left."""
        with self._lock:
            now = time.monotonic()
            self._full_at = min(max(self._full_at, now) + count / self.rate, now + 1)


_throttle = Throttle(PER_SECOND)


def notify_workers(using: str, subject: str = RUNS_AND_TIMERS) -> None:
    """Notify the workers when the caller's transaction commits, or now if there is none."""
    if settings().notify:
        _call_on_commit(_AfterCommit(using, subject))


def fetch_and_notify(name: str, params: Mapping[str, Any], using: str, subject: str) -> statements.Rows:
    """Run a statement whose last column is `notify_at_commit`. Notify the workers if it returns a row."""
    is_enabled = settings().notify
    may_notify = is_enabled and _throttle.permits >= 1
    rows = statements.fetch(name, {**params, "notify": subject if may_notify else None}, using)
    if is_enabled and rows:
        _call_on_commit(_AfterCommit(using, None if rows[0][-1] else subject))
    return rows


def parse_subjects(payloads: Sequence[str]) -> set[str]:
    """Return the subjects of notifications that arrived in this order. Unknown payloads are ignored."""
    subjects, follows_subject = set(), False
    for payload in payloads:
        if not payload and not follows_subject:
            subjects.add(ANYTHING)
        follows_subject = payload.startswith(READY) or payload in (RUNS, TIMERS, RUNS_AND_TIMERS, ANYTHING)
        if follows_subject:
            subjects.add(payload)
    return subjects


class _AfterCommit(NamedTuple):
    """A commit hook that sends a notification. Without a subject, it counts one that the transaction sent."""

    using: str
    subject: str | None

    def __call__(self) -> None:
        if self.subject is None:
            _throttle.take()
        elif _throttle.permits >= RESERVE:
            _throttle.take()
            try:
                _send(self.using, self.subject)
            except Error as error:  # The work is committed, so the caller must not see a failure.
                extra = {"event": "notify_failed", "database": self.using}
                logger.warning("Could not notify the workers, which will poll: %s", error, extra=extra)


def _call_on_commit(hook: _AfterCommit) -> None:
    connection: Any = connections[hook.using]
    if not connection.in_atomic_block and connection.get_autocommit():
        hook()
    elif not compat.runs_commit_hooks(connection):
        if hook.subject is not None:
            _send(hook.using, hook.subject)
    elif hook not in compat.list_commit_hooks(connection):
        connection.on_commit(hook)


def _send(using: str, subject: str) -> None:
    """Send the bare statement. It reads no table, so it needs none of the usual planner settings."""
    with connections[using].cursor() as cursor:
        cursor.execute(sql.load("notify_workers"), {"notify": subject})
