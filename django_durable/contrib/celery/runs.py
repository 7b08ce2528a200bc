"""Enqueues messages as runs, and executes them. Each task has a workflow of the same name."""

from __future__ import annotations

from contextlib import suppress
from datetime import timedelta
from functools import cache, lru_cache, partial
from typing import Any
from uuid import NAMESPACE_OID, uuid4, uuid5

from celery import current_app, signals
from celery.app.task import Context
from celery.exceptions import SoftTimeLimitExceeded, TimeLimitExceeded, WorkerLostError
from celery.utils.time import maybe_timedelta
from django.db import connections, transaction
from kombu.exceptions import SerializationError, SerializerNotInstalled

from django_durable import continue_as_new, control, sleep, step, workflow
from django_durable.contrib.celery import attempts, limits, revocations
from django_durable.contrib.celery.messages import Message
from django_durable.decorators import Step, Workflow
from django_durable.exceptions import (
    ConflictingWorkflow,
    Fail,
    StepProcessDied,
    StepTimeout,
    UnknownWorkflow,
    WorkflowCancelled,
    WorkflowIDInUse,
    WorkflowParked,
)
from django_durable.models import Queue
from django_durable.workflows.calls.handle import Handle

HIGHEST_PRIORITY = 100
RECORDED_ATTEMPTS = 100  # after which a run starts a new history, because a task may retry forever
KEEP_OWN_RUNS = timedelta(hours=1)  # those that only send a task, or report its end

_known_queues: set[str] = set()


def send(message: Message) -> None:
    """Enqueue a message that Celery has published, or leave that to the attempt that sends it."""
    attempt = attempts.current_attempt.get()
    if attempt is None:
        enqueue(message, None)
    elif message.is_retry_of(attempt.message):
        attempt.retry = message  # The run takes it over, so it survives a rollback of the task's transaction.
    elif attempt.replacement is not None:
        attempt.replacement.append(message)
    else:
        enqueue(message, attempt.key)


def enqueue(message: Message, sender: str | None) -> str:
    """Enqueue a run, and return its id. `sender` is the key of the attempt that sends the message.

    The run gets the task's id if that is free. An attempt that is repeated after a crash finds the run that
    it has already enqueued.
    """
    create_queue(message.queue)
    sent_by = {} if sender is None else {"sent_by": sender}
    job = declare(message.name).using(
        queue=message.queue,
        priority=clamp_priority(message.priority),
        run_at=message.get_time("eta"),
        expires_at=message.get_time("expires"),
    )
    with suppress(WorkflowIDInUse, ConflictingWorkflow):  # Celery lets tasks share an id, as replace() does.
        first = job.using(id=message.id, attributes=sent_by, on_conflict="reject")
        return first.enqueue(**message.as_arguments()).id
    if sent_by:
        with control.use_database(get_database(message.queue)):
            if control.list_workflows(ids=message.id, queue=message.queue, attributes=sent_by):
                return message.id
    suffix = uuid5(NAMESPACE_OID, f"{sender} to {message.queue}") if sent_by else uuid4()
    another = job.using(id=f"{message.id}:{suffix.hex[:12]}", attributes={"task_id": message.id, **sent_by})
    return another.enqueue(**message.as_arguments()).id


def get_database(queue: str) -> str:
    return Queue.objects.for_queue(queue).db


def clamp_priority(priority: int) -> int:
    return max(-HIGHEST_PRIORITY, min(priority, HIGHEST_PRIORITY))


def create_queue(name: str) -> None:
    """Create the queue on its first use, as Celery does."""
    if name not in _known_queues:
        queues = Queue.objects.for_queue(name)
        queues.bulk_create([Queue(name=name)], ignore_conflicts=True)
        transaction.on_commit(partial(_remember_queue, name, queues.db), using=queues.db)


def _remember_queue(name: str, using: str) -> None:
    if not connections[using].in_atomic_block:  # Tests also call commit hooks, and then roll back.
        _known_queues.add(name)


def forget_queues(**_: Any) -> None:
    """Create the queues again after a flush, as in a TransactionTestCase."""
    _known_queues.clear()


@cache
def declare(name: str) -> Workflow[..., Any]:
    """Declare the workflow of a task. Its successful runs are kept for as long as its results."""
    expires = maybe_timedelta(current_app.conf.result_expires)
    keep = max(expires, timedelta(minutes=1)) if expires else None
    return workflow(name=name, on_failure=report_ending, keep=keep)(run_task)


def run_task(args: Any, kwargs: Any, envelope: dict[str, Any]) -> Any:
    """Make attempts until the task stops retrying. Each can have other arguments and time limits."""
    message = Message(args, kwargs, envelope)
    if (task := current_app.tasks.get(message.name)) is None:
        raise UnknownWorkflow(message.name)  # The run waits for a worker that has the task.
    for _ in range(RECORDED_ATTEMPTS):
        ending = _get_step(task, message)(message)
        if "next" not in ending:
            return ending["result"]
        message = Message(**ending["next"])
        if message.queue != envelope["queue"]:
            return _move(message)
        sleep(ending["delay"])
    continue_as_new(**message.as_arguments())


@step(name="move")
def _move(message: Message, idempotency_key: str = "") -> str:
    """Continue in a new run, for a retry that names another queue."""
    return f"retried as {enqueue(message, idempotency_key)}"


def _get_step(task: Any, message: Message) -> Step[..., dict[str, Any]]:
    """Return the step for an attempt. With a time limit it needs a process, which can be interrupted."""
    hard, soft = limits.get_time_limits(task, message.headers.get("timelimit"))
    return _configure_step(hard, soft, limits.get_limit_key(task))


@lru_cache
def _configure_step(hard: float | None, soft: float | None, key: str | None) -> Step[..., dict[str, Any]]:
    return attempts.make_attempt.using(
        isolated=bool(hard or soft),
        timeout=hard,
        soft_timeout=soft,
        soft_timeout_error=SoftTimeLimitExceeded,
        limit_key=key,
    )


@step(name="report")
def _report_ending(run: Handle) -> None:
    error = _read_error(run)
    if isinstance(error, WorkflowCancelled):
        _report_revoked(read_last_message(run), error.reason)
    elif isinstance(error, StepTimeout | StepProcessDied | WorkflowParked | Fail):
        message = read_last_message(run)
        kind = TimeLimitExceeded if isinstance(error, StepTimeout) else WorkerLostError
        if (task := current_app.tasks.get(message.name)) is None:
            current_app.backend.mark_as_failure(message.id, kind(str(error)))
        else:
            attempts.report_failure(task, _build_request(message), kind(str(error)))


@workflow(name="celery.report_ending", priority=HIGHEST_PRIORITY, keep=KEEP_OWN_RUNS)
def report_ending(run: Handle) -> None:
    """Tell Celery about an end that its tracer can't see: a cancel, expiry, a time limit or a crash."""
    _report_ending(run)


def _read_error(run: Handle) -> BaseException | None:
    try:
        run.result(timeout=0)
    except (Exception, Fail) as error:
        return error
    return None


def read_last_message(run: Handle) -> Message:
    """Return the message of the run's last attempt. Each retry has its own, perhaps with other arguments."""
    finished = [each for each in run.steps() if each.name == "attempt" and not each.failed]
    if finished and (arguments := finished[-1].value().get("next")):
        return Message(**arguments)
    declare(run.record.name)  # This worker may not know the task.
    return Message(**run.arguments())


def _report_revoked(message: Message, reason: str) -> None:
    task, request = current_app.tasks.get(message.name), Context(_build_request(message))
    is_stored = task is None or not message.headers.get("ignore_result") or task.store_errors_even_if_ignored
    expired, terminated = reason == attempts.EXPIRED, reason == revocations.TERMINATED
    reason = reason if expired or terminated else revocations.REASON
    (task or current_app).backend.mark_as_revoked(message.id, reason, request, is_stored)
    revocations.forget(message.id)
    signals.task_revoked.send(task, request=request, terminated=terminated, signum=None, expired=expired)


def _build_request(message: Message) -> dict[str, Any]:
    try:
        return message.build_request()
    except (SerializationError, SerializerNotInstalled):  # The task's state can still be stored.
        return message.headers
