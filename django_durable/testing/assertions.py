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

NOT_STARTED = (Status.DELAYED, Status.ENQUEUED)


class Enqueued(NamedTuple):
    """A run that has not started yet, and its arguments."""

    id: str
    name: str
    args: tuple[Any, ...]
    kwargs: dict[str, Any]


def enqueued(workflow: Any = None, *, queue: str | None = None) -> list[Enqueued]:
    """Return the delayed and queued runs, in the order in which they were enqueued.

    Pass a workflow (or its name) or a queue to filter them.
    """
    rows = WorkflowStatus.objects.filter(status__in=NOT_STARTED)
    if workflow is not None:
        rows = rows.filter(name=_get_name(workflow))
    if queue is not None:
        rows = rows.filter(queue=queue)
    rows = rows.order_by("created_at", "seq", "id")
    found = merge(*(rows.using(alias) for alias in routing.visible()), key=lambda row: row.created_at)
    return [
        Enqueued(row.id, row.name, *serializer.decode_call(row.input, row.serialization)) for row in found
    ]


def assert_enqueued(workflow: Any, *args: Any, **kwargs: Any) -> Enqueued:
    """Assert that a run with exactly these arguments is waiting to start, and return the first match.

    If the workflow is registered in this process, it does not matter whether an argument was passed by
    position, passed by keyword or left at its default. A task's arguments must match as they were written.
    """
    found = enqueued(workflow)
    wanted = _normalize_call(workflow, args, kwargs)
    for run in found:
        if _normalize_call(workflow, run.args, run.kwargs) == wanted:
            return run
    calls = "\n".join(f"  {run.args!r} {run.kwargs!r}" for run in found) or "  none"
    raise AssertionError(
        f"No run of {_get_name(workflow)!r} is enqueued with {args!r} {kwargs!r}. Enqueued runs:\n{calls}"
    )


def assert_not_enqueued(workflow: Any) -> None:
    """Assert that no run of the workflow is waiting to start."""
    found = enqueued(workflow)
    if found:
        raise AssertionError(f"{len(found)} runs of {_get_name(workflow)!r} are enqueued: {found!r}")


def _normalize_call(workflow: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    try:
        declaration = getattr(workflow, "declaration", None) or workflows.get(_get_name(workflow))
        return declaration.arguments(args, kwargs)
    except (UnknownWorkflow, TypeError):  # The workflow is not registered, or the arguments don't match.
        return args, kwargs


def _get_name(workflow: Any) -> str:
    """Return the name that a workflow's or task's runs have. A task's own `name` omits its module."""
    if isinstance(workflow, str):
        return workflow
    return str(getattr(workflow, "module_path", None) or workflow.name)
