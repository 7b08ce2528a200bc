"""Concurrent enqueues with the same id or deduplication id create one run."""

import threading

import pytest
from django.db import DataError, transaction

from django_durable.database.statements import ROWS_PER_STATEMENT
from django_durable.exceptions import ConflictingWorkflow, Deduplicated
from django_durable.models import WorkflowStatus
from tests.support.faults import fault
from tests.system.races.executions import claim, end
from tests.testapp.workflows import echo, two_steps

pytestmark = pytest.mark.slow

mine = echo.using(id="same")
keyed = echo.using(deduplication_id="k")


def test_a_second_enqueue_with_the_same_id_waits_for_the_first_and_gets_its_run(race):
    with race.holding(mine.enqueue, "first") as first:
        late = race.blocked(mine.enqueue, "second")
    assert late.result(30) == first
    assert '"first"' in WorkflowStatus.objects.get().input


def test_a_second_enqueue_with_the_same_id_creates_the_run_if_the_first_rolls_back(race):
    with race.holding(mine.enqueue, "first", commits=False):
        late = race.blocked(mine.enqueue, "second")
    assert late.result(30).id == "same"
    assert '"second"' in WorkflowStatus.objects.get().input


def test_a_concurrent_enqueue_of_another_workflow_with_the_same_id_is_rejected(race):
    with race.holding(mine.enqueue, "first"):
        late = race.blocked(two_steps.using(id="same").enqueue)
    with pytest.raises(ConflictingWorkflow):
        late.result(30)


def test_a_second_enqueue_with_the_same_deduplication_id_waits_and_is_refused(race):
    with race.holding(keyed.enqueue) as first:
        late = race.blocked(keyed.enqueue)
    with pytest.raises(Deduplicated, match=first.id):
        late.result(30)
    assert WorkflowStatus.objects.count() == 1


def test_an_enqueue_waits_for_a_deduplication_id_that_is_being_freed_and_gets_it(race):
    run = keyed.enqueue()
    (claimed,) = claim()
    with race.holding(end, claimed, "complete"):
        late = race.blocked(keyed.enqueue)
    assert late.result(30).id != run.id


def test_the_callers_transaction_stays_usable_after_its_enqueue_loses_the_race(race):
    def lose_and_go_on():
        with transaction.atomic():
            lost = mine.enqueue("second")
            other = echo.using(id="other").enqueue()
        return lost, other

    with race.holding(mine.enqueue, "first"):
        late = race.blocked(lose_and_go_on)
    late.result(30)
    assert set(WorkflowStatus.objects.values_list("id", flat=True)) == {"same", "other"}


def test_twenty_concurrent_enqueues_with_the_same_id_all_get_one_run(race):
    gate = threading.Barrier(20)

    def enqueue(n):
        gate.wait(30)
        if n % 2:
            with transaction.atomic():
                return mine.enqueue(n)
        return mine.enqueue(n)

    handles = race.at_once([lambda n=n: enqueue(n) for n in range(20)])
    assert {handle.id for handle in handles} == {"same"}
    assert WorkflowStatus.objects.count() == 1
    assert len(claim()) == 1


def test_concurrent_enqueues_with_one_deduplication_id_create_one_run_and_the_rest_raise(race):
    gate = threading.Barrier(20)

    def enqueue():
        gate.wait(30)
        return keyed.enqueue()

    told = race.at_once([enqueue] * 20)
    (run,) = WorkflowStatus.objects.values_list("id", flat=True)
    assert sorted(type(each).__name__ for each in told) == ["Deduplicated"] * 19 + ["Handle"]
    assert {getattr(each, "workflow_id", run) for each in told} == {run}


def test_enqueue_many_enqueues_all_runs_or_none(transactional_db):
    last = "NEW.input LIKE '%\"last\"%'"
    calls = [((number,), {}) for number in range(ROWS_PER_STATEMENT)]
    with fault("22000", times=1, verb="INSERT", condition=last), pytest.raises(DataError):
        echo.enqueue_many([*calls, (("last",), {})])
    assert not WorkflowStatus.objects.exists()
