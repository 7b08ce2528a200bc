"""Executes an async step of an async workflow without leaving the event loop."""

from typing import Any, cast

from django_durable.core.run import Wait
from django_durable.payloads import serializer
from django_durable.workflows.concurrency.asyncio_tasks import suspend_or_linger
from django_durable.workflows.concurrency.driver import WorkflowDriver
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.runtime.gate import pass_gate
from django_durable.workflows.runtime.threads import Cancellation, await_uncancellable, wait_for_commit
from django_durable.workflows.steps.call import RecordedStepCall


async def execute_on_loop(context: AsyncState, call: RecordedStepCall, cancellation: Cancellation) -> Any:
    """Run and record an async step on the event loop, using a thread only for work that may block."""
    context.stop.check()  # The call's task may start only after the function has ended.
    if context.get_gate_wait():
        context.deliveries.let_others_pass()
        for wait in pass_gate(context):
            await suspend_or_linger(context, cast(Wait, wait))
    for change in call.take_first_writes():
        await await_uncancellable(context.journal.commit_from_loop(change), cancellation.note)
        cancellation.check()
    call.restart_clock()
    value, error = await call.attempt_async()
    is_light = error is None and serializer.is_plain(value, context.run.serialization)
    if not (is_light and context.host.writer.writes_in_background):
        rest = call.execute((value, error))
        return await WorkflowDriver(context).drive(rest, cancellation, has_succeeded=error is None)
    result = call.finish(value, None)
    call.hand_back()
    if call.receipt is not None:
        await wait_for_commit(call.receipt, cancellation.note)
        context.journal.wait_for_receipt(call.receipt)
    if call.changed is not None:
        await WorkflowDriver(context).drive(call.refuse_change(call.changed), cancellation)
    return result
