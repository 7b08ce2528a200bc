"""Generates the ids of new runs and of their children.

By default, a top-level run's id is a UUIDv7. A child's id consists of its parent's id and the number of the
step that starts it, plus a counter if that step number has been used before.
"""

import os
import time
from collections.abc import Sequence
from hashlib import sha256
from heapq import heappushpop
from itertools import batched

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
    """Return `total` UUIDv7s in ascending order.

    They are generated in groups of up to 100, which share a timestamp and are sorted by their random bits.
    """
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
            return stamp
        stamp = _highest[0] + 1


ChildIndex = int | None  # a child's index within one call, from 1; None for a single child
IDS_PER_QUERY = 1000
COUNTERS_PER_QUERY = 100


def build_child_id(parent: tuple[str, int], index: ChildIndex = None, *, counter: int = 1) -> str:
    """Build the id of a child run, in the format "<parent id>-<step number>[.<counter>][-<index>]"."""
    parent_id, number = parent
    # `counter` tells apart repetitions of the step, such as retries. `index` numbers the step's children.
    tail = f"-{number}" + (f".{counter}" if counter > 1 else "") + (f"-{index}" if index else "")
    if len(parent_id.encode()) + len(tail) <= MAX_BYTES:
        return f"{parent_id}{tail}"
    return f"{sha256(parent_id.encode()).hexdigest()}{tail}"


def find_free_ids(
    parent: tuple[str, int], indexes: Sequence[ChildIndex], using: str, counter: int = 1
) -> list[str]:
    """Return unused run ids for the child runs that one step starts."""
    # An existing run can't belong to this call, because children are committed together with the step result
    # that lists them. After continue_as_new(), callers start the counter at the number of restarts plus one,
    # which skips earlier children without a query and avoids reusing the ids of pruned runs.
    while True:
        ids = [build_child_id(parent, index, counter=counter) for index in indexes]
        if not find_taken(ids, using):
            return ids
        # An id is taken, for example by a child from before a retry.
        counter = _find_free_counter(parent, indexes[0], counter, using)


def _find_free_counter(parent: tuple[str, int], first: ChildIndex, counter: int, using: str) -> int:
    """Return the next value of `counter` for which `build_child_id()` gives an id that no run has."""
    while True:
        counters = range(counter + 1, counter + 1 + COUNTERS_PER_QUERY)
        ids = {build_child_id(parent, first, counter=each): each for each in counters}
        if free := ids.keys() - find_taken(list(ids), using):
            return min(ids[each] for each in free)
        counter = counters[-1]


def find_taken(ids: Sequence[str], using: str) -> set[str]:
    runs = WorkflowStatus.objects.using(using)
    found: set[str] = set()
    for batch in batched(ids, IDS_PER_QUERY):
        found.update(runs.filter(pk__in=batch).values_list("pk", flat=True))
    return found
