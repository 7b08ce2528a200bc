"""The simulated queues behave like the database, and exercise every rule of the planner."""

from collections import Counter

import pytest

from django_durable.planner.bounds import Exclusions
from django_durable.planner.capacity import HEAD, Candidate, FreeCapacity
from tests.planner.worlds import (
    Claim,
    Reader,
    World,
    random_world,
)

pytestmark = pytest.mark.slow


def test_a_simulated_read_skips_excluded_keys_partitions_and_groups():
    rows = [
        Candidate("key", 0, 1, None, "a"),
        Candidate("partition", 0, 2, "a", "b"),
        Candidate("group", 0, 3, None, "c"),
        Candidate("left", 0, 4, "b", None),
    ]
    reader = Reader(World(rows, FreeCapacity(1)))
    found, ended, reached = reader.window(HEAD, Exclusions(["a"], ["a"], ["k:c"]), 10)
    assert ([row.id for row in found], ended, reached) == (["left"], True, None)


def test_a_simulated_read_that_fills_its_window_does_not_report_the_end_of_the_queue():
    reader = Reader(World([Candidate("w1", 0, 1)], FreeCapacity(1)))
    assert reader.window(HEAD, Exclusions([], [], []), 1) == ([Candidate("w1", 0, 1)], False, None)


def test_a_simulated_read_stops_at_its_scan_limit():
    rows = [Candidate(f"w{line}", 0, line, None, "a") for line in range(9)]
    reader = Reader(World(rows, FreeCapacity(1), stretch=4))
    assert reader.window(HEAD, Exclusions(["a"], [], []), 3) == ([], False, (0, 3))


def test_random_queues_exercise_every_planner_rule():
    claims = [Claim(random_world(seed)) for seed in range(3000)]
    met = Counter(name for claim in claims for name in claim.met())
    assert min(met[name] for name in ("seek", "new pass", "last pass", "held", "gone", "surplus")) >= 3, met
