"""Simulates the passage of time by shifting stored timestamps. The real clock does not change."""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from datetime import timedelta

from django.conf import settings as django_settings
from django.core.exceptions import ImproperlyConfigured
from django.test import override_settings

from django_durable.core import compat
from django_durable.core.record_names import SLEEP, TIMERS
from django_durable.core.run import Run
from django_durable.core.states import Status
from django_durable.core.validators import check_duration
from django_durable.database import clock, routing, statements
from django_durable.database.statements import aware
from django_durable.models import WorkflowStatus
from django_durable.models.queue import AWAITING_TURN
from django_durable.runs.reasons.waiting import reasons_in_brief
from django_durable.runs.stats import STOPPED
from django_durable.workflows.runtime.driver import call_hooks

TIMED_RECORDS = [SLEEP, *TIMERS]


def refuse_in_production(call: str) -> None:
    """Raise ImproperlyConfigured unless this is a test, or DEBUG is on."""
    if not (compat.is_in_test() or django_settings.DEBUG):
        raise ImproperlyConfigured(
            f"{call} affects every run in the database, so it works only in a test or with DEBUG = True."
        )


def shift(by: timedelta | float | str) -> None:
    """Skip ahead in the waits that have already begun, without executing anything.

    This affects delays, debounces, sleeps, timeouts, deadlines and rate limits. A wait that begins later
    still takes its full time, so most tests need `advance()` instead.

    `django_durable.now()` moves forward too, in existing runs and in the runs that they start. Workers'
    leases don't expire any sooner, so a claimed run stays claimed.

    Outside a test, this raises ImproperlyConfigured unless `DEBUG` is on.

    Example::

        run = fulfil.using(delay=60).enqueue(42)
        shift(60)
        drain()
        assert run.status == Status.SUCCEEDED
    """
    refuse_in_production("shift()")
    length = check_duration("by", by)
    for statement in ("update_run_times", "update_step_times", "update_message_times", "update_start_times"):
        for using in routing.visible():
            statements.change(statement, {"by": length, "timers": TIMED_RECORDS}, using)
    call_hooks("shift()", None)


@contextmanager
def inheriting_shift(run: Run) -> Iterator[None]:
    """Make `now()` agree with that of `run` in the runs that the block creates, such as its children."""
    shifted = run.headers.shifted
    began = {using: clock.read(using) for using in routing.visible()} if shifted else {}
    yield
    for using, since in began.items():
        statements.change("update_inherited_shift", {"shifted": shifted, "since": since}, using)


def find_timers(after: float, using: str, tried: Collection[str] = ()) -> list[float]:
    """Return the Unix times, later than `after`, at which unfinished runs become ready or overdue.

    If the current code has `tried` a run and doesn't fit it, further tries don't count.
    """
    runs = WorkflowStatus.objects.using(using).active()
    times = [time for row in runs.values_list("wake_at", "deadline") for time in row]
    times += runs.exclude(STOPPED, pk__in=tried).values_list("delay_until", flat=True)
    times = [time for time in times if time is not None and aware(time) != AWAITING_TURN]
    queued = list(runs.filter(status=Status.ENQUEUED).values_list("pk", flat=True))  # may be rate-limited
    times += [reason.until for reasons in reasons_in_brief(queued, using).values() for reason in reasons]
    return [instant for time in times if time is not None and (instant := aware(time).timestamp()) > after]


class Clock:
    """The clock that `freeze()` yields. Call `shift()` to advance it."""

    def shift(self, by: timedelta | float | str) -> None:
        """Call `django_durable.testing.shift()`."""
        shift(by)


@contextmanager
def freeze() -> Iterator[Clock]:
    """Yield a `Clock` with which a test can skip ahead, instead of waiting for runs that sleep.

    Inside the block, every durable sleep or wait suspends its run, however short it is.
    """
    current = dict(getattr(django_settings, "DURABLE", {}))
    with override_settings(DURABLE={**current, "SUSPEND_AFTER": 0.0}):
        yield Clock()
