"""The database's clock, by which runs sleep; between two looks at it this process's own carries it on."""

from __future__ import annotations

import math
import threading
import time
from datetime import datetime
from typing import NamedTuple

from django_durable.database import statements
from django_durable.database.outages import through_outages

HOLDS = 1.0  # seconds until it is looked at again


class ClockReading(NamedTuple):
    ahead: float  # of this process's monotonic clock, in seconds
    taken_at: float  # by that clock

    @property
    def is_old(self) -> bool:
        return time.monotonic() - self.taken_at > HOLDS


NEVER = ClockReading(0.0, -math.inf)
_looks: dict[str, ClockReading] = {}
_one_looks = threading.Lock()  # for all whose runs go to sleep at the same time


def now(using: str) -> float:
    """Seconds of the epoch; rather a moment late than early, so that no sleep is shorter than was asked."""
    look = _looks.get(using, NEVER)
    if look.is_old:
        with _one_looks:
            look = _looks.get(using, NEVER)
            if look.is_old:
                look = _looks[using] = through_outages(lambda: _look(using), using)
    return look.ahead + time.monotonic()


def _look(using: str) -> ClockReading:
    began = time.monotonic()
    instant: datetime = statements.fetch("select_time", {}, using)[0][0]
    return ClockReading(instant.timestamp() - began, began)
