"""Run options are validated on creation and are immutable."""

from contextlib import nullcontext
from dataclasses import FrozenInstanceError, fields
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from django_durable.core.durations import LONGEST_DURATION
from django_durable.core.options import EARLIEST, LATEST, Options
from django_durable.core.validators import check_duration
from django_durable.exceptions import InvalidOption


def test_options_that_are_not_given_default_to_none():
    said = {field.name for field in fields(Options) if getattr(Options(), field.name) is not None}
    assert said & {"queue", "priority", "timeout", "max_attempts", "limit_key", "app_version"} == set()


def test_options_are_immutable_and_changing_one_returns_a_copy():
    first = Options(priority=1, queue="mail")
    second = first.changed(priority=2)
    assert (first.priority, second.priority, second.queue) == (1, 2, "mail")
    with pytest.raises(FrozenInstanceError):
        first.priority = 3  # type: ignore[misc]


def test_an_option_can_be_reset_to_none():
    assert Options(delay=5).changed(delay=None, run_at=datetime(2100, 1, 1, tzinfo=UTC)).delay is None


@given(st.floats(min_value=0, max_value=LONGEST_DURATION.total_seconds()))
def test_a_duration_in_seconds_is_converted_to_a_timedelta(seconds):
    assert check_duration("delay", seconds) == timedelta(seconds=seconds)


@given(st.datetimes(EARLIEST.replace(tzinfo=None), LATEST.replace(tzinfo=None), timezones=st.timezones()))
def test_a_datetime_in_any_zone_is_converted_to_utc(instant):
    if EARLIEST <= instant <= LATEST:
        kept = Options(run_at=instant).run_at
        assert kept == instant.astimezone(UTC)
        assert kept.tzinfo is UTC


@given(st.one_of(st.datetimes(), st.datetimes(timezones=st.timezones())))
def test_a_datetime_is_accepted_only_if_it_is_aware_and_in_range(instant):
    sound = instant.utcoffset() is not None and EARLIEST <= instant <= LATEST
    with nullcontext() if sound else pytest.raises(InvalidOption, match="deadline"):
        Options(deadline=instant)


@pytest.mark.parametrize("edge", [EARLIEST, LATEST])
def test_the_earliest_and_latest_datetimes_are_accepted_in_any_zone(edge):
    for zone in ("Pacific/Kiritimati", "Pacific/Niue"):
        assert Options(run_at=edge.astimezone(ZoneInfo(zone))).run_at == edge
    beyond = timedelta(seconds=1) if edge is LATEST else timedelta(seconds=-1)
    with pytest.raises(InvalidOption, match="between the years"):
        Options(run_at=edge + beyond)


def test_attributes_accept_nested_json_values():
    assert Options(attributes={"a": [1, {"b": None}]}).attributes == {"a": [1, {"b": None}]}
