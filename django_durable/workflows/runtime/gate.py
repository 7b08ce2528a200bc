"""The check before each step that decides whether a run goes on in this worker.

The gate is closed while the run's workflow is paused, and toward the end of a worker's shutdown. A call that
reaches it then waits, like a sleep that is already over. So the run is suspended once its concurrent steps
have ended, and any worker can claim it again as soon as it is allowed to continue.
"""

import asyncio
from collections.abc import Callable
from datetime import UTC, datetime

from django_durable.core.run import END_OF_PAUSE, Wait
from django_durable.exceptions import Suspended
from django_durable.workflows.replay.records import Operation
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.state.stop import CHECK_INTERVAL


def pass_gate(context: WorkflowContext, is_queue_paused: Callable[[], bool] = lambda: False) -> Operation:
    """Wait until the run may begin another step. Raise an exception if its execution must end instead."""
    while True:
        context.stop.note_deadline()
        context.stop.check()
        awaited = context.get_gate_wait() or (END_OF_PAUSE if is_queue_paused() else None)
        if awaited is None:
            return
        yield build_wait(context, awaited)  # It returns only if other calls are still working.


def build_wait(context: WorkflowContext, awaited: str) -> Wait:
    return Wait(until=datetime.fromtimestamp(context.journal.estimate_time(), UTC), purpose=awaited)


async def wait_in_sync_body(context: WorkflowContext, wait: Wait) -> None:
    """Wait briefly at the gate in an asyncio task that a sync workflow function has started.

    Raise Suspended if all the calls of such tasks are waiting there.
    """
    tasks = context.sync_body_tasks
    tasks.at_gate += 1
    try:
        await asyncio.sleep(CHECK_INTERVAL)
        if tasks.at_gate == tasks.count_calling():
            raise Suspended(wait)
    finally:
        tasks.at_gate -= 1
