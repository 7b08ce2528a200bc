"""The object that @workflow returns, with methods to call, enqueue and start the function."""

from __future__ import annotations

import functools
from collections.abc import Iterable
from datetime import timedelta
from types import ModuleType
from typing import TYPE_CHECKING, Any, Generic, ParamSpec, TypeVar

from asgiref.sync import sync_to_async

from django_durable.exceptions import InvalidOption
from django_durable.options import Options
from django_durable.registry import WorkflowDeclaration
from django_durable.template_safety import refuse_in_templates
from django_durable.text import quoted
from django_durable.workflows.sync_and_async import perform, twin

if TYPE_CHECKING:
    from django_durable.workflows.handle import Handle


def take_after(made: Any, function: Any) -> None:
    """Copy metadata like functools.update_wrapper, but never overwrite an attribute of `made`."""
    functools.update_wrapper(made, function, updated=())
    for name, value in getattr(function, "__dict__", {}).items():
        if not hasattr(made, name):
            setattr(made, name, value)


# method names of other job queues, and their equivalents here
OTHER_CALLS = {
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
RUN_CALLS = ("enqueue", "aenqueue", "enqueue_many", "aenqueue_many", "start", "astart", "using", "debounce")

P = ParamSpec("P")
R = TypeVar("R")


@functools.cache
def _children() -> ModuleType:
    # `children` needs the models, and this module is imported before Django has loaded them.
    from django_durable.workflows import children

    return children


class Enqueuer(Generic[P]):
    """A workflow function together with the options its next runs get."""

    do_not_call_in_templates = True

    def __init__(self, declaration: WorkflowDeclaration, options: Options) -> None:
        self.declaration = declaration
        self.options = options

    def using(self, **options: Any) -> Enqueuer[P]:
        """Return this function with other options; raises InvalidOption or InvalidIdentifier."""
        return Enqueuer(self.declaration, self.options.changed(**options))

    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        """Add a run to its queue, in the caller's transaction: without a commit there is no run."""
        self.declaration.check_call(args, kwargs)
        options = self.declaration.options_of(self.options, args, kwargs)
        handle: Handle = _children().enqueue(self.declaration.name, options, (args, kwargs))
        return handle

    aenqueue = twin(enqueue)

    def start(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        """Start a run in this process after the caller's commit; refused for queues and keys with limits."""
        from django_durable.worker import run_in_this_process

        self.declaration.check_call(args, kwargs)
        options = self.declaration.options_of(self.options, args, kwargs)
        return run_in_this_process.start(self.declaration.name, options, (args, kwargs))

    async def astart(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        return await sync_to_async(lambda: self.start(*args, **kwargs))()

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> Any:
        """Inside a workflow body: start a child and wait for its result."""
        self.declaration.check_call(args, kwargs)
        declaration = self.declaration
        return _children().call(
            declaration.name,
            declaration.options_of(self.options, args, kwargs),
            (args, kwargs),
            is_async=declaration.is_async,
            function=getattr(declaration.function, "__name__", declaration.name),
        )

    acall = twin(__call__, "acall")

    if not TYPE_CHECKING:  # so that type checkers still report unknown attributes

        def __getattr__(self, name: str) -> Any:
            instead = OTHER_CALLS.get(name)
            hint = f"; use .{instead}" if instead else ""
            raise AttributeError(f"a workflow function has no attribute {name!r}{hint}")

    def debounce(
        self, key: str, period: timedelta | float, max_wait: timedelta | float | None = None
    ) -> Debounced[P]:
        """Make one run of all calls with one key in one queue.

        It starts when no call came for `period`, or `max_wait` after the first.
        """
        return Debounced(self, key, period, max_wait)

    def enqueue_many(self, calls: Iterable[tuple[tuple[Any, ...], dict[str, Any]]]) -> list[Handle]:
        """Add many runs to their queue, 1,000 with each INSERT; each call is a pair of args and kwargs."""
        checked = [_call(number, call) for number, call in enumerate(calls)]
        for args, kwargs in checked:
            self.declaration.check_call(args, kwargs)
        handles: list[Handle] = _children().enqueue_many(self.declaration.name, self.options, checked)
        return handles

    aenqueue_many = twin(enqueue_many)


class Debounced(Generic[P]):
    """The result of `debounce()`: `enqueue` delays the waiting run of the key and replaces its arguments."""

    def __init__(self, enqueuer: Enqueuer[P], *rule: Any) -> None:
        self.enqueuer = enqueuer
        self.rule = rule

    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> Handle:
        """Return the key's delayed run, or add one. It gets this call's arguments, options and context."""
        from django_durable.workflows import debounce as debouncing
        from django_durable.workflows.recorded_enqueues import unrecorded_in_task_transaction

        declaration, options = self.enqueuer.declaration, self.enqueuer.options
        declaration.check_call(args, kwargs)
        options = declaration.options_of(options, args, kwargs)
        with unrecorded_in_task_transaction():
            handle: Handle = perform(
                "enqueue()",
                lambda: debouncing.enqueue(
                    debouncing.Debounce(*self.rule), declaration.name, options, (args, kwargs)
                ),
            )
        return handle

    aenqueue = twin(enqueue)


class Workflow(Enqueuer[P], Generic[P, R]):
    """A function with `@workflow`."""

    def __init__(self, declaration: WorkflowDeclaration) -> None:
        super().__init__(declaration, declaration.options)
        take_after(self, declaration.function)

    @property
    def name(self) -> str:
        return self.declaration.name

    def call(self, /, *args: P.args, **kwargs: P.kwargs) -> R:
        """Run the body as a plain function; nothing is recorded."""
        result: R = self.declaration.function(*args, **kwargs)
        return result

    def __repr__(self) -> str:
        return f"<workflow function {self.name}>"


refuse_in_templates(Enqueuer, "enqueue", "enqueue_many", "start")
refuse_in_templates(Debounced, "enqueue")
refuse_in_templates(Workflow, "call")


def _call(number: int, given: Any) -> tuple[tuple[Any, ...], dict[str, Any]]:
    try:
        args, kwargs = given
        return tuple(args), dict(kwargs)
    except (TypeError, ValueError):
        raise InvalidOption(
            f"call {number} of enqueue_many() has to be a pair of args and kwargs, like ((1,), {{}}); "
            f"it is {quoted(given)}"
        ) from None
