"""The planner matches the reference implementation on random queues. A failure shows its seed."""

import random
from collections import Counter
from itertools import pairwise

import pytest

from django_durable.planner.capacity import Candidate, FreeCapacity
from django_durable.planner.ordering import RankedLine, Ranking
from django_durable.planner.plan import MAX_PASSES, Planner
from tests.planner.worlds import Claim, Reader, World, count_passes, random_world
from tests.support import oracle
from tests.support.sizes import size

pytestmark = pytest.mark.slow

WORLDS = size(3_000, thorough=12_000)
BLOCK = 600


def worlds(block: int) -> range:
    return range(block * BLOCK, (block + 1) * BLOCK)


@pytest.mark.parametrize("block", range(WORLDS // BLOCK))
def test_the_planner_picks_the_same_runs_as_the_reference_implementation(block):
    for seed in worlds(block):
        world = random_world(seed)
        assert Claim(world).take() == world.expected(), seed


@pytest.mark.parametrize("block", range(3))
def test_the_queue_is_read_in_a_bounded_number_of_passes(block):
    for seed in worlds(block):
        world = random_world(seed)
        world.first_count = None
        claim = Claim(world)
        claim.take()
        assert count_passes(claim.planner) <= MAX_PASSES, seed


@pytest.mark.parametrize("block", range(3))
def test_an_intermediate_plan_never_exceeds_capacity(block):
    for seed in worlds(block):
        world = random_world(seed)
        planner = Planner(world.capacity, fair=world.fair, busy=world.busy, served=world.served)
        reader = Reader(world)
        for rows in world.windows[:-1]:
            planner.read(*reader.window(planner.request_cursor(), planner.exclusions, rows))
            assert not overrun(planner.plan, world.capacity), seed


def overrun(plan: list[Candidate], capacity: FreeCapacity) -> list[str]:
    """Name the rooms that hold less than the plan."""
    used = [("slots", capacity.slots, len(plan)), ("queue", capacity.queue, len(plan))]
    keys = Counter(row.limit_key for row in plan)
    used += [(f"key {key}", capacity.keys.get(key), count) for key, count in keys.items() if key is not None]
    if capacity.partition is not None:
        for name, count in Counter(row.partition for row in plan).items():
            fleet, worker = capacity.partitions.get(name, capacity.partition)
            used += [(f"partition {name}", fleet, count), (f"partition {name} here", worker, count)]
    return [name for name, room, count in used if count and room is not None and count > room]


@pytest.mark.parametrize("block", range(3))
def test_picked_rows_are_in_strictly_increasing_rank_order(block):
    for seed in worlds(block):
        world = random_world(seed)
        line = RankedLine(world.capacity, world.busy, world.fair, world.served)
        line.add(world.rows)
        picks = Ranking(line, world.held).picks
        assert all(before < after for before, after in pairwise(picks)), seed


@pytest.mark.parametrize("block", range(3))
def test_a_plan_that_is_not_final_could_still_be_changed_by_an_unread_row(block):
    for seed in worlds(block):
        world = random_world(seed)
        if world.capacity.partition is not None and world.capacity.partition.is_full:
            continue  # whatever has no name has no room, which no exclusion can say: read on to no avail
        planner = Planner(world.capacity, fair=world.fair, busy=world.busy, served=world.served)
        size = random.Random(seed).randint(0, 9)
        read, ended, _ = Reader(world).window(planner.request_cursor(), planner.exclusions, size)
        planner.read(read, ended)
        if not planner.is_final:
            plan = [row.id for row in planner.plan]
            assert any(ranked(world, [*read, row]) != plan for row in newcomers(read)), seed


def newcomers(read: list[Candidate]) -> list[Candidate]:
    """Rows right behind those read, of groups that nobody has met."""
    rank, line = (read[-1].rank, read[-1].line + 1) if read else (0, 0)
    partitions = [None, *"abcdefgh", "new"]
    return [Candidate("newcomer", rank, line, partition, "new") for partition in partitions]


def ranked(world: World, rows: list[Candidate]) -> list[str]:
    return oracle.rank(rows, world.capacity, world.busy, world.fair, served=world.served)
