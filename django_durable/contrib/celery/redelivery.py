"""Decides whether a task runs again after its process has died or reached its hard time limit."""

from __future__ import annotations

from celery import states
from celery.app import trace
from celery.app.task import Context
from celery.exceptions import Retry, TimeLimitExceeded

from django_durable import integration
from django_durable.contrib.celery.context import Attempt, Ending, describe_retry
from django_durable.contrib.celery.messages import Message


def choose_next_attempt(attempt: Attempt, error: Exception, *, by_default: bool = False) -> Ending | None:
    """Return an ending that repeats the attempt if the task's options ask for that, or else `by_default`."""
    task, message = attempt.task, attempt.message
    if isinstance(error, TimeLimitExceeded):
        # Celery 5.7 added the options that are read with a default here.
        is_wanted = task.acks_late and not getattr(task, "acks_on_timeout", task.acks_on_failure_or_timeout)
    elif getattr(task, "retry_on_worker_lost", False):
        return _retry(attempt, error)
    else:
        is_wanted = by_default or (task.acks_late and task.reject_on_worker_lost)
    losses = message.envelope.get("losses", 0) + 1
    if not is_wanted or losses > integration.settings().max_recovery_attempts:
        return None
    envelope = message.envelope | {"redelivered": True, "losses": losses, "key": attempt.key}
    return describe_retry(error, Message(message.args, message.kwargs, envelope), 0)


def _retry(attempt: Attempt, error: Exception) -> Ending | None:
    """Use one of the task's retries, and call its hooks."""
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
