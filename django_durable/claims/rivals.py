"""Shares the capacity of a limit key among queues.

A worker finishes one run and claims the next in the same transaction, so one queue could keep a limit key to
itself forever. To prevent that, a claim reserves capacity for waiting runs in other queues (*rivals*).
Reservations only delay runs, so they can't cause a limit to be exceeded.
"""

import time
from collections import defaultdict
from collections.abc import Collection, Sequence, Set
from dataclasses import dataclass
from typing import Any, NamedTuple

from django_durable.core.run import Run
from django_durable.database.statements import Rows, plain_array, text_array
from django_durable.planner.cursors import Arrival

# Rivals may keep a key idle for MAX_IDLE seconds in each PERIOD. That covers the default polling interval.
MAX_IDLE = 1.25
PERIOD = 10 * MAX_IDLE
MAX_KEYS = 20_000


class Rival(NamedTuple):
    rank: int
    line: int
    queue: str


@dataclass(slots=True)
class Allowance:
    """A time budget for keeping a limit key's capacity reserved for another queue.

    `seconds` is the time that is left, and `ends_at` is when the budget is reset.
    """

    seconds: float
    ends_at: float


class Charge(NamedTuple):
    """The time for which a limit key's capacity was reserved for runs in other queues (`rivals`)."""

    rivals: list[Rival]
    seconds: float


class Rivals:
    """Tracks the runs in other queues that wait for the same limit keys as this queue."""

    def __init__(self, queue: str) -> None:
        self.queue = queue
        # The first line of each other queue and rank. It is kept only while this queue has cursors.
        self._cursors: dict[tuple[str, int], int] | None = None
        self._found: dict[str, list[Rival]] = {}  # by key, in order
        self._passed_over: dict[str, set[Rival]] = {}
        self._allowances: dict[tuple[str, str, int], Allowance] = {}  # by key, queue and rank
        self._favored: dict[str, list[Rival]] = {}  # the runs that this claim reserves capacity for, by key
        self._charges: dict[str, Charge] = {}  # the previous claim's reservations, by key
        self._claimed_at = 0.0

    @property
    def keys(self) -> Set[str]:
        """The limit keys that both this claim and runs in other queues need."""
        return self._found.keys()

    @property
    def were_favored(self) -> bool:
        return bool(self._favored)

    def begin_claim(self) -> None:
        now = time.monotonic()
        # After a long gap, this worker had other things to do, and the key may have been in use.
        seconds = min(now - self._claimed_at, MAX_IDLE / 5)
        # Note how long the previous claim's reservations lasted, in case they turn out to be unused.
        self._charges = {key: Charge(rivals, seconds) for key, rivals in self._favored.items()}
        self._allowances = {name: each for name, each in self._allowances.items() if each.ends_at > now}
        self._found = {}
        self._favored = {}
        self._claimed_at = now

    def forget_cursors(self) -> None:
        self._cursors = None

    def move_back(self, arrival: Arrival) -> None:
        if self._cursors is not None and arrival.queue != self.queue:
            place = arrival.queue, arrival.rank
            self._cursors[place] = min(arrival.line, self._cursors.get(place, arrival.line))

    def build_params(self, keys: Collection[str]) -> dict[str, Any]:
        """Return the SQL parameters for finding the runs of other queues that wait for these limit keys."""
        cursors = self._cursors or {}
        return {
            "queue": self.queue,
            "keys": text_array(keys),
            "from_front": self._cursors is None,
            "queues": text_array(queue for queue, _ in cursors),
            "ranks": plain_array(rank for _, rank in cursors),
            "lines": plain_array(cursors.values()),
        }

    def record_found(self, rows: Rows) -> None:
        self._cursors = {(queue, rank): first for queue, rank, first, _, _ in rows}
        found = defaultdict(list)
        for queue, rank, _, key, line in rows:
            if key is not None:
                found[key].append(Rival(rank, line, queue))
        self._found |= {key: sorted(rivals) for key, rivals in found.items()}
        # A rival that is still waiting didn't use its reservation, so reduce its queue's allowance.
        for key in found.keys() & self._charges.keys():
            favored, seconds = self._charges.pop(key)
            for queue, rank in {(each.queue, each.rank) for each in favored if each in found[key]}:
                self._get_allowance(key, queue, rank).seconds -= seconds

    def count_allowed(self, key: str, ranks: Sequence[int], free: int) -> int:
        """Return how many runs with this limit key the claim may take, after other queues get their share."""
        # A rival may be unable to start, because its workers are busy or another limit holds it back. Each
        # queue therefore has a time allowance for reservations that it doesn't use.
        rivals = [
            each for each in self._found[key] if self._get_allowance(key, each.queue, each.rank).seconds > 0
        ]
        passed = self._passed_over.get(key, ())
        # `ranks` has the negated priority of each run that the claim wants, most urgent first.
        for allowed, rank in enumerate(ranks):
            # A rival goes first if its priority is higher, or if it is equal and the rival lost last time.
            ahead = [each for each in rivals if each.rank < rank or (each.rank == rank and each in passed)]
            if allowed + len(ahead) >= free:
                if ahead:
                    self._favored[key] = ahead[: free - allowed]
                return allowed
        return len(ranks)

    def record_claimed(self, runs: Sequence[Run]) -> None:
        """Remember the runs in other queues that this claim got ahead of, so that they go first next time."""
        if len(self._passed_over) > MAX_KEYS:
            self._passed_over.clear()
        for key in self._found.keys() & {run.limit_key for run in runs}:
            first = {(each.queue, each.rank): each for each in reversed(self._found[key])}
            self._passed_over[key] = set(first.values())

    def _get_allowance(self, key: str, queue: str, rank: int) -> Allowance:
        unused = Allowance(MAX_IDLE, self._claimed_at + PERIOD)
        return self._allowances.setdefault((key, queue, rank), unused)
