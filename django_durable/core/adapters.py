"""The interface of an optional app whose runs carry the messages of another library, such as Celery's."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from inspect import Parameter
from typing import Any, NamedTuple, Protocol


class PlainCall(NamedTuple):
    """The arguments of a call as plain JSON. A string describes arguments that can't be told apart."""

    args: list[Any] | str
    kwargs: dict[str, Any] | str


class Dependents(NamedTuple):
    """What depends on a run without being its parent or its child."""

    successors: Collection[str] = ()  # the runs that continue its work, with its arguments or its result
    readers: Collection[str] = ()  # the runs that receive its result together with others
    is_needed: bool = False  # whether a reader has yet to receive it


class Adapter(Protocol):
    # Regular expressions for stored JSON. The first matches the start of any payload that holds a message.
    # The others capture the repr() of its args and of its kwargs, which is all that a search may read.
    message_pattern: str
    args_pattern: str
    kwargs_pattern: str

    limit_key_prefix: str  # With the name of a task appended, this is the task's limit key.

    def get_body(self) -> object:
        """Return the function that the workflows of all its tasks share."""

    def list_parameters(self, workflow: str) -> list[Parameter] | None:
        """Return the parameters of a task, or None if this process doesn't have it."""

    def unwrap(self, kwargs: Any) -> PlainCall | None:
        """Return what may be shown of the call in a run's keyword arguments, or None if they hold none."""

    def hides_arguments(self, value: Any) -> bool:
        """Return whether a caller has asked to hide any arguments in this JSON value."""

    def unwrap_output(self, value: Any, workflow: str, step: str | None) -> Any:
        """Return a stored result in the form in which the project's function can redact it."""

    def find_dependents(self, run: Any) -> Dependents: ...

    def erase(self, runs: Sequence[Any]) -> None:
        """Delete what is stored about these runs outside of their own records."""


adapters: set[Adapter] = set()
