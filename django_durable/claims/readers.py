"""Reads queued runs without locking them, from the front or from the cursors.

From the front, a claim alternates between *windows*, which scan a bounded number of rows, and a *walk*, which
lists a bounded number of groups per step. Both bounds grow at the same rate. So a claim costs at most a few
times as much as the cheaper of the two: skipping rows or listing all groups.

With cursors and in default order, the first cursors give the next rows, window by window. Excluded groups
cost nothing, because their cursors are skipped in memory. So the cost depends on the runs claimed and the
groups met, not on the total number of groups. In fair order, a group further back may come first, so all
groups must be compared. If there are few groups, this happens immediately. Otherwise it happens once the
windows have cost as much as the comparison would.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import groupby
from operator import attrgetter, itemgetter
from typing import Any, NamedTuple

from django_durable.database import statements
from django_durable.database.statements import Rows, text_array
from django_durable.planner.capacity import END, HEAD, Candidate, Position, limit_key_of, partition_of
from django_durable.planner.cursors import WHOLE_QUEUE, Cursor, QueueCursors
from django_durable.planner.limits import SEPARATOR
from django_durable.planner.plan import Planner, Seek, window_size

WINDOWS_BEFORE_DIRECTORY = 1
STRETCH = 4000
# The rows to scan per full group before starting a walk. Many full groups make the walk long.
ROWS_A_GROUP = 8
GROUPS_A_STEP = 256
MOST_GROUPS_AT_FIRST = 1000
# Each window scans this many times more rows, groups or cursors than the one before.
GROWTH = 4

# Comparing this many cursors takes about a millisecond.
FEW_POSITIONS = 1200
# Once a window has grown by this factor, it reads more rows per group, because peers evidently hold many.
DEPTH = 16
# The rows to read per slot. Peers may have locked half of them.
ROWS_PER_SLOT = 2
# Comparing this many cursors takes as long as reading the rows after one cursor.
POSITIONS_A_CURSOR = 2

_position = attrgetter("rank", "line")


class Window(NamedTuple):
    """A batch of rows in queue order.

    `ended` means that no row follows. `reached` is where the scan stopped, if it went past the last row.
    """

    rows: list[Candidate]
    ended: bool
    reached: Position | None = None


class GroupHeads(NamedTuple):
    """The position of the first row of each group found so far. `complete` means that all were found."""

    positions: Mapping[str, Position]
    complete: bool


class FrontReader:
    """Reads rows for one planner from the front of one queue."""

    def __init__(self, queue: str, ready: dict[str, Any], using: str) -> None:
        self._first: Window | None = None
        self._size_of_first = 0
        self.using = using
        self.params = {"queue": queue, **ready}
        self._windows = 0
        self._walked: dict[str, Position] = {}
        self._walked_to: str | None = None
        self._walk_ended = False
        self._budget = 0  # groups that the next step of the walk may list

    def first_queries(self, slots: int) -> list[statements.Statement]:
        """Return the query for the first window."""
        self._size_of_first = window_size(slots)
        rank, line = HEAD
        return [
            ("select_waiting_runs", {**self.params, "rank": rank, "line": line, "size": self._size_of_first})
        ]

    def take_first(self, answers: list[list[tuple[Any, ...]]]) -> None:
        rows = [Candidate(*row) for row in answers[0]]
        self._first = Window(rows, ended=len(rows) < self._size_of_first)

    def next_window(self, planner: Planner) -> Window:
        """Read the rows after the planner's cursor, except those that the planner excludes."""
        self._windows += 1
        if self._first is not None and self._windows == 1:
            return self._first
        (rank, line), size = planner.cursor, planner.window
        params = {**self.params, "rank": rank, "line": line, "size": size}
        if self._windows == 1:
            found = statements.fetch("select_waiting_runs", params, self.using)
            return Window([Candidate(*row) for row in found], ended=len(found) < size)
        least = max(STRETCH, ROWS_A_GROUP * len(planner.full_groups))
        stretch = max(size, self._grown(least) // GROWTH)
        window = {**params, "stretch": stretch, **left_out(planner)}
        found = statements.fetch("select_waiting_except_full", window, self.using)
        reached = found.pop()[1:3] if found and found[-1][0] is None else None  # where the stretch ended
        rows = [Candidate(*row) for row in found]
        if len(rows) == size:
            return Window(rows, ended=False)
        return Window(rows, ended=reached is None, reached=reached)

    def next_groups(self, planner: Planner) -> list[tuple[Seek, list[Candidate]]]:
        """Read the next rows of the groups that can still change the plan."""
        seeks = planner.next_groups
        params = {**self.params, "keys": _keys(planner, seeks), **_columns(seeks)}
        rows = statements.fetch("select_waiting_of_groups", params, self.using)
        found = {
            group: [Candidate(*row) for _, *row in of_group]
            for group, of_group in groupby(rows, key=itemgetter(0))
        }
        return [(seek, found.get(seek.group, [])) for seek in seeks]

    def walk(self, planner: Planner, busy: int) -> GroupHeads | None:
        """List more groups, and return all that were found so far.

        Call this when the windows have not made the plan final. Groups without any capacity are skipped.
        `busy` is the number of groups with runs in flight. About as many are likely to have queued runs.
        """
        if self._walk_ended or self._windows < WINDOWS_BEFORE_DIRECTORY:
            return None
        self._budget += max(self._grown(GROUPS_A_STEP), min(2 * busy + 1, MOST_GROUPS_AT_FIRST))
        full = planner.full_groups
        if self._walked_to is None and self._budget < len(full):
            # Only a complete list is useful, and it probably includes the full groups.
            return None
        groups, self._budget = self._budget, 0
        params = {**self.params, "after": self._walked_to, "groups": groups, "full": SEPARATOR.join(full)}
        found = statements.fetch("select_waiting_groups", params, self.using)
        step = 0
        if found:
            self._walked_to, *_, step = found[-1]
        self._walk_ended = step < groups
        self._walked.update({group: (rank, line) for group, rank, line, _ in found})
        return GroupHeads(self._walked, self._walk_ended)

    def _grown(self, bound: int) -> int:
        return int(bound * GROWTH ** (self._windows - 1))


def _keys(planner: Planner, seeks: Sequence[Seek]) -> str:
    """Return the limit keys to exclude as a joined SQL parameter.

    They matter only for partitions, because no other group has rows with different keys.
    """
    has_partition = any(partition_of(seek.group) is not None for seek in seeks)
    return SEPARATOR.join(planner.exclusions.keys) if has_partition else ""


def left_out(planner: Planner) -> dict[str, Any]:
    """Return the planner's exclusions as SQL parameters; '' stands for the null partition and key."""
    excluded = planner.exclusions
    partitions = [name or "" for name in excluded.partitions]
    key_groups = []
    for group in excluded.groups:
        partition = partition_of(group)
        if partition is not None:
            partitions.append(partition)
        else:
            key_groups.append(limit_key_of(group) or "")
    return {
        "keys": SEPARATOR.join(excluded.keys),
        # The driver would take milliseconds to adapt a list of thousands of names.
        "partitions": text_array(partitions),
        "key_groups": text_array(key_groups),
    }


def _columns(seeks: Sequence[Seek]) -> dict[str, list[Any]]:
    return {
        "groups": [seek.group for seek in seeks],
        "ranks": [seek.after[0] for seek in seeks],
        "lines": [seek.after[1] for seek in seeks],
        "limits": [seek.limit for seek in seeks],
    }


class PrefetchedRows(NamedTuple):
    """Rows that were read before planning began. No row before the position `reached` is missing."""

    cursors: list[Cursor]
    reached: Position
    rows: Rows | None = None


class CursorReader:
    """Reads rows for one planner from the cursors of one queue; the counterpart of `FrontReader`."""

    def __init__(self, queue: str, ready: dict[str, Any], using: str, queue_cursors: QueueCursors) -> None:
        self.using = using
        self.params = {"queue": queue, **ready}
        self.queue_cursors = queue_cursors
        self._seen: dict[Cursor, list[Candidate]] = {}
        self._windows = 0
        self._cursors_read = 0
        self._ahead: PrefetchedRows | None = None

    def first_queries(self, slots: int) -> list[statements.Statement]:
        """Return the query for the rows after the first cursors, unless all groups are compared first."""
        if self._compares_all_groups:
            return []
        size = window_size(slots)
        cursors, reached = self.queue_cursors.next_cursors(HEAD, *_sizes(size, 0), lambda group: False)
        if not cursors:
            return []
        self._ahead = PrefetchedRows(cursors, reached)
        return [self._query(cursors, [])]

    def take_first(self, answers: list[Rows]) -> None:
        if self._ahead is not None:
            self._ahead = self._ahead._replace(rows=answers[0])

    def head_cursor(self, slots: int) -> Cursor | None:
        """Return the cursor before the first rows, or None if one statement cannot claim them.

        The queue must have a single rank. Peers may have locked all the rows that the statement reads, and
        the remaining rows of that rank must then be claimed before those of the next.
        """
        if self.queue_cursors.by_group:
            return None
        cursors = self.queue_cursors.cursors_of(WHOLE_QUEUE, HEAD, slots * ROWS_PER_SLOT)
        return cursors[0] if len(cursors) == 1 else None

    def saw(self, cursor: Cursor, rows: list[Candidate]) -> None:
        """Record the rows that other code read after a cursor, for use by `advance`.

        It is enough to pass the first row that was not claimed, if there is one.
        """
        self._seen[cursor] = rows

    def next_window(self, planner: Planner) -> Window:
        reached, rows = self._next_rows(planner)
        self._windows += 1
        for cursor, found in rows.items():
            if len(found) == cursor.limit:
                reached = min(reached, found[-1].position)
        in_order = sorted((row for found in rows.values() for row in found), key=_position)
        return Window(in_order, ended=reached == END, reached=reached)

    def _next_rows(self, planner: Planner) -> tuple[Position, dict[Cursor, list[Candidate]]]:
        ahead, self._ahead = self._ahead, None
        if ahead is not None and ahead.rows is not None:
            return ahead.reached, self._take(ahead.cursors, [], ahead.rows)
        sizes = _sizes(planner.window, self._windows)
        cursors, reached = self.queue_cursors.next_cursors(planner.cursor, *sizes, self._leaves_out(planner))
        return reached, self._read(cursors, planner)

    def next_groups(self, planner: Planner) -> list[tuple[Seek, list[Candidate]]]:
        wanted = {seek: self._cursors_of(seek) for seek in planner.next_groups}
        rows = self._read([cursor for cursors in wanted.values() for cursor in cursors], planner)
        found = {
            seek: [row for cursor in cursors for row in rows[cursor]] for seek, cursors in wanted.items()
        }
        return [(seek, found[seek][: seek.limit]) for seek in wanted]

    def walk(self, planner: Planner, busy: int) -> GroupHeads | None:
        """List all groups from the cursors, without a query; return None while windows are cheaper."""
        return (
            GroupHeads(self.queue_cursors.positions(), complete=True) if self._compares_all_groups else None
        )

    @property
    def _compares_all_groups(self) -> bool:
        if not self.queue_cursors.fair or not self.queue_cursors.by_group:
            return False
        return len(self.queue_cursors) <= FEW_POSITIONS + POSITIONS_A_CURSOR * self._cursors_read

    def advance(self, taken: Iterable[str]) -> None:
        """Advance the cursors past the claimed runs; call this after the claim has committed."""
        gone = frozenset(taken)
        for cursor, seen in self._seen.items():
            self.queue_cursors.advance(cursor, seen, gone)

    def _leaves_out(self, planner: Planner) -> Callable[[str], bool]:
        """Return a test for whether a whole group is excluded; always false without per-group cursors."""
        if not self.queue_cursors.by_group:
            return lambda group: False
        excluded = planner.exclusions
        keys, partitions, groups = set(excluded.keys), set(excluded.partitions), set(excluded.groups)
        return lambda group: (
            group in groups or limit_key_of(group) in keys or partition_of(group) in partitions
        )

    def _cursors_of(self, seek: Seek) -> list[Cursor]:
        return self.queue_cursors.cursors_of(seek.group, seek.after, seek.limit)

    def _read(self, cursors: Sequence[Cursor], planner: Planner) -> dict[Cursor, list[Candidate]]:
        if not cursors:
            return {}
        keys = self._keys(cursors, planner)
        return self._take(cursors, keys, statements.fetch(*self._query(cursors, keys), self.using))

    def _take(
        self, cursors: Sequence[Cursor], keys: list[str], fetched: Rows
    ) -> dict[Cursor, list[Candidate]]:
        """Sort the fetched rows by cursor, keeping queue order, and record them for `advance`."""
        self._cursors_read += len(cursors)
        rows: dict[Cursor, list[Candidate]] = {cursor: [] for cursor in cursors}
        for index, *row in fetched:
            rows[cursors[index - 1]].append(Candidate(*row))
        self._seen.update((cursor, rows[cursor]) for cursor in cursors if _shows_all(cursor.group, keys))
        return rows

    def _keys(self, cursors: Sequence[Cursor], planner: Planner) -> list[str]:
        """Return the limit keys to exclude. Only a partition or a whole queue can contain different keys."""
        if self.queue_cursors.by_group and all(partition_of(cursor.group) is None for cursor in cursors):
            return []
        return planner.exclusions.keys

    def _query(self, cursors: Sequence[Cursor], keys: list[str]) -> statements.Statement:
        columns = {
            "groups": [cursor.group for cursor in cursors],
            "ranks": [cursor.rank for cursor in cursors],
            "lines": [cursor.line for cursor in cursors],
            "limits": [cursor.limit for cursor in cursors],
        }
        statement = (
            "select_waiting_of_groups_after_cursor"
            if self.queue_cursors.by_group
            else "select_waiting_after_cursor"
        )
        return statement, {**self.params, **columns, "keys": keys}


def _sizes(window: int, windows: int) -> tuple[int, int]:
    """Return how many cursors and how many rows the next window reads. A plan takes few rows per group."""
    first = window >> windows >> 2
    return first * GROWTH**windows, max(first, window // DEPTH)


def _shows_all(group: str, keys: list[str]) -> bool:
    """Return whether a read that excludes these limit keys still sees every row of the group."""
    key = limit_key_of(group)
    return not keys or (key is not None and key not in keys)
