"""Checks the calls that `enqueue_many()` receives, and says in an error which of them is invalid."""

from collections.abc import Callable, Iterable
from typing import Any

from django_durable.exceptions import DurableError, InvalidOption
from django_durable.exceptions.messages import quoted

Calls = Iterable[tuple[tuple[Any, ...], dict[str, Any]]]


def parse_calls(calls: Calls) -> list[tuple[tuple[Any, ...], dict[str, Any]]]:
    """Return the calls as a list of (args, kwargs), or raise InvalidOption if one is not such a pair."""
    parsed = []
    for number, call in enumerate(calls):
        try:
            args, kwargs = call
            parsed.append((tuple(args), dict(kwargs)))
        except TypeError, ValueError:
            raise InvalidOption(
                f"enqueue_many() expected a pair of args and kwargs, such as ((1,), {{}}), for call "
                f"{number}, got {quoted(call)}"
            ) from None
    return parsed


def map_calls[T, R](function: Callable[[T], R], calls: Iterable[T]) -> list[R]:
    """Return the result of `function` for each call. If it raises, add the call's position to the error."""
    results: list[R] = []
    for call in calls:
        try:
            results.append(function(call))
        except Exception as error:
            position = f"call {len(results)} of enqueue_many(), counting from 0"
            if isinstance(error, DurableError | TypeError | ValueError) and len(error.args) == 1:
                error.args = (f"{error} ({position})",)
            else:  # Its arguments are more than a message.
                error.add_note(f"This was {position}.")
            raise
    return results
