"""Predicts a program's result and effects from its tree alone, and compares them with what has happened."""

import math
from collections import Counter, defaultdict
from typing import NamedTuple

from tests.support.shrinking import Fault
from tests.system.random_programs.grammar import (
    ATTEMPTS,
    CHILDREN,
    CLEANUPS,
    CONCURRENT,
    HANDLERS,
    OUTAGES,
    RETRIES,
    STEPS,
    list_parts,
)

EXPECTED_ERRORS = ("ConnectionError", "StepRetriesExhausted", "TimeoutError", "ExceptionGroup")


class Ending(NamedTuple):
    status: str
    error: str  # the name of its class


class Facts(NamedTuple):
    """What has happened in a trial."""

    status: str
    result: object
    retries: int
    journal: list
    endings: dict[str, Ending]  # of the run and its descendants, by id
    successes: Counter  # how many children have succeeded, by path
    writes: Counter  # the rows, stream values and events, by path


def walk(node, path):
    yield node, path
    for part in list_parts(node, path):
        yield from walk(*part)


def can_fail(node, is_down):
    """Return whether a node raises an error if the service is up, or down, for all of its execution."""
    parts = [can_fail(part, is_down) for part in node.get("parts", ())]
    if node["kind"] in HANDLERS:
        return parts[0] and any(parts[1:])
    if node["kind"] == "except":
        return parts[0]
    if parts:
        return any(parts) and node["kind"] != "detach"
    needs_service = "fails" in node or node["kind"].startswith("timely")
    return node.get("fails") == "for good" or (is_down and needs_service)


def predict(node, path, has_failed):
    """Return a node's result. `has_failed()` tells whether a handler has caught an error."""
    parts = list_parts(node, path)
    if node["kind"] in HANDLERS and has_failed(node, path):
        return [f"{path} has failed", *(predict(*part, has_failed) for part in parts[1:])]
    if node["kind"] in (*HANDLERS, "except"):
        return [predict(*parts[0], has_failed)]
    if node["kind"] == "detach":
        return []
    return [predict(*part, has_failed) for part in parts] if parts else path


def flatten(value):
    return [leaf for each in value for leaf in flatten(each)] if isinstance(value, list) else [value]


def may_need_more_retries(node, is_concurrent=False):
    """Return whether an error can be hidden from the first retry, in a way that the manual names."""
    parts = node.get("parts", ())
    failing = [can_fail(part, is_down=True) for part in parts]
    if node["kind"] == "await_later" and failing[0] and (is_concurrent or any(failing[1:])):
        return True  # The parent hasn't asked for the child's result yet.
    if node["kind"] == "once_task" and "fails" in node and is_concurrent:
        return True  # Likewise, since another call may fail between the enqueue and the wait.
    if node["kind"] in CLEANUPS and failing[0] and (is_concurrent or any(failing[1:])):
        return True  # The cleanup is interrupted or fails, and so doesn't raise the error again.
    return any(may_need_more_retries(part, is_concurrent or node["kind"] in CONCURRENT) for part in parts)


class Oracle:
    def __init__(self, program, root, facts):
        self.program = program
        self.root = root
        self.facts = facts
        self.event = program["event"]
        self.nodes = {path: node for node, path in walk(program, root)}
        self.entries = defaultdict(list)
        for entry in facts.journal:
            self.entries[entry.event, entry.path].append(entry)
        self.cleanup = {
            path for each, node in self.nodes.items() if node["kind"] in CLEANUPS for path in self.rest(each)
        }
        self.undone = set()  # the paths in children that were undone, which a retry may replace
        for each, node in self.nodes.items():
            for part in list_parts(node, each) if node["kind"] in CHILDREN else ():
                paths = {path for _, path in walk(*part)}
                if any(self.entries["is undone", path] for path in paths):
                    self.undone |= paths
        self.results = flatten(facts.result)
        self.is_at_most_once = "is_at_most_once" in program
        self.once_tasks = [path for path, node in self.nodes.items() if node["kind"] == "once_task"]
        self.once_tasks += [f"{path}/other" for path in self.once_tasks if "is_bulk" in self.nodes[path]]
        # Whether a crash has cut off a task with at_most_once
        self.is_interrupted = any(
            self.entries["crashes", path]
            for path in (self.nodes if self.is_at_most_once else self.once_tasks)
        )

    def rest(self, path):
        """Return the paths inside a block, except for those in its first part."""
        return [each for part in list_parts(self.nodes[path], path)[1:] for _, each in walk(*part)]

    def may_repeat(self, path):
        if self.is_at_most_once:  # A task has no records, so each attempt repeats its steps.
            return len(self.entries["starts", self.root]) > 1
        if self.event in ("fork", "rewind"):
            return not self.entries["is kept", path]
        return (path in self.cleanup or path in self.undone) and self.event in OUTAGES

    def is_rightly_refused(self):
        """A retry stops if a cleanup has called the failed step in another asyncio task."""
        if not any(each.error.endswith("RepeatedCall") for each in self.facts.endings.values()):
            return False
        failing = {node["kind"] for node in self.nodes.values() if "fails" in node}
        return any(
            node["kind"] in failing and self.entries["takes effect", path]
            for each in self.cleanup
            if self.nodes[each]["kind"] in (*CONCURRENT, "wait_for")
            for node, path in walk(self.nodes[each], each)
        )

    def find_faults(self):
        if not self.is_rightly_refused():
            yield from self.check_ending()
        yield from self.check_order()
        yield from self.check_keys()
        yield from self.check_undos()
        yield from self.check_group_calls()
        yield from self.check_once_tasks()
        yield from self.check_once_root()
        if self.facts.status == "SUCCESS":
            yield from self.check_result()
        for path in self.nodes:
            if not self.may_repeat(path):
                yield from self.check_once(path)

    def check_ending(self):
        facts = self.facts
        allowed = {"ERROR" if can_fail(self.program, self.event == "lasting outage") else "SUCCESS"}
        if self.event == "cancel":
            allowed.add("CANCELLED")
        if self.entries["is refused a retry", ""]:
            allowed.add("ERROR")
        if self.is_at_most_once and self.is_interrupted and self.event not in RETRIES:
            allowed.add("ERROR")
        if facts.status not in allowed:
            yield Fault(f"the run is {facts.status}", str(facts.endings))
        if facts.retries > self.count_allowed_retries():
            yield Fault("one retry isn't enough", f"{facts.retries} retries")
        errors = [each.error for each in facts.endings.values() if each.status == "ERROR"]
        for error in {*errors, *(entry.value for entry in self.entries["is retried", ""])}:
            if not (
                error.endswith(EXPECTED_ERRORS) or (self.is_interrupted and error.endswith("TaskInterrupted"))
            ):
                yield Fault(f"a run fails with {error}", str(facts.endings))

    def count_allowed_retries(self):
        if may_need_more_retries(self.program) or can_fail(self.program, False):
            return math.inf
        if self.is_at_most_once:  # Each crash fails it.
            return 1 + sum(bool(self.entries["crashes", path]) for path in self.nodes)
        # The automatic retry leaves a failed task with at_most_once to a manual one.
        return 1 + (
            self.event in ATTEMPTS and any("fails" in self.nodes.get(path, ()) for path in self.once_tasks)
        )

    def has_failed(self, node, path):
        first = node["parts"][0]
        # A part that needs the service may have begun before or after the end of the outage.
        may_have = can_fail(first, self.event in OUTAGES) and f"{path} has failed" in self.results
        return may_have or can_fail(first, self.event == "lasting outage")

    def check_result(self):
        expected = predict(self.program, self.root, self.has_failed)
        if self.facts.result != expected:
            yield Fault("the result is wrong", f"{self.facts.result} instead of {expected}")
        for path in self.nodes.keys() & self.results:
            kind = self.nodes[path]["kind"]
            lacks_effect = kind in (*STEPS, "task", "once_task") and not self.entries["takes effect", path]
            if lacks_effect or (kind in ("atomic_step", "stream", "event") and not self.facts.writes[path]):
                yield Fault("an effect is lost", path)
        for path, node in self.nodes.items():
            if node["kind"] == "fallback" and not self.may_repeat(path):
                first = {each for _, each in walk(*list_parts(node, path)[0])}
                calls = [each for each in self.rest(path) if self.entries["takes effect", each]]
                if calls and first.intersection(self.results):
                    yield Fault("a step and its fallback both happen", path)

    def check_once(self, path):
        if self.facts.writes[path] > 1:
            yield Fault("a write is doubled", path)
        if self.facts.successes[path] > 1:
            yield Fault("a child succeeds twice", path)
        if self.nodes[path]["kind"] == "task" and len(self.entries["takes effect", path]) > 1:
            yield Fault("a task is enqueued twice", path)
        if len({entry.value for entry in self.entries["draws", path]}) > 1:
            yield Fault("a recorded value changes", path)

    def check_group_calls(self):
        """A retry keeps a finished sync step that is a task of a TaskGroup by itself."""
        if self.event not in RETRIES or any("crashes" in node for node in self.nodes.values()):
            return
        for each, node in self.nodes.items():
            if node["kind"] != "group" or "is_direct" not in node or "slots" in node:
                continue
            for part, path in list_parts(node, each):
                is_repeated = len(self.entries["takes effect", path]) > 1
                if part["kind"] == "sync_step" and is_repeated and not self.may_repeat(path):
                    yield Fault("a finished step of a group is repeated", path)

    def check_once_tasks(self):
        """A child with at_most_once starts again only if it has failed, and an operator has retried since."""
        started, succeeded = set(), set()
        for event, path, run, _ in self.facts.journal:
            if event == "is retried by hand":
                started &= succeeded
            elif path in self.once_tasks:
                may_be_new = self.may_repeat(
                    path.removesuffix("/other")
                )  # The call may enqueue another task.
                task = run if may_be_new else path
                if event == "takes effect":
                    succeeded.add(task)
                elif event == "starts":
                    if task in started:
                        yield Fault("a task with at_most_once starts again", path)
                    started.add(task)

    def check_once_root(self):
        """Only a manual retry repeats an attempt of a root with at_most_once, or starts it after a crash."""
        attempts, has_crashed = set(), False
        crashed = set()  # A step notes "crashes" each time, but only does so once.
        for event, path, _, attempt in self.facts.journal if self.is_at_most_once else ():
            if event == "is retried by hand":
                attempts, has_crashed = set(), False
            elif event == "crashes" and path not in crashed:
                crashed.add(path)
                has_crashed = True
            elif event == "starts":
                if has_crashed or attempt in attempts:
                    yield Fault("a root with at_most_once starts again", f"attempt {attempt + 1}")
                attempts.add(attempt)

    def check_order(self):
        delivered = set()
        is_late = {}
        repeated = []
        for event, path, _, value in self.facts.journal:
            if event.startswith("is called"):
                is_late[path] = event == "is called late"
            elif event == "returns":
                delivered.add(path)
                if value != path:
                    yield Fault("a call gets a wrong result", f"{path} gets {value}")
            elif event == "begins" and path in delivered and not self.may_repeat(path):
                repeated.append(path)
            elif self.is_at_most_once:
                pass  # A task makes no durable calls, so its asyncio tasks keep running, as in a view.
            elif event == "begins" and is_late[path] and path not in self.cleanup:
                yield Fault("a step begins after its run has failed", path)
        # A sync function gets the result of a step before it learns that a cancel has discarded it.
        if len(repeated) > (self.event == "resume" and "is_sync" in self.program):
            yield Fault("a delivered step is repeated", str(repeated))

    def check_keys(self):
        calls = {
            (each.path, each.value) for each in self.facts.journal if each.event == "begins" and each.value
        }
        calls = [(path, key) for path, key in calls if not self.may_repeat(path)]
        if not len(calls) == len(dict(calls)) == len({key for _, key in calls}):
            yield Fault("calls and idempotency keys don't match", str(sorted(calls)))

    def check_undos(self):
        parts = [path for _, path in list_parts(self.program, self.root)]
        reached = [
            each for each in parts if any(f"{e.path}/".startswith(f"{each}/") for e in self.facts.journal)
        ]
        for path, node in self.nodes.items():
            if node["kind"] != "undoable_step" or not self.entries["returns", path] or self.may_repeat(path):
                continue
            # continue_as_new() forgets the undos so far, and a cancel may come just after it.
            is_in_last = self.event != "cancel" and f"{path}/".startswith(f"{reached[-1]}/")
            status = self.facts.endings[self.entries["returns", path][0].run].status
            allowed = {0} if status == "SUCCESS" else {1}
            if "continues" in self.program and not is_in_last:
                allowed.add(0)
            if (count := len(self.entries["is undone", path])) not in allowed:
                yield Fault("the undos are wrong", f"{path} is undone {count} times, and its run is {status}")
