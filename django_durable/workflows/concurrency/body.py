"""Calls an async workflow function, and cleans up after its asyncio tasks."""

import asyncio
import math
import traceback
from contextvars import copy_context
from functools import partial
from typing import Any

from django_durable.core.run import Wait, from_microseconds
from django_durable.exceptions import ContinuedAsNew, NeverAwaited, Suspended
from django_durable.workflows.bodies.workflow import WorkflowBody
from django_durable.workflows.calls.abandoned_children import drop_lost_children
from django_durable.workflows.concurrency.asyncio_tasks import tasks_as_branches
from django_durable.workflows.concurrency.context import AsyncContext
from django_durable.workflows.concurrency.event_loop import OwnLoopNeeded, WorkflowLoop
from django_durable.workflows.concurrency.forgotten_tasks import note_forgotten_task
from django_durable.workflows.concurrency.lock_waits import schedule_wake
from django_durable.workflows.concurrency.state import function_here
from django_durable.workflows.replay.records import ReplayNeeded
from django_durable.workflows.runtime import threads
from django_durable.workflows.runtime.refusals import refuse_unawaited


class AsyncWorkflowBody(WorkflowBody):
    context_class = AsyncContext
    context: AsyncContext

    async def aprepare(self) -> None:
        context = self.context
        context.branches.is_on_other_loop = not isinstance(asyncio.get_running_loop(), WorkflowLoop)
        if context.branches.is_on_other_loop and context.deliveries.timers.has_expired_record():
            raise OwnLoopNeeded
        if context.journal.retry_state.replaceable:
            has_dropped = await threads.in_thread(partial(drop_lost_children, context))
            if has_dropped:
                raise ReplayNeeded
        await super().aprepare()

    async def await_in_time(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        context = self.context
        context.branches.variables = copy_context()
        try:
            with tasks_as_branches(context):
                value = await super().await_in_time(args, kwargs)
            if context.stop.reason is None:
                await note_forgotten_task(context)
        finally:
            if context.branches.may_race:
                context.deliveries.close()
                await self._cancel_branches()
        if context.journal.retry_state.calls and context.stop.reason is None:
            # Kept calls that were never reached may have set events, for example.
            context.discard(context.kept.remove_unconfirmed(context.kept.hashes))
        return value

    async def await_function(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        with function_here.set(self.context):
            return await super().await_function(args, kwargs)

    async def close_generators(self, error: BaseException) -> None:
        stop, scopes = self.context.stop, self.context.branches.tasks
        stop.has_raised = stop.reason is None
        for task, scope in scopes.items():
            scope.may_clean_up = task.cancelling() > 0
        before = set(scopes)
        traceback.clear_frames(error.__traceback__)
        if isinstance(stop.reason, ContinuedAsNew):
            await note_forgotten_task(self.context)
        await asyncio.sleep(0)  # Let the loop start the tasks that close the generators, in order.
        if closing := {task for task in scopes.keys() - before if scopes[task].closes_generator}:
            stop.has_raised = False  # Their cleanup may need the other tasks.
            await asyncio.wait(closing)
            stop.has_raised = stop.reason is None

    async def _cancel_branches(self) -> None:
        """Cancel and await the asyncio tasks that made durable calls and outlived the workflow function.

        Tasks that made no durable call keep running, as they would on any event loop.
        """
        branches = self.context.branches
        tasks = branches.get_callers()
        while tasks:
            for task in tasks:
                branches.tasks[task].may_clean_up = True
                task.cancel()
            await threads.wait_uncancellable(tasks)
            # Their cleanup may have left further tasks behind.
            tasks = branches.get_callers() if self.context.stop.has_raised else set()
        for scope in branches.tasks.values():
            scope.may_clean_up = False

    async def wait_for_leftovers(self) -> None:
        context = self.context
        if context.branches.background:
            await threads.wait_uncancellable(context.branches.background)
        context.branches.variables = None
        await super().wait_for_leftovers()
        if context.journal.retry_state.calls and isinstance(context.stop.reason, Suspended | None):
            await threads.in_thread(context.store_retry_state)

    def check_end(self, error: BaseException | None) -> None:
        context = self.context
        if (line := context.branches.forgotten_at) is not None:
            refuse_unawaited(context, NeverAwaited(context.run.name, None, line))
        if not isinstance(error, ContinuedAsNew | None):
            context.activity.unawaited.clear()  # The error may have kept it from awaiting them.
        super().check_end(error)

    def complete_wait(self, wait: Wait) -> Wait:
        context = self.context
        if context.branches.has_other_timers:
            raise OwnLoopNeeded
        waits = [wait]
        if context.deliveries.timers.surviving:
            waits.append(self._record_timers())
        if context.branches.has_lock_waits:
            waits.append(schedule_wake(context))
        return Wait.joined(waits) if len(waits) > 1 else wait

    def _record_timers(self) -> Wait:
        """Record the deadlines of the pending asyncio timers, and return a wait for the first one."""
        context = self.context
        now = context.host.read_time()
        first, change = context.deliveries.timers.record_surviving(now)
        if change is not None:
            context.journal.commit(change)
        return Wait(until=from_microseconds(math.ceil(context.host.find_wake_time(first, now) * 1_000_000)))
