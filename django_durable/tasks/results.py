"""Builds Django's TaskResult objects, for the callers of a task and the receivers of its signals."""

import dataclasses
from collections.abc import Sequence
from traceback import format_exception
from typing import Any
from uuid import uuid4

from django.tasks import TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.utils import timezone

from django_durable.tasks.generics import AnyTask, AnyTaskResult
lazy from django_durable.exceptions.repetition import make_printable
lazy from django_durable.payloads.errors import RECORDED_TRACEBACK

FIELDS = tuple(field.name for field in dataclasses.fields(TaskResult))
TIMES = ("enqueued_at", "started_at", "finished_at", "last_attempted_at")


def create_result(task: AnyTask, args: Sequence[Any], kwargs: dict[str, Any], **fields: Any) -> AnyTaskResult:
    """Create a TaskResult with these fields. The defaults describe a task that hasn't started."""
    defaults = {"status": TaskResultStatus.READY, "backend": task.backend, "errors": [], "worker_ids": []}
    fields = dict.fromkeys(TIMES) | defaults | fields
    result = TaskResult(task=task, args=[], kwargs={}, **fields)
    update_result(result, args=list(args), kwargs=kwargs)  # The constructor accepts only JSON.
    return result


def copy_result(
    result: AnyTaskResult, result_id: str, args: list[Any], kwargs: dict[str, Any]
) -> AnyTaskResult:
    """Copy the result of a task that hasn't started, for another call. This is faster than creating one."""
    own = {"id": result_id, "args": args, "kwargs": kwargs, "errors": [], "worker_ids": []}
    copy: AnyTaskResult = object.__new__(TaskResult)
    for name in FIELDS:
        object.__setattr__(copy, name, own[name] if name in own else getattr(result, name))
    return copy


def create_local_result(task: AnyTask, args: Sequence[Any], kwargs: dict[str, Any]) -> AnyTaskResult:
    """Create a TaskResult for a task that isn't stored in the database, as in `call()` or a test backend."""
    result_id = getattr(task, "id", None) or str(uuid4())
    return create_result(task, args, kwargs, id=result_id, enqueued_at=timezone.now())


def mark_started(result: AnyTaskResult, worker_id: str) -> None:
    now = timezone.now()
    update_result(result, status=TaskResultStatus.RUNNING, started_at=now, last_attempted_at=now)
    result.worker_ids.append(worker_id)


def update_result(result: AnyTaskResult, **fields: Any) -> None:
    """Set fields of a frozen TaskResult in place, as Django's own backends do."""
    for name, value in fields.items():
        object.__setattr__(result, name, value)


def describe_error(error: BaseException) -> TaskError:
    make_printable(error)
    path = f"{type(error).__module__}.{type(error).__qualname__}"
    traceback = vars(error).get(RECORDED_TRACEBACK) or "".join(format_exception(error))
    return TaskError(exception_class_path=path, traceback=traceback)
