"""A slow, simple reference implementation of the claim, which the planner is compared with."""

from collections.abc import Collection, Mapping, Sequence

from django_durable.planner.capacity import Candidate, FreeCapacity


def rank(
    rows: Collection[Candidate],
    capacity: FreeCapacity,
    busy: Mapping[str, int],
    fair: bool,
    *,
    held: Collection[str] = (),
    served: Collection[str] = (),
    woken: Sequence[Candidate] = (),
) -> list[str]:
    """List the ids a claim takes, in order. Rows that are gone are not among `rows`.

    `woken` are the suspended runs that are due, in the order of their wake times.
    """
    left = Left(capacity)
    waiting = list(rows)
    due = list(woken)
    turns: list[Candidate] = []
    taken: list[str] = []
    while True:
        ready = [row for row in waiting if left.admits(row)]
        first_due = min(filter(left.has_room_in_worker, due), key=lambda row: row.rank, default=None)
        if first_due is not None and all(first_due.rank <= row.rank for row in ready):
            due.remove(first_due)
            left.spend_in_worker(first_due)
            taken.append(first_due.id)
        elif ready:
            row = next_in_fair_order(ready, turns, busy, served) if fair else min(ready, key=place)
            waiting.remove(row)
            turns.append(row)
            left.spend(row, by_this_worker=row.id not in held)
            taken.append(row.id)
        else:
            return [id for id in taken if id not in held]


def find_limit(key: str, own: Collection[str], patterns: Collection[str]) -> str | None:
    """Return the name of the limit that applies to a key: its own, or the longest pattern that matches."""
    matching = [pattern for pattern in patterns if key.startswith(pattern.removesuffix("*"))]
    return key if key in own else max(matching, key=len, default=None)


def next_in_fair_order(
    ready: list[Candidate], turns: list[Candidate], busy: Mapping[str, int], served: Collection[str]
) -> Candidate:
    highest = min(row.rank for row in ready)
    ready = [row for row in ready if row.rank == highest]

    def load(group: str) -> tuple[int, bool]:
        own = sum(1 for turn in turns if turn.rank == highest and turn.group == group)
        return busy.get(group, 0) + own, group in served

    lowest = min(load(row.group) for row in ready)
    return min((row for row in ready if load(row.group) == lowest), key=place)


def place(row: Candidate) -> tuple[int, int]:
    return row.rank, row.line


class Left:
    """What is left of every limit, in four dictionaries."""

    Of = dict[str | None, int | None]

    def __init__(self, capacity: FreeCapacity) -> None:
        self.capacity = capacity
        self.slots = capacity.slots
        self.queue = capacity.queue
        self.keys: Left.Of = {}
        self.keys.update(capacity.keys)
        self.fleet = {name: free.fleet for name, free in capacity.partitions.items()}
        self.worker = {name: free.worker for name, free in capacity.partitions.items()}

    def admits(self, row: Candidate) -> bool:
        capacity = [self.queue, self.keys.get(row.limit_key)]
        if self.capacity.partition is not None:
            capacity.append(self.fleet.setdefault(row.partition, self.capacity.partition.fleet))
        return self.has_room_in_worker(row) and all(free is None or free > 0 for free in capacity)

    def has_room_in_worker(self, row: Candidate) -> bool:
        capacity = [self.slots]
        if self.capacity.partition is not None:
            capacity.append(self.worker.setdefault(row.partition, self.capacity.partition.worker))
        return all(free is None or free > 0 for free in capacity)

    def spend(self, row: Candidate, by_this_worker: bool) -> None:
        if self.queue is not None:
            self.queue -= 1
        lower(self.keys, row.limit_key)
        lower(self.fleet, row.partition)
        if by_this_worker:
            self.spend_in_worker(row)

    def spend_in_worker(self, row: Candidate) -> None:
        self.slots -= 1
        lower(self.worker, row.partition)


def lower(capacity: Left.Of, name: str | None) -> None:
    free = capacity.get(name)
    capacity[name] = None if free is None else free - 1
