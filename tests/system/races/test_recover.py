"""Recovery races with a worker that is presumed dead but still writes."""

import threading

import pytest

from django_durable import Status, step, workflow
from django_durable.core.run import NoLongerOwned
from django_durable.models import StepOutput
from django_durable.runs.writer import Writer
from django_durable.workflows.runner import Runner
from django_durable.workflows.state.host import Host
from tests.system.races.executions import (
    ENDINGS,
    USING,
    as_it_stands,
    cancel,
    checkpoint,
    claim,
    end,
    owner,
    recover,
    running,
    status,
)
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("how", ENDINGS)
def test_recovery_skips_a_run_whose_outcome_is_being_written(race, how):
    run = running()
    lost = owner(run)
    with race.holding(end, run, how):
        assert race.side().do(recover, lost) == []
    before = as_it_stands()
    assert recover(lost) == []
    assert as_it_stands() == before


def test_a_run_whose_outcome_was_rolled_back_is_recovered_by_the_next_maintenance_pass(race):
    run = running()
    lost = owner(run)
    with race.holding(end, run, "complete", commits=False):
        assert race.side().do(recover, lost) == []
    assert recover(lost) == [("w", Status.ENQUEUED)]


@pytest.mark.parametrize("how", ENDINGS)
def test_an_outcome_blocked_by_a_concurrent_recovery_is_rejected(race, how):
    run = running()
    with race.holding(recover, owner(run)):
        late = race.blocked(end, run, how)
    assert late.result(30) is False
    assert status() == Status.ENQUEUED


def test_recovering_a_dead_worker_twice_does_not_affect_a_run_that_was_claimed_in_between(race):
    first = running()
    lost = owner(first)
    with race.holding(recover, lost):
        assert race.side().do(recover, lost) == []  # a second pass at the same time passes over it
    (again,) = claim()
    before = as_it_stands()
    assert recover(lost) == []
    assert as_it_stands() == before
    assert end(again, "complete") is True


def test_a_run_that_is_being_recovered_can_be_claimed_only_after_the_commit(race):
    run = running()
    with race.holding(recover, owner(run)):
        assert race.side().do(claim) == []
    assert [again.claims for again in claim()] == [2]


def test_a_recovered_run_is_claimed_before_runs_enqueued_later(race):
    first = running("first")
    echo.using(id="second").enqueue()
    recover(owner(first))
    assert [run.id for run in claim()] == ["first", "second"]


def test_recovery_skips_a_run_while_its_checkpoint_is_written_and_keeps_the_checkpoint(race):
    run = running()
    lost = owner(run)
    with race.holding(checkpoint, run):
        assert race.side().do(recover, lost) == []
    assert recover(lost) == [("w", Status.ENQUEUED)]
    (again,) = claim()
    assert again.has_history
    assert StepOutput.objects.count() == 1


def test_a_checkpoint_blocked_by_a_concurrent_recovery_is_rejected(race):
    run = running()
    with race.holding(recover, owner(run)):
        late = race.blocked(checkpoint, run)
    assert late.result(30) is False
    assert not StepOutput.objects.exists()


def test_a_recovery_skips_a_run_that_is_being_cancelled(race):
    run = running()
    lost = owner(run)
    with race.holding(cancel):
        assert race.side().do(recover, lost) == []
    assert recover(lost) == []
    assert status() == Status.CANCELLED


def test_an_atomic_step_is_rolled_back_if_another_worker_took_over_its_run(race):
    """Both are inside the same step; the successor commits, then the first wants to."""
    inside, go_on = threading.Event(), threading.Event()
    zombie = race.side()
    first_thread = zombie.do(threading.current_thread)

    @step(atomic=True)
    def book():
        Ledger.objects.create(run_id="w", step="seat")
        if threading.current_thread() is first_thread:
            inside.set()
            assert go_on.wait(30)

    @workflow(name="races.overtaken")
    def body():
        book()

    try:
        run = body.using(id="w").enqueue()
        (first,) = claim()
        late = zombie.start(execute, first)
        assert inside.wait(30)
        recover(owner(first))
        (second,) = claim()
        execute(second)
        go_on.set()
        assert late.result(30) == NoLongerOwned()
    finally:
        go_on.set()
    assert run.status == Status.SUCCESS
    assert Ledger.objects.count() == 1
    assert StepOutput.objects.count() == 1


def execute(run):
    return Runner(Host(Writer(USING))).run(run)
