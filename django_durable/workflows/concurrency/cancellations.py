"""Decides what happens when an async workflow cancels one of its durable calls, and records it.

A call that has already recorded its result, such as a committed step, returns that result. The cancellation
is then raised at the task's next await. Any other call is recorded as cancelled. So is every wait, which has
no effect to lose. A replay expects the workflow to cancel the same calls.

The exception is a non-atomic sync step that is a `TaskGroup`'s task by itself, and that only the group has
cancelled. If it has begun, it finishes and returns its result, so that a retry doesn't repeat it.
"""

import asyncio
import json
import time
from typing import NamedTuple

from django_durable.core.record_names import GIVEN_UP
from django_durable.core.run import Awaited
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint
from django_durable.runs.writes import Change
from django_durable.workflows.concurrency.asyncio_tasks import MARGIN, WorkflowTask
from django_durable.workflows.concurrency.result_order import UNRECORDED
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.replay.failures import Kind
from django_durable.workflows.replay.fit import build_mismatch
from django_durable.workflows.replay.records import Raised
from django_durable.workflows.runtime.lines import find_current_line
from django_durable.workflows.runtime.threads import Cancellation, await_uncancellable


class AsyncCall(NamedTuple):
    """A durable call of an async workflow."""

    title: str
    numbers: list[StepNumber]
    order: int  # its index among the recorded calls, by time of completion
    awaited: Awaited | None  # None unless the call is a wait, such as recv()

    @property
    def number(self) -> StepNumber:
        """The first step number that the call took, which identifies it."""
        return self.numbers[0]


class CallCancellation(Cancellation):
    """Tracks the cancellation of one durable call of an async workflow."""

    has_result = False  # whether the call's result stands, even if the task is cancelled
    _result: object = None

    def __init__(self, context: AsyncState, call: AsyncCall) -> None:
        task = asyncio.current_task()
        assert task is not None, "a call is awaited"
        self._context = context
        self._call = call
        self._task = task
        self._requests = task.cancelling()  # Requests from before the call have been raised already.
        self._earlier = task.cancellation if isinstance(task, WorkflowTask) else None
        postponed = context.branches.postponed.pop(task, None) if self._requests else None
        if postponed is not None and self._requests > postponed[1]:
            self.error, self._requests = postponed

    def note(self, error: asyncio.CancelledError) -> None:
        self.error = error
        if not self.has_result:  # Keep a step that is still running from recording its result.
            if isinstance(self._task, WorkflowTask) and self._task.is_aborted:
                self._context.branches.aborted[self._call.number] = self._task
            self._context.branches.given_up.add(self._call.number)

    def note_unless_ending(self, error: asyncio.CancelledError) -> None:
        if self._context.stop.is_ending:
            raise error
        self.note(error)

    def note_in_line(self, error: asyncio.CancelledError) -> None:
        """Handle a cancellation that arrives while the call's result is waiting for its turn."""
        if not self.has_result:
            raise error
        self.note_unless_ending(error)

    def keep_result(self, result: object = None) -> None:
        """Note that the call has recorded its result. If the call is a wait, a cancellation still wins."""
        if self._call.awaited is not None:
            self.check()
            return
        self.has_result = True
        self._result = result
        self._context.branches.given_up.discard(self._call.number)
        if self._context.stop.is_ending:
            self.check()

    def postpone(self) -> None:
        """If the task was cancelled during a call that returns, cancel it again at its next await."""
        task = self._task
        error = self.error
        if error is None and isinstance(task, WorkflowTask) and task.cancellation is not self._earlier:
            error = task.cancellation  # An async step has caught it. A replay can't tell the difference.
        if error is not None:
            self._context.branches.postponed[task] = error, self._requests
            task.get_loop().call_soon(self._cancel_again)
            self._context.deliveries.callbacks += 1  # The function isn't idle until that has happened.

    def _cancel_again(self) -> None:
        task = self._task
        postponed = self._context.branches.postponed.pop(task, None)
        # An asyncio.timeout() block that has ended in the meantime has withdrawn its request.
        if postponed is not None and task.cancelling() > postponed[1] and not task.done():
            task.uncancel()
            task.cancel(*postponed[0].args[:1])

    async def give_up(self, error: asyncio.CancelledError) -> None:
        """Record that the workflow has cancelled the call, and wait until it is the call's turn to raise."""
        context = self._context
        call = self._call
        deliveries = context.deliveries
        if self.has_result:  # The execution is ending.
            if isinstance(self._result, Raised):  # The function won't see it, but a retry has to delete it.
                context.record_failure(*self._result)
            return
        self.note(error)
        # If the CancelledError makes the run fail, a retry treats this call as the failed step.
        context.record_failure(error, tuple(call.numbers), Kind.CANCELLED_CALL)
        if call.awaited is not None:
            context.awaited.by_step[call.number] += call.awaited.runs
        if context.stop.is_ending:
            return
        if self.find_record() is not None:
            await deliveries.wait_for_turn(call.number, call.order, self.note_unless_ending)
            return
        is_complete = await deliveries.wait_for_replay(self.note_unless_ending)
        if is_complete and not context.stop.is_ending:
            with context.deliveries.executing(call.numbers):
                await await_uncancellable(context.journal.commit_from_loop(self._build_record()), self.note)
                await deliveries.wait_for_turn(call.number, UNRECORDED, self.note_unless_ending)

    def find_record(self) -> StoredCheckpoint | None:
        """Return the record in the run's history which says that the call was cancelled, or None."""
        rows = (self._context.history.get(number) for number in self._call.numbers[:2])
        return next((row for row in rows if row is not None and row.name == GIVEN_UP), None)

    def _build_record(self) -> Change:
        context = self._context
        call = self._call
        # The start of a child stands. The cancellation takes the place of its result.
        has_started_child = call.number in context.awaited.called
        number = call.numbers[1] if has_started_child else call.number
        seconds = time.monotonic() - context.activity.began
        params = {
            "step": number,
            "name": GIVEN_UP,
            "key": number.key,
            "output": json.dumps({"call": call.title, "seconds": round(seconds, 3)}),
            "error": serializer.encode_error(asyncio.CancelledError(f"the workflow cancelled {call.title}")),
            "seconds": seconds,
            "is_wait": call.awaited is not None,
        }
        return Change(context.fence, "insert_cancelled_call", params, recorded_step=number)

    async def expect(self, record: StoredCheckpoint) -> None:
        """Replay a cancelled call by waiting for the workflow to cancel it again.

        If that doesn't happen, as after a change of the code, delete its record so that it can be executed.
        """
        context = self._context
        call = self._call
        recorded = json.loads(record.output or "{}")
        if recorded["call"] != call.title:
            line = find_current_line()
            raise context.stop.set(
                build_mismatch(context.run.id, call.number, recorded["call"], call.title, line)
            )
        self.check()
        with context.deliveries.expecting_cancel(call.order):
            # A timer that the history lacks may take as long as it did originally.
            elapsed = time.monotonic() - context.activity.began
            await asyncio.sleep(max(recorded["seconds"] - elapsed, 0) + MARGIN)
        context.check_live_call(call.number, GIVEN_UP)
        deletion = Change(context.fence, "delete_cancelled_call", {"step": record.step, "name": GIVEN_UP})
        await await_uncancellable(context.journal.commit_from_loop(deletion), self.note)
        del context.history[record.step]
