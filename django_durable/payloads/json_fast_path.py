"""Writes plain values straight to JSON text that PostgreSQL can store, and reads them back exactly.

Values that pass `is_plain` go directly to json's C encoder. Other values, and those that the encoder refuses,
are first converted by `to_tree`.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from typing import Any

from django_durable.exceptions import NotSerializable, PayloadUnreadable
from django_durable.payloads.json_values import (
    CONTAINER,
    MARK,
    MAX_DEPTH,
    MAX_VALUES,
    ROOT,
    SCALARS,
    SURROGATE_PAIR,
    TOO_MANY,
    from_object,
    tagged_leaf,
    to_tree,
)
from django_durable.payloads.supported_types import LEAVES

TEXT = frozenset({str})
SINGLE = SCALARS | {codec.type for codec in LEAVES}
SURROGATE = re.compile("[\ud800-\udfff]")
WRITTEN, ESCAPED = f'"{MARK}"', f"\\u{ord(MARK):04x}"  # another program may write the mark escaped

# No circular reference reaches the encoder, because `is_plain` and `to_tree` limit the depth.
ENCODER = json.JSONEncoder(
    ensure_ascii=False, check_circular=False, allow_nan=False, separators=(",", ":"), default=tagged_leaf
)
DECODER = json.JSONDecoder(object_hook=from_object)
PLAIN_DECODER = json.JSONDecoder()


def to_json(value: Any) -> str:
    """Serialize a value as JSON text; raise NotSerializable with an empty `where` on failure."""
    if value is None:  # the most frequent result
        return "null"
    if type(value) is int and value.bit_length() < 64:  # primary keys and counts are frequent too
        return str(value)
    text = _encode_plain(value) if is_plain(value) else None
    return text if text is not None else storable(_encode_tree(value))


def flat_call_to_json(args: tuple[Any, ...], kwargs: dict[str, Any]) -> str | None:
    """Serialize the arguments of a call if none is a container, as is usual; otherwise return None."""
    if kwargs and (MARK in kwargs or not TEXT.issuperset(map(type, kwargs))):
        return None
    is_flat = SINGLE.issuperset(map(type, (*args, *kwargs.values())))
    return _encode_plain({"args": args, "kwargs": kwargs}) if is_flat else None


def from_json(text: str) -> Any:
    """Deserialize JSON text; raise PayloadUnreadable on failure."""
    if text == "null":
        return None
    try:
        return (PLAIN_DECODER if is_plain_text(text) else DECODER).decode(text)
    except PayloadUnreadable:
        raise
    except RecursionError as error:
        raise PayloadUnreadable("its JSON is nested too deeply") from error
    except ValueError as error:
        raise PayloadUnreadable(f"its text is not JSON: {error}") from error


def is_plain_text(text: str) -> bool:
    """Return whether the JSON text is certain to contain no tagged values."""
    return WRITTEN not in text and ESCAPED not in text


def storable(text: str) -> str:
    """Escape the lone surrogates in JSON text, so that it can be encoded as UTF-8."""
    return text if text.isascii() else SURROGATE.sub(lambda found: f"\\u{ord(found[0]):04x}", text)


def _encode_plain(value: Any) -> str | None:
    try:
        text = ENCODER.encode(value)
    except (RuntimeError, TypeError, ValueError):  # such as NaN, too many digits or an unsupported zone
        return None
    if text.isascii():
        return text
    try:
        text.encode("utf-8")  # far quicker than a search
    except UnicodeEncodeError:
        return None if SURROGATE_PAIR.search(text) else storable(text)
    return text


def _encode_tree(value: Any) -> str:
    tree = to_tree(value)
    try:
        return ENCODER.encode(tree)
    except RecursionError:
        raise NotSerializable(
            "", ROOT, type(value).__name__, "it is nested too deeply for the stack left"
        ) from None


def is_plain(value: Any) -> bool:
    """Return whether the encoder can take the value unconverted; checks exact types, level by level."""
    if type(value) in SINGLE:
        return True
    level, seen = [value], 0
    for _ in range(MAX_DEPTH):
        below: list[Any] = []
        for container in level:
            members: Iterable[Any]
            if type(container) is list:
                members = container
            elif type(container) is dict and MARK not in container and TEXT.issuperset(map(type, container)):
                members = container.values()
            else:
                return False
            seen += len(container) + CONTAINER
            if seen > MAX_VALUES:
                raise NotSerializable("", ROOT, type(value).__name__, TOO_MANY)
            if not SINGLE.issuperset(map(type, members)):
                below += [member for member in members if type(member) not in SINGLE]
        if not below:
            return True
        level = below
    return False
