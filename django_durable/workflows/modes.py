"""Chooses how to execute a claimed run. This is the only module that knows all the ways.

| The run is             | Its function is called by      |
|------------------------|--------------------------------|
| a task, sync or async  | `bodies.task.TaskBody`         |
| a sync workflow        | `bodies.workflow.WorkflowBody` |
| an async workflow      | `concurrency.body`             |
| from before 0.13.0     | `earlier.bodies`               |

A dry run uses the same classes, with a context of its own. See `dry_run`.
"""

from django_durable.core import formats
from django_durable.core.run import Run
from django_durable.declarations.registry import WorkflowDeclaration, workflows
from django_durable.runs.history import History
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.bodies.task import TaskBody
from django_durable.workflows.bodies.workflow import WorkflowBody
from django_durable.workflows.concurrency.body import AsyncWorkflowBody
from django_durable.workflows.earlier.bodies import choose_earlier_body
from django_durable.workflows.earlier.numbering import FIRST, CompatibleNumbering
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.state.host import Host


def choose_body(declaration: WorkflowDeclaration, run: Run, history: History) -> type[Body]:
    if run.rules <= formats.FOUR_RULES or (declaration.is_task and run.has_history):
        return choose_earlier_body(declaration, run, history)
    if declaration.is_task:
        return TaskBody
    return AsyncWorkflowBody if declaration.is_async else WorkflowBody


def create_body(
    declaration: WorkflowDeclaration,
    run: Run,
    history: History,
    host: Host,
    context_class: type[WorkflowContext] | None = None,
) -> Body:
    """Create the body and the context for one call of a run's function."""
    body_class = choose_body(declaration, run, history)
    context = (context_class or body_class.context_class)(run, history, host)
    context.is_task = issubclass(body_class, TaskBody)
    context.is_async = declaration.is_async
    # Even a new async run needs this class, to note that its history has no tasks of `asyncio.wait_for()`.
    if declaration.is_async or (run.has_history and history.highest >= FIRST):
        context.numbering_class = CompatibleNumbering
    return body_class(context, declaration)


def is_async(workflow: str) -> bool:
    # A run of an unknown workflow is deferred without being executed.
    return workflows.knows(workflow) and workflows.get(workflow).is_async
