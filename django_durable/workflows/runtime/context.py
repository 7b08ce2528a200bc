"""Holds the state of the current run and step.

This module imports no models, so that workflows and steps can be declared before Django has loaded them.
"""

from __future__ import annotations

import asyncio
import logging
import math
import threading
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterator, MutableMapping, Sequence
from concurrent.futures import Future, wait
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from contextvars import Context, ContextVar
from dataclasses import dataclass
from functools import partial
from types import CodeType, TracebackType
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple

from asgiref.sync import sync_to_async
from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.utils.functional import cached_property

from django_durable import compat, exceptions
from django_durable.core.header_keys import TASKLESS_HEADER
from django_durable.core.obstacles import Obstacle
from django_durable.core.record_names import ASYNCIO_TIMER, GIVEN_UP
from django_durable.core.run import Fence, Run, Wait, Waiting
from django_durable.database.retry import UserCodeRetryState
from django_durable.registry import workflows
from django_durable.runs.checkpoints import (
    Checkpoint,
    FailureOrigin,
    SeenFailures,
    StepNumber,
    StoredCheckpoint,
)
from django_durable.runs.writes import Change, Children, ChildrenRejected, Ending, Receipt, Write
from django_durable.workflows.replay.branches import Branches, SyncBodyTasks
from django_durable.workflows.replay.commit_order import CommitOrder
from django_durable.workflows.replay.fit import Fit
from django_durable.workflows.replay.legacy import CompatibleNumbering
from django_durable.workflows.replay.numbering import LAST, current_task
from django_durable.workflows.replay.records import NonBlocking, Operation, Raised, is_light
from django_durable.workflows.replay.result_order import ResultOrder
from django_durable.workflows.replay.wake_order import Awaited
from django_durable.workflows.runtime.awaited import AwaitedRuns

if TYPE_CHECKING:
    from django_durable.runs.writer import Writer

MAX_UNWRITTEN = 1000  # calls after which a body that only starts children waits for their commit
# Keeping the slot is cheaper than a suspension for SUSPENSION_COST seconds, plus REPLAY_COST for each call.
SUSPENSION_COST = 0.01
REPLAY_COST = 0.00005
MAX_PATIENCE = 0.1
REFUSALS = 100  # rejected calls after which a body is assumed to be looping forever
REFUSED_FOR = 0.1  # seconds by which each further call is delayed
STILL_RUNNING = (
    "The code of run %s %s is still running although its execution has ended (%s). It catches "
    "BaseException, and keeps its slot until it returns or the process exits."
)

AwaitOnLoop = Callable[["WorkflowContext", Awaitable[Any]], Any]
StepCaller = Callable[["WorkflowContext", Any, tuple[Any, ...], dict[str, Any]], Any]


logger = logging.getLogger("django_durable.bodies")


class AwaitableCall(NamedTuple):
    """The coroutine of a durable call, and the project's source line that made the call."""

    coroutine: Coroutine[Any, Any, Any]
    title: str
    place: tuple[CodeType, int] | None  # a function's code, and the offset of an instruction in it


class StepContext(NamedTuple):
    """The step that is currently running. `attempt` starts at 1."""

    workflow_id: str | None
    number: int | None
    name: str
    attempt: int = 1
    due: float | None = None
    limit: asyncio.Timeout | None = None  # the timeout of an async step

    @property
    def is_task(self) -> bool:
        """Whether this context describes a task in a separate process, rather than a step.

        Such a task is executed like a step, but has no step number.
        """
        return self.workflow_id is not None and self.number is None

    def remaining(self) -> float | None:
        """Return the seconds until this attempt times out (negative afterward), or None without a timeout."""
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


# Hooks through which tests inject faults. They are called before and after a step's body, and may raise.
interruptions: list[Callable[[StepContext, str], None]] = []

# Factories of context managers that wrap each step's body, such as tracing spans.
around_steps: list[Callable[[StepContext], AbstractContextManager[None]]] = []


class running_step:
    """A context manager that makes `step` the current step, and runs the tracing and test hooks around it."""

    __slots__ = ("_around", "_context", "_step", "_token")

    def __init__(self, step: StepContext) -> None:
        self._step = step
        self._around = ExitStack() if around_steps else None

    def __enter__(self) -> None:
        for interrupt in interruptions:
            interrupt(self._step, "before")
        self._token = step_here.set(self._step)
        self._context = _workflow.get()
        if self._context is not None and self._step.number is not None:
            self._context.running_steps[self._step.number] = self._step.name, time.monotonic()
        if self._around is not None:
            for surround in around_steps:
                self._around.enter_context(surround(self._step))

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if self._context is not None and self._step.number is not None:
            self._context.running_steps.pop(self._step.number, None)
        if self._around is not None:
            self._around.__exit__(kind, error, traceback)
        try:
            if error is None:
                for interrupt in interruptions:
                    interrupt(self._step, "after")
        finally:
            step_here.reset(self._token)


def step_context() -> StepContext:
    """Return the current step. Raise OutsideWorkflow if no step is running."""
    step = step_here.get()
    if step is None:
        raise exceptions.OutsideWorkflow("step_context()", "a running step")
    return step


def step_number() -> int | None:
    """Return the number of the current step, or None."""
    step = step_here.get()
    return None if step is None else step.number


def slow_down(run: Run, refusals: int, reason: BaseException) -> None:
    """Throttle a workflow function that keeps making calls after catching the exception meant to stop it."""
    if refusals == REFUSALS:
        logger.error(STILL_RUNNING, run.name, run.id, reason)
    if refusals >= REFUSALS:
        time.sleep(REFUSED_FOR)


@dataclass(slots=True)
class Mailbox:
    """Caches which topics have unread messages for a run, and notes when the run last sent a message.

    `recv()` uses this to skip queries, and to wait briefly for a reply instead of suspending the run.
    """

    topics: frozenset[str] | None = None  # the topics that had messages at the last read; None if unknown
    expires_at: float = 0.0  # the monotonic time at which `topics` must be read again
    sent_at_call: int | None = None  # how many step numbers a sync body had taken after its last send()

    def is_empty(self, topic: str) -> bool:
        """Return whether the cache shows no unread message on this topic.

        A stale answer is harmless, because a new message wakes the run.
        """
        return self.topics is not None and topic not in self.topics

    def forget_topics(self) -> None:
        self.expires_at = 0.0
        self.topics = None


@dataclass(slots=True)
class Throttles:
    """Tracks when progress() and cancelled() last used the database, to limit how often they do.

    The times are `time.monotonic()` values.
    """

    progress_due: float = -math.inf  # when the latest value is, or was, to be written
    cancel_checked_at: float = -math.inf
    has_checked_for_cancel: bool = False  # whether cancelled() was called since progress() last began a write


class WorkflowContext:
    """The state of one execution of a run, that is, of one call of its workflow function by a worker."""

    is_dry_run: ClassVar[bool] = False  # A dry run writes nothing.

    # Most executions never change the following defaults, so they are class attributes.

    # Where the body runs
    is_async: bool = False
    atomic_depth: int = 0  # how many atomic blocks were open before the body began, as in a test
    _connection: BaseDatabaseWrapper | None = None  # the connection of a sync body's thread
    is_on_other_loop: bool = False  # whether it runs on an async test's loop, which reports nothing
    call_variables: Context | None = None  # the context variables of an async body's background tasks

    # What the worker provides
    in_worker: bool = False  # False in tests, `start()` and isolated processes
    stopping: threading.Event | None = None  # set once the worker shuts down
    # Returns what the run has to wait for before it may begin another step, or None. See `gate`.
    get_gate_wait: Callable[[], str | None] = staticmethod(lambda: None)
    await_on_loop: AwaitOnLoop | None = None  # runs the async steps of a sync body
    # Futures that the worker resolves when it has executed these runs, or None if it had no slot to spare.
    end_futures: MutableMapping[str, Future[None]] | None = None

    # The calls so far
    calls: int = 0  # how many step numbers were taken
    enqueues: int = 0  # how many of them belong to enqueues
    # Whether the async function has tasks, timers or a history. Until it does, it needs no `deliveries`.
    may_race: bool = False
    last_result: int = 0  # the step number of the last result that the async function has received
    timer_records: Sequence[StoredCheckpoint] = ()  # They aren't calls, and are kept out of `history`.
    noted_wait: Awaited | None = None  # what the call that is beginning waits for, if it is a wait
    # The latest write of a sync workflow, which keeps running until it needs the commit. Writes are committed
    # in order, so earlier ones needn't be tracked.
    pending_write: Receipt | None = None
    commit_order: CommitOrder | None = None  # None until an async workflow executes concurrent calls
    batches_children: bool = True  # False once a batch has rejected children of this run
    # Whether the run has used on_duplicate="follow" or "replace". If it passed its own deduplication id, the
    # new run can't start until this one has ended.
    may_have_successor: bool = False

    # The end of the execution
    due: float | None = None  # the deadline on the monotonic clock
    # The exception that has ended the execution, as when another worker took over the run or the code no
    # longer matches its history. Every later durable call raises it again, even if it was caught.
    broken_by: BaseException | None = None
    refusals: int = 0  # how many calls have been rejected since `broken_by` was set
    was_told_to_stop: bool = False  # whether cancelled() has returned True
    is_over: bool = False  # whether the body has returned or raised

    def __init__(
        self,
        run: Run,
        history: dict[int, StoredCheckpoint],
        writer: Writer,
        using: str,
        call_step: StepCaller,
    ) -> None:
        self.run = run
        self.history = history
        self.may_race = bool(history)
        if history and min(history) < 0:
            self.timer_records = [row for row in history.values() if row.name == ASYNCIO_TIMER]
            self.history = {step: row for step, row in history.items() if row.name != ASYNCIO_TIMER}
        self.writer = writer
        self.using = using
        self.call_step = call_step
        self.began = time.monotonic()
        self.claimed_at = self.began  # earlier if the function has been called before under the same claim
        # The threads that run the workflow function. No others may make durable calls.
        self.threads = {threading.get_ident()}
        self.given_up: dict[int, int] = {}  # step number -> `calls` when it was cancelled
        self.running_steps: dict[int, tuple[str, float]] = {}  # number -> name and start
        self.thread_calls: set[Future[Any]] = set()  # unfinished calls that it gave to threads
        self.process_calls: list[object] = []  # its calls that have a task process
        self.obstacles: list[tuple[Obstacle, float]] = []  # what its code is waiting for, and since when
        self.unawaited: list[AwaitableCall] = []  # async calls that may not have been awaited yet

    @property
    def is_worker_stopping(self) -> bool:
        return self.stopping is not None and self.stopping.is_set()

    @cached_property
    def lost_connections(self) -> UserCodeRetryState:
        return UserCodeRetryState(self.using, f"run {self.run.name} {self.run.id}")

    @cached_property
    def numbering(self) -> CompatibleNumbering:
        return CompatibleNumbering(self.run.id, self.history, f'"{TASKLESS_HEADER}":' in self.run.headers)

    @cached_property
    def fit(self) -> Fit:
        return Fit(self)

    @cached_property
    def deliveries(self) -> ResultOrder:
        self.may_race = True
        return ResultOrder(self)

    @cached_property
    def branches(self) -> Branches:
        return Branches()

    @cached_property
    def background(self) -> set[asyncio.Task[None]]:
        return set()

    @cached_property
    def awaited(self) -> AwaitedRuns:
        return AwaitedRuns()

    @cached_property
    def mailbox(self) -> Mailbox:
        return Mailbox()

    @cached_property
    def throttles(self) -> Throttles:
        return Throttles()

    @cached_property
    def failures(self) -> SeenFailures:
        return SeenFailures()

    @cached_property
    def sync_body_tasks(self) -> SyncBodyTasks:
        return SyncBodyTasks()

    @property
    def suspends_early(self) -> bool:
        """Whether the run may be suspended in the same commit as a poll, before its function has exited."""
        is_task = workflows.get(self.run.name).may_do_without_steps
        # Threads and asyncio tasks may still be running the workflow's code, a Django task must first record
        # that it is waiting, and a signal receiver may reject the suspension.
        return not (self.is_async or self.thread_calls or is_task or self.writer.has_receivers())

    @property
    def patience(self) -> float:
        """How many seconds a sync workflow waits for a message or a child before the run is suspended.

        It keeps its worker slot meanwhile. The time grows with the number of calls that a replay would
        repeat.
        """
        return min(SUSPENSION_COST + REPLAY_COST * self.calls, MAX_PATIENCE)

    @property
    def is_plain_task(self) -> bool:
        """Whether this is a Django task that has at most enqueued others, and so is never replayed."""
        return self.calls == self.enqueues and workflows.get(self.run.name).may_do_without_steps

    def estimate_time(self) -> float:
        """Return a Unix time that is a little before the database's current time, without a query."""
        return self.run.started_us / 1_000_000 + time.monotonic() - self.claimed_at

    @property
    def fence(self) -> Fence:
        return self.run.fence

    @property
    def is_due(self) -> bool:
        return self.due is not None and time.monotonic() >= self.due

    @contextmanager
    def waiting_for(self, obstacle: Obstacle) -> Iterator[None]:
        """During the block, note that the run is waiting for a resource such as a connection or a process.

        The worker uses the note to report why the run isn't making progress.
        """
        wait = (obstacle, time.monotonic())
        self.obstacles.append(wait)
        try:
            yield
        finally:
            self.obstacles.remove(wait)

    def check_no_transaction(self, call: str) -> None:
        """Raise InsideTransaction if the workflow function has opened a transaction.

        The call is not allowed there, because its checkpoint would outlive a rollback.
        """
        if self.is_async or threading.get_ident() not in self.threads:
            return
        # Don't look the connection up from an asyncio task, because Django gives it a different one.
        if self._connection is None and current_task() is None:
            self._connection = connections[self.using]
        if self._connection is not None and compat.get_atomic_depth(self._connection) > self.atomic_depth:
            raise exceptions.InsideTransaction(
                call, "a rollback would undo its record. Move the whole atomic() block into a step"
            )

    def begin_call(
        self, name: str, title: str, *, waits: bool = True
    ) -> tuple[StepNumber, StoredCheckpoint | None]:
        """Assign a step number to a durable call, and return (number, checkpoint).

        The checkpoint is None if the call is new. `name` is the name that the checkpoint must have. `title`
        describes the call in error messages.
        """
        self.check_no_transaction(title)
        number = self.take_number(waits=waits)
        return number, self.find(number, name)

    def take_number(self, *, waits: bool = True) -> StepNumber:
        """Assign and return the next step number. If the workflow function must stop, raise the reason."""
        if threading.get_ident() not in self.threads:
            raise exceptions.AnotherThread(self.run.id)
        # A call that only submits another write can pass waits=False, because writes are committed in order.
        if self.pending_write is not None and (
            waits or self.pending_write.is_done or self.calls % MAX_UNWRITTEN == 0
        ):
            self.await_writes()
        if self.broken_by is None and self.is_due:
            self.broken_by = exceptions.DeadlinePassed(self.run.id)
        if self.broken_by is not None:
            self.refusals += 1
            slow_down(self.run, self.refusals, self.broken_by)
            raise self.broken_by
        self.calls += 1
        return self.numbering.take()

    def find(self, number: int, name: str) -> StoredCheckpoint | None:
        """Return this number's checkpoint, or None. Raise UnexpectedStep if it records a different call."""
        recorded = self.history.get(number)
        if recorded is not None and recorded.name == GIVEN_UP and self.is_async:
            return None  # `CallCancellation.expect()` waits for the cancellation first.
        if recorded is not None and recorded.name != name:
            self.fit.reject_call(recorded.step, recorded.name, name)
        return recorded

    def on_loop_if_recorded(self, operation: Operation, *numbers: int) -> Operation | NonBlocking:
        """Return `operation`, marked as safe for the event loop if it can be replayed without a query."""
        if not self.is_async:
            return operation
        rows = [self.history.get(number) for number in numbers or [self.numbering.last]]
        is_replay = all(row is not None and row.error is None and is_light(row) for row in rows)
        return NonBlocking(operation) if is_replay else operation

    def record(self, *writes: Checkpoint | Children, waits: bool = True, is_last: bool = False) -> Receipt:
        """Submit checkpoints or new child runs to be saved, and return a `Receipt` that tracks the commit.

        If the write fails, the workflow function is stopped.
        """
        # `is_last` means that the run is about to finish, so its result can share the transaction.
        receipts = [Receipt(write, is_last=is_last) for write in writes]
        receipt = receipts[-1]
        try:
            self._submit(*receipts)
        except BaseException as error:
            receipt.finish(error=error)
        # An async workflow can't leave the wait to its next call, which would block the event loop.
        if receipt.error is not None or (self.is_async and waits):
            self.await_commit(receipt)
        if not self.is_async:
            self.pending_write = receipt  # The next durable call waits for the commit.
        return receipt

    def commit(self, write: Write, suspension: Wait | None = None) -> Any:
        """Submit a database write, wait for it to commit, and return its result or raise its error."""
        receipt = Receipt(write, is_awaited=True)
        if suspension is None or not self.suspends_early:
            self._submit(receipt)
            return receipt.wait()
        # The write polls for what `suspension` describes, such as a message. If it finds nothing, the run may
        # be suspended in the same commit.
        step = write.params.get("step") if isinstance(write, Change) else None
        ending = Receipt(
            Ending(self.fence, Waiting(suspension), is_optional=True, step=step), is_awaited=True
        )
        self._submit(ending, receipt)
        is_suspended = ending.wait()
        if is_suspended:
            self.broken_by = exceptions.Suspended(suspension, is_written=True)
            raise self.broken_by
        return receipt.wait()

    async def commit_from_loop(self, change: Change) -> None:
        """Commit a write from the event loop. If it fails, stop the workflow function. Don't cancel this."""
        receipt = Receipt(change, is_awaited=True)
        if self.in_worker:  # Only a worker's writer takes a write without blocking.
            self._submit(receipt)
            loop = asyncio.get_running_loop()
            committed = asyncio.Event()
            receipt.then(partial(loop.call_soon_threadsafe, committed.set))
            await committed.wait()
        else:
            await sync_to_async(self._submit)(receipt)
        self.await_commit(receipt)

    def start_background(self, work: Coroutine[Any, Any, None]) -> None:
        """Start a task for a query that no call awaits. If it fails, the workflow function is stopped."""

        async def await_work() -> None:
            try:
                await work
            except BaseException as error:
                self.broken_by = self.broken_by or error
                self.branches.check_end()

        assert self.call_variables is not None, "an async body is executing"
        # The loop's task factory would make it a branch.
        task = asyncio.Task(await_work(), context=self.call_variables.copy())
        self.background.add(task)
        task.add_done_callback(self.background.discard, context=Context())

    def executing(self, numbers: Sequence[int]) -> AbstractContextManager[None]:
        """Return a context manager that keeps the result of an async workflow's new call in order."""
        if not self.numbering.is_concurrent:
            return nullcontext()
        self.commit_order = self.deliveries.commits
        return self.deliveries.executing(numbers)

    def _submit(self, *receipts: Receipt) -> None:
        if self.commit_order is not None:
            for receipt in receipts:
                self.commit_order.watch(receipt)
        self.writer.submit(*receipts)

    @contextmanager
    def joining(self) -> Iterator[Callable[[Write], Any]]:
        """Yield a function that executes a database write for this run.

        Inside `atomic()`, the write joins the caller's transaction. Otherwise, the function waits until the
        write has been committed separately.
        """
        with self.writer.joining() as join:
            yield lambda write: join(write) if connections[self.using].in_atomic_block else self.commit(write)

    def await_writes(self) -> None:
        """Wait until everything that a sync workflow has recorded is committed."""
        receipt = self.pending_write
        self.pending_write = None
        if receipt is not None:
            self.await_commit(receipt)

    def await_children(self) -> None:
        """Wait until the child runs that this workflow has just enqueued are committed.

        Until then, their insert may still be rejected because their ids already exist.
        """
        if self.pending_write is not None and type(self.pending_write.write) is Children:
            self.await_writes()

    def await_quick_child(self, child: str) -> None:
        """Wait briefly for a newly started child run to finish, in case this worker executes it.

        If it finishes in time, the parent gets its result without being suspended and replayed.
        """
        if (
            self.end_futures is not None
            and self.pending_write is not None
            and type(self.pending_write.write) is Children
        ):
            ended: Future[None] = Future()
            self.end_futures[child] = ended
            try:
                self.await_writes()
                wait([ended], self.patience)
            finally:
                self.end_futures.pop(child, None)

    def await_commit(self, receipt: Receipt) -> None:
        """Wait for a write to commit. If it fails, raise its error here and in later durable calls."""
        self.writer.exit_if_forked()
        try:
            receipt.wait()
        except BaseException as error:
            # Whatever the body did after it started rejected children is void, even continue_as_new().
            if isinstance(error, ChildrenRejected) or not self.broken_by:
                self.broken_by = error
            raise

    def unwrap(self, result: Any) -> Any:
        """Return the value of a durable call, or raise its error."""
        if isinstance(result, Raised):
            self.record_failure(*result)
            raise result.error
        return result

    def record_failure(self, error: BaseException, steps: tuple[int, ...]) -> None:
        self.failures.add(error, self.numbering.ordinals(steps), self.calls)

    def get_failure_origin(self, error: BaseException) -> FailureOrigin | None:
        """Return the recorded steps that a retry must delete after this error, or None if no step caused it.

        They include the calls that were cancelled because of the failure.
        """
        origin = self.failures.find_origin(error, self.calls)
        if origin is None:
            return None
        given_up = tuple(number for number, reach in self.given_up.items() if reach >= origin.then - 1)
        has_branches = self.numbering.has_branches
        failed = self.numbering.numbers(origin.steps) if has_branches else origin.steps
        dropped = {self.awaited.get_step_to_retry(step, self.history) for step in (*failed, *given_up)}
        if not has_branches:
            return origin._replace(steps=tuple(sorted(dropped)))
        dropped.update(self.numbering.taken_from(origin.then))
        return FailureOrigin(tuple(sorted(dropped)), LAST)

    def add_timers_to_retry(self, error: BaseException, origin: FailureOrigin | None) -> FailureOrigin | None:
        """Extend `origin` by the timers that ended with the failure, so that a retry starts them afresh."""
        if not (self.is_async and self.may_race):
            return origin
        cause = self.failures.find_origin(error, self.calls)
        timers = self.deliveries.timers.list_ended_since(self.calls if cause is None else cause.then - 1)
        if not timers:
            return origin
        origin = origin or FailureOrigin((), LAST)
        return origin._replace(steps=(*map(int, origin.steps), *timers))

    def check_result_wanted(self, number: int) -> None:
        """Raise an exception if this step's result must be discarded because of a cancellation."""
        # Once cancelled() has returned True, the step may have returned without finishing its work.
        if self.was_told_to_stop and self.broken_by is not None:
            raise self.broken_by
        if number in self.given_up:
            raise exceptions.GivenUp(f"call {number} of run {self.run.id!r} was given up")

    def was_given_up(self, number: int) -> bool:
        """Return whether the run's history records the call with this step number as cancelled."""
        recorded = self.history.get(number)
        return recorded is not None and recorded.name == GIVEN_UP

    @property
    def is_ending(self) -> bool:
        """Whether the workflow function has finished or must stop, and so can no longer affect the run."""
        return self.is_over or self.is_due or self.broken_by is not None

    def check_live_call(self, number: int, name: str) -> None:
        """Do nothing. A dry run overrides this method to reject calls that are not recorded."""


_workflow: ContextVar[WorkflowContext | None] = ContextVar("durable_workflow", default=None)
# The run whose async function is executing. This is None during that function's durable calls.
function_here: ContextVar[WorkflowContext | None] = ContextVar("durable_function", default=None)


class running_workflow:
    """Makes `context` the current run within the block; with None, the block is outside any run."""

    __slots__ = ("_context", "_token")

    def __init__(self, context: WorkflowContext | None) -> None:
        self._context = context

    def __enter__(self) -> None:
        self._token = _workflow.set(self._context)

    def __exit__(self, *_: object) -> None:
        _workflow.reset(self._token)


def current_workflow() -> WorkflowContext | None:
    """Return the run's context inside a workflow function, or None in a step or outside a run."""
    return None if step_here.get() is not None else _workflow.get()


def enclosing_workflow() -> WorkflowContext | None:
    """Return the current run's context if called from its workflow function or one of its steps."""
    return _workflow.get()


def required(call: str) -> WorkflowContext:
    context = current_workflow()
    if context is None:
        step = step_here.get()
        instead = f"step {step.name!r} calls it: do that between two steps instead" if step else ""
        if step is not None and step.is_task:
            instead = f"task {step.name!r} is isolated. Declare it with isolated=False, and isolate its steps"
        raise exceptions.OutsideWorkflow(call, instead=instead)
    return context


def check_outside_workflow(call: str) -> None:
    """Raise InsideWorkflow in a workflow function, for calls whose result could differ in a replay."""
    if current_workflow() is not None:
        raise exceptions.InsideWorkflow(call)


def workflow_id() -> str | None:
    """Return the current run's id inside a workflow function or one of its steps, otherwise None."""
    context = _workflow.get()
    return None if context is None else context.run.id
