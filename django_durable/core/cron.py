"""Computes when a schedule is due, from a cron expression in a time zone or from an interval.

Clock changes, such as those for daylight saving time, are handled as follows:

* A time of day that is skipped counts as the first instant after the gap.
* A time of day that occurs twice counts only the first time.
* If the hour field is `*`, the schedule follows elapsed time, so it fires during both repeated hours.
"""

from collections.abc import Iterator
from copy import copy
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from zoneinfo import ZoneInfo

from cronsim import CronSim

from django_durable.core.cron_lines import describe, never_matches, parse
from django_durable.core.durations import LONGEST_DURATION, in_words
from django_durable.core.instants import time_zone
from django_durable.core.run import EPOCH
from django_durable.core.validators import invalid
from django_durable.exceptions import InvalidOption

LONGEST_NAME = 200  # bytes of a schedule's name, which has to fit in a run's id with a timestamp
SECOND = timedelta(seconds=1)


@dataclass(frozen=True)
class Cron:
    """A cron expression with five fields, or six with seconds first.

    Raises InvalidOption if the expression is invalid or never matches.
    """

    expression: str
    timezone: str = "UTC"
    zone: ZoneInfo = field(init=False, repr=False, compare=False)
    follows_elapsed_time: bool = field(init=False, repr=False, compare=False)
    _parsed: CronSim = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        parsed = parse(self.expression)
        object.__setattr__(self, "_parsed", parsed)
        object.__setattr__(self, "zone", time_zone(self.timezone))
        is_every_hour = parsed.parts[2].startswith("*") and len(parsed.hours) == 24  # not `*/2`
        object.__setattr__(self, "follows_elapsed_time", is_every_hour)

    def after(self, instant: datetime) -> datetime:
        """Return the first occurrence strictly after `instant`, in UTC."""
        local = instant.astimezone(self.zone)
        if self.follows_elapsed_time:
            return self._after_by_elapsed_time(instant, local)
        for wall in self._wall_times(local):
            found = self._on_the_clock(wall)
            if found > instant:
                return found
        raise never_matches(self.expression)

    def in_words(self) -> str:
        is_hourly = self.follows_elapsed_time and set(self._parsed.parts[3:]) == {"*"}
        year = datetime.now(UTC).year
        seasons = [datetime(year, month, 1, tzinfo=UTC).astimezone(self.zone) for month in (1, 7)]
        is_same_as_utc = is_hourly and all(each.minute == 0 for each in seasons)
        return describe(self._parsed) + ("" if is_same_as_utc else f" ({self.zone.key})")

    def _wall_times(self, local: datetime) -> Iterator[datetime]:
        """Iterate over the naive times after `local` that match the expression, ignoring clock changes."""
        later = copy(self._parsed)  # Parsing the expression again would take longer than the search.
        later.dt = local.replace(tzinfo=None, fold=0, microsecond=0)
        return later

    def _on_the_clock(self, wall: datetime) -> datetime:
        """Convert a naive local time to UTC.

        If a clock change repeats that time, return its first occurrence. If it skips that time, return the
        instant of the change.
        """
        found = wall.replace(tzinfo=self.zone).astimezone(UTC)
        if self._shows(found, wall):
            return found
        return self._change(wall.replace(tzinfo=self.zone, fold=1).astimezone(UTC), found)

    def _after_by_elapsed_time(self, instant: datetime, local: datetime) -> datetime:
        again = local.replace(fold=1).astimezone(UTC)
        if again <= instant.astimezone(UTC):
            return self._next_shown(instant, local)
        # The clock is about to be put back, so this time of day will occur a second time.
        found = self._next_shown(instant, local)
        change = self._change(instant.astimezone(UTC), again)
        if found < change:
            return found
        return self._next_shown(change - SECOND, change.astimezone(self.zone) - SECOND)

    def _next_shown(self, instant: datetime, local: datetime) -> datetime:
        for wall in self._wall_times(local):
            for fold in (0, 1):
                found = wall.replace(tzinfo=self.zone, fold=fold).astimezone(UTC)
                if found > instant and self._shows(found, wall):
                    return found
        raise never_matches(self.expression)

    def _shows(self, instant: datetime, wall: datetime) -> bool:
        return instant.astimezone(self.zone).replace(tzinfo=None) == wall

    def _change(self, before: datetime, after: datetime) -> datetime:
        """Return the instant between `before` and `after` at which the UTC offset changes, to the second."""
        offset = after.astimezone(self.zone).utcoffset()
        while after - before > SECOND:
            middle = before + (after - before) // 2 // SECOND * SECOND
            if middle.astimezone(self.zone).utcoffset() == offset:
                after = middle
            else:
                before = middle
        return after


@dataclass(frozen=True)
class Every:
    """A fixed interval, counted from `origin` so that all workers compute the same times."""

    length: timedelta
    origin: datetime = EPOCH

    def __post_init__(self) -> None:
        if not isinstance(self.length, timedelta) or not SECOND <= self.length <= LONGEST_DURATION:
            raise invalid(
                "every", f"a timedelta from one second to {LONGEST_DURATION.days} days", self.length
            )

    def after(self, instant: datetime) -> datetime:
        return self.origin + ((instant - self.origin) // self.length + 1) * self.length

    def in_words(self) -> str:
        since = "" if self.origin == EPOCH else f" since {self.origin:%Y-%m-%d %H:%M:%S} UTC"
        return f"Every {in_words(self.length)}{since}"


Times = Cron | Every


@lru_cache(maxsize=4096)
def build_times(
    cron: str | None, every: timedelta | None, timezone: str, origin: datetime | None = None
) -> Times:
    """Return a `Cron` or an `Every` that computes when a schedule is due.

    Raise InvalidOption unless exactly one of `cron` and `every` is given, and it is valid.
    """
    if (cron is None) == (every is None):
        raise InvalidOption('pass either cron="0 9 * * mon-fri" or every=timedelta(minutes=5)')
    if cron is not None:
        return Cron(cron, timezone)
    return Every(every, (origin or EPOCH).astimezone(UTC))  # type: ignore[arg-type]


def between(times: Times, start: datetime, end: datetime) -> Iterator[datetime]:
    """Yield the occurrences from `start` (inclusive) to `end` (exclusive)."""
    found = times.after(start - timedelta(microseconds=1))
    while found < end:
        yield found
        found = times.after(found)


def latest(times: Times, start: datetime, end: datetime) -> datetime | None:
    """Return the last occurrence from `start` to `end`, both inclusive.

    Search backward from `end`, so that this is fast even if the range has millions of occurrences.
    """
    back = timedelta(minutes=1)
    while True:
        since = max(start, end - back)
        found = max(between(times, since, end + timedelta(microseconds=1)), default=None)
        if found is not None or since == start:
            return found
        back *= 2
