"""Limits how many runs a worker takes on, based on its throughput and on the runs' earlier crashes.

When one run crashes a worker, all of that worker's runs go back to their old positions in the queue. They
could then be claimed together and crash together until all were quarantined. So a run that has been through
repeated crashes is a *suspect*, and a worker executes only a few suspects at a time, fewer after each crash.
After ALONE_AFTER crashes, or on its last attempt, a run is the only suspect in its worker. What follows if it
crashes again is decided in `worker.maintenance.quarantine`.
"""

import math
import time
from collections.abc import Callable

from django_durable.core.conf import settings
from django_durable.core.crashes import ALONE_AFTER, SUSPECT_AFTER
from django_durable.core.run import Deferred, Run
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Ending

THROUGHPUT_SAMPLE = 0.1  # minimum seconds per sample, because runs end in batches
EARLY_SAMPLE_RUNS = 100  # While the rate is unknown, a sample ends early after this many runs.

SHRINK = 4  # Each crash divides the number of suspects that may execute together by this factor.
MAX_PAUSE = 30.0  # seconds for which running suspects may keep the worker from claiming other runs


class Throughput:
    """Measures runs finished per second. It uses the lower of the last two samples, to ignore outliers."""

    def __init__(self) -> None:
        self.per_second = 0.0
        self.last_end = -math.inf
        self._sampled_at = -math.inf
        self._last_rate = 0.0
        self._ended = 0
        self._sampled = 0

    def record(self, ended: int, now: float) -> None:
        """Update the measured rate. `ended` is the total number of runs that have finished by `now`."""
        if ended > self._ended:
            self._ended = ended
            self.last_end = now
        is_enough = (
            not self.per_second and ended - self._sampled >= EARLY_SAMPLE_RUNS and now > self._sampled_at
        )
        if is_enough or now - self._sampled_at >= THROUGHPUT_SAMPLE:
            rate = (ended - self._sampled) / (now - self._sampled_at)
            self.per_second = min(self._last_rate, rate)
            self._last_rate = rate
            self._sampled = ended
            self._sampled_at = now


class Suspects:
    """Limits how many runs that have repeatedly crashed their workers execute at the same time.

    While that limit is reached, the worker stops claiming, because a crash would count against every run that
    it has claimed, started or not. Use this class only on the thread that claims.
    """

    def __init__(
        self, writer: Writer, running: Callable[[], list[Run]], *, flush: Callable[[], None]
    ) -> None:
        self.writer = writer
        self.flush = flush  # commits what has been submitted to the writer
        self.running = running
        self._full_at = 0  # how many suspects were running when their limit was reached
        self._paused_until = -math.inf

    @property
    def allows_claims(self) -> bool:
        if not self._full_at or time.monotonic() >= self._paused_until:
            return True
        return sum(map(_is_suspect, self.running())) < self._full_at

    def admit(self, claimed: list[Run]) -> list[Run]:
        """Return the claimed runs that may start now, and requeue any crash-prone runs over the limit."""
        if not any(map(_is_suspect, claimed)):
            return claimed
        sizes = [_group_size(run) for run in self.running() if _is_suspect(run)]
        count = len(sizes)
        limit = min(sizes, default=math.inf)
        admitted: list[Run] = []
        surplus: list[Run] = []
        for run in claimed:
            if not _is_suspect(run):
                admitted.append(run)
            elif count < min(limit, _group_size(run)):
                count += 1
                limit = min(limit, _group_size(run))
                self._paused_until = time.monotonic() + MAX_PAUSE
                admitted.append(run)
            else:
                surplus.append(run)
        self._full_at = count if surplus or count >= limit else 0
        if surplus:
            self._return_to_queues(surplus)  # so that a new crash doesn't count against them
            self.flush()  # An admitted run may crash the worker before the next batch.
        return admitted

    def _return_to_queues(self, runs: list[Run]) -> None:
        """Return runs to their queues because too many crash-prone runs are already executing."""
        if time.monotonic() < self._paused_until:
            return self.writer.release(runs)
        # The executing suspects are slow, so delay these runs to let the worker claim those behind them.
        later = Deferred(MAX_PAUSE, forgiven=1, keeps_position=True)
        for run in runs:
            self.writer.end(Ending(run.fence, later), lambda was_owned: None)


def _is_suspect(run: Run) -> bool:
    """Return whether the run has lost its worker repeatedly, but not often enough to be quarantined."""
    return run.crashes >= SUSPECT_AFTER and _count_attempts_left(run) >= 0


def _count_attempts_left(run: Run) -> int:
    return settings().max_recovery_attempts - run.crashes


def _group_size(run: Run) -> int:
    """Return how many crash-prone runs may execute together. Each crash of this run lowers the limit."""
    return int(SHRINK ** max(0, min(ALONE_AFTER - run.crashes, _count_attempts_left(run))))
