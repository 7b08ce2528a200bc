"""`TaskContext`, which tells a task about its attempts, and `Retry`, which it raises to request another."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django_durable.core.retry import LONGEST_INTERVAL
from django_durable.core.validators import check_duration
from django_durable.tasks.contract import AnyTask, AnyTaskContext, TaskResult


class Retry(Exception):
    """Raise this in a task to be retried, regardless of `retry_on`. The retry uses one attempt.

    That attempt starts `after` this delay, or by default after the task's back-off. If there are no attempts
    left, the task fails with this exception.
    """

    def __init__(self, after: timedelta | float | None = None) -> None:
        if after is not None:
            longest = timedelta(seconds=LONGEST_INTERVAL)
            after = check_duration("the delay of Retry", after, maximum=longest).total_seconds()
        super().__init__(after)
        self.after = after

    def __str__(self) -> str:
        delay = "" if self.after is None else f" in {self.after:g} s"
        return f"the task asked for another attempt{delay}, if its max_attempts allows one"


@dataclass(frozen=True, kw_only=True)
class TaskContext(AnyTaskContext):  # type: ignore[misc]  # The stubs omit that Django's class is frozen.
    """Django's TaskContext, with the task's limit on attempts."""

    max_attempts: int = 1

    @property
    def is_last_attempt(self) -> bool:
        """Whether the task fails for good if it raises an exception now."""
        return self.attempt >= self.max_attempts


def build_context(task: AnyTask, result: TaskResult[..., Any], max_attempts: int) -> tuple[TaskContext, ...]:
    """Return the leading arguments for the task's function: (TaskContext,) if it takes a context, else ()."""
    return (TaskContext(task_result=result, max_attempts=max_attempts),) if task.takes_context else ()
