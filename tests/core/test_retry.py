"""Retry policies compute finite delays and reject invalid arguments."""

import dataclasses
import math
from datetime import timedelta
from unittest import mock

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from django_durable.core.retry import RetryPolicy
from django_durable.exceptions import InvalidOption
from tests.payloads.stored import Quiet


def drawing(chance):
    return mock.patch("django_durable.core.retry.chance", return_value=chance)


@pytest.fixture(autouse=True, scope="module")
def _no_jitter():
    with drawing(0.0):
        yield


def test_retry_delays_grow_by_the_backoff_factor_up_to_max_interval():
    policy = RetryPolicy(interval=1, backoff=2, max_interval=10)
    assert [policy.delay(attempt) for attempt in range(1, 7)] == [1, 2, 4, 8, 10, 10]


def test_a_backoff_factor_of_one_gives_a_constant_delay():
    assert RetryPolicy(interval=3, backoff=1).delay(50) == 3


@pytest.mark.parametrize("attempt", [400, 10_000, 10**9])
def test_the_delay_for_a_huge_attempt_number_is_capped_at_max_interval(attempt):
    assert RetryPolicy(interval=10, backoff=10).delay(attempt) == 3600
    assert RetryPolicy(interval=0, backoff=10).delay(attempt) == 0


def test_an_attempt_number_below_one_counts_as_the_first():
    assert RetryPolicy(interval=3).delay(0) == RetryPolicy(interval=3).delay(-5) == 3


def test_intervals_may_be_timedeltas():
    policy = RetryPolicy(interval=timedelta(minutes=1), max_interval=timedelta(minutes=3))
    assert [policy.delay(1), policy.delay(2), policy.delay(3)] == [60, 120, 180]


@pytest.mark.parametrize(("chance", "delay"), [(0, 100), (0.5, 95), (1, 90)])
def test_jitter_shortens_the_delay_by_up_to_a_tenth(chance, delay):
    with drawing(chance):
        assert RetryPolicy(interval=100).delay(1) == delay


class Huge:
    def __call__(self, attempt, error):
        return timedelta.max


@pytest.mark.parametrize(
    ("asked", "delay"),
    [
        (5, 5),
        (0, 0),
        (2.5, 2.5),
        (timedelta(seconds=7), 7),
        (10**400, 3600),
        (1e300, 3600),
        (timedelta.max, 3600),
    ],
    ids=lambda value: type(value).__name__,
)
def test_a_backoff_callable_returns_the_delay_which_is_capped_at_the_maximum(asked, delay):
    assert RetryPolicy(backoff=lambda attempt, error: asked).delay(1, ValueError()) == delay


def test_a_backoff_callable_receives_the_attempt_and_the_error():
    told = []
    error = ValueError()

    def backoff(attempt, error):
        told.append((attempt, error))
        return 1

    RetryPolicy(backoff=backoff).delay(3, error)
    assert told == [(3, error)]


NONSENSE = [math.inf, -math.inf, math.nan, -1, -0.1, timedelta(seconds=-1), None, "5M", True, [], Quiet()]


@pytest.mark.parametrize("asked", NONSENSE, ids=lambda value: type(value).__name__)
def test_an_invalid_backoff_result_uses_the_default_delay_and_adds_an_error_note(asked):
    policy = RetryPolicy(interval=1, backoff=lambda attempt, error: asked)
    error = ValueError()
    assert [policy.delay(1), policy.delay(3, error), policy.delay(3, error)] == [1, 4, 4]
    assert "backoff did not return" in error.__notes__[0]


def test_a_backoff_function_that_raises_uses_the_default_delay_and_adds_an_error_note():
    policy = RetryPolicy(backoff=lambda attempt, error: 1 / 0)
    error = ValueError()
    assert policy.delay(2, error) == policy.delay(2) == 2
    assert "ZeroDivisionError" in error.__notes__[0]


def test_exception_notes_that_are_not_a_list_are_left_unchanged():
    error = ValueError()
    vars(error)["__notes__"] = "not a list"
    assert RetryPolicy(backoff=lambda attempt, error: None).delay(1, error) == 1
    assert vars(error)["__notes__"] == "not a list"


@settings(max_examples=500)
@given(
    attempt=st.integers(-10, 10**6),
    interval=st.floats(0, 3600),
    factor=st.one_of(st.floats(1, 1e308), st.integers(1, 10**400)),
    asked=st.one_of(st.none(), st.floats(), st.integers(), st.timedeltas(), st.text()),
    chance=st.floats(0, 1, exclude_max=True),
)
def test_every_delay_is_between_zero_and_max_interval(attempt, interval, factor, asked, chance):
    for backoff in (factor, lambda attempt, error: asked):
        policy = RetryPolicy(interval=interval, backoff=backoff)
        with drawing(chance):
            delay = policy.delay(attempt)
        assert type(delay) is float
        assert 0 <= delay <= 3600


def test_ordinary_exceptions_are_retried_by_default_but_system_exit_is_not():
    policy = RetryPolicy(max_attempts=2)
    assert policy.allows(KeyError())
    assert not policy.allows(SystemExit())


@pytest.mark.parametrize(
    "types", [LookupError, (LookupError,), [LookupError, OSError], {LookupError}], ids=str
)
def test_only_the_exception_types_in_retry_on_are_retried(types):
    policy = RetryPolicy(max_attempts=2, retry_on=types)
    assert policy.allows(KeyError())
    assert not policy.allows(ValueError())


def test_an_empty_retry_on_disables_retries():
    assert not RetryPolicy(max_attempts=2, retry_on=()).allows(ValueError())


def test_retry_on_accepts_a_predicate():
    policy = RetryPolicy(max_attempts=2, retry_on=lambda error: "busy" in str(error))
    assert policy.allows(ValueError("busy"))
    assert not policy.allows(ValueError("gone"))


def test_a_retry_predicate_that_raises_prevents_the_retry_and_adds_an_error_note():
    error = ValueError()
    assert not RetryPolicy(max_attempts=2, retry_on=lambda error: 1 / 0).allows(error)
    assert error.__notes__ == ["not retried, because retry_on raised ZeroDivisionError"]


@pytest.mark.parametrize(
    ("option", "value", "words"),
    [
        *(
            ("max_attempts", value, "integer from 1 to 1000000")
            for value in (0, -1, 1.5, True, None, "3", 10**7)
        ),
        *(
            ("interval", value, "timedelta or a finite number")
            for value in (math.nan, math.inf, None, True, Quiet())
        ),
        *(("max_interval", value, "between 0 and 365 days") for value in (-1, 10**400, timedelta.max)),
        *(
            ("backoff", value, "a factor of at least 1")
            for value in (0, 0.5, -2, math.nan, None, "2", True, float)
        ),
        *(
            ("retry_on", value, "exception type")
            for value in (int, "ValueError", (ValueError, int), ValueError(), 5)
        ),
    ],
    ids=lambda value: type(value).__name__ if not isinstance(value, str) else value[:12],
)
def test_an_invalid_retry_option_is_rejected_with_an_explanation(option, value, words):
    with pytest.raises(InvalidOption) as caught:
        RetryPolicy(**{option: value})
    assert str(caught.value).startswith(f"{option} must be ")
    assert words in str(caught.value)


def test_an_interval_above_max_interval_is_refused():
    with pytest.raises(InvalidOption, match=r"7200.*max_interval"):
        RetryPolicy(interval=7200)


def test_a_retry_policy_is_immutable():
    with pytest.raises(dataclasses.FrozenInstanceError):
        RetryPolicy().max_attempts = 2  # type: ignore[misc]
    assert RetryPolicy(interval=timedelta(seconds=2)) == RetryPolicy(interval=2.0)
