"""Waits for a condition. This module doesn't need Django, so any script can import it."""

import time
from collections.abc import Callable

LONGEST = 30.0  # seconds; only a failing test waits that long
GLANCE = 0.02
LONGEST_PAUSE = 0.25


class StillFalse(AssertionError):
    """The condition didn't come true in time."""


def until[T](condition: Callable[[], T], seconds: float = LONGEST, interval: float = GLANCE) -> T:
    """Wait until the function returns a true value, and return that value.

    The pauses grow during a long wait, because each call may cost a query or a new connection.
    """
    began = time.monotonic()
    while not (result := condition()):
        waited = time.monotonic() - began
        if waited > seconds:
            raise StillFalse(f"{condition} was still false after {seconds:g} s")
        time.sleep(max(interval, min(waited / 10, LONGEST_PAUSE)))
    return result
