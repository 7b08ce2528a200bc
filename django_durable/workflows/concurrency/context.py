"""The context of an async workflow, which connects its durable calls to the modules in this folder."""

import asyncio
from collections.abc import Callable, Coroutine, Sequence
from typing import Any

from django_durable.core.record_names import GIVEN_UP
from django_durable.declarations.registry import Call
from django_durable.exceptions import GivenUp
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint
from django_durable.workflows.concurrency.asyncio_tasks import WorkflowTask
from django_durable.workflows.concurrency.driver import begin_async_call
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.concurrency.steps import execute_on_loop
from django_durable.workflows.replay.numbering import get_call_key, get_record_key
from django_durable.workflows.replay.records import (
    CallRequest,
    DurableCall,
    NonBlocking,
    OnLoop,
    Operation,
    at_once,
    is_light,
)
from django_durable.workflows.runtime.context import NewStep
from django_durable.workflows.runtime.threads import Cancellation, await_uncancellable, in_thread
from django_durable.workflows.steps.call import RecordedStepCall


class AsyncContext(AsyncState):
    """`WorkflowContext` describes the methods that this class overrides."""

    def check_no_transaction(self, call: str) -> None:
        """Do nothing. Async code can't open a transaction."""

    def _assign_number(self) -> StepNumber:
        if self.call is not None and self.kept.hashes:
            self.discard(self.kept.check(get_call_key(self.numbering.next), self.call))
        return self.numbering.take()

    def find(self, number: int, name: str, called: str = "") -> StoredCheckpoint | None:
        recorded = self.history.get(number)
        if recorded is not None and recorded.name == GIVEN_UP:
            return None  # `CallCancellation.expect()` waits for the cancellation first.
        return super().find(number, name, called)

    def check_result_wanted(self, number: int, *, has_had_effect: bool = False) -> None:
        super().check_result_wanted(number)
        is_failing = self.stop.has_raised or self.branches.forgotten_at is not None
        if has_had_effect and (is_failing or self.branches.is_only_aborted(number)):
            return  # The step's record keeps a retry from repeating it.
        if number in self.branches.given_up:
            raise GivenUp(f"call {number} of run {self.run.id!r} was given up")

    def begin_async(self, request: CallRequest) -> Coroutine[Any, Any, Any]:
        return begin_async_call(self, request)

    def begin_step(self, call: NewStep) -> DurableCall:
        if isinstance(call, RecordedStepCall) and call.may_run_on_loop:
            return OnLoop(execute_on_loop, self, call)
        return call.execute()

    def begin_report(self, report: Callable[[], None], *, may_block: bool) -> DurableCall:
        if may_block and not (self.numbering.is_concurrent or self.deliveries.timers.pending):
            return at_once(report)

        async def report_on_loop(_: Cancellation) -> None:
            if not may_block:
                report()
            elif not self.stop.has_returned:
                # Don't wait for the thread. Other results could overtake such a wait in a replay.
                self.branches.start_background(in_thread(report))
            await asyncio.sleep(0)  # This may be the only await in a long loop.

        return OnLoop(report_on_loop)

    def on_loop_if_recorded(
        self, operation: Operation, *numbers: int, arguments: Call | None = None
    ) -> Operation | NonBlocking:
        if arguments is not None and not serializer.is_plain(
            [*arguments[0], arguments[1]], serializer.NATIVE
        ):
            return operation  # Comparing them may call the project's code.
        rows = [self.history.get(number) for number in numbers or [self.numbering.last]]
        is_replay = all(row is not None and row.error is None and is_light(row) for row in rows)
        return NonBlocking(operation) if is_replay else operation

    async def await_after_step(self, work: Coroutine[Any, Any, None]) -> None:
        if isinstance(asyncio.current_task(), WorkflowTask):
            # The step has succeeded, so its result stands. `CallCancellation` then cancels the task again.
            await await_uncancellable(work, on_cancel=lambda cancel: None)
        else:
            await work

    async def write_unrecorded(self, write: Coroutine[Any, Any, None]) -> None:
        if self.branches.variables is None:  # The function has ended.
            await write
        else:  # If it waited for the write, a timeout could beat it only in the replay.
            self.branches.start_background(write)

    def find_patch(self, marker: str) -> StoredCheckpoint | None:
        """If a retry has kept the record, confirm it if it is this patch's, or discard it on another path."""
        recorded = self.history.get(self.numbering.next)
        if recorded is None or not self.kept.is_unconfirmed(recorded):
            return recorded
        key = get_record_key(recorded)
        markers = (row for row in self.history.values() if row.name == marker)
        if recorded.name == marker:
            self.kept.confirm(key)
        elif any(row.completed_at < recorded.completed_at for row in markers):
            # The code that made this call already had the patch, so the retry is taking another path.
            self.discard(self.kept.remove_from_branch(key))
            return None
        return recorded

    def must_record_end(self, number: int) -> bool:
        return self.numbering.is_concurrent and not self.deliveries.has(number)

    def forget_end(self, numbers: Sequence[int]) -> None:
        self.deliveries.forget(numbers)

    def end_asyncio_tasks(self) -> None:
        self.branches.check_end()
