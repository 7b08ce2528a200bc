"""Parses times and durations from the command line, and formats them for a narrow terminal."""

from __future__ import annotations

from argparse import ArgumentTypeError
from datetime import UTC, datetime, timedelta

from django.utils import timezone
from django.utils.dateparse import parse_date, parse_datetime

from django_durable.database.aware_datetimes import aware
from django_durable.durations import LARGEST_FIRST, is_written_as_length, read
from django_durable.exceptions import InvalidOption
from django_durable.text import quoted


def length(text: str) -> timedelta:
    """Parse a duration argument such as 90m or 7d."""
    try:
        return read(text)
    except InvalidOption as error:
        raise ArgumentTypeError(str(error)) from None


def instant(text: str) -> datetime:
    """Parse a time argument: `now`, a duration ago, or a date or datetime in the project's time zone."""
    if text == "now":
        return datetime.now(UTC)
    if is_written_as_length(text):
        return datetime.now(UTC) - length(text)
    try:
        found = parse_datetime(text)
        if found is None and (day := parse_date(text)):
            found = datetime(day.year, day.month, day.day)
    except ValueError:
        found = None
    if found is None:
        raise ArgumentTypeError(
            f"{quoted(text)} is not a time; write 7d (ago), 2027-03-01 or 2027-03-01T09:30"
        )
    return aware(found)


def shown(moment: datetime | None) -> str | None:
    """Format a datetime to the second, in the project's time zone."""
    return None if moment is None else f"{timezone.localtime(aware(moment)):%Y-%m-%d %H:%M:%S}"


def ago(since: timedelta | None) -> str | None:
    """Format a duration in its largest unit only, which is easy to scan in a column: `3 h`."""
    if since is None:
        return None
    for name, unit in LARGEST_FIRST:
        if since >= unit:
            return f"{since // unit} {name}"
    return f"{max(int(since.total_seconds()), 0)} s"
