"""Reads the database's clock, by which runs sleep, and makes its datetimes aware."""

from __future__ import annotations

import math
import threading
import time
from datetime import datetime
from typing import NamedTuple

from django.utils import timezone

from django_durable.database import statements
from django_durable.database.retry import through_outages

CACHE_SECONDS = 1.0  # seconds until the database's clock is read again


class ClockReading(NamedTuple):
    ahead: float  # seconds by which it is ahead of the monotonic clock
    taken_at: float  # monotonic

    @property
    def is_old(self) -> bool:
        return time.monotonic() - self.taken_at > CACHE_SECONDS


NEVER = ClockReading(0.0, -math.inf)
_readings: dict[str, ClockReading] = {}
_lock = threading.Lock()  # runs that go to sleep at the same time share one query


def now(using: str) -> float:
    """Return the database's Unix time. It errs on the late side, so that no sleep is set too short."""
    reading = _readings.get(using, NEVER)
    if reading.is_old:
        with _lock:
            reading = _readings.get(using, NEVER)
            if reading.is_old:
                reading = _readings[using] = through_outages(lambda: _take_reading(using), using)
    return reading.ahead + time.monotonic()


def read(using: str) -> float:
    """Ask the database for its Unix time."""
    instant: datetime = statements.fetch("select_time", {}, using)[0][0]
    return instant.timestamp()


def _take_reading(using: str) -> ClockReading:
    began = time.monotonic()
    return ClockReading(read(using) - began, began)


def aware(instant: datetime) -> datetime:
    """Attach the project's time zone to a naive datetime."""
    if timezone.is_aware(instant):
        return instant
    return timezone.make_aware(instant, timezone.get_default_timezone())
