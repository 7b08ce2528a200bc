"""Polls with a single query for all the runs whose results the asyncio tasks of one workflow are awaiting."""

import asyncio
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any, NamedTuple

from django_durable.core.run import Wait
from django_durable.exceptions import Suspended
from django_durable.runs.checkpoints import Checkpoint
from django_durable.workflows.calls.suspension import SuspensionDelay, get_poll_interval
from django_durable.workflows.runtime.cancellations import Cancellation
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.runtime.tasks import LINGER, suspend_soon
from django_durable.workflows.runtime.threads import in_thread_to_completion, wait_uncancellable


@dataclass(slots=True, eq=False)
class ResultCall:
    """A `result()` call that is waiting for another run to end.

    The result is delivered through the future `value`, which can be cancelled only until the result starts
    being recorded.
    """

    number: int
    run_id: str
    timeout: float | None
    until: float | None  # the Unix time of the timeout
    decode: Callable[[Checkpoint], Any]
    value: Future[Any] = field(default_factory=Future)


class Remaining(NamedTuple):
    """Describes the awaited runs that are still unfinished after a poll.

    `wait` says what should wake the waiting run if it is suspended now.
    """

    wait: Wait | None  # None if a timeout is too close for a suspension
    statuses: Sequence[str]


# Reads the runs, on a thread, and sets the values of the calls that it can record, in the given order.
ResultPoll = Callable[[WorkflowContext, Sequence[ResultCall]], Remaining]


async def watch(context: WorkflowContext, poll: ResultPoll, call: ResultCall, _: Cancellation) -> Any:
    """Wait until the awaited run's result is recorded, and return it.

    Raise Suspended if the calling run is suspended first.
    """
    branches = context.branches
    if branches.watcher is None:
        branches.watcher = Watcher(context, poll)
    return await branches.watcher.wait(call)


class Watcher:
    """Polls for the results of all the runs that an async workflow is awaiting.

    The polling happens in one background asyncio task, which ends when there is nothing left to wait for.
    """

    def __init__(self, context: WorkflowContext, poll: ResultPoll) -> None:
        self._context = context
        self._poll = poll
        self._callers: dict[ResultCall, asyncio.Future[None]] = {}  # Each future releases its caller.
        self._has_changed = False  # whether a call has come or gone since the last poll began
        self._offered: Wait | None = None
        self._alarm: asyncio.Timeout | None = None
        self._task = asyncio.Task(self._run())  # The loop's task factory would make it a branch.

    async def wait(self, call: ResultCall) -> Any:
        released = self._task.get_loop().create_future()
        self._note_change()
        self._callers[call] = released
        if self._is_body_idle:
            self._wake()
        try:
            await asyncio.shield(released)
        except asyncio.CancelledError:
            was_cancelled = call.value.cancel()
            if was_cancelled:
                self._note_change()
                self._remove(call)
                if not self._callers:
                    self._task.cancel()
                    await wait_uncancellable([self._task])
            else:
                await wait_uncancellable([released])
            raise
        return call.value.result()

    @property
    def _is_body_idle(self) -> bool:
        branches = self._context.branches
        return branches.running == len(branches.waits) + len(self._callers)

    async def _run(self) -> None:
        try:
            await self._poll_until_done()
        except BaseException as error:
            for call in list(self._callers):
                if not call.value.done():
                    # A shared exception would collect the tracebacks of all branches.
                    call.value.set_exception(Suspended(error.wait) if isinstance(error, Suspended) else error)
                self._release(call)

    async def _poll_until_done(self) -> None:
        context = self._context
        suspension_delay = SuspensionDelay(context)
        while True:
            await self._wait_for_other_branches()
            calls = list(self._callers)
            cancellation = Cancellation()
            remaining = await in_thread_to_completion(partial(self._poll, context, calls), cancellation.note)
            cancellation.check()
            for call in calls:
                if call.value.done() and call in self._callers:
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
        released = self._remove(call)
        released.set_result(None)

    def _remove(self, call: ResultCall) -> asyncio.Future[None]:
        if len(self._callers) == 1:
            self._context.branches.watcher = None
        return self._callers.pop(call)
