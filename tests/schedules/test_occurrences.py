"""Computing a schedule's occurrences, especially around daylight saving time."""

import random
from datetime import UTC, datetime, timedelta
from itertools import islice, pairwise
from zoneinfo import ZoneInfo

import pytest

from django_durable.core.cron import Cron, Every, between, build_times, latest
from django_durable.core.instants import time_zone
from django_durable.exceptions import InvalidOption
from tests.support.sizes import size

pytestmark = pytest.mark.slow

ZONES = (
    "Europe/Berlin",
    "America/New_York",
    "America/Santiago",
    "Africa/Cairo",
    "Australia/Lord_Howe",
    "Africa/Casablanca",
    "Asia/Kathmandu",
    "UTC",
)


def at(text: str) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=UTC)


def after(start: str, expression: str, zone: str, count: int) -> list[str]:
    times, found, now = Cron(expression, zone), [], at(start)
    for _ in range(count):
        now = times.after(now)
        found.append(f"{now:%m-%d %H:%M}")
    return found


@pytest.mark.parametrize(
    ("start", "expression", "zone", "expected"),
    [
        ("2027-03-27T05:30", "30 2 * * *", "Europe/Berlin", ["03-28 01:00", "03-29 00:30"]),
        ("2027-03-13T08:00", "30 2 * * *", "America/New_York", ["03-14 07:00", "03-15 06:30"]),
        ("2027-09-04T04:00", "0 0 * * *", "America/Santiago", ["09-05 04:00", "09-06 03:00"]),
        ("2027-04-29T00:00", "0 0 * * *", "Africa/Cairo", ["04-29 22:00", "04-30 21:00"]),
        ("2027-10-02T00:00", "15 2 * * *", "Australia/Lord_Howe", ["10-02 15:30", "10-03 15:15"]),
        ("2027-03-28T00:15", "*/15 2 * * *", "Europe/Berlin", ["03-28 01:00", "03-29 00:00"]),
    ],
)
def test_a_time_skipped_by_dst_fires_once_right_after_the_gap(start, expression, zone, expected):
    assert after(start, expression, zone, 2) == expected


@pytest.mark.parametrize(
    ("start", "expression", "expected"),
    [
        ("2027-10-30T05:00", "30 2 * * *", ["10-31 00:30", "11-01 01:30"]),
        ("2027-10-31T00:30", "0 3 * * *", ["10-31 02:00", "11-01 02:00"]),
        ("2027-10-30T12:00", "0 12 * * *", ["10-31 11:00", "11-01 11:00"]),
        ("2027-10-31T01:15", "30 2 * * *", ["11-01 01:30", "11-02 01:30"]),  # asked in the second such hour
    ],
)
def test_a_time_repeated_by_dst_fires_once(start, expression, expected):
    assert after(start, expression, "Europe/Berlin", 2) == expected


def test_a_cron_that_covers_every_hour_keeps_even_intervals_across_dst_changes():
    through_the_long_night = ["10-31 00:00", "10-31 00:30", "10-31 01:00", "10-31 01:30", "10-31 02:00"]
    assert after("2027-10-30T23:45", "*/30 * * * *", "Europe/Berlin", 5) == through_the_long_night
    assert after("2027-03-28T00:15", "30 * * * *", "Europe/Berlin", 2) == ["03-28 00:30", "03-28 01:30"]


@pytest.mark.parametrize("zone", ["America/Santiago", "America/Havana", "Europe/Berlin"])
@pytest.mark.parametrize(("step", "hours"), [("*/24", "0"), ("*/2", "0-22/2")])
def test_cron_step_syntax_for_hours_is_equivalent_to_listing_the_hours(zone, step, hours):
    year = at("2026-01-01T00:00"), at("2027-01-01T00:00")
    stepped, listed = (list(between(Cron(f"0 {each} * * *", zone), *year)) for each in (step, hours))
    assert stepped == listed


def test_a_daily_cron_fires_at_the_same_local_time_all_year_despite_dst():
    zone = ZoneInfo("Europe/Berlin")
    year = islice(between(Cron("0 6 * * *", zone.key), at("2027-01-01T00:00"), at("2028-01-01T00:00")), 400)
    assert {(each.astimezone(zone).hour, each.astimezone(zone).minute) for each in year} == {(6, 0)}


EXPRESSIONS = (
    "{m} {h} * * *",
    "{m} * * * *",
    "*/{s} * * * *",
    "{m} {h} {d} * *",
    "{m} {h} * * {w}",
    "*/{s} {h} * * *",
)


def test_occurrences_match_a_brute_force_search():
    chance = random.Random(7)
    for _ in range(size(15, thorough=60)):
        numbers = {"m": chance.randrange(60), "h": chance.randrange(4), "s": chance.choice([5, 7, 20, 30])}
        expression = chance.choice(EXPRESSIONS).format(
            d=chance.randint(1, 28), w=chance.randrange(7), **numbers
        )
        zone = ZoneInfo(chance.choice(ZONES))
        change = chance.choice(
            ["2027-03-28", "2027-10-31", "2027-09-05", "2027-04-03", "2027-10-02", "2027-04-29"]
        )
        start = at(f"{change}T00:00") - timedelta(hours=18)
        end = start + timedelta(hours=48)
        found = list(between(Cron(expression, zone.key), start, end))
        assert found == by_each_minute(expression, zone, start, end), (expression, zone, start)


def by_each_minute(expression: str, zone: ZoneInfo, start: datetime, end: datetime) -> list[datetime]:
    """Reads five fields of numbers, stars and steps, and watches the clock of the zone go by."""
    minute, hour, day, _, weekday = expression.split()
    found, shown = [], set()
    before = (start - timedelta(days=1)).astimezone(zone).replace(tzinfo=None)
    now = start - timedelta(days=1)
    while now < end:
        wall = now.astimezone(zone).replace(tzinfo=None)
        passed = [wall] if hour == "*" else minutes_between(before, wall)
        due = [each for each in passed if each not in shown and fits(each, minute, hour, day, weekday)]
        if due and now >= start:
            found.append(now)
        if hour != "*":
            shown.update(passed)
        before, now = max(before, wall), now + timedelta(minutes=1)
    return found


def minutes_between(before: datetime, now: datetime) -> list[datetime]:
    """What the clock shows now, and what it left out since it was looked at."""
    return [before + timedelta(minutes=each) for each in range(1, (now - before) // timedelta(minutes=1) + 1)]


def fits(wall: datetime, minute: str, hour: str, day: str, weekday: str) -> bool:
    shown = (wall.minute, wall.hour, wall.day, wall.isoweekday() % 7)
    return all(
        number % int(field[2:]) == 0 if field.startswith("*/") else field in ("*", str(number))
        for number, field in zip(shown, (minute, hour, day, weekday), strict=True)
    )


@pytest.mark.parametrize("zone", ZONES)
@pytest.mark.parametrize("expression", ["30 2 * * *", "0 0 * * *", "0 15 1 * * *"])
def test_each_occurrence_is_later_than_the_one_before(expression, zone):
    year = list(between(Cron(expression, zone), at("2027-01-01T00:00"), at("2028-01-01T00:00")))
    assert all(one < other for one, other in pairwise(year))
    assert len(year) >= 365


def test_cron_matches_either_the_day_of_month_or_the_day_of_week():
    days = between(Cron("0 0 13 * 5"), at("2027-01-01T00:00"), at("2027-02-01T00:00"))
    assert [day.day for day in days] == [1, 8, 13, 15, 22, 29]


@pytest.mark.parametrize(
    "expression",
    [
        "0 0 31 2 *", "0 0 30 2 *", "0 0 31 4,6,9,11 *", "60 * * * *", "0 24 * * *", "*/61 * * * *",
        "0 */30 * * *", "@reboot", "* * * *", "", "0 9 * * mondays", "\uff10 9 * * *",
    ],
)  # fmt: skip
def test_a_cron_expression_without_occurrences_is_rejected(expression):
    with pytest.raises(InvalidOption, match="the cron expression"):
        Cron(expression)


@pytest.mark.parametrize(
    ("expression", "first"),
    [
        ("0 0 29 2 *", "2028-02-29T00:00"),
        ("@daily", "2027-01-02T00:00"),
        ("0 0 * * MON-FRI", "2027-01-04T00:00"),
        ("0 0 * * 7", "2027-01-03T00:00"),
        ("30 0 0 * * *", "2027-01-01T00:00:30"),
    ],
)
def test_standard_cron_syntax_is_supported(expression, first):
    assert Cron(expression).after(at("2027-01-01T00:00")) == at(first)


@pytest.mark.parametrize("name", ["Mars/X", "", None, "+02:00", "../../etc/passwd", "localtime", "Europe"])
def test_an_unknown_time_zone_is_refused(name):
    with pytest.raises(InvalidOption, match="unknown time zone"):
        time_zone(name)


def test_intervals_are_aligned_to_a_fixed_origin():
    every = Every(timedelta(minutes=5))
    assert every.after(at("2027-01-01T00:00")) == at("2027-01-01T00:05")
    assert every.after(at("2027-01-01T00:04:59")) == at("2027-01-01T00:05")


@pytest.mark.parametrize("length", [timedelta(0), timedelta(milliseconds=999), timedelta(days=40_000), 60])
def test_an_interval_must_be_at_least_one_second(length):
    with pytest.raises(InvalidOption, match="every must be a timedelta"):
        Every(length)


def test_a_schedule_needs_either_a_cron_expression_or_an_interval():
    with pytest.raises(InvalidOption, match="either cron"):
        build_times("* * * * *", timedelta(1), "UTC")
    with pytest.raises(InvalidOption, match="either cron"):
        build_times(None, None, "UTC")


def test_the_latest_of_millions_of_occurrences_is_found():
    times = Cron("* * 9 * * *", "Europe/Berlin")
    assert latest(times, at("1990-01-01T00:00"), at("2027-01-01T20:00")) == at("2027-01-01T08:59:59")
    assert latest(times, at("2027-01-01T09:00"), at("2027-01-01T20:00")) is None


@pytest.mark.parametrize(
    ("times", "words"),
    [
        (Cron("0 9 * * mon-fri", "Europe/Berlin"), "At 09:00 on Monday through Friday (Europe/Berlin)"),
        (Cron("*/5 * * * *", "Europe/Berlin"), "Every fifth minute of every hour"),
        (Every(timedelta(minutes=90)), "Every 1 h 30 min"),
    ],
)
def test_a_schedule_has_a_human_readable_description(times, words):
    assert times.in_words() == words
