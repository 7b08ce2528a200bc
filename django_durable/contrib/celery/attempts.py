"""One attempt of a task, which Celery's own tracer executes with its hooks, signals and canvas."""

from __future__ import annotations

import logging
from asyncio import CancelledError
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import cache
from itertools import count
from typing import Any, NoReturn
from uuid import NAMESPACE_OID, uuid5

from celery import current_app, states
from celery.app import trace
from celery.app.task import Context
from celery.exceptions import Reject, TimeLimitExceeded, WorkerLostError

from django_durable import Cancel, step
from django_durable.contrib.celery import revocations
from django_durable.contrib.celery.messages import Message
from django_durable.contrib.celery.models import is_in_transaction

EXPIRED = "expired"
REQUEUE_DELAY = 1.0  # seconds until a task that raised Reject(requeue=True) starts again
SHARED_POOLS = ("threads", "gevent", "eventlet")
SHARED_PROCESS = (
    "Celery tasks are running as threads of one process, which is not Celery's default. Start the worker "
    "with `--processes N --slots 1`, or set CELERY_WORKER_POOL = 'threads' if your tasks are thread-safe."
)

logger = logging.getLogger("django_durable.celery")


@dataclass
class Attempt:
    """The attempt that is executing, and what it has sent so far."""

    message: Message
    key: str  # the same if the attempt is repeated after a crash
    began_in_transaction: bool = field(default_factory=is_in_transaction)  # as in a TestCase
    retry: Message | None = None
    replacement: list[Message] | None = None  # while replace() is sending it

    @property
    def has_opened_transaction(self) -> bool:
        return not self.began_in_transaction and is_in_transaction()


current_attempt: ContextVar[Attempt | None] = ContextVar("durable_celery_attempt", default=None)
_executing: list[None] = []  # one item for each attempt in this process


@step(name="attempt")
def make_attempt(message: Message, idempotency_key: str = "") -> dict[str, Any]:
    """Execute the task. Return its state, with the result or with the message of the next attempt."""
    task = current_app.tasks[message.name]
    if revocations.is_revoked(message.id):
        raise Cancel(revocations.REASON)
    if (expires := message.get_time("expires")) and expires < datetime.now(UTC):
        raise Cancel(EXPIRED)
    try:
        request = message.build_request()
    except Exception as error:
        task.backend.mark_as_failure(message.id, error)
        raise
    links = [request.get("callbacks"), request.get("errbacks")]
    _assign_ids(links, (str(uuid5(NAMESPACE_OID, f"{idempotency_key}/{number}")) for number in count()))
    with _executing_as(Attempt(message, idempotency_key)) as attempt:
        return _conclude(attempt, task, request, *_trace(task, request))


def _conclude(attempt: Attempt, task: Any, request: dict[str, Any], state: str, value: Any) -> dict[str, Any]:
    """Do what a Celery worker does after its tracer. Raise the task's error if it has failed."""
    if attempt.retry is not None:
        eta = attempt.retry.get_time("eta")
        return _describe_retry(value, attempt.retry, (eta - datetime.now(UTC)).total_seconds() if eta else 0)
    if state == states.FAILURE:
        raise value
    if state == states.REJECTED and value.requeue:
        attempt.message.envelope["redelivered"] = True
        return _describe_retry(value, attempt.message, REQUEUE_DELAY)
    if state == states.REJECTED:
        _fail(task, request, value)
    is_shown = state == states.SUCCESS and not (request.get("ignore_result") or task.ignore_result)
    return {"state": state, "result": value if is_shown else None}


def _trace(task: Any, request: dict[str, Any]) -> tuple[str, Any]:
    """Return the state in which the task has ended, and its exception or a description of its result."""
    app = current_app._get_current_object()
    _set_up_tracing(app)
    try:
        traced = trace.trace_task(task, request["id"], request["args"], request["kwargs"], request, app=app)
    except Reject as rejection:  # from one of the task's hooks
        return states.REJECTED, rejection
    except (SystemExit, KeyboardInterrupt, CancelledError) as error:  # The tracer lets these through.
        _fail(task, request, WorkerLostError(f"The task raised {error!r}."))
    return (states.SUCCESS, traced.retstr) if traced.info is None else (traced.info.state, traced.info.retval)


@cache
def _set_up_tracing(app: Any) -> None:
    trace.setup_worker_optimizations(app)  # Without this, a task with its own __call__() has no request.


def _describe_retry(reason: Any, message: Message, delay: float) -> dict[str, Any]:
    error = repr(getattr(reason, "exc", None) or reason)
    return {"state": states.RETRY, "error": error, "delay": max(delay, 0), "next": message.as_arguments()}


def _assign_ids(value: Any, ids: Iterator[str]) -> None:
    """Give an id to each linked task that has none, so that a repeated attempt sends the same tasks."""
    if isinstance(value, list | tuple):
        for each in value:
            _assign_ids(each, ids)
    elif isinstance(value, dict) and value.get("subtask_type"):
        _assign_ids([value["kwargs"].get(part) for part in ("tasks", "header", "body")], ids)
    elif isinstance(value, dict):
        value.setdefault("options", {}).setdefault("task_id", next(ids))


@contextmanager
def _executing_as(attempt: Attempt) -> Iterator[Attempt]:
    if _executing and current_app.conf.worker_pool not in SHARED_POOLS:
        _warn_about_threads()
    _executing.append(None)
    token = current_attempt.set(attempt)
    try:
        yield attempt
    finally:
        current_attempt.reset(token)
        _executing.pop()


@cache
def _warn_about_threads() -> None:
    logger.warning(SHARED_PROCESS, extra={"event": "celery_threads"})


def report_failure(task: Any, request: dict[str, Any], error: Exception) -> None:
    """Handle an error that the tracer hasn't seen as it would: store it, and call the hooks and errbacks."""
    context = Context(request, called_directly=False)
    task.request_stack.push(context)
    try:
        raise error
    except Exception:
        trace.TraceInfo(states.FAILURE, error).handle_error_state(task, context)
        if isinstance(error, TimeLimitExceeded):
            task.after_return(states.FAILURE, error, context.id, context.args, context.kwargs, None)
    finally:
        task.request_stack.pop()


def _fail(task: Any, request: dict[str, Any], error: Exception) -> NoReturn:
    report_failure(task, request, error)
    raise error
