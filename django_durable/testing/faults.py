"""Injects step failures and worker crashes in tests."""

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any, Literal, NamedTuple

from django.db import connections

from django_durable.core import compat
from django_durable.core.validators import check_integer
from django_durable.decorators import Step
from django_durable.exceptions import ContinuedAsNew, InvalidOption, Superseded, UnexpectedStep, UnknownPatch
from django_durable.exceptions.messages import quoted
from django_durable.testing.clock import refuse_in_production
from django_durable.workflows.runtime.context import StepContext, WorkflowContext, enclosing_workflow
from django_durable.workflows.runtime.hooks import Observer, observers

Error = BaseException | type[BaseException]
MOMENTS = ("before", "after")
PLACES = {
    "before": "before step {step!r} of {workflow!r}",
    "after": "after step {step!r} of {workflow!r} executed, but before its result was recorded",
    "committed": "after step {step!r} of {workflow!r} committed, but before its on_commit() callbacks ran",
    "end": "after the function of {workflow!r} ended, but before its outcome was recorded",
}
SKIPPED = (
    "workflow {!r} ended without calling {!r}, which its history has as step {}. It chooses its steps by a "
    "value that changes between replays. Read that value in a step."
)


class Hits:
    """Counts how many times `fail_step()` or `crash_at()` has injected its failure, in `count`."""

    def __init__(self) -> None:
        self.count = 0


@contextmanager
def fail_step(step: Any, error: Error, *, times: int = 1) -> Iterator[Hits]:
    """Make the next `times` attempts of a step raise `error` instead of executing, within the block.

    `step` is a step or its name. Raise AssertionError at the end of the block if the error was never
    injected.

    Example::

        fulfil.enqueue(42)
        with fail_step(charge, ConnectionError("The provider is down.")):
            drain()
    """
    refuse_in_production("fail_step()")
    with _inject_fault(_get_name(step), "before", times, lambda: error) as hits:
        yield hits


@contextmanager
def crash_at(step: Any, *, when: Literal["before", "after"] = "before", times: int = 1) -> Iterator[Hits]:
    """Simulate a worker crash at a step, within the block.

    The crash happens either before the step executes, or after it executes but before its result is recorded.
    `drain()` then recovers the run and replays it, as another worker would. Raise AssertionError at the end
    of the block if no crash happened.

    Example::

        run = fulfil.enqueue(42)
        with crash_at(charge, when="after"):
            drain()
        assert run.status == Status.SUCCEEDED
    """
    if when not in MOMENTS:
        raise InvalidOption(f"when must be 'before' or 'after', got {quoted(when)}")
    refuse_in_production("crash_at()")
    with _inject_fault(_get_name(step), when, times, _build_crash) as hits:
        yield hits


class Crash(Superseded):
    """A simulated worker crash. It stops the workflow function without recording anything more."""


class CrashPoint(NamedTuple):
    """A point in a workflow at which to simulate a crash, such as before the second call of a given step."""

    moment: str  # a key of PLACES, such as "before"
    workflow: str
    step: str
    nth: int  # 1 the first time that the point is reached, 2 the second time, and so on

    def __str__(self) -> str:
        place = PLACES[self.moment].format(step=self.step, workflow=self.workflow)
        return place if self.nth == 1 else f"{place} (occurrence {self.nth})"


class CrashPoints(Observer):
    """A context manager that simulates a worker crash when a run reaches the crash point `chosen`, if any.

    It also collects all the crash points that runs pass, so that `assert_survives()` can try each of them.
    """

    def __init__(self, chosen: CrashPoint | None) -> None:
        self.chosen = chosen
        self.reached: list[CrashPoint] = []
        self.divergences: list[str] = []  # how replays have departed from their histories
        self._counts: Counter[tuple[str, str, str]] = Counter()
        self._earlier_callbacks: dict[tuple[str, int | None], int] = {}  # callback counts before each step

    def __enter__(self) -> CrashPoints:
        observers.append(self)
        return self

    def __exit__(self, *_: object) -> None:
        observers.remove(self)

    def at_step(self, step: StepContext, moment: str) -> None:
        context = enclosing_workflow()
        if context is None:
            return
        # The trial's transaction keeps the callbacks pending until the drain calls them, after this hook.
        callbacks = compat.get_commit_hooks(connections[context.using])
        key = (context.run.id, step.number)
        if moment == "before":
            self._earlier_callbacks[key] = len(callbacks)
        elif moment == "committed" and len(callbacks) <= self._earlier_callbacks[key]:
            return
        should_crash = self._reach(moment, context, step.name)
        if should_crash:
            if moment == "committed":
                del callbacks[self._earlier_callbacks[key] :]
            raise Crash(context.fence)

    def after_body(self, context: WorkflowContext, error: BaseException | None) -> None:
        ending = context.stop.reason
        if isinstance(ending, UnexpectedStep | UnknownPatch):
            self.divergences.append(str(ending))
        elif ending is None or isinstance(ending, ContinuedAsNew):
            if error is ending and (skipped := context.fit.find_skipped()):
                self.divergences.append(SKIPPED.format(context.run.name, skipped[0].name, skipped[0].step))
            should_crash = self._reach("end", context)
            if should_crash:
                context.stop.replace(Crash(context.fence))

    def _reach(self, moment: str, context: WorkflowContext, step: str = "") -> bool:
        """Add this crash point to `reached`, and return whether it is the one chosen for the crash."""
        place = (moment, context.run.name, step)
        self._counts[place] += 1
        self.reached.append(CrashPoint(*place, self._counts[place]))
        return self.reached[-1] == self.chosen


def _build_crash() -> Error | None:
    run = enclosing_workflow()
    return None if run is None else Crash(run.fence)


@contextmanager
def _inject_fault(name: str, when: str, times: int, error: Callable[[], Error | None]) -> Iterator[Hits]:
    check_integer("times", times)
    hits, ran = Hits(), dict[str, None]()

    class Injector(Observer):
        def at_step(self, step: StepContext, moment: str) -> None:
            ran[step.name] = None
            fault = error() if (moment, step.name) == (when, name) and hits.count < times else None
            if fault is not None:
                hits.count += 1
                raise fault

    injector = Injector()
    observers.append(injector)
    try:
        yield hits
    finally:
        observers.remove(injector)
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
