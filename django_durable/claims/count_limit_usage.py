"""Counts the usage of each limit that a claim meets, a first time before it locks anything.

Counting limits as their rows are read is fast if few are full. A claim that meets many full limits fetches
the list of all of them, and then skips their rows and groups.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any
from uuid import UUID

from django_durable.claims.count_from_oldest import OldestInFlight
from django_durable.claims.reserve_for_other_queues import UrgentElsewhere
from django_durable.database import statements
from django_durable.queues.free_capacity import FreeCapacity
from django_durable.queues.limits import (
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

MANY_FULL = 20  # after this many full keys or partitions, there are likely more
MOST_LIMITS = 2000  # the most limits that are checked; each takes about a microsecond


def full_keys(oldest: OldestInFlight, using: str) -> list[str]:
    """Return the limit keys that have no capacity left, over all queues."""
    known = _likely_first(limited_keys(oldest.buckets))
    params = {
        "most": MOST_LIMITS,
        "keys": SEPARATOR.join(known),
        "oldest": SEPARATOR.join(str(oldest.of(limit_bucket(key))) for key in known),
    }
    ((joined, firsts),) = statements.fetch("select_full_limits", params, using)
    if joined is None:
        return []
    keys: list[str] = joined.split(SEPARATOR)
    for key, first in zip(keys, firsts.split(SEPARATOR), strict=True):
        if first:
            oldest.note(limit_bucket(key), int(first))
    return keys


def _likely_first(keys: list[str]) -> list[str]:
    """Return at most MOST_LIMITS keys, the first by name; the others are counted from zero."""
    return keys if len(keys) <= MOST_LIMITS else sorted(keys)[:MOST_LIMITS]


def full_partitions(limits: QueueLimits, counted: dict[str, Any], using: str) -> list[str | None]:
    """Return the queue's partitions that are at their concurrency limit, overall or on this worker."""
    partition = limits.of_partition
    params = {"of_fleet": partition.concurrency, "of_worker": partition.worker_concurrency}
    ((joined,),) = statements.fetch("select_full_partitions", {**counted, **params}, using)
    return [] if joined is None else [name or None for name in joined.split(SEPARATOR)]


MANY_KEYS = 100  # with more new keys at once, it pays to check first whether only a few have a limit
FULL_KEY = KeyCapacity(0, False)


def counted_from(queue: str, executor: UUID, oldest: OldestInFlight) -> dict[str, Any]:
    """Return the SQL parameters for counting a queue from its oldest run in flight."""
    return {"queue": queue, "executor": executor, "oldest": oldest.of(queue_bucket(queue))}


class UsageCounter:
    """Counts limit usage for one claim: `read` counts new keys, `lock` recounts them under lock."""

    def __init__(
        self,
        queue: str,
        limits: QueueLimits,
        slots: int,
        *,
        executor: UUID,
        using: str,
        oldest: OldestInFlight,
        in_flight: Sequence[tuple[Any, ...]] | None = None,
        elsewhere: UrgentElsewhere | None = None,
    ) -> None:
        """Count the queue's usage; `in_flight` is the result of the count query, if it already ran."""
        self.elsewhere = elsewhere or UrgentElsewhere()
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
        self._by_partition: dict[str | None, ScopeUsage] | None = None  # all partitions; only for fair queues
        self._count_queue(in_flight)

    @property
    def capacity(self) -> FreeCapacity:
        return free_capacity(self.limits, self.usage, self.slots)

    @property
    def _counted(self) -> dict[str, Any]:
        return counted_from(self.queue, self.executor, self.oldest)

    def _fetch(self, statement: str, **more: Any) -> list[tuple[Any, ...]]:
        return statements.fetch(statement, {**self._counted, **more}, self.using)

    def read(self, keys: Iterable[str | None], partitions: Iterable[str | None]) -> bool:
        """Count the keys and partitions not seen before; return whether any has a limit."""
        new = {key for key in keys if key is not None} - self._met
        counted = self.limits.any_keys and self._meet(new)
        return self._count_partitions(set(partitions)) or counted

    def lock(self, keys: Mapping[str, int]) -> tuple[set[str], bool]:
        """Lock the limit rows of the keys that no peer holds, and recount these keys under the locks.

        `keys` maps each key to the rank of its first run in this queue. Capacity is briefly reserved for runs
        of higher priority in other queues. Returns the locked keys, and whether any has less capacity than
        before.
        """
        ranks = {"ranks": list(keys.values()), "below": max(keys.values()), "queue": self.queue}
        queries: list[statements.Statement] = [
            ("lock_limits", {"keys": SEPARATOR.join(keys)}),
            ("select_capacity_of_limits", self._key_params(keys)),
            ("select_urgent_elsewhere", {"keys": SEPARATOR.join(keys), **ranks}),
        ]
        locked, counted, urgent = statements.fetch_all(queries, self.using)
        held = {key for (key,) in locked}
        before = {key: self.usage.keys.pop(key) for key in held}
        left = self.elsewhere.reserved(keys, dict(urgent))
        now = {
            key: capacity._replace(free=capacity.free - left.get(key, 0))
            for key, capacity in self._key_capacities(counted).items()
            if key in held
        }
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
        """Recount the runs in flight after peers claimed rows, which adds to the load of groups."""
        self.usage.busy = {}
        self._count_queue()
        before = self.usage.partitions
        self.usage.partitions = {name: use for name, use in before.items() if use is USED_UP}
        self._count_partitions(set(before))

    def mark_full(self, keys: Iterable[str]) -> None:
        """Treat the keys as full, because a peer has locked their limit rows."""
        for key in keys:
            self.usage.keys[key] = FULL_KEY

    def _count_queue(self, in_flight: Sequence[tuple[Any, ...]] | None = None) -> None:
        fleet, here, starts = 0, 0, 0
        if self.limits.fair:
            rows = self._fetch("select_running_by_group") if in_flight is None else in_flight
            fleet, here = self._count_groups(rows)
        elif self.limits.counts_in_flight:
            ((fleet, here, first),) = in_flight or self._fetch("select_running_count")
            self.oldest.note(queue_bucket(self.queue), first)
        if self.limits.rate_limit is not None:
            starts = sum(self._starts([queue_bucket(self.queue)], self.limits.rate_period).values())
        self.usage.queue = ScopeUsage(fleet, here, starts)

    def _count_groups(self, in_flight: Sequence[tuple[Any, ...]]) -> tuple[int, int]:
        """Record the counts by group and partition; return the totals of all workers and this one."""
        self._by_partition = {}
        busy = self.usage.busy
        for partition, group, fleet, here, _ in in_flight:
            busy[group] = busy.get(group, 0) + fleet
            before = self._by_partition.get(partition, ScopeUsage())
            self._by_partition[partition] = ScopeUsage(before.fleet + fleet, before.here + here)
        first = min((row[-1] for row in in_flight), default=None)
        self.oldest.note(queue_bucket(self.queue), first)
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
        limited = statements.fetch("select_limited_keys", {"most": MANY_KEYS}, self.using)
        return keys if len(limited) == MANY_KEYS else keys & {key for (key,) in limited}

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
        from_each = [str(self.oldest.of(limit_bucket(key))) for key in keys]
        return {"keys": SEPARATOR.join(keys), "oldest": SEPARATOR.join(from_each)}

    def _key_capacities(self, counted: Iterable[tuple[Any, ...]]) -> dict[str, KeyCapacity]:
        """Return the capacity of each counted key; note its oldest run unless it limits only a rate."""
        found = {}
        for key, free, counts_starts, counts_runs, first in counted:
            found[key] = KeyCapacity(free, counts_starts)
            if counts_runs:
                self.oldest.note(limit_bucket(key), first)
        return found

    def _count_partitions(self, partitions: set[str | None]) -> bool:
        new = partitions - self.usage.partitions.keys()
        if not self.limits.limits_partitions or not new:
            return False
        in_flight = self._in_flight_of(new)
        starts = self._starts_of(new)
        for partition in new:
            fleet, here, _ = in_flight.get(partition, ScopeUsage())
            self.usage.partitions[partition] = ScopeUsage(fleet, here, starts.get(partition, 0))
        return True

    def _learn_full_partitions(self) -> bool:
        """Fetch all full partitions, at most once per claim; a fair queue already knows them."""
        if self._knows_full_partitions or self._by_partition is not None or not self.limits.counts_in_flight:
            return False
        met = self.usage.partitions.values()
        if sum(partition_capacity(self.limits, use).is_full for use in met) < MANY_FULL:
            return False
        self._knows_full_partitions = True
        names = full_partitions(self.limits, self._counted, self.using)
        self.usage.partitions.update(dict.fromkeys(names, USED_UP))
        return True

    @property
    def _has_one_place_each(self) -> bool:
        limits = self.limits.of_partition
        return (limits.concurrency or limits.worker_concurrency) == 1

    def _in_flight_of(self, partitions: set[str | None]) -> dict[str | None, ScopeUsage]:
        if self._by_partition is not None or not self.limits.counts_in_flight:
            return self._by_partition or {}
        if self._knows_full_partitions and self._has_one_place_each:
            return {}  # every partition with a run in flight is already known to be full
        counted = self._fetch("select_running_by_partition", partitions=[name or "" for name in partitions])
        return {partition: ScopeUsage(fleet, here) for partition, fleet, here in counted}

    def _starts_of(self, partitions: set[str | None]) -> dict[str | None, int]:
        rate = self.limits.of_partition.rate
        if rate is None:
            return {}
        buckets = {partition_bucket(self.queue, partition): partition for partition in partitions}
        starts = self._starts(list(buckets), rate.period)
        return {buckets[bucket]: count for bucket, count in starts.items()}

    def _starts(self, buckets: Sequence[str], period: object) -> dict[str, int]:
        rows = statements.fetch(
            "select_start_counts", {"buckets": list(buckets), "period": period}, self.using
        )
        return dict(rows)
