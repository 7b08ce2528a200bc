"""Reads cron expressions as people write them, and rewrites them in the syntax that cronsim accepts."""

import re
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple

from cronsim import CronSim, CronSimError

from django_durable.core.validators import invalid
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted

SOME_DAY = datetime(2001, 1, 1)
NICKNAMES = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}
MONTHS = "january february march april may june july august september october november december"
WEEKDAYS = "sunday monday tuesday wednesday thursday friday saturday"
RANGE = re.compile(r"(\w+)-(\w+)(?:/([1-9]\d?))?", re.ASCII)
CELERY_FIELDS = {"minute": 60, "hour": 24, "day_of_month": 31, "month_of_year": 12, "day_of_week": 7}


class Field(NamedTuple):
    """The values of one field of an expression, and their names if they have any."""

    values: range
    names: str = ""

    @property
    def labels(self) -> list[str]:
        return [name[:3] for name in self.names.split()] or [str(value) for value in self.values]

    def rewrite(self, term: str) -> str:
        """Shorten the names in one term of the field, and list the values of a range that wraps around."""
        step = term.partition("/")[2]
        if step.isdecimal() and int(step) > len(self.values):  # `*/90` in minutes would mean hourly.
            raise CronSimError(f"a step of {step} is longer than the field, which has {len(self.values)}")
        term = re.sub(r"[a-zA-Z]{4,}", lambda word: self._shorten(word[0]), term)
        if found := RANGE.fullmatch(term):
            start, end = self._find(found[1]), self._find(found[2])
            if start is not None and end is not None and end < start:
                return ",".join((self.labels[start:] + self.labels[: end + 1])[:: int(step or 1)])
        return term

    def _shorten(self, word: str) -> str:
        return word[:3] if any(name.startswith(word.lower()) for name in self.names.split()) else word

    def _find(self, word: str) -> int | None:
        """Return the position of a number or a name among the values. Sunday as 7 comes after them."""
        if word.isdecimal():
            is_valid = int(word) in self.values or (self.names == WEEKDAYS and int(word) == 7)
            return int(word) - self.values.start if is_valid else None
        return self.labels.index(word.lower()) if word.lower() in self.labels else None


WEEKDAY = Field(range(7), WEEKDAYS)
SIXTY = Field(range(60))
FIELDS = (SIXTY, SIXTY, Field(range(24)), Field(range(1, 32)), Field(range(1, 13), MONTHS), WEEKDAY)


def read_cron(expression: object) -> str:
    """Return the text to store for a cron expression. Raise InvalidOption if it is invalid or ambiguous."""
    if not isinstance(expression, str):
        raise invalid("cron", "a string such as '0 9 * * mon-fri'", expression)
    fields = expression.split()
    if len(fields) == 6 and "?" in (fields[2], fields[4]):
        raise InvalidOption(
            f"the cron expression {quoted(expression)} ends with a year, as in AWS EventBridge. Drop the "
            "last field."
        )
    other = _move_seconds_first(fields)
    try:
        parsed = parse(expression)
    except InvalidOption as error:
        if other is None:
            raise
        raise InvalidOption(f"{error}. The seconds come first, so you may mean {other!r}") from None
    if other is not None and _seems_to_end_with_seconds(fields):
        weekdays = [label for day, label in enumerate(WEEKDAY.labels) if day in _list_weekdays(parsed)]
        raise InvalidOption(
            f"the cron expression {quoted(expression)} is ambiguous. The seconds come first here, and last "
            f"in croniter and Procrastinate. Write {other!r} ({describe(parse(other))}) or "
            f"{' '.join([*fields[:5], ','.join(weekdays)])!r} ({describe(parsed)})"
        )
    rewritten = _rewrite(fields)
    return expression if rewritten == fields else " ".join(rewritten)


def _move_seconds_first(fields: list[str]) -> str | None:
    """Return what six fields mean if the last is the seconds, or None if they can't mean that."""
    if len(fields) == 6:
        text = " ".join(fields[:5] if fields[5] == "0" else [fields[5], *fields[:5]])
        with suppress(InvalidOption):
            if parse(text):
                return text
    return None


def _seems_to_end_with_seconds(fields: list[str]) -> bool:
    """Return whether the last of six fields is as likely to be the seconds as the day of the week."""
    second, minute, hour, day, month, last = fields
    if not last.isdecimal():
        return last.startswith(("*/", "0/"))
    is_weekly = second.isdecimal() and not hour.startswith("*") and day == month == "*"
    if int(last) == 0:  # This is the usual second. `0 0 1 * * 0` would be the start of each month.
        return not (is_weekly and second == minute == "0" and hour != "1")
    return not is_weekly


def parse(expression: str) -> CronSim:
    """Parse an expression, in which any seconds come first. Raise InvalidOption if it is invalid."""
    try:
        text = NICKNAMES.get(expression.strip().lower()) or " ".join(_rewrite(expression.split()))
        next(CronSim(text, SOME_DAY))
        return CronSim(text, SOME_DAY)
    except (CronSimError, ValueError) as error:  # int() rejects a number with thousands of digits.
        raise InvalidOption(f"the cron expression {quoted(expression)} cannot be read: {error}") from None
    except StopIteration:
        raise never_matches(expression) from None


def _rewrite(fields: list[str]) -> list[str]:
    if fields and fields[0].upper().startswith(("CRON_TZ=", "TZ=")):
        raise CronSimError(f"remove the prefix, and pass timezone={quoted(fields[0].partition('=')[2])}")
    if len(fields) not in (5, 6):
        return fields
    *clock, day, month, weekday = fields
    if day == "?" and re.search(r"(?<![#\d])\d", weekday):
        raise CronSimError("1 is Sunday in Quartz and Monday in cron, so write the day's name, such as mon")
    fields = [*clock, "*" if day == "?" else day, month, "*" if weekday == "?" else weekday]
    return [
        ",".join(map(field.rewrite, text.split(",")))
        for field, text in zip(FIELDS[-len(fields) :], fields, strict=True)
    ]


def _list_weekdays(parsed: CronSim) -> set[int]:
    return {day % 7 for day in parsed.weekdays if isinstance(day, int)}


def describe(parsed: CronSim) -> str:
    """Describe a parsed expression in English."""
    *clock, day, month, weekday = parsed.parts
    covers_all_days = parsed.days >= set(range(1, 32)) or len(_list_weekdays(parsed)) == 7
    if covers_all_days and not parsed.day_and:  # cronsim would describe only the other field.
        day = weekday = "*"
    return CronSim(" ".join([*clock, day, month, weekday]), SOME_DAY).explain()


def list_celery_fields(crontab: Any) -> list[str]:
    """Return the five fields of a Celery `crontab`, from the values that Celery has parsed."""
    return [
        "*" if len(values := getattr(crontab, name)) == size else ",".join(map(str, sorted(values)))
        for name, size in CELERY_FIELDS.items()
    ]


def never_matches(expression: str) -> InvalidOption:
    return InvalidOption(f"the cron expression {quoted(expression)} never matches")
