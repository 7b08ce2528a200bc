"""Every rule of the planner, broken on purpose: the random worlds must notice each.

Not here is what only changes how much is read: leaving out too little, or too much as long as it is asked
about again before the plan is final; seeking too shallow; becoming final too late.
"""

from __future__ import annotations

import pytest
from _pytest.mark import ParameterSet

from django_durable.planner import bounds, ordering
from django_durable.planner.bounds import Exclusions, ReadProgress
from django_durable.planner.capacity import END, CapacityLeft, FreeCapacity, PartitionCapacity
from django_durable.planner.ordering import TURN, RankedLine, Ranking
from django_durable.planner.plan import Planner
from tests.planner.test_random_worlds import Claim, random_world

WORLDS = 6000
MUTANTS: list[ParameterSet] = []


def breaks(owner, name):
    """Let the function stand in for the one of that name; it is given the original first."""

    def register(mutant):
        original = getattr(owner, name)

        def stand_in(*args, **named):
            return mutant(original, *args, **named)

        MUTANTS.append(pytest.param(owner, name, stand_in, id=mutant.__name__))
        return mutant

    return register


# When a plan is final


@breaks(bounds, "any_may_win")
def final_as_soon_as_full(_, ranking, behind):
    return behind != END and not ranking.is_full


@breaks(bounds, "any_may_win")
def final_at_two_turns(_, ranking, behind):
    """T <= 2 in place of T <= 1: a group nobody has met is taken to have a row in flight."""
    return behind != END and ranking.turn_at(1, behind) < ranking.ledger.closed


@breaks(bounds, "any_may_win")
def final_though_there_is_room_left(_, ranking, behind):
    return behind != END and ranking.turn_at(0, behind) < len(ranking.turns)


@breaks(bounds, "failing")
def final_without_asking_again_about_what_was_left_out(*_):
    return Exclusions([], [], [])


@breaks(Planner, "directory")
def a_part_of_the_directory_is_taken_for_all_of_it(original, planner, places, complete):
    original(planner, places, True)


# What can be left out


@breaks(bounds, "key_may_win")
def a_key_used_up_is_left_out_in_fair_order_too(_, ranking, key, behind):
    return behind != END and key not in ranking.ledger.closed_keys


@breaks(bounds, "partition_may_win")
def a_partition_used_up_is_left_out_whatever_its_load(_, ranking, partition, behind):
    return behind != END and not ranking.ledger.is_closed_to(partition)


@breaks(bounds, "partition_may_win")
def the_null_partition_is_taken_for_one_group(_, ranking, partition, behind):
    group = "" if partition is None else f"p:{partition}"
    return bounds.group_may_win(ranking, group, behind)


@breaks(Ranking, "load")
def a_group_is_left_out_one_turn_too_early(original, ranking, group, place):
    return original(ranking, group, place) + ranking._line.is_fair


@breaks(Ranking, "load")
def turns_at_other_ranks_are_load(_, ranking, group, place):
    turns = ranking.groups.get(group, ())
    return ranking.loads.get(group, 0) + TURN * sum(1 for row in turns if row.position < place)


@breaks(Ranking, "turn_at")
def an_unread_row_is_taken_to_stand_behind_all_read(original, ranking, load, place):
    return original(ranking, load, (place[0], END[1] + (1 << 40)))


# How reading goes on


@breaks(ReadProgress, "_pull_back_windows")
def what_is_lifted_is_not_read_again(*_):
    pass


@breaks(ReadProgress, "_pull_back_groups")
def a_key_lifted_is_not_read_again_in_its_groups(*_):
    pass


@breaks(bounds, "_pull_back")
def what_stays_left_out_keeps_its_place_when_reading_starts_again(*_):
    pass


@breaks(ReadProgress, "leave_out")
def what_is_left_out_already_moves_on_with_the_cursor(_, reading, names):
    for left_out, new in zip(reading.left_out.by_kind, names.by_kind, strict=True):
        left_out.update(dict.fromkeys(new, reading.cursor))


@breaks(RankedLine, "_is_touched")
def a_new_count_lets_no_row_in_that_had_no_room(*_):
    return False


@breaks(ReadProgress, "recount")
def what_had_no_room_at_first_is_out_for_good(original, reading, full):
    if not reading.full.keys and not reading.full.partitions:
        original(reading, full)


@breaks(ReadProgress, "advance_group")
def a_group_is_taken_to_have_ended_with_the_first_rows_read(original, reading, group, rows, ended):
    original(reading, group, rows, True)


@breaks(ReadProgress, "_starts")
def a_directory_makes_known_what_was_left_out(_, reading):
    return {
        group: max(reading.cursor, (place[0], place[1] - 1)) for group, place in reading._positions.items()
    }


# What rows use


@breaks(RankedLine, "__init__")
def rows_in_flight_are_no_load(original, line, capacity, busy, *more):
    original(line, capacity, {}, *more)


@breaks(ordering, "get_group")
def a_partition_and_a_limit_key_of_one_name_are_one_group(_, partition, key):
    return f"p:{partition or key}"


@breaks(RankedLine, "ranks")
def a_lower_priority_goes_first(original, line):
    return original(line)[::-1]


@breaks(RankedLine, "remove")
def a_gone_row_comes_back_by_the_next_read(original, line, ids):
    original(line, ids)
    for id in ids:
        line.rows.pop(id, None)


@breaks(Planner, "gone")
def a_gone_row_keeps_its_place(_, planner, ids):
    planner.held(ids)


@breaks(Planner, "held")
def a_held_row_loses_its_place(_, planner, ids):
    planner.gone(ids)


@breaks(CapacityLeft, "spend")
def a_held_row_uses_no_room(original, ledger, partition, key, held):
    if held:
        ledger.turn += 1
    else:
        original(ledger, partition, key, held)


@breaks(CapacityLeft, "spend")
def a_held_row_uses_the_rooms_of_this_worker(original, ledger, partition, key, held):
    original(ledger, partition, key, False)


@breaks(CapacityLeft, "_spend_key")
def a_limit_key_has_room_without_end(*_):
    pass


@breaks(CapacityLeft, "_spend_partition")
def the_null_partition_is_not_limited(original, ledger, partition, held):
    if partition is not None:
        original(ledger, partition, held)


@breaks(FreeCapacity, "of_partition")
def a_partition_is_not_limited_on_this_worker(original, capacity, partition):
    return PartitionCapacity(original(capacity, partition).fleet, None)


@breaks(FreeCapacity, "of_partition")
def a_partition_is_not_limited_in_the_fleet(original, capacity, partition):
    return PartitionCapacity(None, original(capacity, partition).worker)


# The test


@pytest.mark.parametrize(("owner", "name", "mutant"), MUTANTS)
def test_a_broken_rule_is_noticed(owner, name, mutant, monkeypatch):
    monkeypatch.setattr(owner, name, mutant)
    assert first_difference() is not None


def first_difference():
    """Find the first seed whose claim goes wrong or does not come to an end."""
    for seed in range(WORLDS):
        world = random_world(seed)
        try:
            if Claim(world).take() != world.expected():
                return seed
        except (AssertionError, LookupError, ValueError):
            return seed
    return None
