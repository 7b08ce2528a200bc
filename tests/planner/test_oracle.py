"""Checks the claim's reference implementation against examples and a closed formula."""

import random
from collections import Counter

import pytest

from django_durable.planner.capacity import Candidate, FreeCapacity, PartitionCapacity
from tests.support import oracle


def line(*rows: tuple[str, int]) -> list[Candidate]:
    """Rows in line order, each named by its limit key and standing at a rank."""
    return [Candidate(f"{key}{at}", rank, at, None, key) for at, (key, rank) in enumerate(rows)]


def test_default_order_follows_the_queue_and_skips_rows_whose_limit_is_full():
    rows = line(("a", 0), ("a", 0), ("b", 0), ("c", 0))
    assert oracle.rank(rows, FreeCapacity(3, keys={"a": 1}), {}, fair=False) == ["a0", "b2", "c3"]


def test_priority_takes_precedence_over_fairness():
    rows = line(("a", 0), ("b", -1), ("b", -1))
    assert oracle.rank(rows, FreeCapacity(2), {"k:b": 9}, fair=True) == ["b1", "b2"]


def test_fair_order_prefers_the_limit_key_with_the_fewest_active_runs():
    rows = line(("a", 0), ("a", 0), ("b", 0), ("c", 0))
    assert oracle.rank(rows, FreeCapacity(3), {"k:c": 1}, fair=True) == ["a0", "b2", "a1"]


def test_fairness_is_computed_separately_for_each_priority():
    rows = line(("a", -1), ("a", 0), ("b", 0))
    assert oracle.rank(rows, FreeCapacity(2), {}, fair=True) == ["a0", "a1"]


def test_fair_order_counts_a_partition_and_a_limit_key_with_the_same_name_separately():
    rows = [Candidate("p", 0, 1, "a", None), Candidate("k", 0, 2, None, "a")]
    assert oracle.rank(rows, FreeCapacity(1), {"p:a": 1}, fair=True) == ["k"]


def test_a_row_locked_by_another_claim_counts_toward_global_limits_but_not_per_worker_limits():
    rows = [Candidate(f"w{at}", 0, at, "p") for at in range(4)]
    capacity = FreeCapacity(2, queue=3, partition=PartitionCapacity(fleet=3, worker=2))
    assert oracle.rank(rows, capacity, {}, fair=False, held={"w0"}) == ["w1", "w2"]


def test_rows_without_a_partition_share_one_partition_limit():
    rows = [Candidate("w0", 0, 0), Candidate("w1", 0, 1, None, "k"), Candidate("w2", 0, 2, "p")]
    assert oracle.rank(rows, FreeCapacity(3, partition=PartitionCapacity(1)), {}, fair=False) == ["w0", "w2"]


def by_formula(rows: list[Candidate], capacity: FreeCapacity, busy: dict[str, int], fair: bool) -> list[str]:
    """Rank without a loop over turns: a key takes its first rows, a turn is load + place in the group."""
    rows = sorted(rows, key=oracle.place)
    seen: Counter[str | None] = Counter()
    places: Counter[tuple[int, str]] = Counter()
    ranked = []
    for row in rows:
        seen[row.limit_key] += 1
        if row.limit_key is not None and seen[row.limit_key] > capacity.keys.get(row.limit_key, len(rows)):
            continue
        places[row.rank, row.group] += 1
        turn = busy.get(row.group, 0) + places[row.rank, row.group] if fair else 0
        ranked.append((row.rank, turn, row.line, row.id))
    return [id for *_, id in sorted(ranked)[: max(capacity.slots, 0)]]


@pytest.mark.parametrize("fair", [False, True])
def test_the_reference_planner_and_an_independent_formula_choose_the_same_unpartitioned_runs(fair):
    for seed in range(500):
        rng = random.Random(seed)
        keys = [None, *"abcde"[: rng.randint(1, 5)]]
        rows = [
            Candidate(f"w{at}", rng.choice([0, 0, 1]), at, None, rng.choice(keys))
            for at in rng.sample(range(90), rng.randint(0, 30))
        ]
        busy = {"" if key is None else f"k:{key}": rng.randint(0, 3) for key in keys}
        limits = {key: rng.randint(-1, 4) for key in keys if key is not None and rng.random() < 0.6}
        capacity = FreeCapacity(rng.randint(0, 9), keys=limits)
        assert oracle.rank(rows, capacity, busy, fair) == by_formula(rows, capacity, busy, fair), seed
