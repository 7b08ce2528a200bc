"""Compares occurrences with croniter's around ten years of clock changes in twelve time zones.

There is one intended difference: a repeated local time occurs once here, and twice in croniter.
"""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from django_durable.core.cron import Cron, between

pytestmark = pytest.mark.slow

croniter = pytest.importorskip("croniter").croniter

START, END = datetime(2026, 1, 1, tzinfo=UTC), datetime(2036, 1, 1, tzinfo=UTC)
ZONES = (
    "UTC",
    "Europe/Berlin",
    "Europe/London",
    "America/New_York",
    "America/Sao_Paulo",
    "America/Santiago",
    "Africa/Cairo",
    "Africa/Casablanca",
    "Asia/Kathmandu",
    "Asia/Tokyo",
    "Australia/Lord_Howe",
    "Pacific/Auckland",
)


@pytest.mark.parametrize("expression", ["30 2 * * *", "0 0 * * *", "15 * * * *", "*/30 1-3 * * sun,mon"])
@pytest.mark.parametrize("name", ZONES)
def test_occurrences_match_croniter_except_that_a_repeated_time_occurs_once(name, expression):
    zone = ZoneInfo(name)
    for change in changes(zone):
        start, end = change - timedelta(days=1), change + timedelta(days=2)
        ours = list(between(Cron(expression, name), start, end))
        theirs = list(of_croniter(expression, start.astimezone(zone), end))
        follows_elapsed_time = expression.split()[1] == "*"
        assert ours == [each for each in theirs if follows_elapsed_time or not each.astimezone(zone).fold]


def changes(zone: ZoneInfo) -> Iterator[datetime]:
    """The days on which its clock is changed, and one on which it is not."""
    yield START
    day = START
    while day < END:
        later = day + timedelta(days=1)
        if day.astimezone(zone).utcoffset() != later.astimezone(zone).utcoffset():
            yield day
        day = later


def of_croniter(expression: str, start: datetime, end: datetime) -> Iterator[datetime]:
    times = croniter(expression, start - timedelta(seconds=1), ret_type=datetime)
    while (found := next(times).astimezone(UTC)) < end:
        yield found
