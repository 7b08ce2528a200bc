"""Parsing and formatting durations."""

from datetime import timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from django_durable.core.durations import (
    LONGEST_DURATION,
    UNITS,
    in_brief,
    in_whole_units,
    in_words,
    read,
    read_age,
)
from django_durable.exceptions import InvalidOption


@pytest.mark.parametrize(
    ("text", "length"),
    [
        ("90", timedelta(seconds=90)),
        ("90s", timedelta(seconds=90)),
        ("1m", timedelta(minutes=1)),
        ("1 min", timedelta(minutes=1)),
        (" 1H30M ", timedelta(hours=1, minutes=30)),
        ("1.5s", timedelta(seconds=1.5)),
        ("250ms", timedelta(milliseconds=250)),
        ("2d 1h", timedelta(days=2, hours=1)),
        ("1w", timedelta(days=7)),
        ("2 hours 5 mins", timedelta(minutes=125)),
        ("1 hour and 30 minutes", timedelta(minutes=90)),
        ("1 day, 2 hours", timedelta(hours=26)),
        ("1 day, 2:00:00", timedelta(hours=26)),
        ("01:30:00", timedelta(minutes=90)),
        ("PT1H30M", timedelta(minutes=90)),
        ("30 Days", timedelta(days=30)),
        ("0", timedelta(0)),
        ("604800000ms", timedelta(days=7)),
        ("123456789s", timedelta(seconds=123_456_789)),
        ("1.5000000h", timedelta(minutes=90)),
        ("0.0000005h", timedelta(microseconds=1800)),
        ("0.5ms", timedelta(microseconds=500)),
        ("0.0010005ms 0.0009995ms", timedelta(microseconds=2)),
        ("1ms2m3min4d", timedelta(days=4, minutes=5, milliseconds=1)),
        ("0" * 5000 + "1." + "0" * 5000 + "h", timedelta(hours=1)),
        ("36525d", LONGEST_DURATION),
    ],
)
def test_valid_duration_strings_are_parsed(text, length):
    assert read(text) == length


@pytest.mark.parametrize(
    "text",
    [
        "",
        " ",
        "-1",
        "1x",
        "m",
        "1m-",
        "one minute",
        "1:30",
        "2 months",
        "nan",
        "1e9",
        "1..5",
        "\u0661m",
        "1m " + "x" * 999,
        "1m 30",
        "1 2 3",
        "5m s",
        "1.s",
        ".5s",
    ],
)
def test_an_invalid_duration_is_refused_with_examples(text):
    with pytest.raises(InvalidOption, match="1h30m") as refused:
        read(text)
    assert len(str(refused.value)) < 200


@pytest.mark.parametrize(
    "text", ["36525d 1ms", "99999999d" * 30, "9" * 5000, "9" * 5000 + "ms", "101" * 9 + "d"]
)
def test_a_duration_that_is_too_long_is_refused_with_the_maximum(text):
    with pytest.raises(InvalidOption, match="36525") as refused:
        read(text)
    assert len(str(refused.value)) < 200


@pytest.mark.parametrize(
    "text", ["0.0000001s", "1.1234567s", "0.0005ms", "0.3333333333333h", "1." + "1" * 5000]
)
def test_a_duration_finer_than_a_microsecond_is_refused(text):
    with pytest.raises(InvalidOption, match="microseconds") as refused:
        read(text)
    assert len(str(refused.value)) < 200


@pytest.mark.parametrize(
    ("length", "words"),
    [
        (timedelta(0), "0 s"),
        (timedelta(microseconds=1500), "1.5 ms"),
        (timedelta(milliseconds=250), "250 ms"),
        (timedelta(seconds=1), "1 s"),
        (timedelta(seconds=90), "1 min 30 s"),
        (timedelta(hours=24), "1 d"),
        (timedelta(days=1, seconds=1.5), "1 d 1.5 s"),
        (timedelta(seconds=-1), "-1 d 23 h 59 min 59 s"),
    ],
)
def test_a_duration_is_formatted_without_rounding(length, words):
    assert in_words(length) == words


@pytest.mark.parametrize(
    ("length", "most", "words"),
    [
        (timedelta(seconds=-1), None, "0 s"),
        (timedelta(milliseconds=999), 2, "0 s"),
        (timedelta(hours=3, minutes=5, seconds=20.5), None, "3 h 5 min 20 s"),
        (timedelta(hours=3, minutes=5, seconds=59), 2, "3 h 5 min"),
        (timedelta(hours=3, minutes=59), 1, "3 h"),
        (timedelta(days=2, minutes=5), 2, "2 d"),
    ],
)
def test_a_duration_is_rounded_down_to_its_largest_units(length, most, words):
    assert in_whole_units(length, most) == words


@given(st.timedeltas(min_value=timedelta(0), max_value=LONGEST_DURATION))
def test_a_formatted_duration_is_read_back_unchanged(length):
    assert read(in_words(length)) == length


@given(
    st.lists(
        st.tuples(st.integers(0, 10**12), st.integers(0, 999), st.sampled_from(sorted(UNITS))), min_size=1
    )
)
def test_the_parts_of_a_duration_are_added_without_rounding(parts):
    text = " ".join(f"{whole}.{thousandths:03}{unit}" for whole, thousandths, unit in parts)
    microseconds = sum(
        (whole * 1000 + thousandths) * (UNITS[unit] // timedelta(milliseconds=1))
        for whole, thousandths, unit in parts
    )
    if microseconds > LONGEST_DURATION // timedelta(microseconds=1):
        with pytest.raises(InvalidOption, match="too long"):
            read(text)
    else:
        assert read(text) == timedelta(microseconds=microseconds)


@pytest.mark.parametrize(
    ("reader", "text", "readings"),
    [
        (read, "1M", "1min .* 30d"),
        (read, "2d 1 M", "1min .* 30d"),
        (read, "10:15", "10h15m or 10m15s"),
        (read_age, "6m", "6min .* 180d"),
        (read_age, "30", "30d .* 30s"),
        (read_age, "0", "0d .* 0s"),
    ],
)
def test_an_ambiguous_duration_is_refused_with_its_readings(reader, text, readings):
    with pytest.raises(InvalidOption, match=readings):
        reader(text)


def test_minutes_can_select_what_to_delete_if_they_cannot_be_months():
    assert read_age("90min") == read_age("1h30m") == read_age("89m60s") == timedelta(minutes=90)


@given(st.timedeltas(min_value=timedelta(0), max_value=LONGEST_DURATION))
def test_every_printed_duration_is_an_age_that_is_printed_alike(length):
    assert read_age(in_words(length)) == read_age(str(length)) == length
    for most in (1, 2, None):
        assert in_whole_units(read_age(text := in_whole_units(length, most)), most) == text
    assert abs(read_age(in_brief(length)) - length) <= max(length / 24, timedelta(seconds=1))


@pytest.mark.parametrize(
    ("seconds", "words"), [(0.9994, "999 ms"), (0.9996, "1.0 s"), (59.94, "59.9 s"), (59.97, "1 min")]
)
def test_a_brief_duration_that_rounds_up_gets_the_next_unit(seconds, words):
    assert in_brief(timedelta(seconds=seconds)) == words
