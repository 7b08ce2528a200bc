"""A run stops with a clear error when its code no longer matches its history."""

import pytest
from django.db import IntegrityError, transaction

import django_durable
from django_durable import Status, control, recv, send, step, workflow
from django_durable.exceptions import ControlFlow, UnexpectedStep
from django_durable.testing import advance
from tests.factories import StepFactory, WorkflowFactory
from tests.support.stopped_runs import raise_mismatch
from tests.testapp.workflows import echo


@step
def one():
    return 1


@step
def two():
    return 2


def test_a_step_that_differs_from_the_history_stops_the_run_with_both_step_names(die_once):
    hits = []

    @step
    def other():
        hits.append(1)

    @workflow(max_attempts=5)
    def body():
        one() if die_once.alive else other()
        die_once()

    run = die_once.then_run(body.using(id="w").enqueue())
    assert hits == []
    with pytest.raises(UnexpectedStep) as raised:
        raise_mismatch(run)
    told = str(raised.value)
    assert all(part in told for part in ("'w'", "step 1", repr(one.name), repr(other.name)))


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("wait", ["recv", "get_event", "result", "wait_first"])
@pytest.mark.slow
def test_a_step_added_before_a_wait_with_a_timeout_does_not_execute(db, wait, is_async):
    hits = []
    is_deployed = False
    other = echo.using(delay=60).enqueue(1)
    owner = other if wait == "result" else django_durable
    args = {"get_event": (other.id, "key"), "wait_first": (other,)}.get(wait, ())

    @step
    def added():
        hits.append(1)

    def body():
        if is_deployed:
            added()
        getattr(owner, wait)(*args, timeout=600)

    async def async_body():
        if is_deployed:
            await added.acall()
        await getattr(owner, f"a{wait}")(*args, timeout=600)

    run = workflow(name="waits")(async_body if is_async else body).enqueue()
    advance(0)
    is_deployed = True
    with pytest.raises(UnexpectedStep, match=f"'durable.{wait}'"):
        advance(600, raise_errors=True)
    assert hits == []
    assert not control.replay(run.id).fits

    is_deployed = False
    advance(600)
    assert run.status == Status.SUCCEEDED


@step(undo=two)
def reserve():
    pass


def test_a_run_with_an_undo_survives_the_rollback_of_a_step_added_before_its_wait(db):
    is_deployed = False

    @workflow
    def body():
        reserve()
        if is_deployed:
            one()
        return recv(timeout=86400)

    run = body.enqueue()
    advance(0)
    is_deployed = True
    send(run.id, "paid")
    advance(0)
    assert run.status == Status.DELAYED

    is_deployed = False
    advance(3600)
    assert (run.result_now, run.follow_ups()) == ("paid", [])


def test_an_unexpected_step_stops_the_run_without_using_an_attempt(die_once):
    @workflow(max_attempts=5)
    def body():
        one() if die_once.alive else two()
        die_once()

    run = die_once.then_run(body.enqueue())
    assert run.status == Status.DELAYED
    assert run.record.attempt == 0


def test_a_swallowed_mismatch_is_raised_at_every_later_call_and_stops_the_run(die_once):
    hits = []
    raised = []

    @step
    def later():
        hits.append(1)

    @workflow
    def stubborn():
        for call in (one if die_once.alive else two, later, later):
            try:
                call()
            except BaseException as error:
                raised.append(type(error))
                if die_once.alive:
                    raise
            die_once()
        return "all is well"

    run = die_once.then_run(stubborn.enqueue())
    assert hits == []
    assert raised == [ControlFlow] * 3
    assert run.status == Status.DELAYED


def test_renaming_the_function_of_an_explicitly_named_step_does_not_break_replay(die_once):
    @step(name="count")
    def before():
        return "before"

    @step(name="count")
    def after():
        return "after"

    @workflow
    def body():
        value = before() if die_once.alive else after()
        die_once()
        return value

    assert die_once.then_run(body.enqueue()).result() == "before"


def test_step_numbers_are_unique_within_a_run(db):
    run = WorkflowFactory()
    StepFactory(workflow=run, step=1, name="a")
    with pytest.raises(IntegrityError), transaction.atomic():
        StepFactory(workflow=run, step=1, name="b")
