"""Computes how many more runs each limit lets a claim start."""

import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

# A row's (rank, line) in its queue. A smaller position is nearer the front.
Position = tuple[int, int]

# These positions lie outside the range of a smallint priority, but still fit an SQL integer in a row
# comparison.
HEAD: Position = (-(1 << 30), 0)
END: Position = (1 << 30, 0)

# The prefixes of group names. Each must be two characters long.
PARTITION = "p:"
LIMIT_KEY = "k:"

# Stands for infinity: an unlimited capacity, or the point at which a limit that never fills becomes full.
NEVER = sys.maxsize


class Candidate(NamedTuple):
    """A queued run that a claim has read and may take.

    Runs are queued in order of `rank`, the negated priority, and then of `line`, a unique sequence number.
    """

    id: str
    rank: int
    line: int
    partition: str | None = None
    limit_key: str | None = None

    @property
    def position(self) -> Position:
        return self.rank, self.line

    @property
    def group(self) -> str:
        return get_group(self.partition, self.limit_key)


def get_group(partition: str | None, limit_key: str | None) -> str:
    """Return the name of a run's group. Groups are what a fair queue shares its capacity between.

    A run is grouped by its partition, or else by its limit key. The runs that have neither form one group.
    """
    if partition is not None:
        return PARTITION + partition
    return "" if limit_key is None else LIMIT_KEY + limit_key


def get_group_partition(group: str) -> str | None:
    """Return the partition in a name from `get_group()`, such as "eu" for "p:eu", or else None."""
    return group[2:] if group[:2] == PARTITION else None


def get_group_limit_key(group: str) -> str | None:
    """Return the limit key in a name from `get_group()`, such as "api" for "k:api", or else None."""
    return group[2:] if group[:2] == LIMIT_KEY else None


def filter_groups(groups: Iterable[str], kind: str) -> Iterator[str]:
    """Yield the partitions or limit keys in names from `get_group()`. `kind` is PARTITION or LIMIT_KEY."""
    return (group[2:] for group in groups if group[:2] == kind)


class FullAtStart(NamedTuple):
    """The limit keys and partitions that have no capacity when a claim starts. Their runs can't be chosen."""

    keys: Mapping[str, int]
    partitions: Mapping[str | None, int]
    unnamed: bool  # whether the partitions that have not been counted are full too

    @classmethod
    def from_capacity(cls, capacity: FreeCapacity) -> FullAtStart:
        keys = {key: 0 for key, free in capacity.keys.items() if free <= 0}
        if capacity.partition is None:
            return cls(keys, {}, False)
        named = {partition: 0 for partition, free in capacity.partitions.items() if free.is_full}
        return cls(keys, named, capacity.partition.is_full)

    def holds_all(self, capacity: FreeCapacity) -> bool:
        return self.unnamed and len(self.partitions) == len(capacity.partitions)

    def holds(self, capacity: FreeCapacity, partition: str | None, key: str | None) -> bool:
        if key in self.keys or partition in self.partitions:
            return True
        return self.unnamed and partition not in capacity.partitions


class CapacityLeft:
    """Tracks the capacity left under each limit while a claim chooses runs one at a time."""

    def __init__(self, capacity: FreeCapacity, full: FullAtStart) -> None:
        self._capacity = capacity
        self._full = full
        self.slots = capacity.slots
        self.queue = NEVER if capacity.queue is None else capacity.queue
        self._keys = dict(capacity.keys)
        self._left: dict[str | None, list[int]] = {}
        self.is_partitioned = capacity.partition is not None
        self.pick = 0
        is_full = self.slots <= 0 or self.queue <= 0 or full.holds_all(capacity)
        # The `closed` attributes say how many runs had been chosen when a limit was reached: 0 if it was full
        # from the start, and NEVER or missing if it still has room.
        self.closed = 0 if is_full else NEVER  # for the worker's slots and the queue
        self.closed_keys: dict[Any, int] = dict(full.keys)
        self.closed_partitions: dict[str | None, int] = dict(full.partitions)
        # The limit keys and partitions that the chosen runs have filled.
        self.filled_keys: list[str] = []
        self.filled_partitions: list[str | None] = []

    def closing(self, partition: str | None, key: str | None) -> int:
        """Return the number of runs chosen before the worker, queue, partition or limit key became full.

        Return NEVER if all four still have room.
        """
        first = min(self.closed, self.closed_keys.get(key, NEVER))
        return min(first, self.partition_closing(partition)) if self.is_partitioned else first

    def group_closing(self, group: str) -> int:
        """Return the number of runs chosen before this group reached a limit, or NEVER if it hasn't."""
        # This is called for every group, so the common case has a shortcut.
        if group[:2] == LIMIT_KEY and not self.is_partitioned:
            closes = self.closed_keys.get(group[2:], NEVER)
            return closes if closes < self.closed else self.closed
        return self.closing(get_group_partition(group), get_group_limit_key(group))

    def key_closing(self, key: str) -> int:
        return min(self.closed, self.closed_keys.get(key, NEVER))

    def partition_closing(self, partition: str | None) -> int:
        if self._full.unnamed and partition not in self._capacity.partitions:
            return 0
        return self.closed_partitions.get(partition, NEVER)

    def is_closed_to(self, partition: str | None) -> bool:
        return self.is_partitioned and self.partition_closing(partition) != NEVER

    def spend(self, partition: str | None, key: str | None, contended: bool) -> None:
        """Deduct one chosen run from the capacity of the worker, the queue, its partition and limit key."""
        self.pick += 1
        self.queue -= 1
        if not contended:  # A contended run is locked by another worker, and will use a slot there.
            self.slots -= 1
        if key in self._keys:
            self._spend_key(key)
        if self.is_partitioned:
            self._spend_partition(partition, contended)
        if self.slots <= 0 or self.queue <= 0:
            self.closed = self.pick

    def _spend_key(self, key: str) -> None:
        left = self._keys[key] - 1
        self._keys[key] = left
        if left <= 0:
            self.closed_keys[key] = self.pick
            self.filled_keys.append(key)

    def _spend_partition(self, partition: str | None, contended: bool) -> None:
        left = self._left.get(partition)  # [on all workers, on this worker]
        if left is None:
            left = [_number(n) for n in self._capacity.of_partition(partition)]
            self._left[partition] = left
        left[0] -= 1
        if not contended:
            left[1] -= 1
        if left[0] <= 0 or left[1] <= 0:
            self.closed_partitions[partition] = self.pick
            self.filled_partitions.append(partition)


def _number(free: int | None) -> int:
    return NEVER if free is None else free


class PartitionCapacity(NamedTuple):
    """How many more runs a partition may start, on all workers and on this one; None means no limit."""

    fleet: int | None = None
    worker: int | None = None

    @property
    def is_full(self) -> bool:
        return _is_used_up(self.fleet) or _is_used_up(self.worker)


@dataclass(frozen=True, slots=True)
class FreeCapacity:
    """How many more runs each limit allows at the start of a claim. A value below 1 means none."""

    slots: int  # this worker's free slots, capped by what worker_concurrency still allows
    queue: int | None = None  # what the queue's concurrency and rate limits allow, if it has any
    keys: Mapping[str, int] = field(default_factory=dict)  # only the limit keys that are limited or paused
    # The capacity of any partition that `partitions` doesn't list, including the null partition. None if the
    # queue has no partition limits.
    partition: PartitionCapacity | None = None
    partitions: Mapping[str | None, PartitionCapacity] = field(default_factory=dict)

    def of_partition(self, partition: str | None) -> PartitionCapacity:
        return self.partitions.get(partition, self.partition or PartitionCapacity())


def _is_used_up(free: int | None) -> bool:
    return free is not None and free <= 0
