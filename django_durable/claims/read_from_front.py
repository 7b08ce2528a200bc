"""Reads waiting runs from the front of a queue, window by window, without locking them.

A claim alternates between windows, which scan a bounded number of rows, and a walk, which lists a bounded
number of groups per step. Both bounds grow at the same rate. So a claim costs at most a few times as much as
the cheaper of the two: skipping rows or listing all groups.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Any, NamedTuple

from django_durable.database import statements
from django_durable.database.bulk_rows import text_array
from django_durable.queues.claim_plan import Planner, Seek, window_size
from django_durable.queues.limits import SEPARATOR
from django_durable.queues.waiting_run import HEAD, Candidate, Position, limit_key_of, partition_of

WINDOWS_BEFORE_DIRECTORY = 1
STRETCH = 4000
ROWS_A_GROUP = 8  # rows to scan per full group before a walk, because many full groups make the walk long
GROUPS_A_STEP = 256
MOST_GROUPS_AT_FIRST = 1000
GROWTH = 4


class Window(NamedTuple):
    """A batch of rows in queue order.

    `ended` means that no row follows. `reached` is where the scan stopped, if it went past the last row.
    """

    rows: list[Candidate]
    ended: bool
    reached: Position | None = None


class GroupHeads(NamedTuple):
    """The position of the first row of each group found so far; `complete` if all groups are found."""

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
        """List more groups after windows did not make the plan final, and return all found so far.

        Groups without any capacity are skipped. `busy` is the number of groups with runs in flight; about as
        many are likely to have queued runs.
        """
        if self._walk_ended or self._windows < WINDOWS_BEFORE_DIRECTORY:
            return None
        self._budget += max(self._grown(GROUPS_A_STEP), min(2 * busy + 1, MOST_GROUPS_AT_FIRST))
        full = planner.full_groups
        if self._walked_to is None and self._budget < len(full):
            return None  # only a whole list is of use, and it likely includes the full groups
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
    """Return the limit keys to exclude as a joined SQL parameter; only partitions mix keys."""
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
        "partitions": text_array(partitions),  # the driver takes milliseconds for a list of thousands
        "key_groups": text_array(key_groups),
    }


def _columns(seeks: Sequence[Seek]) -> dict[str, list[Any]]:
    return {
        "groups": [seek.group for seek in seeks],
        "ranks": [seek.after[0] for seek in seeks],
        "lines": [seek.after[1] for seek in seeks],
        "limits": [seek.limit for seek in seeks],
    }
