"""Generates the ids of new runs and of their children.

A retry or rewind keeps the children of a dropped call, and the new call has the same step number. So the new
children take the first free ids. The parent's checkpoint lists these ids and commits with the children, so an
existing run that no checkpoint lists never belongs to this call.
"""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from hashlib import sha256
from heapq import heappushpop
from itertools import count

from django_durable.ids_and_keys import MAX_BYTES
from django_durable.models import WorkflowStatus

NANOSECONDS = 1_000_000  # in a millisecond
STEPS = 1 << 12  # fractions of a millisecond, stored in the 12 bits after the version

# The highest stamp given out. `heappushpop` keeps the higher of two in one uninterruptible step; a lock would
# have to survive forks and OS signals.
_highest = [0]


def uuid7() -> str:
    """Return a UUIDv7 greater than all earlier ones of this process, even if the clock is set back."""
    stamp = _next_stamp()
    milliseconds, step = divmod(stamp, STEPS)
    chance = int.from_bytes(os.urandom(8), "big") >> 2
    number = milliseconds << 80 | 0x7 << 76 | step << 64 | 0b10 << 62 | chance
    text = f"{number:032x}"
    return f"{text[:8]}-{text[8:12]}-{text[12:16]}-{text[16:20]}-{text[20:]}"


def _next_stamp() -> int:
    milliseconds, rest = divmod(time.time_ns(), NANOSECONDS)
    stamp = milliseconds * STEPS + rest * STEPS // NANOSECONDS
    while heappushpop(_highest, stamp) == stamp:  # not above the highest, so it was thrown out again
        stamp = _highest[0] + 1
    return stamp


Place = int | None  # a child's index within one call, from 1; None for a single child
IDS_A_LOOK = 1000
TIMES_A_LOOK = 100


def own_id(parent: tuple[str, int], place: Place = None, *, time: int = 1) -> str:
    """Build a child's id, `parent-number[.time][-place]`. A parent id that is too long is hashed."""
    starter, number = parent
    tail = f"-{number}" + (f".{time}" if time > 1 else "") + (f"-{place}" if place else "")
    if len(starter.encode()) + len(tail) <= MAX_BYTES:
        return f"{starter}{tail}"
    return f"{sha256(starter.encode()).hexdigest()}{tail}"


def free_ids(parent: tuple[str, int], places: Sequence[Place], using: str) -> list[str]:
    """Return an id for each place, using the lowest `time` at which all of them are free."""
    time = 1
    while True:
        ids = [own_id(parent, place, time=time) for place in places]
        if not _taken(ids, using):
            return ids
        time = _next_time(parent, places[0], time, using)


def _next_time(parent: tuple[str, int], first: Place, time: int, using: str) -> int:
    """Return the next `time` whose first id is free, checking many in each query."""
    for start in count(time + 1, TIMES_A_LOOK):
        ids = {own_id(parent, first, time=each): each for each in range(start, start + TIMES_A_LOOK)}
        free = [ids[each] for each in ids.keys() - _taken(list(ids), using)]
        if free:
            return min(free)
    raise AssertionError("unreachable")


def _taken(ids: Sequence[str], using: str) -> set[str]:
    runs = WorkflowStatus.objects.using(using)
    found: set[str] = set()
    for start in range(0, len(ids), IDS_A_LOOK):
        found.update(runs.filter(pk__in=ids[start : start + IDS_A_LOOK]).values_list("pk", flat=True))
    return found
