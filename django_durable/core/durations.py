"""Parses and formats durations such as `90s`, `1h30m` and "2 hours"."""

from __future__ import annotations

import re
from datetime import timedelta
from fractions import Fraction

from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted

LONGEST_DURATION = timedelta(days=36_525)  # a century
UNITS = {
    "ms": timedelta(milliseconds=1),
    "s": timedelta(seconds=1),
    "m": timedelta(minutes=1),
    "min": timedelta(minutes=1),
    "h": timedelta(hours=1),
    "d": timedelta(days=1),
    "w": timedelta(weeks=1),
}
SPELLED_OUT = {"sec": "s", "second": "s", "minute": "m", "hr": "h", "hour": "h", "day": "d", "week": "w"}
SPELLED_OUT_UNIT = re.compile(rf"(?<![a-z])({'|'.join(SPELLED_OUT)}|min)s?(?![a-z])")
LARGEST_FIRST = (("d", UNITS["d"]), ("h", UNITS["h"]), ("min", UNITS["min"]))
MICROSECOND = timedelta(microseconds=1)
NUMBER = r"(\d+)(?:\.(\d+))?"
PART = re.compile(rf"{NUMBER}\s*([a-z]*)", re.ASCII)
LENGTH = re.compile(rf"{NUMBER}|(?:{NUMBER}\s*(?:{'|'.join(UNITS)})\s*)+", re.ASCII)
MOST_DIGITS = 20  # on each side of the decimal point; no valid duration needs that many


def read(text: str) -> timedelta:
    """Parse a duration to the microsecond, or raise InvalidOption. A bare number means seconds."""
    if not is_written_as_length(text):
        raise InvalidOption(f"{quoted(text)} is not a length of time; write 30s, 1m, 1h30m or 1d")
    microseconds = Fraction(0)
    for whole, fraction, unit in PART.findall(_said(text)):
        whole, fraction = whole.lstrip("0"), fraction.rstrip("0")
        if len(whole) > MOST_DIGITS:
            raise _too_long(text)
        if len(fraction) > MOST_DIGITS:
            raise _too_fine(text)
        microseconds += Fraction(f"0{whole}.{fraction}0") * (UNITS[unit or "s"] // MICROSECOND)
    if microseconds > LONGEST_DURATION // MICROSECOND:
        raise _too_long(text)
    if microseconds.denominator != 1:
        raise _too_fine(text)
    return int(microseconds) * MICROSECOND


def is_written_as_length(text: str) -> bool:
    """Return whether the string has the syntax of a duration. It may still be too long or too precise."""
    return LENGTH.fullmatch(_said(text)) is not None


def _said(text: str) -> str:
    return SPELLED_OUT_UNIT.sub(lambda unit: SPELLED_OUT.get(unit[1], unit[1]), text.strip().lower())


def _too_long(text: str) -> InvalidOption:
    return InvalidOption(
        f"{quoted(text)} is too long; a length of time is {LONGEST_DURATION.days} days at most"
    )


def _too_fine(text: str) -> InvalidOption:
    return InvalidOption(f"{quoted(text)} is not a whole number of microseconds, which is the smallest unit")


def in_words(length: timedelta) -> str:
    """Format a duration without rounding, largest unit first: `1 h 30 min`, `1.5 s`, `250 ms`."""
    if timedelta(0) < length < UNITS["s"]:
        return f"{length / UNITS['ms']:g} ms"
    parts, left = [], length
    for name, unit in LARGEST_FIRST:
        count, left = divmod(left, unit)
        if count:
            parts.append(f"{count} {name}")
    if left or not parts:
        parts.append(f"{left.total_seconds():.6f}".rstrip("0").rstrip(".") + " s")
    return " ".join(parts)
