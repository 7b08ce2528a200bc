"""An execution that has lost its run can't write, and stops at its next durable call."""

from contextvars import Context
from uuid import uuid4

import pytest

from django_durable import Cancel, Fail, Snooze, Status, retrieve, step, workflow
from django_durable.core.run import NoLongerOwned
from django_durable.exceptions import Superseded
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from tests.support.worker_jobs import claim_ready, execute_claimed
from tests.testapp.models import Ledger
from tests.testapp.workflows import book, echo


@unsealed()
def lose(run_id):
    """Another claim takes the run over."""
    WorkflowStatus.objects.filter(pk=run_id).update(claim_token=uuid4())


def cancel(run_id):
    """Somebody else cancels it: the order is none of the body's own durable calls."""
    Context().run(lambda: retrieve(run_id).cancel())


TAKEN = [lose, cancel]


# a cancelled run keeps its place under limits until its body has ended
PLACE = {"claim_seq", "executor_id", "cancelled_claim", "updated_at"}


def as_it_stands():
    runs = [{name: run[name] for name in run if name not in PLACE} for run in WorkflowStatus.objects.values()]
    return runs, list(StepOutput.objects.values())


@pytest.mark.parametrize("take", TAKEN)
@pytest.mark.parametrize("atomic", [True, False])
def test_a_step_stores_no_result_or_atomic_writes_after_its_worker_loses_ownership_of_the_run(
    db, take, atomic
):
    stood = []

    @step(atomic=atomic)
    def mark():
        if atomic:
            Ledger.objects.create(run_id="lost", step="mark")
        take("w")
        stood.append(as_it_stands())

    @workflow
    def body():
        mark()

    body.using(id="w").enqueue()
    assert execute_claimed(*claim_ready()) == NoLongerOwned()
    assert not Ledger.objects.exists()
    assert not StepOutput.objects.exists()
    if not atomic:
        assert as_it_stands() == stood[0]


@pytest.mark.parametrize("take", TAKEN)
@pytest.mark.parametrize("caught", [Exception, BaseException])
def test_a_workflow_cannot_run_more_steps_by_catching_the_error_for_lost_ownership(db, take, caught):
    called = []
    told = []

    @step
    def mark(place):
        called.append(place)
        if place == "first":
            take("w")

    @workflow
    def body():
        for place in ("first", "second", "third"):
            try:
                mark(place)
            except caught as error:
                told.append(type(error))
        return "all is well"

    run = body.using(id="w").enqueue()
    assert execute_claimed(*claim_ready()) == NoLongerOwned()
    assert called == ["first"]
    assert told == ([Superseded] * 3 if caught is BaseException else [])
    assert run.status != Status.SUCCESS


def throw(flow):
    raise flow


ENDINGS = {
    "returns": lambda: None,
    "raises": lambda: 1 / 0,
    "retries": lambda: 1 / 0,
    "fails": lambda: throw(Fail("no")),
    "cancels": lambda: throw(Cancel("no")),
    "snoozes": lambda: throw(Snooze(60)),
}


@pytest.mark.parametrize("take", TAKEN)
@pytest.mark.parametrize("ending", ENDINGS)
def test_no_outcome_is_written_after_a_worker_loses_ownership_of_the_run(db, take, ending):
    stood = []

    @workflow(max_attempts=2 if ending == "retries" else 1)
    def body():
        with unsealed():  # This stands for what others do meanwhile.
            take("w")
            stood.append(as_it_stands())
        return ENDINGS[ending]()

    body.using(id="w").enqueue()
    execute_claimed(*claim_ready())
    assert as_it_stands() == stood[0]


def test_losing_ownership_of_one_run_does_not_affect_the_next_run(drain):
    @workflow
    def body():
        lose("w")
        book("lost")

    body.using(id="w").enqueue()
    after = echo.enqueue("after")
    drain()
    assert after.result() == "after"


def test_steps_that_ran_before_a_cancel_stay_recorded(drain):
    @workflow
    def body():
        book("a")
        cancel("w")
        book("b")

    run = body.using(id="w").enqueue()
    drain()
    assert run.status == Status.CANCELLED
    assert list(Ledger.objects.values_list("step", flat=True)) == ["a"]
    assert list(StepOutput.objects.values_list("step", flat=True)) == [1]
