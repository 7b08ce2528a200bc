"""Refuses a decorator above `@workflow`, `@task` or an undo's `@step`, because runs would bypass it."""

from collections.abc import Callable
from typing import Any

from django_durable.payloads.imports import find_loaded

MISPLACED = (
    "{name} has a decorator above @{decorator}, which a worker would skip. "
    "Move that decorator below @{decorator}, directly above the function."
)

_decorated: list[tuple[str, str, str]] = []  # the module, the name and the decorator of each function
_errors: list[str] = []


def check_not_wrapped(target: object, decorator: str) -> None:
    """Raise TypeError if `target` only has the attributes of a step or workflow, from `functools.wraps()`."""
    if callable(target) and hasattr(target, "declaration") and _is_wrapper(target):
        raise TypeError(MISPLACED.format(name=getattr(target, "__name__", target), decorator=decorator))


def note(function: Callable[..., Any], decorator: str) -> None:
    """Remember a function whose name is about to be bound to what its decorators return."""
    if find_loaded(function.__module__, function.__qualname__) is None:  # Otherwise it is an ordinary call.
        _decorated.append((function.__module__, function.__qualname__, decorator))


def count_noted() -> int:
    return len(_decorated)


def inspect_since(start: int) -> None:
    """Look at the functions that an import has just declared, before a test can replace them with mocks."""
    for module, name, decorator in _decorated[start:]:
        found = find_loaded(module, name)
        if _is_wrapper(found.__func__ if type(found) is staticmethod else found):
            _errors.append(MISPLACED.format(name=f"{module}.{name}", decorator=decorator))


def raise_errors() -> None:
    if _errors:
        raise TypeError("\n".join(dict.fromkeys(_errors)))


def _is_wrapper(found: object) -> bool:
    return callable(found) and not hasattr(type(found), "using")  # Steps, workflows and tasks have this.
