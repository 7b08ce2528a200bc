"""Waits until the project's code can be repeated after an outage or a conflict.

Steps, workflow functions and the queries between batches all recover in this way.
"""

from django_durable.database.errors import ErrorKind, classify_error
from django_durable.database.retry import UserCodeRetries, wait_out_shortage
from django_durable.exceptions import WorkerStopping
from django_durable.workflows.calls.base import add_headers
from django_durable.workflows.faults import Fault, Verdict
from django_durable.workflows.replay.records import Operation, ShortSleep
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.steps.at_most_once import refuse_repeat
from django_durable.workflows.steps.limits import check_run


def wait_to_repeat(context: WorkflowContext, verdict: Verdict, retries: UserCodeRetries) -> Operation:
    """Wait out an outage or a transaction conflict. Return whether to retry without using an attempt.

    Raise if the run has been cancelled, has passed its deadline, or must be left to another worker. Also
    raise if it is a task with `at_most_once=True`.
    """
    if verdict.fault is Fault.INFRASTRUCTURE:
        if context.host.stopping.is_set():
            stopping = WorkerStopping()
            context.stop.set(stopping)
            raise stopping
        if context.is_at_most_once:
            refuse_repeat(verdict.cause)
        return (yield from _wait_out_outage(context, verdict.cause, retries))
    delay = retries.after_conflict(verdict.cause) if verdict.fault is Fault.CONFLICT else None
    if delay is None:
        retries.conflicts = 0
        return False
    yield ShortSleep(delay)
    return True


def _wait_out_outage(context: WorkflowContext, error: BaseException, retries: UserCodeRetries) -> Operation:
    delay = retries.after_outage(error)
    if delay is None:  # The code keeps causing the outage itself.
        check_run(context)
        return False
    yield ShortSleep(delay)
    if classify_error(error) is ErrorKind.SERVER_FULL:
        add_headers(context, {})  # A full server still answers queries, so wait until a write succeeds.
    context.note_interruption()
    check_run(context)
    wait_out_shortage(error, context.using)
    return True
