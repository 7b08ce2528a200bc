"""Tracks the asyncio tasks ("branches") of an async workflow, and what they are waiting for.

Whether a task will continue by itself is a guess from the name and module of the function that it awaits. If
that is wrong, `fit` misjudges whether a replay has stalled, or `asyncio_tasks` cancels a cleanup early.
"""

import asyncio
from collections.abc import Callable, Container, Coroutine
from contextvars import Context
from dataclasses import dataclass, field
from typing import Any
from zlib import crc32

from django_durable.core import compat
from django_durable.core.run import Wait
from django_durable.workflows.replay.numbering import Branch, TaskScope
from django_durable.workflows.runtime.lines import DRIVERS, list_awaits
from django_durable.workflows.state.stop import Stop

MAX_QUEUED_CALLS = 100
THREAD_WAITS = {"to_thread", "SyncToAsync.__call__"}
# These waits can end without a durable call.
OUTSIDE_WAITS = THREAD_WAITS | {"Lock.acquire", "Semaphore.acquire", "sleep"}
TASK_WAITS = {"asyncio.locks", "asyncio.queues", "asyncio.tasks", "asyncio.taskgroups"}  # modules


class NamedHash:
    """Makes a future's hash depend on a name instead of its address.

    Sets of such futures, like those that `asyncio.wait()` returns, have the same order in every process.
    """

    def __init__(self, name: str, /, *args: Any, **kwargs: Any) -> None:
        self._hash = crc32(name.encode(errors="replace"))
        super().__init__(*args, **kwargs)

    def __hash__(self) -> int:
        return self._hash


class OrderedFuture(NamedHash, asyncio.Future[Any]):
    """A future that a workflow function has created, for example with `asyncio.shield()`."""


@dataclass(slots=True, weakref_slot=True)
class Branches:
    """Tracks the asyncio tasks of an async workflow, and what their durable calls are waiting for."""

    stop: Stop
    # Whether the function has tasks, timers or a history. Until it does, it needs no `ResultOrder`.
    may_race: bool = False
    is_on_other_loop: bool = False  # whether it runs on an async test's loop, which reports nothing
    last_result: int = 0  # the step number of the last result that it has received
    given_up: set[int] = field(default_factory=set)  # the step numbers of cancelled calls
    # Of those calls, the ones that a TaskGroup has cancelled, and that are its tasks by themselves.
    aborted: dict[int, asyncio.Task[Any]] = field(default_factory=dict)
    tasks: dict[asyncio.Task[Any], TaskScope] = field(default_factory=dict)  # unfinished tasks
    running: int = 0
    waits: list[Wait] = field(default_factory=list)
    leaves: asyncio.Event = field(default_factory=asyncio.Event)
    left_for: Wait | None = None
    has_other_timers: bool = False  # whether timers were pending at that point on an async test's loop
    has_lock_waits: bool = False  # whether tasks were waiting for locks that other runs may release
    stays_until: float = 0.0  # the monotonic time until which a wait for a lock postpones the suspension
    at_gate: list[TaskScope] = field(default_factory=list)  # the scopes whose steps may not begin yet
    has_cancelled_task: bool = False
    races: int = 0  # grows whenever a task fails, a timeout expires or `asyncio.wait()` returns
    has_refused: bool = False  # whether a task has begun a call after the function raised
    holds_calls: bool = False  # whether the function has ended, and new calls only wait to be cancelled
    forgotten_at: str | None = None  # the line of a task that the function should have awaited
    # For each task whose cancellation came too late for its last call, the error and the number of requests
    # that preceded it.
    postponed: dict[asyncio.Task[Any], tuple[asyncio.CancelledError, int]] = field(default_factory=dict)
    main: dict[asyncio.Task[Any], TaskScope] = field(default_factory=dict)  # the body's task, while it runs
    check_end: Callable[[], None] = lambda: None  # ends the body if `stop` has a reason
    cancel_task: Callable[[asyncio.Task[Any]], object] = asyncio.Task.cancel
    watcher: Any = None  # the `Watcher` that polls while tasks await the results of other runs
    thread_lines: dict[int, asyncio.Semaphore] = field(default_factory=dict)  # by the id of an executor
    background: set[asyncio.Task[None]] = field(default_factory=set)
    variables: Context | None = None  # the context variables of those background tasks

    def get_thread_line(self) -> asyncio.Semaphore:
        """Return the line in which the current task's calls wait for their thread."""
        # Code under async_to_sync() needs a line of its own. It has the thread that the others wait for.
        key = id(compat.get_parent_executor())
        if key not in self.thread_lines:
            self.thread_lines[key] = asyncio.Semaphore(MAX_QUEUED_CALLS)
        return self.thread_lines[key]

    def start_background(self, work: Coroutine[Any, Any, None]) -> None:
        """Start a task for a query that no call awaits. If it fails, the workflow function is stopped."""

        async def await_work() -> None:
            try:
                await work
            except BaseException as error:
                self.stop.set(error)
                self.check_end()

        assert self.variables is not None, "an async body is executing"
        # The loop's task factory would make it a branch.
        task = asyncio.Task(await_work(), context=self.variables.copy())
        self.background.add(task)
        task.add_done_callback(self.background.discard, context=Context())

    def started(self, task: asyncio.Task[Any], scope: TaskScope) -> None:
        self.tasks[task] = scope
        task.add_done_callback(self._on_task_done)

    def record_call(self, *, is_wait: bool) -> None:
        """Note that the current asyncio task has awaited a durable call, so that `get_callers()` lists it."""
        task = asyncio.current_task()
        if task is not None and task in self.tasks:
            self.tasks[task].mark_as_caller()
            self.tasks[task].may_be_dropped |= is_wait

    def note_timer(self, scope: TaskScope, *, is_sleep: bool) -> None:
        """Note that a timer of the code in this scope has fired."""
        self.races += not is_sleep
        if (task := scope.get_task_scope()) is not None:
            task.may_be_dropped = True

    def get_callers(self) -> set[asyncio.Task[Any]]:
        """Return the unfinished asyncio tasks that have made or awaited a durable call, such as a step."""
        return {task for task, scope in self.tasks.items() if scope.has_called and not task.done()}

    def is_only_aborted(self, number: int) -> bool:
        """Return whether this call is a task of a `TaskGroup`, and nothing but that group has cancelled it.

        Such a task may end normally. Any other request may be that of a task which awaits this one, and which
        would then lose its own cancellation.
        """
        return number in self.aborted and self.aborted[number].cancelling() == 1

    def get_unfinished(self) -> dict[asyncio.Task[Any], TaskScope]:
        """Return the workflow's unfinished asyncio tasks, including the one that runs its function."""
        return {task: scope for task, scope in (self.main | self.tasks).items() if not task.done()}

    def list_bystanders(self, waiting: Container[asyncio.Task[Any] | None]) -> list[asyncio.Task[Any]]:
        """Return the tasks that aren't in a durable call, but must not continue once the run is suspended.

        `waiting` holds the tasks that are waiting for a timer or a lock, which a replay starts again. Other
        tasks that have no part in any call are left out. They may be meant to outlive the workflow.
        """
        bystanders = []
        for task, scope in self.get_unfinished().items():
            for _, frame in list_awaits(task)[-1:]:
                takes_part = scope.has_called or task in self.main or task in waiting
                if takes_part and compat.get_module_name(frame) not in DRIVERS:
                    bystanders.append(task)
        return bystanders

    def is_at_gate_within(self, scope: TaskScope) -> bool:
        """Return whether a step of this scope, or of a task that it has started, is waiting at the gate."""
        return any(scope in waiting.walk_up() for waiting in self.at_gate)

    def count_cancellations(self) -> int:
        """Return the highest number of requests to cancel one of the unfinished asyncio tasks."""
        return max((task.cancelling() for task in self.get_unfinished()), default=0)

    def find_busy(self, functions: set[str] = OUTSIDE_WAITS) -> set[Branch]:
        """Return the branches whose asyncio tasks are currently awaiting one of `functions`.

        `functions` holds qualified names, such as "Lock.acquire". Awaits inside a step or another durable
        call don't count.
        """
        return {
            branch
            for task, scope in self.get_unfinished().items()
            for _, frame in list_awaits(task)[-1:]
            if frame.f_code.co_qualname in functions
            for branch in scope.branches
        }

    def find_wakeable(self, timed: Container[asyncio.Task[Any] | None]) -> set[Branch]:
        """Return the `Branch` objects of the asyncio tasks that are waiting for a timer or I/O.

        Unlike a task that waits for another task, these can continue by themselves, so they aren't stuck.
        `timed` holds the tasks that have a pending timer.
        """
        return {
            branch
            for task, scope in self.get_unfinished().items()
            if _is_wakeable(task, has_timer=task in timed)
            for branch in scope.branches
        }

    def _on_task_done(self, task: asyncio.Task[Any]) -> None:
        scope = self.tasks.pop(task)
        scope.runs_in = None
        scope.error = compat.peek_exception(task)
        self.races += isinstance(scope.error, Exception)
        if scope.error is None and not task.cancelled():
            value = asyncio.Task.result(task)  # A `WorkflowTask` would report its own method as a look.
            scope.error = value if issubclass(type(value), BaseException) else None
        if task.cancelled() or task.cancelling():
            self.has_cancelled_task = True
            for branch in scope.branches:
                branch.was_cancelled = True


def _is_wakeable(task: asyncio.Task[Any], *, has_timer: bool) -> bool:
    modules = [compat.get_module_name(frame) for _, frame in list_awaits(task)]
    if not modules or modules[-1] in DRIVERS:
        return False
    return has_timer or (awaits_plain_future(task) and modules[-1] not in TASK_WAITS)


def awaits_plain_future(task: asyncio.Task[Any]) -> bool:
    return type(compat.get_awaited_future(task)) in (asyncio.Future, OrderedFuture)
