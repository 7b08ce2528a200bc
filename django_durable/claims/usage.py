"""Counts how much of each limit is in use.

A claim draws a number for each run from an increasing sequence. The run keeps this *claim number* for exactly
as long as it is in flight, which includes waiting while it holds its slot. A run that returns to the queue
loses its number, and its next claim draws a new one. No statement changes the queue or the limit key of a run
in flight.

Each counted *bucket* (a queue or a limit key) has an *oldest* number: no run of the bucket with a lower
number is in flight, or ever will be. Proof:

* A poll reads the last number drawn, L, and then which transactions hold the lock that a draw takes on the
  sequence. A transaction releases this lock only when it has ended and its writes are visible. When all of
  them have ended, the claims up to L are *over*: rolled back, or visible to every later statement.
* A count that begins after that point sees every run in flight with a number up to L. Let m be the lowest
  number it finds. No run below min(m, L + 1) is in flight, and none ever will be, because a run never gets
  its old number back and later numbers are above L. So this is the bucket's next oldest number.
* By the same argument, the count can begin at the bucket's previous oldest number.

The proof needs no lock on a bucket, and does not depend on which limits a claim knew. So a limit may be
created, changed, deleted and created again, and a fair queue is counted without locking its row. The count of
a claim is valid even if the claim rolls back, unless the same transaction ended runs. In that case, and on a
new connection, everything is forgotten. Decreasing numbers would break the proof too, so the next poll
detects a sequence that was set back.

A claim counts the usage of a limit when it first reads a run that is subject to it, which is fast if few
limits are full. A claim that finds many full limits fetches the list of all of them instead, and then skips
their rows and groups.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Any
from uuid import UUID

from django.db import connections

from django_durable.database import statements
from django_durable.database.statements import Rows, Statement, text_array
from django_durable.planner.capacity import FreeCapacity
from django_durable.planner.limits import (
    SEPARATOR,
    USED_UP,
    KeyCapacity,
    QueueLimits,
    ScopeUsage,
    Usage,
    free_capacity,
    limit_bucket,
    limited_keys,
    partition_bucket,
    partition_capacity,
    queue_bucket,
)

# The seconds between polls. A count reads only the dead rows that accumulate in this time.
POLL_INTERVAL = 1.0

# A claim that has seen this many full keys or partitions is likely to find more.
MANY_FULL = 20
# The maximum number of limits to check. Each takes about a microsecond.
MOST_LIMITS = 2000


class ClaimNumbers:
    """Polls the claim sequence to keep one claimer's `OldestInFlight` current. A reconnect resets it."""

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
        """Read the last number drawn, then the open claims. The module docstring's proof needs this order."""
        ((last,),) = statements.fetch("select_last_claim_number", {}, self.using) or [(None,)]
        if last is None:
            self._oldest = OldestInFlight()
            return
        in_progress = statements.fetch("select_open_claims", {}, self.using)
        self._oldest.record_poll(last, {transaction for (transaction,) in in_progress})

    def forget(self) -> None:
        self._oldest, self._due = OldestInFlight(), 0.0

    def _forget_other_connection(self) -> None:
        connections[self.using].ensure_connection()
        connection = connections[self.using].connection
        if connection is not self._connection:
            self.forget()
            self._connection = connection


FROM_START = 0
MOST_BUCKETS = 20_000


class OldestInFlight:
    """The lowest claim number that may be in flight in each bucket, as known to one process."""

    __slots__ = ("_in_progress", "_last", "_oldest", "_over")

    def __init__(self) -> None:
        self._oldest: dict[str, int] = {}
        self._over = 0
        # The claims up to this number are over once all transactions in `_in_progress` have ended.
        self._last = 0
        self._in_progress: AbstractSet[str] = frozenset()

    def record_poll(self, last: int, in_progress: AbstractSet[str]) -> None:
        """Record the last number drawn, and the claim transactions still open after it was read."""
        if last < self._last:
            self._oldest, self._over, self._last, self._in_progress = {}, 0, 0, frozenset()
        if self._in_progress.isdisjoint(in_progress):
            self._over, self._last, self._in_progress = self._last, last, in_progress
        if not in_progress:
            self._over = last

    def get(self, bucket: str) -> int:
        """Return the claim number at which a count of this bucket can start."""
        return self._oldest.get(bucket, FROM_START)

    @property
    def buckets(self) -> Iterable[str]:
        """The buckets whose oldest number is known."""
        return self._oldest.keys()

    def record(self, bucket: str, first: int | None) -> None:
        """Record the lowest number found by a count that began at `get(bucket)` after the last poll."""
        if bucket not in self._oldest and len(self._oldest) >= MOST_BUCKETS:
            self._oldest.clear()
        behind = self._over + 1
        self._oldest[bucket] = behind if first is None else min(first, behind)


def full_keys(oldest: OldestInFlight, using: str) -> list[str]:
    """Return the limit keys that have no capacity left, across all queues."""
    known = _likely_first(limited_keys(oldest.buckets))
    params = {
        "most": MOST_LIMITS,
        "keys": SEPARATOR.join(known),
        "oldest": SEPARATOR.join(str(oldest.get(limit_bucket(key))) for key in known),
    }
    ((joined, firsts),) = statements.fetch("select_full_limits", params, using)
    if joined is None:
        return []
    keys: list[str] = joined.split(SEPARATOR)
    for key, first in zip(keys, firsts.split(SEPARATOR), strict=True):
        if first:
            oldest.record(limit_bucket(key), int(first))
    return keys


def _likely_first(keys: list[str]) -> list[str]:
    """Return the first MOST_LIMITS keys by name. The counts of the others start at claim number zero."""
    return keys if len(keys) <= MOST_LIMITS else sorted(keys)[:MOST_LIMITS]


def full_partitions(limits: QueueLimits, counted: dict[str, Any], using: str) -> list[str | None]:
    """Return the queue's partitions that are at their concurrency limit, overall or on this worker."""
    partition = limits.of_partition
    params = {"of_fleet": partition.concurrency, "of_worker": partition.worker_concurrency}
    ((joined,),) = statements.fetch("select_full_partitions", {**counted, **params}, using)
    return [] if joined is None else [name or None for name in joined.split(SEPARATOR)]


# With more new keys than this at once, it is faster to check first whether only a few keys have a limit.
MANY_KEYS = 100
FULL_KEY = KeyCapacity(0, False)


def build_count_params(queue: str, executor: UUID, oldest: OldestInFlight) -> dict[str, Any]:
    """Return the SQL parameters for counting a queue from its oldest run in flight."""
    return {"queue": queue, "executor": executor, "oldest": oldest.get(queue_bucket(queue))}


def build_counts(limits: QueueLimits, counted: Mapping[str, Any]) -> list[Statement]:
    """Build the statements that count a queue's runs in flight and its starts, if its limits need them."""
    counts: list[Statement] = []
    if limits.counts_in_flight:
        counts.append(("select_running_by_group" if limits.fair else "select_running_count", counted))
    if limits.rate_limit is not None:
        window = {"buckets": [queue_bucket(counted["queue"])], "period": limits.rate_period}
        counts.append(("select_start_counts", window))
    return counts


class UsageCounter:
    """Counts the usage of limits for one claim. `read` counts new keys, and `lock` recounts them."""

    def __init__(
        self,
        queue: str,
        limits: QueueLimits,
        slots: int,
        *,
        executor: UUID,
        using: str,
        oldest: OldestInFlight,
        counts: Sequence[Rows] | None = None,
    ) -> None:
        """Count the queue's usage. `counts` has the rows of `build_counts`, if they were already read."""
        self.queue = queue
        self.limits = limits
        self.slots = slots
        self.using = using
        self.executor = executor
        self.oldest = oldest
        self.usage = Usage()
        self._met: set[str] = set()
        self._knows_full_keys = False
        self._knows_full_partitions = False
        self._by_partition: dict[str | None, ScopeUsage] | None = None  # all partitions, if they are known
        self._count_queue(counts)

    @property
    def capacity(self) -> FreeCapacity:
        return free_capacity(self.limits, self.usage, self.slots)

    @property
    def _counted(self) -> dict[str, Any]:
        return build_count_params(self.queue, self.executor, self.oldest)

    def read(self, keys: Iterable[str | None], partitions: Iterable[str | None]) -> bool:
        """Count the keys and partitions not seen before; return whether any has a limit."""
        new = {key for key in keys if key is not None} - self._met
        counted = self.limits.any_keys and self._meet(new)
        return self._count_partitions(set(partitions)) or counted

    def lock(self, keys: Collection[str]) -> tuple[set[str], bool]:
        """Lock the limits of the keys that no peer holds, and recount these keys under the locks.

        Return the locked keys, and whether any of them has less capacity than before.
        """
        queries: list[Statement] = [
            ("lock_limits", {"keys": SEPARATOR.join(keys)}),
            ("select_capacity_of_limits", self._key_params(keys)),
        ]
        locked, counted = statements.fetch_all(queries, self.using)
        held = {key for (key,) in locked}
        before = {key: self.usage.keys.pop(key) for key in held}
        now = {key: capacity for key, capacity in self._key_capacities(counted).items() if key in held}
        self.usage.keys.update(now)
        return held, any(now[key].free < before[key].free for key in now)

    def learn_full(self) -> bool:
        """Fetch all full keys or partitions if many were seen; return whether the usage changed."""
        learned = not self._knows_full_keys and self._met_many_full_keys and self._learn_full_keys()
        return self._learn_full_partitions() or learned

    @property
    def _met_many_full_keys(self) -> bool:
        return sum(self._is_full(key) for key in self._met) >= MANY_FULL

    def recount_groups(self) -> None:
        """Recount the runs in flight. Rows that peers have claimed add to the load of their groups."""
        self.usage.busy = {}
        self._count_queue()
        before = self.usage.partitions
        self.usage.partitions = {name: use for name, use in before.items() if use is USED_UP}
        self._count_partitions(set(before))

    def mark_full(self, keys: Iterable[str]) -> None:
        """Treat the keys as full, because a peer has locked their limits."""
        for key in keys:
            self.usage.keys[key] = FULL_KEY

    def _count_queue(self, counts: Sequence[Rows] | None = None) -> None:
        if counts is None:
            queries = build_counts(self.limits, self._counted)
            counts = statements.fetch_all(queries, self.using) if queries else []
        fleet, here = 0, 0
        if self.limits.fair:
            fleet, here = self._count_groups(counts[0])
        elif self.limits.counts_in_flight:
            ((fleet, here, first),) = counts[0]
            self.oldest.record(queue_bucket(self.queue), first)
            self._by_partition = None if fleet else {}
        starts = 0 if self.limits.rate_limit is None else counts[-1][0][1]
        self.usage.queue = ScopeUsage(fleet, here, starts)

    def _count_groups(self, in_flight: Rows) -> tuple[int, int]:
        """Record the counts by group and partition; return the totals of all workers and this one."""
        self._by_partition = {}
        busy = self.usage.busy
        for partition, group, fleet, here, _ in in_flight:
            busy[group] = busy.get(group, 0) + fleet
            before = self._by_partition.get(partition, ScopeUsage())
            self._by_partition[partition] = ScopeUsage(before.fleet + fleet, before.here + here)
        first = min((row[-1] for row in in_flight), default=None)
        self.oldest.record(queue_bucket(self.queue), first)
        uses = self._by_partition.values()
        return sum(use.fleet for use in uses), sum(use.here for use in uses)

    def _meet(self, keys: set[str]) -> bool:
        learned = len(keys) > MANY_KEYS and self._learn_full_keys()
        self._met |= keys
        return self._count_keys(self._limited(keys - self.usage.keys.keys())) or learned

    def _is_full(self, key: str) -> bool:
        return key in self.usage.keys and self.usage.keys[key].free <= 0

    def _learn_full_keys(self) -> bool:
        """Fetch all full limit keys, at most once per claim; return whether it found any."""
        if self._knows_full_keys:
            return False
        self._knows_full_keys = True
        keys = full_keys(self.oldest, self.using)
        self.usage.keys.update(dict.fromkeys(keys, FULL_KEY))
        return bool(keys)

    def _limited(self, keys: set[str]) -> set[str]:
        if len(keys) <= MANY_KEYS:
            return keys
        limited = [key for (key,) in statements.fetch("select_limited_keys", {"most": MANY_KEYS}, self.using)]
        may_be_more = len(limited) == MANY_KEYS or any(key.endswith("*") for key in limited)
        return keys if may_be_more else keys.intersection(limited)

    def _count_keys(self, keys: Collection[str]) -> bool:
        if not keys:
            return False
        found = self._key_capacities(
            statements.fetch("select_capacity_of_limits", self._key_params(keys), self.using)
        )
        for key in keys:
            self.usage.keys.pop(key, None)
        self.usage.keys.update(found)
        return bool(found)

    def _key_params(self, keys: Iterable[str]) -> dict[str, str]:
        """Return the keys and the number at which each count starts, as joined SQL parameters."""
        from_each = [str(self.oldest.get(limit_bucket(key))) for key in keys]
        return {"keys": SEPARATOR.join(keys), "oldest": SEPARATOR.join(from_each)}

    def _key_capacities(self, counted: Iterable[tuple[Any, ...]]) -> dict[str, KeyCapacity]:
        """Return each counted key's capacity, and record its oldest run unless it has only a rate limit."""
        found = {}
        for key, free, counts_starts, counts_runs, first in counted:
            found[key] = KeyCapacity(free, counts_starts)
            if counts_runs:
                self.oldest.record(limit_bucket(key), first)
        return found

    def _count_partitions(self, partitions: set[str | None]) -> bool:
        new = partitions - self.usage.partitions.keys()
        if not self.limits.limits_partitions or not new:
            return False
        in_flight = self._count_in_flight(new)
        starts = self._count_starts(new)
        for partition in new:
            fleet, here, _ = in_flight.get(partition, ScopeUsage())
            self.usage.partitions[partition] = ScopeUsage(fleet, here, starts.get(partition, 0))
        return True

    def _learn_full_partitions(self) -> bool:
        """Fetch all full partitions, at most once per claim, unless all partitions are already counted."""
        if self._knows_full_partitions or self._by_partition is not None or not self.limits.counts_in_flight:
            return False
        met = self.usage.partitions.values()
        if sum(partition_capacity(self.limits, use).is_full for use in met) < MANY_FULL:
            return False
        self._knows_full_partitions = True
        names = full_partitions(self.limits, self._counted, self.using)
        self.usage.partitions.update(dict.fromkeys(names, USED_UP))
        return True

    def _count_in_flight(self, partitions: set[str | None]) -> dict[str | None, ScopeUsage]:
        if self._by_partition is not None or not self.limits.counts_in_flight:
            return self._by_partition or {}
        limits = self.limits.of_partition
        if self._knows_full_partitions and (limits.concurrency or limits.worker_concurrency) == 1:
            return {}  # Every partition with a run in flight is already known to be full.
        params = {**self._counted, "partitions": text_array(name or "" for name in partitions)}
        counted = statements.fetch("select_running_by_partition", params, self.using)
        return {partition: ScopeUsage(fleet, here) for partition, fleet, here in counted}

    def _count_starts(self, partitions: set[str | None]) -> dict[str | None, int]:
        rate = self.limits.of_partition.rate
        if rate is None:
            return {}
        buckets = {partition_bucket(self.queue, partition): partition for partition in partitions}
        params = {"buckets": text_array(buckets), "period": rate.period}
        starts = statements.fetch("select_start_counts", params, self.using)
        return {buckets[bucket]: count for bucket, count in starts}
