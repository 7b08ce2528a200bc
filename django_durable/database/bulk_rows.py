"""Sends many rows in one statement: as array literals, in batches that PostgreSQL accepts.

The driver would inspect the type of each element, which takes most of a batch's time; here it is known.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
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
    return "{" + ",".join([_NULL if value is None else str(value) for value in values]) + "}"


_NULL = "NULL"
ROWS_A_STATEMENT = 1000
# a character may take four bytes in the statement, and PostgreSQL disconnects above 1 GiB
CHARACTERS_A_STATEMENT = 4 * 1024 * 1024


def batch_slices(sizes: Sequence[int]) -> Iterator[slice]:
    """Split rows of so many characters into batches, in order. A batch's last row may exceed the limit."""
    start = characters = 0
    for end, size in enumerate(sizes, 1):
        characters += size
        if end - start == ROWS_A_STATEMENT or characters >= CHARACTERS_A_STATEMENT or end == len(sizes):
            yield slice(start, end)
            start, characters = end, 0
