"""Tracks where a count of runs in progress can start.

Runs are numbered as they are claimed (their *claim number*, `claim_seq`). A count of the runs in progress
starts at the lowest number that may still be in use, and so skips the dead index entries of finished runs.
"""

# A run keeps its number for exactly as long as it counts toward limits, which can include time spent waiting.
# If it returns to the queue, it loses the number, and gets a new one when it is next claimed. Its queue,
# partition and limit key never change while it has the number.
#
# Each queue and limit key (a *bucket*) has a *bound* at which its counts start, its *oldest* number. No run
# of the bucket with a lower number is in progress (*in flight*), or ever will be. Proof:
#
# * A poll reads the last number drawn, L, and then which transactions hold the lock that a draw takes on the
#   sequence. A transaction releases this lock only when it has ended and its writes are visible. When all of
#   them have ended, the claims up to L are *over*: rolled back, or visible to every later statement.
# * A count that begins after that point sees every run in flight with a number up to L. Let m be the lowest
#   number it finds. No run below min(m, L + 1) is in flight, and none ever will be, because a run never gets
#   its old number back and later numbers are above L. So this is the bucket's next oldest number.
# * By the same argument, the count can begin at the bucket's previous oldest number.
#
# The proof needs no lock on a bucket, and doesn't depend on which limits exist. Limits can therefore be
# created, changed and deleted freely, and a fair queue is counted without locking its row. A bound stays
# valid even if its transaction rolls back, unless that transaction also finished some runs. To be safe, all
# bounds are discarded after an error and on a new connection. They are also discarded if a poll finds that
# the sequence has gone backward.

import time
from collections.abc import Collection, Sequence, Set

from django.db import connections

from django_durable.database.connections import get_driver_connection
from django_durable.database.statements import Rows, Statement
from django_durable.planner.limits import limit_bucket

# The seconds between polls. A count reads only the dead rows that accumulate in this time.
POLL_INTERVAL = 1.0


class ClaimNumbers:
    """Polls the sequence that numbers claimed runs, so that counts of runs in progress can skip old rows."""

    def __init__(self, using: str, sequence: str = "durable_claim_seq") -> None:
        self.using = using
        self._params = {"sequence": sequence}
        self._connection: object = None
        self.forget()

    def forget(self) -> None:
        self.oldest = OldestInFlight()
        self._due = 0.0
        self._is_usable = False  # whether the sequence always increases, and this role may read pg_locks

    def forget_if_unreliable(self) -> None:
        """Clear the cached claim numbers if the database connection is new or inside atomic()."""
        connection = get_driver_connection(self.using)
        # A rollback or a failover could put a finished run back in progress.
        if connections[self.using].in_atomic_block or connection is not self._connection:
            self.forget()
            self._connection = connection

    def build_poll(self) -> list[Statement]:
        """Return the queries that poll the sequence that numbers claimed runs, or [] if no poll is due."""
        if time.monotonic() < self._due:
            return []
        # The proof at the top of this module depends on the order of the two statements.
        last: Statement = ("select_last_number", self._params)
        return [last, ("select_open_draws", self._params)] if self._is_usable else [last]

    def apply_poll(self, results: Sequence[Rows]) -> None:
        """Update the cached claim numbers from the results of the queries from `build_poll()`."""
        if not results:
            return
        ((last,),) = results[0] or [(None,)]
        if not self._is_usable:
            self._is_usable = last is not None
            self._due = 0.0 if self._is_usable else time.monotonic() + POLL_INTERVAL
        elif last is None or last < self.oldest.last:
            # The sequence may have gone backward, so counts could miss runs in progress. This replaces
            # `oldest`, and the caller must repeat any count that used the previous one.
            self.forget()
        else:
            self.oldest.record_poll(last, {transaction for (transaction,) in results[1]})
            self._due = time.monotonic() + POLL_INTERVAL


FROM_START = 0
MAX_BUCKETS = 20_000


class OldestInFlight:
    """Caches how far back to look when counting the runs in progress of each queue and limit key."""

    def __init__(self) -> None:
        # For each queue and limit key, a claim number (`claim_seq`) below which no run is in progress.
        self._oldest: dict[str, int] = {}
        self._over = 0
        # Once the transactions in `_in_progress` have ended, all claims up to this number have ended too.
        self.last = 0
        self._in_progress: Set[str] = frozenset()

    def record_poll(self, last: int, in_progress: Set[str]) -> None:
        """Note which claims may be uncommitted, so that later counts of runs in progress don't skip them."""
        # `in_progress` has the ids of the open transactions that have drawn claim numbers. Until they end,
        # they may still commit runs with numbers up to `last`, the sequence's latest value.
        if self._in_progress.isdisjoint(in_progress):
            self._over = self.last
            self.last = last
            self._in_progress = in_progress
        if not in_progress:
            self._over = last

    def get(self, bucket: str) -> int:
        """Return the lowest claim number that a run in progress can have in this queue or limit key."""
        return self._oldest.get(bucket, FROM_START)

    @property
    def buckets(self) -> Collection[str]:
        """The queues and limit keys that have an entry in this cache."""
        return self._oldest.keys()

    def list_keys(self) -> dict[str, int]:
        """Return the result of `get()` for each limit key in this cache."""
        start = limit_bucket("")
        return {
            name.removeprefix(start): first for name, first in self._oldest.items() if name.startswith(start)
        }

    def record(self, bucket: str, first: int | None) -> None:
        """Cache where the next count of a queue's or limit key's runs in progress can start."""
        if bucket not in self._oldest and len(self._oldest) >= MAX_BUCKETS:
            self._oldest.clear()
        first_uncertain = self._over + 1
        # `first` is the lowest claim number that the last count found, if any. That count must have covered
        # all numbers from get(bucket) up, and must have begun after the last record_poll().
        self._oldest[bucket] = first_uncertain if first is None else min(first, first_uncertain)
