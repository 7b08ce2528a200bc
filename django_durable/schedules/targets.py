"""Resolves what a schedule starts: a workflow or task, its name, or the result of its `using()`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django_durable.options import Options
from django_durable.registry import Call, WorkflowDeclaration, workflows
from django_durable.text import quoted


@dataclass
class Target:
    """The workflow that a schedule starts, and the options of each run."""

    declaration: WorkflowDeclaration
    options: Options


def target_of(given: Any, call: Call) -> Target:
    """Resolve a target; raises UnknownWorkflow, or TypeError for a wrong object or wrong arguments."""
    found = workflows.get(given) if isinstance(given, str) else given
    if hasattr(found, "as_scheduled"):  # a task, whose keys depend on the call
        found = found.as_scheduled(*call)
    declaration = getattr(found, "declaration", found)
    if not isinstance(declaration, WorkflowDeclaration):
        raise TypeError(
            f"a schedule starts a workflow, or a task of DurableBackend; {quoted(given)} is neither"
        )
    declaration.check_call(*call)
    return Target(declaration, found.options)
