"""Shows payloads as text of limited length and checks edited ones, without decoding them into objects."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any, NamedTuple

from django.core.exceptions import ValidationError
from django.db.models import F
from django.db.models.functions import Left, Length
from django.utils.translation import gettext as _

from django_durable.exceptions.messages import excerpt, legible, quoted
from django_durable.payloads.errors import Failure, summary
from django_durable.payloads.redaction import redacted, redacted_failure, redacts
from django_durable.payloads.supported_types import PLAIN_TAGS
from django_durable.payloads.values import DATA, MARK

PAYLOAD_CHARACTERS = 20_000  # characters of a payload shown on a page
LONGEST_INDENTED = 60_000
LONGEST_RECORD = 1_000_000  # characters read from a recorded error
LONGEST_TRACEBACK = 70_000
INDENTED = json.JSONEncoder(indent=2, ensure_ascii=False)
HIDDEN = "Hidden: your account may not see payloads."
TOO_LONG = "Hidden: {} characters are too many to be redacted on this page."
UNREADABLE = object()


class Payload(NamedTuple):
    """The beginning of a stored payload, and its total length in characters."""

    beginning: str
    size: int

    @classmethod
    def columns(cls, name: str, longest: int = PAYLOAD_CHARACTERS) -> dict[str, Any]:
        """Return annotations that select the column's length and its first `longest` characters."""
        return {f"{name}_beginning": Left(F(name), longest), f"{name}_size": Length(F(name))}

    @classmethod
    def of(cls, row: object, name: str) -> Payload | None:
        beginning = getattr(row, f"{name}_beginning")
        return None if beginning is None else cls(beginning, getattr(row, f"{name}_size"))

    @property
    def is_whole(self) -> bool:
        return self.size == len(self.beginning)

    def text(self, workflow: str, what: str, step: str | None = None) -> str:
        """Return the redacted text, indented if it is complete JSON and otherwise as stored."""
        if not self.is_whole:
            return self._beginning()
        value = _parsed(self.beginning)
        if not redacts():
            return legible(_indented(value) or self.beginning)
        shown = redacted(self.beginning if value is UNREADABLE else value, workflow, what, step)
        return legible(excerpt(_indented(shown) or f"{shown}", PAYLOAD_CHARACTERS))

    def _beginning(self) -> str:
        if redacts():
            return TOO_LONG.format(self.size)
        shown = self.beginning[:PAYLOAD_CHARACTERS]
        return f"{legible(shown)}\n… {self.size - len(shown)} more characters"

    def failure(self, workflow: str, step: str | None = None) -> Failure:
        """Parse the payload as a recorded error. If it was truncated, use its beginning as the message."""
        if not self.is_whole:
            return Failure("", self._beginning(), "")
        kind, message, traceback = redacted_failure(summary(self.beginning), workflow, step)
        return Failure(
            legible(kind),
            legible(excerpt(message, PAYLOAD_CHARACTERS)),
            legible(excerpt(traceback, LONGEST_TRACEBACK)),
        )


def check_edited(edited: Any, stored: Any) -> None:
    """Raise ValidationError if the edited JSON introduces a type that the stored JSON does not contain.

    Permission to edit arguments must not let a user load arbitrary classes or rows, or mark a string as safe
    HTML.
    """
    known = {*_special_types(stored)}
    for kind in _special_types(edited):
        if kind not in known:
            message = _(
                "The form cannot add %(type)s. Use plain values, or the types that are already there."
            )
            raise ValidationError(message, params={"type": kind[0]})


def _special_types(value: Any) -> Iterator[tuple[str, str]]:
    """Yield each tag that is not a plain type, with the part of its data that a form may not change."""
    waiting = [value]
    while waiting:
        each = waiting.pop()
        if isinstance(each, list):
            waiting += each
        elif isinstance(each, dict):
            waiting += each.values()
            if MARK in each and f"{each[MARK]}" not in PLAIN_TAGS:
                yield quoted(each[MARK]), json.dumps(_fixed_part(each[MARK], each.get(DATA)))


def _fixed_part(tag: Any, data: Any) -> Any:
    match tag, data:
        case "enum" | "dataclass" | "namedtuple", [path, _]:
            return path
        case "model" | "model.lazy", [label, _, using]:
            return label, using
        case "error" | "text.safe", _:
            return data
    return None


def _parsed(text: str) -> Any:
    try:
        return json.loads(text)
    except (ValueError, RecursionError):
        return UNREADABLE


def _indented(value: Any) -> str | None:
    """Return the value as indented JSON.

    Return None if the value is not JSON, or if the result is too long, as it can be with deep nesting.
    """
    if value is UNREADABLE:
        return None
    parts: list[str] = []
    remaining = LONGEST_INDENTED
    try:
        for part in INDENTED.iterencode(value):
            parts.append(part)
            remaining -= len(part)
            if remaining < 0:
                return None
    except (TypeError, ValueError, RecursionError):
        return None
    return "".join(parts)
