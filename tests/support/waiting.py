"""Waits for a condition. This module doesn't need Django, so any script can import it."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

LONGEST = 30.0  # seconds; only a failing test waits that long
GLANCE = 0.02

T = TypeVar("T")


class StillFalse(AssertionError):
    """The condition didn't come true in time."""


def until(condition: Callable[[], T], seconds: float = LONGEST, interval: float = GLANCE) -> T:
    """Wait until the function returns a true value, and return that value."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise StillFalse(f"{condition} was still false after {seconds:g} s")
        time.sleep(interval)
    return result
