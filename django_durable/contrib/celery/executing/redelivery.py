"""Decides whether to execute a Celery task again after a crash or a time limit has interrupted it."""

from __future__ import annotations

from typing import Any

from celery import states
from celery.app import trace
from celery.app.task import Context
from celery.exceptions import Retry, TimeLimitExceeded, WorkerLostError

from django_durable.contrib import integration
from django_durable.contrib.celery.context import Attempt, AttemptRecord, describe_retry, keep_trying
from django_durable.contrib.celery.messages import Message

DEFAULT_REPEATS = 2  # A task that kills its process, as by running out of memory, is likely to do so again.
BACKOFF = integration.Backoff(1.0, 60.0)


def refuses_repeats(task: Any) -> bool:
    return bool(getattr(task, "at_most_once", False))


def is_forbidden(task: Any) -> bool:
    """Return whether the Celery task must fail instead of being executed again after an interruption.

    That is the case if the task has `at_most_once=True` and this attempt has already started once, for
    example on a worker that crashed.
    """
    return refuses_repeats(task) and keep_trying(integration.has_begun)


def choose_next_attempt(
    attempt: Attempt, error: Exception, *, by_default: bool = False
) -> AttemptRecord | None:
    """Decide whether to execute a task again after it exceeded its time limit or its process died.

    Return a dict that describes the next attempt, or None to let the task fail.
    """
    task = attempt.task
    if is_forbidden(task):
        return None
    if isinstance(error, TimeLimitExceeded):
        # Celery 5.7 added the options that are read with a default here.
        is_wanted = task.acks_late and not getattr(task, "acks_on_timeout", task.acks_on_failure_or_timeout)
    elif getattr(task, "retry_on_worker_lost", False):
        return _retry(attempt, error)
    else:
        is_wanted = task.acks_late and task.reject_on_worker_lost
    max_repeats = integration.settings().max_recovery_attempts
    if is_wanted:
        return _redeliver(attempt, error, max_repeats)
    # With `by_default`, repeat the task a few times even without options such as `acks_late`.
    # A task that refuses repeats gets here only if it hasn't begun.
    if isinstance(error, WorkerLostError) and (by_default or refuses_repeats(task)):
        return _redeliver(attempt, error, min(DEFAULT_REPEATS, max_repeats))
    return None


def _redeliver(attempt: Attempt, error: Exception, max_repeats: int) -> AttemptRecord | None:
    message = attempt.message
    losses = message.envelope.get("losses", 0) + 1
    if losses > max_repeats:
        return None
    envelope = message.envelope | {"redelivered": True, "losses": losses, "key": attempt.key}
    return describe_retry(error, Message(message.args, message.kwargs, envelope), BACKOFF.delay(losses))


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
