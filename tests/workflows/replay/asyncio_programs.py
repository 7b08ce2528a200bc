"""Generates random async workflows whose tasks race.

`tests/testapp/asyncio_workflows.py` executes a program, with one method for each kind of node.
"""

from itertools import count
from random import Random
from typing import NamedTuple

DEPTH = 3
DURATIONS = (0, 0, 1, 2, 3, 5, 8, 13, 21)  # milliseconds
TIMEOUTS = (1, 3, 5, 8, 13, 21, 34, 55, 89)  # longer, because a call also has to write its record

STEPS = ("async_step", "async_step", "async_step", "sync_step", "atomic_step")
WAITS = ("child", "asleep", "message")
PLAIN = ("sequence", "choose", "gather", "gather_calls", "group", "as_completed", "lock", "queue", "pool")
TIMEOUT_BLOCKS = ("timeout", "wait_for")
TIMERS = ("sleep", "wait_with_timeout", "shield", "poll", "lock_with_timeout")
CANCELLATIONS = ("failing_group", "cancel", "race")
OTHERS = ("loop_over_done", "progress", "keyed")

LEAVES = {*STEPS, *WAITS, "sleep", "progress"}
WITH_ONE_PART = {*TIMEOUT_BLOCKS, "shield", "poll", "keyed"}
# They don't simply pass on an exception from one of their parts, such as Suspended.
ABSORBING = {"gather_outcomes", "lock", "queue", "loop_over_done", *CANCELLATIONS}
FLAGS = ("fails", "catches", "cleanup_ms", "callback_ms", "timeout_ms", "is_late", "is_keyed", "call_ms")


class Family(NamedTuple):
    """The kinds of nodes that programs have beside the plain ones."""

    kinds: tuple[str, ...] = ()
    waits: str = "sheltered"  # "nowhere", "anywhere", or "sheltered" from the ABSORBING constructs
    retried: float = 0  # the share of programs that fail once
    keyed: float = 0  # the share of programs that start all their tasks inside keyed()


FAMILIES = {
    "plain": Family(),
    "done": Family(("loop_over_done",) * 4),
    "timeouts": Family(TIMEOUT_BLOCKS * 3, waits="nowhere"),
    "timers": Family(TIMERS, waits="nowhere"),
    "cancellations": Family(CANCELLATIONS * 2, waits="nowhere"),
    "progress": Family(("progress",) * 3),
    "retries": Family(retried=1),
    "keyed": Family(("keyed",), keyed=1),
    "suspensions": Family(("gather_outcomes", "lock", "queue", *WAITS), waits="anywhere"),
    "all": Family((*TIMEOUT_BLOCKS * 2, *TIMERS, *CANCELLATIONS, *OTHERS), "anywhere", 0.15, 0.1),
}


def generate(seed, family="all"):
    return Generator(Random(seed), FAMILIES[family]).program()


class Generator:
    def __init__(self, random, family):
        self.random = random
        self.family = family
        self.ids = count(1)
        kinds = (*STEPS, *WAITS, *PLAIN, "gather_outcomes", *family.kinds)
        self.leaves = [kind for kind in kinds if kind in LEAVES]
        self.constructs = [kind for kind in kinds if kind not in LEAVES]

    def program(self):
        program = self.construct(DEPTH, may_wait=self.family.waits != "nowhere")
        if self.chance(self.family.retried):
            members = [self.member() for _ in range(self.random.randint(2, 6))]
            failure = self.node("fail_once", members, ms=self.random.choice(TIMEOUTS))
            program = self.node("sequence", [program, failure])
        return self.node("keyed", [program]) if self.chance(self.family.keyed) else program

    def member(self):
        """Return steps to run beside a failure. They don't race, since a retry needn't take the same path."""
        kinds = self.random.choices(("atomic_step", "async_step"), (3, 1), k=self.random.randint(1, 3))
        return self.node(
            "sequence", [self.node(kind, **self.options(kind, may_fail=False)) for kind in kinds]
        )

    def part(self, depth, may_wait):
        if depth and self.chance(0.2 + 0.15 * depth):
            return self.construct(depth, may_wait)
        kind = self.random.choice([kind for kind in self.leaves if may_wait or kind not in WAITS])
        return self.node(kind, **self.options(kind))

    def construct(self, depth, may_wait):
        kind = self.random.choice(self.constructs)
        may_wait = may_wait and (self.family.waits == "anywhere" or kind not in ABSORBING)
        parts = [self.part(depth - 1, may_wait) for _ in range(self.count_parts(kind))]
        return self.node(kind, parts, **self.options(kind))

    def count_parts(self, kind):
        if kind in WITH_ONE_PART:
            return 1
        return self.random.randint(3, 6) if kind in ("pool", "loop_over_done") else self.random.randint(2, 3)

    def options(self, kind, may_fail=True):
        choice, chance = self.random.choice, self.chance
        duration, timeout = choice(DURATIONS), choice(TIMEOUTS)
        step = {"ms": duration, "fails": may_fail and chance(0.12)}
        match kind:
            case "async_step":
                return step | {"cleanup_ms": chance(0.4) and choice(TIMEOUTS), "catches": chance(0.15)}
            case "sync_step":
                return step
            case "atomic_step":
                return step | {"callback_ms": chance(0.4) and choice(DURATIONS)}
            case "message":
                return {"ms": timeout * 3, "is_late": chance(0.5), "timeout_ms": chance(0.2) and timeout}
            case "child" | "asleep" | "sleep" | "gather_calls":
                return {"ms": duration}
            case "timeout" | "wait_for" | "wait_with_timeout" | "shield" | "poll":
                return {"ms": timeout}
            case "lock":
                return {"slots": choice((1, 1, 2))}
            case "lock_with_timeout":
                return {"slots": choice((1, 1, 2)), "ms": timeout}
            case "pool":
                return {"workers": choice((2, 3)), "is_keyed": chance(0.25)}
            case "gather_outcomes":
                return {"failing": choice((0, 1, 2))}
            case "group":
                return {"call_ms": chance(0.5) and timeout}
            case "failing_group":
                return {"failing": choice((0, 1, 2)), "call_ms": chance(0.5) and timeout}
            case "cancel":
                return {"then": choice(("await", "wait", "go on"))}
            case "race":
                return {"then": choice(("wait", "go on"))}
        return {}

    def node(self, kind, parts=(), **options):
        options = {name: value for name, value in options.items() if value or name not in FLAGS}
        return {"kind": kind, "id": next(self.ids), **options} | ({"parts": list(parts)} if parts else {})

    def chance(self, probability):
        return self.random.random() < probability
