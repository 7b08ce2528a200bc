"""Notifies listening workers of new work; without a notice, the next poll finds it."""

from __future__ import annotations

import threading
import time

from django_durable.conf import settings
from django_durable.database import statements

PER_SECOND = 10


class Throttle:
    """A token bucket that allows `rate` permits a second, and holds at most one second's worth."""

    def __init__(self, rate: float) -> None:
        self.rate = rate
        self._permits = rate
        self._refilled = time.monotonic()
        self._lock = threading.Lock()

    def allows(self) -> bool:
        with self._lock:
            now = time.monotonic()
            self._permits = min(self.rate, self._permits + (now - self._refilled) * self.rate)
            self._refilled = now
            if self._permits < 1:
                return False
            self._permits -= 1
            return True


_throttle = Throttle(PER_SECOND)


def is_notice_due() -> bool:
    """Whether to send a notice now: notices are enabled, and the rate limit grants one."""
    return settings().notify and _throttle.allows()


def give_notice(using: str) -> None:
    """Send a notice when the caller's transaction commits, unless the rate limit is reached."""
    if is_notice_due():
        statements.fetch("notify_workers", {}, using)
