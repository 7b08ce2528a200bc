"""Reads the queued runs that a claim chooses from.

A *group* is the runs of one partition, or those without a partition that share a limit key.

`FrontReader` starts at the front of the queue. It has two ways to get past runs that can't start: scan more
rows (a *window*), or list the groups that have queued runs (a *walk*) and then read only the useful groups.
It can't know which is cheaper, so it alternates between them, in steps that grow at the same rate. A claim
therefore costs at most a few times as much as the cheaper way.

`CursorReader` starts at a remembered position (a cursor) for each group. If the queue isn't fair, it reads
from the cursors nearest the front, and skips those of excluded groups without a query. The cost then depends
on the runs claimed and the groups read, not on the total number of groups. In a fair queue, a group further
back may be next, so all groups must be compared. The reader does that immediately if there are few groups,
and otherwise once its windows have cost as much as the comparison would.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import groupby
from operator import attrgetter, itemgetter
from typing import NamedTuple

from django_durable.core.run import Run
from django_durable.database.statements import Rows
from django_durable.models.claim import Claim
from django_durable.planner.capacity import (
    END,
    HEAD,
    Candidate,
    Position,
    get_group_limit_key,
    get_group_partition,
)
from django_durable.planner.cursors import WHOLE_QUEUE, GroupCursor, QueueCursors
from django_durable.planner.plan import FIRST_WINDOW, Planner, Seek, window_size

WINDOWS_BEFORE_DIRECTORY = 1
STRETCH = 4000  # how many rows the second window may scan
# The rows to scan per full group before starting a walk. Many full groups make the walk long.
ROWS_PER_GROUP = 8
GROUPS_PER_STEP = 256
MAX_GROUPS_AT_FIRST = 1000
# Each window scans this many times more rows, groups or cursors than the one before.
GROWTH = 4

# Comparing this many cursors takes about a millisecond.
FEW_CURSORS = 1200
# Once a window has grown by this factor, read more rows per group, because other workers have locked many.
DEPTH = 16
# The rows to read per slot. Peers may have locked half of them.
ROWS_PER_SLOT = 2
# Comparing this many cursors takes as long as reading the rows after one cursor.
POSITIONS_PER_CURSOR = 2

_position = attrgetter("rank", "line")


class Window(NamedTuple):
    """The result of one read of a queue: a batch of queued runs, in queue order.

    `ended` means that no run follows them. `reached` is the queue position at which the read stopped, if it
    skipped further runs after the last one in `rows`.
    """

    rows: list[Candidate]
    ended: bool
    reached: Position | None = None


class FrontReader:
    """Reads the queued runs that a claim chooses from, starting at the front of the queue."""

    def __init__(self, claim: Claim) -> None:
        self.claim = claim
        self._first: tuple[Rows, int] | None = None  # the prefetched window, and its size
        self._windows = 0
        self.groups_listed = 0
        self._walked: dict[str, Position] = {}
        self._walked_to: str | None = None
        self._budget = 0  # groups that the next step of the walk may list

    def take_first(self, slots: int) -> list[Run] | None:
        """Claim and return the first runs of the queue. Return None if the planner has to choose the runs."""
        return self.claim.take_first(slots)

    def prefetch(self, slots: int) -> None:
        """Add the query for the first rows of the queue to the claim's next round trip."""
        size = window_size(slots)
        rows = self.claim.add_first_window(size)
        self._first = (rows, size)

    def next_window(self, planner: Planner) -> Window:
        """Read the next batch of queued runs that the planner asks for, in queue order."""
        self._windows += 1
        if self._windows == 1 and self._first is not None:
            self.claim.send()
            first, size = self._first
            return Window([Candidate(*row) for row in first], ended=len(first) < size)
        size = planner.window
        least = max(STRETCH, ROWS_PER_GROUP * len(planner.full_groups))
        stretch = max(size, self._grow(least) // GROWTH)
        rows, reached = self.claim.read_window(planner.request_cursor(), size, stretch, planner.exclusions)
        return Window(rows, ended=len(rows) < size and reached is None, reached=reached)

    def next_groups(self, planner: Planner) -> list[tuple[Seek, list[Candidate]]]:
        """Fetch more queued runs for the planner, which chooses the runs that the worker claims.

        Each of the planner's requests (a `Seek`) names a partition or limit key, a queue position to start
        after, and a maximum number of runs. Return each request paired with the runs found for it.
        """
        seeks = planner.request_groups()
        starts = [GroupCursor(seek.group, *seek.after, seek.limit) for seek in seeks]
        rows = self.claim.read_groups(starts, _get_excluded_keys(planner, starts))
        found = {
            group: [Candidate(*row[1:]) for row in of_group]
            for group, of_group in groupby(rows, key=itemgetter(0))
        }
        return [(seek, found.get(seek.group, [])) for seek in seeks]

    def walk(self, planner: Planner, busy: int) -> Mapping[str, Position] | None:
        """Continue listing the groups (partitions or limit keys) that have queued runs.

        Once the list is complete, return a mapping from each group to the queue position of its first run.
        Until then, return None. Groups that are at their limits are left out.

        Call this when the rows read so far aren't enough to choose the runs. `busy` is the number of groups
        with runs in progress, and is used to estimate the length of the list.
        """
        if self._windows < WINDOWS_BEFORE_DIRECTORY:
            return None
        self._budget += max(self._grow(GROUPS_PER_STEP), min(2 * busy + 1, MAX_GROUPS_AT_FIRST))
        full = planner.full_groups
        if self._walked_to is None and self._budget < len(full):
            # Only a complete list is useful, and it probably includes the full groups.
            return None
        count = self._budget
        self._budget = 0
        found = self.claim.list_groups(self._walked_to, count, full)
        steps = 0
        if found:
            self._walked_to, *_, steps = found[-1]
        self.groups_listed += steps
        self._walked.update({group: (rank, line) for group, rank, line, _ in found})
        return self._walked if steps < count else None

    def _grow(self, bound: int) -> int:
        return int(bound * GROWTH ** (self._windows - 1))


class CursorReader:
    """Reads the queued runs that a claim chooses from, starting at remembered positions (cursors).

    Unlike `FrontReader`, it skips the dead rows that earlier claims have left at the front of the queue.
    """

    def __init__(self, claim: Claim, cursors: QueueCursors, *, rank_by_rank: bool = False) -> None:
        self.claim = claim
        self.rank_by_rank = rank_by_rank
        self.cursors = cursors
        self._first: tuple[list[GroupCursor], Position, Rows] | None = None  # the prefetched window
        self._seen: dict[GroupCursor, list[Candidate]] = {}
        self._windows = 0
        self._cursors_read = 0

    def take_first(self, slots: int) -> list[Run] | None:
        """Claim and return up to `slots` runs in queue order, starting at the remembered read position.

        Return None if the planner has to choose the runs instead, as it does if they have different
        priorities. With `rank_by_rank`, claim the runs of the highest priority in that case.
        """
        if not self.cursors:
            return []
        if len(self.cursors) > 1 and not self.rank_by_rank:
            return None
        cursor = self.cursors.get_cursors(WHOLE_QUEUE, HEAD, slots * ROWS_PER_SLOT)[0]
        runs, seen = self.claim.take_after(cursor, slots)
        if runs:
            self._seen[cursor] = seen
        return runs or None

    def prefetch(self, slots: int) -> None:
        """Request the first batch of queued runs along with the claim's next queries, to save a round trip.

        Do nothing for a fair queue with few partitions and limit keys, because each is read separately.
        """
        if not self._compares_all_groups:
            most, size = _size_window(window_size(slots), 0)
            cursors, reached = self.cursors.next_cursors(HEAD, most, size, lambda _: False)
            rows = self._add_window(cursors, [])
            self._first = (cursors, reached, rows)

    def next_window(self, planner: Planner) -> Window:
        reached, rows = self._next_rows(planner)
        self._windows += 1
        for cursor, found in rows.items():
            if len(found) == cursor.limit:
                reached = min(reached, found[-1].position)
        in_order = sorted((row for found in rows.values() for row in found), key=_position)
        return Window(in_order, ended=reached == END, reached=reached)

    def _next_rows(self, planner: Planner) -> tuple[Position, dict[GroupCursor, list[Candidate]]]:
        if self._windows == 0 and self._first is not None:
            cursors, reached, rows = self._first
            return reached, self._fetch_by_cursor(cursors, [], rows)
        sizes = _size_window(planner.window, self._windows)
        cursors, reached = self.cursors.next_cursors(
            planner.request_cursor(), *sizes, self._build_filter(planner)
        )
        return reached, self._read(cursors, planner)

    def next_groups(self, planner: Planner) -> list[tuple[Seek, list[Candidate]]]:
        wanted = {seek: self.cursors.get_cursors(*seek) for seek in planner.request_groups()}
        rows = self._read([cursor for cursors in wanted.values() for cursor in cursors], planner)
        return [
            (seek, [row for cursor in cursors for row in rows[cursor]][: seek.limit])
            for seek, cursors in wanted.items()
        ]

    def walk(self, planner: Planner, busy: int) -> Mapping[str, Position] | None:
        """Map each partition or limit key to the queue position from which to read its runs.

        This lets the planner of a fair queue read only those that could be served next. Return None if the
        queue isn't fair, or has so many of them that reading in queue order is still cheaper.
        """
        return self.cursors.positions() if self._compares_all_groups else None

    @property
    def _compares_all_groups(self) -> bool:
        are_few = len(self.cursors) <= FEW_CURSORS + POSITIONS_PER_CURSOR * self._cursors_read
        return self.cursors.fair and self.cursors.by_group and are_few

    def advance(self, taken: Iterable[str]) -> None:
        """Move the remembered read positions past the claimed runs, whose ids are in `taken`.

        Call this after the claim has committed.
        """
        gone = frozenset(taken)
        for cursor, seen in self._seen.items():
            self.cursors.advance(cursor, seen, gone)

    def _build_filter(self, planner: Planner) -> Callable[[str], bool]:
        """Return a function that says whether the planner wants to skip a given partition or limit key.

        The function takes a name from `get_group()`. It always returns False if the queue is read as a whole.
        """
        if not self.cursors.by_group:
            return lambda group: False
        keys, partitions, groups = map(set, planner.exclusions.by_kind)
        return lambda group: (
            group in groups or get_group_limit_key(group) in keys or get_group_partition(group) in partitions
        )

    def _read(self, cursors: Sequence[GroupCursor], planner: Planner) -> dict[GroupCursor, list[Candidate]]:
        keys = _get_excluded_keys(planner, cursors) if self.cursors.by_group else planner.exclusions.keys
        return self._fetch_by_cursor(cursors, keys, self._add_window(cursors, keys))

    def _add_window(self, cursors: Sequence[GroupCursor], keys: list[str]) -> Rows:
        return self.claim.add_cursor_window(cursors, keys, by_group=self.cursors.by_group) if cursors else []

    def _fetch_by_cursor(
        self, cursors: Sequence[GroupCursor], keys: list[str], window: Rows
    ) -> dict[GroupCursor, list[Candidate]]:
        """Send the buffered query, and map each read position in `cursors` to the queued runs found there.

        `window` is the list that receives the query's rows, and `keys` has the limit keys that the query
        filters out. The runs are also saved for `advance()`.
        """
        self.claim.send()
        self._cursors_read += len(cursors)
        rows: dict[GroupCursor, list[Candidate]] = {cursor: [] for cursor in cursors}
        for index, *row in window:
            rows[cursors[index - 1]].append(Candidate(*row))
        # A cursor must not move past runs that the filter may have hidden.
        self._seen.update((cursor, rows[cursor]) for cursor in cursors if _shows_all(cursor.group, keys))
        return rows


Reader = FrontReader | CursorReader


def _get_excluded_keys(planner: Planner, cursors: Sequence[GroupCursor]) -> list[str]:
    """Return the limit keys whose runs a query must filter out when it reads from these positions.

    The list is empty unless one of the `cursors` reads a partition. Any other cursor reads the runs of at
    most one limit key, and needs no filter.
    """
    has_partition = any(get_group_partition(cursor.group) is not None for cursor in cursors)
    return planner.exclusions.keys if has_partition else []


def _size_window(window: int, windows: int) -> tuple[int, int]:
    """Return the size of the next read, as (number of positions to read from, rows to read at the first).

    `window` is the number of runs that the planner wants, and `windows` is the number of reads so far.
    """
    slots = (window >> windows) // FIRST_WINDOW  # the inverse of window_size()
    # A plan takes few rows per group, so the number of cursors grows faster than the number of rows.
    return slots * GROWTH**windows, max(slots, window // DEPTH)


def _shows_all(group: str, keys: list[str]) -> bool:
    """Return whether a query that filters out the limit keys `keys` is sure to see all runs of `group`.

    `group` names a partition or a limit key (see `get_group()`).
    """
    key = get_group_limit_key(group)
    return not keys or (key is not None and key not in keys)
