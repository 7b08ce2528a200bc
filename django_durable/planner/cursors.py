"""Remembers where a worker should start reading a queue, so that it skips the dead rows of claimed runs.

Such a position is called a *cursor*. A queue has one for each priority. If limits or fairness apply, each
partition or limit key has its own cursors. They change in three ways:

* A scan of the whole queue creates them.
* A claim moves them forward, past the runs that it took.
* A poll for newly queued runs moves them back, to just before those runs.
"""

from bisect import bisect_left, insort
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from django_durable.planner.capacity import END, Candidate, Position

WHOLE_QUEUE = ""
# The minimum number of rows to read after a cursor. A single row would say nothing about the rest of the
# queue.
MIN_ROWS = 2


class Arrival(NamedTuple):
    """The position of the earliest newly queued run with a given queue, group and priority."""

    queue: str
    group: str  # its partition or limit key
    rank: int
    line: int


class GroupCursor(NamedTuple):
    """A request to read up to `limit` queued runs of one partition or limit key (`group`) and priority.

    `rank` is the negated priority, and `line` is the sequence number after which the read starts.
    """

    group: str
    rank: int
    line: int
    limit: int


class QueueCursors:
    """The positions (cursors) at which claims start to read one queue, so that they skip dead rows."""

    # Why no queued run can be missed:
    #
    # * If the run wasn't visible in the last poll's snapshot, the next poll finds it and moves its cursor
    #   back. That includes a run that returns to its old position, because it gets a new transaction id.
    # * If it was visible, a poll or a full scan has put a cursor before it. A cursor never passes a run that
    #   was read but not claimed, or one that is unread. It is dropped only when all its runs were claimed.
    # * Reads take no locks, so they still see a run that another worker has claimed but not committed. The
    #   cursor stays before that run, so nothing needs repair if that claim rolls back.
    #
    # As long as polls follow each other without a gap on one connection, a full scan is needed only:
    #
    # * if there are no cursors: at the start, for a new queue, and after a reconnect, a pause, or a server
    #   restart that a pooler hides;
    # * if the queue now needs separate cursors for each partition or limit key;
    # * to find runs that were restored or edited by hand;
    # * to find skipped runs that have become eligible, because this worker's version is now the newest or
    #   their workflow was resumed.

    def __init__(self, arrivals: Iterable[Arrival], *, by_group: bool) -> None:
        self.by_group = by_group
        self.fair = False  # The worker sets this from the queue's limits whenever it loads the cursors.
        self._cursors: dict[str, dict[int, int]] = {}
        for _, group, rank, line in arrivals:
            ranks = self._cursors.setdefault(group if by_group else WHOLE_QUEUE, {})
            ranks[rank] = min(ranks.get(rank, line), line - 1)
        self._in_order = sorted(
            (rank, line, group) for group, ranks in self._cursors.items() for rank, line in ranks.items()
        )

    def __len__(self) -> int:
        return len(self._in_order)

    @property
    def front(self) -> Position:
        """A position before all queued runs."""
        return self._in_order[0][:2] if self._in_order else END

    def move_back(self, arrival: Arrival) -> None:
        """Move a cursor back to just before this newly queued run, so that the next claim reads it."""
        group = arrival.group if self.by_group else WHOLE_QUEUE
        known = self._cursors.get(group, {}).get(arrival.rank)
        if known is None or arrival.line <= known:
            self._set(group, arrival.rank, arrival.line - 1)

    def positions(self) -> dict[str, Position]:
        """Map each partition or limit key to the position at which its queued runs begin."""
        return {group: (rank, line + 1) for rank, line, group in reversed(self._in_order)}

    def get_cursors(self, group: str, after: Position, limit: int) -> list[GroupCursor]:
        """Return the positions from which to read a group's runs beyond `after`, one for each priority."""
        own_rank, line = after
        return [
            GroupCursor(group, rank, max(cursor, line) if rank == own_rank else cursor, limit)
            for rank, cursor in sorted(self._cursors.get(group, {}).items())
            if rank >= own_rank
        ]

    def next_cursors(
        self, after: Position, most: int, size: int, leaves_out: Callable[[str], bool]
    ) -> tuple[list[GroupCursor], Position]:
        """Choose the cursors from which to continue reading the queue beyond the position `after`.

        Return them with the position of the next cursor, or with END if there is none.
        """
        cursors: list[GroupCursor] = []
        rank, line = after
        for start in range(bisect_left(self._in_order, (rank,)), len(self._in_order)):
            own_rank, own_line, group = self._in_order[start]
            if leaves_out(group):
                continue
            # `most` limits only the cursors beyond `after`. Earlier ones with the same priority are always
            # included, because their groups may have more runs.
            if (own_rank, own_line) > after:
                if most <= 0:
                    return cursors, (own_rank, own_line)
                most -= 1
            limit = max(size // (len(cursors) + 1), MIN_ROWS)
            behind = max(own_line, line) if own_rank == rank else own_line
            cursors.append(GroupCursor(group, own_rank, behind, limit))
        return cursors, END

    def advance(self, cursor: GroupCursor, seen: Sequence[Candidate], taken: frozenset[str]) -> None:
        """Move a cursor past the runs that a committed claim took, up to the first run that it left."""
        ranks = self._cursors.get(cursor.group)
        if ranks is None or ranks.get(cursor.rank) != cursor.line:
            # A new arrival has moved the cursor back, or an earlier read of this claim has advanced it.
            return
        unclaimed = next((row for row in seen if row.id not in taken), None)
        if unclaimed is not None:
            self._set(cursor.group, cursor.rank, unclaimed.line - 1)
        elif len(seen) == cursor.limit:
            self._set(cursor.group, cursor.rank, seen[-1].line)
        else:
            self._forget(cursor.group, cursor.rank)

    def _set(self, group: str, rank: int, line: int) -> None:
        ranks = self._cursors.setdefault(group, {})
        if rank in ranks:
            self._leave_order(rank, ranks[rank], group)
        ranks[rank] = line
        insort(self._in_order, (rank, line, group))

    def _forget(self, group: str, rank: int) -> None:
        ranks = self._cursors[group]
        self._leave_order(rank, ranks.pop(rank), group)
        if not ranks:
            del self._cursors[group]

    def _leave_order(self, rank: int, line: int, group: str) -> None:
        del self._in_order[bisect_left(self._in_order, (rank, line, group))]
