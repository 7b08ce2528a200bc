"""The helpers that would harm real runs work only in a test, or with DEBUG."""

import pytest
from django.core.exceptions import ImproperlyConfigured

from django_durable import Status
from django_durable.core import compat
from django_durable.testing import Clock, advance, assert_survives, crash_at, drain, fail_step, shift
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def drain_with(fault):
    with fault:
        drain()


CALLS = {
    "shift": lambda: shift(120),
    "Clock.shift": lambda: Clock().shift(120),
    "advance": lambda: advance(120),
    "assert_survives": lambda: assert_survives(lambda: None, check=lambda: True),
    "fail_step": lambda: drain_with(fail_step("charge", ValueError)),
    "crash_at": lambda: drain_with(crash_at("charge")),
}


@pytest.fixture(autouse=True)
def _outside_a_test(monkeypatch):
    monkeypatch.setattr(compat, "is_in_test", lambda: False)


@pytest.mark.parametrize("call", CALLS)
def test_a_helper_is_refused_before_it_changes_a_run(call):
    ready, delayed = echo.enqueue(1), echo.using(delay=60).enqueue(2)
    due = delayed.record.delay_until
    with pytest.raises(ImproperlyConfigured, match="DEBUG"):
        CALLS[call]()
    assert (ready.status, delayed.record.delay_until) == (Status.ENQUEUED, due)


def test_time_can_pass_with_debug(settings):
    settings.DEBUG = True
    run = echo.using(delay=60).enqueue(2)
    advance(120)
    assert run.result(timeout=0) == 2
