"""Holds the state of the run that executes in the current context.

Imports no models, so that declarations can be made before Django has loaded them.
"""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, ClassVar

from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.utils.functional import cached_property

from django_durable.claimed_run import Fence, Run
from django_durable.exceptions import (
    AnotherThread,
    DeadlinePassed,
    GivenUp,
    InsideTransaction,
    InsideWorkflow,
    OutsideWorkflow,
)
from django_durable.runs.checkpoints import Checkpoint, Receipt, Recorder, StepNumber, StoredCheckpoint
from django_durable.runs.steps_to_repeat import FailureOrigin, SeenFailures
from django_durable.runs.witnesses import Witnesses, track
from django_durable.workflows.branch_state import Branches
from django_durable.workflows.durable_call import NonBlocking, Operation, Raised
from django_durable.workflows.ignored_cancels import slow_down
from django_durable.workflows.lost_connections import LostConnections
from django_durable.workflows.replay import is_light, mismatch
from django_durable.workflows.result_order import ResultOrder
from django_durable.workflows.step_context import step_here
from django_durable.workflows.step_numbers import LAST, Numbering, current_task
from django_durable.workflows.tasks_of_sync_bodies import SyncBodyTasks

AwaitOnLoop = Callable[["WorkflowContext", Awaitable[Any]], Any]
StepCaller = Callable[["WorkflowContext", Any, tuple[Any, ...], dict[str, Any]], Any]

GIVEN_UP = "durable.given_up"  # the recorded name of a cancelled call in an async body


@dataclass(eq=False)
class WorkflowContext:
    """The state of one execution of a run. Parts that only durable calls need are created lazily.

    A call takes its number when it is made, so concurrent calls are numbered in source order; each async task
    counts separately. Once the run is lost or has diverged, every durable call raises that error, even if the
    body caught it before. Only the body's own `threads` may take numbers. `in_flight` is the receipt of the
    last checkpoint until its commit is confirmed: a sync body continues up to its next durable call.
    """

    is_dry_run: ClassVar[bool] = False  # a dry run writes nothing

    run: Run
    history: dict[int, StoredCheckpoint]
    recorder: Recorder
    using: str
    call_step: StepCaller
    due: float | None = None  # the deadline, by the monotonic clock
    atomic_depth: int = 0
    is_async: bool = False
    # the topics that had messages when they were last read; None: not read yet
    topics: frozenset[str] | None = None
    topics_until: float = 0.0  # by the monotonic clock; then they are read again
    await_on_loop: AwaitOnLoop | None = None  # runs the async and isolated steps of a sync body
    calls: int = 0  # how many step numbers were taken
    broken_by: BaseException | None = None
    in_flight: Receipt | None = None
    refusals: int = 0
    was_told_to_stop: bool = False  # cancelled() has returned True
    given_up: dict[int, int] = field(default_factory=dict)  # step number -> `calls` when it was cancelled
    began: float = field(default_factory=time.monotonic)
    is_over: bool = False  # an async body has returned, or raised
    reported_at: float = -math.inf  # monotonic time of the last progress report
    cancel_checked_at: float = -math.inf  # monotonic time of the last check for cancellation
    threads: set[int] = field(default_factory=lambda: {threading.get_ident()})
    _connection: BaseDatabaseWrapper | None = None  # of a sync body's thread
    witnesses: Witnesses = field(init=False)

    def __post_init__(self) -> None:
        self.witnesses = track(self.fence)

    @cached_property
    def lost_connections(self) -> LostConnections:
        return LostConnections(f"the body of {self.run.name}", self.run.id, self.using)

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
    def sync_body_tasks(self) -> SyncBodyTasks:
        return SyncBodyTasks()

    @property
    def fence(self) -> Fence:
        return self.run.fence

    @property
    def is_due(self) -> bool:
        return self.due is not None and time.monotonic() >= self.due

    def refuse_open_transaction(self, call: str) -> None:
        """Raise InsideTransaction in the body's own transaction: a checkpoint would outlive its rollback."""
        if self.is_async or threading.get_ident() not in self.threads:
            return
        if self._connection is None and current_task() is None:  # Django gives a task another connection
            self._connection = connections[self.using]
        if self._connection is not None and len(self._connection.atomic_blocks) > self.atomic_depth:
            raise InsideTransaction(
                call, "a rollback would undo its record. Move the whole atomic() block into a step"
            )

    def begin_call(self, name: str, title: str) -> tuple[StepNumber, StoredCheckpoint | None]:
        """Number a durable call, and find its checkpoint. Error messages refer to it by `title`."""
        self.refuse_open_transaction(title)
        number = self.take_number()
        return number, self.find(number, name)

    def take_number(self) -> StepNumber:
        """Wait until the last checkpoint is committed, and return the next step number."""
        if threading.get_ident() not in self.threads:
            raise AnotherThread(self.run.id)
        self.await_checkpoints()
        if self.broken_by is None and self.is_due:
            self.broken_by = DeadlinePassed(self.run.id)
        if self.broken_by is not None:
            self.refusals += 1
            slow_down(self.run, self.refusals, self.broken_by)
            raise self.broken_by
        self.calls += 1
        return self.numbering.take()

    def find(self, number: int, name: str) -> StoredCheckpoint | None:
        """The checkpoint of this number; raises UnexpectedStep if another call was recorded there."""
        recorded = self.history.get(number)
        if recorded is not None and recorded.name == GIVEN_UP and self.is_async:
            return None  # `give_up_again` waits for the cancellation first
        if recorded is not None and (error := mismatch(self.run.id, recorded, name)) is not None:
            self.broken_by = error
            raise error
        return recorded

    def on_loop_if_recorded(self, operation: Operation, *numbers: int) -> Operation | NonBlocking:
        """Keep a call on the event loop if its step numbers, by default the last one, are recorded."""
        rows = [self.history.get(number) for number in numbers or [self.numbering.last]]
        is_replay = all(row is not None and row.error is None and is_light(row) for row in rows)
        return NonBlocking(operation) if is_replay else operation

    def record(self, checkpoint: Checkpoint) -> None:
        """Hand a checkpoint to the recorder. In an async body, also wait for its commit."""
        receipt = self.hand_over(checkpoint)
        if receipt is not None:
            self.await_commit(receipt)

    def hand_over(self, checkpoint: Checkpoint) -> Receipt | None:
        """Submit a checkpoint. Async bodies get the receipt, as `in_flight` would block other tasks."""
        try:
            receipt = self.recorder.hand_over(checkpoint)
        except BaseException as error:
            self.broken_by = self.broken_by or error
            raise
        if self.is_async:
            return receipt
        self.in_flight = receipt
        return None

    def await_checkpoints(self) -> None:
        """Wait until all checkpoints are committed."""
        receipt, self.in_flight = self.in_flight, None
        if receipt is not None:
            self.await_commit(receipt)

    def await_commit(self, receipt: Receipt) -> None:
        """Wait for the commit of a checkpoint. A failure ends the execution."""
        try:
            receipt.wait()
        except BaseException as error:
            self.broken_by = self.broken_by or error
            raise

    def unwrap(self, result: Any) -> Any:
        """Return the value of a durable call, or raise its error."""
        if isinstance(result, Raised):
            self.note_failure(*result)
            raise result.error
        return result

    def note_failure(self, error: BaseException, steps: tuple[int, ...]) -> None:
        self.failures.note(error, self.numbering.ordinals(steps), self.calls)

    def origin_of(self, error: BaseException) -> FailureOrigin | None:
        """Return the steps that a retry must drop, including calls cancelled because of the failure."""
        origin = self.failures.origin_of(error, self.calls)
        if origin is None:
            return None
        given_up = tuple(number for number, reach in self.given_up.items() if reach >= origin.then - 1)
        origin = origin._replace(steps=tuple(sorted({*origin.steps, *self.numbering.ordinals(given_up)})))
        if not self.numbering.has_branches:
            return origin
        dropped = {*self.numbering.numbers(origin.steps), *self.numbering.taken_from(origin.then)}
        return FailureOrigin(tuple(sorted(dropped)), LAST)

    def refuse_unwanted_result(self, number: int) -> None:
        """Raise if the body was cancelled in this call, or if cancelled() may have cut the step short."""
        if self.was_told_to_stop and self.broken_by is not None:
            raise self.broken_by
        if number in self.given_up:
            raise GivenUp(f"call {number} of workflow {self.run.id!r} was given up")

    def was_given_up(self, number: int) -> bool:
        """Whether an earlier execution recorded this call as cancelled."""
        recorded = self.history.get(number)
        return recorded is not None and recorded.name == GIVEN_UP

    @property
    def is_ending(self) -> bool:
        """Whether what the body does from here on makes no difference to the run."""
        return self.is_over or self.is_due or self.broken_by is not None

    def refuse_live(self, number: int, name: str) -> None:
        """Do nothing here. A dry run overrides this to refuse calls that are not recorded."""


_workflow: ContextVar[WorkflowContext | None] = ContextVar("durable_workflow", default=None)


class running_workflow:
    """Makes `context` the current run within the block; with None, the block is outside any run."""

    __slots__ = ("_context", "_token")

    def __init__(self, context: WorkflowContext | None) -> None:
        self._context = context

    def __enter__(self) -> None:
        self._token = _workflow.set(self._context)

    def __exit__(self, *_: object) -> None:
        _workflow.reset(self._token)


def current() -> WorkflowContext | None:
    """Return the current run's context if called from its body; None in a step or outside a run."""
    return None if step_here.get() is not None else _workflow.get()


def enclosing_workflow() -> WorkflowContext | None:
    """Return the current run's context if called from its body or one of its steps."""
    return _workflow.get()


def required(call: str) -> WorkflowContext:
    context = current()
    if context is None:
        step = step_here.get()
        instead = f"step {step.name!r} calls it: do that in the body, between two steps" if step else ""
        raise OutsideWorkflow(call, instead=instead)
    return context


def refuse_inside(call: str) -> None:
    """Raise InsideWorkflow in a body, for calls whose result could differ in a replay."""
    if current() is not None:
        raise InsideWorkflow(call)


def workflow_id() -> str | None:
    """The id of the run that is executing here, in its body or in a step of it."""
    context = _workflow.get()
    return None if context is None else context.run.id
