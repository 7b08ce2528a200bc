"""In specific interleavings, a claim skips what another has locked and exceeds no limit."""

import threading
from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from uuid import uuid4

import pytest
from django.db import connection
from psycopg import IsolationLevel

from django_durable import Status
from django_durable.claims.claimer import Claimer, ClaimResult
from django_durable.models import Limit, Queue, RateStart, WorkflowStatus
from django_durable.signals import transition
from tests.factories import LimitFactory, QueueFactory
from tests.support.queue_world import HERE
from tests.system.races.lines import LOCK_LIMIT, LOCK_ROWS, claim, ids, line
from tests.system.races.stage import Stage, empty_tables, held

pytestmark = pytest.mark.slow

LOCK_QUEUE = "SELECT name FROM durable_queue WHERE name = %s FOR UPDATE"


def running(**filters: object) -> int:
    return WorkflowStatus.objects.filter(status=Status.PENDING, **filters).count()


def claim_and_pause() -> ClaimResult:
    """Claim with a signal receiver, whose query lets the stage stop the claim while it holds its locks."""
    thread = threading.current_thread()

    def pause(**_: object) -> None:
        if threading.current_thread() is thread:
            connection.cursor().execute("SELECT 'before the commit'")

    transition.connect(pause)
    try:
        return claim()
    finally:
        transition.disconnect(pause)


@pytest.fixture(autouse=True)
def stage(transactional_db) -> Iterator[Stage]:
    empty_tables()
    stage = Stage()
    yield stage
    stage.close()


def test_a_claim_rechecks_a_concurrency_limit_after_locking_it(stage):
    QueueFactory(name=HERE)
    LimitFactory(key="k", max_running=2)
    line("k", "k", "k", "k")
    stage.enter("late", claim)
    stage.run_to("late", "lock_limits")
    assert ids(claim()) == ["w1", "w2"]
    stage.finish()
    assert ids(stage.results["late"]) == []
    assert running(limit_key="k") == 2


def test_rate_limit_usage_is_recounted_after_locking(stage):
    QueueFactory(name=HERE)
    LimitFactory(key="k", max_running=None, max_starts=3, window=timedelta(minutes=1))
    line(*"kkkkkk")
    stage.enter("late", claim)
    stage.run_to("late", "lock_limits")
    claim()
    stage.finish()
    assert ids(stage.results["late"]) == ["w3"]
    assert RateStart.objects.count() == 3


@pytest.mark.parametrize("limit", [{"max_running": 2}, {"max_starts": 2, "per": 60}], ids=str)
def test_a_claim_rechecks_a_pattern_limit_after_locking_it(stage, limit):
    QueueFactory(name=HERE)
    Limit.objects.set("k:*", pattern=True, **limit)
    line(*["k:1"] * 4)
    stage.enter("late", claim)
    stage.run_to("late", "lock_limits")
    assert ids(claim()) == ["w1", "w2"]
    stage.finish()
    assert ids(stage.results["late"]) == []


def test_a_rate_limit_added_during_a_claim_counts_the_runs_of_that_claim(stage):
    QueueFactory(name=HERE)
    Limit.objects.set("k", max_running=5)
    line("k", "k")
    stage.enter("late", claim)
    stage.run_to("late", "lock_limits")
    Limit.objects.set("k", max_running=5, max_starts=9, per=60)
    stage.finish()
    assert (ids(stage.results["late"]), RateStart.objects.count()) == (["w1", "w2"], 2)


@pytest.mark.parametrize("gets_a_row", [False, True])
def test_a_claim_locks_one_key_of_a_pattern_limit_without_blocking_the_other_keys(stage, gets_a_row):
    QueueFactory(name=HERE), QueueFactory(name="other")
    Limit.objects.set("k:*", max_running=1, pattern=True)
    line("k:1")
    line("k:1", "k:2", queue="other", first=2)
    stage.enter("early", claim_and_pause)
    stage.run_to("early", "SELECT 'before the commit'")
    if gets_a_row:
        Limit.objects.set("k:1", max_running=1)
    claims = claim("other")
    stage.finish()
    assert (ids(claims), claims.found_limit_locked, ids(stage.results["early"])) == (["w3"], True, ["w1"])


def test_queue_usage_is_counted_only_after_the_queue_row_is_locked(stage):
    QueueFactory(name=HERE, concurrency=2)
    line(None, None, None, None)
    stage.enter("late", claim)
    stage.run_to("late", "lock_queue")
    claim()
    stage.finish()
    assert ids(stage.results["late"]) == []
    assert running() == 2


def test_a_claim_on_a_locked_queue_takes_nothing_and_reports_contention(stage):
    QueueFactory(name=HERE, concurrency=5)
    line(None, None)
    claimer = Claimer(uuid4(), "default")
    with held(LOCK_QUEUE, HERE):
        for _ in "first", "again":
            claims = claimer.claim(HERE, 2)
            assert claims.found_limit_locked
            assert ids(claims) == []
    assert ids(claimer.claim(HERE, 2)) == ["w1", "w2"]


def test_a_deleted_queue_is_not_mistaken_for_a_locked_one():
    QueueFactory(name=HERE, concurrency=5)
    claimer = Claimer(uuid4(), "default")
    claimer.claim(HERE, 1)
    Queue.objects.all().delete()
    claimer.claim(HERE, 1)
    assert not claimer.claim(HERE, 1).found_limit_locked


def test_a_queue_with_only_per_worker_limits_allows_claims_while_its_row_is_locked():
    QueueFactory(name=HERE, fair=True, worker_concurrency=2)
    line(None, None, None)
    with held(LOCK_QUEUE, HERE):
        assert ids(claim()) == ["w1", "w2"]


def test_a_claim_skips_runs_of_a_locked_limit_key_and_takes_the_others():
    QueueFactory(name=HERE)
    for key in "ab":
        LimitFactory(key=key, max_running=9)
    line("a", "b", "a", "b")
    with held(LOCK_LIMIT, "a"):
        claims = claim()
    assert ids(claims) == ["w2", "w4"]
    assert claims.found_limit_locked
    assert ids(claim()) == ["w1", "w3"]


def test_a_claim_skips_a_limit_being_edited_and_the_next_claim_uses_the_new_value():
    QueueFactory(name=HERE)
    LimitFactory(key="k", max_running=3)
    line(*"kkk")
    edit = "UPDATE durable_limit SET max_running = 1 WHERE key = %s"
    with held(edit, "k"):
        assert ids(claim()) == []
    Limit.objects.update(max_running=1)
    assert ids(claim()) == ["w1"]


def test_claims_that_need_limit_keys_in_opposite_orders_do_not_deadlock(stage):
    for queue in "there", HERE:
        QueueFactory(name=queue)
    for key in "ab":
        LimitFactory(key=key, max_running=1)
    line("a", "b")
    line("b", "a", queue="there", first=3)
    stage.enter("one", lambda: claim(HERE))
    stage.enter("two", lambda: claim("there"))
    for _ in range(30):
        stage.step("one")
        stage.step("two")
    stage.finish()
    taken = ids(stage.results["one"]) + ids(stage.results["two"])
    assert len(taken) == 2 == running()
    assert max(running(limit_key="a"), running(limit_key="b")) == 1


def test_a_locked_run_keeps_its_position_and_counts_toward_limits():
    QueueFactory(name=HERE, concurrency=2)
    line(None, None, None, None)
    with held(LOCK_ROWS, ["w1"]):
        assert ids(claim(slots=4)) == ["w2"]  # the one that holds w1 is about to run it
    assert ids(claim(slots=4)) == ["w1"]


def test_a_fair_queue_treats_a_locked_run_as_taken_when_it_chooses_the_next_partition(stage):
    QueueFactory(name=HERE, fair=True)
    line("a", "a", "b", "b")
    with held(LOCK_ROWS, ["w1"]):
        assert ids(claim()) == ["w3", "w2"]


def test_a_run_deleted_during_a_claim_is_replaced_by_the_next_one(stage):
    QueueFactory(name=HERE, concurrency=2)
    line(None, None, None)
    stage.enter("late", claim)
    stage.run_to("late", "update_claimed_planned")
    WorkflowStatus.objects.filter(id="w1").delete()
    stage.finish()
    assert ids(stage.results["late"]) == ["w2", "w3"]


def test_a_row_that_another_worker_claimed_meanwhile_is_not_claimed_again(stage):
    QueueFactory(name=HERE, fair=True)
    line("a", "b", "c")
    stage.enter("late", claim)
    stage.run_to("late", "update_claimed_planned")
    assert ids(claim(slots=1)) == ["w1"]
    stage.finish()
    assert ids(stage.results["late"]) == ["w2", "w3"]
    assert list(WorkflowStatus.objects.order_by("id").values_list("claims", flat=True)) == [1, 1, 1]


def test_concurrent_claims_on_a_fair_queue_keep_the_fair_order(stage):
    QueueFactory(name=HERE, fair=True)
    line(*"aabbcc")
    stage.enter("late", claim)
    stage.run_to("late", "update_claimed_planned")
    stage.enter("early", claim)
    stage.run_to("early", "no such statement")
    stage.finish()
    assert ids(stage.results["early"]) == ["w1", "w3"]
    assert ids(stage.results["late"]) == ["w5", "w2"]


def test_a_claim_locks_only_the_rows_that_it_takes():
    QueueFactory(name=HERE, rate_limit=2, rate_period=timedelta(minutes=1))
    line(*[None] * 50)
    free = set()

    def count_free_rows(**_):
        with closing(connection.copy()) as other, other.cursor() as cursor:
            cursor.execute("SELECT FROM durable_workflow_status FOR UPDATE SKIP LOCKED")
            free.add(cursor.rowcount)

    transition.connect(count_free_rows)
    try:
        claim(slots=20)
    finally:
        transition.disconnect(count_free_rows)
    assert free == {48}


@pytest.mark.parametrize("level", [IsolationLevel.REPEATABLE_READ, IsolationLevel.SERIALIZABLE])
def test_limits_hold_whatever_the_isolation_of_the_connection(stage, level):
    QueueFactory(name=HERE)
    LimitFactory(key="k", max_running=1)
    line("k", "k")

    def strictly() -> ClaimResult:
        connection.ensure_connection()
        connection.connection.isolation_level = level
        return claim()

    stage.enter("late", strictly)
    stage.run_to("late", "lock_limits")
    claim()
    stage.finish()
    assert ids(stage.results["late"]) == []
    assert running() == 1


def test_a_claim_inside_a_transaction_is_refused():
    from django.db import transaction

    QueueFactory(name=HERE)
    with transaction.atomic(), pytest.raises(RuntimeError):
        claim()
