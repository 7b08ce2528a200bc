"""Calls the function of a run that began before 0.13.0, without the rules that were added since."""

from django_durable.core import formats
from django_durable.core.headers import TASK_HEADER
from django_durable.core.run import Run
from django_durable.declarations.registry import WorkflowDeclaration
from django_durable.runs.history import History
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.bodies.task import TaskBody, TaskRetries
from django_durable.workflows.bodies.workflow import WorkflowBody
from django_durable.workflows.concurrency.body import AsyncWorkflowBody
from django_durable.workflows.earlier.instances import FunctionInstances, compare_with_row
from django_durable.workflows.earlier.tasks import EarlierCalls, needs_replay
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.state.rules import Rules

RULES_OF_0_12 = Rules(
    no_effects=False,
    awaited_tasks=False,
    unchanged_arguments=False,
    saved_results=False,
    confirm_unsaved=compare_with_row,
    whole_arguments=False,
)


def choose_earlier_body(declaration: WorkflowDeclaration, run: Run, history: History) -> type[Body]:
    is_lenient = run.rules == formats.LENIENT
    if declaration.is_task:
        if is_lenient and needs_replay(run, history):
            return AsyncReplayedTaskBody if declaration.is_async else ReplayedTaskBody
        return EarlierTaskBody
    if is_lenient:
        return AsyncLenientBody if declaration.is_async else LenientBody
    return AsyncFourRulesBody if declaration.is_async else FourRulesBody


class FourRulesBody(WorkflowBody):
    """A workflow of 0.12.0, whose function may do anything but use the database."""

    rules = RULES_OF_0_12


class AsyncFourRulesBody(AsyncWorkflowBody):
    rules = RULES_OF_0_12._replace(own_thread=False)


def _build_lenient_rules(run: Run) -> Rules:
    return RULES_OF_0_12._replace(
        needs_steps=False,
        needs_workflow=False,
        own_thread=False,
        awaited_calls=False,
        recorded_calls=TASK_HEADER not in run.headers,  # It may have become a workflow since.
        fails_if_refused=False,  # An upgrade of this package must not fail the run.
        same_arguments=False,
        same_enqueues=False,
        no_skipped_calls=False,
        complete_undos=False,
    )


class LenientBody(WorkflowBody):
    def __init__(self, context: WorkflowContext, declaration: WorkflowDeclaration) -> None:
        super().__init__(context, declaration)
        context.rules = _build_lenient_rules(context.run)
        context.instances = FunctionInstances(context.run.name)


class AsyncLenientBody(LenientBody, AsyncWorkflowBody):
    pass


class ReplayedTaskBody(TaskRetries, LenientBody):
    """A task that has called a step or has waited. It is replayed like a workflow."""

    def note_error(self, error: BaseException) -> None:
        if not self.context.is_dry_run:
            super().note_error(error)

    def find_mismatch(self, error: BaseException) -> None:
        """Return None, because a task needn't be deterministic."""


class AsyncReplayedTaskBody(ReplayedTaskBody, AsyncWorkflowBody):
    pass


class EarlierTaskBody(TaskBody):
    """A task that starts at its first line, but must not repeat what its history says it has done."""

    def __init__(self, context: WorkflowContext, declaration: WorkflowDeclaration) -> None:
        super().__init__(context, declaration)
        context.earlier_effects = EarlierCalls(context.history, context.using)
        if context.run.rules == formats.LENIENT:
            context.rules = _build_lenient_rules(context.run)
