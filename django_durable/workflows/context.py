"""Knows which run executes here.

Imports no models, so that declarations can be made before Django has loaded them.
"""

from __future__ import annotations

import logging
import math
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, ClassVar

from django.utils.functional import cached_property

from django_durable.claimed_run import Fence, Run
from django_durable.exceptions import (
    AnotherThread,
    CallLeftBehind,
    DeadlinePassed,
    GivenUp,
    InsideWorkflow,
    OutsideWorkflow,
    UnexpectedStep,
    UnknownPatch,
)
from django_durable.runs.step_record import Checkpoint, Receipt, Recorded, Recorder, StepNumber
from django_durable.runs.steps_to_repeat import FailureOrigin, SeenFailures
from django_durable.workflows.branches import Branches
from django_durable.workflows.lost_connections import LostConnections
from django_durable.workflows.replay import ResultOrder, SideBySide
from django_durable.workflows.step_context import step_here
from django_durable.workflows.step_numbers import LAST, Numbering

EventLoop = Callable[[Awaitable[Any]], Future[Any]]  # has something awaited there
StepCaller = Callable[["WorkflowContext", Any, tuple[Any, ...], dict[str, Any]], Any]

PATCH = "durable.patch:"  # begins the name of a patch's mark
GIVEN_UP = "durable.given_up"  # what a call is recorded as that an async body was cancelled in
REFUSALS = 100  # after which a body is taken for one that never ends by itself
REFUSED_FOR = 0.1  # seconds that each further call takes
GOES_ON = (
    "the body of workflow %s %s goes on although it was ended (%s): it catches BaseException, "
    "and keeps its slot until it returns or the process ends"
)

FEWER_CALLS = (
    "the body of workflow %s %s ended without a call of %r, which its history holds as number %d: was the "
    "code changed while it was under way?"
)

logger = logging.getLogger("django_durable.bodies")


@dataclass(eq=False)
class WorkflowContext:
    """One execution of one run. What only durable calls need is made at the first of them.

    Numbers are taken at the call, so that concurrent calls are numbered in source order; tasks of an async
    body count apart. Once the run is lost or has diverged, every further durable call says so again, whatever
    the body swallowed. Only the `threads` of the body itself may take numbers. `in_flight` is for what was
    recorded last, until it is known to be committed: a blocking body goes on as far as its next durable call.
    """

    is_rehearsal: ClassVar[bool] = False  # writes nothing

    run: Run
    history: dict[int, Recorded]
    recorder: Recorder
    using: str
    step_caller: StepCaller
    lost_connections: LostConnections
    atomic_depth: int = 0
    is_async: bool = False
    # that had messages when this execution began; None: that was not looked at
    topics: frozenset[str] | None = None
    topics_until: float = 0.0  # by the monotonic clock; then they are read again
    due: float | None = None  # the deadline, by the monotonic clock
    event_loop: EventLoop | None = None  # for the async steps of a body that is no coroutine
    calls: int = 0  # that took a number
    broken_by: BaseException | None = None
    in_flight: Receipt | None = None
    refusals: int = 0
    given_up: dict[int, int] = field(default_factory=dict)  # by number: the calls until then
    began: float = field(default_factory=time.monotonic)
    is_over: bool = False  # an async body has returned, or raised
    reported_at: float = -math.inf  # its progress, by the monotonic clock
    asked_at: float = -math.inf  # whether it goes on
    threads: set[int] = field(default_factory=lambda: {threading.get_ident()})

    @cached_property
    def numbering(self) -> Numbering:
        return Numbering(self.run.id, self.history)

    @cached_property
    def deliveries(self) -> ResultOrder:
        return ResultOrder(self.history if self.is_async else {}, self.numbering)

    @cached_property
    def branches(self) -> Branches:
        return Branches()

    @cached_property
    def failures(self) -> SeenFailures:
        return SeenFailures()

    @cached_property
    def side_by_side(self) -> SideBySide:
        return SideBySide()

    @property
    def fence(self) -> Fence:
        return self.run.fence

    @property
    def is_due(self) -> bool:
        return self.due is not None and time.monotonic() >= self.due

    def call_step(self, step: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        return self.step_caller(self, step, args, kwargs)

    def take_number(self) -> StepNumber:
        """The next, once what was recorded before it is committed."""
        if threading.get_ident() not in self.threads:
            raise AnotherThread(self.run.id)
        self.land()
        if self.broken_by is None and self.is_due:
            self.broken_by = DeadlinePassed(self.run.id)
        if self.broken_by is not None:
            self._slow_down()
            raise self.broken_by
        self.calls += 1
        return self.numbering.take()

    def _slow_down(self) -> None:
        """A body that catches all it is told and calls again, for ever maybe, must not keep a core busy."""
        self.refusals += 1
        if self.refusals == REFUSALS:
            logger.error(GOES_ON, self.run.name, self.run.id, self.broken_by)
        if self.refusals >= REFUSALS:
            time.sleep(REFUSED_FOR)

    def find(self, number: int, name: str) -> Recorded | None:
        """The checkpoint of this number; raises UnexpectedStep if another call was recorded there."""
        recorded = self.history.get(number)
        if recorded is not None and recorded.name == GIVEN_UP and self.is_async:
            return None  # who drives the call waits for the cancel first
        if recorded is not None and recorded.name != name:
            if recorded.name.startswith(PATCH):
                self.broken_by = UnknownPatch(self.run.id, number, recorded.name, f"calls {name!r} there")
            else:
                self.broken_by = UnexpectedStep(self.run.id, number, recorded.name, name)
            raise self.broken_by
        return recorded

    def refuse_left_behind(self) -> None:
        """Note that the code no longer fits if it has gone past a recorded call of a task, or under a key.

        A task that was cancelled may have come further the first time.
        """
        if self.broken_by is not None or self.branches.was_one_cancelled:
            return
        row = self.numbering.left_behind()
        if row is not None:
            self.broken_by = CallLeftBehind(self.run.id, row.step, row.name, row.key or "")

    def refuse_to_end(self) -> None:
        """Note, at the end of the body, why it is none: calls are recorded that only other code makes."""
        if not self.history:
            return
        self.refuse_left_behind()
        if self.broken_by is not None or self.branches.was_one_cancelled:
            return
        left = [
            row for row in self.history.values() if row.step > 0 and not self.numbering.has_taken(row.step)
        ]
        marks = [row for row in left if row.name.startswith(PATCH)]
        if marks:
            self.broken_by = UnknownPatch(self.run.id, marks[0].step, marks[0].name, "ends before that")
        elif left and not self.is_rehearsal:
            logger.warning(FEWER_CALLS, self.run.name, self.run.id, left[0].name, left[0].step)

    def record(self, checkpoint: Checkpoint) -> None:
        """Hand over what a durable call gave; a branch of an async body returns once it is committed."""
        receipt = self.hand_over(checkpoint)
        if receipt is not None:
            self.await_commit(receipt)

    def hand_over(self, checkpoint: Checkpoint) -> Receipt | None:
        """The receipt if the call has to wait for the commit: in flight it would hold up other branches."""
        try:
            receipt = self.recorder.hand_over(checkpoint)
        except BaseException as error:
            self.broken_by = self.broken_by or error
            raise
        if self.is_async:
            return receipt
        self.in_flight = receipt
        return None

    def land(self) -> None:
        """Return once all that was recorded is committed."""
        receipt, self.in_flight = self.in_flight, None
        if receipt is not None:
            self.await_commit(receipt)

    def await_commit(self, receipt: Receipt) -> None:
        """What keeps it from being committed ends the execution."""
        try:
            receipt.wait()
        except BaseException as error:
            self.broken_by = self.broken_by or error
            raise

    def note_failure(self, error: BaseException, steps: tuple[int, ...]) -> None:
        self.failures.note(error, self.numbering.ordinals(steps), self.calls)

    def origin_of(self, error: BaseException) -> FailureOrigin | None:
        """By the numbers that a retry has to drop, also those that the failure made the body give up."""
        origin = self.failures.origin_of(error, self.calls)
        if origin is None:
            return None
        given_up = tuple(number for number, reach in self.given_up.items() if reach >= origin.then - 1)
        origin = origin._replace(steps=tuple(sorted({*origin.steps, *self.numbering.ordinals(given_up)})))
        if not self.numbering.has_branches:
            return origin
        dropped = {*self.numbering.numbers(origin.steps), *self.numbering.taken_from(origin.then)}
        return FailureOrigin(tuple(sorted(dropped)), LAST)

    def refuse_given_up(self, number: int) -> None:
        """Raise GivenUp if the body was cancelled in this call, which may still go on."""
        if number in self.given_up:
            raise GivenUp(f"call {number} of workflow {self.run.id!r} was given up")

    def was_given_up(self, number: int) -> bool:
        """Whether an earlier execution recorded so."""
        recorded = self.history.get(number)
        return recorded is not None and recorded.name == GIVEN_UP

    @property
    def is_ending(self) -> bool:
        """Whether what the body does from here on makes no difference to the run."""
        return self.is_over or self.is_due or self.broken_by is not None

    def refuse_live(self, number: int, name: str) -> None:
        """Raise where nothing but what is recorded may be called."""


_workflow: ContextVar[WorkflowContext | None] = ContextVar("durable_workflow", default=None)


class running_workflow:
    """The block belongs to this body; None: what runs in it is no part of one."""

    __slots__ = ("_context", "_token")

    def __init__(self, context: WorkflowContext | None) -> None:
        self._context = context

    def __enter__(self) -> None:
        self._token = _workflow.set(self._context)

    def __exit__(self, *_: object) -> None:
        _workflow.reset(self._token)


def current() -> WorkflowContext | None:
    """The run whose body calls, unless the call comes from inside one of its steps."""
    return None if step_here.get() is not None else _workflow.get()


def surrounding() -> WorkflowContext | None:
    """The run in whose body or step the call is made."""
    return _workflow.get()


def required(call: str) -> WorkflowContext:
    context = current()
    if context is None:
        step = step_here.get()
        instead = f"step {step.name!r} calls it: do that in the body, between two steps" if step else ""
        raise OutsideWorkflow(call, instead=instead)
    return context


def refuse_inside(call: str) -> None:
    """Raise InsideWorkflow where a body calls what a replay could not answer alike."""
    if current() is not None:
        raise InsideWorkflow(call)


def workflow_id() -> str | None:
    """The id of the run that is executing here, in its body or in a step of it."""
    context = _workflow.get()
    return None if context is None else context.run.id
