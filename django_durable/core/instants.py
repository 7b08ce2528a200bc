"""Reads and formats time zones, dates and points in time, such as `2027-03-01 09:30 CET` and `2h ago`."""

import re
from contextlib import suppress
from datetime import UTC, date, datetime, time, timedelta, tzinfo
from functools import cache
from zoneinfo import ZoneInfo, available_timezones

from django.utils.dateparse import parse_date, parse_time
from django.utils.formats import date_format
from django.utils.timezone import get_current_timezone, get_default_timezone, is_aware

from django_durable.core import durations
from django_durable.core.durations import ambiguous
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import closest, did_you_mean, quoted

MACHINE_ZONES = ("localtime", "posixrules", "Factory")  # These differ from machine to machine.
DAYS_AGO = {"today": 0, "yesterday": 1}
DATE_FORMATS = ("%Y/%m/%d", "%a %Y-%m-%d", "%d %B %Y", "%d %b %Y", "%a %d %b %Y", "%B %d %Y", "%b %d %Y")
DAY_AND_MONTH = re.compile(r"(\d\d?)[-./](\d\d?)[-./](\d{4})")
DATE_AND_TIME = re.compile(
    r"(?:(?P<date>.+?)(?:,? |T))??(?P<time>\d\d?(?::\d\d(?::\d\d(?:[.,]\d+)?)?|(?= ?[ap]\.?m\b)))"
    r" ?(?:(?P<half>[ap])\.?m\b\.?)? ?(?P<zone>[-+][\d:]+|[a-z][-+\w/]*)?",
    re.IGNORECASE,
)
MAX_LENGTH = 200
EXAMPLES = "yesterday, 2027-03-01 or 2027-03-01T09:30"


def time_zone(name: object) -> ZoneInfo:
    """Return the named time zone. Raise InvalidOption if it is unknown or depends on the machine."""
    hint = '; use a name such as "Europe/Berlin" or "UTC" (if no zone is found, install the tzdata package)'
    name = str(name) if isinstance(name, tzinfo) else name
    if isinstance(name, str) and name not in MACHINE_ZONES:
        with suppress(LookupError, OSError, ValueError):
            return ZoneInfo(name)
        zones, typed = _list_zones(), name.strip().lower().replace(" ", "_")
        if typed in zones:
            return ZoneInfo(zones[typed])
        if not re.search(r"[-+]_?\d", typed):  # The closest name to an offset would mean another time.
            hint = did_you_mean(zones.get(closest(typed, zones) or "")) or hint
    raise InvalidOption(f"unknown time zone {quoted(name)}{hint}")


@cache
def _list_zones() -> dict[str, str]:
    return {name.lower(): name for name in available_timezones() if name not in MACHINE_ZONES}


def read_instant(text: str, *, deletes: bool = False) -> datetime:
    """Read a point in time, or raise InvalidOption. Pass `deletes` if it selects what to delete.

    It can be `now`, a duration before now, a time of day, or whatever `read_datetime()` accepts.
    """
    given, now = " ".join(text.split()), datetime.now(UTC)
    age = given.lower().removesuffix(" ago")
    if age == "now":
        return now
    if re.fullmatch(r"\d{1,7}(\.\d+)?", age):
        raise ambiguous(given, _list_readings(age))
    if durations.has_units(age):
        return now - (durations.read_age if deletes else durations.read)(given[: len(age)])
    parts = _split(given)
    if parts is None or parts["date"]:
        return read_datetime(given, examples=f"2h (ago), 14:05, {EXAMPLES}")
    today = now.astimezone(get_current_timezone()).date()
    if parts["zone"] and parts["time"].count(":") == 2:  # This is how a time of today is printed.
        found = _combine(today, parts)
        if deletes and found > now:
            raise ambiguous(given, [f"'{day} {given}'" for day in DAYS_AGO])
        return found
    # Any other time of day means its latest occurrence. In another zone, that may have tomorrow's date.
    for days in (1, 0, -1):
        if _combine(today + timedelta(days), parts, is_strict=False) <= now:
            return _combine(today + timedelta(days), parts)
    return _combine(today - timedelta(2), parts)


def _list_readings(number: str) -> list[str]:
    readings = [f"{number}d for days ago", f"{number}s for seconds ago"]
    if re.fullmatch(r"(19|20)\d\d", number):
        return [f"{number}-01-01 for the start of that year", readings[1]]
    if re.fullmatch(r"\d\d?\.\d\d", number):
        return [f"{number.replace('.', ':')} for the time of day", readings[1]]
    return readings


def read_datetime(text: str, *, examples: str = EXAMPLES) -> datetime:
    """Read a date with an optional time and zone, or raise InvalidOption. The current zone is the default."""
    given = " ".join(text.split())
    parts = _split(given)
    if (day := read_date((parts and parts["date"]) or given)) is None:
        raise InvalidOption(f"{quoted(given)} is not a time; write {examples}")
    return _combine(day, parts) if parts else datetime.combine(day, time(), get_current_timezone())


def read_date(text: str) -> date | None:
    """Read a date in ISO format, with its month's name, or as the project prints it, or return None."""
    if (days := DAYS_AGO.get(text.lower())) is not None:
        return datetime.now(get_current_timezone()).date() - timedelta(days)
    with suppress(ValueError):
        if found := parse_date(text):
            return found
    for pattern in DATE_FORMATS:
        with suppress(ValueError):
            return datetime.strptime(text.replace(",", ""), pattern).date()
    # Django can't parse DATE_FORMAT, which depends on the language, but a year has few days to compare.
    if year := re.search(r"[12]\d{3}", text):
        for day in (date(int(year[0]), 1, 1) + timedelta(number) for number in range(366)):
            if date_format(day) == text:
                return day
    if numbers := DAY_AND_MONTH.fullmatch(text):
        one, other, of_year = map(int, numbers.groups())
        orders = {(one, other), (other, one)}
        if readings := [f"{of_year}-{month:02}-{day:02}" for month, day in sorted(orders) if month <= 12]:
            raise ambiguous(text, readings)
    return None


def _split(text: str) -> re.Match[str] | None:
    return DATE_AND_TIME.fullmatch(text) if len(text) <= MAX_LENGTH else None


def _combine(day: date, parts: re.Match[str], *, is_strict: bool = True) -> datetime:
    """Return the instant at which the time and zone in `parts` occur on this day."""
    name = parts["zone"] or ""
    try:
        wall = datetime.combine(day, _read_clock(parts["time"], parts["half"]))
        if name.upper() in ("Z", "UTC", "GMT"):
            return wall.replace(tzinfo=UTC)
        if name.startswith(("+", "-")):
            return datetime.fromisoformat(wall.isoformat() + name)
    except ValueError:
        raise InvalidOption(f"{quoted(parts[0])} is not a time; write {EXAMPLES}") from None
    zone = time_zone(name) if "/" in name else get_current_timezone()
    found = [wall.replace(tzinfo=zone, fold=fold) for fold in (0, 1)]
    if name and "/" not in name:
        # Zones share abbreviations, so only those of the current zone have a certain meaning.
        found = [each for each in found if each.tzname() == name.upper()]
        if not found:
            advice = "write an offset such as +02:00, or a name such as Europe/Berlin"
            raise InvalidOption(f"{quoted(name)} is not the time zone of {zone} on {day}; {advice}")
    if is_strict and found[0].timestamp() < found[-1].timestamp():  # The clocks were put back.
        raise ambiguous(parts[0], [each.isoformat() for each in found])
    return found[0]


def _read_clock(text: str, half: str | None) -> time:
    clock = parse_time(text if ":" in text else f"{text}:00")
    if clock is None or (half and not 1 <= clock.hour <= 12):
        raise ValueError(text)
    return clock.replace(hour=clock.hour % 12 + (12 if half.lower() == "p" else 0)) if half else clock


def format_instant(moment: datetime, zone: tzinfo | None = None) -> str:
    """Format a datetime to the second, in `zone` or the current time zone.

    The text ends with the zone's abbreviation if that would be read back correctly, or else with its offset.
    """
    moment = moment if is_aware(moment) else moment.replace(tzinfo=get_default_timezone())
    local = moment.astimezone(zone or get_current_timezone()).replace(microsecond=0)
    wall = local.replace(tzinfo=None).isoformat(" ")
    with suppress(InvalidOption):
        if read_datetime(text := f"{wall} {local:%Z}").timestamp() == local.timestamp():
            return text
    return f"{wall} {local.isoformat(' ').removeprefix(wall)}"
