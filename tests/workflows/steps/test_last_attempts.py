"""What a workflow gets from a step's last attempt, and how a step honours Retry."""

from datetime import timedelta

import pytest

from django_durable import Status, step, workflow
from django_durable.exceptions import StepRetriesExhausted
from django_durable.tasks import Retry
from django_durable.testing import drain, shift

pytestmark = pytest.mark.django_db


def enqueue(errors, **options):
    """Enqueue a workflow whose step raises these errors in turn. It returns the name of what it catches."""

    @step(interval=0, **options)
    def call():
        if errors:
            raise errors.pop(0)

    @workflow(name="last.attempt")
    def body():
        try:
            return call()
        except Exception as error:
            return type(error).__name__

    return body.enqueue()


@pytest.mark.parametrize("atomic", [False, True])
@pytest.mark.parametrize("retry_on", [TimeoutError, lambda error: isinstance(error, TimeoutError)])
@pytest.mark.parametrize(("last", "raised"), [(KeyError, KeyError), (TimeoutError, StepRetriesExhausted)])
def test_the_last_error_is_wrapped_only_if_it_would_have_been_retried(atomic, retry_on, last, raised):
    run = enqueue([TimeoutError(), last()], max_attempts=2, retry_on=retry_on, atomic=atomic)
    drain()
    assert run.result() == raised.__name__


@pytest.mark.parametrize("retry_on", [None, TimeoutError])
def test_a_step_with_attempts_left_waits_as_long_as_retry_asks(retry_on):
    run = enqueue([Retry(after=timedelta(hours=2))], max_attempts=2, retry_on=retry_on)
    drain()
    shift(timedelta(minutes=119))
    drain()
    assert run.status == Status.WAITING
    shift(timedelta(minutes=2))
    drain()
    assert run.result(timeout=0) is None


@pytest.mark.parametrize(("attempts", "raised"), [(1, Retry), (2, StepRetriesExhausted)])
def test_retry_is_an_ordinary_error_in_the_last_attempt(attempts, raised):
    run = enqueue([Retry(after=0), Retry(after=600)][-attempts:], max_attempts=attempts)
    drain()
    assert run.result(timeout=0) == raised.__name__
