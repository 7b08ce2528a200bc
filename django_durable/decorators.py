"""The @step and @workflow decorators, and the objects that they return."""

from __future__ import annotations

import dataclasses
import functools
import inspect
from collections.abc import Callable, Coroutine, Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from types import ModuleType
from typing import (
    TYPE_CHECKING,
    Any,
    Concatenate,
    Generic,
    Literal,
    ParamSpec,
    Self,
    TypeAlias,
    TypedDict,
    TypeVar,
    Unpack,
    overload,
)

from asgiref.sync import markcoroutinefunction, sync_to_async

from django_durable.core.options import OnDuplicate, Options, Way, list_options
from django_durable.core.retry import RetryOn, RetryPolicy
from django_durable.core.validators import mark_alters_data
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import check_option_names, quoted, suggestion
from django_durable.payloads.row_keys import Rows, build_row_keys
from django_durable.registry import (
    Isolation,
    StepDeclaration,
    WorkflowDeclaration,
    check_about,
    check_handler,
    check_not_declared,
    check_string_list,
    check_undo,
    get_function_path,
    get_workflow_path,
    steps,
    workflows,
)
from django_durable.workflows.runtime.context import current_workflow
from django_durable.workflows.runtime.driver import call_hooks, perform, twin

if TYPE_CHECKING:
    from django_durable.workflows.calls.handle import Handle

    Handler: TypeAlias = "Workflow[[Handle[Any]], Any]"


def _copy_metadata(wrapper: Any, function: Any) -> None:
    """Copy metadata like functools.update_wrapper, but never overwrite an attribute of the wrapper."""
    functools.update_wrapper(wrapper, function, updated=())
    for name, value in getattr(function, "__dict__", {}).items():
        if not hasattr(wrapper, name):
            setattr(wrapper, name, value)


# Method names from other job queues, mapped to their equivalents here.
EQUIVALENTS = {
    "apply_async": "using(…).enqueue()",
    "async_task": "enqueue()",
    "call_local": "call()",
    "configure": "using()",
    "defer": "enqueue()",
    "defer_async": "aenqueue()",
    "delay": "enqueue()",
    "delay_on_commit": "enqueue()",
    "schedule": "using(delay=…).enqueue()",
    "send": "enqueue()",
    "send_with_options": "using(…).enqueue()",
}
WORKFLOW_METHODS = (
    "enqueue",
    "aenqueue",
    "enqueue_many",
    "aenqueue_many",
    "start",
    "astart",
    "debounce",
)

P = ParamSpec("P")
Q = ParamSpec("Q")
R = TypeVar("R", covariant=True)  # what the function returns, which is a coroutine if it is async
T = TypeVar("T")

# Each method with a result has two overloads. The first matches an async function and unwraps its coroutine.
Async = Coroutine[Any, Any, T]
Calls = Iterable[tuple[tuple[Any, ...], dict[str, Any]]]
Backoff = float | Callable[[int, Any], timedelta | float]


class UsingOptions(TypedDict, total=False):
    """The keyword arguments of `using()`."""

    id: str | None
    queue: str | None
    priority: int | None
    partition_key: str | None
    limit_key: str | None
    deduplication_id: str | None
    delay: timedelta | float | None
    run_at: datetime | None
    expires_in: timedelta | float | None
    expires_at: datetime | None
    timeout: timedelta | float | None
    deadline: datetime | None
    max_attempts: int | None
    app_version: str | None
    attributes: Mapping[str, Any]
    on_conflict: Literal["return_existing", "reject"]
    on_duplicate: OnDuplicate
    ordered: bool
    keep: timedelta | float | None
    about: Rows


class StepOptions(TypedDict, total=False):
    """The keyword arguments of a step's `using()`."""

    isolated: Isolation
    timeout: timedelta | float | None
    soft_timeout: timedelta | float | None
    soft_timeout_error: type[BaseException]
    max_memory: int | None
    limit_key: str | None


@functools.cache
def _import_children() -> ModuleType:
    # `children` needs the models, and this module is imported before Django has loaded them.
    from django_durable.workflows.calls import children

    return children


class Enqueuer(Generic[P, R]):
    """A workflow function together with the options for the runs that it enqueues."""

    do_not_call_in_templates = True

    def __init__(self, declaration: WorkflowDeclaration, options: Options) -> None:
        self.declaration = declaration
        self.options = options

    def using(self, **options: Unpack[UsingOptions]) -> Enqueuer[P, R]:
        """Return a copy with these options changed. Raise InvalidOption or InvalidIdentifier for bad ones."""
        if "about" in options:
            options["about"] = build_row_keys(options["about"]) or None
        changed = self.options.changed(**options)
        self.declaration.warn_about_literal_keys(options)
        return Enqueuer(self.declaration, changed)

    @overload
    def enqueue(self: Enqueuer[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs) -> Handle[T]: ...
    @overload
    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle[R]: ...
    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        """Enqueue a run as part of the caller's transaction. If that rolls back, the run is discarded."""
        self.declaration.check_call(args, kwargs)
        options = self.declaration.fill_options(self.options, args, kwargs)
        handle: Handle = _import_children().enqueue(self.declaration.name, options, (args, kwargs))
        return handle

    @overload
    def start(self: Enqueuer[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs) -> Handle[T]: ...
    @overload
    def start(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle[R]: ...
    def start(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        """Start a run in this process once the caller's transaction commits.

        Raise InvalidOption if that would bypass a pause, a queue's limits or the limit of a limit key.
        """
        from django_durable.worker import inline

        self.declaration.check_call(args, kwargs)
        options = self.declaration.fill_options(self.options, args, kwargs)
        return call_hooks("start()", inline.start(self.declaration.name, options, (args, kwargs)))

    @overload
    async def astart(self: Enqueuer[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs) -> Handle[T]: ...
    @overload
    async def astart(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle[R]: ...
    async def astart(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        return await sync_to_async(lambda: self.start(*args, **kwargs))()

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> R:
        """Start a child run from inside a workflow function, and wait for its result."""
        self.declaration.check_call(args, kwargs)
        declaration = self.declaration
        result: R = _import_children().call(
            declaration.name,
            declaration.fill_options(self.options, args, kwargs),
            (args, kwargs),
            is_async=declaration.is_async,
            function=getattr(declaration.function, "__name__", declaration.name),
        )
        return result

    def debounce(
        self, key: str, period: timedelta | float, max_wait: timedelta | float | None = None
    ) -> Debounced[P, R]:
        """Combine the enqueues that share a key and a queue into a single run.

        The run starts once there has been no call for `period`, but no later than `max_wait` after the first
        call.
        """
        return Debounced(self, key, period, max_wait)

    @overload
    def enqueue_many(self: Enqueuer[P, Async[T]], calls: Calls) -> list[Handle[T]]: ...
    @overload
    def enqueue_many(self, calls: Calls) -> list[Handle[R]]: ...
    def enqueue_many(self, calls: Calls) -> list[Handle]:
        """Enqueue a run for each (args, kwargs) pair in `calls`, inserting 1,000 runs per statement."""
        checked = [_parse_call(number, call) for number, call in enumerate(calls)]
        for args, kwargs in checked:
            self.declaration.check_call(args, kwargs)
        handles: list[Handle] = _import_children().enqueue_many(self.declaration.name, self.options, checked)
        return handles

    if TYPE_CHECKING:  # mypy loses the overloads in twin().

        @overload
        async def aenqueue(
            self: Enqueuer[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs
        ) -> Handle[T]: ...
        @overload
        async def aenqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle[R]: ...
        async def aenqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Any: ...

        @overload
        async def aenqueue_many(self: Enqueuer[P, Async[T]], calls: Calls) -> list[Handle[T]]: ...
        @overload
        async def aenqueue_many(self, calls: Calls) -> list[Handle[R]]: ...
        async def aenqueue_many(self, calls: Calls) -> Any: ...

        @overload
        async def acall(self: Enqueuer[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs) -> T: ...
        @overload
        async def acall(self, /, *args: P.args, **kwargs: P.kwargs) -> R: ...
        async def acall(self, /, *args: P.args, **kwargs: P.kwargs) -> Any: ...

    else:
        aenqueue = twin(enqueue)
        aenqueue_many = twin(enqueue_many)
        acall = twin(__call__, "acall")

        # Hidden from type checkers, so that they still report unknown attributes.
        def __getattr__(self, name: str) -> Any:
            instead = EQUIVALENTS.get(name)
            hint = f"; use .{instead}" if instead else ""
            raise AttributeError(f"a workflow function has no attribute {name!r}{hint}")


class Debounced(Generic[P, R]):
    """The object that `debounce()` returns. It merges repeated `enqueue()` calls into one delayed run."""

    def __init__(self, enqueuer: Enqueuer[P, R], *rule: Any) -> None:
        self.enqueuer = enqueuer
        self.rule = rule

    @overload
    def enqueue(self: Debounced[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs) -> Handle[T]: ...
    @overload
    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle[R]: ...
    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        """Enqueue a delayed run, or postpone the one that already has this debounce key. Return its handle.

        The run takes the arguments, options and context of this call.
        """
        from django_durable.workflows.calls import children
        from django_durable.workflows.calls.enqueues import unrecorded_in_task_transaction

        declaration, options = self.enqueuer.declaration, self.enqueuer.options
        declaration.check_call(args, kwargs)
        options = declaration.fill_options(options, args, kwargs)
        with unrecorded_in_task_transaction():
            handle: Handle = perform(
                "enqueue()",
                lambda: children.enqueue_debounced(
                    children.Debounce(*self.rule), declaration.name, options, (args, kwargs)
                ),
            )
        return handle

    if TYPE_CHECKING:

        @overload
        async def aenqueue(
            self: Debounced[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs
        ) -> Handle[T]: ...
        @overload
        async def aenqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle[R]: ...
        async def aenqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Any: ...

    else:
        aenqueue = twin(enqueue)


class Workflow(Enqueuer[P, R]):
    """A function decorated with `@workflow`."""

    def __init__(self, declaration: WorkflowDeclaration) -> None:
        super().__init__(declaration, declaration.options)
        _copy_metadata(self, declaration.function)

    @property
    def name(self) -> str:
        return self.declaration.name

    def call(self, /, *args: P.args, **kwargs: P.kwargs) -> R:
        """Call the decorated function directly, without creating a run or recording anything."""
        result: R = self.declaration.function(*args, **kwargs)
        return result

    def __repr__(self) -> str:
        return f"<workflow function {self.name}>"


mark_alters_data(Enqueuer, "enqueue", "enqueue_many", "start")
mark_alters_data(Debounced, "enqueue")
mark_alters_data(Workflow, "call")


def _parse_call(number: int, call: Any) -> tuple[tuple[Any, ...], dict[str, Any]]:
    try:
        args, kwargs = call
        return tuple(args), dict(kwargs)
    except (TypeError, ValueError):
        raise InvalidOption(
            f"enqueue_many() expected a pair of args and kwargs, such as ((1,), {{}}), for call {number}, "
            f"got {quoted(call)}"
        ) from None


class BoundStep(functools.partial[Any]):
    """A step that is bound to an instance. Sync and async calls pass the instance as the first argument."""

    @property
    def name(self) -> str:
        return str(self.func.name)  # type: ignore[attr-defined]

    def acall(self, /, *args: Any, **kwargs: Any) -> Any:
        return self.func.acall(*self.args, *args, **kwargs)  # type: ignore[attr-defined]


@functools.cache
def _import_call_step() -> Callable[..., Any]:
    """Import `call_step`, which needs the models. An import statement would slow down every step."""
    from django_durable.workflows.steps.call import call_step

    return call_step


class Step(Generic[P, R]):
    """A function decorated with `@step`. Its result is recorded only when a workflow function calls it."""

    do_not_call_in_templates = True

    def __init__(self, declaration: StepDeclaration) -> None:
        self.declaration = declaration
        _copy_metadata(self, declaration.function)
        if declaration.is_async:
            markcoroutinefunction(self)  # Callers await it outside workflows too.

    @property
    def name(self) -> str:
        return self.declaration.name

    def using(self, **options: Unpack[StepOptions]) -> Step[P, R]:
        """Return a copy of the step with these options changed, such as a longer timeout for one call.

        The option `soft_timeout_error` is an exception class to raise inside the step in place of
        SoftTimeout.
        """
        changes: dict[str, Any] = dict(options)
        for name in changes.keys() - (known := StepOptions.__annotations__.keys()):
            raise InvalidOption(f"unknown option {name!r} for a step{suggestion(name, list(known))}")
        return Step(dataclasses.replace(self.declaration, **changes))

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> R:
        context = current_workflow()
        result: R
        if context is None:
            from django_durable.workflows.steps.attempts import call_unrecorded

            result = call_unrecorded(self.declaration, args, kwargs)
        else:
            result = _import_call_step()(context, self.declaration, args, kwargs)
        return result

    @overload
    def __get__(self, instance: None, owner: type | None = None) -> Self: ...
    @overload
    def __get__(self: Step[Concatenate[T, Q], R], instance: T, owner: type | None = None) -> Step[Q, R]: ...
    @overload
    def __get__(self, instance: object, owner: type | None = None) -> Any: ...
    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self if instance is None else BoundStep(self, instance)

    def __repr__(self) -> str:
        return f"<step {self.name}>"

    if TYPE_CHECKING:

        @overload
        async def acall(self: Step[P, Async[T]], /, *args: P.args, **kwargs: P.kwargs) -> T: ...
        @overload
        async def acall(self, /, *args: P.args, **kwargs: P.kwargs) -> R: ...
        async def acall(self, /, *args: P.args, **kwargs: P.kwargs) -> Any: ...

    else:
        acall = twin(__call__, "acall")

        # Hidden from type checkers, so that they still report unknown attributes.
        def __getattr__(self, name: str) -> Any:
            if name in WORKFLOW_METHODS or name in EQUIVALENTS:
                raise AttributeError(
                    f"a step has no attribute {name!r}. Steps can't be enqueued: call this one from a "
                    "@workflow function, and enqueue that."
                )
            raise AttributeError(f"a step has no attribute {name!r}")


@overload
def step(function: Callable[P, T], /) -> Step[P, T]: ...
@overload
def step(
    *,
    name: str | None = None,
    atomic: bool = False,
    max_attempts: int = 1,
    interval: timedelta | float = 1.0,
    backoff: Backoff = 2.0,
    max_interval: timedelta | float = 3600.0,
    retry_on: RetryOn | None = None,
    timeout: timedelta | float | None = None,
    soft_timeout: timedelta | float | None = None,
    isolated: Isolation = False,
    max_memory: int | None = None,
    limit_key: str | None = None,
    cost: int | Callable[..., int] = 1,
    undo: Step[..., Any] | None = None,
) -> Callable[[Callable[P, T]], Step[P, T]]: ...
def step(
    function: Callable[..., Any] | None = None,
    /,
    *,
    name: str | None = None,
    atomic: bool = False,
    max_attempts: int = 1,
    interval: timedelta | float = 1.0,
    backoff: Backoff = 2.0,
    max_interval: timedelta | float = 3600.0,
    retry_on: RetryOn | None = None,
    timeout: timedelta | float | None = None,
    soft_timeout: timedelta | float | None = None,
    isolated: Isolation = False,
    max_memory: int | None = None,
    limit_key: str | None = None,
    cost: int | Callable[..., int] = 1,
    undo: Step[..., Any] | None = None,
    **unknown: Any,
) -> Any:
    """Turn a function into a step. Once its result is recorded, a replay does not execute it again.

    If the worker crashes after the step has taken effect but before its result is recorded, the step runs
    again. With `atomic=True`, the step's writes to the durable database commit together with its result. If
    the function has an `idempotency_key` parameter, it receives the same value on every attempt.

    With `isolated=True`, the step runs in a separate process, which is killed if it exceeds `timeout` or
    `max_memory` (in MB). After `soft_timeout`, SoftTimeout is raised inside it, so that it can clean up.
    `isolated="reuse"` is much faster, because the process is kept for later calls.

    With a `limit_key`, which may refer to the arguments, each attempt waits until the key's rate allows
    `cost` more calls. `cost` can be a function that takes the step's arguments.

    `undo` is another step. If the run fails or is cancelled, it is called with this step's arguments.
    """
    check_option_names("step", unknown, STEP_OPTIONS)
    retries = RetryPolicy(
        max_attempts=max_attempts,
        interval=interval,  # type: ignore[arg-type]
        backoff=backoff,
        max_interval=max_interval,  # type: ignore[arg-type]
        retry_on=retry_on,
    )

    options = {
        "atomic": atomic,
        "timeout": timeout,
        "soft_timeout": soft_timeout,
        "isolated": isolated,
        "max_memory": max_memory,
        "limit_key": limit_key,
        "cost": cost,
        "undo": check_undo(undo),
    }

    def declare(function: Callable[..., Any]) -> Step[..., Any]:
        step_name = _get_step_name(function, name)
        declaration = StepDeclaration(name=step_name, function=function, retries=retries, **options)  # type: ignore[arg-type]
        steps[declaration.path] = declaration
        return Step(declaration)

    return declare if function is None else declare(function)


def _get_step_name(function: Callable[..., Any], name: str | None) -> str:
    check_not_declared(function, "step")
    if name is None or not callable(function):
        get_function_path(function, "step")
    return function.__qualname__.replace("<locals>.", "") if name is None else name


@overload
def workflow(function: Callable[P, T], /) -> Workflow[P, T]: ...
@overload
def workflow(
    *,
    name: str | None = None,
    queue: str | None = None,
    priority: int | None = None,
    timeout: timedelta | float | None = None,
    max_attempts: int = 1,
    backoff: Backoff = 2.0,
    retry_on: RetryOn | None = None,
    aliases: Iterable[str] = (),
    limit_key: str | None = None,
    partition_key: str | None = None,
    ordered: bool = False,
    schedulable: bool = False,
    on_failure: Handler | None = None,
    keep: timedelta | float | None = None,
    about: str | Sequence[str] | None = None,
) -> Callable[[Callable[P, T]], Workflow[P, T]]: ...
def workflow(
    function: Callable[..., Any] | None = None,
    /,
    *,
    name: str | None = None,
    queue: str | None = None,
    priority: int | None = None,
    timeout: timedelta | float | None = None,
    max_attempts: int = 1,
    backoff: Backoff = 2.0,
    retry_on: RetryOn | None = None,
    aliases: Iterable[str] = (),
    limit_key: str | None = None,
    partition_key: str | None = None,
    ordered: bool = False,
    schedulable: bool = False,
    on_failure: Handler | None = None,
    keep: timedelta | float | None = None,
    about: str | Sequence[str] | None = None,
    **unknown: Any,
) -> Any:
    """Register a function as a workflow. Raise DuplicateDeclaration if its name is already taken.

    The function must be deterministic. Use the network and the database only in steps, and get times and
    random values from `now()`, `uuid4()` and `random()`.

    `limit_key` and `partition_key` may refer to the function's arguments, as in "account:{account_id}". With
    `ordered=True`, the runs of a limit key execute one at a time, in the order they were enqueued.

    `on_failure` is another workflow. It is enqueued with a run's handle when that run ends without success.

    `keep` is how long a successful run is stored. It replaces DURABLE["RETENTION"] for these runs.

    `about` names one or more parameters that are model instances. Their `Runs()` then include the run.
    """
    check_option_names("workflow", unknown, WORKFLOW_OPTIONS)
    given = locals()
    options = Options(**{each: given[each] for each in list_options(Way.DECORATOR)})
    retries = RetryPolicy(max_attempts=max_attempts, backoff=backoff, retry_on=retry_on)

    declare = functools.partial(
        _declare_workflow,
        name=name,
        aliases=aliases,
        about=about,
        schedulable=schedulable,
        on_failure=check_handler(on_failure),
        options=options,
        retries=retries,
    )
    return declare if function is None else declare(function)


def _declare_workflow(
    function: Callable[..., Any], *, name: str | None, aliases: Iterable[str], about: object, **fields: Any
) -> Workflow[..., Any]:
    path = get_workflow_path(function)
    declaration = WorkflowDeclaration(
        name=path if name is None else name,
        function=function,
        origin=path,
        aliases=check_string_list("aliases", aliases),
        about=check_about(about, function, f"workflow {name or path!r}"),
        **fields,
    )
    workflows.add(declaration)
    return Workflow(declaration)


def _get_option_names(decorator: Callable[..., Any]) -> tuple[str, ...]:
    parameters = inspect.signature(decorator).parameters.values()
    return tuple(each.name for each in parameters if each.kind is inspect.Parameter.KEYWORD_ONLY)


STEP_OPTIONS = _get_option_names(step)
WORKFLOW_OPTIONS = _get_option_names(workflow)
