"""Sends many rows in one statement: as array literals, in batches that PostgreSQL accepts.

The driver would inspect the type of each element, which takes most of a batch's time; here it is known.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar
from uuid import UUID


def text_array(values: Iterable[str | None]) -> str:
    """The literal of a text[]."""
    quoted = [
        _NULL if value is None else '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'
        for value in values
    ]
    return "{" + ",".join(quoted) + "}"


def uuid_array(values: Iterable[UUID]) -> str:
    """The literal of a uuid[]."""
    return "{" + ",".join([value.int.to_bytes(16).hex() for value in values]) + "}"


def plain_array(values: Iterable[object]) -> str:
    """The literal of an array of numbers, which need no quotes."""
    return "{" + ",".join(map(str, values)) + "}"


def nullable_array(values: Iterable[object | None]) -> str:
    """The literal of an array of numbers that may contain NULL."""
    return "{" + ",".join([_NULL if value is None else str(value) for value in values]) + "}"


_NULL = "NULL"
ROWS_A_STATEMENT = 1000
# a character may take four bytes in the statement, and PostgreSQL disconnects above 1 GiB
CHARACTERS_A_STATEMENT = 4 * 1024 * 1024

T = TypeVar("T")


def portions(rows: Iterable[T], size: Callable[[T], int]) -> Iterator[list[T]]:
    """Split rows into batches, in order. A batch's last row may exceed the limit; `size` is characters."""
    portion: list[T] = []
    characters = 0
    for row in rows:
        portion.append(row)
        characters += size(row)
        if len(portion) == ROWS_A_STATEMENT or characters >= CHARACTERS_A_STATEMENT:
            yield portion
            portion, characters = [], 0
    if portion:
        yield portion
