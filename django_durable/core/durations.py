"""Parses and formats durations such as `90s`, `1h30m` and "2 hours"."""

import re
from collections.abc import Sequence
from datetime import timedelta
from fractions import Fraction
from typing import Any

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
WITH_UNITS = re.compile(rf"(?:{NUMBER}\s*(?:{'|'.join(UNITS)})\s*)+", re.ASCII)
BARE_NUMBER = re.compile(NUMBER, re.ASCII)
SEPARATOR = re.compile(r"(?<=[a-z])(,? and |,)(?= ?\d)")
# Django and Python print durations in these two formats.
CLOCK = re.compile(r"(?:(\d+) (?:days?,? )?)?(\d+):(\d\d):(\d\d(?:\.\d+)?)", re.ASCII)
ISO = re.compile(r"P(?=T?\d)(?:([\d.]+)D)?(?:T(?:([\d.]+)H)?(?:([\d.]+)M)?(?:([\d.]+)S)?)?", re.ASCII)
MAX_DIGITS = 20  # on each side of the decimal point; no valid duration needs that many


def ambiguous(given: object, readings: Sequence[str]) -> InvalidOption:
    """Return the error for input that could mean several things. Each reading says how to write one."""
    return InvalidOption(f"{quoted(given)} is ambiguous; write {' or '.join(readings)}")


def read(text: str) -> timedelta:
    """Parse a duration to the microsecond, or raise InvalidOption. A bare number means seconds."""
    text = text.strip()
    if parts := CLOCK.fullmatch(text) or ISO.fullmatch(text):
        text = "{}d {}h {}min {}s".format(*parts.groups("0"))
    if has_units(text) or BARE_NUMBER.fullmatch(text):
        _refuse_months(text, "M")
        return _add_parts(text)
    if clock := re.fullmatch(r"(\d\d?):(\d\d)", text):
        raise ambiguous(text, [clock.expand(r"\1h\2m"), clock.expand(r"\1m\2s")])
    raise InvalidOption(f"{quoted(text)} is not a duration; use a value such as 30s, 1m, 1h30m or 1d")


def read_age(text: str) -> timedelta:
    """Parse a duration after which something is deleted. `3` could mean days there, and `6m` months."""
    age, text = read(text), text.strip()
    if BARE_NUMBER.fullmatch(text):
        raise ambiguous(text, [f"{text}d for days", f"{text}s for seconds"])
    if has_units(text):
        _refuse_months(text, "m")
    return age


def has_units(text: str) -> bool:
    """Return whether the text has the syntax of a duration such as `1h30m`."""
    return WITH_UNITS.fullmatch(_normalize(text)) is not None


def _refuse_months(text: str, unit: str) -> None:
    """Raise InvalidOption if the text has this unit, unless hours or seconds show that it means minutes."""
    found = re.search(rf"([\d.]+)\s*{unit}(?![a-zA-Z])", text)
    if found and not {"h", "s"} & {each for _, _, each in PART.findall(_normalize(text))}:
        count = float(found[1])
        raise ambiguous(text, [f"{count:g}min for minutes", f"{count * 30:g}d for months"])


def _add_parts(text: str) -> timedelta:
    too_long = InvalidOption(f"{quoted(text)} is too long; the maximum is {LONGEST_DURATION.days} days")
    too_precise = InvalidOption(f"{quoted(text)} is too precise; the smallest unit is microseconds")
    microseconds = Fraction(0)
    for whole, fraction, unit in PART.findall(_normalize(text)):
        whole, fraction = whole.lstrip("0"), fraction.rstrip("0")
        if max(len(whole), len(fraction)) > MAX_DIGITS:
            raise too_long if len(whole) > MAX_DIGITS else too_precise
        microseconds += Fraction(f"0{whole}.{fraction}0") * (UNITS[unit or "s"] // MICROSECOND)
    if microseconds > LONGEST_DURATION // MICROSECOND:
        raise too_long
    if microseconds.denominator != 1:
        raise too_precise
    return int(microseconds) * MICROSECOND


def _normalize(text: str) -> str:
    text = SEPARATOR.sub(" ", text.strip().lower())
    return SPELLED_OUT_UNIT.sub(lambda unit: SPELLED_OUT.get(unit[1], unit[1]), text)


def in_words(duration: timedelta) -> str:
    """Format a duration without rounding, largest unit first: `1 h 30 min`, `1.5 s`, `250 ms`."""
    if timedelta(0) < duration < UNITS["s"]:
        return f"{duration / UNITS['ms']:g} ms"
    parts, left = [], duration
    for name, unit in LARGEST_FIRST:
        count, left = divmod(left, unit)
        if count:
            parts.append(f"{count} {name}")
    if left or not parts:
        parts.append(f"{left.total_seconds():.6f}".rstrip("0").rstrip(".") + " s")
    return " ".join(parts)


def in_whole_units(duration: timedelta, most: int | None = None) -> str:
    """Format a duration, rounded down to whole seconds, or to its `most` largest units if that is given.

    For example, 3 h 5 min 20.5 s in two units is `3 h 5 min`. A negative duration is `0 s`.
    """
    duration = max(duration, timedelta(0))
    units = [unit for _name, unit in LARGEST_FIRST if unit <= duration]
    units.append(UNITS["s"])
    smallest = min(units[:most])
    return in_words(duration - duration % smallest)


def in_brief(duration: timedelta) -> str:
    """Format a duration in its two largest units.

    A duration under a minute is shown in milliseconds or fractional seconds, and a negative one as zero.
    """
    seconds = max(duration.total_seconds(), 0.0)
    if round(seconds * 1000) < 1000:
        return f"{seconds * 1000:.0f} ms"
    if round(seconds, 1) < 60:
        return f"{seconds:.1f} s"
    return in_whole_units(max(duration, UNITS["min"]), most=2)


def in_seconds(value: object) -> Any:
    """Convert a timedelta to seconds. Return any other value unchanged."""
    return value.total_seconds() if isinstance(value, timedelta) else value
