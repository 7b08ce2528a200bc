"""Decides whether to execute a Celery task again after a crash or a time limit has interrupted it.

Unless a task has `acks_late`, Celery acknowledges its message just before its code starts. Here, the mark of
`at_most_once` is written at that moment. So a task that a worker has only claimed is never lost.
"""

import json
from dataclasses import replace
from functools import partial
from secrets import token_hex
from typing import Any

from celery import states
from celery.app import trace
from celery.app.task import Context
from celery.exceptions import Retry, TimeLimitExceeded, WorkerLostError

from django_durable.contrib import integration
from django_durable.contrib.celery.context import Attempt, AttemptRecord, describe_retry, keep_trying
from django_durable.contrib.celery.messages import TaskMessage
from django_durable.contrib.celery.models import get_results_alias
from django_durable.models import WorkflowStatus

EARLY_LOSSES = 2  # how often a task is tried again if its process dies before its code starts
BACKOFF = integration.Backoff(1.0, 60.0)
NOT_REPEATED = (
    "The task was cut off by a crash, an outage or a shutdown. It isn't repeated, because it lacks acks_late "
    "or has at_most_once. Check what it has already done. You can then restart it with `manage.py "
    "durable_runs retry ID`, or with its button in the admin."
)


def refuses_repeats(task: Any) -> bool:
    chosen = getattr(task, "at_most_once", None)
    if chosen is None:
        return not (task.acks_late or task.retry_on_worker_lost)
    return bool(chosen)


def acknowledge() -> None:
    """Mark that the current attempt begins."""
    integration.mark_as_begun()


def try_to_acknowledge(attempt: Attempt, revocation: str, key: str | None) -> bool:
    """Check that the attempt may begin and mark it, in one round trip. Return False if that can't be done.

    `revocation` and `key` are the keys that the task's revocation and state would have in the result backend.
    """
    context = integration.get_run_context()
    run, using = context.run, context.using
    if get_results_alias() != using:
        return False
    mark = integration.build_mark() | {integration.BEGUN_BY_HEADER: token_hex(8)}
    params = {
        "id": run.id,
        "token": run.token,
        "mark": json.dumps(mark),
        "revocation": revocation,
        "key": key,
    }
    write = partial(integration.fetch, "update_begun", params, using)
    rows = keep_trying(partial(integration.retry_while_locked, write, using, run.id))
    if rows:
        has_state = rows[0][0]
        attempt.missing_key = None if has_state else key
    return bool(rows)


def is_forbidden(task: Any) -> bool:
    """Return whether the Celery task must fail instead of being executed again after an interruption.

    That is the case if the task refuses repeats and this attempt has already started once, for example on a
    worker that crashed.
    """
    return refuses_repeats(task) and keep_trying(integration.has_begun)


def note_delivery(attempt: Attempt) -> bool:
    """Return whether the attempt may have started before, and note that it starts now if that is needed.

    A run remains interrupted for good, but each `retry()` sends a new message. So from the first interruption
    on, the run stores which attempt has started last. A fork inherits that header, but has another id.
    """
    context = integration.get_run_context()
    run = context.run
    if not run.was_interrupted:
        return run.stopped_by is not None
    headers = WorkflowStatus.objects.using(context.using).filter(pk=run.id).values_list("headers", flat=True)
    delivered = keep_trying(headers.get).get(integration.DELIVERED_HEADER, {})
    mark = {integration.DELIVERED_HEADER: {run.id: attempt.key}}
    keep_trying(partial(integration.add_headers, context, mark))
    return bool(delivered.get(run.id, attempt.key) == attempt.key)


def reset_counts(message: TaskMessage) -> TaskMessage:
    """Return the current attempt's message. After an operator's restart, it counts its retries from 0."""
    context = integration.get_run_context()
    # A restart resets the run's own count too, so an ordinary retry needs no query.
    if context.run.attempt or not (message.get_header("retries") or message.envelope.get("losses")):
        return message
    find_restart = partial(integration.fetch, "select_follows_restart", {"id": context.run.id}, context.using)
    if not keep_trying(find_restart):
        return message
    headers = message.envelope["headers"] | {"retries": 0}
    return replace(message, envelope=message.envelope | {"headers": headers, "losses": 0})


def choose_next_attempt(attempt: Attempt, error: Exception) -> AttemptRecord | None:
    """Decide whether to execute a task again after it exceeded its time limit or its process died.

    Return a dict that describes the next attempt, or None to let the task fail.
    """
    task = attempt.task
    if is_forbidden(task):
        return None
    if isinstance(error, TimeLimitExceeded):
        is_wanted = task.acks_late and not task.acks_on_timeout
    elif task.retry_on_worker_lost:
        return _retry(attempt, error)
    else:
        is_wanted = task.acks_late and task.reject_on_worker_lost
    max_repeats = integration.settings().max_recovery_attempts
    if is_wanted:
        return _redeliver(attempt, error, max_repeats)
    if isinstance(error, WorkerLostError) and refuses_repeats(task):  # It hasn't begun.
        return _redeliver(attempt, error, min(EARLY_LOSSES, max_repeats))
    return None


def _redeliver(attempt: Attempt, error: Exception, max_repeats: int) -> AttemptRecord | None:
    message = attempt.message
    losses = message.envelope.get("losses", 0) + 1
    if losses > max_repeats:
        return None
    envelope = message.envelope | {"redelivered": True, "losses": losses, "key": attempt.key}
    return describe_retry(error, replace(message, envelope=envelope), BACKOFF.delay(losses))


def _retry(attempt: Attempt, error: Exception) -> AttemptRecord | None:
    """Retry a task whose process died, by calling `task.retry()` and its retry hooks.

    Return a dict that describes the next attempt, or None if no retries are left.
    """
    task, request = attempt.task, Context(attempt.message.build_request(), called_directly=False)
    if task.max_retries is not None and request.retries >= task.max_retries:
        return None
    task.request_stack.push(request)
    try:
        task.retry(exc=error)
    except Retry as retry:
        trace.TraceInfo(states.RETRY, retry).handle_error_state(task, request)
    finally:
        task.request_stack.pop()
    return None if attempt.retry is None else describe_retry(error, attempt.retry)
