"""Finds the database of runs that are named by id. With one database this sends no query."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple, TypeVar

from django_durable.database import routing, statements
from django_durable.exceptions import WorkflowNotFound
from django_durable.models.workflow import WorkflowStatus
from django_durable.workflows.context import current

E = TypeVar("E", bound=BaseException)


class RunAddress(NamedTuple):
    """The id of a run, and its database if that is known."""

    id: str
    using: str | None = None


def find(ids: Sequence[str]) -> dict[str, str]:
    """Map existing runs to their databases; empty if only the current database counts, as in a body."""
    if not routing.has_several() or routing.pinned() or current() is not None:
        return {}
    return routing.find_rows(WorkflowStatus, filter(statements.is_storable, ids), routing.visible())


def databases_of(runs: Sequence[RunAddress]) -> list[str]:
    """The database of each run; the current one for a run that does not exist."""
    found, here = find([run.id for run in runs if run.using is None]), routing.current()
    return [run.using or found.get(run.id, here) for run in runs]


def database_of(workflow_id: str, known: str | None = None) -> str:
    """Return the database of one run, or the current database if the run does not exist."""
    return known or find([workflow_id]).get(workflow_id) or routing.current()


def by_database(runs: Sequence[RunAddress]) -> dict[str, list[str]]:
    """The ids, grouped by database; there is always at least one group."""
    groups: dict[str, list[str]] = {}
    for run, using in zip(runs, databases_of(runs), strict=True):
        groups.setdefault(using, []).append(run.id)
    return groups or {routing.current(): []}


def explained(error: E, using: str) -> E | WorkflowNotFound:
    """Add a hint to a WorkflowNotFound that a body reaches only runs in its own database."""
    if not isinstance(error, WorkflowNotFound) or not routing.has_several():
        return error
    return WorkflowNotFound(
        error.workflow_id,
        f"a workflow body reaches only runs in its own database, {using!r}. "
        "If this run is in another one, make the call in a step.",
    )
