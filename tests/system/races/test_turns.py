"""Ordered and deduplicated runs start once and in order despite concurrent transactions."""

import threading
from datetime import timedelta
from uuid import uuid4

import pytest
from django.core.management import call_command
from django.db import connection, transaction
from django.db.models import F

from django_durable import Status, control, workflow
from django_durable.health.invariants import violations
from django_durable.models import Queue, Turn, WorkflowStatus
from django_durable.worker.maintenance.timers import enqueue_delayed
from django_durable.worker.maintenance.turns import pass_turns
from tests.factories import ExecutorFactory
from tests.support.turns import claim, claim_only, follow, get_arguments, ordered, replace
from tests.system.races.executions import ANYBODY, end

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _no_broken_invariants(transactional_db):
    Queue.objects.get_or_create(name="default")
    yield
    assert violations("default") == []


def take_snapshot(level="REPEATABLE READ"):
    with connection.cursor() as cursor:
        cursor.execute(f"SET TRANSACTION ISOLATION LEVEL {level}")
    WorkflowStatus.objects.count()


@pytest.mark.parametrize("level", ["READ COMMITTED", "REPEATABLE READ"])
@pytest.mark.parametrize("function", [ordered, follow])
def test_an_ordered_run_starts_even_if_its_predecessor_ended_before_the_enqueue_committed(
    race, level, function
):
    running, caller = claim_only(function.enqueue()), race.side()
    caller.begin()
    caller.do(take_snapshot, level)
    second = caller.do(function.enqueue)
    assert end(running, "complete")  # The open enqueue does not block this.
    assert claim() == []
    caller.commit()
    claim_only(second)


def test_cancelling_an_ordered_run_unblocks_the_next_one_even_if_it_was_enqueued_concurrently(race):
    first, canceller = ordered.using(delay=60).enqueue(), race.side()
    assert claim() == []
    canceller.begin()
    canceller.do(take_snapshot)
    second = ordered.enqueue()
    assert claim() == []
    canceller.do(first.cancel)
    assert claim() == []
    canceller.commit()
    claim_only(second)


def test_transactions_that_enqueue_ordered_runs_for_two_keys_in_opposite_orders_do_not_block(race):
    one, other = race.side(), race.side()
    one.begin()
    other.begin()
    for side, key in [(one, "a"), (other, "b"), (one, "b"), (other, "a")]:
        side.do(ordered.using(limit_key=key).enqueue)
    one.commit()
    other.commit()
    assert sorted(run.limit_key for run in claim()) == ["a", "b"]


def test_ordered_runs_do_not_overlap_if_their_enqueues_commit_out_of_order(race):
    passer = race.side()
    with race.holding(ordered.enqueue) as late:
        early = ordered.enqueue()
        passer.begin()
        passer.do(pass_turns, "default")
    assert claim() == []
    passer.commit()
    end(claim_only(early), "complete")
    claim_only(late)


def test_a_locked_ordered_run_starts_later_without_blocking_other_keys(race):
    first, *_ = ordered.enqueue_many([((), {})] * 5)
    other = ordered.using(limit_key="other").enqueue()
    with race.holding(control.set_priority, first, 1):
        for _ in range(3):
            pass_turns("default", batch=2)
        assert Turn.objects.get(state="current").workflow_id == other.id
        claim_only(other)
    claim_only(first)


def test_a_queued_run_does_not_start_while_a_duplicate_enqueue_is_updating_its_arguments(race):
    queued = follow.enqueue(2)
    pass_turns("default")
    enqueue_delayed("default")
    assert queued.status == Status.ENQUEUED
    with race.holding(follow.enqueue, 3) as same:
        assert same == queued
        assert claim() == []
    with race.holding(follow.enqueue, 4, commits=False):
        pass
    claim_only(queued)
    assert get_arguments(queued) == [3]


@pytest.mark.parametrize(
    ("age", "delay", "is_behind", "starts"),
    [(10, None, False, True), (-60, None, False, False), (10, 600, False, False), (10, None, True, False)],
)
def test_continuous_duplicate_enqueues_cannot_postpone_a_run_forever(race, age, delay, is_behind, starts):
    if is_behind:
        claim_only(follow.enqueue(0))
    waiting, one, other = follow.using(delay=delay).enqueue(1), race.side(), race.side()
    WorkflowStatus.objects.update(created_at=F("created_at") - timedelta(seconds=age))
    one.begin()
    one.do(WorkflowStatus.objects.select_for_update().get, pk=waiting.id)
    late = other.blocked(follow.enqueue, 2)
    one.commit()
    assert late.result(30) == waiting
    with race.holding(follow.enqueue, 3) as last:
        assert [run.id for run in claim()] == [waiting.id] * starts
    assert get_arguments(waiting) == [2 if starts else 3]
    assert get_arguments(last) == [3]


def test_a_duplicate_enqueue_creates_a_new_run_if_the_existing_one_started_concurrently(race):
    run, caller = follow.enqueue(1), race.side()
    caller.begin()
    caller.do(take_snapshot)
    claim_only(run)
    assert caller.do(follow.enqueue, 2) != run


def test_a_duplicate_enqueue_that_loses_a_race_with_a_claim_leaves_the_claimed_run_unlocked(race):
    first, worker, caller = follow.enqueue(1), race.side(), race.side()
    pass_turns("default")
    enqueue_delayed("default")
    worker.begin()
    worker.do(WorkflowStatus.objects.select_for_update().get, pk=first.id)
    caller.begin()
    late = caller.blocked(follow.enqueue, 2)
    mine = {"executor": ExecutorFactory.create().id, "token": uuid4(), **ANYBODY}
    assert worker.do(WorkflowStatus.objects.claim("default", mine).take_first, 1)
    worker.commit()
    assert late.result(30) != first
    with transaction.atomic():
        assert WorkflowStatus.objects.select_for_update(nowait=True).get(pk=first.id).status == Status.PENDING


@pytest.mark.parametrize("function", [follow, replace])
def test_concurrent_duplicate_enqueues_leave_one_waiting_run(race, function):
    claim_only(function.enqueue())
    gate = threading.Barrier(6)

    def enqueue():
        gate.wait(30)
        with transaction.atomic():
            return function.enqueue()

    assert not [each for each in race.at_once([enqueue] * 6) if isinstance(each, Exception)]
    assert WorkflowStatus.objects.filter(status=Status.DELAYED).count() == 1


def test_a_burst_worker_executes_all_runs_of_a_key_in_order():
    applied = []

    @workflow(name="test.apply", limit_key="customer:{customer}", ordered=True)
    def apply(customer, event):
        applied.append((customer, event))

    calls = [(customer, event) for event in range(10) for customer in (1, 2)]
    apply.enqueue_many([(call, {}) for call in calls])
    call_command("run_queues", "--burst", "--slots=4", verbosity=0)
    assert sorted(applied, key=lambda call: call[0]) == sorted(calls)


def test_ordered_runs_keep_their_order_after_dumpdata_and_loaddata(tmp_path):
    first, second = ordered.enqueue(), ordered.enqueue()
    pass_turns("default")
    enqueue_delayed("default")
    dump = str(tmp_path / "runs.json")
    call_command("dumpdata", "durable.WorkflowStatus", "durable.Turn", output=dump, verbosity=0)
    WorkflowStatus.objects.all().delete()
    Turn.objects.all().delete()
    call_command("loaddata", dump, verbosity=0)
    end(claim_only(first), "complete")
    claim_only(second)
