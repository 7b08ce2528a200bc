"""Runs a task as the body of a run: imports it, calls it and sends the signals of django.tasks."""

from __future__ import annotations

import asyncio
import logging
import sys
from collections.abc import Callable
from dataclasses import dataclass
from importlib import import_module
from inspect import iscoroutinefunction
from traceback import format_exception
from typing import Any, ClassVar

from asgiref.sync import sync_to_async
from django.dispatch import Signal
from django.utils import timezone

from django_durable.claimed_run import Run
from django_durable.database import routing
from django_durable.database.outages import is_outage
from django_durable.exceptions import Cancel, ControlFlow, DeadlinePassed, Fail
from django_durable.models import WorkflowStatus
from django_durable.options import Options
from django_durable.registry import WorkflowDeclaration
from django_durable.retry_policy import LONGEST_INTERVAL, RetryPolicy
from django_durable.tasks.contract import (
    AnyTask,
    Task,
    TaskContext,
    TaskError,
    TaskResult,
    TaskResultStatus,
    normalize_json,
    task_backends,
    task_finished,
    task_started,
)
from django_durable.tasks.durable_task import retry_policy
from django_durable.tasks.results import header, result_of, result_of_first_attempt
from django_durable.tasks.scheduled_task import ScheduledTask
from django_durable.workflows.context import enclosing_workflow, running_workflow

DELAY = "_django_durable_delay"  # an attribute set on an error: the seconds until the next attempt
ENDS_THE_TASK = (Cancel, DeadlinePassed, Fail)  # control flow after which the task is over

logger = logging.getLogger("django_durable.tasks")


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskDeclaration(WorkflowDeclaration):
    """A task of django.tasks as a workflow function: its steps are recorded, its own enqueues are not."""

    may_do_without_steps: ClassVar[bool] = True

    task: AnyTask

    def as_scheduled(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> ScheduledTask:
        return ScheduledTask(self.task, args, kwargs)


class TaskRetries(RetryPolicy):
    """Reports what `TaskAttempt._delay` decided when it caught the error and had the TaskResult."""

    def allows(self, error: BaseException) -> bool:
        return DELAY in vars(error)

    def delay(self, attempt: int, error: BaseException | None = None, random: Any = None) -> float:
        return float(vars(error).pop(DELAY))


def find_task(name: str) -> TaskDeclaration | None:
    """Import the task at this dotted path and return its declaration; None if there is no such task."""
    module_name, _, attribute = name.rpartition(".")
    if not module_name or module_name.partition(".")[0] in sys.stdlib_module_names:
        return None
    try:
        found = getattr(import_module(module_name), attribute, None)
    except ModuleNotFoundError:
        return None
    except Exception:
        logger.exception("the module of task %s cannot be imported", name)
        return None
    return declaration_of(found) if isinstance(found, Task) else None


def declaration_of(task: AnyTask) -> TaskDeclaration:
    body = _async_body(task) if iscoroutinefunction(task.func) else _body(task)
    path = task.module_path
    return TaskDeclaration(
        name=path,
        function=body,
        origin=path,
        options=Options(),
        retries=TaskRetries(),
        schedulable=getattr(task, "schedulable", False),
        headers=header(task),
        task=task,
    )


def _body(task: AnyTask) -> Callable[..., Any]:
    def body(*args: Any, **kwargs: Any) -> Any:
        attempt = TaskAttempt.begin(task, args, kwargs)
        try:
            value = attempt.returned(task.func(*attempt.context, *args, **kwargs))
        except BaseException as error:
            attempt.failed(error)
            raise
        attempt.succeeded(value)
        return value

    return body


def _async_body(task: AnyTask) -> Callable[..., Any]:
    """Wrap an async task. Results and signals run in a thread, because they may query the database."""

    async def body(*args: Any, **kwargs: Any) -> Any:
        attempt = await sync_to_async(TaskAttempt.begin)(task, args, kwargs)
        try:
            value = attempt.returned(await task.func(*attempt.context, *args, **kwargs))
        except asyncio.CancelledError:
            raise
        except BaseException as error:
            await sync_to_async(attempt.failed)(error)
            raise
        await sync_to_async(attempt.succeeded)(value)
        return value

    return body


class TaskAttempt:
    """One attempt of a task; it updates the TaskResult and sends the signals."""

    def __init__(self, task: AnyTask, run: Run, result: TaskResult[..., Any]) -> None:
        self.task = task
        self.run = run
        self.result = result
        self.backend = task_backends[result.backend]

    @classmethod
    def begin(cls, task: AnyTask, args: tuple[Any, ...], kwargs: dict[str, Any]) -> TaskAttempt:
        within = enclosing_workflow()
        assert within is not None, "a task's body is called by a worker"
        run = within.run
        if run.attempt:  # earlier attempts are stored in the row
            result = result_of(WorkflowStatus.objects.using(routing.current()).get(pk=run.id))
        else:
            result = result_of_first_attempt(run, list(args), kwargs)
        attempt = cls(task, run, result)
        attempt._send(task_started)
        return attempt

    @property
    def context(self) -> tuple[TaskContext[..., Any], ...]:
        return (TaskContext(task_result=self.result),) if self.task.takes_context else ()

    def returned(self, value: Any) -> Any:
        try:
            return normalize_json(value)
        except (TypeError, ValueError) as refused:
            raise TypeError(
                f"what task {self.task.module_path} returned is not JSON serializable: {refused}"
            ) from refused

    def succeeded(self, value: Any) -> None:
        self._set(status=TaskResultStatus.SUCCESSFUL, finished_at=timezone.now(), _return_value=value)
        self._send(task_finished)

    def failed(self, error: BaseException) -> None:
        """Handle a failure. Call it in the `except` block, so that receivers can use `sys.exc_info()`."""
        if isinstance(error, ControlFlow) and not isinstance(error, ENDS_THE_TASK):
            return  # the run waits, or another worker has it
        if is_outage(error, routing.current()):
            return  # the body is called again once the database is back
        path = f"{type(error).__module__}.{type(error).__qualname__}"
        task_error = TaskError(exception_class_path=path, traceback="".join(format_exception(error)))
        self.result.errors.append(task_error)
        delay = self._delay(error)
        if delay is None:
            self._set(status=TaskResultStatus.FAILED, finished_at=timezone.now())
            self._send(task_finished)
        else:
            self._set(status=TaskResultStatus.READY)
            vars(error)[DELAY] = delay

    def _delay(self, error: BaseException) -> float | None:
        """Return the seconds until the next attempt, or None if there is none."""
        failures = self.run.attempt + 1
        if isinstance(error, ControlFlow) or failures >= self.run.max_attempts:
            return None
        backoff, retry_on = (self._option(name) for name in ("backoff", "retry_on"))
        policy = retry_policy(backoff, retry_on)
        if not policy.allows(error):
            return None
        if not callable(backoff):
            return policy.delay(failures, error)
        custom = backoff(error, self.result)
        if custom is None:
            return None
        return RetryPolicy(backoff=lambda *_: custom, max_interval=LONGEST_INTERVAL).delay(failures, error)

    def _option(self, name: str) -> Any:
        option = getattr(self.backend, "option", None)  # other backends have none
        return option(self.task, name) if option is not None else None

    def _set(self, **facts: Any) -> None:
        for name, value in facts.items():
            object.__setattr__(self.result, name, value)

    def _send(self, signal: Signal) -> None:
        """Send a signal outside the body, so that receivers add no steps; their errors are logged."""
        with running_workflow(None):
            signal.send_robust(type(self.backend), task_result=self.result)
