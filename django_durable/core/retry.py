"""Decides whether a failed attempt is retried, and after what delay."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from random import random as chance
from typing import Any, NamedTuple, TypeGuard

from django_durable.exceptions import InvalidOption

BackOff = Callable[[int, BaseException | None], Any]
Predicate = Callable[[BaseException], object]
RetryOn = type[BaseException] | tuple[type[BaseException], ...] | Predicate

MOST_ATTEMPTS = 1_000_000
# This is small enough that adding it to any of a run's timestamps gives a value that can be stored.
LONGEST_INTERVAL = 365 * 24 * 3600.0
FACTOR = 2.0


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
    a random fraction of up to `jitter`. If `backoff` is a callable, `backoff(attempt, error)` returns the
    delay itself, in seconds or as a timedelta, and no jitter is applied. If the callable raises an exception
    or does not return a duration, a backoff factor of 2 is used instead.

    `retry_on` is an exception type, a tuple of types, or a predicate that takes the error. None means
    Exception.
    """

    max_attempts: int = 1
    interval: float = 1.0
    backoff: float | BackOff = FACTOR
    max_interval: float = 3600.0
    jitter: float = 0.1
    retry_on: RetryOn | None = None

    def __post_init__(self) -> None:
        _check_attempts(self.max_attempts)
        for name in ("interval", "max_interval"):
            object.__setattr__(self, name, _checked_interval(name, getattr(self, name)))
        if self.interval > self.max_interval:
            raise InvalidOption(
                f"interval ({self.interval:g} s) is longer than max_interval ({self.max_interval:g} s); "
                "raise max_interval too"
            )
        _check_backoff(self.backoff)
        if not _is_number(self.jitter) or not 0 <= self.jitter <= 1:
            raise InvalidOption(f"jitter must be a share between 0 and 1; it is {_shown(self.jitter)}")
        object.__setattr__(self, "retry_on", _checked_types(self.retry_on))

    def should_retry(self, attempt: int, error: BaseException) -> bool:
        """Return whether to retry after `attempt` failed with `error`."""
        return attempt < self.max_attempts and self.allows(error)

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
        except Exception as fault:
            _note(error, f"not retried, as retry_on raised {type(fault).__name__}")
            return False

    def delay(
        self, attempt: int, error: BaseException | None = None, random: Callable[[], float] = chance
    ) -> float:
        """Return the seconds to wait after `attempt` failed, from 0 to `max_interval`. Never raise."""
        if not callable(self.backoff):
            return self._grown(attempt, self.backoff) * (1 - self.jitter * random())
        custom = self._custom_delay(attempt, error)
        return self._grown(attempt, FACTOR) * (1 - self.jitter * random()) if custom is None else custom

    def _custom_delay(self, attempt: int, error: BaseException | None) -> float | None:
        try:
            seconds = _seconds(self.backoff(attempt, error))  # type: ignore[operator]
        except Exception as fault:
            _note(error, f"retried after the default delay, as backoff raised {type(fault).__name__}")
            return None
        if seconds is None:
            _note(error, "retried after the default delay, as backoff returned no length of time")
            return None
        # Apply min() first, because an int may be too large to convert to a float.
        return float(min(seconds, self.max_interval))

    def _grown(self, attempt: int, factor: float) -> float:
        try:
            return min(self.interval * float(factor) ** max(attempt - 1, 0), self.max_interval)
        except OverflowError:
            return self.max_interval if self.interval else 0.0


def _seconds(value: object) -> float | None:
    """Convert a duration to seconds. Return None unless it is finite and not negative."""
    if isinstance(value, timedelta):
        value = value.total_seconds()
    return value if _is_number(value) and value >= 0 else None


def _check_attempts(value: object) -> None:
    if type(value) is not int or not 1 <= value <= MOST_ATTEMPTS:
        raise InvalidOption(
            f"max_attempts must be a whole number from 1 to {MOST_ATTEMPTS}, the first attempt included; "
            f"it is {_shown(value)}"
        )


def _checked_interval(name: str, value: object) -> float:
    seconds = _seconds(value)
    if seconds is None or seconds > LONGEST_INTERVAL:
        raise InvalidOption(
            f"{name} must be a timedelta or seconds, from 0 to {LONGEST_INTERVAL:.0f}; it is {_shown(value)}"
        )
    return float(seconds)


def _check_backoff(value: object) -> None:
    if callable(value) and not isinstance(value, type):
        return
    if not _is_number(value) or value < 1:
        raise InvalidOption(
            "backoff must be a factor of at least 1 (1 keeps the interval as it is) or a callable "
            f"(attempt, error) -> seconds; it is {_shown(value)}"
        )


def _checked_types(value: Any) -> Any:
    types = value if isinstance(value, tuple | list | set | frozenset) else (value,)
    if all(isinstance(kind, type) and issubclass(kind, BaseException) for kind in types):
        return tuple(types)
    if value is None or (callable(value) and not isinstance(value, type)):
        return value
    raise InvalidOption(
        "retry_on must be an exception type, a tuple of them, or a predicate of the error; "
        f"it is {_shown(value)}"
    )


def _is_number(value: object) -> TypeGuard[float]:
    if isinstance(value, bool) or not isinstance(value, int | float):
        return False
    return isinstance(value, int) or math.isfinite(value)


def _note(error: BaseException | None, text: str) -> None:
    """Add a note to the error only once, because several attempts may raise the same object."""
    notes = [] if error is None else vars(error).get("__notes__", [])
    if error is not None and isinstance(notes, list) and text not in notes:
        error.add_note(text)


def _shown(value: object) -> str:
    """Return the repr of a simple value, or else the type name, because a custom repr may raise."""
    plain = type(value) in (float, bool, timedelta, type(None)) or (
        type(value) is int and abs(value) < 10**20
    )
    return repr(value) if plain else f"of type {type(value).__name__}"
