"""Random in-memory queues whose rows may turn out to be locked or deleted when they are claimed.

`Claim` runs the claim loop on them, without a database.
"""

import random
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from itertools import islice

from django_durable.planner.bounds import Exclusions
from django_durable.planner.capacity import Candidate, FreeCapacity, PartitionCapacity, Position
from django_durable.planner.plan import MAX_PASSES, Planner
from tests.support import oracle


@dataclass
class World:
    """One queue at one moment, and how its claim happens to read it."""

    rows: list[Candidate]
    capacity: FreeCapacity
    busy: dict[str, int] = field(default_factory=dict)
    fair: bool = False
    held: set[str] = field(default_factory=set)
    gone: set[str] = field(default_factory=set)
    windows: list[int] = field(default_factory=lambda: [80])  # sizes; the last one goes on
    directory_after: int | None = None  # windows read before the walk begins
    walk_step: int = 1000
    first_count: FreeCapacity | None = None  # the rooms as counted before the locks
    keys_counted_when_met: bool = False
    served: set[str] = field(default_factory=set)  # groups that had their turn in earlier claims
    stretch: int | None = None  # how many rows a window looks at, those left out among them; None: to the end
    skipped: Exclusions | None = None  # what the first window leaves out, rightly or not

    def expected(self) -> list[str]:
        rows = [row for row in self.rows if row.id not in self.gone]
        return oracle.rank(rows, self.capacity, self.busy, self.fair, held=self.held, served=self.served)


class Reader:
    """Reads the world as the statements do: behind a place, in line order, leaving out what it is told to."""

    def __init__(self, world: World) -> None:
        self.line = sorted(world.rows, key=oracle.place)
        self.stretch = world.stretch
        self.rows_read = 0

    def window(
        self, after: Position, out: Exclusions, size: int
    ) -> tuple[list[Candidate], bool, Position | None]:
        """Rows that were not left out of the next stretch of the line, if the line ended, and where not."""
        stretch = list(islice((row for row in self.line if row.position > after), self.stretch))
        keys, partitions, groups = (set(names) for names in out)
        rows, short = self._read(
            size,
            (
                row
                for row in stretch
                if row.limit_key not in keys and row.partition not in partitions and row.group not in groups
            ),
        )
        if short and len(stretch) == self.stretch:
            return rows, False, stretch[-1].position
        return rows, short, None

    def group(self, group: str, after: Position, keys: list[str], size: int) -> tuple[list[Candidate], bool]:
        rows = (row for row in self.line if row.group == group and row.position > after)
        return self._read(size, (row for row in rows if row.limit_key not in keys))

    def groups(self) -> list[tuple[str, Position]]:
        """Every group and its first row, in the order of a walk along the group index."""
        first: dict[str, Position] = {}
        for row in self.line:
            first.setdefault(row.group, row.position)
        return sorted(first.items())

    def _read(self, size: int, rows: Iterator[Candidate]) -> tuple[list[Candidate], bool]:
        found = list(islice(rows, size))
        self.rows_read += len(found)
        return found, len(found) < size


@dataclass
class Claim:
    """The driver's loop over one world, and what it came to."""

    world: World
    planner: Planner = field(init=False)
    reader: Reader = field(init=False)
    reads: int = 0
    walked: int = 0
    sought: int = 0
    capacity: FreeCapacity = field(init=False)
    keys_met: set[str | None] = field(default_factory=set)
    locked: set[str] = field(default_factory=set)

    def __post_init__(self) -> None:
        world = self.world
        self.capacity = world.first_count or world.capacity
        self.planner = Planner(self._counted(), fair=world.fair, busy=world.busy, served=world.served)
        self.reader = Reader(world)

    def take(self, patience: int = 1000) -> list[str]:
        planner = self.planner
        while not planner.is_final or self._lock():
            patience -= 1
            assert patience, "the claim does not come to an end"
            if not planner.is_final:
                self._read()
        return [row.id for row in planner.plan]

    def met(self) -> set[str]:
        """Take, and name what happened on the way."""
        plan = set(self.take())
        happened = {
            "seek": self.sought,
            "new pass": count_passes(self.planner) > 1,
            "last pass": count_passes(self.planner) >= MAX_PASSES,
            "held": self.locked & self.world.held,
            "gone": self.locked & self.world.gone,
            "surplus": self.locked - self.world.held - self.world.gone - plan,
        }
        return {name for name, whether in happened.items() if whether}

    def _read(self) -> None:
        self.reads += 1
        if self.planner.request_groups():
            self._read_groups()
        elif self._is_time_to_walk():
            self._walk()
        else:
            self._read_window()

    def _is_time_to_walk(self) -> bool:
        """In turn with the windows, after the first few."""
        after = self.world.directory_after
        return after is not None and self.reads > after and self.reads % 2 == 1

    def _read_groups(self) -> None:
        keys, seeks = self.planner.exclusions.keys, self.planner.request_groups()
        self.sought += len(seeks)
        for group, after, limit in seeks:
            rows, ended = self.reader.group(group, after, keys, limit)
            self._count(rows)
            self.planner.read_group(group, rows, ended)

    def _walk(self) -> None:
        groups = self.reader.groups()
        self.walked += self.world.walk_step
        if self.walked >= len(groups):
            self.planner.directory(dict(groups))

    def _read_window(self) -> None:
        sizes = self.world.windows
        size = sizes.pop(0) if len(sizes) > 1 else sizes[0]
        skipped = self.world.skipped if self.reads == 1 and self.reader.line else None
        rows, ended, reached = self.reader.window(
            self.planner.request_cursor(), skipped or self.planner.exclusions, size
        )
        self._count(rows)
        if skipped:
            rank, line = self.reader.line[0].position
            self.planner.skip(skipped, (rank, line - 1))
        self.planner.read(rows, ended, reached)

    def _count(self, rows: list[Candidate]) -> None:
        new = {row.limit_key for row in rows} - self.keys_met
        if self.world.keys_counted_when_met and new:
            self.keys_met |= new
            self.planner.recount(self._counted(), self.world.busy)

    def _counted(self) -> FreeCapacity:
        if not self.world.keys_counted_when_met:
            return self.capacity
        keys = {key: room for key, room in self.capacity.keys.items() if key in self.keys_met}
        return replace(self.capacity, keys=keys)

    def _lock(self) -> bool:
        """Count again behind the locks of the limits, or lock what is planned; False if nothing was to do."""
        world, planner = self.world, self.planner
        if self.capacity is not world.capacity:
            self.capacity = world.capacity
            planner.recount(self._counted(), self.world.busy)
            return True
        ids = planner.to_lock
        self.locked.update(ids)
        planner.contended(held := world.held.intersection(ids))
        planner.gone(gone := world.gone.intersection(ids))
        planner.taken(set(ids) - held - gone)
        return bool(ids)


def count_passes(planner: Planner) -> int:
    planner._ranked()  # This may begin another pass.
    return planner._reading.passes


def random_world(seed: int) -> World:
    """Make the queue of a seed; in a hundred of them every rule of the claim is at work somewhere."""
    rng = random.Random(seed)
    names = "abcdefgh"[: rng.choice([1, 2, 3, 5, 8])]
    rows = random_rows(rng, names)
    capacity = random_capacity(rng, names, slots=rng.randint(0, 8), partitioned=rng.random() < 0.5)
    return World(
        rows=rows,
        capacity=capacity,
        busy=random_busy(rng, names),
        fair=rng.random() < 0.65,
        held=random_ids(rng, rows),
        gone=random_ids(rng, rows),
        windows=[*(rng.randint(1, 8) for _ in range(rng.randint(1, 5))), rng.choice([1, 3, 10, 30])],
        directory_after=rng.choice([None, None, 0, 1, 3]),
        walk_step=rng.choice([1, 3, 100]),
        first_count=other_count(rng, names, capacity) if rng.random() < 0.3 else None,
        keys_counted_when_met=rng.random() < 0.5,
        stretch=rng.choice([None, 5, 20]),
        served=random_served(rng, names),
        skipped=random_skipped(rng, names) if rng.random() < 0.3 else None,
    )


def random_rows(rng: random.Random, names: str) -> list[Candidate]:
    size = rng.choice([0, 3, 10, 25, 25, 40, 60])
    ranks = rng.choice([[0], [0], [0, 0, 0, 1], [-5, 0, 3]])
    with_partition, with_key = rng.choice([(0, 1), (0, 0.8), (1, 0), (0.7, 0), (1, 1), (0.7, 0.7)])
    in_blocks = rng.random() < 0.3
    rows = []
    for line in rng.sample(range(size * 3), size):
        near = names[line * len(names) // (size * 3)] if in_blocks else rng.choice(names)
        partition = near if rng.random() < with_partition else None
        key = (near if partition is None else rng.choice(names)) if rng.random() < with_key else None
        rows.append(Candidate(f"w{line}", rng.choice(ranks), line, partition, key))
    return rows


def random_capacity(rng: random.Random, names: str, slots: int, partitioned: bool) -> FreeCapacity:
    keys = {key: rng.choice([-1, 0, 0, 1, 1, 2, 3, 5]) for key in names if rng.random() < 0.7}
    queue = rng.choice([None, None, None, rng.randint(-1, 8)])
    if not partitioned:
        return FreeCapacity(slots, queue, keys)
    partitions: dict[str | None, PartitionCapacity] = {
        name: random_partition_capacity(rng, lowest=-1) for name in [*names, None] if rng.random() < 0.5
    }
    return FreeCapacity(
        slots, queue, keys, random_partition_capacity(rng, lowest=rng.choice([0, 1, 1, 1])), partitions
    )


def random_partition_capacity(rng: random.Random, lowest: int) -> PartitionCapacity:
    fleet, worker = (rng.choice([None, rng.randint(lowest, 3), rng.randint(lowest, 3)]) for _ in range(2))
    return PartitionCapacity(fleet, worker)


def other_count(rng: random.Random, names: str, capacity: FreeCapacity) -> FreeCapacity:
    """Count everything but this worker's own slots at another moment."""
    return random_capacity(rng, names, capacity.slots, capacity.partition is not None)


def random_busy(rng: random.Random, names: str) -> dict[str, int]:
    share, most = rng.choice([(0, 0), (0.5, 4), (1, 1), (1, 3)])
    groups = ["", *("k:" + name for name in names), *("p:" + name for name in names)]
    return {group: rng.randint(1, most) for group in groups if rng.random() < share}


def random_served(rng: random.Random, names: str) -> set[str]:
    share = rng.choice([0, 0, 0.5, 1])
    groups = ["", *("k:" + name for name in names), *("p:" + name for name in names)]
    return {group for group in groups if rng.random() < share}


def random_skipped(rng: random.Random, names: str) -> Exclusions:
    return Exclusions([key for key in names if rng.random() < 0.3], [], sorted(random_served(rng, names)))


def random_ids(rng: random.Random, rows: list[Candidate]) -> set[str]:
    share = rng.choice([0, 0, 0.1, 0.3])
    return {row.id for row in rows if rng.random() < share}
