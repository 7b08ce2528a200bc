"""Decides whether a worker has read enough of a queue to choose the runs that it should claim.

A worker reads only part of a long queue, but must choose the same runs as if it had read all of it. It can
stop reading once no unread run could be chosen. For example, a worker with two free slots can stop after the
first two runs of a plain queue. If a concurrency limit blocks one of them, it has to read further.

Runs are chosen in sorted order, so a binary search shows when an unread run would get its turn. If the
worker's slots or one of the run's limits would be used up by then, the run needn't be read.

The rest of this docstring is the proof, for those who change the algorithm. Read the docstrings of `planner`
and `planner.ordering` first, because they define its terms.

Where unread rows are. A row's *buckets* are its limit key, its partition and its group. Reads can skip
(*exclude*) a bucket. While the queue is read in order, an unread row lies after the read position (the
*cursor*), or after the position from which one of its buckets was excluded. Once the directory lists every
group, an unread row lies after the position recorded for its group, or after the position from which its
limit key was excluded.

Picks increase. A *ranking* (see `ordering`) picks from the rows read so far. Write each pick as (rank,
load of its group before the pick, line of its row). Capacity only shrinks during a ranking: a row without
capacity never regains it, and a rank is finished once none of its rows has any. Of two picks at one rank, the
second row either had capacity at the first pick and lost, or follows a row of its own group with more load.
So each triple is greater than the one before.

One more row. Add an unread row u of group g at the position (rank, line). Nothing changes until u is
picked. It gets pick i if it has capacity then and (rank, load of g then, line) < pick i. At one rank, a
group's rows are picked in queue order, so let `load` count g's runs in flight and its picks at this rank
before `line` (Ranking.load). Up to the last of these picks, all picks are smaller than (rank, load, line).
From then until g's next pick, which is greater, g's load is `load`. So the first pick that u can get is the
first one greater than (rank, load, line), which a bisection finds (Ranking.pick_at). A row further back has
neither a smaller load nor a smaller position, so it cannot get an earlier pick. One test at a position
therefore covers all rows after it.

Capacity. A bucket *closes* at the pick that fills it. The row u has capacity at pick i if all its buckets
close later. The slots and the queue's capacity are buckets of every row. If they stay open, the plan is not
full, and u can also get the pick after the last. So the whole test is

    pick_at(load, position) < closing(buckets of u)

If no unread row passes, the plan is final: the first pick at which a ranking of the whole queue differed
would go to an unread row, and that row would pass. In default order every load is 0, so a full plan is final.
In fair order with a full plan, a row after all rows read, at the rank of the last pick, wins only with a
lower load than that pick. An unseen group may have load 0, so without a directory such a plan is final only
if the last pick had load 0.

Exclusions. Every unread row is after the cursor or in an excluded bucket. The same test, applied at the
cursor, says what later reads can exclude:

* A bucket that is full from the start closes at pick 0 and never passes.
* A limit key that the plan fills never passes in default order, where no row after the cursor gets an earlier
  pick. In fair order, a row of a less loaded group may come before the picks that filled the key. So the key
  is tested with load 0, and excluded only if it closed before any such pick.
* If the key is the group, its rows share their buckets and are picked in queue order. Once enough rows
  are read to fill the key, it closes before the pick of any unread row. Testing the group finds this.
* A partition is a group: if it closes before the group's next pick, none of its rows passes. The null
  partition holds many groups and is tested with load 0.
* A group, seen or not, is excluded if its load at the cursor's rank is at least that of the last pick of a
  full plan.
* The first read may exclude any keys and groups as a guess, because the recheck below decides.

Rechecking. All this holds only for the plan so far. If rows have two keys, a new row may take a limit key's
last capacity from a planned row, whose partition then opens again; the plan may even get shorter. A row
contended by another claim uses no capacity of this worker, a row that is gone uses none at all, and a recount
can change any capacity. So before a plan is final, each excluded bucket is tested again at the position from
which it was excluded (`unsafe_exclusions`). If its rows could win, the exclusion is lifted and a new pass
reads from that position. The last pass excludes only buckets that are full from the start, so the number of
passes is bounded; only a recount can add one.

Contended rows. A row with capacity in all its buckets is picked whether or not another claim holds it. A
contended row counts toward no limit of this worker, but that affects only later picks. So a plan is correct
up to the first contended row that is not yet known to be contended, and rows that are not picked do not
matter. It is therefore enough to lock the planned rows.

The directory. A complete directory lists every group, with a position before which none of its rows is
unread. From then on each group is tested with its own load, capacity and position, and only the next rows of
groups that pass are read. So a plan becomes final without reading the whole queue even if every key is full,
the only group is long, or all groups have runs in flight.
"""

from collections.abc import Iterator, Mapping, Sequence
from heapq import heapify, heappop
from typing import Any, NamedTuple

from django_durable.planner.capacity import (
    END,
    HEAD,
    Candidate,
    FullAtStart,
    Position,
    get_group_limit_key,
    get_group_partition,
)
from django_durable.planner.ordering import Ranking

AFTER_ALL = (END[0] - 1, 0, 0)  # sorts after the pick of any row, but before END


class Exclusions(NamedTuple):
    """Says which runs a claim should skip when it reads a queue.

    A run is skipped if its limit key, its partition or its fairness group (see `get_group()`) is listed. In
    `partitions`, None stands for the runs that have no partition.
    """

    keys: list[str]
    partitions: list[str | None]
    groups: list[str]

    @property
    def by_kind(self) -> list[list[Any]]:
        return [*self]


class LeftOut(NamedTuple):
    """Maps the limit keys and partitions that a claim skips to the queue position where skipping began."""

    keys: dict[str, Position]
    partitions: dict[str | None, Position]
    groups: dict[str, Position]

    @property
    def by_kind(self) -> list[dict[Any, Position]]:
        return [*self]


class ReadProgress:
    """Tracks how far one claim has read its queue, and which runs its reads skip."""

    def __init__(self) -> None:
        self.cursor = HEAD
        self.full = LeftOut({}, {}, {})  # skipped because they were already at their limits
        self.left_out = LeftOut({}, {}, {})  # skipped because none of their unread runs would be chosen now
        self.passes = 1
        # Where each group's unread rows start. None until the directory is known.
        self.unread: dict[str, Position] | None = None
        self._positions: Mapping[str, Position] = {}

    @property
    def exclusions(self) -> Exclusions:
        """The filters that tell the claim's next read which queued runs to skip."""
        if self.unread is not None:  # Each group is now read separately, so only full keys need a filter.
            return Exclusions([*self.full.keys], [], [])
        keys, partitions, groups = self.left_out
        return Exclusions([*self.full.keys, *keys], [*self.full.partitions, *partitions], [*groups])

    @property
    def has_ended(self) -> bool:
        """Whether the claim has read every row of the queue, leaving none that it skipped."""
        starts = [[self.cursor], *(out.values() for out in (*self.full, *self.left_out))]
        if self.unread is not None:
            starts.append(self.unread.values())
        return all(position == END for positions in starts for position in positions)

    def advance(self, rows: Sequence[Candidate], ended: bool, reached: Position | None = None) -> None:
        """Record how far the queue has been read, so that the next read continues from there."""
        if ended:  # No runs follow `rows`.
            self.cursor = END
        elif reached is not None:  # The read skipped further runs, and stopped at this position.
            self.cursor = max(self.cursor, reached)
        elif rows:
            self.cursor = max(self.cursor, rows[-1].position)

    def advance_group(self, group: str, rows: Sequence[Candidate], ended: bool) -> None:
        """Record how far the runs of one partition or limit key (`group`) have been read."""
        if self.unread is None:
            raise ValueError(f"group {group!r} was read on its own before a directory had named all groups")
        if ended:  # The group has no runs after `rows`.
            self.unread[group] = END
        elif rows:
            self.unread[group] = max(self.unread[group], rows[-1].position)

    def leave_out(self, names: Exclusions) -> None:
        """Make the claim's next reads skip the runs of the limit keys and partitions in `names`.

        Remember the queue position at which each was first skipped, in case its runs are needed after all.
        """
        for left_out, new in zip(self.left_out.by_kind, names.by_kind, strict=True):
            left_out.update(dict.fromkeys([name for name in new if name not in left_out], self.cursor))

    def recount(self, full: FullAtStart) -> None:
        """Record which limit keys and partitions are now at their limits, so that reads skip their runs."""
        # One that has regained capacity is still skipped until the planner needs its runs.
        self._exclude_full(self.full.keys, self.left_out.keys, full.keys.keys())
        if self.unread is None:
            self._exclude_full(self.full.partitions, self.left_out.partitions, full.partitions.keys())

    def lift(self, names: Exclusions) -> None:
        """Stop skipping the limit keys and partitions in `names`, and go back to read their runs."""
        self.passes += 1
        for kind, lifted in enumerate(names.by_kind):
            positions = {name: self.left_out.by_kind[kind].pop(name) for name in lifted}
            if self.unread is not None:
                self._pull_back_groups(self.unread, positions)
            elif positions:
                self._pull_back_windows(kind, min(positions.values()))

    def add_directory(self, positions: Mapping[str, Position]) -> None:
        self._positions = positions
        self.unread = self._starts()
        for left_out in (self.full, self.left_out):
            left_out.partitions.clear()
            left_out.groups.clear()
        self.cursor = END
        # The limit keys that are skipped for being full may have unread runs in any group.
        _pull_back(self.full.keys, min(self.unread.values(), default=END))

    def _starts(self) -> dict[str, Position]:
        groups = self.left_out.groups
        partitions = {**self.left_out.partitions, **self.full.partitions}
        cursor = self.cursor
        if not (groups or partitions):
            return {
                group: (first[0], first[1] - 1) if first > cursor else cursor
                for group, first in self._positions.items()
            }
        starts = {}
        for group, first in self._positions.items():
            behind = min(cursor, groups.get(group, END), partitions.get(get_group_partition(group), END))
            starts[group] = max(behind, _before(first))
        return starts

    def _exclude_full(self, full: dict[Any, Position], left_out: dict[Any, Position], names: Any) -> None:
        if new := names - full.keys():
            start = self.cursor if self.unread is None else min(self.unread.values(), default=END)
            full.update(dict.fromkeys(new, start))
            full.update({name: min(left_out.pop(name), start) for name in new & left_out.keys()})
        for name in full.keys() - names:
            left_out[name] = full.pop(name)

    def _pull_back_windows(self, kind: int, position: Position) -> None:
        """Rewind to `position` in the queue, to read runs that the claim skipped but now needs."""
        self.cursor = min(self.cursor, position)
        # The other two filters still apply to the new read, so they now skip runs from `position` on.
        # `kind` is the index in `Exclusions` of the filter that was lifted.
        for out in (self.left_out.by_kind, self.full.by_kind):
            for other in (*out[:kind], *out[kind + 1 :]):
                _pull_back(other, position)

    def _pull_back_groups(self, unread: dict[str, Position], positions: dict[Any, Position]) -> None:
        for key, position in positions.items():
            for group, start in unread.items():
                if get_group_limit_key(group) == key or get_group_partition(group) is not None:
                    unread[group] = max(min(start, position), _before(self._positions[group]))
            _pull_back(self.full.keys, position)  # The new reads skip the full keys from there on.


def _before(position: Position) -> Position:
    return position[0], position[1] - 1


def _pull_back(positions: dict[Any, Position], to: Position) -> None:
    positions.update({name: to for name, position in positions.items() if position > to})


class Contender(NamedTuple):
    """A partition or limit key that is worth reading further, because its next run might be claimed.

    Contenders sort by priority (`rank`), then fairness score (`load`), then place in the queue (`line`).
    """

    rank: int
    load: int
    line: int
    group: str


def any_may_win(ranking: Ranking, behind: Position) -> bool:
    """Return whether the claim might choose any run that is queued after the given position."""
    # Nothing is known about such a run, so assume the best fairness score, 0.
    return behind != END and ranking.pick_at(0, behind) < ranking.ledger.closed


def key_may_win(ranking: Ranking, key: str, behind: Position) -> bool:
    """Return whether the claim might choose a run with this limit key, queued after the given position."""
    return behind != END and ranking.pick_at(0, behind) < ranking.ledger.key_closing(key)


def partition_may_win(ranking: Ranking, partition: str | None, behind: Position) -> bool:
    """Return whether the claim might choose a run of this partition, queued after the given position."""
    if partition is not None:
        return group_may_win(ranking, "p:" + partition, behind)
    # Without a partition, a run's fairness score depends on its unknown limit key, so assume the best.
    return behind != END and ranking.pick_at(0, behind) < ranking.ledger.closing(None, None)


def group_may_win(ranking: Ranking, group: str, behind: Position) -> bool:
    """Return whether the claim might choose a run of this group that is queued after the given position."""
    pick = ranking.pick_at(ranking.load(group, behind), behind)
    if behind == END or pick >= ranking.ledger.closed:
        return False
    return pick < ranking.ledger.group_closing(group)


def unsafe_exclusions(ranking: Ranking, left_out: LeftOut) -> Exclusions:
    """Return the skipped limit keys and partitions whose runs might now be chosen, and so must be read."""
    return Exclusions(
        [key for key, position in left_out.keys.items() if key_may_win(ranking, key, position)],
        [
            name
            for name, position in left_out.partitions.items()
            if partition_may_win(ranking, name, position)
        ],
        [found.group for found in contenders(ranking, left_out.groups)],
    )


def safe_exclusions(ranking: Ranking, cursor: Position) -> Exclusions:
    """Return the limit keys and partitions to skip, because none of their unread runs would be chosen."""
    ledger = ranking.ledger
    groups = [group for group in ranking.groups if not group_may_win(ranking, group, cursor)]
    return Exclusions(
        [key for key in ledger.filled_keys if not key_may_win(ranking, key, cursor)],
        [name for name in ledger.filled_partitions if not partition_may_win(ranking, name, cursor)],
        groups + _too_loaded(ranking, cursor),
    )


def contenders(ranking: Ranking, unread: Mapping[str, Position]) -> Iterator[Contender]:
    """Yield the partitions and limit keys from which the claim might choose another run, best first.

    `unread` says where each group's unread runs begin.
    """
    last = ranking.picks[-1] if ranking.is_full and ranking.picks else AFTER_ALL
    picked = {group: ranking.load(group, unread[group]) for group in unread.keys() & ranking.groups.keys()}
    loads = ranking.loads | picked
    # There may be thousands of groups. Only the first few get the whole test, unless they fail it.
    heads = [(rank, loads.get(group, 0), line, group) for group, (rank, line) in unread.items()]
    ahead = [head for head in heads if head < last]
    heapify(ahead)
    while ahead:
        rank, load, line, group = heappop(ahead)
        closes = ranking.ledger.group_closing(group)
        if closes and ranking.pick_at(load, (rank, line)) < closes:
            yield Contender(rank, load, line, group)


def _too_loaded(ranking: Ranking, cursor: Position) -> list[str]:
    """Return the partitions and limit keys of a fair queue that are too busy to get another run now.

    Return an empty list if the claim still has room for more runs.
    """
    if not (ranking.is_full and ranking.picks):
        return []
    rank, load, line = ranking.picks[-1]
    cursor_rank, cursor_line = cursor
    if cursor_rank < rank:
        return []
    may_win_tie = cursor_line < line
    least = load + 1 if may_win_tie else load
    return [group for group, own in ranking.loads.items() if own >= least]
