"""Plans a claim while its queue is read in parts, deciding which runs to take and what to read next.

    planner = Planner(capacity, fair=queue.fair, busy=in_flight_by_group)
    while not planner.is_final:
        if planner.next_groups:                                    # after a complete directory
            for seek in planner.next_groups:
                planner.read_group(seek.group, *rows_of(seek, planner.exclusions.keys))
        else:                                                      # windows alternate with the directory
            rows, ended = window(planner.cursor, planner.exclusions, planner.window)
            planner.recount(capacity_with_the_keys_of(rows))       # before the rows are read in
            planner.read(rows, ended)
        while planner.is_final and planner.to_lock:                 # if it is no longer final, read on
            got, held, gone = lock(planner.to_lock)
            planner.taken(got)
            planner.held(held)
            planner.gone(gone)
    mark(planner.plan)

The plan is exactly what a ranking of the whole queue would take (the proof is in `bounds`), given the free
capacity, the busy groups and the rows that turned out to be *held* (locked by another transaction) or *gone*
(no longer queued). It respects every limit, even before it is final. If rows have both a partition and a
limit key, a held or gone row can push an already locked row out of the plan. The caller must therefore lock
the rows and mark them as claimed in separate statements, and mark only those in `plan`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from django_durable.planner import bounds
from django_durable.planner.bounds import BusyGroups, Contender, Exclusions, ReadProgress
from django_durable.planner.capacity import END, LIMIT_KEY, PARTITION, Candidate, FreeCapacity, Position
from django_durable.planner.ordering import RUN_LOAD, RankedLine, Ranking, StoppedBy, stopped_by

# The last pass excludes only what has no capacity at all, so it never needs another pass.
MAX_PASSES = 5
FIRST_WINDOW = 4


def window_size(slots: int, windows: int = 0) -> int:
    """Return how many rows a claim reads next. The size doubles with each window already read."""
    return max(slots, 1) * FIRST_WINDOW << windows


class Seek(NamedTuple):
    """A request to read up to `limit` rows of a group, starting after the position `after`."""

    group: str
    after: Position
    limit: int


class Planner:
    """Decides which runs one claim takes. The module's docstring shows how to call it."""

    __slots__ = (
        "_contenders",
        "_held",
        "_is_final",
        "_line",
        "_loaded",
        "_new",
        "_ranking",
        "_reading",
        "_requested_in_pass",
        "_taken",
        "_windows",
    )

    def __init__(
        self,
        capacity: FreeCapacity,
        *,
        fair: bool = False,
        busy: Mapping[str, int] | None = None,
        served: Iterable[str] = (),
    ) -> None:
        """Start a plan with the given free capacity.

        `busy` counts the runs in flight by group. `served` lists the groups that have recently had a run
        claimed, and so go last among equally busy groups.
        """
        self._line = RankedLine(capacity, busy or {}, fair, served)
        self._reading = ReadProgress()
        self._reading.recount(self._line.full)
        self._new: list[Candidate] = []
        self._held: set[str] = set()
        self._taken: set[str] = set()
        self._loaded: BusyGroups | None = None
        self._contenders: list[Contender] = []
        self._windows = 0
        self._requested_in_pass = 1
        self._ranking: Ranking | None = None
        self._is_final = False

    def read(self, rows: Sequence[Candidate], ended: bool, reached: Position | None = None) -> None:
        """Add a window of rows, read in queue order after `cursor`; `ended` means that no row follows.

        `reached` is where the scan stopped, if it went past the last row.
        """
        self._windows += 1
        if self._is_answer():
            self._reading.advance(rows, ended, reached)
        self._take_in(rows)

    def read_group(self, group: str, rows: Sequence[Candidate], ended: bool) -> None:
        """Add rows that were read from one group. `ended` means that the group has no more."""
        if self._is_answer():
            self._reading.advance_group(group, rows, ended)
        self._take_in(rows)

    def directory(self, positions: Mapping[str, Position], complete: bool) -> None:
        """Tell the planner which groups have queued runs, so that it can read only the groups that matter.

        `positions` maps each group, even one already read or skipped, to a queue position before which the
        group has no unread run. `complete` means that this list (the *directory*) now has every group outside
        `full_groups`. From then on, the caller reads what `next_groups` asks for, instead of windows.
        """
        self._reading.add_directory(positions, complete)
        self._ranking = None

    def recount(self, capacity: FreeCapacity | None = None, busy: Mapping[str, int] | None = None) -> None:
        """Update the free capacity and the runs in flight after a new count. None keeps the old value."""
        line = self._line
        line.recount(capacity or line.capacity, line.busy if busy is None else busy)
        self._reading.recount(line.full)
        if busy is not None:
            self._loaded = None
        self._ranking = None

    def taken(self, ids: Iterable[str]) -> None:
        """Record that this claim has locked the runs with these ids, so that `to_lock` omits them."""
        self._taken.update(ids)

    def held(self, ids: Iterable[str]) -> None:
        """Record that another transaction has locked the rows.

        They still count toward shared limits, but this claim won't take them.
        """
        self._held.update(ids)
        self._ranking = None

    def gone(self, ids: Iterable[str]) -> None:
        """Remove rows that have left the queue, and ignore them if they are read again."""
        self._line.add(self._new)
        self._new.clear()
        self._line.remove(ids)
        self._ranking = None

    @property
    def plan(self) -> list[Candidate]:
        """The rows to claim among those read so far, in order. They can change until `is_final` is true."""
        return self._ranked().plan

    @property
    def to_lock(self) -> list[str]:
        """The ids of the planned rows that this claim has not locked yet, in order."""
        return [row.id for row in self.plan if row.id not in self._taken]

    @property
    def is_final(self) -> bool:
        """Whether no unread row can change the plan."""
        self._ranked()
        return self._is_final

    @property
    def cursor(self) -> Position:
        """The queue position after which the caller should read the next batch of queued runs.

        It moves back when runs that were skipped turn out to be needed.
        """
        self._ranked()
        self._requested_in_pass = self._reading.passes
        return self._reading.cursor

    @property
    def window(self) -> int:
        """The number of rows to read next. Each window is twice as large as the one before."""
        return window_size(self._line.capacity.slots, self._windows)

    @property
    def passes(self) -> int:
        """How many passes over the queue have begun. Rereading skipped rows starts a new pass."""
        self._ranked()
        return self._reading.passes

    @property
    def exclusions(self) -> Exclusions:
        """The keys, partitions and groups whose rows the next read should skip."""
        self._ranked()
        return self._reading.exclusions

    @property
    def full_groups(self) -> list[str]:
        """The groups whose limit key or partition had no capacity before any row was picked.

        `directory()` need not list them.
        """
        full = self._line.full
        named = [PARTITION + name for name in full.partitions if name is not None]
        return [LIMIT_KEY + key for key in full.keys] + named

    @property
    def next_groups(self) -> list[Seek]:
        """Requests to read more rows of each group that can still change the plan, likeliest first.

        The list is empty until `directory()` has been given all of the queue's groups.
        """
        self._ranked()
        self._requested_in_pass = self._reading.passes
        unread = self._reading.unread or {}
        best = self._contenders[: max(self._line.capacity.slots, 1)]
        return [Seek(found.group, unread[found.group], self._depth(found, len(best))) for found in best]

    @property
    def stopped_by(self) -> StoppedBy:
        """The limits that keep more runs out of the plan, judging by the rows read so far."""
        ranking = self._ranked()
        reading = self._reading
        unread = [group for group, position in (reading.unread or {}).items() if position != END]
        return stopped_by(ranking, self._line.rows.values(), unread, reading.has_ended)

    def _is_answer(self) -> bool:
        """Return whether the runs that the caller just read answer the planner's current read request.

        The request is out of date if the planner has since gone back in the queue for runs that it had
        skipped.
        """
        return self._requested_in_pass == self._reading.passes

    def _take_in(self, rows: Sequence[Candidate]) -> None:
        self._new.extend(rows)
        self._ranking = None

    def _ranked(self) -> Ranking:
        if self._ranking is None:
            self._line.add(self._new)
            self._new.clear()
            self._ranking = Ranking(self._line, self._held)
            self._is_final = self._check(self._ranking)
        return self._ranking

    def _check(self, ranking: Ranking) -> bool:
        """Return whether the choice of runs is final, because no unread run could change it.

        If it isn't, also decide which rows the next read needs.
        """
        if self._reading.unread is not None:
            return self._check_by_groups(ranking, self._reading.unread)
        if not bounds.any_may_win(ranking, self._reading.cursor):
            must_reread = self._lift_failing(ranking)
            if not must_reread:
                return True
        if self._reading.passes < MAX_PASSES:
            self._reading.leave_out(
                bounds.safe_exclusions(ranking, self._reading.cursor, self._most_loaded())
            )
        return False

    def _check_by_groups(self, ranking: Ranking, unread: dict[str, Position]) -> bool:
        self._lift_failing(ranking)
        self._contenders = bounds.contenders(ranking, unread)
        return not self._contenders

    def _lift_failing(self, ranking: Ranking) -> bool:
        """Stop skipping the limit keys, partitions and groups whose rows could now change the plan.

        Return whether there were any.
        """
        left_out = self._reading.left_out
        failing = bounds.failing(ranking, left_out)
        if not any(failing):
            return False
        if self._reading.passes == MAX_PASSES - 1:
            failing = Exclusions([*left_out.keys], [*left_out.partitions], [*left_out.groups])
        self._reading.lift(failing)
        return True

    def _most_loaded(self) -> BusyGroups:
        if self._loaded is None:
            self._loaded = BusyGroups.from_loads(self._line.loads)
        return self._loaded

    def _depth(self, found: Contender, groups: int) -> int:
        """Return how many queued runs to read next from the group `found`.

        `groups` is the number of groups that compete for the worker's free slots. Each is read for twice its
        equal share of the slots, but for no more runs than could still be claimed from it.
        """
        slots = max(self._line.capacity.slots, 1)
        share = min(slots, -(-2 * slots // groups))  # rounded up
        ranking = self._ranked()
        if not (self._line.is_fair and ranking.is_full):
            return share
        last_rank, last_load, _ = ranking.picks[-1]
        if last_rank != found.rank:
            return share
        possible_picks = (last_load - found.load) // RUN_LOAD + 1
        return min(share, possible_picks)
