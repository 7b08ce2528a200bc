"""Deletes finished runs once the retention period for their status has passed."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from django_durable.core.states import FINAL
from django_durable.database import statements
from django_durable.database.retry import bounded_transaction

BATCH = 500
BUCKETS = 1000  # rate buckets that one batch checks


@dataclass(slots=True)
class Pruned:
    """How many runs of each status, and how many rate-limit starts, one pass deleted."""

    runs: Counter[str] = field(default_factory=Counter)
    starts: int = 0
    is_cut_short: bool = False

    @property
    def total(self) -> int:
        return sum(self.runs.values()) + self.starts


class Pruner:
    """Deletes old runs and rate-limit starts in batches.

    `retention` maps final statuses to retention periods in seconds. Other runs are kept forever.
    """

    def __init__(self, using: str, retention: Mapping[str, float | None], batch: int = BATCH) -> None:
        self.using = using
        self.ages = {
            str(status): timedelta(seconds=seconds)
            for status in sorted(FINAL)
            if (seconds := retention.get(status)) is not None
        }
        self.batch = batch
        self._reached: dict[str, datetime | None] = {}
        self._bucket = ""  # cursor: the last rate bucket that was pruned

    def run_once(self) -> Pruned:
        """Delete one batch of runs per status and one batch of starts.

        The result has `is_cut_short` set if more may be left.
        """
        done = Pruned()
        for status, age in self.ages.items():
            count, last = self._prune(status, age, self._reached.get(status))
            if count >= self.batch:
                self._reached[status] = last
                done.is_cut_short = True
            else:
                self._reached.pop(status, None)
            done.runs[status] += count
        done.starts = self._prune_starts()
        done.is_cut_short = done.is_cut_short or done.starts >= self.batch or self._bucket != ""
        return done

    def _prune(self, status: str, age: timedelta, after: datetime | None) -> tuple[int, datetime | None]:
        """Delete one batch of runs; return their number and the time at which the last one ended.

        The next batch starts at that time, so it skips the older runs that are kept.
        """
        params = {"status": status, "age": age, "after": after, "batch": self.batch}
        with bounded_transaction(self.using):
            held = statements.fetch("lock_old_runs", params, self.using)
            if held:
                statements.change(
                    "delete_runs", {"ids": [workflow_id for workflow_id, _ in held]}, self.using
                )
        return len(held), max((ended for _, ended in held), default=None)

    def _prune_starts(self) -> int:
        """Delete a batch of old starts and return their number.

        The bucket cursor advances only if the batch was not full.
        """
        params = {"after": self._bucket, "buckets": BUCKETS, "batch": self.batch}
        with bounded_transaction(self.using):
            ((count, buckets, last),) = statements.fetch("delete_old_starts", params, self.using)
        if count < self.batch:
            self._bucket = last if buckets == BUCKETS else ""
        return int(count)
