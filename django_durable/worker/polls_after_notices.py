"""Decides when a worker polls between the intervals of its queues.

It polls at a notice, and when a waiting run wakes. A process sends only so many notices a second, so one may
stand for several enqueues: a few more polls follow one that found work, and one more follows an empty one.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable

LISTENING_INTERVAL = 10.0  # seconds between polls while notices arrive
SOON = 0.02  # seconds in which another worker finishes a claim
FOLLOW_UP = 0.25  # seconds of further polls after work was found; the pauses between them double
JITTER = 0.05  # part of an interval, so that workers do not all poll at the same moment
SMALL_FLEET = 5  # up to so many workers each poll every 20 ms while they find work
EXTRA_BACKOFFS = 3  # the poll that follows an empty one may wait so many back-offs longer

LONGEST_BACKOFF = 0.25  # seconds of back-off in a small fleet
PER_WORKER = 0.02  # seconds of back-off, so that the first of a large fleet answers as soon as in a small one
LONGEST_IN_ANY_FLEET = 1.0

Between = Callable[[float, float], float]  # returns a random number in a range


class PollTimer:
    """Keeps the times of the next polls, by the monotonic clock."""

    def __init__(self, between: Between = random.uniform) -> None:
        self.backoff = Backoff(between)
        self._again_at = self._wake_at = math.inf
        self._found_at = self._follow_until = self._next_follow_up = 0.0
        self._shortest_pause = SOON

    def set_worker_count(self, workers: int) -> None:
        """Slow down in a large fleet, so that all workers together poll as often as a few would."""
        self.backoff.set_worker_count(workers)
        self._shortest_pause = SOON * max(1.0, workers / SMALL_FLEET)

    def noticed(self, now: float) -> None:
        """Plan a poll for a notice."""
        self.backoff.begin(now)

    def expect_wake(self, instant: float) -> bool:
        """Plan a poll for a run that wakes then. Returns whether no earlier one was planned."""
        is_first = instant < self._wake_at
        if is_first:
            self._wake_at = instant
        return is_first

    def take_wake(self, now: float) -> bool:
        """Return True, once, when a waiting run wakes."""
        if now < self._wake_at:
            return False
        self._wake_at = math.inf
        return True

    def take_notice(self, now: float) -> bool:
        """Return True, once, when the poll for a notice is due; plan one more in case it finds nothing."""
        latest = FOLLOW_UP + EXTRA_BACKOFFS * self.backoff.length
        if not self.backoff.take(now):
            return False
        self.pause(now)
        self._again_at = now + self.backoff.between(SOON, latest)
        return True

    def pause(self, now: float) -> None:
        """Let no poll follow at once: a notice has just been answered."""
        self._next_follow_up = now + self._shortest_pause

    def take_follow_up(self, now: float) -> bool:
        """Return True, once, when a poll is due that follows found work or an empty poll."""
        if now >= self._again_at:
            self._again_at = math.inf
        elif now >= self._follow_until or now < self._next_follow_up:
            return False
        self._next_follow_up = now + max(self._shortest_pause, now - self._found_at)
        return True

    def found(self, now: float) -> None:
        """Note that runs were claimed."""
        self.backoff.reset()
        self._again_at = math.inf
        self._found_at, self._follow_until = now, now + FOLLOW_UP

    def next_at(self, now: float) -> float:
        """Return the time of the next poll that is planned."""
        next_at = min(self.backoff.ends_at, self._again_at, self._wake_at)
        return min(next_at, self._next_follow_up) if now < self._follow_until else next_at


class Backoff:
    """A random delay before a worker reacts to something that all workers learn at once.

    It doubles each time another worker was first, and is zero again once this one finds work.
    """

    def __init__(self, between: Between = random.uniform) -> None:
        self.between = between
        self.length = 0.0
        self.longest = LONGEST_BACKOFF
        self.ends_at = math.inf

    def set_worker_count(self, workers: int) -> None:
        self.longest = min(max(LONGEST_BACKOFF, workers * PER_WORKER), LONGEST_IN_ANY_FLEET)

    def begin(self, now: float) -> None:
        """Begin a delay unless one is running: the shortest of many draws would be no delay."""
        if self.ends_at == math.inf:
            self.begin_at(now)

    def begin_at(self, instant: float) -> None:
        """Begin a delay at that instant, in place of any earlier one."""
        self.ends_at = instant + self.between(0.0, self.length)

    def take(self, now: float) -> bool:
        """Return True, once, when the delay is over, and double the next one."""
        if now < self.ends_at:
            return False
        self.ends_at = math.inf
        self.length = min(max(2 * self.length, SOON), self.longest)
        return True

    def reset(self) -> None:
        self.length = 0.0


def jitter() -> float:
    return random.uniform(1 - JITTER, 1 + JITTER)
