"""Formats times, durations, statuses and numbers for the admin pages."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.utils.formats import date_format
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.timezone import is_aware, localtime
from django.utils.translation import gettext_lazy

from django_durable.durations import in_words, is_written_as_length, read
from django_durable.exceptions import InvalidOption
from django_durable.statuses import PARKED, Status

UNITS = ((86_400, "d"), (3_600, "h"), (60, "min"), (1, "s"))
NOTHING = "-"  # as the admin shows an empty value


def length(span: timedelta | None) -> str:
    """Format a duration in its two largest units, with a fraction below a minute. Negative shows as 0."""
    if span is None:
        return NOTHING
    seconds = max(span.total_seconds(), 0.0)
    if seconds < 1:
        return f"{seconds * 1000:.0f} ms"
    if seconds < 60:
        return f"{seconds:.1f} s"
    return " ".join(part for part in _parts(int(seconds))[:2] if not part.startswith("0 "))


def moment(instant: datetime | None, shown: str = "") -> SafeString | str:
    """Render a datetime in the current time zone, or render `shown` with the datetime as its tooltip."""
    if instant is None:
        return NOTHING
    local = localtime(instant) if is_aware(instant) else instant
    full = date_format(local, "DATETIME_FORMAT")
    return format_html('<time datetime="{}" title="{}">{}</time>', local.isoformat(), full, shown or full)


def second(instant: datetime) -> SafeString | str:
    """Render the time of day with milliseconds, and the full datetime as its tooltip."""
    return moment(instant, _time_of_day(instant))


def exact(instant: datetime) -> SafeString | str:
    """Render the localized date and the time of day with milliseconds."""
    local = localtime(instant) if is_aware(instant) else instant
    return moment(instant, f"{date_format(local, 'DATE_FORMAT')}, {_time_of_day(instant)}")


def _time_of_day(instant: datetime) -> str:
    local = localtime(instant) if is_aware(instant) else instant
    return f"{local:%H:%M:%S}.{local.microsecond // 1000:03}"


def _parts(seconds: int) -> list[str]:
    parts: list[str] = []
    for size, unit in UNITS:
        count, seconds = divmod(seconds, size)
        if count or parts:
            parts.append(f"{count} {unit}")
    return parts


def short(key: str) -> str:
    """Shorten a long id to its end, where generated ids of the same moment differ."""
    return f"…{key[-8:]}" if len(key) >= 32 else key


WORDS = {
    Status.DELAYED: gettext_lazy("Delayed"),
    Status.ENQUEUED: gettext_lazy("Queued"),
    Status.PENDING: gettext_lazy("Running"),
    Status.WAITING: gettext_lazy("Waiting"),
    Status.SUCCESS: gettext_lazy("Succeeded"),
    Status.ERROR: gettext_lazy("Failed"),
    Status.CANCELLED: gettext_lazy("Cancelled"),
    PARKED: gettext_lazy("Parked"),
}
TONES = {
    Status.DELAYED: "idle",
    Status.ENQUEUED: "idle",
    Status.PENDING: "busy",
    Status.WAITING: "busy",
    Status.SUCCESS: "good",
    Status.ERROR: "bad",
    Status.CANCELLED: "quiet",
    PARKED: "bad",
}


def chip(word: Any, tone: str) -> SafeString:
    return format_html('<span class="durable-chip durable-{}">{}</span>', tone, word)


def status_chip(status: str) -> SafeString:
    known = status in WORDS
    return chip(WORDS[Status(status)], TONES[Status(status)]) if known else chip(status, "quiet")


class LengthField(forms.DurationField):
    """A duration field that accepts `1m` and `1h30m` as well as Django's formats."""

    def prepare_value(self, value: Any) -> Any:
        return in_words(value) if isinstance(value, timedelta) else value

    def to_python(self, value: Any) -> timedelta | None:
        if value in self.empty_values or isinstance(value, timedelta):
            return super().to_python(value)
        if is_written_as_length(str(value)):
            return _read(str(value))  # Django would cut off what is finer than a microsecond
        try:
            return super().to_python(value)
        except ValidationError:
            return _read(str(value))


def _read(text: str) -> timedelta:
    try:
        return read(text)
    except InvalidOption as fault:
        raise ValidationError(f"{str(fault)[0].upper()}{str(fault)[1:]}.") from None
