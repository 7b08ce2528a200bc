"""Assertions about enqueued runs."""

from __future__ import annotations

from heapq import merge
from typing import Any, NamedTuple

from django_durable.core.states import Status
from django_durable.database import routing
from django_durable.exceptions import UnknownWorkflow
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.registry import workflows

NOT_BEGUN = (Status.DELAYED, Status.ENQUEUED)


class Enqueued(NamedTuple):
    """A run that has not begun, and its arguments."""

    id: str
    name: str
    args: tuple[Any, ...]
    kwargs: dict[str, Any]


def enqueued(workflow: Any = None, *, queue: str | None = None) -> list[Enqueued]:
    """Return the delayed and queued runs in enqueue order, optionally of one workflow (or name) or queue."""
    rows = WorkflowStatus.objects.filter(status__in=NOT_BEGUN)
    if workflow is not None:
        rows = rows.filter(name=_name(workflow))
    if queue is not None:
        rows = rows.filter(queue=queue)
    rows = rows.order_by("created_at", "seq", "id")
    found = merge(*(rows.using(alias) for alias in routing.visible()), key=lambda row: row.created_at)
    return [
        Enqueued(row.id, row.name, *serializer.decode_call(row.input, row.serialization)) for row in found
    ]


def assert_enqueued(workflow: Any, *args: Any, **kwargs: Any) -> Enqueued:
    """Assert that a run with exactly these arguments waits to start, and return the first match.

    For a workflow that is registered here, positional, keyword and default arguments compare as equal.
    The arguments of a task are compared as they were written.
    """
    found = enqueued(workflow)
    wanted = _call(workflow, args, kwargs)
    for run in found:
        if _call(workflow, run.args, run.kwargs) == wanted:
            return run
    calls = "\n".join(f"  {run.args!r} {run.kwargs!r}" for run in found) or "  nothing"
    raise AssertionError(
        f"no run of {_name(workflow)!r} with {args!r} {kwargs!r} is enqueued; its enqueued runs are:\n{calls}"
    )


def assert_not_enqueued(workflow: Any) -> None:
    """Assert that no run of the workflow waits to start."""
    found = enqueued(workflow)
    if found:
        raise AssertionError(f"{len(found)} runs of {_name(workflow)!r} are enqueued: {found!r}")


def _call(workflow: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    try:
        declaration = getattr(workflow, "declaration", None) or workflows.get(_name(workflow))
        return declaration.arguments(args, kwargs)
    except (UnknownWorkflow, TypeError):  # not registered, or the arguments do not fit
        return args, kwargs


def _name(workflow: Any) -> str:
    """Return the name that the runs of a workflow or task have. A task's own `name` lacks its module."""
    if isinstance(workflow, str):
        return workflow
    return str(getattr(workflow, "module_path", None) or workflow.name)
