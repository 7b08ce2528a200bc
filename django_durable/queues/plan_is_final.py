"""Decides whether a run that was not read yet could still change the plan.

Turns increase. Write each turn of a ranking as (rank, load of its group before the turn, line of its row).
Capacity only shrinks during a ranking: a row without capacity never regains it, and a rank is finished once
none of its rows has any. Of two turns at one rank, the second row either had capacity at the first turn and
lost, or follows a row of its own group with more load. So each triple is greater than the one before.

One more row. Add an unread row u of group g at the position (rank, line). Nothing changes until u takes a
turn. It takes turn i if it has capacity then and (rank, load of g then, line) < turn i. At one rank, a
group's rows get their turns in queue order, so let `load` count g's runs in flight and its turns at this rank
before `line` (Ranking.load). Up to the last of these turns, all turns are smaller than (rank, load, line).
From then until g's next turn, which is greater, g's load is `load`. So the first turn that u can take is the
first one greater than (rank, load, line), which a bisection finds (Ranking.turn_at). A row further back has
no smaller load or position, and so no earlier turn: one test at a position covers all rows after it.

Capacity. A bucket *closes* at the turn that fills it. u has capacity at turn i if all its buckets close
later. The slots and the queue's capacity are buckets of every row. If they stay open, the plan is not full,
and u can also take the turn after the last. So the whole test is

    turn_at(load, position) < closing(buckets of u)

If no unread row passes, the plan is final: the first turn at which a ranking of the whole queue differed
would go to an unread row, and that row would pass. In default order every load is 0, so a full plan is final.
In fair order with a full plan, a row after all rows read, at the rank of the last turn, wins only with a
lower load than that turn. An unseen group may have load 0, so without a directory such a plan is final only
if the last turn had load 0.

Exclusions. Every unread row is after the cursor or in an excluded bucket (see `unread_rows`). The same test,
applied at the cursor, says what later reads can exclude:

* A bucket that is full from the start closes at turn 0 and never passes.
* A limit key that the plan fills never passes in default order, where no row after the cursor gets an earlier
  turn. In fair order, a row of a less loaded group may come before the turns that filled the key. So the key
  is tested with load 0, and excluded only if it closed before any such turn.
* If the key is the group, its rows share their buckets and get their turns in queue order. Once enough rows
  are read to fill the key, it closes before the turn of any unread row. Testing the group finds this.
* A partition is a group: if it closes before the group's next turn, none of its rows passes. The null
  partition holds many groups and is tested with load 0.
* A group, seen or not, is excluded if its load at the cursor's rank is at least that of the last turn of a
  full plan.

Rechecking. All this holds only for the plan so far. If rows have two keys, a new row may take a limit key's
last capacity from a planned row, whose partition then opens again; the plan may even get shorter. A row held
by a peer uses no capacity of this worker, a row that is gone uses none at all, and a recount can change any
capacity. So before a plan is final, each excluded bucket is tested again at the position from which it was
excluded (`failing`). If its rows could win, the exclusion is lifted and a new pass reads from that position.
The last pass excludes only buckets that are full from the start, so the number of passes is bounded; only a
recount can add one.

Held rows. A row with capacity in all its buckets takes its turn whether or not a peer holds it. Only after
that does it matter that a held row counts toward no limit of this worker. So a plan is right up to the first
held row that is not known as held, and rows without a turn do not matter: it is enough to lock the planned
rows.

The directory lists every group, with a position before which none of its rows is unread. From then on each
group is tested with its own load, capacity and position, and only the next rows of groups that pass are read.
So a plan becomes final without reading the whole queue even if every key is full, the only group is long, or
all groups have runs in flight.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Mapping
from typing import NamedTuple

from django_durable.queues.priority_and_fairness import Ranking
from django_durable.queues.unread_rows import Exclusions, LeftOut
from django_durable.queues.waiting_run import END, Position

AFTER_ALL = (END[0] - 1, 0, 0)  # sorts after the turn of any row, but before END


class Contender(NamedTuple):
    """A group whose next unread row could still win; the most promising sorts first."""

    rank: int
    load: int
    line: int
    group: str


class BusyGroups(NamedTuple):
    """The groups with runs in flight, the busiest first. Negated loads ascend, as bisect needs."""

    negated: list[int]
    groups: list[str]

    @classmethod
    def of(cls, loads: Mapping[str, int]) -> BusyGroups:
        groups = sorted(loads, key=loads.__getitem__, reverse=True)
        return cls([-loads[group] for group in groups], groups)

    def from_load(self, load: int) -> list[str]:
        return self.groups[: bisect_right(self.negated, -load)]


def any_may_win(ranking: Ranking, behind: Position) -> bool:
    """Return whether a row after this position, in a group not seen yet, could change the plan."""
    return behind != END and ranking.turn_at(0, behind) < ranking.ledger.closed


def key_may_win(ranking: Ranking, key: str, behind: Position) -> bool:
    """Return whether a row after this position with this limit key, in any group, could change the plan."""
    return behind != END and ranking.turn_at(0, behind) < ranking.ledger.key_closing(key)


def partition_may_win(ranking: Ranking, partition: str | None, behind: Position) -> bool:
    """Return whether a later row of this partition could change the plan; None holds many groups."""
    if partition is not None:
        return group_may_win(ranking, "p:" + partition, behind)
    return behind != END and ranking.turn_at(0, behind) < ranking.ledger.closing(None, None)


def group_may_win(ranking: Ranking, group: str, behind: Position) -> bool:
    """Return whether a row of this group after this position could change the plan."""
    turn = ranking.turn_at(ranking.load(group, behind), behind)
    if behind == END or turn >= ranking.ledger.closed:
        return False
    return turn < ranking.ledger.closing_of(group)


def failing(ranking: Ranking, left_out: LeftOut) -> Exclusions:
    """Return the excluded buckets whose rows could change the current plan after all."""
    return Exclusions(
        [key for key, position in left_out.keys.items() if key_may_win(ranking, key, position)],
        [
            name
            for name, position in left_out.partitions.items()
            if partition_may_win(ranking, name, position)
        ],
        [group for group, position in left_out.groups.items() if group_may_win(ranking, group, position)],
    )


def safe_exclusions(ranking: Ranking, cursor: Position, loaded: BusyGroups) -> Exclusions:
    """Return the buckets that can be excluded: none of their rows after the cursor can change the plan."""
    ledger = ranking.ledger
    groups = [group for group in ranking.groups if not group_may_win(ranking, group, cursor)]
    return Exclusions(
        [key for key in ledger.filled_keys if not key_may_win(ranking, key, cursor)],
        [name for name in ledger.filled_partitions if not partition_may_win(ranking, name, cursor)],
        groups + _too_loaded(ranking, cursor, loaded),
    )


def contenders(ranking: Ranking, unread: Mapping[str, Position]) -> list[Contender]:
    """List the groups whose next unread row, behind the position given, could change the plan; best first."""
    last = ranking.turns[-1] if ranking.is_full and ranking.turns else AFTER_ALL
    closing, loads, own = ranking.ledger.closing_of, ranking.loads, ranking.groups
    found = []
    for group, behind in unread.items():
        rank, line = behind
        load = loads.get(group, 0)
        if (rank, load, line) > last:
            continue  # its own turns would only add to its load and move it further back
        if group in own:
            load = ranking.load(group, behind)
        closes = closing(group)
        if closes and ranking.turn_at(load, behind) < closes:
            found.append(Contender(rank, load, line, group))
    return sorted(found)


def _too_loaded(ranking: Ranking, cursor: Position, loaded: BusyGroups) -> list[str]:
    if not (ranking.is_full and ranking.turns):
        return []
    rank, load, line = ranking.turns[-1]
    if cursor[0] < rank:
        return []
    return loaded.from_load(load + (cursor[1] < line))
