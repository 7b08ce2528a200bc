"""How cron expressions are read and described."""

import calendar
import random
from datetime import UTC, datetime, timedelta

import pytest

from django_durable import schedule, schedules, workflow
from django_durable.core.cron import Cron, between
from django_durable.core.cron_lines import read_cron
from django_durable.exceptions import InvalidOption, InvalidSchedule
from django_durable.models import Schedule

START = datetime(2027, 1, 1, tzinfo=UTC)


@pytest.fixture
def job():
    return workflow(name="job", schedulable=True)(lambda: None)


@pytest.mark.parametrize(
    ("typed", "stored"),
    [
        ("0 9 * * sat-sun", "0 9 * * sat,sun"),
        ("0 9 * * Friday-Monday", "0 9 * * fri,sat,sun,mon"),
        ("0 9 * * 7-1", "0 9 * * sun,mon"),
        ("0 9 * * 5-7", "0 9 * * 5-7"),
        ("0 9 * * tues,thursday#2", "0 9 * * tue,thu#2"),
        ("0 22-6/4 * * *", "0 22,2,6 * * *"),
        ("0 0 30-2 november-JAN ?", "0 0 30,31,1,2 nov,dec,jan *"),
        ("0 0 12 ? * MON#1", "0 0 12 * * MON#1"),
        ("@daily", "@daily"),
    ],
)
def test_an_expression_is_stored_in_plain_cron_syntax(db, job, typed, stored):
    row = schedules.set("tried", job, cron=typed, timezone="europe/berlin")
    assert (row.cron, row.zone) == (stored, "Europe/Berlin")


@pytest.mark.parametrize(
    "expression",
    [
        *(
            "* * * * * *",
            "*/10 * * * * *",
            "0 */5 * * * *",
            "0 0 9 * * mon-fri",
            "0 0 9 * * 1",
            "0 0 9 * * 0",
        ),
        *("0 0 0 * * 0", "0 30 9 * * 0", "*/10 * * * * 1-5", "0 3 * * * sun", "30 0 9 * * 1"),
    ],
)
def test_ordinary_expressions_with_the_seconds_first_are_accepted(expression):
    assert read_cron(expression) == expression


@pytest.mark.parametrize(
    ("expression", "advice"),
    [
        ("* * * * * */5", r"Write '\*/5 \* \* \* \* \*' .* or '\* \* \* \* \* sun,fri'"),
        ("0 3 * * * 0", r"Write '0 3 \* \* \*' \(At 03:00 every day\) or '0 3 \* \* \* sun'"),
        ("0 0 1 * * 0", "ambiguous"),
        ("*/5 * * * * 0", "ambiguous"),
        ("30 2 * * * 5", "ambiguous"),
        ("0 9 * * 1 0", "ambiguous"),
        ("* * * * * 30", r"seconds come first, so you may mean '30 \* \* \* \* \*'"),
        ("0 9 * * mon 0", "seconds come first"),
        ("0 12 * * ? *", r"EventBridge\. Drop the last field\.$"),
        ("0 9 ? * mon-fri 2027", r"EventBridge\. Drop the last field\.$"),
        ("0 0 12 ? * 2", "Quartz"),
        ("0 0 12 ? * 6L", "Quartz"),
        ("CRON_TZ=Asia/Tokyo 0 9 * * *", "timezone='Asia/Tokyo'"),
    ],
)
def test_an_ambiguous_expression_is_refused_with_advice(db, job, expression, advice):
    with pytest.raises(InvalidOption, match=advice):
        schedule(cron=expression)(job)
    with pytest.raises(InvalidSchedule, match=advice):
        schedules.set("tried", job, cron=expression)


def test_a_stored_expression_keeps_its_meaning_even_if_it_would_now_be_refused(db, job):
    schedules.set("old", job, every=60)
    Schedule.objects.update(cron="0 3 * * * 0", interval=None, zone="UTC")
    assert schedules.pause("old")
    assert schedules.resume("old")
    assert {(each.isoweekday(), each.minute) for each in schedules.next_times("old", 30)} == {(7, 3)}


def test_a_description_agrees_with_the_times():
    chance, described = random.Random(12), {}
    days = ("*", "?", "1-31", "1-15,16-31", "*/2", "13", "L", "28-3")
    weekdays = ("*", "mon", "sat-sun", "mon-sun", "0-6", "0-7", "*/2", "fri#2")
    for day, weekday in ((day, weekday) for day in days for weekday in weekdays):
        if day == "?" and any(map(str.isdecimal, weekday.partition("#")[0])):
            continue
        hour, minute, month = chance.randrange(24), chance.randrange(60), chance.choice(["*", "aug-feb"])
        cron = Cron(f"{minute} {hour} {day} {month} {weekday}")
        times, words = list(between(cron, START, START + timedelta(days=366))), cron.in_words()
        assert words.startswith(f"At {hour:02}:{minute:02} ")
        assert {(each.hour, each.minute) for each in times} == {(hour, minute)}
        dates, about_dates = [each.date() for each in times], words[len("At 00:00 ") :]
        assert described.setdefault(about_dates, dates) == dates, words
        if " day of " not in words and "month" not in words and "through" not in words:
            named = {name for name in calendar.day_name if name in words} or set(calendar.day_name)
            assert {f"{each:%A}" for each in dates} == named, words


def test_the_description_names_the_zone_if_the_days_depend_on_it():
    assert Cron("0 * * * mon", "Asia/Tokyo").in_words().endswith("on Monday (Asia/Tokyo)")


def test_an_hourly_expression_names_its_zone_if_that_moves_the_minute():
    words = [
        Cron("0 * * * *", zone).in_words() for zone in ("Asia/Kathmandu", "Australia/Lord_Howe", "Asia/Tokyo")
    ]
    assert [each.partition("(")[2] for each in words] == ["Asia/Kathmandu)", "Australia/Lord_Howe)", ""]
