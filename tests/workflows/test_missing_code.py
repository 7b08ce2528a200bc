"""Runs deferred for missing code return at a limited rate."""

import pytest

from django_durable.workflows.deferrals import DEFERRALS_PER_SECOND, Deferrals

LEAST = 5.0


def test_runs_deferred_for_missing_code_get_the_minimum_delay_if_there_are_only_a_few():
    deferrals = Deferrals()
    assert {deferrals.after(LEAST, now=0.1 * number) for number in range(20)} == {LEAST}


def test_many_deferred_runs_are_requeued_at_a_limited_rate():
    deferrals = Deferrals()
    count = 100 * DEFERRALS_PER_SECOND
    instants = [0.002 * number for number in range(count)]
    back = [now + deferrals.after(LEAST, now) for now in instants]
    assert back == sorted(back)
    assert back[-1] == pytest.approx(100.0)
    assert all(
        later - earlier > 0.9
        for earlier, later in zip(back, back[DEFERRALS_PER_SECOND:], strict=False)
        if earlier > 20
    )


def test_the_delay_for_runs_with_missing_code_returns_to_its_minimum_once_the_backlog_clears():
    deferrals = Deferrals()
    for _ in range(1000):
        deferrals.after(LEAST, now=0.0)
    assert deferrals.after(LEAST, now=0.0) > 20
    assert deferrals.after(LEAST, now=1000 / DEFERRALS_PER_SECOND + 1) == LEAST


def test_a_long_deferral_does_not_delay_other_runs():
    deferrals = Deferrals()
    assert deferrals.after(500.0, now=0.0) == 500.0
    assert deferrals.after(LEAST, now=0.0) == LEAST
