"""Calls a sync workflow function, which replays its history and then adds to it."""

import traceback

from django_durable.core.headers import TASK_HEADER
from django_durable.exceptions import NeedsStep, Snooze, Suspended
from django_durable.exceptions.groups import unwrap_control_flow
from django_durable.runs.checkpoints import FailureOrigin, RetryState
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.calls.task_effects import TaskEffects
from django_durable.workflows.faults import find_mismatch, find_table_mismatch
from django_durable.workflows.retries import prepare_retry
from django_durable.workflows.runtime.refusals import check_awaited, refuse
from django_durable.workflows.runtime.threads import in_thread

INSTEAD_OF_SNOOZE = "Raise it in the step that checks, or call sleep() in a loop."


class WorkflowBody(Body):
    """A sync workflow. `concurrency.body` has the subclass for an async one."""

    def prepare(self) -> None:
        super().prepare()
        context = self.context
        if self.was_task and (effects := TaskEffects.find_earlier(context)) is not None:
            context.task_effects = effects
            context.journal.batches_children = False

    async def aprepare(self) -> None:
        await (in_thread(self.prepare) if self.was_task else super().aprepare())

    @property
    def was_task(self) -> bool:
        """Whether the run was enqueued before its function became a workflow, and hasn't restarted since."""
        headers = self.context.run.headers
        return TASK_HEADER in headers and not (self.declaration.is_task or headers.restarts)

    def check_end(self, error: BaseException | None) -> None:
        context = self.context
        if context.activity.unawaited:
            check_awaited(context, has_ended=True)
        if error is None:
            context.journal.wait_for_child_inserts()
            if context.history:
                context.fit.check_end()
            return
        if not (isinstance(error, Suspended) and error.wait.is_sleep):
            context.journal.wait_for_writes()
        ending = context.stop.reason or unwrap_control_flow(error)
        if isinstance(ending, Snooze) and context.journal.calls and context.rules.needs_steps:
            # Every replay would get the same recorded results, and snooze again.
            place = traceback.extract_tb(ending.__traceback__)[-1]
            line = f"{place.filename}:{place.lineno}"
            refuse(context, NeedsStep(context.run.name, "raised Snooze", line, INSTEAD_OF_SNOOZE))

    def plan_retry(self, error: BaseException) -> tuple[FailureOrigin | None, RetryState]:
        context = self.context
        return prepare_retry(context, context.failures.find_causes(error, context.journal.calls))

    def find_mismatch(self, error: BaseException) -> Exception | None:
        context = self.context
        # The records of calls after a failed query would not fit a replay in which that query succeeds.
        has_ended_at_query = context.calls_before_unfit_table == context.journal.calls
        mismatch = find_table_mismatch(error) if has_ended_at_query else None
        return mismatch or find_mismatch(error, context.run, context.fit)
