"""When a poller asks out of turn: at a notice, once more after one in vain, and quickly while work is found.

A notice may stand for more than one enqueue, as an enqueuer sends only so many: the question after one in
vain is for those.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable

LISTENING_INTERVAL = 10.0  # seconds between questions that notices leave next to nothing to find for
SOON = 0.02  # seconds, after which a peer that claims is through
FOLLOW_UP = 0.25  # seconds of questions after a find, each twice as long after it as the one before
JITTER = 0.05  # of an interval, so that a fleet does not ask as one
FEW = 5  # workers, each of which may ask every 20 ms while it finds work
LONGER = 3  # patiences that the question after one in vain may come later


class PollTimer:
    """Instants are monotonic; `between` draws a number between two."""

    def __init__(self, between: Between = random.uniform) -> None:
        self.patience = Backoff(between)
        self._again_at = math.inf
        self._found_at = self._hot_until = self._next_hot = 0.0
        self._quickly = SOON

    def set_worker_count(self, workers: int) -> None:
        """So many ask, this one too: those that are hot ask no more often together than a few do."""
        self.patience.set_worker_count(workers)
        self._quickly = SOON * max(1.0, workers / FEW)

    def noticed(self, now: float) -> None:
        """Something may be ready."""
        self.patience.begin(now)

    def answers(self, now: float) -> bool:
        """Whether a notice is answered now, and asked for once more if that was in vain."""
        latest = FOLLOW_UP + LONGER * self.patience.length
        if not self.patience.answer(now):
            return False
        self._next_hot = now + self._quickly
        self._again_at = now + self.patience.between(SOON, latest)
        return True

    def asks_again(self, now: float) -> bool:
        """Whether it is time for one of the questions that follow a find, or an answer in vain."""
        if now >= self._again_at:
            self._again_at = math.inf
        elif now >= self._hot_until or now < self._next_hot:
            return False
        self._next_hot = now + max(self._quickly, now - self._found_at)
        return True

    def found(self, now: float) -> None:
        """There was something, and it was claimed."""
        self.patience.found()
        self._again_at = math.inf
        self._found_at, self._hot_until = now, now + FOLLOW_UP

    def next_at(self, now: float) -> float:
        """When it asks next, if nothing happens until then."""
        next_at = min(self.patience.ends_at, self._again_at)
        return min(next_at, self._next_hot) if now < self._hot_until else next_at


LONGEST = 0.25  # seconds
PER_WORKER = 0.02  # seconds; the most prompt of a big fleet is as prompt as that of a small one
UTMOST = 1.0

Between = Callable[[float, float], float]


class Backoff:
    """Instants are monotonic; `between` draws a number between two."""

    def __init__(self, between: Between = random.uniform) -> None:
        self.between = between
        self.length = 0.0
        self.longest = LONGEST
        self.ends_at = math.inf

    def set_worker_count(self, workers: int) -> None:
        """So many hear each notice, this one too."""
        self.longest = min(max(LONGEST, workers * PER_WORKER), UTMOST)

    def begin(self, now: float) -> None:
        """A notice came; one that waits already stands for it: the least of many draws would be none."""
        if self.ends_at == math.inf:
            self.ends_at = now + self.between(0.0, self.length)

    def begin_at(self, instant: float) -> None:
        """Something will be there at an instant that all know; it stands for what waited before."""
        self.ends_at = instant + self.between(0.0, self.length)

    def answer(self, now: float) -> bool:
        """Answer the notice that waits, if its time has come; in vain, until something is found."""
        if now < self.ends_at:
            return False
        self.ends_at = math.inf
        self.length = min(max(2 * self.length, SOON), self.longest)
        return True

    def found(self) -> None:
        """An answer led to something."""
        self.length = 0.0


SLOWEST = 120.0  # seconds between two questions, however many conflicts there are
SLOWER = 2.0
FASTER = 0.9


class Cadence:
    """`own` is seconds, and may change at any time; the interval in force follows it."""

    def __init__(self, own: float) -> None:
        self.own = own
        self._stretch = 1.0

    @property
    def interval(self) -> float:
        return min(self.own * self._stretch, max(self.own, SLOWEST))

    def met_conflict(self) -> None:
        """PostgreSQL refused the claim with 40001: too many ask at once."""
        self._stretch = self.interval * SLOWER / self.own

    def went_well(self) -> None:
        self._stretch = max(1.0, self.interval * FASTER / self.own)


def jitter() -> float:
    return random.uniform(1 - JITTER, 1 + JITTER)
