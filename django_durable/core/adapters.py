"""The interface for inspecting runs that execute the tasks of another library, such as Celery."""

import re
from collections.abc import Collection, Sequence
from inspect import Parameter
from typing import Any, NamedTuple, Protocol


class PlainCall(NamedTuple):
    """A task's arguments as JSON-compatible data, for display.

    If the individual values aren't available, `args` or `kwargs` is a string such as Celery's `argsrepr`.
    """

    args: list[Any] | str
    kwargs: dict[str, Any] | str


class Dependents(NamedTuple):
    """The runs that depend on a run without being its parent or child, as in a Celery chain or chord."""

    successors: Collection[str] = ()  # the runs that continue its work, with its arguments or its result
    readers: Collection[str] = ()  # the runs that receive its result together with others
    is_needed: bool = False  # whether a reader has yet to receive it


class Adapter(Protocol):
    """Recognizes another library's tasks. Each `run` is a `WorkflowStatus`, which this layer can't import."""

    # Regular expressions for stored JSON. The first matches the start of any payload that holds a message.
    # The others capture the repr() of its args and of its kwargs, which is all that a search may read.
    message_pattern: str
    args_pattern: str
    kwargs_pattern: str

    limit_key_prefix: str  # With the name of a task appended, this is the task's limit key.

    def list_rate_limits(self) -> dict[str, dict[str, Any]]:
        """Map the limit key of each task that has a rate limit to the options of that limit."""

    def get_body(self) -> object:
        """Return the one workflow function that executes all of this adapter's tasks."""

    def is_task(self, run: Any) -> bool:
        """Return whether the run executes one of this adapter's tasks, even an unregistered one."""

    def list_parameters(self, workflow: str) -> list[Parameter] | None:
        """Return the parameters of the task named `workflow`, or None if it isn't registered here."""

    def unwrap(self, kwargs: Any) -> PlainCall | None:
        """Extract a task's arguments from a run's `kwargs`, or return None if they hold no task message."""

    def hides_arguments(self, value: Any) -> bool:
        """Return whether this stored JSON holds a task call whose real arguments must not be displayed.

        In Celery, the caller asks for that by passing `argsrepr` or `kwargsrepr`.
        """

    def unwrap_output(self, value: Any, workflow: str, step: str | None) -> Any:
        """Convert the stored result of a task or step to the form in which it is redacted and displayed."""

    def find_dependents(self, run: Any) -> Dependents: ...

    def erase(self, runs: Sequence[Any]) -> None:
        """Delete the data that the adapter keeps about these runs outside the runs' own rows and steps."""


adapters: set[Adapter] = set()


def holds_message(text: str) -> bool:
    """Return whether this JSON, which may be truncated, holds a task message of a library such as Celery."""
    return any(re.match(adapter.message_pattern, text) for adapter in adapters)
