"""Simulates the passage of time by shifting stored timestamps. The real clock does not change."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

from django.conf import settings as django_settings
from django.test import override_settings

from django_durable.core.validators import check_duration
from django_durable.database import routing, statements
from django_durable.workflows.runtime.driver import call_hooks

TIMERS = ["durable.sleep", "durable.recv.timer", "durable.get_event.timer", "durable.result.timer"]


def shift(by: timedelta | float) -> None:
    """Advance time for all runs: delays, debounces, sleeps, timeouts, deadlines and rate windows.

    `now()` moves forward in the runs that exist. Workers' leases are not affected, so a claimed run stays
    claimed.
    """
    length = check_duration("by", by)
    for statement in ("update_run_times", "update_step_times", "update_start_times"):
        for using in routing.visible():
            statements.change(statement, {"by": length, "timers": TIMERS}, using)
    call_hooks("shift()", None)


class Clock:
    """The clock that `freeze()` yields. Call `shift()` to advance it."""

    def shift(self, by: timedelta | float) -> None:
        shift(by)


@contextmanager
def freeze() -> Iterator[Clock]:
    """Suspend runs at every wait inside the block, however short, so that the test can shift the clock."""
    current = dict(getattr(django_settings, "DURABLE", {}))
    with override_settings(DURABLE={**current, "SUSPEND_AFTER": 0.0}):
        yield Clock()
