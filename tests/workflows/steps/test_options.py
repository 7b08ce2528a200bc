"""A step's `using()`, which changes its limits for one call."""

import time

import pytest

from django_durable import StepContext, step, step_context, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import Limit
from tests.support.child_processes import burst


@step(timeout=100)
def seconds_left():
    return step_context().remaining()


@step
def nap():
    try:
        time.sleep(30)
    except ZeroDivisionError:
        return "interrupted"


@pytest.mark.django_db
def test_overriding_options_for_one_call_does_not_change_the_original_step(drain):
    @workflow
    def both():
        return [seconds_left.using(timeout=10)(), seconds_left()]

    run = both.enqueue()
    drain()
    assert run.result() == [pytest.approx(10, abs=5), pytest.approx(100, abs=5)]
    assert [each.name for each in run.steps()] == ["seconds_left"] * 2


@pytest.mark.django_db
def test_a_limit_key_can_be_set_for_a_single_step_call(drain):
    @workflow
    def twice():
        seconds_left.using(limit_key="api")()
        seconds_left()
        seconds_left.using(limit_key="api")()

    Limit.objects.set("api", max_starts=1, per=3600)
    run = twice.enqueue()
    drain()
    assert (run.status, len(run.steps())) == ("WAITING", 2)


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_soft_timeout_can_raise_a_custom_exception_class():
    limited = nap.using(isolated=True, soft_timeout=0.2, soft_timeout_error=ZeroDivisionError)
    run = workflow(name="limited")(lambda: limited()).enqueue()
    burst()
    assert run.result(timeout=0) == "interrupted"


@pytest.mark.parametrize(
    "options", [{"timeuot": 1}, {"timeout": 0}, {"soft_timeout": 1}, {"soft_timeout_error": "late"}], ids=str
)
def test_the_using_method_of_a_step_rejects_invalid_options_immediately(options):
    with pytest.raises(InvalidOption, match="timeout"):
        nap.using(**options)


@pytest.mark.django_db
def test_the_context_of_a_step_names_its_run_and_its_recorded_call(drain):
    contexts = []
    remind = step(name="remind")(lambda: contexts.append(step_context()))
    run = workflow(name="chase")(lambda: [remind(), remind()]).enqueue()
    drain()
    assert all(isinstance(each, StepContext) for each in contexts)
    assert [(each.workflow_id, each.number, each.name) for each in contexts] == [
        (run.id, each.number, "remind") for each in run.steps()
    ]
