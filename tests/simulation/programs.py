"""The workflows of the simulation. They interpret a random program, and `matches` says what it must return.

A program is a list of operations `[kind, label, *programs]`. Each operation returns its label, or the
results of its programs.
"""

from __future__ import annotations

import asyncio
import random
from collections.abc import Iterator
from itertools import count
from typing import Any, Protocol

from django.db import connection

import django_durable as durable
from django_durable import step, workflow
from django_durable.workflows.runtime.context import enclosing_workflow

Program = list[list[Any]]
STEPS = ("step", "atomic", "flaky", "slow", "fail")
SIMPLE = (*STEPS, "progress", "event", "nap", "sleep", "recv", "recv_briefly")
NESTED = ("child", "gather", "first", "talk", "branches", "continue")
SHORT, LONG = 0.02, 0.3  # seconds; a run is suspended for the long time, but not for the short one
CHILD_QUEUE = "children"


class Planned(Exception):
    """A failure that the program asks for."""


class Outside(Protocol):
    """The world, as workflows see it."""

    def step_begins(self, run: str, token: str, label: str) -> int:
        """Return how often this run has called the step."""

    def expects_message(self, run: str, topic: str, delay: float) -> None: ...

    def pause(self, seconds: float) -> None: ...


outside: Outside | None = None  # set for each seed


class Generator:
    """Makes programs from a few kinds of operation, which differ from seed to seed."""

    def __init__(self, rng: random.Random, *, fails: bool) -> None:
        self.rng = rng
        self._kinds = rng.sample(SIMPLE + NESTED, rng.randint(1, 4)) + rng.sample(
            STEPS[:2], rng.randint(1, 2)
        )
        self._kinds += ["fail", "fail"] * fails
        self._labels = count(1)

    def program(self, length: int, kinds: tuple[str, ...] = SIMPLE + NESTED) -> Program:
        allowed = [kind for kind in self._kinds if kind in kinds]
        return [self._operation(self.rng.choice(allowed)) for _ in range(length)]

    def _operation(self, kind: str) -> list[Any]:
        label = f"{kind}{next(self._labels)}"
        if kind == "talk":
            return [kind, label, [["listen", label], ["event", label]]]
        programs = {"child": 1, "gather": 2, "first": 2, "branches": 2}.get(kind, 0)
        lengths = [self.rng.randint(1, 2) if kind == "branches" else 1 for _ in range(programs)]
        return [kind, label, *(self.program(length, SIMPLE) for length in lengths)]


def operations(program: Program, *, of_children: bool = False) -> Iterator[list[Any]]:
    for operation in program:
        yield operation
        if of_children or operation[0] == "branches":
            for inner in operation[2:]:
                yield from operations(inner, of_children=of_children)


def matches(program: Program, results: Any, *, children_may_end: bool) -> bool:
    """Whether a run of this program may return these results."""

    def fits(operation: list[Any], value: Any) -> bool:
        kind, label, *programs = operation
        if kind in ("child", "first"):
            return any(fit(inner, value) for inner in programs)
        if kind in ("gather", "branches"):
            return len(value) == len(programs) and all(map(fit, programs, value))
        may_miss = kind == "recv_briefly" or (kind == "talk" and children_may_end)
        return value == label or (may_miss and value is None)

    def fit(program: Program, values: Any) -> bool:
        return isinstance(values, list) and len(values) == len(program) and all(map(fits, program, values))

    return fit(program, results)


def workflow_for(program: Program, *, is_async: bool = False) -> Any:
    return run_async if is_async or any(kind == "branches" for kind, *_ in program) else run_sync


def _begin(label: str) -> tuple[list[str], int]:
    """Return a step's result, which shows the claim that produced it, and the number of this call."""
    run = enclosing_workflow().run
    return [label, str(run.token)], outside.step_begins(run.id, str(run.token), label)


@step
def plain(label):
    return _begin(label)[0]


@step(atomic=True)
def atomic(label):
    result, _ = _begin(label)
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO ledger VALUES (%s, %s, %s)", [durable.workflow_id(), *result])
    return result


@step(max_attempts=3, interval=SHORT, backoff=LONG / SHORT)
def flaky(label):
    result, calls = _begin(label)
    if calls <= 1 + int(label[-1]) % 2:  # The second failure suspends the run.
        raise ConnectionError(label)
    return result


@step
def slow(label):
    result, _ = _begin(label)
    outside.pause(LONG)
    durable.progress(label)
    return result


@step
def fail(label):
    result, calls = _begin(label)
    if calls == 1:
        raise Planned(label)
    return result


@step
async def awaited(label):
    result, _ = _begin(label)
    await asyncio.sleep(SHORT)
    return result


STEP_FUNCTIONS = dict(zip(STEPS, (plain, atomic, flaky, slow, fail), strict=True))


def _expect(kind: str, label: str) -> float | None:
    """Ask the world for a message. Returns how long to wait for it."""
    outside.expects_message(durable.workflow_id(), label, 2.0 if kind == "listen" else 0.0)
    return LONG if kind == "recv_briefly" else None


@workflow(name="simulation.sync", backoff=lambda *_: SHORT)
def run_sync(program, done=()):
    results = list(done)
    for kind, label, *programs in program[len(done) :]:
        if kind == "continue":
            durable.continue_as_new(program, [*results, label])
        results.append(_perform(kind, label, programs))
    return results


def _perform(kind: str, label: str, programs: list[Program]) -> Any:
    child = run_sync.using(queue=CHILD_QUEUE)
    match kind:
        case "progress":
            durable.progress(label)
        case "event":
            durable.set_event(label, label)
        case "nap" | "sleep":
            durable.sleep(SHORT if kind == "nap" else LONG)
        case "recv" | "recv_briefly" | "listen":
            return durable.recv(label, _expect(kind, label))
        case "child":
            return child(*programs)
        case "gather":
            return durable.gather(*map(child.enqueue, programs))
        case "first":
            return durable.wait_first(*map(child.enqueue, programs)).result()
        case "talk":
            listener = child.enqueue(*programs)
            durable.send(listener, label, label)
            return durable.get_event(listener, label)
        case _:
            return STEP_FUNCTIONS[kind](label)[0]
    return label


@workflow(name="simulation.async", backoff=lambda *_: SHORT)
async def run_async(program, done=()):
    results = list(done)
    for kind, label, *programs in program[len(done) :]:
        if kind == "continue":
            durable.continue_as_new(program, [*results, label])
        results.append(await _aperform(kind, label, programs))
    return results


async def _branch(program: Program) -> list[Any]:
    return [await _aperform(kind, label, programs) for kind, label, *programs in program]


async def _aperform(kind: str, label: str, programs: list[Program]) -> Any:
    child = run_sync.using(queue=CHILD_QUEUE)
    match kind:
        case "progress":
            await durable.aprogress(label)
        case "event":
            await durable.aset_event(label, label)
        case "nap" | "sleep":
            await durable.asleep(SHORT if kind == "nap" else LONG)
        case "recv" | "recv_briefly":
            return await durable.arecv(label, _expect(kind, label))
        case "child":
            return await child.acall(*programs)
        case "gather":
            return await durable.agather(*[await child.aenqueue(each) for each in programs])
        case "first":
            return await (
                await durable.await_first(*[await child.aenqueue(each) for each in programs])
            ).aresult()
        case "talk":
            listener = await child.aenqueue(*programs)
            await durable.asend(listener, label, label)
            return await durable.aget_event(listener, label)
        case "branches":
            return await asyncio.gather(*map(_branch, programs))
        case "step":
            return (await awaited(label))[0]
        case _:
            return (await STEP_FUNCTIONS[kind].acall(label))[0]
    return label
