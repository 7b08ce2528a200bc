"""Injects step failures and worker crashes in tests."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any, Literal

from django_durable.core.validators import check_integer
from django_durable.decorators import Step
from django_durable.exceptions import InvalidOption, Superseded
from django_durable.exceptions.messages import quoted
from django_durable.workflows.runtime.context import StepContext, enclosing_workflow, interruptions

Error = BaseException | type[BaseException]
MOMENTS = ("before", "after")


class Hits:
    """Counts how often the fault was injected."""

    def __init__(self) -> None:
        self.count = 0


@contextmanager
def fail_step(step: Any, error: Error, *, times: int = 1) -> Iterator[Hits]:
    """Make the next `times` attempts of a step raise `error` instead of executing, within the block.

    `step` is a step or its name. Raise AssertionError at the end of the block if the error was never
    injected.
    """
    with _inject_fault(_get_name(step), "before", times, lambda: error) as hits:
        yield hits


@contextmanager
def crash_at(step: Any, *, when: Literal["before", "after"] = "before", times: int = 1) -> Iterator[Hits]:
    """Simulate a worker crash at a step, within the block.

    The crash happens either before the step executes, or after it executes but before its result is recorded.
    `drain()` then recovers the run and replays it, as another worker would. Raise AssertionError at the end
    of the block if no crash happened.
    """
    if when not in MOMENTS:
        raise InvalidOption(f"when must be 'before' or 'after', got {quoted(when)}")
    with _inject_fault(_get_name(step), when, times, _build_crash) as hits:
        yield hits


class Crash(Superseded):
    """A simulated worker crash, after which the execution writes nothing more."""


def _build_crash() -> Error | None:
    run = enclosing_workflow()
    return None if run is None else Crash(run.fence)


@contextmanager
def _inject_fault(name: str, when: str, times: int, error: Callable[[], Error | None]) -> Iterator[Hits]:
    check_integer("times", times)
    hits, ran = Hits(), dict[str, None]()

    def interrupt(context: StepContext, moment: str) -> None:
        ran[context.name] = None
        fault = error() if (moment, context.name) == (when, name) and hits.count < times else None
        if fault is not None:
            hits.count += 1
            raise fault

    interruptions.append(interrupt)
    try:
        yield hits
    finally:
        interruptions.remove(interrupt)
    if not hits.count:
        steps = ", ".join(map(repr, ran)) or "none"
        raise AssertionError(f"The fault was never injected {when} step {name!r}. Steps that ran: {steps}")


def _get_name(step: Any) -> str:
    unbound = step.func if isinstance(step, partial) else step  # Unwrap a step that is bound to an instance.
    if isinstance(unbound, Step):
        return unbound.name
    if not isinstance(step, str):
        raise InvalidOption(f"expected a @step function or its name, got {quoted(step)}")
    return step
