"""Counts a queue's runs in flight, without reading the sleeping runs that can't affect a claim.

There are two ways to count. A *scan* reads all of the queue's runs in flight, in the order of their claim
numbers. A *lookup* reads those of one group. A claim can't know which is cheaper, so it begins a scan, and
continues it a little for each group that it has to look up. If the scan ends, all groups are known.

A run keeps its number and its group while it sleeps and wakes, so neither way can miss it. The planner takes
the groups that it hasn't come across to be idle, which can only make it read further.
"""

import math
import time
from collections import Counter
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from typing import Any, NamedTuple
from uuid import UUID

from django_durable.claims.cursors import KEEP_FOR
from django_durable.claims.numbers import OldestInFlight
from django_durable.database.statements import Rows, Statement, text_array
from django_durable.planner.capacity import PARTITION, get_group_partition
from django_durable.planner.limits import SEPARATOR, QueueLimits, ScopeUsage, queue_bucket

# Scanning this many runs takes less time than the round trip that lookups would add.
FIRST_SCAN = 500
# Scanning this many runs takes as long as one lookup.
RUNS_PER_LOOKUP = 20
RUNS_PER_BUFFER = 100  # in the index that a scan reads
# A scan of this many runs takes a few milliseconds, so it can replace lookups that read more buffers.
SHORT_SCAN = 10_000
ALL_RUNS = 2**62
# In a lookup, this name stands for the groups of all limit keys together.
ALL_KEYS = "k"


class Scanned(NamedTuple):
    """The part of a scan that one statement has read."""

    runs: int
    running: int  # how many of them have a worker
    groups: str | None  # the group of each run, joined
    last: int | None  # the highest claim number
    has_ended: bool
    buffers: int  # of the table, for the whole statement


class InFlight:
    """Counts a queue's runs in flight for one claim. The caller sends the statements that it builds."""

    def __init__(
        self, queue: str, limits: QueueLimits, executor: UUID, oldest: OldestInFlight, head_start: int = 0
    ) -> None:
        """Prepare to count. The scan reads `head_start` more runs than usual before the first lookups."""
        self.queue = queue
        self.limits = limits
        self.executor = executor
        self.oldest = oldest
        self.head_start = head_start
        self.has_ended = False
        self.restart()

    def restart(self) -> None:
        """Discard all counts, in order to count again."""
        # Once a scan has ended, the claim comes across groups without adding them to `requested`.
        self._must_end = self.has_ended or self.limits.concurrency is not None
        self.has_ended = False
        self.scanned = 0  # the number of runs, which is the queue's total once the scan has ended
        self.buffers = 0  # of the table
        self.own: Counter[str | None] = Counter()  # by partition; only counted under a per-worker limit
        # This is replaced whenever it changes, because the planner notices only a new dictionary.
        self.by_group: dict[str, int] = {}
        self.requested: set[str] = set()  # the groups that were to be looked up
        self._under_keys = 0  # the runs with a limit key and no partition
        self._parts: list[Scanned] = []

    def build_first(self) -> Statement:
        """Return the query that begins the scan, and finds this worker's own runs."""
        if self._must_end:
            most = ALL_RUNS
        elif self.limits.counts_groups:
            most = FIRST_SCAN + self.head_start
        else:
            most = 1  # The first run tells where the next count can start.
        oldest = self.oldest.get(queue_bucket(self.queue))
        return "select_in_flight", {
            "queue": self.queue,
            "after": oldest - 1,
            "most": most,
            "with_groups": self.limits.counts_groups,
            "executor": self.executor if self.limits.has_worker_limit else None,
            "oldest": oldest,
        }

    def record_first(self, rows: Rows) -> None:
        ((first, own, *scanned),) = rows
        self.oldest.record(queue_bucket(self.queue), first)
        self.own.update(own or ())
        self._record_scan(Scanned(*scanned))

    def find_uncounted(self, groups: Iterable[str], partitions: Collection[str | None]) -> set[str]:
        """Return the groups to look up before the planner gets runs of these groups and partitions."""
        if self.has_ended:
            return set()
        wanted = set(groups) if self.limits.fair else set()
        if self.limits.partition_concurrency is not None:
            wanted.update(PARTITION + name for name in partitions if name is not None)
            if None in partitions:
                wanted.update(("", ALL_KEYS))
        return wanted - self.requested

    def build_lookups(self, groups: Collection[str], *, expected: int = 0) -> dict[str, Any]:
        """Return the SQL parameters for looking up these groups.

        The scan continues as far as if another `expected` groups were looked up too.
        """
        previous = self._parts[-1]
        # Running runs extend the scan too, so that a busy queue without sleeping runs needs no lookups.
        most = RUNS_PER_LOOKUP * (len(groups) + expected + previous.running)
        return {
            "queue": self.queue,
            "after": previous.last,
            "most": most,
            "groups": text_array(sorted(groups)),
        }

    def record_lookups(self, groups: Collection[str], rows: Rows) -> None:
        ((found, counts, *scanned),) = rows
        self.requested.update(groups)
        self._record_scan(Scanned(*scanned))
        if found:
            self.by_group = self.by_group | dict(zip(found, counts, strict=True))
            self._under_keys = self.by_group.pop(ALL_KEYS, self._under_keys)

    def _record_scan(self, part: Scanned) -> None:
        self._parts.append(part)
        self.scanned += part.runs
        self.buffers += part.buffers
        self.has_ended = part.has_ended
        if self.has_ended:
            joined = [each.groups for each in self._parts if each.groups is not None]
            self.by_group = Counter(SEPARATOR.join(joined).split(SEPARATOR)) if joined else {}

    def get_usage(self, partition: str | None) -> ScopeUsage:
        """Return the runs of a partition that has been counted, on all workers and on this one."""
        if partition is not None:
            runs = self.by_group.get(PARTITION + partition, 0)
        elif self.has_ended:
            runs = sum(count for group, count in self.by_group.items() if not group.startswith(PARTITION))
        else:
            runs = self.by_group.get("", 0) + self._under_keys
        return ScopeUsage(runs, self.own.get(partition, 0))

    def list_full_partitions(self) -> list[str | None]:
        """Return partitions that are known to be at their concurrency limit, overall or on this worker."""
        of_fleet = self.limits.partition_concurrency or math.inf
        of_worker = self.limits.partition_worker_concurrency or math.inf
        full = [get_group_partition(group) for group, runs in self.by_group.items() if runs >= of_fleet]
        return full + [partition for partition, runs in self.own.items() if runs >= of_worker]


@dataclass(slots=True)
class CountCosts:
    """Remembers the buffers that counts have read in one queue, and favors the scan if lookups don't pay.

    Lookups are wasted if the scan ends anyway. They can also lose under an old snapshot: each dead row costs
    them a buffer, whereas a scan finds the rows of one page together. This never affects a claim's choice.
    """

    of_lookups: int = 0
    of_scan: int = 0  # 0 until it has been tried
    previous: int = 0  # of the last claim with lookups
    expires_at: float = 0.0

    @property
    def head_start(self) -> int:
        """How many more runs the next claim should scan at once, in the hope of needing no lookups."""
        if self.of_scan >= self.of_lookups or time.monotonic() >= self.expires_at:
            return 0
        # A longer scan would be slower even if it saved buffers, because a run takes as long as a buffer.
        return max(SHORT_SCAN, self.of_lookups)

    def record(self, count: InFlight) -> None:
        total = count.buffers + count.scanned // RUNS_PER_BUFFER
        if count.head_start:
            was_enough = count.has_ended and not count.requested
            # If it wasn't, try again only when lookups would justify a scan of twice the length.
            self.of_scan = total if was_enough else 2 * count.head_start
        elif count.requested:
            if time.monotonic() >= self.expires_at:
                self.of_scan = 0
                self.expires_at = time.monotonic() + KEEP_FOR
            cost = count.buffers + len(count.by_group)
            # One costly lookup means little, because PostgreSQL marks dead entries for the next one to skip.
            self.of_lookups = 2 * total if count.has_ended else min(cost, self.previous)
            self.previous = cost
