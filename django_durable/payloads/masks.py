"""Finds the masked parts of a stored error in the values that a run passes on.

An error's data has the mask `MASKED`, which survives concatenation, JSON and the quoting and parsing of URLs.
Its message has plain asterisks, and is meant to be passed on.
"""

import gc
import marshal
from collections.abc import Iterator
from contextlib import suppress
from contextvars import ContextVar
from types import CoroutineType, FunctionType, GeneratorType, ModuleType
from typing import Any

from django.db.models import Model

from django_durable.payloads.classes import is_dataclass
from django_durable.payloads.credentials import HIDDEN, MASKED, to_text
from django_durable.payloads.error_classes import NotStored
from django_durable.payloads.pydantic_models import is_model

SIGN = MASKED.removeprefix(HIDDEN)  # Quoting changes the asterisks.
DICTS: tuple[Any, ...] = (dict, frozendict)
CONTAINERS = (*DICTS, list, tuple, set, frozenset)
NOT_DATA = (BaseException, Model, type, ModuleType, FunctionType, GeneratorType, CoroutineType)
OBJECT_DEPTH = 3  # This reaches the headers of a request, but not everything that a client refers to.


class MaskedErrors(set[str]):
    """The messages of the masked errors that one execution has restored. Without any, nothing is searched."""

    def add_error(self, error: BaseException) -> None:
        for show in (repr, str):
            with suppress(Exception):  # No code can pass on a message that its class fails to build.
                self.add(show(error))

    def find_in(self, value: Any) -> bool:
        """Return whether the value holds a mask, other than in an error, a response or a message."""
        return any(map(self._is_masked, _iter_texts(value)))

    def _is_masked(self, text: str) -> bool:
        if SIGN in text:  # A class may build its message from its data.
            return not any(_quotes(text, message) for message in self.copy())
        if HIDDEN in text and "/" in text and " " not in text:  # A URL may have been cut out of a message.
            return any(f" {text}" in message.replace("'", " ") for message in self.copy())
        return False


masked_errors: ContextVar[MaskedErrors | None] = ContextVar("durable_masked_errors", default=None)


def _quotes(text: str, message: str) -> bool:
    """Return whether the text contains an error's message, at least up to its first mask."""
    opening = message.partition(HIDDEN)[0]
    if " " in opening:
        return opening in text
    is_more_than_mask = " " in message or (bool(opening) and SIGN in message)
    return is_more_than_mask and message.replace(SIGN, "") in text.replace(SIGN, "")


def _iter_texts(value: Any) -> Iterator[str]:
    """Yield the strings and bytes in a value, without calling any of its code."""
    seen, todo = set(), [(value, 0)]
    for each, depth in todo:
        kind = type(each)
        if text := MASKED if kind is NotStored else to_text(each):
            yield text
        elif id(each) not in seen and depth <= OBJECT_DEPTH and _may_hold_mask(each):
            seen.add(id(each))
            is_object = not (issubclass(kind, CONTAINERS) or is_dataclass(kind) or is_model(kind))
            keys = [key for base in DICTS if issubclass(kind, base) for key in base.keys(each)]
            members = [*gc.get_referents(each), *keys]
            todo += [(member, depth + is_object) for member in members]


def _may_hold_mask(value: Any) -> bool:
    kind = type(value)
    if kind is dict or kind is list:
        with suppress(ValueError):  # This is much faster than searching plain data.
            data = marshal.dumps(value)
            return SIGN.encode() in data or HIDDEN.encode() in data
    is_ours = kind.__module__.startswith("django_durable.")
    return not (is_ours or issubclass(kind, NOT_DATA) or hasattr(kind, "raise_for_status"))
