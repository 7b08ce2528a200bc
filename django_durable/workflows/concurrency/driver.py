"""Drives the durable calls of an async workflow.

Each call is replayed or executed as in a sync workflow. In addition, it may be cancelled (`cancellations`),
and its result has to wait for its turn (`result_order`).
"""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

from django_durable import exceptions
from django_durable.core.run import Wait
from django_durable.payloads.lazy_instances import seal_here, unsealed
from django_durable.runs.checkpoints import StepNumber
from django_durable.workflows.concurrency import asyncio_tasks
from django_durable.workflows.concurrency.cancellations import AsyncCall, CallCancellation
from django_durable.workflows.concurrency.result_order import UNRECORDED
from django_durable.workflows.concurrency.state import AsyncState, function_here
from django_durable.workflows.concurrency.watcher import watch
from django_durable.workflows.replay.records import (
    AwaitResult,
    CallRequest,
    Commit,
    DurableCall,
    EndOfHistory,
    FromRecord,
    NonBlocking,
    OnLoop,
    Operation,
)
from django_durable.workflows.runtime.driver import LoopDriver, drive, record_loss, unwrap
from django_durable.workflows.runtime.guards import warn_once
from django_durable.workflows.runtime.threads import (
    Cancellation,
    await_uncancellable,
    in_thread_to_completion,
    wait_for_commit,
)

AFTER_FAILURE = (
    "Run %s %s has raised an exception, so %s and any other new calls of its remaining asyncio tasks are "
    "cancelled. If a call has to happen, await it before the workflow function ends."
)


class WorkflowDriver(LoopDriver):
    def __init__(self, context: AsyncState) -> None:
        self._context = context

    def get_line(self) -> asyncio.Semaphore:
        return self._context.branches.get_thread_line()

    def bind[**P, R](self, function: Callable[P, R]) -> Callable[P, R]:
        return function  # The run's threads already have its tenant.

    async def answer(self, request: Any, cancellation: Cancellation) -> Any:
        context = self._context
        if isinstance(request, Commit):
            await wait_for_commit(request.receipt, cancellation.note)
            return context.journal.wait_for_receipt(request.receipt)  # This raises if the write was rejected.
        if context.numbering.has_tasks:
            context.deliveries.let_others_pass()
        if isinstance(request, AwaitResult):
            return await watch(context, request)
        if isinstance(request, Wait):
            return await asyncio_tasks.suspend_or_linger(context, request)
        return await super().answer(request, cancellation)


def begin_async_call(context: AsyncState, request: CallRequest) -> Coroutine[Any, Any, Any]:
    """Number a call now, not when it is awaited, so that concurrent calls are numbered in source order."""
    call, begin, arguments, is_awaited, instead = request
    if not is_awaited:
        raise exceptions.AwaitNeeded(call, instead or f"a{call}")
    if context.stop.has_raised and not _may_clean_up(context):
        return _refuse(context, call)
    if (context.failures.has_errors and context.numbering.has_tasks) or context.journal.retry_state.calls:
        context.call = context.summarize_call(call, arguments, is_checked=False)
    numbers: list[StepNumber] = []
    context.numbering.noted = numbers
    context.numbering.noted_wait = None
    try:
        begun = begin()
    except EndOfHistory as end:
        begun = _raising(end)
    except BaseException:
        context.branches.check_end()
        raise
    finally:
        context.numbering.noted = None
        context.call = None
    index = context.deliveries.take_index(numbers) if context.history else UNRECORDED
    awaited = context.numbering.noted_wait
    return _adrive(context, begun, AsyncCall(call, numbers, index, awaited) if numbers else None)


def _may_clean_up(context: AsyncState) -> bool:
    scope = context.numbering.task
    return scope is not None and scope.may_clean_up


async def _refuse(context: AsyncState, call: str) -> None:
    """Cancel a call that begins after the workflow function has raised, as when a task gets a semaphore."""
    if context.rules.warnings and not context.branches.has_refused:
        warn_once(context.run, "call_after_failure", AFTER_FAILURE, call)
    asyncio_tasks.watch_cleanup(context.branches)
    await asyncio.sleep(0)  # A task that has made calls is about to be cancelled, and may then clean up.
    raise asyncio.CancelledError


def _raising(error: BaseException) -> Operation:
    raise error
    yield


async def _adrive(context: AsyncState, begun: DurableCall, call: AsyncCall | None) -> Any:
    """Run a durable call of an async workflow."""
    # `WorkflowTask` recognizes this coroutine by its name when it is cancelled, so rename it there too.
    branches = context.branches
    if context.stop.has_raised and call is not None and not _may_clean_up(context):
        await _refuse(context, call.title)
    if context.numbering.has_tasks:
        branches.record_call(is_wait=call is not None and call.awaited is not None)
        if branches.holds_calls and call is not None:
            await asyncio.Future()  # The function has ended, so this task is about to be cancelled.
    elif (
        isinstance(begun, FromRecord) and call and not (context.deliveries.takes_turns or branches.postponed)
    ):
        context.deliveries.note_delivery(call.number, call.order)
        return drive(context, begun)
    if call is None and isinstance(begun, OnLoop):  # aprogress() resumes its task as asyncio.sleep(0) does.
        with unsealed():
            return await begun(Cancellation())
    branches.running += 1
    token, seal = function_here.set(None), seal_here.set(None)
    try:
        result = await (
            WorkflowDriver(context).drive(begun) if call is None else _adrive_or_give_up(context, begun, call)
        )
    except EndOfHistory:
        while not context.stop.has_returned:  # Wait for the other branches to reach the end of their history.
            await asyncio_tasks.suspend_or_linger(context, Wait())
        raise asyncio.CancelledError from None  # No suspension will come to end this task.
    except BaseException as error:
        if isinstance(error, asyncio.CancelledError) and branches.left_for is not None:
            raise exceptions.Suspended(branches.left_for) from None
        record_loss(error, context)
        branches.check_end()
        raise
    else:
        return unwrap(context, result)
    finally:
        function_here.reset(token)
        seal_here.reset(seal)
        branches.running -= 1
        if branches.waits:
            asyncio_tasks.suspend_soon(context)


async def _adrive_or_give_up(context: AsyncState, begun: DurableCall, call: AsyncCall) -> Any:
    cancellation = CallCancellation(context, call)
    try:
        if not context.branches.may_race:
            result = await WorkflowDriver(context).drive(begun, cancellation)
            if cancellation.error is None and not context.branches.may_race:
                context.branches.last_result = call.number
                return result
            cancellation.keep_result(result)
            await context.deliveries.wait_for_turn(call.number, UNRECORDED, cancellation.note_in_line)
        elif context.history and (record := cancellation.find_record()) is not None:
            await cancellation.expect(record)
            if isinstance(begun, NonBlocking):  # Without its record, the call may need a query.
                begun = begun.operation
            result = await _execute(context, begun, call, cancellation)
        elif call.order != UNRECORDED:
            result = await _replay(context, begun, call, cancellation)
        elif call.awaited is None and call.number in context.history:
            result = await _end_interrupted_step(context, begun, call, cancellation)
        else:
            result = await _execute(context, begun, call, cancellation)
    except asyncio.CancelledError as cancel:
        await cancellation.give_up(cancel)
        raise
    finally:
        if call.awaited is not None:
            context.deliveries.wake_order.leave(call.number)
    cancellation.postpone()
    return result


async def _replay(
    context: AsyncState, begun: DurableCall, call: AsyncCall, cancellation: CallCancellation
) -> Any:
    with context.deliveries.loading(call.order):
        cancellation.keep_result()
        if isinstance(begun, FromRecord | NonBlocking):
            result = await WorkflowDriver(context).drive(begun, cancellation)
        else:
            result = await await_uncancellable(WorkflowDriver(context).drive(begun), cancellation.note)
        cancellation.keep_result(result)
    await context.deliveries.wait_for_turn(call.number, call.order, cancellation.note_in_line)
    return result


async def _end_interrupted_step(
    context: AsyncState, begun: DurableCall, call: AsyncCall, cancellation: CallCancellation
) -> Any:
    """Return the result of an atomic step whose `on_commit()` callbacks were cut off, as a new result."""
    cancellation.keep_result()
    with context.deliveries.executing(call.numbers):
        result = await await_uncancellable(WorkflowDriver(context).drive(begun), cancellation.note)
        await context.deliveries.wait_for_turn(call.number, UNRECORDED, cancellation.note_in_line)
    return result


async def _execute(
    context: AsyncState, begun: DurableCall, call: AsyncCall, cancellation: CallCancellation
) -> Any:
    deliveries = context.deliveries
    cancellation.check()
    if context.journal.retry_state.calls or context.kept.discarded:
        # The kept calls come first, as far as the function can reach them.
        await deliveries.wait_for_replay()
        if context.kept.discarded:
            await in_thread_to_completion(context.store_retry_state, cancellation.note)
            cancellation.check()
    has_rivals = context.numbering.is_concurrent or bool(deliveries.timers.pending)
    if call.awaited is not None and deliveries.wake_order.is_active and has_rivals:
        is_complete = await deliveries.wait_for_replay()
        if is_complete:
            await deliveries.wake_order.hold(call.numbers, call.awaited)
    if context.history and call.number not in context.history:
        await context.fit.catch_up(call.number)
    with context.deliveries.executing(call.numbers):
        result = await WorkflowDriver(context).drive(begun, cancellation)
        cancellation.keep_result(result)
        await deliveries.wait_for_turn(call.number, UNRECORDED, cancellation.note_in_line)
    return result
