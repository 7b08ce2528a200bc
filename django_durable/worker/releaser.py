"""Releases the runs that a worker does not finish."""

from __future__ import annotations

import logging
import math
import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence

from django_durable.claimed_run import Fence, Run
from django_durable.maintenance.release import release
from django_durable.runs.ownership import free_places, still_owned
from django_durable.worker.background_loop import Job
from django_durable.worker.unwritten_results import LockedWrites

logger = logging.getLogger("django_durable.worker")

BATCH = 500
HELD_ELSEWHERE = 0.5  # seconds until the next try to free the limits of runs whose rows are locked


class Releaser(Job):
    """Releases runs, and retries during an outage. A locked row delays only its own run."""

    name = "releasing runs"

    def __init__(self, using: str, wake: Callable[[], None] = lambda: None) -> None:
        self.using = using
        self.wake = wake
        self.released = 0
        self._runs: deque[Run] = deque()
        self._begun: set[Fence] = set()
        self._ended: set[Fence] = set()
        self._locked: LockedWrites[Run] = LockedWrites()
        self._give_up_at = math.inf

    def hand_over(self, runs: Iterable[Run]) -> None:
        """Release runs that no slot has started."""
        self._runs.extend(runs)
        self.wake()

    def release_started(self, runs: Sequence[Run]) -> None:
        """Release runs that have started and may still be running. Their starts still count."""
        self._begun.update(run.fence for run in runs)
        self.hand_over(runs)

    def free_place(self, run: Run) -> None:
        """Free the limits of a run that was ended from outside, now that its body has stopped."""
        self._ended.add(run.fence)
        self.wake()

    @property
    def backlog(self) -> int:
        return len(self._runs) + len(self._locked) + len(self._ended)

    def tick(self) -> float:
        ended = self._ended.copy()
        self._ended -= ended - free_places(ended, self.using)
        self._runs.extend(self._locked.take(time.monotonic()))
        while self._runs:
            batch = [self._runs[index] for index in range(min(len(self._runs), BATCH))]
            unstarted = [run for run in batch if run.fence not in self._begun]
            released = release(batch, self.using, unstarted)
            self.released += len(released)
            locked = still_owned({run.fence for run in batch if run.id not in released}, self.using)
            for run in batch:
                self._runs.popleft()
                if run.fence in locked:
                    self._locked.put(run.fence, run, time.monotonic())
                else:
                    self._locked.forget(run.fence)
                    self._begun.discard(run.fence)
        rest = self._locked.due_in(time.monotonic())
        return min(rest, HELD_ELSEWHERE) if self._ended else rest

    def give_up_at(self, instant: float) -> None:
        """Set the monotonic time at which `finish` leaves runs with locked rows to recovery."""
        self._give_up_at = instant

    def finish(self) -> None:
        rest = self.tick()
        while self.backlog and time.monotonic() + rest < self._give_up_at:
            time.sleep(rest)
            rest = self.tick()
        if self.backlog:
            extra = {"event": "left_locked", "runs": self.backlog}
            logger.warning(
                "%d runs are not released, as other transactions hold their rows", self.backlog, extra=extra
            )
