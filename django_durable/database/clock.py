"""Reads the database's clock, which determines when sleeping runs wake."""

import math
import threading
import time
from datetime import datetime
from typing import NamedTuple

from django_durable.database import statements
from django_durable.database.retry import retry_on_outage

CACHE_SECONDS = 1.0  # seconds until the database's clock is read again


class ClockReading(NamedTuple):
    ahead: float  # seconds by which the database's clock is ahead of the monotonic clock
    taken_at: float  # on the monotonic clock

    @property
    def is_stale(self) -> bool:
        return time.monotonic() - self.taken_at > CACHE_SECONDS


NEVER = ClockReading(0.0, -math.inf)
_readings: dict[str, ClockReading] = {}
_lock = threading.Lock()  # Runs that go to sleep at the same time share one query.


def now(using: str) -> float:
    """Estimate the database's current Unix time from a cached reading of its clock.

    The estimate errs on the late side, so a sleep whose end is calculated from it never ends too early.
    """
    reading = _readings.get(using, NEVER)
    if reading.is_stale:
        with _lock:
            reading = _readings.get(using, NEVER)
            if reading.is_stale:
                reading = retry_on_outage(lambda: _take_reading(using), using)
                _readings[using] = reading
    return reading.ahead + time.monotonic()


def read(using: str) -> float:
    """Ask the database for its Unix time."""
    instant: datetime = statements.fetch("select_time", {}, using)[0][0]
    return instant.timestamp()


def _take_reading(using: str) -> ClockReading:
    began = time.monotonic()
    return ClockReading(read(using) - began, began)
