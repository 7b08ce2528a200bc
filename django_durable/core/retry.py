"""Decides whether a failed attempt is retried, and after what delay."""

import logging
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from random import random as chance
from typing import Any, NamedTuple

from django_durable.core.durations import in_seconds
from django_durable.core.validators import check_delay, check_duration, check_integer, invalid, is_number
from django_durable.exceptions import InvalidOption

BackoffFunction = Callable[[int, BaseException | None], Any]
Predicate = Callable[[BaseException], object]
RetryOn = type[BaseException] | tuple[type[BaseException], ...] | Predicate

MAX_ATTEMPTS = 1_000_000
# This is small enough that adding it to any of a run's timestamps gives a value that can be stored.
LONGEST_INTERVAL = 365 * 24 * 3600.0
FACTOR = 2.0
JITTER = 0.1
BAD_BACKOFF = (
    "The backoff function %s %s, so the default delay is used. It has to take (attempt, error), and return "
    "seconds or a timedelta."
)

logger = logging.getLogger("django_durable")


class Retry(Exception):
    """Raise this in a task or a step to be retried, regardless of `retry_on`. The retry uses one attempt.

    That attempt starts `after` this delay, or by default after the usual back-off. If there are no attempts
    left, it is an error like any other. A negative delay counts as zero.

    Example::

        @task(takes_context=True, max_attempts=5)
        def refund_when_settled(context, order_id):
            if not payments.is_settled(order_id):
                raise Retry(after=60 * context.attempt)
            payments.refund(order_id)
    """

    def __init__(self, after: timedelta | float | str | None = None) -> None:
        if after is not None:
            longest = timedelta(seconds=LONGEST_INTERVAL)
            after = check_delay("the delay of Retry", after, maximum=longest)
        super().__init__(after)
        self.after = after

    def __str__(self) -> str:
        delay = "" if self.after is None else f" in {self.after:g} s"
        return f"asked for another attempt{delay}, if max_attempts allows one"


Retry.__module__ = "django_durable.tasks.attempts"  # Stored errors use this path, so it must never change.
EXTRA_DELAYS = (60.0, 600.0, 6000.0)  # There are few, because each attempt repeats the step's effects.


class PassingProblem(StrEnum):
    """A problem with the database for which a step gets extra attempts, so that its run isn't undone."""

    UNFIT_TABLE = "unfit_table"
    FULL_DISK = "full_disk"
    REFUSED_CHECKPOINT = "refused_checkpoint"  # of an atomic step, which was therefore rolled back


class Backoff(NamedTuple):
    """Delays that double from `first` to `longest` seconds. `jitter` shortens each by up to that fraction."""

    first: float
    longest: float
    jitter: float = 0.0

    def delay(self, failures: int) -> float:
        """Return the delay after this many consecutive failures, which is zero if there were none."""
        if failures < 1:
            return 0.0
        delay = min(self.first * 2.0 ** min(failures - 1, 64), self.longest)
        return delay * (1 - self.jitter * chance()) if self.jitter else delay


@dataclass(frozen=True, slots=True, kw_only=True)
class RetryPolicy:
    """The rules for retrying a failed attempt. Invalid values raise InvalidOption.

    Attempts are numbered from 1, and `max_attempts` includes the first one. Intervals are given in seconds or
    as timedeltas.

    The delay after attempt n is `interval * backoff ** (n - 1)`, capped at `max_interval` and then reduced by
    a random fraction of up to JITTER. If `backoff` is a callable, `backoff(attempt, error)` returns the
    delay itself, in seconds or as a timedelta, and no jitter is applied. If the callable raises an exception
    or does not return a duration, a backoff factor of 2 is used instead.

    `retry_on` is an exception type, a tuple of types, or a predicate that takes the error. None means
    Exception.
    """

    max_attempts: int = 1
    interval: float = 1.0
    backoff: float | BackoffFunction = FACTOR
    max_interval: float = 3600.0
    retry_on: RetryOn | None = None

    def __post_init__(self) -> None:
        check_integer("max_attempts", self.max_attempts, 1, MAX_ATTEMPTS)
        for name in ("interval", "max_interval"):
            duration = check_duration(name, getattr(self, name), maximum=timedelta(seconds=LONGEST_INTERVAL))
            object.__setattr__(self, name, duration.total_seconds())
        if self.interval > self.max_interval:
            raise InvalidOption(
                f"interval ({self.interval:g} s) is longer than max_interval ({self.max_interval:g} s); "
                "raise max_interval too"
            )
        if not (_is_function(self.backoff) or (is_number(self.backoff) and self.backoff >= 1)):
            expected = "a factor of at least 1, or a callable (attempt, error) -> seconds"
            raise invalid("backoff", expected, self.backoff)
        object.__setattr__(self, "retry_on", _check_retry_on(self.retry_on))

    def allows(self, error: BaseException) -> bool:
        """Return whether the error may be retried.

        If the predicate raises an exception, add a note to the error and return False.
        """
        if self.retry_on is None:
            return isinstance(error, Exception)
        if isinstance(self.retry_on, tuple):
            return isinstance(error, self.retry_on)
        try:
            return bool(self.retry_on(error))
        except Exception as failure:
            _add_note(error, f"not retried, because retry_on raised {type(failure).__name__}")
            return False

    def delay(self, attempt: int, error: BaseException | None = None) -> float:
        """Return the seconds to wait after `attempt` failed, from 0 to `max_interval`. Never raise."""
        if callable(self.backoff) and (custom := self._custom_delay(attempt, error)) is not None:
            return custom
        factor = FACTOR if callable(self.backoff) else self.backoff
        return self._exponential_delay(attempt, factor) * (1 - JITTER * chance())

    def _custom_delay(self, attempt: int, error: BaseException | None) -> float | None:
        try:
            seconds = in_seconds(self.backoff(attempt, error))  # type: ignore[operator]
        except Exception as failure:
            self._report_backoff(f"raised {type(failure).__name__}", error)
            return None
        if not is_number(seconds) or seconds < 0:
            self._report_backoff("did not return a duration", error)
            return None
        # Apply min() first, because an int may be too large to convert to a float.
        return float(min(seconds, self.max_interval))

    def _report_backoff(self, fault: str, error: BaseException | None) -> None:
        name = getattr(self.backoff, "__qualname__", type(self.backoff).__name__)
        logger.error(BAD_BACKOFF, name, fault, extra={"event": "backoff_failed"})
        _add_note(error, f"retried after the default delay, because backoff {fault}")

    def _exponential_delay(self, attempt: int, factor: float) -> float:
        try:
            return min(self.interval * float(factor) ** max(attempt - 1, 0), self.max_interval)
        except OverflowError:
            return self.max_interval if self.interval else 0.0


def _is_function(value: object) -> bool:
    return callable(value) and not isinstance(value, type)


def _check_retry_on(value: Any) -> Any:
    types = value if isinstance(value, tuple | list | set | frozenset) else (value,)
    if all(isinstance(kind, type) and issubclass(kind, BaseException) for kind in types):
        return tuple(types)
    if value is None or _is_function(value):
        return value
    raise invalid("retry_on", "an exception type, a tuple of them, or a predicate of the error", value)


def _add_note(error: BaseException | None, text: str) -> None:
    """Add a note to the error only once, because several attempts may raise the same object."""
    notes = [] if error is None else vars(error).get("__notes__", [])
    if error is not None and isinstance(notes, list) and text not in notes:
        error.add_note(text)
