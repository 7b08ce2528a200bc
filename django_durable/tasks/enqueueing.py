"""Enqueues a task in one statement, and sends the `task_enqueued` signal."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django_durable.core.options import Options
from django_durable.database import routing
from django_durable.models.workflow import CALL_HEADER
from django_durable.registry import Call
from django_durable.runs import enqueue
from django_durable.runs.enqueue import EnqueueResult
from django_durable.runs.tasks import find_task
from django_durable.tasks.contract import (
    AnyTask,
    BaseTaskBackend,
    TaskResult,
    TaskResultStatus,
    task_enqueued,
)
from django_durable.tasks.declaration import hash_call
from django_durable.tasks.results import as_django_reads, header
from django_durable.workflows.calls.enqueues import Enqueue, record_enqueue
from django_durable.workflows.replay.records import Operation, at_once, converted
from django_durable.workflows.runtime.context import current
from django_durable.workflows.runtime.fencing import guarded

ENQUEUE = "durable.enqueue_task"

JsonCall = tuple[list[Any], dict[str, Any]]


def begin(
    backend: BaseTaskBackend, task: AnyTask, call: JsonCall, options: Options, *, is_unique_call: bool
) -> Operation:
    """Enqueue a task, as a recorded step in a workflow body and directly anywhere else, even in a task.

    `is_unique_call` is true if the task's deduplication id is built from its arguments.
    """
    name, (args, kwargs) = task.module_path, call
    headers = header(task)
    if is_unique_call:
        headers[CALL_HEADER] = hash_call(task, args, kwargs)
    kept: dict[str, Any] = {"headers": headers, "makes_queue": True}

    def put() -> TaskResult[..., Any]:
        given = enqueue.encoded(name, (tuple(args), kwargs))
        return _task_result(
            backend, task, call, guarded(lambda: enqueue.enqueue_one(name, options, given, **kept))
        )

    context = current()
    if context is None or find_task(context.run.name) is not None:
        return at_once(put)
    workflow_id = context.run.id

    def insert(number: int, calls: Sequence[Call]) -> list[str]:
        parent = workflow_id, number
        child = enqueue.enqueue_child(name, options, calls[0], parent, restarts=context.run.restarts, **kept)
        return [_task_result(backend, task, call, child).id]

    start = record_enqueue(context, Enqueue(ENQUEUE, name, [(tuple(args), kwargs)], insert))
    return converted(start, backend.get_result)


def _task_result(
    backend: BaseTaskBackend, task: AnyTask, call: JsonCall, enqueued: EnqueueResult
) -> TaskResult[..., Any]:
    """Return the TaskResult of a new run and send `task_enqueued`, or return that of the existing run."""
    if enqueued.created_at is None:
        with routing.DatabaseScope(routing.for_enqueue(task.queue_name)):
            return backend.get_result(enqueued.id)
    args, kwargs = call
    result = TaskResult(
        task=task,
        id=enqueued.id,
        status=TaskResultStatus.READY,
        enqueued_at=as_django_reads(enqueued.created_at),
        started_at=None,
        finished_at=None,
        last_attempted_at=None,
        args=args,
        kwargs=kwargs,
        backend=backend.alias,
        errors=[],
        worker_ids=[],
    )
    task_enqueued.send(type(backend), task_result=result)
    return result
