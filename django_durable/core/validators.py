"""Validates the values that users pass: integers, durations, datetimes, identifiers and key templates.

Each function takes the name of the value for its error message. Identifiers are not normalised, so names that
differ only in case or in Unicode form are distinct.
"""

import math
import unicodedata
from collections.abc import Callable, Collection, Container, Iterable
from datetime import datetime, timedelta
from enum import Enum
from string import Formatter
from typing import Any, Literal, TypeGuard, overload

from django_durable.core.durations import LONGEST_DURATION, ambiguous, in_seconds, read, read_age
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import quoted

LARGEST_INTEGER = 2**31 - 1  # the largest value of an integer column
# A B-tree entry is limited to 2,704 bytes. An index on three columns of this size stays well below that.
MAX_BYTES = 255
# The words with which people write a boolean, as in an environment variable.
FLAGS = dict.fromkeys(("true", "yes", "on", "1"), True) | dict.fromkeys(("false", "no", "off", "0"), False)
PRIORITIES = range(-100, 101)
INVISIBLE = {"Cc", "Cf", "Zs", "Zl", "Zp"}
# Characters that are invisible although Unicode classes them as letters, symbols or marks: Hangul fillers,
# the empty Braille cell, Khmer inherent vowels, the grapheme joiner and variation selectors.
BLANK = frozenset("\u115f\u1160\u2800\u3164\uffa0\u17b4\u17b5\u034f\u180b\u180c\u180d\u180f").union(
    map(chr, (*range(0xFE00, 0xFE10), *range(0xE0100, 0xE01F0)))
)
FORBIDDEN = {
    "Cc": "a control character",
    "Cs": "an unpaired surrogate",
    "Zl": "a line separator",
    "Zp": "a paragraph separator",
}


def invalid(name: str, expected: str, value: object) -> InvalidOption:
    """Return an InvalidOption error with the message "<name> must be <expected>, got <value>"."""
    return InvalidOption(f"{name} must be {expected}, got {quoted(value)}")


def is_number(value: object) -> TypeGuard[float]:
    """Return whether the value is an int or a finite float. A bool is not a number."""
    if isinstance(value, float):
        return math.isfinite(value)
    return isinstance(value, int) and type(value) is not bool


def check_integer(name: str, value: object, minimum: int = 1, maximum: int = LARGEST_INTEGER) -> int:
    if type(value) is not int or not minimum <= value <= maximum:
        raise invalid(name, f"an integer from {minimum} to {maximum}", value)
    return value


def check_boolean(name: str, value: object) -> bool:
    if not isinstance(value, bool):
        raise invalid(name, "True or False", value)
    return value


def read_if_text(name: str, value: object, reader: Callable[[str], timedelta] = read) -> object:
    """Convert a text such as "5m" to a timedelta, or raise InvalidOption. Return other values unchanged."""
    try:
        return reader(value) if isinstance(value, str) else value
    except InvalidOption as error:
        raise InvalidOption(f"{name}: {error}") from None


def check_duration(
    name: str, value: object, *, positive: bool = False, maximum: timedelta = LONGEST_DURATION
) -> timedelta:
    """Validate a duration (a timedelta, seconds or a text) and return a timedelta, or raise InvalidOption."""
    value = read_if_text(name, value)
    seconds = in_seconds(value)
    if not is_number(seconds):
        raise invalid(name, "a timedelta or a finite number of seconds", value)
    if 0 <= seconds <= maximum.total_seconds():
        duration = value if isinstance(value, timedelta) else timedelta(seconds=seconds)
        if positive and not duration:
            raise InvalidOption(f"{name} must be longer than zero")
        if duration <= maximum:
            return duration
    raise invalid(name, f"between 0 and {maximum.days} days", value)


def check_age(name: str, value: object) -> timedelta:
    """Validate a duration after which runs are deleted. A number is refused, because it may count days."""
    if is_number(value):
        raise InvalidOption(
            f"{name}: {ambiguous(value, [f'timedelta({unit}={value})' for unit in ('days', 'seconds')])}"
        )
    if not isinstance(value, timedelta | str):
        raise invalid(name, 'a timedelta or a text such as "30d"', value)
    return check_duration(name, read_if_text(name, value, read_age))


def check_delay(name: str, value: object, *, maximum: timedelta = LONGEST_DURATION) -> float:
    """Validate the time until a moment, and return it in seconds. It is zero if the moment has passed."""
    seconds = in_seconds(value)
    has_passed = is_number(seconds) and seconds < 0
    return 0.0 if has_passed else check_duration(name, value, maximum=maximum).total_seconds()


def check_optional_duration(name: str, value: object, *, positive: bool = False) -> timedelta | None:
    return None if value is None else check_duration(name, value, positive=positive)


def check_aware_datetime(name: str, value: object) -> datetime:
    if not isinstance(value, datetime) or value.utcoffset() is None:
        raise invalid(name, "an aware datetime", value)
    return value


def check_priority(value: object) -> int:
    """Return the priority if it is valid, or raise InvalidIdentifier. Higher priorities start first."""
    if type(value) is not int or value not in PRIORITIES:
        expected = f"an integer from {PRIORITIES[0]} to {PRIORITIES[-1]}"
        raise InvalidIdentifier("priority", f"must be {expected}, got {quoted(value)}")
    return value


@overload
def check_identifier(
    kind: str, value: object, *, max_bytes: int = ..., optional: Literal[False] = ...
) -> str: ...
@overload
def check_identifier(kind: str, value: object, *, max_bytes: int = ..., optional: bool) -> str | None: ...
def check_identifier(
    kind: str, value: object, *, max_bytes: int = MAX_BYTES, optional: bool = False
) -> str | None:
    """Validate an id or name and return it, or raise InvalidIdentifier with the reason and a remedy.

    `kind` describes the value in the error message, for example "run id".
    """
    if value is None and optional:
        return None
    if type(value) is not str:
        raise InvalidIdentifier(kind, _explain_wrong_type(value))
    if 0 < len(value) <= max_bytes and value.isascii() and value.isprintable() and value == value.strip():
        return value
    size = len(value) if value.isascii() else len(value.encode(errors="surrogatepass"))  # It may be huge.
    if size <= max_bytes and (problem := _find_bad_character(value)):
        raise InvalidIdentifier(
            kind, f"{problem}: {value[:40]!a}{'…' * (len(value) > 40)}" if value else problem
        )
    if size > max_bytes:
        raise InvalidIdentifier(
            kind, f"is {size} bytes long in UTF-8, but the limit is {max_bytes}. Shorten it, or use its hash"
        )
    return value


def read_queue_names(given: str | Iterable[str], known: Container[str]) -> list[str]:
    """Return the names in texts such as "mail, billing". The name of a `known` queue may contain a comma."""
    names = []
    for text in [given] if isinstance(given, str) else given:
        is_list = "," in text and text not in known
        parts = [part.strip() for part in text.split(",") if part.strip()] if is_list else [text]
        names += [check_identifier("queue name", part) for part in parts or [""]]
    return list(dict.fromkeys(names))


def _explain_wrong_type(value: object) -> str:
    if value is None:
        return "must be a string, got None"
    remedy = ".value" if isinstance(value, Enum) else "str(value)"
    expected = "a plain string" if isinstance(value, str) else "a string"
    return f"must be {expected}, got a value of type {type(value).__name__}; pass {remedy}"


def _find_bad_character(value: str) -> str | None:
    if not value:
        return "must not be empty"
    if all(unicodedata.category(character) in INVISIBLE or character in BLANK for character in value):
        return "must contain a visible character"
    if not value.isprintable():
        for index, character in enumerate(value):
            if name := FORBIDDEN.get(unicodedata.category(character)):
                return f"contains {name} at position {index}"
    if value[0].isspace() or value[-1].isspace():
        return "must not begin or end with whitespace, which forms and shells remove"
    return None


def is_template(key: str | None) -> bool:
    """Return whether an option's value has placeholders, as in "user:{user_id}", or escaped braces."""
    return key is not None and ("{" in key or "}" in key)


def _parse_placeholders(key: str) -> list[str]:
    fields = [field for _, field, _, _ in Formatter().parse(key) if field is not None]
    return [field.partition(".")[0].partition("[")[0] for field in fields]


def list_placeholders(key: str) -> list[str]:
    """Return the argument names in a key template such as "user:{user_id}"; none if it is malformed."""
    try:
        return _parse_placeholders(key)
    except ValueError:
        return []


def check_template(option: str, key: str, parameters: Collection[str], owner: str) -> None:
    """Raise InvalidOption if a template such as "user:{user_id}" is malformed or uses an unknown name."""
    try:
        arguments = _parse_placeholders(key)
    except ValueError as error:
        raise InvalidOption(f"{option} {key!r} of {owner} is not a valid template: {error}") from None
    for argument in arguments:
        if argument not in parameters:
            raise InvalidOption(
                f"{option} {key!r} names {argument!r}, which is not an argument of {owner}; "
                f"its arguments are {', '.join(parameters) or 'none'}"
            )


def check_not_template(option: str, key: str, parameters: Collection[str], owner: str) -> None:
    """Raise InvalidOption if a key that is used as it is names a parameter, as in "user:{user_id}".

    Other braces are allowed, because the key may be built from data that contains them.
    """
    if any(argument in parameters for argument in list_placeholders(key)):
        raise InvalidOption(
            f"{option} {key!r} isn't filled in here, so every run of {owner} would share it. "
            "Build it with an f-string."
        )


def mark_alters_data(owner: type, *names: str) -> None:
    """Set `alters_data` on methods and their async variants, so that Django templates do not call them."""
    for name in names:
        for method in (name, f"a{name}"):
            call: Any = vars(owner).get(method)
            if call is not None:
                call.alters_data = True
