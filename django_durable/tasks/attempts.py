"""`TaskContext`, which tells a task about its attempts, and `Retry`, which it raises to request another."""

from dataclasses import dataclass

from django_durable.core.retry import Retry as Retry
from django_durable.core.run import Run
from django_durable.tasks.generics import AnyTask, AnyTaskContext, AnyTaskResult


@dataclass(frozen=True, kw_only=True)
class TaskContext(AnyTaskContext):  # type: ignore[misc]  # The stubs omit that Django's class is frozen.
    """The first argument of a task with `takes_context=True`. It extends Django's `TaskContext`.

    Attributes:
        task_result: The task's `TaskResult`.
        attempt: The number of this attempt, starting at 1.
        max_attempts: The maximum number of attempts.
        was_interrupted: Whether a crash, a shutdown or an outage has cut off this run, so that part of its
            work may be done already. It stays true in later attempts and retries. It is also true if a
            worker was lost just before it could start the task.
    """

    max_attempts: int = 1
    was_interrupted: bool = False

    @property
    def is_last_attempt(self) -> bool:
        """Whether this attempt has reached `max_attempts`. `Fail` or `retry_on` can end the task sooner."""
        return self.attempt >= self.max_attempts


def build_context(task: AnyTask, result: AnyTaskResult, run: Run | None = None) -> tuple[TaskContext, ...]:
    """Return the leading arguments for the task's function: (TaskContext,) if it takes a context, else ()."""
    if not task.takes_context:
        return ()
    if run is None:
        return (TaskContext(task_result=result),)
    context = TaskContext(
        task_result=result, max_attempts=run.max_attempts, was_interrupted=run.was_interrupted
    )
    return (context,)
