"""Remembers the oldest claim that still runs, so that counting skips all runs that ended before it.

A claim draws a number for each run from an increasing sequence. The run keeps the number exactly while it is
in flight, which includes waiting while it holds its slot. A run that returns to the queue loses its number,
and its next claim draws a new one. No statement changes the queue or the limit key of a run in flight.

Each counted *bucket* (a queue or a limit key) has an *oldest* number: no run of the bucket with a lower
number is in flight, or ever will be. Proof:

* A poll reads the last number drawn, L, and then which transactions hold the lock that a draw takes on the
  sequence. A transaction releases this lock only when it has ended and its writes are visible. When all of
  them have ended, the claims up to L are *over*: rolled back, or visible to every later statement.
* A count that begins after that sees every run in flight with a number up to L. Let m be the lowest number it
  finds. No run below min(m, L + 1) is in flight. None will be, because a run never gets its old number back
  and later numbers are above L. So this is the bucket's next oldest number.
* By the same argument, the count can begin at the bucket's previous oldest number.

The proof needs no lock on a bucket, and does not depend on which limits a claim knew. So a limit may be
created, changed, deleted and created again, and a fair queue is counted without locking its row. The count of
a claim is valid even if the claim rolls back. Only decreasing numbers would break the proof, so the next poll
detects a sequence that was set back, and a new connection starts with nothing remembered.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from collections.abc import Set as AbstractSet

from django.db import connections

from django_durable.database import statements

POLL_INTERVAL = 1.0  # seconds between polls; a count reads only the dead rows that accumulate in this time


class ClaimNumbers:
    """Polls the claim sequence to keep one claimer's `OldestInFlight` current; resets on a reconnect."""

    def __init__(self, using: str) -> None:
        self.using = using
        self._oldest = OldestInFlight()
        self._due = 0.0
        self._connection: object = None

    def refresh(self) -> OldestInFlight:
        """Return the numbers at which the next claim starts counting, after a poll if one is due.

        Inside atomic() the counts start at zero, because a rollback could undo the end of a run.
        """
        if connections[self.using].in_atomic_block:
            return OldestInFlight()
        self._forget_other_connection()
        if time.monotonic() >= self._due:
            self._due = time.monotonic() + POLL_INTERVAL
            self._poll()
        return self._oldest

    def _poll(self) -> None:
        """Read the last number drawn, then the open claims; the module's proof needs this order."""
        ((last,),) = statements.fetch("select_last_claim_number", {}, self.using) or [(None,)]
        if last is None:
            self._oldest = OldestInFlight()
            return
        under_way = statements.fetch("select_open_claims", {}, self.using)
        self._oldest.note_poll(last, {transaction for (transaction,) in under_way})

    def _forget_other_connection(self) -> None:
        connections[self.using].ensure_connection()
        connection = connections[self.using].connection
        if connection is not self._connection:
            self._oldest = OldestInFlight()
            self._due = 0.0
            self._connection = connection


FROM_NOTHING = 0
MOST_BUCKETS = 20_000


class OldestInFlight:
    """The lowest claim number that may be in flight in each bucket, as known to one process."""

    __slots__ = ("_last", "_of", "_over", "_under_way")

    def __init__(self) -> None:
        self._of: dict[str, int] = {}
        self._over = 0
        self._last = 0  # claims up to this number are over when all of `_under_way` have ended
        self._under_way: AbstractSet[str] = frozenset()

    def note_poll(self, last: int, under_way: AbstractSet[str]) -> None:
        """Record the last number drawn, and the claim transactions still open after it was read."""
        if last < self._last:
            self._of, self._over, self._last, self._under_way = {}, 0, 0, frozenset()
        if self._under_way.isdisjoint(under_way):
            self._over, self._last, self._under_way = self._last, last, under_way
        if not under_way:
            self._over = last

    def of(self, bucket: str) -> int:
        """Return the claim number at which a count of this bucket can start."""
        return self._of.get(bucket, FROM_NOTHING)

    @property
    def buckets(self) -> Iterable[str]:
        """The buckets whose oldest number is known."""
        return self._of.keys()

    def note(self, bucket: str, first: int | None) -> None:
        """Record the lowest number found by a count that began at `of(bucket)` after the last poll."""
        if bucket not in self._of and len(self._of) >= MOST_BUCKETS:
            self._of.clear()
        behind = self._over + 1
        self._of[bucket] = behind if first is None else min(first, behind)
