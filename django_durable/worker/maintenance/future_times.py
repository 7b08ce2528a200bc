"""Corrects stored timestamps that lie in the future because the database's clock was set back.

Leases, rate limits and schedules are corrected. Timers and pauses aren't, because a user may have set them to
a specific date.
"""

import logging
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import NamedTuple

from django_durable.core.cron import build_times
from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.database.statements import Rows, Statement, in_utc
from django_durable.exceptions import InvalidOption
from django_durable.worker.maintenance.retention import BATCH, BUCKETS

# Schedules wait out a correction up to this size. After a larger one, only the id of an occurrence's run
# keeps it from firing again, and that run may have been deleted.
SMALL_CORRECTION = timedelta(minutes=5)
CORRECTED = (
    "Corrected %d times of leases, rates and schedules, because the clock of database %r was set back."
)

logger = logging.getLogger("django_durable.maintenance")


class ScheduleTimes(NamedTuple):
    """The timing of an active schedule. `now` is the database's current time."""

    name: str
    cron: str | None
    interval: timedelta | None
    zone: str
    origin: datetime | None
    next_at: datetime
    last_fired_at: datetime | None
    now: datetime

    def is_ahead(self) -> bool:
        """Return whether the schedule would skip an occurrence because the database's clock was set back."""
        try:
            times = build_times(self.cron, self.interval, self.zone, self.origin)
            occurrence = times.after(self.now + SMALL_CORRECTION)
        except InvalidOption:  # The scheduler records the problem when the schedule is due.
            return False
        return occurrence < self.next_at and occurrence != self.last_fired_at


def correct_future_times(using: str) -> Iterator[int]:
    """Correct leases, rate-limit records and schedules after the database's clock was set back.

    Work in batches, and yield the number of corrected timestamps after each.
    """
    total = 0
    last_bucket = ""
    last_schedule = ""
    has_more = True
    while has_more:
        queries: list[Statement] = [
            ("update_future_leases", {}),
            ("update_future_starts", {"after": last_bucket, "buckets": BUCKETS, "batch": BATCH}),
            ("select_schedule_times", {"after": last_schedule, "batch": BATCH}),
        ]
        leases, starts, schedules = statements.send(queries, using)
        [(corrected_starts, bucket_count, bucket)] = starts.rows
        corrected_schedules = _correct_schedules(schedules.rows, using)
        count = leases.rowcount + corrected_starts + corrected_schedules
        if count:
            notify_workers(using)
        total += count
        yield count

        if bucket_count and corrected_starts < BATCH:  # After a full batch, the same buckets may have more.
            last_bucket = bucket
        if schedules.rows:
            last_schedule = schedules.rows[-1][0]
        has_more = corrected_starts == BATCH or bucket_count == BUCKETS or len(schedules.rows) == BATCH
    if total:
        logger.warning(CORRECTED, total, using, extra={"event": "clock_set_back", "database": using})


def _correct_schedules(rows: Rows, using: str) -> int:
    """Restart the schedules in `rows` that are due too far in the future, and return their number."""
    schedules = [ScheduleTimes(*map(in_utc, row)) for row in rows]
    ahead = {each.name: each.next_at for each in schedules if each.is_ahead()}
    if not ahead:
        return 0
    params = {"names": list(ahead), "next": list(ahead.values()), "tolerance": SMALL_CORRECTION}
    return statements.change("update_future_schedules", params, using)
