"""The decorators @step and @workflow, and their options."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable, Iterable
from datetime import timedelta
from typing import TYPE_CHECKING, Any, Generic, ParamSpec, TypeVar, overload

from asgiref.sync import markcoroutinefunction

from django_durable.option_names import refuse_unknown
from django_durable.options import Options
from django_durable.registry import (
    StepDeclaration,
    WorkflowDeclaration,
    path_of,
    path_of_workflow,
    refuse_declared,
    several,
    workflows,
)
from django_durable.retry_policy import RetryOn, RetryPolicy
from django_durable.workflow_function import OTHER_CALLS, RUN_CALLS, Workflow, take_after
from django_durable.workflows.context import current
from django_durable.workflows.step_attempts import call_plainly
from django_durable.workflows.sync_and_async import twin


class BoundStep(functools.partial[Any]):
    """A step that is bound to an instance, which sync and async calls pass as the first argument."""

    @property
    def name(self) -> str:
        return str(self.func.name)  # type: ignore[attr-defined]

    def acall(self, /, *args: Any, **kwargs: Any) -> Any:
        return self.func.acall(*self.args, *args, **kwargs)  # type: ignore[attr-defined]


P = ParamSpec("P")
R = TypeVar("R")


class Step(Generic[P, R]):
    """A function with `@step`: recorded in the body of a workflow, a plain call elsewhere."""

    do_not_call_in_templates = True

    def __init__(self, declaration: StepDeclaration) -> None:
        self.declaration = declaration
        take_after(self, declaration.function)
        if declaration.is_async:
            markcoroutinefunction(self)  # callers await it outside workflows too

    @property
    def name(self) -> str:
        return self.declaration.name

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> R:
        context = current()
        result: R
        if context is None:
            result = call_plainly(self.declaration, args, kwargs)
        else:
            result = context.call_step(context, self.declaration, args, kwargs)
        return result

    acall = twin(__call__, "acall")

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self if instance is None else BoundStep(self, instance)

    def __repr__(self) -> str:
        return f"<step {self.name}>"

    if not TYPE_CHECKING:  # so that type checkers still report unknown attributes

        def __getattr__(self, name: str) -> Any:
            if name in RUN_CALLS or name in OTHER_CALLS:
                raise AttributeError(
                    f"a step has no attribute {name!r}: it runs inside a workflow; call it in a function "
                    "with @workflow, and enqueue that"
                )
            raise AttributeError(f"a step has no attribute {name!r}")


@overload
def step(function: Callable[P, R], /) -> Step[P, R]: ...
@overload
def step(
    *,
    name: str | None = None,
    atomic: bool = False,
    max_attempts: int = 1,
    interval: float = 1.0,
    backoff: float | Callable[..., Any] = 2.0,
    max_interval: float = 3600.0,
    retry_on: RetryOn | None = None,
    timeout: timedelta | float | None = None,
    isolated: bool = False,
    max_memory: int | None = None,
) -> Callable[[Callable[P, R]], Step[P, R]]: ...
def step(
    function: Callable[..., Any] | None = None,
    /,
    *,
    name: str | None = None,
    atomic: bool = False,
    max_attempts: int = 1,
    interval: float = 1.0,
    backoff: float | Callable[..., Any] = 2.0,
    max_interval: float = 3600.0,
    retry_on: RetryOn | None = None,
    timeout: timedelta | float | None = None,
    isolated: bool = False,
    max_memory: int | None = None,
    **unknown: Any,
) -> Any:
    """Make a function a step: its result is recorded, and it does not run again after that.

    A crash between its effect and the record runs it again. With `atomic=True`, its writes to the durable
    database and the record commit together. A parameter `idempotency_key` gets the same value at every
    attempt. With `isolated=True` it runs in a process that is ended at `timeout` or `max_memory` (MB).
    """
    refuse_unknown("step", unknown, STEP_OPTIONS)
    retries = RetryPolicy(
        max_attempts=max_attempts,
        interval=interval,
        backoff=backoff,
        max_interval=max_interval,
        retry_on=retry_on,
    )

    given = {"atomic": atomic, "timeout": timeout, "isolated": isolated, "max_memory": max_memory}

    def declare(function: Callable[..., Any]) -> Step[..., Any]:
        own_name = _step_name(function, name)
        return Step(StepDeclaration(name=own_name, function=function, retries=retries, **given))  # type: ignore[arg-type]

    return declare if function is None else declare(function)


def _step_name(function: Callable[..., Any], name: str | None) -> str:
    refuse_declared(function, "step")
    if name is None or not callable(function):
        path_of(function, "step")
    return function.__qualname__.replace("<locals>.", "") if name is None else name


@overload
def workflow(function: Callable[P, R], /) -> Workflow[P, R]: ...
@overload
def workflow(
    *,
    name: str | None = None,
    queue: str | None = None,
    priority: int | None = None,
    timeout: timedelta | float | None = None,
    max_attempts: int = 1,
    backoff: float | Callable[..., Any] = 2.0,
    retry_on: RetryOn | None = None,
    aliases: Iterable[str] = (),
    limit_key: str | None = None,
    partition_key: str | None = None,
    schedulable: bool = False,
) -> Callable[[Callable[P, R]], Workflow[P, R]]: ...
def workflow(
    function: Callable[..., Any] | None = None,
    /,
    *,
    name: str | None = None,
    queue: str | None = None,
    priority: int | None = None,
    timeout: timedelta | float | None = None,
    max_attempts: int = 1,
    backoff: float | Callable[..., Any] = 2.0,
    retry_on: RetryOn | None = None,
    aliases: Iterable[str] = (),
    limit_key: str | None = None,
    partition_key: str | None = None,
    schedulable: bool = False,
    **unknown: Any,
) -> Any:
    """Register a function as a workflow; raises DuplicateDeclaration if its name is taken.

    Put everything that can differ between two executions of its body into steps: clocks, random numbers, the
    network, the database. Keys may name arguments, as in "account:{account_id}".
    """
    refuse_unknown("workflow", unknown, WORKFLOW_OPTIONS)
    options = Options(
        queue=queue,
        priority=priority,
        timeout=timeout,
        max_attempts=max_attempts,
        limit_key=limit_key,
        partition_key=partition_key,
    )
    retries = RetryPolicy(max_attempts=max_attempts, backoff=backoff, retry_on=retry_on)

    declare = functools.partial(
        _declared, name=name, aliases=aliases, schedulable=schedulable, options=options, retries=retries
    )
    return declare if function is None else declare(function)


def _declared(
    function: Callable[..., Any], *, name: str | None, aliases: Iterable[str], **more: Any
) -> Workflow[..., Any]:
    path = path_of_workflow(function)
    declaration = WorkflowDeclaration(
        name=path if name is None else name,
        function=function,
        origin=path,
        aliases=several("aliases", aliases),
        **more,
    )
    workflows.add(declaration)
    return Workflow(declaration)


def _options_of(decorator: Callable[..., Any]) -> tuple[str, ...]:
    given = inspect.signature(decorator).parameters.values()
    return tuple(each.name for each in given if each.kind is inspect.Parameter.KEYWORD_ONLY)


STEP_OPTIONS = _options_of(step)
WORKFLOW_OPTIONS = _options_of(workflow)
