"""The admin's form field for durations."""

from datetime import timedelta

import pytest
from django.core.exceptions import ValidationError

from django_durable.admin.display import LengthField


@pytest.mark.parametrize(
    ("text", "length"),
    [
        ("", None),
        ("90", timedelta(seconds=90)),
        ("1.5", timedelta(seconds=1.5)),
        ("1h30m", timedelta(minutes=90)),
        ("604800000ms", timedelta(days=7)),
        ("00:01:00", timedelta(minutes=1)),
        ("1 00:00:01", timedelta(days=1, seconds=1)),
        ("P1D", timedelta(days=1)),
        (" 15m ", timedelta(minutes=15)),
    ],
)
def test_the_field_accepts_durations_with_units_and_in_djangos_format(text, length):
    assert LengthField(required=False).clean(text) == length


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("soon", "1h30m"),
        ("1:30", "1h30m"),
        ("1 30", "1h30m"),
        ("-60", "longer than zero"),
        ("0", "longer than zero"),
        ("999999 00:00:00", "36525"),
        ("1.1234567", "microseconds"),
        ("99999999d", "36525"),
        ("9" * 30, "36525"),
    ],
)
def test_the_field_refuses_an_invalid_duration_with_the_reason(text, words):
    with pytest.raises(ValidationError) as refused:
        LengthField().clean(text)
    (message,) = refused.value.messages
    assert words in message
