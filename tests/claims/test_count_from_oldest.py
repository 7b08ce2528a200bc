"""Counts for limits start at the oldest run in flight, so they skip dead rows and miss no live ones.

The random histories include claims that stay uncommitted, and limits that are added and removed. The oldest
claim number is refreshed as often as the rules allow.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import Any
from uuid import uuid4

import psycopg
import pytest
from django.db import connection, transaction
from django.test import override_settings
from django.utils import timezone

from django_durable.claims.claimer import Claimer, ClaimResult
from django_durable.claims.numbers import FROM_START, ClaimNumbers, OldestInFlight
from django_durable.database import sql, statements
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.planner.limits import limit_bucket, queue_bucket
from tests.benchmarks.pinned import END, end, hold_snapshot
from tests.claims.histories import ALWAYS, History, closing_peers, differences
from tests.support.reads import count_buffers
from tests.support.sizes import size
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

HISTORIES = range(size(5, thorough=10, nightly=25))
QUEUE = "default"
DEAD = size(10_000, thorough=20_000)
FEW = 400  # buffers of a claim that takes one row; its counts alone would walk one for every ten dead rows


@pytest.fixture(autouse=True)
def _each_claim_looks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("django_durable.claims.numbers.POLL_INTERVAL", 0.0)


class Counted(History):
    """A history in which queues have budgets too, and runs wait; what a count would miss is noted."""

    def run(self, length: int) -> None:
        steps = [self.enqueue, self.enqueue, self.hold, self.hold, self.end_a_peer, self.end_a_peer]
        steps += [self.settle, self.settle, self.requeue, self.wait, self.restart, self.fail_a_claim]
        rare = [self.edit_limits, self.edit_budget]
        for _ in range(length):
            self.dice.choice(self.dice.choice([steps, steps, [self.claim], rare]))()
            self.compare()

    def claim(self) -> None:
        self.dice.choice(self.claimers).claim(self.queue.name, self.dice.randint(1, 4))

    def wait(self) -> None:
        """Some keep their slot, and may be woken at once."""
        for run in self._running(2):
            columns = {
                "ids": [run.id],
                "wakes": [timezone.now()],
                **{name: [] for name in ("topics", "several", "steps", "waiters", "kinds", "runs", "keys")},
            }
            self._execute("update_suspended", columns)

    def edit_budget(self) -> None:
        name = self.dice.choice(["concurrency", "worker_concurrency", "partition_concurrency"])
        setattr(self.queue, name, self.dice.choice([None, 2, 5]))
        self.queue.waiting_holds_slot = self.dice.random() < 0.7
        self.queue.fair = self.dice.random() < 0.3
        self.queue.save()

    def edit_limits(self) -> None:
        """A key is limited in what runs, or in what starts alone, or not at all."""
        key = self.dice.choice("ab")
        Limit.objects.filter(key=key).delete()
        limits = [{"max_running": 2}, {"max_starts": 50, "window": timedelta(seconds=1)}, None]
        if (chosen := self.dice.choice(limits)) is not None:
            Limit.objects.create(key=key, **chosen)

    def compare(self) -> None:
        in_flight = WorkflowStatus.objects.filter(claim_seq__isnull=False)
        for queue, key, number in in_flight.values_list("queue", "limit_key", "claim_seq"):
            for claimer in self.claimers:
                oldest = claimer.numbers.oldest
                if number < oldest.get(queue_bucket(queue)) or (
                    key and number < oldest.get(limit_bucket(key))
                ):
                    self.differences.append(f"no count sees {number} of {queue}, {key}")


@closing_peers()
def missed(seeds: range) -> list[str]:
    for seed in seeds:
        history = Counted(seed)
        with override_settings(DURABLE=ALWAYS):
            try:
                history.run(60)
            finally:
                history.dismiss_peers()
        WorkflowStatus.objects.all().delete()
        Limit.objects.all().delete()
        if history.differences:
            return history.differences
    return []


def test_no_active_run_is_older_than_the_cached_oldest_claim():
    assert missed(HISTORIES) == []


def test_claims_that_skip_dead_rows_match_the_reference_implementation():
    assert differences(range(200, size(205, thorough=215, nightly=260))) == []


def test_a_claim_begun_before_a_limit_existed_counts_toward_it_once_committed():
    """It drew its number before the limit was made, and is committed after counts that could not see it."""
    claimer = Claimer(uuid4(), "default")
    slow, *others = (echo.using(limit_key="k").enqueue().id for _ in range(6))
    with unlimited_claim([slow]) as peer:
        Limit.objects.create(key="k", max_running=2)
        for quick in others[:3]:
            assert ids(claimer.claim(QUEUE, 5)) == [quick]
            end([quick])
        peer.commit()
    assert ids(claimer.claim(QUEUE, 5)) == others[3:4]


def test_the_cached_oldest_claim_advances_during_a_database_dump():
    """A dump does, and holds its locks for hours."""
    dump = connection.copy()
    with dump.cursor() as cursor:
        cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        cursor.execute("SELECT last_value FROM durable_claim_seq")
        assert poll(known_of_ten()).get("a") > FROM_START + 1
    dump.close()


def test_the_oldest_claim_number_is_not_cached_inside_a_transaction():
    looked = ClaimNumbers("default")
    with transaction.atomic():
        poll(looked).record("a", None)
        assert poll(looked).get("a") == FROM_START


def test_cached_claim_numbers_are_discarded_on_reconnect():
    known = known_of_ten()
    assert poll(known).get("a") > FROM_START
    connection.close()
    assert poll(known).get("a") == FROM_START


def test_cached_claim_numbers_are_discarded_when_the_sequence_moves_back():
    known = known_of_ten()
    with connection.cursor() as cursor:
        cursor.execute("SELECT setval('durable_claim_seq', last_value - 1) FROM durable_claim_seq")
    assert poll(known).get("a") == FROM_START


def test_claim_numbers_are_not_cached_if_the_sequence_preallocates_values():
    known = known_of_ten()
    with connection.cursor() as cursor:
        cursor.execute("ALTER SEQUENCE durable_claim_seq CACHE 5")
        try:
            assert poll(known).get("a") == FROM_START
        finally:
            cursor.execute("ALTER SEQUENCE durable_claim_seq CACHE 1")


def test_claim_numbers_are_read_only_once_per_interval(monkeypatch):
    monkeypatch.setattr("django_durable.claims.numbers.POLL_INTERVAL", 3600.0)
    assert known_of_ten().build_poll() == []


def test_a_concurrency_limit_still_applies_after_the_claim_sequence_moves_back():
    Queue.objects.set(QUEUE, concurrency=1)
    claimer = Claimer(uuid4(), "default")
    for _ in range(5):
        run = echo.enqueue()
        assert ids(claimer.claim(QUEUE, 1)) == [run.id]
        end([run.id])
    with connection.cursor() as cursor:
        cursor.execute("SELECT setval('durable_claim_seq', last_value - 4) FROM durable_claim_seq")
    echo.enqueue(), echo.enqueue()
    assert Claimer(uuid4(), "default").claim(QUEUE, 1).runs
    assert not claimer.claim(QUEUE, 1).runs


SHAPES = {
    "a queue's concurrency": {"concurrency": 5},
    "a worker's": {"worker_concurrency": 5},
    "turns": {"fair": True},
    "partitions": {"partition_concurrency": 5},
    "a key over all queues": {},
}


@pytest.mark.parametrize("limits", SHAPES.values(), ids=SHAPES)
@pytest.mark.usefixtures("new_tables")
def test_claims_under_a_limit_stop_reading_dead_rows_after_the_first_three_claims(limits):
    with graveyard(limits), override_settings(DURABLE=ALWAYS):
        touched = buffers_of_claims()
    assert max(touched[3:]) < FEW < max(touched[:3]), touched


@pytest.mark.usefixtures("new_tables")
def test_every_claim_reads_dead_rows_if_the_oldest_active_run_is_not_cached(monkeypatch):
    monkeypatch.setattr(OldestInFlight, "get", lambda self, bucket: FROM_START)
    with graveyard({"concurrency": 5}), override_settings(DURABLE=ALWAYS):
        assert min(buffers_of_claims()) > FEW


def buffers_of_claims() -> list[int]:
    """Claim one run six times, and return the buffers that each claim touched. Each run ends at once."""
    claimer = Claimer(uuid4(), "default")
    touched = []
    for _ in range(6):
        run = echo.using(limit_key="k").enqueue()
        before = count_buffers()
        assert ids(claimer.claim(QUEUE, 2)) == [run.id]
        touched.append(count_buffers() - before)
        end([run.id])
    return touched


@contextmanager
def graveyard(limits: dict[str, Any]) -> Iterator[None]:
    """Runs that were claimed and ended while a snapshot is held."""
    Queue.objects.filter(name=QUEUE).update(**limits)
    Limit.objects.create(key="k", max_running=5)
    pin = connection.copy()
    try:
        with connection.cursor() as cursor:
            cursor.execute(LOAD_RUNNING, [DEAD])
            hold_snapshot(pin)
            cursor.execute(END)
            cursor.execute("VACUUM ANALYZE durable_workflow_status")
        yield
    finally:
        pin.close()


@contextmanager
def unlimited_claim(chosen: list[str]) -> Iterator[psycopg.Connection[Any]]:
    """A claim that has marked rows without looking at any limit, and is not committed."""
    peer = psycopg.connect(connection.connection.info.dsn, cursor_factory=psycopg.ClientCursor)
    mine = {
        "ids": chosen,
        "queue": QUEUE,
        "executor": uuid4(),
        "token": uuid4(),
        "alone": True,
        "has_limits": False,
    }
    try:
        peer.execute(
            sql.load("update_claimed_planned"), {**mine, "version": None, "newest": True, "skipped": None}
        )
        yield peer
    finally:
        peer.close()


def known_of_ten() -> ClaimNumbers:
    """Of numbers that ten draws went up to, each over."""
    known = ClaimNumbers("default")
    with connection.cursor() as cursor:
        cursor.execute("SELECT nextval('durable_claim_seq') FROM generate_series(1, 10)")
    poll(known)  # The first poll only finds out that the sequence is usable.
    poll(known).record("a", None)
    return known


def poll(numbers: ClaimNumbers) -> OldestInFlight:
    numbers.forget_if_unreliable()
    numbers.apply_poll(statements.fetch_all(numbers.build_poll(), "default"))
    return numbers.oldest


def ids(claims: ClaimResult) -> list[str]:
    return [run.id for run in claims.runs]


LOAD_RUNNING = """
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, claim_seq, claim_token, executor_id, limit_key, started_at,
    attempt, max_attempts, claims, created_at, updated_at, input, serialization, attributes, headers, awaited
)
SELECT
    'dead' || i, 'testapp.echo', 'PENDING', 'default', 0, nextval('durable_claim_seq'),
    gen_random_uuid(), gen_random_uuid(), 'k', now(),
    0, 1, 1, now(), now(), '[[], {}]', 'json', '{}', '{}', false
FROM generate_series(1, %s) AS i
"""
