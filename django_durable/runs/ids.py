"""Generates the ids of new runs and of their children.

By default, the id of a top-level run is a UUIDv7, and a child's id is built from its parent's id and the
number of the step that starts it.

When a retry or rewind drops such a step, the children remain, and the repeated call has the same step number.
The new children therefore take the first free ids. The parent's checkpoint lists these ids and commits with
the children, so an existing run that no checkpoint lists never belongs to this call.

Step numbers also restart after continue_as_new(), so the search for free ids starts at the number of the
current round. That skips the ids of earlier rounds without a query, and avoids reusing ids that retention has
freed.
"""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from hashlib import sha256
from heapq import heappushpop
from itertools import count

from django_durable.core.validators import MAX_BYTES
from django_durable.models import WorkflowStatus

NANOSECONDS = 1_000_000  # in a millisecond
STEPS = 1 << 12  # fractions of a millisecond, stored in the 12 bits after the version
IDS_PER_STAMP = 100
VARIANTS = dict(zip("0123456789abcdef", "89ab" * 4, strict=True))  # a hex digit with its first two bits fixed

# The highest timestamp used so far. `heappushpop` keeps the higher of two values in one atomic step. A lock
# is avoided because it would have to survive forks and OS signals.
_highest = [0]


def uuid7() -> str:
    """Return a UUIDv7 greater than all earlier ones of this process, even if the clock is set back."""
    return _generate_batch(1)[0]


def uuid7s(total: int) -> list[str]:
    """Return ascending UUIDv7s. Up to 100 share a timestamp, and are ordered by their 62 random bits."""
    sizes = (min(left, IDS_PER_STAMP) for left in range(total, 0, -IDS_PER_STAMP))
    return [each for size in sizes for each in _generate_batch(size)]


def _generate_batch(size: int) -> list[str]:
    stamp = f"{_next_stamp():015x}"
    start = f"{stamp[:8]}-{stamp[8:12]}-7{stamp[12:]}-"
    randoms = os.urandom(8 * size).hex(" ", 8).split()
    return sorted([f"{start}{VARIANTS[digits[0]]}{digits[1:4]}-{digits[4:]}" for digits in randoms])


def _next_stamp() -> int:
    milliseconds, rest = divmod(time.time_ns(), NANOSECONDS)
    stamp = milliseconds * STEPS + rest * STEPS // NANOSECONDS
    while True:
        # `heappushpop` returns the new timestamp if it isn't higher than the stored one.
        lower = heappushpop(_highest, stamp)
        if lower != stamp:
            break
        stamp = _highest[0] + 1
    return stamp


ChildIndex = int | None  # a child's index within one call, from 1; None for a single child
IDS_PER_QUERY = 1000
TIMES_PER_QUERY = 100


def build_child_id(parent: tuple[str, int], index: ChildIndex = None, *, time: int = 1) -> str:
    """Build a child run's id from `parent`, which is (parent's id, step number), as in "order-3.2-5".

    In that example, 3 is the step number. 2 is `time`, which counts the uses of that step number, as after a
    retry, and is omitted if it is 1. 5 is the optional `index` among the step's children. A parent id that is
    too long is hashed.
    """
    parent_id, number = parent
    tail = f"-{number}" + (f".{time}" if time > 1 else "") + (f"-{index}" if index else "")
    if len(parent_id.encode()) + len(tail) <= MAX_BYTES:
        return f"{parent_id}{tail}"
    return f"{sha256(parent_id.encode()).hexdigest()}{tail}"


def find_free_ids(
    parent: tuple[str, int], indexes: Sequence[ChildIndex], using: str, time: int = 1
) -> list[str]:
    """Return an unused run id for each child that one step of the parent starts, in the order of `indexes`.

    If any of the ids is taken, as after a retry, increase the counter `time`, which is part of each id, until
    all are free.
    """
    while True:
        ids = [build_child_id(parent, index, time=time) for index in indexes]
        if not _find_taken(ids, using):
            return ids
        time = _find_free_time(parent, indexes[0], time, using)


def _find_free_time(parent: tuple[str, int], first: ChildIndex, time: int, using: str) -> int:
    """Return the next value of the counter `time` for which `build_child_id()` gives an unused run id.

    The counter tells apart repeated uses of a step number. Only the child with the index `first` is checked.
    """
    for start in count(time + 1, TIMES_PER_QUERY):
        ids = {
            build_child_id(parent, first, time=each): each for each in range(start, start + TIMES_PER_QUERY)
        }
        free = [ids[each] for each in ids.keys() - _find_taken(list(ids), using)]
        if free:
            return min(free)
    raise AssertionError("unreachable")


def _find_taken(ids: Sequence[str], using: str) -> set[str]:
    runs = WorkflowStatus.objects.using(using)
    found: set[str] = set()
    for start in range(0, len(ids), IDS_PER_QUERY):
        found.update(runs.filter(pk__in=ids[start : start + IDS_PER_QUERY]).values_list("pk", flat=True))
    return found
