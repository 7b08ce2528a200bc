"""Rates at which runs may start: of a queue, of its partitions, or of a limit key.

No window has more starts than the rate of the queue, partition or limit key allows.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django_durable.models import Limit, Queue
from tests.system.simulation.features.base import Family
from tests.system.simulation.features.limits import SLACK
from tests.system.simulation.model import Attempt, Claim, Run, State
from tests.system.simulation.programs import LONG

QUEUE, KEY = "default", "metered"


@dataclass
class Start:
    """A claim that a rate has counted, at some moment between `earliest` and `latest`."""

    run: str
    bucket: str
    earliest: float
    latest: float
    is_used: bool = False  # Until then, the worker may hand the run back, which takes back its start.


class Rates(Family):
    features = ("rate",)
    memory: dict[Claim, Start]

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.memory = {}
        self._scope = self.rng.choice(["queue", "partition", "key"])
        self._rate = self.rng.choice([1, 1, 2])
        self._window = self.rng.choice([LONG, 1.0])
        self.world.has_limits = True

    def set_up(self) -> None:
        period = timedelta(seconds=self._window)
        if self._scope == "queue":
            Queue.objects.set(QUEUE, rate_limit=self._rate, rate_period=period)
        elif self._scope == "partition":
            Queue.objects.set(QUEUE, partition_rate_limit=self._rate, partition_rate_period=period)
        else:
            Limit.objects.set(KEY, max_starts=self._rate, per=period)
        for name in "XY"[: self._rate]:
            self.world.enqueue_run(f"run{name}", ["step"])

    def choose_options(self) -> dict[str, Any]:
        return {"limit_key": KEY} if self._scope == "key" else {}

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        for run in after.runs.values():
            old = before.runs.get(run.id)
            # A run that has kept its place during a wait doesn't start again.
            if run.status == "PENDING" and not (old and old.holds_slot):
                if bucket := self._get_bucket(run):
                    times = self.model.transaction_began_at, self.scheduler.now
                    self.memory[run.id, run.token] = Start(run.id, bucket, *times)
            elif run.status in ("SUCCESS", "WAITING") and old is not None:
                yield from self._use((old.id, old.token))

    def check_attempt(self, attempt: Attempt) -> Iterator[str]:
        return self._use(attempt.claim)

    def _use(self, claim: Claim) -> Iterator[str]:
        start = self.memory.get(claim)
        if start is None or start.is_used:
            return
        start.is_used = True
        starts = [each for each in self.memory.values() if each.is_used and each.bucket == start.bucket]
        for first in starts:
            end = first.earliest + self._window - SLACK
            runs = [each.run for each in starts if first.earliest <= each.earliest and each.latest < end]
            if len(runs) > self._rate:
                yield f"{runs} started within {self._window} s, but {start.bucket} allows {self._rate}"

    def _get_bucket(self, run: Run) -> str | None:
        if self._scope == "key":
            return "the key" if run.limit_key == KEY else None
        if run.queue != QUEUE:
            return None
        return "the queue" if self._scope == "queue" else f"the partition {run.partition}"
