"""Decides which run is next, by priority, place in the queue and fairness.

A *lane* holds the rows of one group at one rank, in queue order; in default order, each rank has one lane.
For each rank, the lanes' first rows are kept sorted by (load before the claim, line). A sorted list is a
heap, so a ranking starts from a shallow copy. Rows whose limits are full from the start are in no lane.

Each turn goes to the highest priority that has a row with capacity under all its limits. There, the group
with the lowest load takes its first such row; ties go to the group whose row stands first. A group's load is
TURN for each of its runs in flight in the queue, and for each of its turns in this claim at this priority.
HAD_ITS_TURN is added if an earlier claim served the group in the current round, so many small claims are as
fair as one large claim. In default order every load is 0, which leaves the queue order.
"""

from __future__ import annotations

from bisect import bisect_right, insort
from collections import defaultdict
from collections.abc import Container, Iterable, Mapping
from heapq import heappop, heapreplace
from operator import attrgetter

from django_durable.queues.free_capacity import CapacityLeft, FreeCapacity, FullAtStart
from django_durable.queues.waiting_run import Candidate, Place, group_of

Lane = list[Candidate]
# (load of the group, line of its next row, the lane, index of that row)
Head = tuple[int, int, Lane, int]

TURN = 2
HAD_ITS_TURN = 1  # breaks ties between groups with equally many runs in flight

_by_line = attrgetter("line")


class RankedLine:
    __slots__ = (
        "_heads",
        "_lanes",
        "_opened",
        "_served",
        "_stale",
        "busy",
        "is_fair",
        "loads",
        "rooms",
        "rows",
        "shut",
    )

    def __init__(
        self, rooms: FreeCapacity, busy: Mapping[str, int], is_fair: bool, served: Iterable[str] = ()
    ) -> None:
        """`busy` counts runs in flight by group; `served` lists the groups that had their turn."""
        self.is_fair = is_fair
        self._served = served
        self.rows: dict[str, Candidate | None] = {}  # None marks a removed row, so a second read ignores it
        self.rooms, self.busy, self.shut = rooms, busy, FullAtStart.in_(rooms)
        self._arrange()

    def recount(self, rooms: FreeCapacity, busy: Mapping[str, int]) -> None:
        """Replace the counts, and rebuild the lanes only if the change may affect a known row."""
        before, after = self.shut, FullAtStart.in_(rooms)
        stands = busy is self.busy and not self._is_touched(before, after)
        self.rooms, self.busy, self.shut = rooms, busy, after
        if not stands:
            self._arrange()

    def add(self, rows: Iterable[Candidate]) -> None:
        new = {row.id: row for row in rows if row.id not in self.rows}
        self.rows.update(new)
        self._place(new.values())

    def remove(self, ids: Iterable[str]) -> None:
        for id in ids:
            row, self.rows[id] = self.rows.get(id), None
            if row is not None:
                self._displace(row)

    def ranks(self) -> list[int]:
        return sorted(self._heads.keys() | self._opened.keys())

    def heads(self, rank: int) -> list[Head]:
        """Return a heap of the rank's lanes, which the caller may modify."""
        opened = self._opened.pop(rank, [])
        if rank in self._stale:
            self._stale.discard(rank)
            self._heads.pop(rank, None)
            opened = [(group, lane) for (at, group), lane in self._lanes.items() if at == rank]
        heads = self._heads.setdefault(rank, [])
        if opened:
            heads += [(self.loads.get(group, 0), lane[0].line, lane, 0) for group, lane in opened]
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
        self._lanes: dict[tuple[int, str], Lane] = {}
        self._heads: dict[int, list[Head]] = {}
        self._opened: defaultdict[int, list[tuple[str, Lane]]] = defaultdict(list)  # not yet among the heads
        self._stale: set[int] = set()  # ranks in which the first row of a lane may have changed
        self._place(row for row in self.rows.values() if row is not None)

    def _count_loads(self) -> dict[str, int]:
        """Return each group's load before this claim; empty in default order, which ignores groups."""
        if not self.is_fair:
            return {}
        loads = dict.fromkeys(self._served, HAD_ITS_TURN)
        for group, running in self.busy.items():
            loads[group] = loads.get(group, 0) + running * TURN
        return loads

    def _place(self, rows: Iterable[Candidate]) -> None:
        lanes, shut = self._lanes, self.shut if any(self.shut) else None
        for row in rows:
            _, rank, line, partition, key = row
            if shut is not None and shut.holds(self.rooms, partition, key):
                continue
            group = group_of(partition, key) if self.is_fair else ""
            lane = lanes.get((rank, group))
            if lane is None:
                lanes[rank, group] = lane = [row]
                self._opened[rank].append((group, lane))
            elif line > lane[-1].line:
                lane.append(row)
            else:
                insort(lane, row, key=_by_line)
                self._stale.add(rank)

    def _displace(self, row: Candidate) -> None:
        stand = row.rank, row.group if self.is_fair else ""
        lane = self._lanes.get(stand, [])
        if row in lane:
            lane.remove(row)
            self._stale.add(row.rank)
        if not lane:
            self._lanes.pop(stand, None)


# (rank, load before the turn, line): strictly growing from turn to turn, see `plan_is_final`
Turn = tuple[int, int, int]


class Ranking:
    """Gives turns to the rows read so far, and computes what one more row would change."""

    __slots__ = ("_line", "_own", "held", "ledger", "rows", "turns")

    def __init__(self, line: RankedLine, held: Container[str]) -> None:
        self._line = line
        self._own: dict[str, list[Candidate]] | None = None
        self.held = held
        self.ledger = CapacityLeft(line.rooms, line.shut)
        self.turns: list[Turn] = []
        self.rows: list[Candidate] = []
        for rank in line.ranks():
            self._deal(rank, line.heads(rank))

    @property
    def plan(self) -> list[Candidate]:
        """The rows to take, in the order of their turns."""
        return [row for row in self.rows if row.id not in self.held]

    @property
    def is_full(self) -> bool:
        return self.ledger.closed <= len(self.turns)

    @property
    def groups(self) -> dict[str, list[Candidate]]:
        """The rows that have a turn, by group; empty in default order, which ignores groups."""
        if self._own is None:
            self._own = {}
            for row in self.rows if self._line.is_fair else ():
                self._own.setdefault(row.group, []).append(row)
        return self._own

    @property
    def loads(self) -> Mapping[str, int]:
        """The load of each group before this claim."""
        return self._line.loads

    def load(self, group: str, place: Place) -> int:
        """Return a group's load at this place: its initial load plus its earlier turns at this rank."""
        rank, line = place
        load = self.loads.get(group, 0)
        for row in self.groups.get(group, ()):
            if row.rank == rank and row.line < line:
                load += TURN
        return load

    def turn_at(self, load: int, place: Place) -> int:
        """Return the first turn that a row at this place could take if its group had this load."""
        return bisect_right(self.turns, (place[0], load, place[1]))

    def _deal(self, rank: int, heads: list[Head]) -> None:
        turn = TURN if self._line.is_fair else 0
        while heads and self._is_open():
            load, line, lane, at = heads[0]
            ready = self._first_with_room(lane, at)
            if ready == at:
                self._give(lane[at], (rank, load, line))
                load, ready = load + turn, at + 1
            _advance(heads, load, lane, ready)

    def _is_open(self) -> bool:
        return self.ledger.closed > len(self.turns)

    def _first_with_room(self, lane: Lane, at: int) -> int:
        closing = self.ledger.closing
        turn = len(self.turns)
        while at < len(lane) and closing(lane[at].partition, lane[at].limit_key) <= turn:
            at += 1
        return at

    def _give(self, row: Candidate, turn: Turn) -> None:
        self.turns.append(turn)
        self.rows.append(row)
        self.ledger.spend(row.partition, row.limit_key, row.id in self.held)


def _advance(heads: list[Head], load: int, lane: Lane, at: int) -> None:
    if at < len(lane):
        heapreplace(heads, (load, lane[at].line, lane, at))
    else:
        heappop(heads)
