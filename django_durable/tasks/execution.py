"""Runs a task as the body of a run: imports it, calls it and sends the signals of django.tasks."""

from __future__ import annotations

import asyncio
import logging
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from functools import partial
from inspect import iscoroutinefunction
from traceback import format_exception
from typing import Any

from asgiref.sync import sync_to_async
from django.db import connections
from django.dispatch import Signal

from django_durable import compat
from django_durable.core.options import Options
from django_durable.core.retry import LONGEST_INTERVAL, RetryPolicy
from django_durable.core.run import Completed, Outcome, Run
from django_durable.database import routing
from django_durable.database.retry import is_outage
from django_durable.exceptions import ControlFlow
from django_durable.exceptions.tracebacks import show_traceback
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.errors import RECORDED_TRACEBACK
from django_durable.payloads.imports import ImportRefused
from django_durable.runs.headers import restored
from django_durable.runs.tasks import BaseTaskDeclaration
from django_durable.tasks.contract import (
    AnyTask,
    TaskContext,
    TaskError,
    TaskResult,
    TaskResultStatus,
    log_task_finished,
    normalize_json,
    task_backends,
    task_finished,
    task_started,
)
from django_durable.tasks.declaration import (
    ScheduledTask,
    bind_call,
    build_retry_policy,
    get_handler,
    get_limits,
)
from django_durable.tasks.storage import (
    TaskNotFound,
    build_first_result,
    build_headers,
    build_result,
    import_task,
)
from django_durable.workflows.replay.records import AwaitAttempt, Operation
from django_durable.workflows.runtime.context import (
    StepContext,
    WorkflowContext,
    around_steps,
    enclosing_workflow,
    running_workflow,
    step_here,
)
from django_durable.workflows.runtime.driver import drive, is_eager
from django_durable.workflows.steps.isolated import call_in_process
from django_durable.workflows.steps.process import Target, convert_soft_timeout

DELAY = "_django_durable_delay"  # the attribute of an error that holds the seconds until the next attempt
STEP_NOT_RECORDED = (
    "Task %s is isolated, so its step %r is not recorded and will run again if the task is retried. "
    "To record steps, declare the task with isolated=False."
)

logger = logging.getLogger("django_durable.tasks")


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskDeclaration(BaseTaskDeclaration):
    """A task of django.tasks as a workflow function."""

    task: AnyTask

    def as_scheduled(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> ScheduledTask:
        return ScheduledTask(self.task, args, kwargs)

    def arguments(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> dict[str, Any]:
        bound = bind_call(self.task, args, kwargs)
        bound.apply_defaults()
        return dict(list(bound.arguments.items())[self.task.takes_context :])

    def only_logs(self, run: Run, outcome: Outcome) -> bool:
        return isinstance(outcome, Completed) and compat.is_only_receiver(task_finished, log_task_finished)

    def log_finished(self, run: Run) -> None:
        result = build_first_result(run, [], {})  # The log line uses only the id, path and status.
        object.__setattr__(result, "status", TaskResultStatus.SUCCESSFUL)
        task_finished.send_robust(None, task_result=result)

    def send_finished(self, row: WorkflowStatus, cause: BaseException | None) -> None:
        result = build_result(row)
        error = cause or (serializer.decode_error(row.error) if row.error else None)
        with restored(row.headers, row.id):
            if error is None:
                _send(task_finished, result)
                return
            show_traceback(error, f"task {row.id}")
            traceback = error.__traceback__
            try:
                raise error
            except BaseException:  # Receivers, such as Django's logger, read the error from sys.exc_info().
                error.__traceback__ = traceback
                _send(task_finished, result)


class TaskRetries(RetryPolicy):
    """A retry policy that returns the decision that `TaskAttempt._get_retry_delay()` has already made.

    The decision is made when the error is caught, because the TaskResult is available at that point.
    """

    def allows(self, error: BaseException) -> bool:
        return DELAY in vars(error)

    def delay(self, attempt: int, error: BaseException | None = None, random: Any = None) -> float:
        return float(vars(error).pop(DELAY))


def find_task(name: str) -> TaskDeclaration | None:
    """Import the task at this dotted path and return its declaration, or None if there is no such task."""
    if "." not in name or name.partition(".")[0] in sys.stdlib_module_names:
        return None
    try:
        task = import_task(name)
    except (ModuleNotFoundError, TaskNotFound):
        return None
    except ImportRefused as error:
        logger.warning("Task %s was not imported: %s", name, error)
        return None
    except Exception:
        logger.exception("Could not import the module of task %s", name)
        return None
    return declare_task(task)


def declare_task(task: AnyTask) -> TaskDeclaration:
    body = _wrap_async(task) if iscoroutinefunction(task.func) else _wrap(task)
    path = task.module_path
    return TaskDeclaration(
        name=path,
        function=body,
        origin=path,
        options=Options(),
        retries=TaskRetries(),
        schedulable=getattr(task, "schedulable", False),
        on_failure=get_handler(task),
        headers=build_headers(task),
        task=task,
    )


def _wrap(task: AnyTask) -> Callable[..., Any]:
    def body(*args: Any, **kwargs: Any) -> Any:
        attempt = TaskAttempt.begin(args, kwargs)
        try:
            with attempt.enter_step():
                if attempt.target is None:
                    value = _call(task, attempt.result, args, kwargs)
                else:
                    value = _call_isolated(attempt.context, attempt.target, args, kwargs)
        except BaseException as error:
            attempt.handle_error(error)
            raise
        return _unwrap(value)

    return body


def _wrap_async(task: AnyTask) -> Callable[..., Any]:
    """Wrap an async task. Results and signals run in a thread, because they may query the database."""

    async def body(*args: Any, **kwargs: Any) -> Any:
        attempt = await sync_to_async(TaskAttempt.begin)(args, kwargs)
        try:
            with attempt.enter_step():
                if attempt.target is None:
                    value = await _acall(task, attempt.result, args, kwargs)
                else:
                    value = await call_in_process(attempt.target, args, kwargs)
        except asyncio.CancelledError:
            raise
        except BaseException as error:
            traceback = error.__traceback__  # sync_to_async() adds its own frame to the current exception.
            await sync_to_async(attempt.handle_error)(error)
            error.__traceback__ = traceback
            raise
        return _unwrap(value)

    return body


def _call_isolated(
    context: WorkflowContext, target: Target, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    """Wait for the task's process, which the worker's event loop kills if the run is cancelled or lost."""

    async def call() -> tuple[Any, BaseException | None]:
        try:
            return await call_in_process(target, args, kwargs), None
        except Exception as error:  # Returning the error keeps the loop's frames out of its traceback.
            return None, error

    def wait() -> Operation:
        return (yield AwaitAttempt(call))

    value, error = drive(context, wait())
    if error is not None:
        raise error
    return value


def _call(task: AnyTask, result: TaskResult[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    return _normalize(task, task.func(*_build_context(task, result), *args, **kwargs))


async def _acall(
    task: AnyTask, result: TaskResult[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    return _normalize(task, await task.func(*_build_context(task, result), *args, **kwargs))


def _build_context(task: AnyTask, result: TaskResult[..., Any]) -> tuple[TaskContext[..., Any], ...]:
    return (TaskContext(task_result=result),) if task.takes_context else ()


def _normalize(task: AnyTask, value: Any) -> Any:
    """Return the value in its stored form, or a TypeError for `_unwrap()` if it can't be serialized.

    Raising the error here would lead to a retry, although the task's work is already done.
    """
    try:
        return normalize_json(value)
    except (TypeError, ValueError, RecursionError) as error:
        return TypeError(f"The return value of task {task.module_path} is not JSON serializable: {error}")


def _unwrap(value: Any) -> Any:
    if isinstance(value, TypeError):
        raise value
    return value


def _load_result(
    args: tuple[Any, ...], kwargs: dict[str, Any]
) -> tuple[WorkflowContext, TaskResult[..., Any]]:
    """Return the context and the TaskResult of the current run."""
    context = enclosing_workflow()
    assert context is not None, "a task's body is called by a worker"
    if context.run.attempt:  # Earlier attempts are stored in the run's row.
        return context, build_result(WorkflowStatus.objects.using(routing.current()).get(pk=context.run.id))
    return context, build_first_result(context.run, list(args), kwargs)


def bind_task(args: tuple[Any, ...], kwargs: dict[str, Any]) -> Callable[[], Any]:
    """Prepare the call of an isolated task. This runs in the task's process."""
    _, result = _load_result(args, kwargs)
    around_steps.append(partial(_warn_about_step, result.task.module_path, set()))
    call = _acall if iscoroutinefunction(result.task.func) else _call
    return partial(call, result.task, result, args, kwargs)


def _warn_about_step(name: str, warned: set[str], step: StepContext) -> AbstractContextManager[None]:
    if step.name not in warned:
        warned.add(step.name)
        logger.warning(STEP_NOT_RECORDED, name, step.name)
    return nullcontext()


class TaskAttempt:
    """One attempt of a task. It sends `task_started`, and decides whether to retry after an error."""

    def __init__(self, context: WorkflowContext, result: TaskResult[..., Any]) -> None:
        self.context = context
        self.run = context.run
        self.result = result
        self.task = result.task
        self.backend = task_backends[result.backend]
        # A run that recorded calls before its task became isolated has to replay them in the worker.
        self.limits = None if context.history or context.is_dry_run else get_limits(self.task)
        self.target: Target | None = None
        if self.limits is not None and self._may_start_process():
            self.target = Target("task", self.run.name, self.task.func.__module__, bind_task, self.limits)

    @classmethod
    def begin(cls, args: tuple[Any, ...], kwargs: dict[str, Any]) -> TaskAttempt:
        attempt = cls(*_load_result(args, kwargs))
        _send(task_started, attempt.result)
        return attempt

    def _may_start_process(self) -> bool:
        """Return False for most tests, because a process would see neither their rows nor their mocks."""
        if not self.context.writer.blocks:  # This is a worker.
            return True
        if is_eager.get() or connections[self.context.using].in_atomic_block:
            return False
        return bool(getattr(self.task, "isolated", None))  # The project's default applies only in workers.

    @contextmanager
    def enter_step(self) -> Iterator[None]:
        """Make an isolated task the current step, so that its durable calls are not recorded."""
        if self.limits is None:
            yield
            return
        due = None if self.limits.timeout is None else time.monotonic() + self.limits.timeout
        token = step_here.set(StepContext(self.run.id, None, self.run.name, self.run.attempt + 1, due))
        try:
            # In a test, the task runs in this process, and a mock may raise SoftTimeout.
            with convert_soft_timeout("task", self.run.name, self.limits.soft_timeout):
                yield
        finally:
            step_here.reset(token)

    def handle_error(self, error: BaseException) -> None:
        """Decide whether the task is retried after this error, and mark the error for `TaskRetries`."""
        if isinstance(error, ControlFlow) or is_outage(error, routing.current()):
            return
        path = f"{type(error).__module__}.{type(error).__qualname__}"
        traceback = vars(error).get(RECORDED_TRACEBACK) or "".join(format_exception(error))
        self.result.errors.append(TaskError(exception_class_path=path, traceback=traceback))
        if (delay := self._get_retry_delay(error)) is not None:
            vars(error)[DELAY] = delay

    def _get_retry_delay(self, error: BaseException) -> float | None:
        """Return the seconds until the next attempt, or None if there is none."""
        failures = self.run.attempt + 1
        if failures >= self.run.max_attempts:
            return None
        backoff, retry_on = (self._option(name) for name in ("backoff", "retry_on"))
        policy = build_retry_policy(backoff, retry_on)
        if not policy.allows(error):
            return None
        if not callable(backoff):
            return policy.delay(failures, error)
        custom = backoff(error, self.result)
        if custom is None:
            return None
        return RetryPolicy(backoff=lambda *_: custom, max_interval=LONGEST_INTERVAL).delay(failures, error)

    def _option(self, name: str) -> Any:
        option = getattr(self.backend, "option", None)  # Other backends have no option() method.
        return option(self.task, name) if option is not None else None


def _send(signal: Signal, result: TaskResult[..., Any]) -> None:
    """Send a signal outside any body, so that receivers add no steps. Their errors are logged."""
    with running_workflow(None):
        signal.send_robust(type(task_backends[result.backend]), task_result=result)
