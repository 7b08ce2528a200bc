"""The `@task` decorator, the task class with this backend's options, and test backends that accept them."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass, fields, replace
from datetime import timedelta
from hashlib import sha256
from typing import Any, overload

from django_durable.core.options import Options
from django_durable.core.retry import RetryOn, RetryPolicy
from django_durable.core.validators import MAX_BYTES, check_template
from django_durable.exceptions import InvalidOption
from django_durable.registry import WorkflowDeclaration, get_signature, schedulable_tasks, workflows
from django_durable.tasks import contract
from django_durable.tasks.contract import AnyTask, TaskResult, task_backends

TaskBackOff = Callable[[BaseException, "TaskResult[..., Any]"], timedelta | float | None]
KEYS = ("limit_key", "partition_key", "unique")
OWN_OPTIONS = ("max_attempts", "backoff", "retry_on", "timeout", *KEYS)

Function = Callable[..., Any]
DEFAULTS = {"priority": 0, "queue_name": "default", "run_after": None}  # Django 6.0 requires these fields.


class ScheduledTask:
    """A task with its schedule's arguments. Lookups are lazy, because its module may still be loading."""

    def __init__(self, task: AnyTask, args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
        self.name = self.origin = task.module_path
        self.function = task.func
        self._task = task
        self._call = list(args), kwargs
        try:
            get_signature(task.func).bind(*["context"] * task.takes_context, *args, **kwargs)
        except TypeError as error:
            raise TypeError(f"task {self.name!r} cannot be called with these arguments: {error}") from None

    @property
    def declaration(self) -> WorkflowDeclaration:
        return workflows.get(self.name)

    @property
    def options(self) -> Options:
        """The enqueue options that the task and its backend set for this call."""
        backend: Any = self._task.get_backend()  # Only tasks of a DurableBackend reach this code.
        options: Options = backend.options_of(self._task, *self._call)
        return options.changed(id=None, on_duplicate="reject")


@dataclass(frozen=True, slots=True, kw_only=True)
class DurableTask(AnyTask):
    """A task with extra options.

    An option that is None falls back to the backend's OPTIONS, and then to no retries, timeout or key.

    `backoff` is either a factor or a callable. The callable takes (exception, task_result) and returns the
    seconds until the next attempt, or None to stop retrying.

    Keys are strings that can contain argument names in braces, as in "account:{account_id}". With
    `unique=True`, the key consists of the task and all of its arguments.

    A `schedulable` task can be given schedules while workers are running, for example in the admin.
    """

    max_attempts: int | None = None
    backoff: float | TaskBackOff | None = None
    retry_on: RetryOn | None = None
    timeout: timedelta | float | None = None
    limit_key: str | None = None
    partition_key: str | None = None
    unique: bool | str | None = None
    schedulable: bool = False

    def __post_init__(self) -> None:
        AnyTask.__post_init__(self)
        if self.schedulable:
            schedulable_tasks.add(self.module_path)

    def as_scheduled(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> ScheduledTask:
        """Prepare the task for a schedule. Raise TypeError if it does not accept the arguments."""
        return ScheduledTask(self, args, kwargs)

    def using(self, **changes: Any) -> DurableTask:
        """Return a copy of the task with the given options. None leaves an option unchanged."""
        return replace(self, **{name: value for name, value in changes.items() if value is not None})


def check_options(task: AnyTask) -> None:
    """Raise InvalidOption or InvalidIdentifier if a backend-specific option is invalid."""
    Options(max_attempts=getattr(task, "max_attempts", None), timeout=getattr(task, "timeout", None))
    retry_policy(getattr(task, "backoff", None), getattr(task, "retry_on", None))
    for name in KEYS:
        template = getattr(task, name, None)
        if isinstance(template, str):
            check_template(name, template, get_signature(task.func).parameters, f"task {task.module_path}")
        elif template not in (None, True, False) or (template is not None and name != "unique"):
            raise InvalidOption(f"{name} must be a text; it is of type {type(template).__name__}")


def retry_policy(backoff: float | TaskBackOff | None, retry_on: RetryOn | None) -> RetryPolicy:
    """Build a task's retry policy. If `backoff` is a callable, the caller must apply it."""
    factor = 2.0 if backoff is None or callable(backoff) else backoff
    return RetryPolicy(backoff=factor, retry_on=retry_on)


def filled_key(template: str, task: AnyTask, args: list[Any], kwargs: dict[str, Any]) -> str:
    """Fill a key template from a call's arguments. Raise TypeError if they do not match the function."""
    given = ["context", *args] if task.takes_context else args
    bound = get_signature(task.func).bind(*given, **kwargs)
    bound.apply_defaults()
    return template.format_map(bound.arguments)


def key_of_call(task: AnyTask, *call: Any) -> str:
    """Build a deduplication id from the task's path and the call, hashing it if it is too long."""
    text = json.dumps([task.module_path, *call], sort_keys=True, ensure_ascii=False)
    return text if len(text.encode()) <= MAX_BYTES else sha256(text.encode()).hexdigest()


def hash_call(task: AnyTask, args: list[Any], kwargs: dict[str, Any]) -> str:
    """Hash a call so that it does not matter whether an argument is positional, a keyword or the default.

    The deduplication id cannot be normalized in this way. It has to match the ids that earlier releases
    stored, so it holds the call as it was written.
    """
    signature = get_signature(task.func)
    call: object
    try:
        bound = signature.bind(*["context"] * task.takes_context, *args, **kwargs)
    except TypeError:  # The run will fail with the same error.
        call = args, kwargs
    else:
        given = bound.arguments.items()
        call = {
            name: value for name, value in given if not _is_default(value, signature.parameters[name].default)
        }
    return sha256(json.dumps([task.module_path, call], sort_keys=True).encode()).hexdigest()


def _is_default(value: Any, default: Any) -> bool:
    """Compare as JSON, where 1 differs from True and from 1.0."""
    try:
        return json.dumps(value, sort_keys=True) == json.dumps(default, sort_keys=True)
    except (TypeError, ValueError):  # The parameter has no default, or has one that no caller can pass.
        return False


@overload
def task(function: Function, /) -> AnyTask: ...


@overload
def task(*, backend: str = "default", **options: Any) -> Callable[[Function], AnyTask]: ...


def task(
    function: Function | None = None, /, *, backend: str = "default", **options: Any
) -> AnyTask | Callable[[Function], AnyTask]:
    """Declare a module-level function as a task. The decorator works with or without parentheses."""
    if "run_after" in options:
        raise TypeError("run_after is for one call, as in my_task.using(run_after=...).enqueue()")

    def declare(function: Function) -> AnyTask:
        given = {**DEFAULTS, **options}
        named = task_backends[backend]
        task_class = named.task_class
        if unknown := given.keys() - {field.name for field in fields(task_class)}:
            names = ", ".join(map(repr, sorted(unknown)))
            raise TypeError(
                f"tasks of {type(named).__name__} have no option {names}; TASKS in the settings says which "
                f"backend {backend!r} is"
            )
        return task_class(func=function, backend=backend, **given)

    return declare if function is None else declare(function)


class ImmediateBackend(contract.ImmediateBackend):
    """Runs each task immediately, in the process that enqueues it."""

    task_class = DurableTask


class DummyBackend(contract.DummyBackend):
    """Stores enqueued tasks in `results` without running them."""

    task_class = DurableTask
