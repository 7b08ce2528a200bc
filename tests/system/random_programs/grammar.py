"""Generates programs, as trees of dictionaries. Each node has a `kind`, an `id`, and perhaps `parts`."""

from itertools import count
from random import Random

MAX_NODES = 21
DURATIONS = (0, 0, 0, 2, 5, 15, 40)  # milliseconds

STEPS = ("async_step", "sync_step", "atomic_step", "keyed_step", "retrying_step", "undoable_step")
WAITS = ("sleep", "message", "no_message")
LEAVES = (*STEPS, *WAITS, "task", "event", "stream", "now", "uuid", "patch")
ASYNC_LEAVES = ("short_sleep", "timely_message", "timely_child")
# Each of these blocks has a first part, and executes the others if that fails.
HANDLERS = ("try", "fallback")
CLEANUPS = ("except", "finally")
CHILDREN = ("call", "await_later", "detach", "gather_children", "gather_child_outcomes")
BLOCKS = ("sequence", "loop", "keyed", *HANDLERS, *CLEANUPS, *CHILDREN)
CONCURRENT = ("gather", "gather_outcomes", "group", "await_each")
ASYNC_BLOCKS = ("timeout", "wait_for", "expired_timeout", *CONCURRENT)
RETRYING_STEPS = ("retrying_step", "undoable_step")
WAITING = (
    *WAITS,
    *CHILDREN,
    *RETRYING_STEPS,
    "timely_message",
    "timely_child",
    "expired_timeout",
    "once_task",
)
WITH_ONE_PART = ("loop", "keyed", "try", "call", "detach", "timeout", "wait_for", "expired_timeout")
WITH_TWO_PARTS = ("fallback", "await_later", *CLEANUPS)
# A task records nothing, so as a root it is made of these. It calls the steps with `call()`.
ONCE_STEPS = ("async_step", "sync_step")
ONCE_BLOCKS = ("sequence", "loop", *HANDLERS, *CLEANUPS, *CONCURRENT)

MANUAL_RETRIES = ("retry at once", "retry later")
ATTEMPTS = ("attempt at once", "attempt later")
RETRIES = (*MANUAL_RETRIES, *ATTEMPTS)
OUTAGES = (*RETRIES, "lasting outage")
WITH_UNDOS = ("none", "lasting outage", "cancel", "pause")
EVENTS = (*RETRIES * 3, *WITH_UNDOS, "resume", "fork", "rewind", "import")
FLAGS = ("fails", "crashes", "slots", "continues", "is_direct", "is_cancelled", "is_sync")
FLAGS += ("is_at_most_once", "is_bulk")


def generate(seed):
    return Generator(Random(seed)).program()


class Generator:
    """Draws one program from a few kinds of node, so that the same kinds meet each other often."""

    def __init__(self, random):
        self.random = random
        self.ids = count(1)
        self.event = random.choice(EVENTS)
        self.has_crashes = self.chance(0.7 if self.event == "none" else 0.15)
        self.leaves = [*random.sample(STEPS, 3) * 2, *random.sample(LEAVES + ASYNC_LEAVES, 4)]
        self.blocks = [*random.sample(CONCURRENT, 2), *random.sample(BLOCKS + ASYNC_BLOCKS, 4)]
        if self.chance(0.25):
            self.leaves += ["once_task"] * 3

    def program(self):
        is_sync = self.chance(0.2)
        is_at_most_once = self.chance(0.2) and self.event in (*OUTAGES, *WITH_UNDOS) and self.chance(0.3)
        if is_at_most_once:
            self.leaves, self.blocks = ONCE_STEPS, self.random.sample(ONCE_BLOCKS, 4)
            self.has_crashes = self.chance(0.5)
        excluded = set()
        if self.event not in (*WITH_UNDOS, *ATTEMPTS):
            excluded.add("undoable_step")
        sizes = self.split(self.random.randint(6, MAX_NODES - 1), self.random.choice((1, 1, 2, 3)))
        parts = [self.part(size, excluded, is_sync, is_handled=False) for size in sizes]
        continues = not is_at_most_once and self.chance(0.15)
        options = {"event": self.event, "moment": self.random.randint(1, 6), "continues": continues}
        options |= {"is_sync": is_sync, "is_at_most_once": is_at_most_once}
        return self.node("program", parts, **options)

    def part(self, size, excluded, is_sync, is_handled):
        """Return a tree of at most `size` nodes. Only steps whose errors are handled may fail for good."""
        unusable = {*excluded, *(ASYNC_LEAVES + ASYNC_BLOCKS if is_sync else ())}
        blocks = [each for each in self.blocks if each not in unusable and size > 2 - (each in WITH_ONE_PART)]
        if size <= 2 and not blocks:
            return self.leaf([each for each in self.leaves if each not in unusable], is_handled)
        kind = self.random.choice(blocks or ["sequence"])
        width = 1 if kind in WITH_ONE_PART else 2 if kind in WITH_TWO_PARTS else self.random.randint(2, 6)
        options = {}
        if kind in CONCURRENT:
            options = {"slots": self.random.choice((0, 0, 1, 2)), "is_direct": self.chance(0.3)}
        if kind == "loop":  # Each level would double the work.
            excluded = {*excluded, "loop"}
        if kind in CHILDREN:
            is_sync = is_sync or self.chance(0.2)
            options = {"is_sync": is_sync}
            excluded = excluded if self.event in WITH_UNDOS else {*excluded, "undoable_step"}
        parts = [
            self.part(each, excluded, is_sync, is_handled or (kind in HANDLERS and index == 0))
            for index, each in enumerate(self.split(size - 1, width))
        ]
        return self.node(kind, parts, **options)

    def leaf(self, kinds, is_handled):
        kind = self.random.choice(kinds)
        if kind not in (*STEPS, "once_task"):
            return self.node(kind, is_cancelled=kind == "timely_child" and self.chance(0.5))
        fails = self.event in OUTAGES and self.chance(0.35) and "in the outage"
        if is_handled and self.chance(0.25):
            fails = "for good"
        if kind == "once_task":
            crashes = fails and self.chance(0.5) and "instead of failing"
            flags = {"is_sync": self.chance(0.5), "is_bulk": self.chance(0.4)}
            return self.node(kind, fails=fails, crashes=crashes, **flags)
        crashes = self.has_crashes and self.chance(0.25) and self.random.choice(("before", "after"))
        return self.node(kind, ms=self.random.choice(DURATIONS), fails=fails, crashes=crashes)

    def split(self, total, width):
        sizes = [1] * min(width, total)
        for _ in range(total - len(sizes)):
            sizes[self.random.randrange(len(sizes))] += 1
        return sizes

    def node(self, kind, parts=(), **options):
        options = {name: value for name, value in options.items() if value or name not in FLAGS}
        return {"kind": kind, "id": next(self.ids), **options} | ({"parts": list(parts)} if parts else {})

    def chance(self, probability):
        return self.random.random() < probability


def list_parts(node, path):
    """Return a block's parts in order, each with a path that no other execution of a node has."""
    rounds = ("a", "b") if node["kind"] == "loop" else ("",)
    return [(part, f"{path}/{part['id']}{each}") for each in rounds for part in node.get("parts", ())]
