"""Resumes the asyncio tasks of a workflow in the same order in every execution.

Whatever resumes a task is recorded: the result of a call, the end of its cancellation, or a timer. The
workflow function receives these one at a time, in the recorded order, and has finished reacting to each
before it gets the next. That holds for its first execution too.

For example, a workflow starts two tasks, each of which awaits a step and appends its result to a shared list.
The second task's step ends first, so the list is ["b", "a"], and the history has these records:

    task   call         step number   completed_at   index
    A      fetch("a")   1             12:00:05       1
    B      fetch("b")   2             12:00:02       0

In a replay, both results are available at once, and A asks first. But index 0 hasn't been delivered, so A
waits. B then makes its call, gets its result, and appends it. Once the function is idle again, A gets its own
result, and the list is ["b", "a"] as before.
"""

import asyncio
import logging
import math
import time
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import Context
from dataclasses import dataclass, field
from heapq import heappop, heappush
from typing import Any

from django_durable.core.record_names import BATCH_POSITION, ENQUEUE, SLEEP, TIMERS
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.marks import is_before_callbacks
from django_durable.workflows.concurrency.branches import Branches
from django_durable.workflows.concurrency.commit_order import CommitOrder
from django_durable.workflows.concurrency.journal import AsyncJournal
from django_durable.workflows.concurrency.kept_calls import KeptCalls
from django_durable.workflows.concurrency.locks import (
    LockWait,
    list_lock_waits,
    may_hold_a_lock,
    select_shared,
)
from django_durable.workflows.concurrency.timers import SKIP_AFTER, Timers
from django_durable.workflows.concurrency.wake_order import WakeOrder
from django_durable.workflows.replay.failures import Failures
from django_durable.workflows.replay.numbering import Numbering, current_task, get_record_key
from django_durable.workflows.runtime.threads import OnCancel, shield_from_anyio

# After this many loop iterations, a workflow function counts as idle even if it is still busy. It may be
# waiting for the next result in a loop around asyncio.sleep(0).
MAX_ITERATIONS = 1000
ITERATIONS_TO_REACT = 24  # a generous guess, for when the function's callbacks don't show that it is idle
LONGEST_LOCK_WAIT = 60.0  # seconds for which a replay waits for a lock that another run may be holding
NEAR = 0.001  # seconds; more than the rounding error of a Unix time as a float

# A replayed result is ordered by its index in the history. These are the orders of other waiters.
AT_ONCE = -1  # a result of a workflow with only one task
UNRECORDED = 1 << 62  # a result of this execution
LEAVING = UNRECORDED + 1  # a wait that may suspend the run once all results are delivered


OUT_OF_ORDER = (
    "The replay of run %s %s can't get a lock that its workflow function has acquired before. Its asyncio "
    "tasks will get their results in another order, and may take another path. Use the lock inside the step."
)

logger = logging.getLogger("django_durable.bodies")


@dataclass(slots=True, order=True)
class Waiter:
    """An asyncio task that is waiting for its turn."""

    order: int
    position: int  # in the `CommitOrder`
    has_turn: bool = field(default=False, compare=False)
    has_left: bool = field(default=False, compare=False)
    was_cancelled: bool = field(default=False, compare=False)
    _woken: asyncio.Future[None] | None = field(default=None, compare=False)

    async def wait(self, on_cancel: OnCancel | None) -> None:
        """Wait for the turn. If `on_cancel` is given and returns, keep waiting despite a cancellation."""
        try:
            while not self.has_turn:
                self._woken = asyncio.get_running_loop().create_future()
                try:
                    with shield_from_anyio() if self.was_cancelled else nullcontext():
                        await self._woken
                except asyncio.CancelledError as cancel:
                    if on_cancel is None:
                        raise
                    on_cancel(cancel)
                    self.was_cancelled = True
        finally:
            self.has_left = True

    def release(self) -> None:
        self.has_turn = True
        if self._woken is not None and not self._woken.done():
            self._woken.set_result(None)


@dataclass(slots=True)
class NewCall:
    """Tracks the commits of a call. Thousands may be waiting, and a generator would take 700 bytes more."""

    order: ResultOrder
    numbers: Sequence[int]

    def __enter__(self) -> None:
        self.order.commits.begin_call(current_task(), self.numbers)

    def __exit__(self, *_: object) -> None:
        self.order.commits.end_call(self.numbers)
        self.order.let_others_pass()


class ResultOrder:
    """Delivers results and timers to an async workflow in their recorded order. Use it only on the loop."""

    def __init__(
        self,
        journal: AsyncJournal,
        numbering: Numbering,
        branches: Branches,
        failures: Failures,
        kept: KeptCalls,
    ) -> None:
        ended = sorted(filter(_has_ended, journal.history.values()), key=_get_time)
        self._indexes = {row.step: index for index, row in enumerate(ended)}
        self._starts = {row.step for row in ended if row.name == ENQUEUE and row.error is None}
        self._times = [row.completed_at for row in ended]
        # These are in order. Nothing waits for a kept call until the function has made it.
        self._undelivered = dict.fromkeys(
            index for index, row in enumerate(ended) if get_record_key(row) not in kept.hashes
        )
        self._has_kept_calls = bool(kept.hashes)
        self._journal = journal
        self._is_closed = False  # Once it is closed, a callback may find `journal` and `branches` gone.
        self._numbering = numbering
        self._branches = branches
        self._waiters: list[Waiter] = []  # a heap
        self._after_replay: deque[Waiter] = deque()
        self._loading: dict[asyncio.Task[Any] | None, int] = {}  # the index that each task is replaying
        self._to_cancel: set[int] = set()  # the indexes of calls that the workflow has yet to cancel again
        self._timer_position: int | None = None  # the position of the timers that are due
        self._least_iterations = ITERATIONS_TO_REACT if branches.is_on_other_loop else 1
        self._is_scheduled = False
        self._has_given_up_on_locks = False
        self._skip_timer: asyncio.TimerHandle | None = None
        self._own_context = Context()  # The callbacks of this class don't count as the workflow's.
        self.callbacks = 0  # how many callbacks the event loop has scheduled for the workflow function
        self.commits = CommitOrder()  # for the results that this execution records
        self.timers = Timers(journal, numbering, branches, failures, kept, self.schedule)
        self.wake_order = WakeOrder(journal, branches, self.timers, self.schedule)

    def close(self) -> None:
        """Note that the workflow function has ended."""
        self._is_closed = True
        self.timers.close()

    def has(self, number: int) -> bool:
        """Return whether the history shows that the call with this step number has ended."""
        return number in self._indexes

    def forget(self, numbers: Sequence[int]) -> None:
        """Treat the call with these step numbers as a new one, whatever it has recorded."""
        for number in numbers:
            self._undelivered.pop(self._indexes.pop(number, UNRECORDED), None)

    def take_index(self, numbers: Sequence[int]) -> int:
        """Return the position at which a call's result is delivered in a replay, or UNRECORDED."""
        if len(numbers) == 1:
            return self._indexes.get(numbers[0], UNRECORDED)
        # A call such as gather() has several step numbers, and the last to finish gives its position.
        indexes = sorted(self._indexes[number] for number in numbers if number in self._indexes)
        only_started = bool(numbers) and numbers[0] in self._starts and numbers[1] not in self._indexes
        own = UNRECORDED if only_started or not indexes else indexes.pop()
        for index in indexes:
            self._undelivered.pop(index, None)  # Later results must not wait for the call's other steps.
        return own

    @property
    def is_replaying(self) -> bool:
        """Whether the workflow is still waiting to receive a replayed result or timer."""
        return self._has_replayed_waiter or bool(self._loading or self._to_cancel) or self.timers.has_turn

    @property
    def _has_replayed_waiter(self) -> bool:
        return bool(self._waiters) and self._waiters[0].order < UNRECORDED

    @property
    def takes_turns(self) -> bool:
        """Whether anything else could resume the workflow function before the result of its current call."""
        return self._numbering.is_concurrent or self._is_scheduled or self.timers.has_turn

    @contextmanager
    def loading(self, index: int) -> Iterator[None]:
        """Hold back all later results while the block loads the one at position `index`."""
        task = current_task()
        self._loading[task] = index
        try:
            yield
        except BaseException:
            self._drop(index)
            raise
        finally:
            del self._loading[task]

    @contextmanager
    def expecting_cancel(self, index: int) -> Iterator[None]:
        """Hold back all later results while the block waits for the workflow to cancel a call again."""
        self._to_cancel.add(index)
        try:
            yield
        finally:
            self._to_cancel.remove(index)
        self._drop(index)  # The call wasn't cancelled.

    def executing(self, numbers: Sequence[int]) -> AbstractContextManager[None]:
        """Keep later results from overtaking that of the new call with these step numbers."""
        if not self._numbering.is_concurrent:
            return nullcontext()
        self._journal.order_commits(self.commits)
        return NewCall(self, numbers)

    def let_others_pass(self) -> None:
        """Stop holding back later results for what the current task has recorded so far."""
        self.commits.take_position(current_task())
        if self._waiters and self._skip_timer is None:  # A running timer schedules the delivery itself.
            self.schedule()

    async def wait_for_turn(self, number: int, index: int, on_cancel: OnCancel) -> None:
        """Wait until the call whose first step number is `number` may return to the workflow function."""
        if self.takes_turns:
            try:
                await self._wait(index if self._numbering.is_concurrent else AT_ONCE, on_cancel)
            except BaseException:
                self._drop(index)
                raise
        self.note_delivery(number, index)

    def note_delivery(self, number: int, index: int) -> None:
        self._undelivered.pop(index, None)
        self.timers.follow(number)

    async def wait_for_results(self) -> None:
        """Wait until the workflow function has received all the results that are ready."""
        if self.takes_turns:
            await self._wait(LEAVING, None)

    async def wait_for_replay(self, on_cancel: OnCancel | None = None) -> bool:
        """Wait until all recorded results are delivered, and return True.

        Return False if the replay can't continue before the caller does. See `_resolve_stall()`.
        """
        if self._undelivered or self.timers.has_turn or self._has_kept_calls:
            waiter = Waiter(UNRECORDED, 0)
            self._after_replay.append(waiter)
            self.schedule()
            await waiter.wait(on_cancel)
        return not self._undelivered

    def should_wait_for_lock(self) -> bool:
        """Return whether a stalled replay is likely to go on by itself, once a task has acquired a lock."""
        waits = self._list_shared_locks()
        if any(wait.has_timer for wait in waits):
            return True
        # A limiter that sleeps needs the run's timers, which wouldn't fire.
        if not waits or self._has_given_up_on_locks or any(wait.is_sleeping for wait in waits):
            return False
        # A call that waits for the replay while it holds a lock could deadlock, even with another replay.
        if self._branches.running and may_hold_a_lock(self._branches, waits):
            return False
        return time.monotonic() - self.timers.last_result_at < LONGEST_LOCK_WAIT

    def _list_shared_locks(self) -> list[LockWait]:
        if self._is_closed or self._journal.stop.is_ending:
            return []
        return select_shared(list_lock_waits(self._branches), self._journal.host)

    def call_when_idle(self, callback: Callable[[], None], iterations: int = 0) -> None:
        """Call `callback` after a loop iteration in which the workflow function has scheduled nothing."""
        arguments = callback, self.callbacks, iterations + 1
        asyncio.get_running_loop().call_soon(self._call_if_idle, *arguments, context=self._own_context)

    def _call_if_idle(self, callback: Callable[[], None], callbacks: int, iterations: int) -> None:
        is_idle = callbacks == self.callbacks and iterations >= self._least_iterations
        if is_idle or iterations == MAX_ITERATIONS or self._is_endlessly_busy(iterations):
            callback()
        else:
            self.call_when_idle(callback, iterations)

    def _is_endlessly_busy(self, iterations: int) -> bool:
        """Return whether a function that was busy for this many iterations needs a result to become idle."""
        if iterations % ITERATIONS_TO_REACT == 0 and not self._is_closed:
            # anyio keeps cancelling a task that waits for its own cancelled tasks, as asyncio.gather() does.
            return self._branches.count_cancellations() > ITERATIONS_TO_REACT
        return False

    def schedule(self) -> None:
        """Deliver the next result or timer as soon as the workflow function is idle."""
        if self._skip_timer is not None:
            self._skip_timer.cancel()
            self._skip_timer = None
        if not self._is_scheduled:
            self._is_scheduled = True
            self.call_when_idle(self._deliver_next)

    async def _wait(self, order: int, on_cancel: OnCancel | None) -> None:
        waiter = Waiter(order, self.commits.take_position(current_task()))
        heappush(self._waiters, waiter)
        self.schedule()
        await waiter.wait(on_cancel)
        if waiter.was_cancelled:
            self.callbacks += 1  # anyio may cancel the task again in the next iteration.

    def _drop(self, index: int) -> None:
        """Stop waiting for a recorded result that the workflow function won't receive."""
        self._undelivered.pop(index, None)
        self.schedule()

    def _deliver_next(self) -> None:
        self._is_scheduled = False
        if self.timers.has_turn:
            self.timers.fire_next()
            return
        while self._waiters and self._waiters[0].has_left:
            heappop(self._waiters)
        turn = min([next(iter(self._undelivered), UNRECORDED), *self._loading.values(), *self._to_cancel])
        if self.timers.kept:
            first = min(turn, self._waiters[0].order) if self._waiters else turn
            self.timers.line_up_kept(before=math.inf if first >= UNRECORDED else self._times[max(first, 0)])
        if self.timers.has_turn:
            self.timers.fire_next()
        elif self._waiters and self._waiters[0].order <= min(turn, UNRECORDED - 1):
            self._release([heappop(self._waiters)])
        elif turn == UNRECORDED:
            self._deliver_new()
        elif turn not in self._loading.values():  # Otherwise that result schedules the next delivery.
            self._resolve_stall(turn)

    def _deliver_new(self) -> None:
        """Deliver whatever comes next now that the replay is complete."""
        first = self._waiters[0] if self._waiters else None
        if not self.timers.has_due():
            self._timer_position = None
        elif self._timer_position is None:
            self._timer_position = self.commits.take_position(None)
        is_result = first is not None and first.order == UNRECORDED
        if self._after_replay:
            self._release([self._after_replay.popleft() for _ in range(len(self._after_replay))])
        elif first is not None and is_result and self._is_next(first):
            self._release([heappop(self._waiters)])
        elif self._timer_position is not None:
            self._timer_position = None
            self.timers.record_due()
        elif not is_result:  # Otherwise an earlier result schedules the next delivery when it arrives.
            has_advanced = self.wake_order.advance()
            if self._waiters and not has_advanced:
                self._release([heappop(self._waiters) for _ in range(len(self._waiters))])

    def _is_next(self, waiter: Waiter) -> bool:
        is_before_timers = self._timer_position is None or waiter.position < self._timer_position
        return is_before_timers and not self.commits.has_earlier(waiter.position)

    def _resolve_stall(self, turn: int) -> None:
        """Keep a replay going although the workflow function is idle and hasn't made its next recorded call.

        This doesn't happen in an exact replay. The code may have changed, or be waiting for a shared lock.
        And a history may lack its timers, and the ends of some waits.
        """
        if self.should_wait_for_lock():
            self._skip_timer = asyncio.get_running_loop().call_later(SKIP_AFTER, self.schedule)
        elif self._after_replay:
            self._release([self._after_replay.popleft()])
        elif self.timers.has_due(is_stalled=True):
            self.timers.record_due(is_stalled=True)
        elif self._waiters and turn not in self._to_cancel:
            self._skip_timer = asyncio.get_running_loop().call_later(SKIP_AFTER, self._skip_missing_calls)

    def _skip_missing_calls(self) -> None:
        self._skip_timer = None
        if self._has_replayed_waiter and not self._has_given_up_on_locks and self._list_shared_locks():
            self._has_given_up_on_locks = True
            run = self._journal.run
            extra = {"event": "replay_out_of_order", "workflow_id": run.id, "workflow": run.name}
            logger.warning(OUT_OF_ORDER, run.name, run.id, extra=extra)
        # The calls after one that is being replayed may be waiting for its result.
        end = min([self._waiters[0].order, *self._loading.values(), *self._to_cancel])
        self._undelivered = dict.fromkeys(index for index in self._undelivered if index >= end)
        self.schedule()

    def _release(self, waiters: Sequence[Waiter]) -> None:
        for waiter in waiters:
            waiter.release()
        self.schedule()


def _get_time(row: StoredCheckpoint) -> tuple[float, int]:
    return row.completed_at, row.step


def _has_ended(row: StoredCheckpoint) -> bool:
    """Return whether the recorded call has ended.

    A sleep is recorded at its start, and an atomic step before its `on_commit()` callbacks. If the workflow
    has several tasks, their records are updated at their ends.
    """
    if row.name in TIMERS or row.name.startswith(BATCH_POSITION):
        return False
    if row.name == SLEEP:
        return row.completed_at >= float(row.output or 0) - NEAR
    return not is_before_callbacks(row)
