"""The limits of a soak run, and the runs that its seed chooses."""

from collections.abc import Iterator
from random import Random
from typing import Any, NamedTuple

LEASE = 5.0  # seconds
RUNS_PER_MINUTE = 667  # with their children
BURST = 14  # most runs that arrive together, so that limits fill up
TASKS_PER_MINUTE = 120  # with `at_most_once`, and as many without

QUEUES: dict[str, dict[str, Any]] = {
    "default": {},
    "narrow": {"concurrency": 7, "worker_concurrency": 3},
    "yielding": {"concurrency": 4, "waiting_holds_slot": False},
    "partitioned": {"partition_concurrency": 3, "partition_worker_concurrency": 2, "fair": True},
    "rated": {"rate_limit": 8, "rate_period": 2, "partition_rate_limit": 4, "partition_rate_period": 2},
    "children": {},  # without limits, or parents could block their children
    "managed": {"concurrency": 6},  # for the runs that get commands
}
KEYS: dict[str, dict[str, Any]] = {"scarce": {"max_running": 5}, "metered": {"max_starts": 5, "per": 2}}

QUEUE_WEIGHTS = {"default": 6, "narrow": 1, "yielding": 1, "partitioned": 1, "rated": 1}
KEY_WEIGHTS = {None: 14, "scarce": 1, "metered": 1}
CALL_WEIGHTS = {
    "step": 90,
    "slow": 8,
    "atomic": 50,
    "isolated": 1,
    "nap": 10,
    "sleep": 10,
    "recv": 14,
    "child": 8,
    "children": 4,
}
CHILD_CALLS = ("step", "atomic", "send")
CHILDREN = {"child": 1, "children": 2}  # how many each of these calls starts

TASK_WEIGHTS = {"blocking": 9, "awaiting": 9, "isolated": 2}
WORK_WEIGHTS = {"sleep": 4, "query": 2, "steps": 3, "fail at first": 1}
TASK_SECONDS = (0.0, 0.03, 0.3, 1.0)


class Run(NamedTuple):
    """The calls that a body makes, one after the other; with `fails` it raises an error after the last."""

    id: str
    calls: tuple[str, ...]
    fails: bool = False
    is_async: bool = False
    partition: str | None = None

    def labels(self, *kinds: str) -> list[str]:
        """Of its calls of these kinds. A label names one call among those of all runs."""
        return [f"{self.id}/{place}" for place, call in enumerate(self.calls) if call in kinds]

    def family(self) -> list[Run]:
        """The run and its children."""
        ids = [id for call in CHILDREN for label in self.labels(call) for id in child_ids(label, call)]
        return [self, *(Run(id, CHILD_CALLS) for id in ids)]


class Burst(NamedTuple):
    """Runs that one transaction enqueues, `at` so many seconds after the start."""

    at: float
    runs: tuple[Run, ...]
    queue: str
    key: str | None
    commits: bool
    messages_at: float


class Batch(NamedTuple):
    """Calls of one task that one transaction enqueues, `at` so many seconds after the start."""

    at: float
    kind: str
    is_at_most_once: bool
    is_bulk: bool  # whether it uses enqueue_many()
    calls: tuple[tuple[str, float], ...]  # the kind of work, and its seconds


def child_ids(label: str, call: str) -> list[str]:
    return [f"{label.replace('/', '.')}.{number}" for number in range(CHILDREN[call])]


def bursts(seconds: float, seed: int) -> Iterator[Burst]:
    chance = Random(f"runs {seed}")
    at, number = 0.0, 0
    while at < seconds:
        runs = [_run(f"run{number + n}", chance) for n in range(chance.randint(1, BURST))]
        number += len(runs)
        commits = chance.random() > 0.03
        queue, key = _choose(QUEUE_WEIGHTS, chance), _choose(KEY_WEIGHTS, chance)
        yield Burst(at, tuple(runs), queue, key, commits, at + chance.uniform(0, 4))
        if commits:
            at += sum(len(run.family()) for run in runs) * 60 / RUNS_PER_MINUTE


def batches(seconds: float, seed: int, at_most_once: int, ordinary: int) -> list[Batch]:
    """Spread so many tasks with and without `at_most_once` over the time."""
    chance, planned = Random(f"tasks {seed}"), []
    for is_at_most_once, left in ((True, at_most_once), (False, ordinary)):
        while left:
            size = min(left, chance.randint(1, BURST))
            calls = tuple((_choose(WORK_WEIGHTS, chance), chance.choice(TASK_SECONDS)) for _ in range(size))
            at, kind = chance.uniform(0, seconds), _choose(TASK_WEIGHTS, chance)
            planned.append(Batch(at, kind, is_at_most_once, chance.random() < 0.5, calls))
            left -= size
    return sorted(planned)


def _run(id: str, chance: Random) -> Run:
    calls = tuple(_choose(CALL_WEIGHTS, chance) for _ in range(chance.randint(1, 5)))
    return Run(id, calls, chance.random() < 0.05, chance.random() < 0.5, chance.choice(("a", "b", None)))


def _choose(weights: dict[Any, int], chance: Random) -> Any:
    return chance.choices(list(weights), list(weights.values()))[0]
