"""Tracks the current step, and lets tests inject faults around it."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from contextvars import ContextVar
from types import TracebackType
from typing import NamedTuple

from django_durable.exceptions import OutsideWorkflow


class StepContext(NamedTuple):
    """The step whose body runs now; `attempt` counts from 1."""

    workflow_id: str | None
    number: int | None
    name: str
    attempt: int = 1
    due: float | None = None
    limit: asyncio.Timeout | None = None  # the timeout of an async step

    def remaining(self) -> float | None:
        """Seconds left of this attempt's timeout, below 0 once it is over; None: it has none."""
        return None if self.due is None else self.due - time.monotonic()


step_here: ContextVar[StepContext | None] = ContextVar("durable_step", default=None)


@contextmanager
def untimed() -> Iterator[None]:
    """Pause the timeout of the current async step during the block."""
    step = step_here.get()
    due = None if step is None or step.limit is None else step.limit.when()
    if step is None or step.limit is None or due is None:
        yield
        return
    began = time.monotonic()
    step.limit.reschedule(None)
    try:
        yield
    finally:
        step.limit.reschedule(due + time.monotonic() - began)


# hooks for tests to inject faults: called before and after a step's body, and may raise
interruptions: list[Callable[[StepContext, str], None]] = []

# context managers that wrap each step's body, such as tracing spans
around_steps: list[Callable[[StepContext], AbstractContextManager[None]]] = []


class running_step:
    """A context manager for the body of a step."""

    __slots__ = ("_around", "_step", "_token")

    def __init__(self, step: StepContext) -> None:
        self._step = step
        self._around = ExitStack() if around_steps else None

    def __enter__(self) -> None:
        for interrupt in interruptions:
            interrupt(self._step, "before")
        self._token = step_here.set(self._step)
        if self._around is not None:
            for surround in around_steps:
                self._around.enter_context(surround(self._step))

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if self._around is not None:
            self._around.__exit__(kind, error, traceback)
        try:
            for interrupt in interruptions if error is None else ():
                interrupt(self._step, "after")
        finally:
            step_here.reset(self._token)


def step_context() -> StepContext:
    """The step that runs here; raises OutsideWorkflow if none does."""
    step = step_here.get()
    if step is None:
        raise OutsideWorkflow("step_context()", "a step that runs")
    return step


def step_number() -> int | None:
    """The number of the step that runs here, if one does."""
    step = step_here.get()
    return None if step is None else step.number
