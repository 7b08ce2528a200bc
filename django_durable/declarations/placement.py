"""Refuses a decorator above `@workflow`, `@task` or an undo's `@step`, because runs would bypass it."""

from collections.abc import Callable
from typing import Any, NamedTuple

from django.apps import apps

from django_durable.payloads.imports import find_loaded

MISPLACED = (
    "{name} has a decorator above @{decorator}, which a worker would skip. "
    "Move that decorator below @{decorator}, directly above the function."
)


class _Noted(NamedTuple):
    module: str
    name: str
    decorator: str
    was_loading: bool  # whether Django was still loading its apps


_decorated: list[_Noted] = []
_errors: list[str] = []


def check_not_wrapped(target: object, decorator: str) -> None:
    """Raise TypeError if `target` only has the attributes of a step or workflow, from `functools.wraps()`."""
    if callable(target) and hasattr(target, "declaration") and _is_wrapper(target):
        raise TypeError(MISPLACED.format(name=getattr(target, "__name__", target), decorator=decorator))


def note(function: Callable[..., Any], decorator: str) -> None:
    """Remember a function whose name is about to be bound to what its decorators return."""
    if find_loaded(function.__module__, function.__qualname__) is None:  # Otherwise it is an ordinary call.
        _decorated.append(_Noted(function.__module__, function.__qualname__, decorator, not apps.ready))


def count_noted() -> int:
    return len(_decorated)


def inspect_since(start: int) -> None:
    """Look at the functions that an import has just declared, before a test can replace them with mocks."""
    noted, _decorated[start:] = _decorated[start:], []
    for module, name, decorator, _was_loading in noted:
        found = find_loaded(module, name)
        if _is_wrapper(found.__func__ if type(found) is staticmethod else found):
            _errors.append(MISPLACED.format(name=f"{module}.{name}", decorator=decorator))


def raise_errors() -> None:
    # Another app's ready() may have imported more.
    _decorated[:] = [each for each in _decorated if each.was_loading]
    inspect_since(0)
    if _errors:
        raise TypeError("\n".join(dict.fromkeys(_errors)))


def _is_wrapper(found: object) -> bool:
    return callable(found) and not hasattr(type(found), "using")  # Steps, workflows and tasks have this.
