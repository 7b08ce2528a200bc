"""The workflows of the simulation. They interpret a random program, and `matches` says what it must return.

A program is a list of operations `[kind, label, *programs]`. Each operation returns its label, or the
results of its programs. The modules in `features` add more kinds.
"""

import asyncio
import random
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from itertools import count, product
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
SIDE_QUEUE = "side"  # never limited or paused
CUSTOMERS = ("customer:1", "customer:2")  # limit keys
INNER_PROGRAMS = {
    "child": 1,
    "gather": 2,
    "first": 2,
    "branches": 2,
    "follow": 1,
    "replace": 1,
    "in_order": 2,
    "task": 1,
}

ATOMIC = {"atomic"}  # the kinds that write to the ledger
FAILING = {"fail"}  # the kinds that may raise Planned
# By kind: a step, and a function that makes its arguments from a label.
STEP_FUNCTIONS: dict[str, tuple[Any, Callable[[str], tuple[Any, ...]]]] = {}
# By kind: a sync and an async function, which take the label and the programs.
OPERATIONS: dict[str, tuple[Callable[..., Any], Callable[..., Any]]] = {}


class Planned(Exception):
    """A failure that the program asks for."""


class Outside(Protocol):
    """The world, as workflows see it."""

    has_handlers: bool  # whether the runs that come after the first ones have a failure handler

    def step_is_called(self, run: str, token: str, label: str) -> None: ...

    def get_step(self, label: str, usual: Any) -> Any:
        """Return the step that the code of this worker calls here."""

    def attempting(self, run: str, token: str, label: str) -> AbstractContextManager[int]:
        """Surround an attempt of a step. The value is how many attempts this run has made of it."""

    def expects_message(self, run: str, topic: str, delay: float) -> None: ...

    def pause(self, seconds: float) -> None: ...

    def crash(self) -> None: ...

    def get_family(self, family: type) -> Any: ...


outside: Outside | None = None  # set for each seed


class Generator:
    """Makes programs from a few kinds of operation, which differ from seed to seed."""

    def __init__(self, rng: random.Random, more_kinds: list[str], *, fails: bool) -> None:
        self.rng = rng
        self._kinds = rng.sample(SIMPLE + NESTED, rng.randint(1, 4)) + rng.sample(
            STEPS[:2], rng.randint(1, 2)
        )
        self._kinds += ["fail", "fail"] * fails + more_kinds
        self._labels = count(1)

    def program(self, length: int, without: Sequence[str] = ()) -> Program:
        return self.program_of(
            self.rng.choices([kind for kind in self._kinds if kind not in without], k=length)
        )

    def simple_program(self, length: int = 1) -> Program:
        """Return a program that starts no other runs."""
        return self.program(length, without=[*NESTED, *INNER_PROGRAMS])

    def program_of(self, kinds: list[str]) -> Program:
        return [self._operation(kind) for kind in kinds]

    def in_branches(self, program: Program) -> Program:
        """Return a program that performs the two halves of this one concurrently, if that is possible."""
        if any(kind in NESTED or kind in INNER_PROGRAMS for kind, *_ in program):
            return program
        half = len(program) // 2
        return [["branches", f"branches{next(self._labels)}", program[:half], program[half:]]]

    def _operation(self, kind: str) -> list[Any]:
        label = f"{kind}{next(self._labels)}"
        if kind == "talk":
            return [kind, label, [["listen", label], ["event", label]]]
        if kind == "task":
            return [kind, label, self.program_of([self.rng.choice(["unrecorded", "spawn", "query"])])]
        programs = INNER_PROGRAMS.get(kind, 0)
        lengths = [self.rng.randint(1, 2) if kind == "branches" else 1 for _ in range(programs)]
        return [kind, label, *map(self.simple_program, lengths)]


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
        if kind in ("gather", "branches", "in_order"):
            return len(value) == len(programs) and all(map(fit, programs, value, strict=True))
        may_miss = kind == "recv_briefly" or (kind == "talk" and children_may_end)
        return value == label or (may_miss and value is None)

    def fit(program: Program, values: Any) -> bool:
        return (
            isinstance(values, list)
            and len(values) == len(program)
            and all(map(fits, program, values, strict=True))
        )

    return fit(program, results)


def workflow_for(
    program: Program, *, is_async: bool = False, is_ordered: bool = False, has_handler: bool = False
) -> Any:
    return WORKFLOWS[is_async or any(kind == "branches" for kind, *_ in program), is_ordered, has_handler]


def add_step(kind: str, function: Any, make_arguments: Callable = lambda label: (label,)) -> None:
    STEP_FUNCTIONS[kind] = function, make_arguments


@contextmanager
def attempting(label: str) -> Iterator[tuple[list[str], int]]:
    """Yield a step's result, which shows the claim that produced it, and the number of this attempt."""
    run = enclosing_workflow().run
    with outside.attempting(run.id, str(run.token), label) as number:
        yield [label, str(run.token)], number


def write_ledger(result: list[str]) -> None:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO ledger VALUES (%s, %s, %s)", [durable.workflow_id(), *result])


@step
def plain(label):
    with attempting(label) as (result, _):
        return result


@step(atomic=True)
def atomic(label):
    with attempting(label) as (result, _):
        write_ledger(result)
        return result


@step(max_attempts=3, interval=SHORT, backoff=LONG / SHORT)
def flaky(label):
    with attempting(label) as (result, calls):
        if calls <= 1 + int(label[-1]) % 2:  # The second failure suspends the run.
            raise ConnectionError(label)
        return result


@step
def slow(label):
    with attempting(label) as (result, _):
        outside.pause(LONG)
        durable.progress(label)
        return result


@step
def fail(label):
    with attempting(label) as (result, calls):
        if calls == 1:
            raise Planned(label)
        return result


@step
async def awaited(label):
    with attempting(label) as (result, _):
        await asyncio.sleep(SHORT)
        return result


for _kind, _step in zip((*STEPS, "awaited"), (plain, atomic, flaky, slow, fail, awaited), strict=True):
    add_step(_kind, _step)


def _expect(kind: str, label: str) -> float | None:
    """Ask the world for a message. Returns how long to wait for it."""
    outside.expects_message(durable.workflow_id(), label, 2.0 if kind == "listen" else 0.0)
    return LONG if kind == "recv_briefly" else None


def _get_child() -> Any:
    return workflow_for([], has_handler=outside.has_handlers).using(queue=CHILD_QUEUE)


def _prepare_call(kind: str, label: str) -> tuple[Any, tuple[Any, ...]]:
    run = enclosing_workflow().run
    outside.step_is_called(run.id, str(run.token), label)
    function, make_arguments = STEP_FUNCTIONS[kind]
    return outside.get_step(label, function), make_arguments(label)


def run_sync(program, done=()):
    results = list(done)
    for kind, label, *programs in program[len(done) :]:
        if kind == "continue":
            durable.continue_as_new(program, [*results, label])
        results.append(_perform(kind, label, programs))
    return results


def _perform(kind: str, label: str, programs: list[Program]) -> Any:
    child = _get_child()
    match kind:
        case "progress":
            durable.progress(label)
        case "event":
            durable.set_event(label, label)
        case "nap" | "sleep":
            durable.sleep(SHORT if kind == "nap" else LONG)
        case "recv" | "recv_briefly" | "listen" | "outwait":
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
        case _ if kind in OPERATIONS:
            return OPERATIONS[kind][0](label, *programs)
        case _:
            function, arguments = _prepare_call(kind, label)
            return function(*arguments)[0]
    return label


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
    child = _get_child()
    match kind:
        case "progress":
            await durable.aprogress(label)
        case "event":
            await durable.aset_event(label, label)
        case "nap" | "sleep":
            await durable.asleep(SHORT if kind == "nap" else LONG)
        case "recv" | "recv_briefly" | "outwait":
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
        case _ if kind in OPERATIONS:
            return await OPERATIONS[kind][1](label, *programs)
        case _:
            function, arguments = _prepare_call("awaited" if kind == "step" else kind, label)
            return (await (function if function.declaration.is_async else function.acall)(*arguments))[0]
    return label


@workflow(name="simulation.handler")
def handle_failure(run):
    return atomic(f"handle {run.id}")


def _declare(is_async: bool, is_ordered: bool, has_handler: bool) -> Any:
    name = f"simulation.{'async' if is_async else 'sync'}{'.ordered' * is_ordered}{'.handled' * has_handler}"
    options: dict[str, Any] = {"ordered": True, "limit_key": CUSTOMERS[0]} if is_ordered else {}
    options |= {"on_failure": handle_failure} if has_handler else {}
    return workflow(name=name, backoff=lambda *_: SHORT, **options)(run_async if is_async else run_sync)


WORKFLOWS = {traits: _declare(*traits) for traits in product([False, True], repeat=3)}
