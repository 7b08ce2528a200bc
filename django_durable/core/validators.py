"""Validates ids, keys, names and priorities, and fills in key templates.

Nothing is normalised, so names that differ only in case or in Unicode form are distinct.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Collection, Mapping
from enum import Enum
from string import Formatter
from typing import Any, Literal, overload

from django_durable.exceptions import InvalidIdentifier, InvalidOption

# A B-tree entry is limited to 2,704 bytes. An index on three columns of this size stays well below that.
MAX_BYTES = 255
PRIORITIES = range(-100, 101)
INVISIBLE = {"Cc", "Cf", "Zs", "Zl", "Zp"}
# Characters that are invisible although Unicode classes them as letters, symbols or marks: Hangul fillers,
# the empty Braille cell, Khmer inherent vowels, the grapheme joiner and variation selectors.
BLANK = frozenset("\u115f\u1160\u2800\u3164\uffa0\u17b4\u17b5\u034f\u180b\u180c\u180d\u180f").union(
    map(chr, (*range(0xFE00, 0xFE10), *range(0xE0100, 0xE01F0)))
)
BREAKING = {"Cc": "a control character", "Zl": "a line separator", "Zp": "a paragraph separator"}


@overload
def check_identifier(
    kind: str, value: object, *, max_bytes: int = ..., optional: Literal[False] = ...
) -> str: ...
@overload
def check_identifier(kind: str, value: object, *, max_bytes: int = ..., optional: bool) -> str | None: ...
def check_identifier(
    kind: str, value: object, *, max_bytes: int = MAX_BYTES, optional: bool = False
) -> str | None:
    """Return the value if it is valid; otherwise raise InvalidIdentifier with the reason and a remedy."""
    if value is None and optional:
        return None
    if type(value) is not str:
        raise InvalidIdentifier(kind, _not_a_text(value))
    for fault in (_emptiness, _breaking_character, _outer_space):
        if reason := fault(value):
            raise InvalidIdentifier(kind, reason)
    size = len(value.encode("utf-8"))
    if size > max_bytes:
        raise InvalidIdentifier(
            kind, f"takes {size} bytes in UTF-8, and {max_bytes} is the limit; shorten it or use a hash of it"
        )
    return value


def check_priority(value: object) -> int:
    """Return the priority if it is an int from -100 to 100, or raise InvalidIdentifier.

    Runs with a higher priority start first.
    """
    if type(value) is not int:
        raise InvalidIdentifier("priority", f"must be a whole number; it is of type {type(value).__name__}")
    if value not in PRIORITIES:
        shown = value if abs(value) < 10**20 else "far outside"
        raise InvalidIdentifier(
            "priority", f"must lie between {PRIORITIES[0]} and {PRIORITIES[-1]}; it is {shown}"
        )
    return value


def _not_a_text(value: object) -> str:
    if isinstance(value, str):
        what = ".value" if isinstance(value, Enum) else "str(value)"
        return f"must be a plain text; it is of type {type(value).__name__}, pass {what}"
    if value is None:
        return "must be a text; it is None"
    return f"must be a text; it is of type {type(value).__name__}, pass str(value) if that is the name meant"


def _emptiness(value: str) -> str:
    if not value:
        return "must not be empty"
    if all(unicodedata.category(character) in INVISIBLE or character in BLANK for character in value):
        return f"must hold something visible; it is {_shown(value)}"
    return ""


def _breaking_character(value: str) -> str:
    if value.isprintable():
        return ""
    for index, character in enumerate(value):
        category = unicodedata.category(character)
        if category == "Cs":
            return f"holds half a character at position {index}, which UTF-8 cannot hold: {_shown(value)}"
        if category in BREAKING:
            return f"holds {BREAKING[category]} at position {index}: {_shown(value)}; leave it out"
    return ""


def _outer_space(value: str) -> str:
    if value[0].isspace() or value[-1].isspace():
        return (
            f"must not begin or end with white space, which forms and shells cut off; it is {_shown(value)}"
        )
    return ""


def _shown(value: str) -> str:
    text = ascii(value[:40])
    return text if len(value) <= 40 else f"{text}…"


def is_template(key: str | None) -> bool:
    """Return whether the key contains placeholders or escaped braces."""
    return key is not None and ("{" in key or "}" in key)


def check_template(option: str, key: str, parameters: Collection[str], owner: str) -> None:
    """Raise InvalidOption if the template is malformed or names a parameter that `owner` lacks."""
    try:
        fields = [field for _, field, _, _ in Formatter().parse(key) if field is not None]
    except ValueError as fault:
        raise InvalidOption(f"{option} {key!r} of {owner} is not a valid template: {fault}") from None
    for field in fields:
        argument = field.partition(".")[0].partition("[")[0]
        if argument not in parameters:
            raise InvalidOption(
                f"{option} {key!r} names {argument!r}, which is not an argument of {owner}; "
                f"its arguments are {', '.join(parameters) or 'none'}"
            )


def filled_keys(templates: Mapping[str, str], arguments: Mapping[str, Any]) -> dict[str, str]:
    """Fill the template of each option from the arguments of a call."""
    return {option: template.format_map(arguments) for option, template in templates.items()}
