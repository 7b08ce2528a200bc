"""Writes the outcome of a task, and sends `task_finished` once it is stored.

Receivers run where the task ran, never on the thread that writes the results of all runs.
"""

from __future__ import annotations

import asyncio
from concurrent.futures import Future
from functools import partial

from django_durable.claimed_run import Cancelled, Completed, Failed, Outcome, Parked
from django_durable.database.outages import through_outages
from django_durable.models import WorkflowStatus
from django_durable.runs.checkpoints import Ending, Recorder
from django_durable.runs.task_runs import find_task, send_finished_for_row
from django_durable.workflows.active_executions import Execution
from django_durable.workflows.blocking_calls import in_thread


def finishes_task(execution: Execution, outcome: Outcome) -> bool:
    """Whether the run is a task, and this outcome is its final one."""
    is_final = isinstance(outcome, Completed | Failed | Cancelled | Parked)
    return is_final and find_task(execution.run.name) is not None


def finish_task(execution: Execution, outcome: Outcome, recorder: Recorder, using: str) -> Outcome:
    """Write the final outcome of a task, and send the signal."""
    if (written := _write(execution, outcome, recorder)) is not None:
        _notify(execution, written.result(), using)
    return outcome


async def afinish_task(execution: Execution, outcome: Outcome, recorder: Recorder, using: str) -> Outcome:
    """Finish an async task without blocking the event loop; see `finish_task`."""
    if (written := _write(execution, outcome, recorder)) is not None:
        held = await asyncio.wrap_future(written)
        await in_thread(partial(_notify, execution, held, using))
    return outcome


def _write(execution: Execution, outcome: Outcome, recorder: Recorder) -> Future[bool] | None:
    """Hand the outcome to the recorder. Returns None if the caller need not wait for the write."""
    execution.outcome = outcome
    ending, task = Ending(execution.fence, outcome), find_task(execution.run.name)
    assert task is not None

    def log_and_report(held: bool) -> None:
        try:
            if held:
                task.log_finished(execution.run)
        finally:
            execution.written(held)

    if task.only_logs(execution.run, outcome):
        recorder.end(ending, log_and_report)
        return None
    written: Future[bool] = Future()
    written.set_running_or_notify_cancel()  # a cancelled waiter must not cancel it under the recorder
    recorder.end(ending, written.set_result)
    return written


def _notify(execution: Execution, held: bool, using: str) -> None:
    """Send the signal before reporting the run as done, so that a worker that exits waits for receivers."""
    stored = WorkflowStatus.objects.using(using).filter(pk=execution.run.id)
    try:
        if held and (row := through_outages(stored.first, using)) is not None:
            cause = execution.outcome.cause if isinstance(execution.outcome, Failed) else None
            send_finished_for_row(row, cause)
    finally:
        execution.written(held)
