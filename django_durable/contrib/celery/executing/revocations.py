"""Revokes Celery tasks. Revoked ids are stored, because a later task of a chain has no run to cancel yet."""

import logging
from contextlib import suppress

from celery import states
from celery.backends.base import DisabledBackend
from celery.worker.state import REVOKE_EXPIRES
from django.db import Error
from django.db.models.functions import Now

from django_durable import Status, control
from django_durable.contrib import integration
from django_durable.contrib.celery.blocking import allow_on_event_loop
from django_durable.contrib.celery.executing.limits import get_time_limits
from django_durable.contrib.celery.executing.pool import asks_for_prefork
from django_durable.contrib.celery.models import Result, get_rows
from django_durable.contrib.celery.project import get_app
from django_durable.exceptions import TransitionRefused, WorkflowCancelled

PREFIX = "revoked-"
REASON = "revoked"
TERMINATED = "terminated"  # the reason if the task was running
KILLED = "killed"  # the same, with the signal KILL
UNFINISHED = (Status.DELAYED, Status.ENQUEUED, Status.WAITING, Status.PENDING)
SIGNAL_REASONS = {"TERM": TERMINATED, "15": TERMINATED, "KILL": KILLED, "9": KILLED}
RUNS_ON = (
    "The task %s %s is cancelled, but it runs in a thread, so its code goes on until it returns. "
    "Give it a time_limit, or set CELERY_WORKER_POOL = 'prefork'."
)
NO_SIGNALS = (
    "revoke() ignores signal=%r, and sends TERM instead. Clean up in a finally block, or let the task poll a "
    "flag."
)

logger = logging.getLogger("django_durable.celery")


@allow_on_event_loop
def revoke(task_ids: object, *, terminate: bool, signal: object = None) -> None:
    """Revoke a task, or a list of them. One that is running is cancelled only with `terminate`."""
    signal_name = str(signal or "TERM").upper().removeprefix("SIG")
    wants_signal = terminate and signal_name not in SIGNAL_REASONS
    termination = SIGNAL_REASONS.get(signal_name, TERMINATED) if terminate else None
    given = task_ids if isinstance(task_ids, list | tuple | set) else [task_ids]
    ids = sorted({str(each) for each in given if each})  # Celery ignores an empty id too.
    # With another result backend, nothing else would delete expired revocations.
    get_rows(Result).filter(key__startswith=PREFIX, expires_at__lt=Now()).delete()
    Result.write([PREFIX + each for each in ids], b"", REVOKE_EXPIRES)
    backend = get_app().backend
    for task_id in ids:
        running = [_cancel_runs(task_id, alias, termination) for alias in control.databases()]
        if any(running) and wants_signal:
            logger.warning(NO_SIGNALS, signal, extra={"event": "celery_signal_ignored"})
        if (any(running) and not terminate) or isinstance(backend, DisabledBackend):
            continue
        state = backend.get_state(task_id)
        if any(running) and state not in states.READY_STATES:
            backend.mark_as_revoked(task_id, TERMINATED)
        elif state in (states.PENDING, states.RETRY):
            backend.mark_as_revoked(task_id, REASON)


def _cancel_runs(task_id: str, alias: str, termination: str | None) -> bool:
    """Cancel the task's runs in one database. Return whether the task was running there.

    `termination` is the reason with which to cancel those that are running, or None to let them finish.
    """
    with control.use_database(alias):
        runs = control.list_workflows(ids=task_id, status=UNFINISHED)
        runs += control.list_workflows(attributes={"task_id": task_id}, status=UNFINISHED)
        running = [run for run in runs if run.status == Status.PENDING]
        with suppress(TransitionRefused):  # The run has just ended.
            control.cancel([run for run in runs if run not in running], reason=REASON)
        if termination and running:
            with suppress(TransitionRefused):
                control.cancel(running, reason=termination)
                forget(task_id)  # The run may be resumed while its process is still cleaning up.
    for run in running if termination and not asks_for_prefork(get_app()) else ():
        if not any(get_time_limits(get_app().tasks.get(run.name))):
            logger.warning(RUNS_ON, run.name, task_id, extra={"event": "celery_not_terminated"})
    return bool(running)


def may_clean_up() -> bool:
    """Return whether the current task, which has to stop, gets SystemExit before its process is killed.

    It does if its run is cancelled. In any other case, another worker may be about to execute the task.
    """
    try:
        error = integration.read_error(integration.get_run_context().run.id)
    except Error:  # The database is unavailable, so the reason is unknown.
        return False
    return isinstance(error, WorkflowCancelled) and error.reason != KILLED


def forget(task_id: str) -> None:
    """Delete the task's stored revocation, so that an operator can resume its cancelled run."""
    get_rows(Result).filter(key=PREFIX + task_id).delete()
