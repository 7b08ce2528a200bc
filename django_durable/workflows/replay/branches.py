"""Keeps the asyncio tasks ("branches") of a workflow function in the same order in every replay.

An async workflow receives its results one at a time, in the order in which they were recorded, and reacts to
each before it gets the next. That holds for its first execution too.

A sync workflow can start tasks inside `asyncio.run()`. Only the order of their first calls is fixed, so a
second call raises AsyncBodyNeeded if it could race with another task.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from heapq import heappop, heappush
from itertools import count
from types import FrameType
from typing import Any, NamedTuple

from django_durable import compat
from django_durable.core.record_names import CURSOR, ENQUEUE, SLEEP, TIMERS
from django_durable.core.run import Wait
from django_durable.exceptions import AsyncBodyNeeded
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.workflows.replay.commit_order import CommitOrder
from django_durable.workflows.replay.numbering import Branch, Numbering, TaskScope, current_task

WHY = "several concurrent tasks make durable calls"
INSTEAD = "make the workflow async, so that a replay can tell their calls apart"
CHECK_INTERVAL = 0.1  # seconds between checks for a lost run while a sync body awaits a call

# The loop iterations between two deliveries. asyncio can't tell when a body has finished with a result,
# so this is a generous bound: each gather(), wait(), TaskGroup or queue on the way takes one to three. A body
# that needs more gets the next result while it is still reacting. Each call still gets its own result, but
# its tasks may interleave differently in a replay. A run may also be suspended before such a task has made
# its next call, which then waits until the run is woken.
ITERATIONS_TO_REACT = 24
SKIP_AFTER = 0.1  # seconds to wait for an earlier recorded call, whose branch may still be busy
UNRECORDED = 1 << 62
LEAVING = UNRECORDED + 1  # the index of a branch that may suspend once all results are delivered
DRIVER = "django_durable.workflows.runtime.driver"
THREAD_WAITS = {"to_thread", "SyncToAsync.__call__"}
# These waits can end without a durable call.
OUTSIDE_WAITS = THREAD_WAITS | {"sleep", "Lock.acquire", "Semaphore.acquire"}
TASK_WAITS = {"asyncio.locks", "asyncio.queues", "asyncio.tasks", "asyncio.taskgroups"}  # modules
NEAR = 0.001  # seconds; more than the rounding error of a Unix time as a float


@dataclass(slots=True)
class Branches:
    """Tracks the asyncio tasks of an async workflow, and what their durable calls are waiting for."""

    tasks: dict[asyncio.Task[Any], TaskScope] = field(default_factory=dict)  # unfinished tasks
    running: int = 0
    waits: list[Wait] = field(default_factory=list)
    leaves: asyncio.Event = field(default_factory=asyncio.Event)
    left_for: Wait | None = None
    has_cancelled_task: bool = False
    main: dict[asyncio.Task[Any], TaskScope] = field(default_factory=dict)  # the body's task, while it runs
    check_end: Callable[[], None] = lambda: None  # ends the body if the execution is broken

    def joined(self) -> Wait:
        return Wait.joined(self.waits)

    def started(self, task: asyncio.Task[Any], scope: TaskScope) -> None:
        self.tasks[task] = scope
        task.add_done_callback(self._on_task_done)

    def record_call(self) -> None:
        """Note that the current asyncio task has awaited a durable call, so that `get_callers()` lists it."""
        task = asyncio.current_task()
        if task is not None and task in self.tasks:
            self.tasks[task].has_called = True

    def get_callers(self) -> set[asyncio.Task[Any]]:
        """Return the unfinished asyncio tasks that have made or awaited a durable call, such as a step."""
        return {task for task, scope in self.tasks.items() if scope.has_called and not task.done()}

    def get_unfinished(self) -> dict[asyncio.Task[Any], TaskScope]:
        """Return the workflow's unfinished asyncio tasks, including the one that runs its function."""
        return {task: scope for task, scope in (self.main | self.tasks).items() if not task.done()}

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

    def find_wakeable(self) -> set[Branch]:
        """Return the `Branch` objects of the asyncio tasks that are waiting for a timer or I/O.

        Unlike a task that waits for another task, these can continue by themselves, so they aren't stuck.
        """
        return {
            branch
            for task, scope in self.get_unfinished().items()
            if _is_wakeable(task)
            for branch in scope.branches
        }

    def _on_task_done(self, task: asyncio.Task[Any]) -> None:
        scope = self.tasks.pop(task)
        scope.runs_in = None
        if (task.cancelled() or task.cancelling()) and not scope.is_borrowed:
            self.has_cancelled_task = True
            for branch in scope.branches:
                branch.was_cancelled = True


def _is_wakeable(task: asyncio.Task[Any]) -> bool:
    awaits = [(coroutine, compat.get_module_name(frame)) for coroutine, frame in list_awaits(task)]
    if not awaits:
        return False
    _, innermost = awaits[-1]
    if innermost == DRIVER:
        return False
    if innermost not in TASK_WAITS and type(compat.get_awaited_future(task)) is asyncio.Future:
        return True
    now = task.get_loop().time()
    return any(
        compat.holds_timer(coroutine, now)
        for coroutine, module in awaits
        if not module.startswith("django_durable.")  # The run's own timeout would end the body instead.
    )


def list_awaits(task: asyncio.Task[Any]) -> list[tuple[Any, FrameType]]:
    """Return the coroutines that a task is suspended in, outermost first. Stop at a durable call."""
    awaits = []
    for coroutine, frame in compat.walk_awaits(task):
        awaits.append((coroutine, frame))
        if compat.get_module_name(frame) == DRIVER:
            break
    return awaits


@contextmanager
def cancelled_when(loss: Callable[[], BaseException | None]) -> Iterator[None]:
    """Call `loss()` regularly. If it returns an error, cancel the async block and raise that error."""
    loop = asyncio.get_running_loop()
    task = asyncio.current_task()
    reason: BaseException | None = None
    timer: asyncio.TimerHandle

    def check() -> None:
        nonlocal reason, timer
        reason = loss()
        if reason is None:
            timer = loop.call_later(CHECK_INTERVAL, check)
        elif task is not None:
            task.cancel()

    timer = loop.call_later(CHECK_INTERVAL, check)
    try:
        yield
    except asyncio.CancelledError:
        if reason is None or task is None:
            raise
        task.uncancel()
        raise reason from None
    finally:
        timer.cancel()


@dataclass(slots=True)
class Caller:
    """Tracks when one asyncio task made its durable calls, and which tasks made calls at the same time."""

    first: int
    last: int
    overlapping: set[asyncio.Task[object]] = field(default_factory=set)
    is_calling: bool = False


class SyncBodyTasks:
    """Checks that the asyncio tasks of a sync workflow make their durable calls in a repeatable order."""

    def __init__(self) -> None:
        self._callers: dict[asyncio.Task[object], Caller] = {}
        self._calls = count()
        self.at_gate = 0  # how many of their calls may not begin their steps yet

    def count_calling(self) -> int:
        return sum(caller.is_calling for caller in self._callers.values())

    @contextmanager
    def calling(self) -> Iterator[None]:
        """Mark the current asyncio task as making a durable call during the block.

        Raise AsyncBodyNeeded if a replay might order this call and another task's call differently.
        """
        task = asyncio.current_task()
        if task is None:
            yield
            return
        caller = self._admit(task)
        caller.is_calling = True
        try:
            yield
        finally:
            caller.is_calling = False

    def _admit(self, task: asyncio.Task[object]) -> Caller:
        now = next(self._calls)
        self._callers = {each: caller for each, caller in self._callers.items() if not each.done()}
        caller = self._callers.get(task)
        others = [(each, other) for each, other in self._callers.items() if each is not task]
        if caller is None:
            caller = Caller(now, now)
            self._callers[task] = caller
        elif any(each in caller.overlapping or other.last > caller.first for each, other in others):
            raise AsyncBodyNeeded(WHY, INSTEAD)
        caller.last = now
        for each, other in others:
            if other.is_calling:
                other.overlapping.add(task)
                caller.overlapping.add(each)
        return caller


class Waiter(NamedTuple):
    order: int  # the index of a replayed result, or else UNRECORDED or LEAVING
    position: int  # in the `CommitOrder`
    is_next: asyncio.Future[None]


class ResultOrder:
    """Delivers results to an async workflow in their recorded order. Use it only on the event loop."""

    def __init__(self, history: Mapping[int, StoredCheckpoint], numbering: Numbering) -> None:
        ended = sorted(filter(_has_ended, history.values()), key=lambda row: (row.completed_at, row.step))
        self._indexes = {row.step: index for index, row in enumerate(ended)}
        self._starts = {row.step for row in ended if row.name == ENQUEUE and row.error is None}
        self._undelivered = dict.fromkeys(range(len(ended)))  # in order
        self._numbering = numbering
        self._waiters: list[Waiter] = []
        # The index of the call that each task is replaying.
        self._replaying: dict[asyncio.Task[Any] | None, int] = {}
        self.commits = CommitOrder()  # for the results that this execution records
        self._is_delivery_scheduled = False
        self._skip_timer: asyncio.TimerHandle | None = None

    def has(self, number: int) -> bool:
        """Return whether the history shows that the call with this step number has ended."""
        return number in self._indexes

    def take_index(self, numbers: Sequence[int]) -> int:
        """Return the position at which a call's result is delivered in a replay, or UNRECORDED."""
        if len(numbers) == 1:
            return self._indexes.get(numbers[0], UNRECORDED)
        # A call such as gather() has several step numbers, and the last to finish gives its position.
        indexes = sorted(self._indexes[number] for number in numbers if number in self._indexes)
        only_started = bool(numbers) and numbers[0] in self._starts and numbers[1] not in self._indexes
        own = UNRECORDED if only_started or not indexes else indexes.pop()
        for index in indexes:
            self.delivered(index)  # Later results must not wait for the call's other steps.
        return own

    def delivered(self, index: int) -> None:
        self._undelivered.pop(index, None)

    @property
    def is_replaying(self) -> bool:
        """Whether the workflow is still waiting to receive the result of a replayed call."""
        return bool(self._replaying) or (bool(self._waiters) and self._waiters[0].order < UNRECORDED)

    @contextmanager
    def replaying(self, index: int) -> Iterator[None]:
        """Hold back all later results while the block replays the call at position `index`.

        Replaying a call can take time: it may have to load a large result, or wait to be cancelled as it was
        originally. Later results must not overtake it in the meantime.
        """
        task = current_task()
        self._replaying[task] = index
        try:
            yield
        finally:
            if task in self._replaying:
                del self._replaying[task]
                self.delivered(index)
                self._schedule_delivery()

    @contextmanager
    def executing(self, numbers: Sequence[int]) -> Iterator[None]:
        """Keep later results from overtaking that of the new call with these step numbers."""
        self.commits.begin_call(current_task(), numbers)
        try:
            yield
        finally:
            self.commits.end_call(numbers)
            self.let_others_pass()

    def let_others_pass(self) -> None:
        """Stop holding back later results for what the current task has recorded so far."""
        self.commits.take_position(current_task())
        if self._waiters and self._skip_timer is None:  # A running timer schedules the delivery itself.
            self._schedule_delivery()

    async def wait_for_earlier(self, index: int = UNRECORDED) -> None:
        """Wait until all earlier results are delivered to the workflow function."""
        task = current_task()
        self._replaying.pop(task, None)
        position = self.commits.take_position(task)
        if not self._numbering.is_concurrent:
            self.delivered(index)
            return
        if (
            index >= UNRECORDED
            and not self._is_delivery_scheduled
            and not self._waiters
            and not self._undelivered
            and not self.commits.has_earlier(position)
        ):
            self._schedule_delivery()
            return
        waiter = Waiter(index, position, asyncio.get_running_loop().create_future())
        heappush(self._waiters, waiter)
        self._schedule_delivery()
        try:
            await waiter.is_next
        finally:
            self.delivered(index)

    @property
    def _first_undelivered(self) -> int:
        return next(iter(self._undelivered), LEAVING)

    def _schedule_delivery(self) -> None:
        if self._skip_timer is not None:
            self._skip_timer.cancel()
            self._skip_timer = None
        if not self._is_delivery_scheduled:
            self._is_delivery_scheduled = True
            asyncio.get_running_loop().call_soon(self._deliver_after, ITERATIONS_TO_REACT)

    def _deliver_after(self, iterations: int) -> None:
        loop = asyncio.get_running_loop()
        if iterations:
            loop.call_soon(self._deliver_after, iterations - 1)
            return
        self._is_delivery_scheduled = False
        while self._waiters and self._waiters[0].is_next.done():  # The waiter was cancelled.
            heappop(self._waiters)
        if not self._waiters:
            return
        if self._first_undelivered < self._waiters[0].order:
            if self._first_undelivered not in self._replaying.values():
                self._skip_timer = loop.call_later(SKIP_AFTER, self._skip_missing_calls)
            return
        first = self._waiters[0]
        if first.order >= UNRECORDED and self.commits.has_earlier(first.position):
            return  # The earlier result schedules the next delivery when it arrives.
        heappop(self._waiters)
        first.is_next.set_result(None)
        if first.order == LEAVING:
            for waiter in self._waiters:
                if not waiter.is_next.done():
                    waiter.is_next.set_result(None)
            self._waiters.clear()
        self._schedule_delivery()

    def _skip_missing_calls(self) -> None:
        """Skip recorded calls that the workflow function does not repeat, for example after a code change."""
        self._skip_timer = None
        # The calls after one that is being replayed may be waiting for its result.
        end = min([self._waiters[0].order, *self._replaying.values()])
        self._undelivered = dict.fromkeys(index for index in self._undelivered if index >= end)
        self._schedule_delivery()


def _has_ended(row: StoredCheckpoint) -> bool:
    """Return whether the recorded call has ended. A sleep is recorded at its start and updated at its end."""
    if row.step < 0 or row.name in TIMERS or row.name.startswith(CURSOR):
        return False
    if row.name != SLEEP:
        return True
    return row.completed_at >= float(row.output or 0) - NEAR
