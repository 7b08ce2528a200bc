"""Decides which run starts next, and finds the limits that stopped a claim.

Runs are chosen one at a time, and each choice is called a *pick*. Only runs that fit within all their limits
are considered. The highest priority wins, then the group with the lowest *load*, and then the run that is
first in the queue.

The load is a group's fairness score. It is RUN_LOAD for each run that the group has in progress in this
queue, and for each run of the same priority that this claim has already picked from it. SERVED_LOAD is added
if an earlier claim has served the group in the current round of turns, which makes many small claims as fair
as one large claim. If the queue isn't fair, every load is 0.
"""

from bisect import bisect_right, insort
from collections import defaultdict
from collections.abc import Container, Iterable, Mapping, Sequence
from functools import cached_property
from heapq import heappop, heapreplace
from operator import attrgetter
from typing import NamedTuple

from django_durable.planner.capacity import (
    NEVER,
    Candidate,
    CapacityLeft,
    FreeCapacity,
    FullAtStart,
    Position,
    get_group,
    get_group_limit_key,
    get_group_partition,
)

Subqueue = list[Candidate]
# (load of the group, line of its next row, the subqueue, index of that row)
Head = tuple[int, int, Subqueue, int]

RUN_LOAD = 2
SERVED_LOAD = 1  # breaks ties between groups with equally many runs in flight

_by_line = attrgetter("line")

# A message names this many partitions or keys, and gives only a count for the rest.
NAMED = 5

_by_position = attrgetter("rank", "line")


class RankedLine:
    """The queued runs that a claim has read so far, kept sorted so that it can quickly choose among them."""

    # The rows are stored in *subqueues*, one for each group and rank (negated priority), or just one for each
    # rank if the queue isn't fair. Rows whose limits are already full are left out. For each rank, the first
    # rows of its subqueues are kept sorted by initial load and queue position. A sorted list is a valid heap,
    # so each `Ranking` needs only a shallow copy of it.

    def __init__(
        self, capacity: FreeCapacity, busy: Mapping[str, int], is_fair: bool, served: Iterable[str] = ()
    ) -> None:
        """Create an empty collection of runs. The arguments are the same as for `Planner`."""
        self.is_fair = is_fair
        self._served = served
        # None marks a removed row, so that the row is ignored if it is read again.
        self.rows: dict[str, Candidate | None] = {}
        self.capacity = capacity
        self.busy = busy
        self.full = FullAtStart.from_capacity(capacity)
        self._arrange()

    def recount(self, capacity: FreeCapacity, busy: Mapping[str, int]) -> None:
        """Update the free capacity and the counts of runs in progress, and re-sort the rows if needed."""
        before = self.full
        after = FullAtStart.from_capacity(capacity)
        affects_rows = busy is not self.busy or self._is_touched(before, after)
        self.capacity = capacity
        self.busy = busy
        self.full = after
        if affects_rows:
            self._arrange()

    def add(self, rows: Iterable[Candidate]) -> None:
        new = {row.id: row for row in rows if row.id not in self.rows}
        self.rows.update(new)
        self._position(new.values())

    def remove(self, ids: Iterable[str]) -> None:
        for id in ids:
            row = self.rows.get(id)
            self.rows[id] = None
            if row is not None:
                self._displace(row)

    def ranks(self) -> list[int]:
        return sorted(self._heads.keys() | self._opened.keys())

    def heads(self, rank: int) -> list[Head]:
        """Return a new heap of the runs that could start next at one priority (`rank`)."""
        opened = self._opened.pop(rank, [])
        if rank in self._stale:
            self._stale.discard(rank)
            self._heads.pop(rank, None)
            opened = [(group, subqueue) for (at, group), subqueue in self._subqueues.items() if at == rank]
        heads = self._heads.setdefault(rank, [])
        if opened:
            # A fair queue has an entry for each group, with the least busy on top. Others have just one.
            heads += [(self.loads.get(group, 0), subqueue[0].line, subqueue, 0) for group, subqueue in opened]
            heads.sort()
        return heads.copy()

    def _is_touched(self, before: FullAtStart, after: FullAtStart) -> bool:
        keys = before.keys.keys() ^ after.keys.keys()
        partitions = before.partitions.keys() ^ after.partitions.keys()
        if not (keys or partitions or before.unnamed or after.unnamed):
            return False
        rows = [row for row in self.rows.values() if row is not None]
        named = any(row.limit_key in keys or row.partition in partitions for row in rows)
        return named or before.unnamed or after.unnamed

    def _arrange(self) -> None:
        self.loads = self._count_loads()
        self._subqueues: dict[tuple[int, str], Subqueue] = {}
        self._heads: dict[int, list[Head]] = {}
        # The subqueues that are not yet among the heads.
        self._opened: defaultdict[int, list[tuple[str, Subqueue]]] = defaultdict(list)
        self._stale: set[int] = set()  # ranks in which the first row of a subqueue may have changed
        self._position(row for row in self.rows.values() if row is not None)

    def _count_loads(self) -> dict[str, int]:
        """Map each partition or limit key to its fairness score. Return {} unless the queue is fair.

        The score grows with the number of runs in progress, and the lowest score goes first.
        """
        if not self.is_fair:
            return {}
        loads = dict.fromkeys(self._served, SERVED_LOAD)
        for group, running in self.busy.items():
            loads[group] = loads.get(group, 0) + running * RUN_LOAD
        return loads

    def _position(self, rows: Iterable[Candidate]) -> None:
        subqueues = self._subqueues
        full = self.full if any(self.full) else None
        for row in rows:
            _, rank, line, partition, key = row
            if full is not None and full.holds(self.capacity, partition, key):
                continue
            group = get_group(partition, key) if self.is_fair else ""
            subqueue = subqueues.get((rank, group))
            if subqueue is None:
                subqueue = [row]
                subqueues[rank, group] = subqueue
                self._opened[rank].append((group, subqueue))
            elif line > subqueue[-1].line:
                subqueue.append(row)
            else:
                insort(subqueue, row, key=_by_line)
                self._stale.add(rank)

    def _displace(self, row: Candidate) -> None:
        group = row.group if self.is_fair else ""
        subqueue = self._subqueues.get((row.rank, group), [])
        if row in subqueue:
            subqueue.remove(row)
            self._stale.add(row.rank)
        if not subqueue:
            self._subqueues.pop((row.rank, group), None)


# A pick is (rank, load before the pick, line). Picks are strictly increasing, as `bounds` proves.
Pick = tuple[int, int, int]


class Ranking:
    """Chooses which of the runs read so far should start, and in what order.

    It picks runs one at a time, by priority and fairness, until the worker's slots or the limits are full.
    """

    def __init__(self, line: RankedLine, contended: Container[str]) -> None:
        self._line = line
        self.contended = contended
        self.ledger = CapacityLeft(line.capacity, line.full)
        self.picks: list[Pick] = []
        self.rows: list[Candidate] = []
        for rank in line.ranks():
            self._pick_rows(rank, line.heads(rank))

    @property
    def plan(self) -> list[Candidate]:
        """The runs to claim, in starting order: those picked, except any that are locked elsewhere."""
        return [row for row in self.rows if row.id not in self.contended]

    @property
    def is_full(self) -> bool:
        return self.ledger.closed <= len(self.picks)

    @cached_property
    def groups(self) -> dict[str, list[Candidate]]:
        """The chosen runs, grouped by partition or limit key. It is empty unless the queue is fair."""
        groups: dict[str, list[Candidate]] = {}
        if self._line.is_fair:
            for row in self.rows:
                groups.setdefault(row.group, []).append(row)
        return groups

    @property
    def loads(self) -> dict[str, int]:
        """Map each partition or limit key to a score of how busy it was when the claim began."""
        return self._line.loads

    def load(self, group: str, position: Position) -> int:
        """Return the fairness score of a group's run at this queue position. The lowest score goes first."""
        rank, line = position
        load = self.loads.get(group, 0)
        # The group's earlier runs that this claim has chosen count as if they were in progress.
        for row in self.groups.get(group, ()):
            if row.rank == rank and row.line < line:
                load += RUN_LOAD
        return load

    def pick_at(self, load: int, position: Position) -> int:
        """Return how many chosen runs would start before a run with this fairness score and position."""
        return bisect_right(self.picks, (position[0], load, position[1]))

    def _pick_rows(self, rank: int, heads: list[Head]) -> None:
        run_load = RUN_LOAD if self._line.is_fair else 0
        ledger = self.ledger
        while heads and ledger.closed == NEVER:
            load, line, subqueue, at = heads[0]
            row = subqueue[at]
            if ledger.closing(row.partition, row.limit_key) == NEVER:
                self.picks.append((rank, load, line))
                self.rows.append(row)
                ledger.spend(row.partition, row.limit_key, row.id in self.contended)
                load += run_load
            at += 1
            if at < len(subqueue):
                heapreplace(heads, (load, subqueue[at].line, subqueue, at))
            else:
                heappop(heads)


class StoppedBy(NamedTuple):
    """The limits that kept a claim from taking more runs.

    * `queue_ended`: the claim chose every queued run.
    * `slots`: the worker has no room for another run.
    * `queue`: the queue's concurrency or rate limit was reached.
    * `partitions`, `limit_keys`: those that are full, and in which the claim found more queued runs. They are
      listed in queue order.
    """

    queue_ended: bool
    slots: bool
    queue: bool
    partitions: tuple[str | None, ...]
    limit_keys: tuple[str, ...]

    @property
    def in_words(self) -> str:
        """A readable list of the limits that kept runs waiting; empty if none did."""
        if self.queue_ended:
            return ""
        words = ["the slots of the worker"] if self.slots else []
        words += ["the limits of the queue"] if self.queue else []
        words += _named("partition", self.partitions)
        words += _named("limit key", self.limit_keys)
        return ", ".join(words)


def _named(kind: str, names: Sequence[str | None]) -> list[str]:
    if not names:
        return []
    listed = ", ".join("none" if name is None else repr(name) for name in names[:NAMED])
    more = len(names) - NAMED
    noun = f"{kind}s" if len(names) > 1 else kind
    rest = f" and {more} more" if more > 0 else ""
    return [f"{noun} {listed}{rest}"]


def stopped_by(
    ranking: Ranking, rows: Iterable[Candidate | None], unread: Iterable[str], ended: bool
) -> StoppedBy:
    taken = {row.id for row in ranking.rows}
    waiting = sorted((row for row in rows if row is not None and row.id not in taken), key=_by_position)
    buckets = [(row.partition, row.limit_key) for row in waiting]
    # Groups that still have unread runs are waiting too.
    buckets += [(get_group_partition(group), get_group_limit_key(group)) for group in unread]
    ledger = ranking.ledger
    keys = (key for _, key in buckets if key is not None and key in ledger.closed_keys)
    return StoppedBy(
        queue_ended=ended and not waiting,
        slots=ledger.slots <= 0,
        queue=ledger.queue <= 0,
        partitions=tuple(dict.fromkeys(name for name, _ in buckets if ledger.is_closed_to(name))),
        limit_keys=tuple(dict.fromkeys(keys)),
    )
