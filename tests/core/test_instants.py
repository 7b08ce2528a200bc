"""Reading and printing points in time and time zones."""

import random
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from django.utils import timezone, translation

from django_durable.core.instants import format_instant, read_instant, time_zone
from django_durable.exceptions import InvalidOption
from django_durable.runs.reasons.causes import format_time

ZONES = ("UTC", "Europe/Berlin", "Europe/Dublin", "Asia/Kolkata", "Asia/Kathmandu", "America/Santiago")
# The clocks were put back at these times. In Moscow, both hours had the same abbreviation.
CHANGES = {
    "Europe/Berlin": datetime(2025, 10, 26, 1, tzinfo=UTC),
    "Europe/Dublin": datetime(2025, 10, 26, 1, tzinfo=UTC),
    "Europe/Moscow": datetime(2014, 10, 25, 22, tzinfo=UTC),
}


@pytest.fixture(autouse=True)
def in_berlin(settings):
    settings.TIME_ZONE = "Europe/Berlin"


@pytest.mark.parametrize(
    "text",
    [
        *("2025-03-01 14:30", "2025-03-01T14:30:00", "2025-03-01 14:30:00.000", "2025/03/01  14:30"),
        *("2025-03-01 13:30:00 UTC", "2025-03-01t13:30z", "2025-03-01 14:30 CET", "2025-03-01 15:30 +02"),
        *("2025-03-01T08:30-05:00", "2025-03-01 22:30 asia/tokyo", "Sat 2025-03-01 14:30:00 CET"),
        *("1 March 2025 14:30", "Mar 1, 2025, 2:30 PM", "March 1, 2025, 14:30:00 CET"),
        *("March 1, 2025, 2:30 p.m.", "Sat, 01 Mar 2025 13:30:00 GMT", "2025-03-01 7pm +05:30"),
    ],
)
def test_a_time_is_read_as_people_write_it(text):
    assert read_instant(text) == datetime(2025, 3, 1, 13, 30, tzinfo=UTC)


@pytest.mark.parametrize(
    ("text", "readings"),
    [
        ("2025", "2025-01-01 .* 2025s"),
        ("14.05", "14:05 .* 14.05s"),
        ("7", "7d .* 7s"),
        ("1M ago", "1min .* 30d"),
        ("6m", "6min .* 180d"),
        ("01/02/2025", "2025-01-02 or 2025-02-01"),
        ("2025-10-26 02:30", r"02:30:00\+02:00 or .*02:30:00\+01:00"),
        ("2025-03-01 09:30 CST", "offset"),
        ("2025-07-01 09:30 CET", "offset"),
        ("2025-03-01 14.05", "not a time"),
        ("2025-03-01 14", "not a time"),
        ("2025-03-01 14:05 pm", "not a time"),
    ],
)
def test_an_ambiguous_time_is_refused_with_its_readings(text, readings):
    with pytest.raises(InvalidOption, match=readings):
        read_instant(text, deletes=True)


@pytest.mark.parametrize("zone", ["", " UTC", " +14:00", " -12:00"])
def test_a_time_of_day_means_its_latest_occurrence(zone, settings):
    settings.TIME_ZONE = "Asia/Tokyo"
    for hour in range(24):
        assert timedelta(0) <= -(read_instant(f"{hour}:30{zone}") - timezone.now()) <= timedelta(days=1)


def test_a_printed_time_is_read_back_as_the_same_instant():
    chance = random.Random(12)
    cases = [(zone, at + timedelta(minutes=shift)) for zone, at in CHANGES.items() for shift in (-30, 30)]
    for _ in range(200):
        cases.append((chance.choice(ZONES), datetime.fromtimestamp(chance.randrange(2**31), UTC)))
    for zone, moment in cases:
        with timezone.override(zone):
            other = ZoneInfo(chance.choice(ZONES))
            in_other = f"{moment.astimezone(other):%a} {format_instant(moment, other)}"
            for text in (format_instant(moment), in_other):
                assert read_instant(text, deletes=True).astimezone(UTC) == moment, (zone, text)


@pytest.mark.parametrize("language", ["en", "de", "es", "ja"])
def test_a_time_in_the_reason_for_a_wait_is_read_back_as_the_same_instant(language):
    chance, now = random.Random(12), datetime.now(UTC).replace(microsecond=0)
    for most in (600, 86_400, 400 * 86_400) * 4:
        moment = now + timedelta(seconds=chance.randint(-most, most))
        with timezone.override(chance.choice(ZONES[:4])), translation.override(language):
            assert read_instant(format_time(moment)).astimezone(UTC) == moment


def test_the_name_of_a_time_zone_ignores_case_and_a_typo_gets_a_suggestion():
    assert [time_zone(name).key for name in ("utc", "america/new york")] == ["UTC", "America/New_York"]
    with pytest.raises(InvalidOption, match="did you mean 'Europe/Berlin'"):
        time_zone("Europe/Berln")


@pytest.mark.parametrize("offset", ["UTC+2", "GMT-5", "utc + 2"])
def test_an_offset_is_not_taken_for_a_misspelled_zone(offset):
    with pytest.raises(InvalidOption, match='use a name such as "Europe/Berlin"'):
        time_zone(offset)
