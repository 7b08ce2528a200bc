"""Enqueues a task in one statement, and sends the signal `task_enqueued`."""

from __future__ import annotations

from typing import Any

from django_durable.database import routing
from django_durable.options import Options
from django_durable.registry import workflows
from django_durable.runs import enqueue
from django_durable.runs.enqueue import EnqueueResult
from django_durable.tasks.contract import (
    AnyTask,
    BaseTaskBackend,
    TaskResult,
    TaskResultStatus,
    task_enqueued,
)
from django_durable.tasks.execution import TaskDeclaration
from django_durable.tasks.results import as_django_reads, header
from django_durable.workflows.calls_that_write import WriteResult, effect
from django_durable.workflows.context import current
from django_durable.workflows.durable_call import Operation, at_once, converted
from django_durable.workflows.guarded_writes import guarded

ENQUEUE = "durable.enqueue_task"

JsonCall = tuple[list[Any], dict[str, Any]]


def begin(backend: BaseTaskBackend, task: AnyTask, call: JsonCall, options: Options) -> Operation:
    """Enqueue a task: as a recorded step in a workflow body, and directly elsewhere, even in a task."""
    name, (args, kwargs) = task.module_path, call
    kept: dict[str, Any] = {"headers": header(task), "makes_queue": True}

    def put() -> TaskResult[..., Any]:
        given = enqueue.encoded(name, (tuple(args), kwargs))
        return _task_result(
            backend, task, call, guarded(lambda: enqueue.enqueue_one(name, options, given, **kept))
        )

    context = current()
    if context is None or isinstance(workflows.get(context.run.name), TaskDeclaration):
        return at_once(put)
    workflow_id = context.run.id

    def put_child(number: int) -> WriteResult:
        child = enqueue.enqueue_child(
            name, options, (tuple(args), kwargs), (workflow_id, number), restarts=context.run.restarts, **kept
        )
        result = _task_result(backend, task, call, child)
        return WriteResult(result.id, child=result.id)

    return converted(effect(context, ENQUEUE, put_child), backend.get_result)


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
