"""Decides which runs a claim takes, and which part of the queue it must read next to find them.

The planner makes no queries itself. The caller reads and locks what it asks for, like this:

    planner = Planner(capacity, fair=queue.fair, busy=busy)
    while not planner.is_final:
        seeks = planner.request_groups()
        if seeks:                                                  # once all groups are listed
            for seek in seeks:
                planner.read_group(seek.group, *rows_of(seek, planner.exclusions.keys))
        else:                                                      # until then, read in queue order
            rows, ended = window(planner.request_cursor(), planner.exclusions, planner.window)
            planner.recount(capacity_with_keys_of(rows), busy)     # before the rows are read in
            planner.read(rows, ended)
        while planner.is_final and planner.to_lock:                 # if it is no longer final, read on
            got, contended, gone = lock(planner.to_lock)
            planner.taken(got)
            planner.contended(contended)
            planner.gone(gone)
    mark(planner.plan)

The final plan has exactly the runs that would be chosen if the whole queue were read (`bounds` has the
proof). It takes into account the free capacity, each group's runs in progress, and the rows that turned out
to be *contended* (locked by another transaction) or *gone* (no longer queued). The plan respects every limit
even before it is final.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import islice
from typing import NamedTuple

from django_durable.planner import bounds
from django_durable.planner.bounds import Contender, Exclusions, ReadProgress
from django_durable.planner.capacity import END, LIMIT_KEY, PARTITION, Candidate, FreeCapacity, Position
from django_durable.planner.ordering import RUN_LOAD, RankedLine, Ranking, StoppedBy, stopped_by

# The last pass excludes only what has no capacity at all, so it never needs another pass.
MAX_PASSES = 5
FIRST_WINDOW = 4


def window_size(slots: int, windows: int = 0) -> int:
    """Return how many queued runs a claim should read next to fill `slots` free slots.

    `windows` is the number of reads that it has already made. Each one doubles the size.
    """
    return max(slots, 1) * FIRST_WINDOW << windows


class Seek(NamedTuple):
    """A request to read up to `limit` queued runs of one partition or limit key (`group`).

    The read starts after the queue position `after`.
    """

    group: str
    after: Position
    limit: int


class Planner:
    """Decides which runs one claim takes. The module's docstring shows how to call it."""

    def __init__(
        self,
        capacity: FreeCapacity,
        *,
        fair: bool = False,
        busy: Mapping[str, int] | None = None,
        served: Iterable[str] = (),
    ) -> None:
        """Prepare to choose runs that fit within `capacity`.

        A fair queue favours the groups with the fewest runs in progress (`busy`). Ties go to the groups that
        haven't been `served` recently.
        """
        self._line = RankedLine(capacity, {} if busy is None else busy, fair, served)
        self._reading = ReadProgress()
        self._reading.recount(self._line.full)
        self._skipped = Exclusions([], [], [])
        self._contended: set[str] = set()
        self._taken: set[str] = set()
        self._contenders: list[Contender] = []
        self._windows = 0
        self._requested_in_pass = 1
        self._ranking: Ranking | None = None
        self._is_final = False

    def read(self, rows: Sequence[Candidate], ended: bool, reached: Position | None = None) -> None:
        """Give the planner the next batch of runs, read in queue order after `request_cursor()`.

        Pass `ended=True` at the end of the queue. If the query scanned beyond the last run that it returned,
        pass the position where it stopped as `reached`.
        """
        self._windows += 1
        if self._is_request_current():
            self._reading.advance(rows, ended, reached)
        self._take_in(rows)

    def skip(self, names: Exclusions, front: Position) -> None:
        """Record that the first read excludes these keys and groups, although their runs may be needed.

        No run may lie at or before `front`. If the guess was wrong, the planner asks for the skipped runs.
        """
        self._skipped = names
        self._reading.advance((), False, front)
        full = self._line.full.keys
        self._reading.leave_out(names._replace(keys=[key for key in names.keys if key not in full]))
        self._ranking = None

    def skip_rest(self, groups: Iterable[tuple[str, Position]]) -> None:
        """Record that the first read excludes the runs of these groups after these positions."""
        left_out = self._reading.left_out.groups
        for group, position in groups:
            left_out[group] = min(position, left_out.get(group, END))

    def read_group(self, group: str, rows: Sequence[Candidate], ended: bool) -> None:
        """Give the planner the runs that were read from one partition or limit key (`group`).

        `ended` means that it has no more queued runs.
        """
        if self._is_request_current():
            self._reading.advance_group(group, rows, ended)
        self._take_in(rows)

    def directory(self, positions: Mapping[str, Position]) -> None:
        """Tell the planner which groups (partitions or limit keys) have queued runs.

        `positions` must give a position at or before the first unread run of every group that isn't in
        `full_groups`. Call this only once.
        """
        self._reading.add_directory(positions)
        self._ranking = None

    def recount(self, capacity: FreeCapacity, busy: Mapping[str, int]) -> None:
        """Update the free capacity, and each group's number of runs in progress (`busy`)."""
        self._line.recount(capacity, busy)
        self._reading.recount(self._line.full)
        self._ranking = None

    def taken(self, ids: Iterable[str]) -> None:
        """Record that this claim has locked the runs with these ids, so that `to_lock` omits them."""
        self._taken.update(ids)

    def contended(self, ids: Iterable[str]) -> None:
        """Record that another transaction has locked these runs, so that this claim won't take them."""
        # Another worker is presumably starting them, so they still count toward limits across workers.
        self._contended.update(ids)
        self._ranking = None

    def gone(self, ids: Iterable[str]) -> None:
        """Remove rows that have left the queue, and ignore them if they are read again."""
        self._line.remove(ids)
        self._ranking = None

    @property
    def plan(self) -> list[Candidate]:
        """The runs to claim, in starting order. The list is provisional until `is_final` is true."""
        return self._ranked().plan

    @property
    def to_lock(self) -> list[str]:
        """The ids of the runs that this claim has chosen but not yet locked, in starting order."""
        # If runs have both a partition and a limit key, a contended or gone row can push an already locked
        # row out of the plan. The caller must therefore lock the rows and mark them as claimed in separate
        # statements, and mark only those in `plan`.
        return [row.id for row in self.plan if row.id not in self._taken]

    @property
    def is_final(self) -> bool:
        """Whether the choice of runs is final, because reading more of the queue could not change it."""
        self._ranked()
        return self._is_final

    @property
    def is_filled_by_idle_groups(self) -> bool:
        """Whether the plan is full and its last run had no load, so that one window can prove it final."""
        ranking = self._ranked()
        return ranking.is_full and bool(ranking.picks) and ranking.picks[-1][1] == 0

    def request_cursor(self) -> Position:
        """Return the queue position after which the caller should read the next batch of queued runs.

        It moves back when runs that were skipped turn out to be needed.
        """
        self._ranked()
        self._requested_in_pass = self._reading.passes
        return self._reading.cursor

    @property
    def window(self) -> int:
        """The number of queued runs to fetch in the next read. It doubles after each read."""
        return window_size(self._line.capacity.slots, self._windows)

    @property
    def exclusions(self) -> Exclusions:
        """The limit keys and partitions whose runs the caller should skip in its next read of the queue."""
        self._ranked()
        return self._reading.exclusions

    @property
    def full_groups(self) -> list[str]:
        """The groups whose runs can't be claimed, because their limit key or partition is at its limit."""
        full = self._line.full
        named = [PARTITION + name for name in full.partitions if name is not None]
        return [LIMIT_KEY + key for key in full.keys] + named

    def request_groups(self) -> list[Seek]:
        """Return a read request for each partition or limit key whose unread runs might be claimed.

        The most promising come first, and there is at most one per free slot. The list is empty until
        `directory()` has been called.
        """
        self._ranked()
        self._requested_in_pass = self._reading.passes
        unread = self._reading.unread or {}
        best = self._contenders
        return [Seek(found.group, unread[found.group], self._depth(found, len(best))) for found in best]

    @property
    def stopped_by(self) -> StoppedBy:
        """The limits that currently keep the claim from choosing more runs."""
        ranking = self._ranked()
        reading = self._reading
        unread = [group for group, position in (reading.unread or {}).items() if position != END]
        unread += [LIMIT_KEY + key for key in self._skipped.keys] + self._skipped.groups
        return stopped_by(ranking, self._line.rows.values(), unread, reading.has_ended)

    def _is_request_current(self) -> bool:
        """Return whether the planner is still in the same pass over the queue as when it requested a read."""
        return self._requested_in_pass == self._reading.passes

    def _take_in(self, rows: Sequence[Candidate]) -> None:
        self._line.add(rows)
        self._ranking = None

    def _ranked(self) -> Ranking:
        if self._ranking is None:
            self._ranking = Ranking(self._line, self._contended)
            self._is_final = self._check(self._ranking)
        return self._ranking

    def _check(self, ranking: Ranking) -> bool:
        """Return whether the choice of runs is final, because no unread run could change it.

        If it isn't, also decide which rows the next read needs.
        """
        if self._reading.unread is not None:
            self._lift_unsafe_exclusions(ranking)
            found = bounds.contenders(ranking, self._reading.unread)
            self._contenders = list(islice(found, max(self._line.capacity.slots, 1)))
            return not self._contenders
        if not bounds.any_may_win(ranking, self._reading.cursor):
            must_reread = self._lift_unsafe_exclusions(ranking)
            if not must_reread:
                return True
        if self._reading.passes < MAX_PASSES:
            self._reading.leave_out(bounds.safe_exclusions(ranking, self._reading.cursor))
        return False

    def _lift_unsafe_exclusions(self, ranking: Ranking) -> bool:
        """Stop skipping the limit keys and partitions whose runs the claim might now choose.

        Return whether there were any.
        """
        left_out = self._reading.left_out
        unsafe = bounds.unsafe_exclusions(ranking, left_out)
        if not any(unsafe):
            return False
        if self._reading.passes == MAX_PASSES - 1:
            unsafe = Exclusions([*left_out.keys], [*left_out.partitions], [*left_out.groups])
        self._reading.lift(unsafe)
        return True

    def _depth(self, found: Contender, groups: int) -> int:
        """Return how many queued runs to read next from one partition or limit key (`found`)."""
        slots = max(self._line.capacity.slots, 1)
        # Divide the free slots among the competing groups, and read twice that share.
        share = min(slots, -(-2 * slots // groups))  # rounded up
        ranking = self._ranked()
        if not (self._line.is_fair and ranking.is_full):
            return share
        last_rank, last_load, _ = ranking.picks[-1]
        if last_rank != found.rank:
            return share
        # Read no more runs than could still be chosen.
        possible_picks = (last_load - found.load) // RUN_LOAD + 1
        return min(share, possible_picks)
