"""Shows arguments, results and errors as text of limited length, without decoding them into objects."""

from __future__ import annotations

import json
from typing import Any, NamedTuple

from django.db.models import F
from django.db.models.functions import Left, Length

from django_durable.payloads import recorded_exceptions
from django_durable.payloads.recorded_exceptions import Failure
from django_durable.payloads.redaction import redacted, redacted_failure, redacts
from django_durable.text import excerpt, legible

PAYLOAD_CHARACTERS = 20_000  # characters of a payload on a page
LONGEST_INDENTED = 60_000
LONGEST_RECORD = 1_000_000  # characters of an error's record that are read
LONGEST_TRACEBACK = 70_000
INDENTED = json.JSONEncoder(indent=2, ensure_ascii=False)
HIDDEN = "Hidden: your account may not see payloads."
TOO_LONG = "Hidden: {} characters are too many to be redacted on this page."
UNREADABLE = object()


class Payload(NamedTuple):
    """The beginning of a stored text, and how many characters all of it has."""

    beginning: str
    size: int

    @classmethod
    def columns(cls, name: str, longest: int = PAYLOAD_CHARACTERS) -> dict[str, Any]:
        """Annotations that read no more of the column than is shown."""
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
        """Parse the text as a recorded error; if it was truncated, use its beginning as the message."""
        if not self.is_whole:
            return Failure("", self._beginning(), "")
        kind, message, traceback = redacted_failure(
            recorded_exceptions.summary(self.beginning), workflow, step
        )
        return Failure(
            legible(kind),
            legible(excerpt(message, PAYLOAD_CHARACTERS)),
            legible(excerpt(traceback, LONGEST_TRACEBACK)),
        )


def _parsed(text: str) -> Any:
    try:
        return json.loads(text)
    except (ValueError, RecursionError):
        return UNREADABLE


def _indented(value: Any) -> str | None:
    """Return indented JSON; None if the value is not JSON or gets too long, as with deep nesting."""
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
