"""Converts the row of a run into a TaskResult."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import fields
from datetime import datetime
from typing import Any

from django.conf import settings
from django.utils import timezone

from django_durable.core.run import Run
from django_durable.core.states import Status
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.errors import summary
from django_durable.payloads.imports import find_stored
from django_durable.runs.tasks import HEADER
from django_durable.tasks.contract import AnyTask, Task, TaskError, TaskResult, TaskResultStatus

UNKNOWN_WORKER = ""  # for old attempts whose details are no longer stored

STATUSES: Mapping[str, TaskResultStatus] = {
    Status.DELAYED: TaskResultStatus.READY,
    Status.ENQUEUED: TaskResultStatus.READY,
    Status.PENDING: TaskResultStatus.RUNNING,
    Status.WAITING: TaskResultStatus.RUNNING,
    Status.SUCCESS: TaskResultStatus.SUCCESSFUL,
    Status.ERROR: TaskResultStatus.FAILED,
    Status.CANCELLED: TaskResultStatus.FAILED,
    Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED: TaskResultStatus.FAILED,
}


class TaskNotFound(ImportError):
    """The module exists, but has no task with that name."""


def header(task: AnyTask) -> dict[str, Any]:
    """Return the header with the task's settings that have no column in the run's row."""
    run_after = None if task.run_after is None else task.run_after.isoformat()
    return {HEADER: {"backend": task.backend, "run_after": run_after}}


def result_of(run: WorkflowStatus) -> TaskResult[..., Any]:
    """Build the TaskResult of a run. Raise ImportError if the task does not exist in this release."""
    task = _task_of(run.name, run.queue, run.priority, run.headers)
    args, kwargs = serializer.decode_call(run.input, run.serialization)
    failed = run.failed_attempts or []
    forgotten = max(run.attempt - (run.status == Status.ERROR) - len(failed), 0)
    starts = [datetime.fromisoformat(attempt["started_at"]) for attempt in failed]
    result = TaskResult(
        task=task,
        id=run.id,
        status=STATUSES[run.status],
        enqueued_at=run.created_at,
        started_at=as_django_reads(starts[0]) if starts else run.started_at,
        finished_at=run.completed_at,
        last_attempted_at=run.started_at or (as_django_reads(starts[-1]) if starts else None),
        args=list(args),
        kwargs=kwargs,
        backend=task.backend,
        errors=[error_of(attempt["error"]) for attempt in failed] + _last_error(run),
        worker_ids=[UNKNOWN_WORKER] * forgotten + list(_workers(run, failed)),
    )
    if run.status == Status.SUCCESS and run.output is not None:
        object.__setattr__(result, "_return_value", serializer.decode(run.output, run.serialization))
    return result


def result_of_first_attempt(run: Run, args: list[Any], kwargs: dict[str, Any]) -> TaskResult[..., Any]:
    """Build the TaskResult of a run that was just claimed, without a query."""
    task = _task_of(run.name, run.queue, -run.rank, run.headers)
    return TaskResult(
        task=task,
        id=run.id,
        status=TaskResultStatus.RUNNING,
        enqueued_at=as_django_reads(run.created_at),
        started_at=as_django_reads(run.started_at),
        finished_at=None,
        last_attempted_at=as_django_reads(run.started_at),
        args=args,
        kwargs=kwargs,
        backend=task.backend,
        errors=[],
        worker_ids=[UNKNOWN_WORKER if run.executor is None else str(run.executor)],
    )


def error_of(recorded: str) -> TaskError:
    failure = summary(recorded)
    path = failure.type if "." in failure.type else f"builtins.{failure.type}"
    return TaskError(exception_class_path=path, traceback=failure.traceback or failure.message)


def _last_error(run: WorkflowStatus) -> list[TaskError]:
    is_failed = STATUSES[run.status] is TaskResultStatus.FAILED
    return [error_of(run.error)] if is_failed and run.error is not None else []


def _workers(run: WorkflowStatus, failed: list[dict[str, Any]]) -> Iterator[str]:
    """Yield the worker id of each attempt. The same id may appear more than once."""
    yield from (attempt["executor"] or UNKNOWN_WORKER for attempt in failed)
    if run.started_at is not None:
        yield str(run.executor_id or run.last_executor or UNKNOWN_WORKER)


def import_task(name: str) -> AnyTask:
    """Return the task at a stored dotted path. Raise ImportError if there is none."""
    module_name, _, attribute = name.rpartition(".")
    found = find_stored(module_name, attribute)
    if not isinstance(found, Task):
        raise TaskNotFound(f"module {module_name!r} has no task {attribute!r}")
    return found


def _task_of(name: str, queue: str, priority: int, headers: str | dict[str, Any]) -> AnyTask:
    """Rebuild the task as it was enqueued. Skip validation, because its queue may no longer be configured."""
    declared = import_task(name)
    given = json.loads(headers) if isinstance(headers, str) else headers
    kept = given.get(HEADER) or {}
    run_after = kept.get("run_after")
    changes = {
        "priority": priority,
        "queue_name": queue,
        "backend": kept.get("backend", declared.backend),
        "run_after": None if run_after is None else datetime.fromisoformat(run_after),
    }
    if all(getattr(declared, name) == value for name, value in changes.items()):
        return declared
    task: AnyTask = object.__new__(type(declared))
    for field in fields(declared):
        object.__setattr__(task, field.name, changes.get(field.name, getattr(declared, field.name)))
    return task


def as_django_reads(instant: datetime) -> datetime:
    """Make a datetime naive if USE_TZ is off, as the ORM does."""
    return instant if settings.USE_TZ else timezone.make_naive(instant, timezone.get_default_timezone())
