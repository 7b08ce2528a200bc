"""Randomly interleaved claims each match the reference implementation.

Each claim is checked against what it saw: its last counts, and the rows that were locked or gone. The tables
then show that no limit was exceeded and no run was claimed twice.

A longer run: CLAIM_WORLDS=20000 python -m pytest tests/system/races/test_claim_interleavings.py
"""

import os
import random
import threading
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Any
from uuid import UUID

import pytest
from django.db import connection, connections, transaction

from django_durable import Status
from django_durable.claims import claimer as claimer_module
from django_durable.claims import readers, usage
from django_durable.claims.claimer import Claimer, ClaimResult
from django_durable.claims.limited import LimitedClaim
from django_durable.models import RateStart, WorkflowStatus
from django_durable.planner import plan as plan_module
from tests.support import oracle
from tests.support.counting import WAYS, count_by
from tests.support.queue_world import HERE, QueueWorld, random_world
from tests.support.sizes import size
from tests.system.races.stage import PATIENCE, Stage, empty_tables

pytestmark = pytest.mark.slow

WORLDS = int(os.environ.get("CLAIM_WORLDS", size(100, thorough=200, nightly=4000)))
WORLDS_A_TEST = 50
MAX_CLAIMERS = 3
MAX_CLAIMS = 3  # of each: its first may find the queue held, and its second leave the keys to the peers
WAIT = 0.002  # seconds for a peer that cannot move until the wait is over
LOCK_ROWS = "SELECT id FROM durable_workflow_status WHERE id = ANY(%s) FOR UPDATE"
LOCK_LIMITS = "SELECT key FROM durable_limit WHERE key = ANY(%s) FOR UPDATE"
LOCK_QUEUE = "SELECT name FROM durable_queue WHERE name = %s FOR UPDATE"


@dataclass
class Account:
    """One claim and, where it planned in windows, how."""

    claims: ClaimResult
    planned: LimitedClaim | None

    @property
    def ids(self) -> list[str]:
        return [run.id for run in self.claims.runs]

    @property
    def left_it_to_peers(self) -> bool:
        planned = self.planned
        return planned is not None and planned.yields and planned.keys_locked_by_peers and not self.ids

    def expected(self, world: QueueWorld, taken_by_others: set[str]) -> list[str]:
        if self.planned is None or self.left_it_to_peers:
            return self.ids
        plan, counter = self.planned.planner, self.planned.counter
        held_rows = set(plan._contended)
        rows = [row.candidate for row in world.ready() if row.id not in taken_by_others - held_rows]
        served = plan._line._served
        return oracle.rank(
            rows, counter.capacity, counter.busy, counter.limits.fair, held=held_rows, served=served
        )


class StoredCheckpoint(LimitedClaim):
    """Remembers the last claim of each thread."""

    of_thread = threading.local()

    def take(self, *, commits: bool = False) -> ClaimResult:
        StoredCheckpoint.of_thread.claim = self
        return super().take(commits=commits)


class Peer:
    """Locks rows from a connection of its own, for the while of a world."""

    def __init__(self) -> None:
        self._connection = connection.copy()
        self._connection.set_autocommit(False)

    @contextmanager
    def holding(self, *locks: tuple[str, Any]) -> Iterator[None]:
        try:
            with self._connection.cursor() as cursor:
                for statement, names in locks:
                    cursor.execute(statement, [names])
            yield
        finally:
            self._connection.rollback()

    def close(self) -> None:
        self._connection.close()


@pytest.fixture
def peer(transactional_db) -> Iterator[Peer]:
    peer = Peer()
    yield peer
    peer.close()


@pytest.fixture
def crew(transactional_db, monkeypatch) -> Iterator[ThreadPoolExecutor]:
    monkeypatch.setattr(claimer_module, "LimitedClaim", StoredCheckpoint)
    monkeypatch.setattr(claimer_module, "PEER_TIMEOUT", WAIT)
    with ThreadPoolExecutor(MAX_CLAIMERS) as crew:
        yield crew
        all_there = threading.Barrier(MAX_CLAIMERS)
        for _ in range(MAX_CLAIMERS):
            crew.submit(lambda: (all_there.wait(PATIENCE), connections.close_all()))


@pytest.mark.parametrize("first", range(0, WORLDS, WORLDS_A_TEST))
def test_interleaved_claims_skip_locked_rows_and_match_the_reference_implementation(
    first, crew, peer, monkeypatch
):
    for seed in range(first, min(first + WORLDS_A_TEST, WORLDS)):
        rng = random.Random(seed)
        read_in_small_parts(monkeypatch, rng)
        world = committed(seed)
        rows, keys, locks = random_locks(world, rng)
        with peer.holding(*locks), closing(Stage(crew)) as stage:
            accounts = interleave(stage, world, rng)
        assert_held_are_left(accounts, rows, keys, seed)
        assert_right(world, accounts, seed)


def random_locks(world: QueueWorld, rng: random.Random) -> tuple[set[str], set[str], list[tuple[str, Any]]]:
    """Rows and limits that a peer holds in every other world, in some the queue too, and how."""
    share = rng.choice([0, 0.3])
    rows = {row.id for row in world.rows if rng.random() < share}
    keys = {key for key in world.keys if rng.random() < share}
    locks: list[tuple[str, Any]] = [(LOCK_ROWS, sorted(rows)), (LOCK_LIMITS, sorted(keys))]
    if rng.random() < share / 3:
        locks.append((LOCK_QUEUE, HERE))
    return rows, keys, locks


def committed(seed: int) -> QueueWorld:
    world = random_world(seed)
    with transaction.atomic():
        empty_tables()
        world.load()
    return world


def read_in_small_parts(monkeypatch, rng: random.Random) -> None:
    monkeypatch.setattr(plan_module, "FIRST_WINDOW", rng.choice([1, 2, 4]))
    monkeypatch.setattr(readers, "STRETCH", rng.choice([1, 10, 500]))
    monkeypatch.setattr(readers, "GROUPS_PER_STEP", rng.choice([1, 5, 128]))
    monkeypatch.setattr(usage, "MANY_FULL", rng.choice([1, 2, 20]))
    count_by(rng.choice(list(WAYS)), monkeypatch.setattr)


def claim(world: QueueWorld, executor: int = 1) -> Account:
    claimer = Claimer(UUID(int=executor), "default")
    claimer.identity = replace(world.identity, executor=UUID(int=executor))
    account = claim_once(claimer, world)
    for _ in range(MAX_CLAIMS - 1):
        if account.ids or not account.claims.found_limit_locked:
            break
        account = claim_once(claimer, world)
    return account


def claim_once(claimer: Claimer, world: QueueWorld) -> Account:
    StoredCheckpoint.of_thread.claim = None
    claims = claimer.claim(HERE, world.slots)
    # A claim that started over and found the queue locked has no plan.
    return Account(claims, claims.planner and StoredCheckpoint.of_thread.claim)


def interleave(stage: Stage, world: QueueWorld, rng: random.Random) -> list[Account]:
    names = [f"claimer {number}" for number in range(rng.choice([2, 2, MAX_CLAIMERS]))]
    for number, name in enumerate(names):
        stage.enter(name, partial(claim, world, 10 + number))
    stage.shuffle(rng)
    return [stage.results[name] for name in names]


def assert_held_are_left(accounts: list[Account], rows: set[str], keys: set[str], seed: int) -> None:
    taken = [run for account in accounts for run in account.claims.runs]
    assert not rows & {run.id for run in taken}, f"seed {seed}: a row that is held"
    assert not keys & {run.limit_key for run in taken}, f"seed {seed}: a key whose limit is held"


def assert_right(world: QueueWorld, accounts: list[Account], seed: int) -> None:
    taken = [workflow_id for account in accounts for workflow_id in account.ids]
    assert len(taken) == len(set(taken)), f"seed {seed}: taken twice"
    for account in accounts:
        others = set(taken) - set(account.ids)
        assert account.ids == account.expected(world, others), f"seed {seed}"
    assert_within_limits(world, seed)


def assert_within_limits(world: QueueWorld, seed: int) -> None:
    """What runs now is no more than the limits, or than what ran before under no such limit."""
    running = WorkflowStatus.objects.filter(claim_seq__isnull=False)
    before = world.capacity()
    here = [row for row in running if row.queue == HERE and row.claims == 1 and row.id.startswith("w")]
    fleet = Counter(row.partition_key for row in here)
    keys = Counter(row.limit_key for row in here)
    assert before.queue is None or len(here) <= max(before.queue, 0), f"seed {seed}: queue"
    for key, room in before.keys.items():
        assert keys[key] <= max(room, 0), f"seed {seed}: key {key}"
    for partition, count in fleet.items():
        left = before.of_partition(partition).fleet
        assert left is None or count <= max(left, 0), f"seed {seed}: partition {partition}"
    starts = Counter(RateStart.objects.values_list("bucket", flat=True))
    assert starts == world.expected_starts(
        row for row in world.rows if row.status == Status.ENQUEUED and row.id in {run.id for run in here}
    ), f"seed {seed}: starts"
