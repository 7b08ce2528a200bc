"""Makes `aenqueue()` and `enqueue_many()` call the `enqueue()` of a subclass of DurableBackend.

These functions become methods of such a subclass. In a workflow function they can't call the override,
because that would change what the run records. They replay a recorded call there, and refuse a new one.
"""

from collections.abc import Callable, Sequence
from functools import wraps
from typing import Any

from asgiref.sync import sync_to_async
from django.db import transaction

from django_durable.core.bulk_calls import map_calls
from django_durable.database import routing, tenants
from django_durable.declarations.registry import Call
from django_durable.exceptions import NeedsStep
from django_durable.tasks.generics import AnyTask
lazy from django_durable.workflows.runtime.context import current_workflow
lazy from django_durable.workflows.runtime.lines import find_current_line
lazy from django_durable.workflows.runtime.refusals import refuse


def aenqueue(backend: Any, task: AnyTask, args: Sequence[Any], kwargs: dict[str, Any]) -> Any:
    return sync_to_async(tenants.bind_loop_tenants(backend.enqueue))(task, args, kwargs)


def enqueue_calls(backend: Any, task: AnyTask, calls: Sequence[Call]) -> Any:
    with transaction.atomic(routing.for_enqueue(task.queue_name)):
        return map_calls(lambda call: backend.enqueue(task, *call), calls)


def aenqueue_calls(backend: Any, task: AnyTask, calls: Sequence[Call]) -> Any:
    return sync_to_async(tenants.bind_loop_tenants(backend.enqueue_calls))(task, calls)


def route_through_enqueue(cls: type) -> None:
    """Replace the methods that a backend class inherits from further up than its `enqueue()`."""
    for method in (aenqueue, enqueue_calls, aenqueue_calls):
        name = method.__name__
        nearest = next(vars(each) for each in cls.__mro__ if vars(each).keys() & {"enqueue", name})
        if name not in nearest:
            setattr(cls, name, _outside_workflows(method, getattr(cls, name)))


def _outside_workflows(method: Callable[..., Any], inherited: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(inherited)
    def call(backend: Any, task: AnyTask, *args: Any, **kwargs: Any) -> Any:
        context = current_workflow()
        if context is None:
            return method(backend, task, *args, **kwargs)
        # A task from before 0.12.0 has no records of its enqueues, and recognizes them by their arguments.
        if context.rules.recorded_calls and context.numbering.next not in context.history:
            action = f"would skip {type(backend).__name__}.enqueue() by enqueueing {task.module_path}"
            raise refuse(context, NeedsStep(context.run.name, action, find_current_line()))
        return inherited(backend, task, *args, **kwargs)

    return call
