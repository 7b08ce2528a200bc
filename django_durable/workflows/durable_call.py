"""Defines a durable call, and what it can wait for.

A durable call is a generator (`Operation`) that yields what it waits for: `Pause` (short), `Wait` (the run
may suspend), `AwaitAttempt` (the body of an async step) or `Commit` (a checkpoint of an async body). It must
check again after each yield. It returns the call's value, or `Raised`.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Generator
from functools import partial
from typing import Any, NamedTuple

from django_durable.runs.checkpoints import Receipt, StoredCheckpoint

Operation = Generator[Any, Any, Any]


class Pause(NamedTuple):
    """A short wait that keeps the slot."""

    seconds: float


class NonBlocking(NamedTuple):
    """A call that sends no query before its first yield, so that part can run on the event loop."""

    operation: Operation


class OnLoop(partial[Awaitable[Any]]):
    """A durable call that is awaited directly on the event loop. Its one argument is `on_cancel`."""


class AwaitAttempt(NamedTuple):
    """A request to await one attempt of an async step, which returns (value, error)."""

    body: Awaitable[tuple[Any, BaseException | None]]


class Commit(NamedTuple):
    """A request to wait until a checkpoint is committed."""

    receipt: Receipt


class FromRecord(NamedTuple):
    """A call that is replayed from its checkpoint without a query."""

    recorded: StoredCheckpoint


DurableCall = Operation | NonBlocking | OnLoop | FromRecord


class Raised(NamedTuple):
    """The call's result is this error; `steps` are the numbers under which it is recorded."""

    error: BaseException
    steps: tuple[int, ...] = ()


def converted(operation: Operation, becomes: Callable[[Any], Any]) -> Operation:
    """Run the operation and apply `becomes` to its value. Errors pass through."""
    value = yield from operation
    return value if isinstance(value, Raised) else becomes(value)


def at_once(result: Any) -> Operation:
    """Make an operation that never waits, from a result or from a function that returns one."""
    return result() if callable(result) else result
    yield
