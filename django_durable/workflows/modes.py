"""Chooses how to execute a claimed run. This is the only module that knows all the ways.

| The run is             | Its function is called by      |
|------------------------|--------------------------------|
| a task, sync or async  | `bodies.task.TaskBody`         |
| a sync workflow        | `bodies.workflow.WorkflowBody` |
| an async workflow      | `concurrency.body`             |
| from before 0.12.0     | `earlier.bodies`               |

A dry run uses the same classes, with a context of its own. See `inspection.dry_run`.
"""

from django_durable.core.run import Run
from django_durable.declarations.registry import WorkflowDeclaration
from django_durable.runs.history import History
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.bodies.task import TaskBody
from django_durable.workflows.bodies.workflow import WorkflowBody
from django_durable.workflows.concurrency.body import AsyncWorkflowBody
from django_durable.workflows.earlier.bodies import choose_earlier_body
from django_durable.workflows.earlier.numbering import FIRST, CompatibleNumbering
from django_durable.workflows.replay.numbering import Numbering


def choose_body(declaration: WorkflowDeclaration, run: Run, history: History) -> type[Body]:
    if run.is_lenient or (declaration.is_task and run.has_history):
        return choose_earlier_body(declaration, run, history)
    if declaration.is_task:
        return TaskBody
    return AsyncWorkflowBody if declaration.is_async else WorkflowBody


def choose_numbering(declaration: WorkflowDeclaration, run: Run, history: History) -> type[Numbering]:
    """Return the class that gives each call its step number, or the one that it has in the history."""
    has_old_numbers = run.has_history and history.highest >= FIRST
    return CompatibleNumbering if declaration.is_async or has_old_numbers else Numbering
