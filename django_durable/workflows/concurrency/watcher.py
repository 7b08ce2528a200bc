"""Polls with a single query for all the runs whose results the asyncio tasks of one workflow are awaiting."""

import asyncio
import threading
from collections.abc import Callable, Coroutine, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from typing import Any, NamedTuple

from django_durable import exceptions
from django_durable.core.run import Wait
from django_durable.database.retry import remember_outage
from django_durable.exceptions import Suspended
from django_durable.runs.checkpoints import Checkpoint
from django_durable.workflows.calls import results
from django_durable.workflows.calls.results import RunResult
from django_durable.workflows.calls.suspension import LINGER, SuspensionDelay, get_poll_interval
from django_durable.workflows.concurrency.asyncio_tasks import suspend_soon
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.replay.records import AwaitResult, Raised
from django_durable.workflows.runtime.threads import Cancellation, in_thread_to_completion, wait_uncancellable


@dataclass(slots=True, eq=False)
class ResultCall:
    """A `result()` call that is waiting for another run to end.

    A workflow may have thousands of these, so they do without a thread-safe future and a shield.
    """

    number: int
    run_id: str
    timeout: float | None
    until: float | None
    decode: Callable[[Checkpoint], Any]
    released: asyncio.Future[None]  # Its caller awaits this.
    outcome: tuple[Any, BaseException | None] | None = None  # a value or an error, once the call has one
    _fate: threading.Lock = field(default_factory=threading.Lock)

    def take(self) -> bool:
        """Return whether this is the first attempt to either cancel the call or record its result."""
        return self._fate.acquire(blocking=False)


class Remaining(NamedTuple):
    """Describes the awaited runs that are still unfinished after a poll.

    `wait` says what should wake the waiting run if it is suspended now.
    """

    wait: Wait | None  # None if a timeout is too close for a suspension
    statuses: Sequence[str]


def watch(context: AsyncState, request: AwaitResult) -> Coroutine[Any, Any, Any]:
    """Wait until the awaited run's result is recorded, and return it.

    Raise Suspended if the calling run is suspended first.
    """
    branches = context.branches
    if branches.watcher is None:
        branches.watcher = Watcher(context)
    watcher: Watcher = branches.watcher
    return watcher.wait(ResultCall(*request, asyncio.Future()))


class Watcher:
    """Polls for the results of all the runs that an async workflow is awaiting.

    The polling happens in one background asyncio task, which ends when there is nothing left to wait for.
    """

    def __init__(self, context: AsyncState) -> None:
        self._context = context
        self._callers: dict[ResultCall, None] = {}  # in the order of the calls
        self._has_changed = False  # whether a call has come or gone since the last poll began
        self._offered: Wait | None = None
        self._alarm: asyncio.Timeout | None = None
        self._task = asyncio.Task(self._run())  # The loop's task factory would make it a branch.

    async def wait(self, call: ResultCall) -> Any:
        self._note_change()
        self._callers[call] = None
        if self._is_body_idle:
            self._wake()
        try:
            await call.released
        except asyncio.CancelledError:
            was_cancelled = call.take()
            if was_cancelled:
                self._note_change()
                self._remove(call)
                if not self._callers:
                    self._task.cancel()
                    await wait_uncancellable([self._task])
            elif call in self._callers:
                call.released = asyncio.Future()
                await wait_uncancellable([call.released])
            raise
        value, error = call.outcome or (None, None)
        if error is not None:
            raise error
        return value

    @property
    def _is_body_idle(self) -> bool:
        branches = self._context.branches
        return branches.running == len(branches.waits) + len(self._callers)

    async def _run(self) -> None:
        try:
            await self._poll_until_done()
        except BaseException as error:
            for call in list(self._callers):
                call.take()
                if call.outcome is None:
                    # A shared exception would collect the tracebacks of all branches.
                    call.outcome = None, Suspended(error.wait) if isinstance(error, Suspended) else error
                self._release(call)

    async def _poll_until_done(self) -> None:
        context = self._context
        suspension_delay = SuspensionDelay(context)
        while True:
            await self._wait_for_other_branches()
            calls = list(self._callers)
            cancellation = Cancellation()
            line = context.branches.get_thread_line()
            remaining = await in_thread_to_completion(partial(_poll, context, calls), cancellation.note, line)
            cancellation.check()
            for call in calls:
                if call.outcome is not None and call in self._callers:
                    self._release(call)
                    suspension_delay = SuspensionDelay(context)
            if not self._callers:
                return
            if self._has_changed:
                continue
            if remaining.wait is None or suspension_delay.lasts(remaining.statuses):
                await self._sleep(get_poll_interval(len(calls)))
            else:
                self._offer_suspension(remaining.wait)
                try:
                    await self._sleep(LINGER)
                finally:
                    self._withdraw_offer()

    async def _wait_for_other_branches(self) -> None:
        """Wait briefly for other asyncio tasks to call `result()` too, so that one poll serves them all."""
        await self._context.deliveries.wait_for_results()
        if self._has_changed and not self._is_body_idle:
            await self._sleep(get_poll_interval(self._context.branches.running))
        self._has_changed = False

    async def _sleep(self, seconds: float) -> None:
        """Sleep until the time is up or `_wake()` is called. Raise Suspended if the run is suspended."""
        branches = self._context.branches
        try:
            with suppress(TimeoutError):
                async with asyncio.timeout(seconds) as self._alarm:
                    await branches.leaves.wait()
        finally:
            self._alarm = None
        if branches.left_for is not None:
            raise Suspended(branches.left_for)

    def _wake(self) -> None:
        if self._alarm is not None and not self._alarm.expired():
            self._alarm.reschedule(0)

    def _note_change(self) -> None:
        self._has_changed = True
        if self._offered is not None:
            self._withdraw_offer()
            self._wake()

    def _offer_suspension(self, wait: Wait) -> None:
        """Mark the `result()` calls as waiting, so that the run is suspended if it has no other work."""
        branches = self._context.branches
        self._offered = wait
        branches.waits.append(wait)
        branches.running -= len(self._callers) - 1  # They share one wait, so count them as one call.
        suspend_soon(self._context)

    def _withdraw_offer(self) -> None:
        if self._offered is not None:
            branches = self._context.branches
            branches.waits.remove(self._offered)
            branches.running += len(self._callers) - 1
            self._offered = None

    def _release(self, call: ResultCall) -> None:
        self._remove(call)
        if not call.released.cancelled():
            call.released.set_result(None)

    def _remove(self, call: ResultCall) -> None:
        if len(self._callers) == 1:
            self._context.branches.watcher = None
        del self._callers[call]


def _poll(context: AsyncState, calls: Sequence[ResultCall]) -> Remaining:
    """Poll all runs that an async workflow is awaiting, and record the result of each wait that is over."""
    ids = [call.run_id for call in calls]
    has_timers = any(call.until is not None for call in calls)
    now = context.host.read_time() if has_timers else 0.0
    behind = results.find_runs_behind(context, ids)
    found = results.poll_statuses(context, ids)
    ended = results.load_payloads(context, [run for run in found.values() if run.has_ended])

    def find_answer(call: ResultCall) -> RunResult | Raised | None:
        try:
            results.check_not_own_run(context, [call.run_id], "result()")
            results.check_found([call.run_id], found)
        except (exceptions.WorkflowNotFound, exceptions.InvalidOption) as error:
            return Raised(error)
        if call.run_id in behind:
            return Raised(behind[call.run_id])
        if call.until is not None and call.until <= now and not found[call.run_id].has_ended:
            return Raised(exceptions.ResultTimeout(call.run_id, call.timeout or 0))
        return ended.get(call.run_id)

    answers = {call: find_answer(call) for call in calls}
    _record_answers(context, {call: answer for call, answer in answers.items() if answer is not None})

    waiting = [call for call in calls if answers[call] is None]
    runs = sorted({call.run_id for call in waiting})
    until = min((call.until for call in waiting if call.until is not None), default=None)
    wait = Wait(until=None if until is None else datetime.fromtimestamp(until, UTC), runs=tuple(runs))
    may_suspend = until is None or until - now > context.suspend_after
    return Remaining(wait if may_suspend else None, [found[run].status for run in runs])


def _record_answers(context: AsyncState, answers: dict[ResultCall, RunResult | Raised]) -> None:
    """Record the results of awaited runs, and hand each to the `result()` call that is waiting for it.

    Skip the calls that have been cancelled.
    """
    checkpoints = {}
    for call, answer in answers.items():
        is_wanted = call.take()
        if is_wanted:
            checkpoints[call] = results.result_checkpoint(context, call.number, answer, call.run_id)
    results.record_in_batches(context, list(checkpoints.values()))
    for call, checkpoint in checkpoints.items():
        try:
            call.outcome = call.decode(checkpoint), None
        except Exception as error:
            remember_outage(error, context.using)
            call.outcome = None, error
