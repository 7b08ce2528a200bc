"""The body of a Django task, which has no history. Each attempt starts at its first line.

`Body.call()` calls the wrapper that `tasks.execution.declare_task()` has made, and that calls the task.
"""

from functools import partial

from django_durable.workflows.bodies.base import Body
from django_durable.workflows.faults import Fault, blame
from django_durable.workflows.runtime.context import StepContext, running_workflow, step_here
from django_durable.workflows.runtime.threads import in_thread
from django_durable.workflows.state.rules import ALL_RULES


class TaskRetries(Body):
    """Computes a task's retry delay in the run's context, so that its `backoff` can use the tenant, say."""

    _delay: tuple[BaseException, float | None] | None = None  # an error and its retry delay

    def note_error(self, error: BaseException) -> None:
        context = self.context
        if not (isinstance(error, Exception) and self._may_be_retried()):
            return
        if blame(error, context.run, context.using).fault is Fault.CODE:
            with running_workflow(None):
                self._delay = error, self.get_retry_delay(error)

    async def anote_error(self, error: Exception) -> None:
        if self._may_be_retried():
            await in_thread(partial(self.note_error, error))

    def get_retry_delay(self, error: BaseException) -> float | None:
        if self._delay is not None and self._delay[0] is error:
            return self._delay[1]
        return super().get_retry_delay(error)

    def _may_be_retried(self) -> bool:
        run = self.context.run
        return run.attempt + 1 < run.max_attempts and self.context.stop.reason is None


class TaskBody(TaskRetries):
    """A sync or async task."""

    rules = ALL_RULES._replace(needs_steps=False, own_thread=False)

    async def close_generators(self, error: BaseException) -> None:
        run = self.context.run
        # Their cleanup is the task's own code, whose calls aren't recorded.
        with step_here.set(StepContext(run.id, None, run.name, run.attempt + 1)):
            await super().close_generators(error)
