"""Contradictory limits are rejected with an error that names the field."""

from contextlib import nullcontext
from datetime import timedelta

import pytest
from django.core.exceptions import ValidationError

from django_durable.models import Limit
from django_durable.planner.limits import QueueLimits, Rate, validate_queue_limits

SECOND, MINUTE, HOUR = timedelta(seconds=1), timedelta(minutes=1), timedelta(hours=1)


@pytest.mark.parametrize(
    "limits",
    [
        {},
        {"worker_concurrency": 5},
        {"concurrency": 5, "worker_concurrency": 5, "partition_concurrency": 5},
        {"concurrency": 1, "partition_rate_limit": 50, "partition_rate_period": SECOND},
        {"rate_limit": 1, "rate_period": SECOND, "partition_rate_limit": 60, "partition_rate_period": MINUTE},
        {"rate_limit": 10, "rate_period": SECOND, "partition_rate_limit": 100, "partition_rate_period": HOUR},
    ],
    ids=str,
)
def test_compatible_limits_pass_validation(limits):
    assert validate_queue_limits(QueueLimits(**limits)) == {}


@pytest.mark.parametrize(
    ("limits", "at", "words"),
    [
        (
            {"concurrency": 2, "worker_concurrency": 3},
            "worker_concurrency",
            "the concurrency (2)",
        ),
        (
            {"concurrency": 2, "partition_concurrency": 3},
            "partition_concurrency",
            "the concurrency (2)",
        ),
        (
            {"partition_concurrency": 2, "partition_worker_concurrency": 3},
            "partition_worker_concurrency",
            "partition concurrency (2)",
        ),
        (
            {"worker_concurrency": 2, "partition_worker_concurrency": 3},
            "partition_worker_concurrency",
            "worker concurrency (2)",
        ),
        (
            {"concurrency": 2, "partition_worker_concurrency": 3},
            "partition_worker_concurrency",
            "the concurrency (2)",
        ),
        (
            {"rate_limit": 5},
            "rate_period",
            "the rate period",
        ),
        (
            {"partition_rate_period": MINUTE},
            "partition_rate_limit",
            "partition rate limit",
        ),
        (
            {"rate_limit": 5, "rate_period": timedelta(0)},
            "rate_period",
            "zero",
        ),
        (
            {"rate_limit": 2**31 - 1, "rate_period": timedelta.max, "partition_rate_limit": 1}
            | {"partition_rate_period": timedelta.max},
            "partition_rate_period",
            "36525",
        ),
        (
            {"rate_limit": 1, "rate_period": SECOND}
            | {"partition_rate_limit": 100, "partition_rate_period": MINUTE},
            "partition_rate_limit",
            "100 in 1 min",
        ),
    ],
    ids=str,
)
def test_conflicting_limits_are_reported_on_the_offending_field(limits, at, words):
    assert words in validate_queue_limits(QueueLimits(**limits))[at]


def test_equivalent_rates_with_different_periods_compare_as_equal():
    """Divided, each of these pairs differs in the last bit."""
    for limit, length, other, period in ((1, 0.3, 3, 0.9), (1, 0.3, 7, 2.1), (1, 0.6, 3, 1.8)):
        one, two = Rate(limit, timedelta(seconds=length)), Rate(other, timedelta(seconds=period))
        assert not one.is_above(two)
        assert not two.is_above(one)
    assert Rate(101, MINUTE).is_above(Rate(100, MINUTE))


@pytest.mark.parametrize(
    ("limit", "at"),
    [
        ((None, None, None), "max_running"),
        ((None, 5, None), "window"),
        ((3, None, MINUTE), "max_starts"),
        ((None, 5, timedelta(0)), "window"),
        ((None, 5, timedelta(days=36_526)), "window"),
        ((3, 5, MINUTE), None),
        ((3, None, None), None),
    ],
    ids=str,
)
def test_a_key_limit_requires_a_concurrency_or_both_a_rate_and_a_period(limit, at):
    row = Limit("key", *limit)
    with nullcontext() if at is None else pytest.raises(ValidationError, match=f"^{{'{at}'"):
        assert row.clean() is None
