"""Reads the queued runs that a claim chooses from.

`FrontReader` starts at the front of the queue. `CursorReader` starts at a saved position (a cursor) for each
*group*: the runs of one partition, or those without a partition that share a limit key.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence, Sized
from itertools import groupby
from operator import attrgetter, itemgetter
from typing import NamedTuple

from django_durable.core.run import Run
from django_durable.database.statements import Rows
from django_durable.models.claim import Claim
from django_durable.planner.bounds import Exclusions
from django_durable.planner.capacity import (
    END,
    HEAD,
    LIMIT_KEY,
    PARTITION,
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
    """The result of one read of a queue: a batch of queued runs, in queue order."""

    rows: list[Candidate]
    ended: bool  # whether no run follows these
    reached: Position | None = None  # where the read stopped, if it skipped runs after the last of `rows`


class FrontReader:
    """Reads the queued runs that a claim chooses from, starting at the front of the queue."""

    first_rank = None  # It is unknown until the queue has been read.

    def __init__(self, claim: Claim) -> None:
        self.claim = claim
        self.groups_listed = 0
        self.rewind()

    def rewind(self) -> None:
        """Prepare to read the queue for a new plan."""
        self._first: tuple[Rows, int] | None = None  # the prefetched window, and its size
        self._front: Rows = []
        self.skipped: Exclusions | None = None
        self.windows = 0
        self._walked: dict[str, Position] = {}
        self._walked_to: str | None = None
        self._budget = 0  # groups that the next step of the walk may list

    def take_first(self, slots: int) -> list[Run] | None:
        """Claim and return the queue's first runs if it has no limits. Return None if it needs a plan."""
        return self.claim.take_first(slots)

    def prefetch(self, slots: int, skipped: Exclusions | None = None) -> None:
        """Add the query for the first rows of the queue to the claim's next round trip.

        If keys and groups are to be `skipped`, begin with what would otherwise be the second window.
        """
        self.skipped = skipped
        if skipped is None:
            size = window_size(slots)
            self._first = (self.claim.add_first_window(size), size)
        else:
            # This shows that no skipped run has a higher priority than the window's runs.
            self._front = self.claim.add_first_window(1)
            size = window_size(slots, 1)
            self._first = (self.claim.add_window(HEAD, size, _first_stretch(skipped.keys), skipped), size)

    @property
    def front(self) -> Position:
        """A position before all queued runs. It is known once a window with skipped runs has been read."""
        return next(((rank, line - 1) for _, rank, line, *_ in self._front), HEAD)

    def next_window(self, planner: Planner) -> Window:
        """Read the next batch of queued runs that the planner asks for, in queue order."""
        self.windows += 1
        if self.windows == 1 and self._first is not None:
            rows, size = self._first
        else:
            size = planner.window
            stretch = max(size, self._grow(_first_stretch(planner.full_groups)) // GROWTH)
            rows = self.claim.add_window(planner.request_cursor(), size, stretch, planner.exclusions)
        self.claim.send()
        reached = rows.pop()[1:3] if rows and rows[-1][0] is None else None
        return Window(
            list(map(Candidate._make, rows)), ended=len(rows) < size and reached is None, reached=reached
        )

    def next_groups(self, planner: Planner) -> list[tuple[Seek, list[Candidate]]]:
        """Fetch runs from each partition or limit key that the planner requests, as (request, runs) pairs."""
        seeks = planner.request_groups()
        starts = [GroupCursor(seek.group, *seek.after, seek.limit) for seek in seeks]
        rows = self.claim.read_groups(starts, _get_excluded_keys(planner, starts))
        found = {
            group: [Candidate(*row[1:]) for row in of_group]
            for group, of_group in groupby(rows, key=itemgetter(0))
        }
        return [(seek, found.get(seek.group, [])) for seek in seeks]

    def walk(self, planner: Planner, busy: int) -> Mapping[str, Position] | None:
        """Look for more groups (partitions or limit keys) that have queued runs and free capacity.

        Return {group: position of its first run} once all have been found, and None until then.
        """
        # To get past runs that can't start, a claim can scan more rows, or list the groups and read only the
        # useful ones. It can't know which is cheaper, so it alternates, in steps that grow at the same rate.
        # That costs at most a few times as much as the cheaper way.
        if self.windows < WINDOWS_BEFORE_DIRECTORY:
            return None
        # Estimate the number of groups from `busy`, the number that have runs in progress.
        self._budget += max(self._grow(GROUPS_PER_STEP), min(2 * busy + 1, MAX_GROUPS_AT_FIRST))
        full = planner.full_groups
        if self._walked_to is None and self._budget < len(full):
            # Only a complete list is useful, and it probably includes the full groups.
            return None
        count = self._budget + (len(full) if self._walked_to is None else 0)
        self._budget = 0
        found = self.claim.list_groups(self._walked_to, count, full)
        steps = 0
        if found:
            self._walked_to, *_, steps = found[-1]
        self.groups_listed += steps
        self._walked.update({group: (rank, line) for group, rank, line, _ in found})
        return self._walked if steps < count else None

    def _grow(self, bound: int) -> int:
        return int(bound * GROWTH ** (self.windows - 1))


class CursorReader:
    """Reads the queued runs that a claim chooses from, starting at remembered positions (cursors).

    Unlike `FrontReader`, it skips the dead rows that earlier claims have left at the front of the queue.
    """

    def __init__(self, claim: Claim, cursors: QueueCursors, *, rank_by_rank: bool = False) -> None:
        self.claim = claim
        self.rank_by_rank = rank_by_rank
        self.cursors = cursors
        self.front = cursors.front
        self.first_rank = self.front[0]
        self._seen: dict[GroupCursor, list[Candidate]] = {}
        self.rewind()

    def rewind(self) -> None:
        """Prepare to read the queue for a new plan."""
        self._first: tuple[list[GroupCursor], Position, Rows] | None = None  # the prefetched window
        self.skipped: Exclusions | None = None
        self.windows = 0
        self._cursors_read = 0

    def take_first(self, slots: int) -> list[Run] | None:
        """Claim and return up to `slots` runs in queue order, or return None if the planner must choose."""
        if not self.cursors:
            return []
        # Each priority has a cursor. With `rank_by_rank`, take only the runs of the highest priority.
        if len(self.cursors) > 1 and not self.rank_by_rank:
            return None
        cursor = self.cursors.get_cursors(WHOLE_QUEUE, HEAD, slots * ROWS_PER_SLOT)[0]
        runs, seen = self.claim.take_after(cursor, slots)
        if runs:
            self._seen[cursor] = seen
        return runs or None

    def prefetch(self, slots: int, skipped: Exclusions | None = None) -> None:
        """Add the query for the first batch of queued runs to the claim's next round trip."""
        if self._compares_all_groups and skipped is None:
            return  # Each group is read separately.
        self.skipped = skipped
        most, size = _size_window(window_size(slots), 0)
        size = 0 if self._expects_idle_groups else size
        cursors, reached = self.cursors.next_cursors(HEAD, most, size, self._build_filter(skipped))
        if self._expects_idle_groups and len(cursors) < most:
            self.skipped = None  # Too few groups are left.
        else:
            self._first = (cursors, reached, self._add_window(cursors, []))

    def next_window(self, planner: Planner) -> Window:
        reached, rows = self._next_rows(planner)
        cut = [
            (cursor.group, found[-1].position) for cursor, found in rows.items() if len(found) == cursor.limit
        ]
        if self._expects_idle_groups:
            planner.skip_rest(cut)
        else:
            reached = min([reached, *(position for _, position in cut)])
        self.windows += 1
        in_order = sorted((row for found in rows.values() for row in found), key=_position)
        return Window(in_order, ended=reached == END, reached=reached)

    def _next_rows(self, planner: Planner) -> tuple[Position, dict[GroupCursor, list[Candidate]]]:
        if self.windows == 0 and self._first is not None:
            cursors, reached, rows = self._first
            return reached, self._fetch_by_cursor(cursors, [], rows)
        sizes = _size_window(planner.window, self.windows)
        cursors, reached = self.cursors.next_cursors(
            planner.request_cursor(), *sizes, self._build_filter(planner.exclusions)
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
        """Return {partition or limit key: its cursor's position}, or None to keep reading in queue order."""
        # In a fair queue, the positions let the planner read only the groups that could be served next.
        return (
            self.cursors.positions() if self._compares_all_groups and not self._expects_idle_groups else None
        )

    @property
    def _expects_idle_groups(self) -> bool:
        """Whether the next window should fill a fair plan with the first run of each group that it reads."""
        return self.windows == 0 and self.skipped is not None and self.cursors.fair and self.cursors.by_group

    @property
    def _compares_all_groups(self) -> bool:
        # In a fair queue, a group further back may be next, so all groups must be compared. Do that at once
        # if there are few, and otherwise when the windows have cost as much as the comparison would.
        are_few = len(self.cursors) <= FEW_CURSORS + POSITIONS_PER_CURSOR * self._cursors_read
        return self.cursors.fair and self.cursors.by_group and are_few

    def advance(self, taken: Iterable[str]) -> None:
        """Move the remembered read positions past the claimed runs, whose ids are in `taken`.

        Call this after the claim has committed.
        """
        gone = frozenset(taken)
        for cursor, seen in self._seen.items():
            self.cursors.advance(cursor, seen, gone)

    def _build_filter(self, exclusions: Exclusions | None) -> Callable[[str], bool]:
        """Return a predicate that tests whether a partition or limit key is excluded from the next read."""
        # Excluded groups are skipped without a query, so a claim's cost depends on the groups that it reads.
        if exclusions is None or not self.cursors.by_group:
            return lambda group: False
        keys, partitions, groups = exclusions
        excluded = {*groups, *(LIMIT_KEY + key for key in keys)}
        excluded.update(PARTITION + name for name in partitions if name is not None)
        if None in partitions:
            return lambda group: group in excluded or get_group_partition(group) is None
        return excluded.__contains__

    def _read(self, cursors: Sequence[GroupCursor], planner: Planner) -> dict[GroupCursor, list[Candidate]]:
        keys = _get_excluded_keys(planner, cursors) if self.cursors.by_group else planner.exclusions.keys
        return self._fetch_by_cursor(cursors, keys, self._add_window(cursors, keys))

    def _add_window(self, cursors: Sequence[GroupCursor], keys: list[str]) -> Rows:
        return self.claim.add_cursor_window(cursors, keys, by_group=self.cursors.by_group) if cursors else []

    def _fetch_by_cursor(
        self, cursors: Sequence[GroupCursor], keys: list[str], window: Rows
    ) -> dict[GroupCursor, list[Candidate]]:
        """Execute the claim's pending queries, and return the queued runs found at each cursor."""
        self.claim.send()  # This fills `window`.
        self._cursors_read += len(cursors)
        rows: dict[GroupCursor, list[Candidate]] = {cursor: [] for cursor in cursors}
        for index, *row in window:
            rows[cursors[index - 1]].append(Candidate(*row))
        # A cursor must not move past runs that the filter may have hidden.
        self._seen.update((cursor, rows[cursor]) for cursor in cursors if _shows_all(cursor.group, keys))
        return rows


Reader = FrontReader | CursorReader


def _first_stretch(full_groups: Sized) -> int:
    return max(STRETCH, ROWS_PER_GROUP * len(full_groups))


def _get_excluded_keys(planner: Planner, cursors: Sequence[GroupCursor]) -> list[str]:
    """Return the limit keys whose runs should be filtered out when reading from these cursors."""
    # Only a partition can mix runs of several limit keys, so other cursors need no filter.
    has_partition = any(get_group_partition(cursor.group) is not None for cursor in cursors)
    return planner.exclusions.keys if has_partition else []


def _size_window(window: int, windows: int) -> tuple[int, int]:
    """Return how many cursors the next query should read from, and how many rows to read from the first."""
    # `window` is the number of runs that the planner wants, and `windows` the number of reads so far.
    slots = (window >> windows) // FIRST_WINDOW  # the inverse of window_size()
    # A plan takes few rows per group, so the number of cursors grows faster than the number of rows.
    return slots * GROWTH**windows, max(slots, window // DEPTH)


def _shows_all(group: str, keys: list[str]) -> bool:
    """Return whether excluding these limit keys can't hide any run of `group`, a partition or limit key."""
    key = get_group_limit_key(group)
    return not keys or (key is not None and key not in keys)
