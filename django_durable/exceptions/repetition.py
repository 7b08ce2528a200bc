"""Finds values that are small in memory, but would take practically forever to print or to store.

Both repr() and JSON write a shared container once for each path that leads to it. Twenty dicts that refer to
each other have more paths than any worker could follow.
"""

from __future__ import annotations

import gc
from collections import UserDict, UserList, deque
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import fields, is_dataclass
from types import SimpleNamespace
from typing import Any

from django_durable.exceptions.messages import describe_losses
from django_durable.exceptions.tracebacks import walk_chain

CONTAINERS = (dict, list, tuple, set, frozenset, deque, SimpleNamespace, UserDict, UserList)
ALLOWANCE = 500_000  # how many values may be repeated in any case
REPEATS = 16  # how many more may be repeated for each distinct value
CHARACTERS_PER_VALUE = 64  # A long string counts as several values.


class RepetitionBudget:
    """Limits how much a series of values may repeat, so that the work is proportional to their size.

    The values are either printed with repr(), or else converted to JSON. A class's own `__repr__()` is
    assumed to be cheap.
    """

    def __init__(self, *, is_printing: bool) -> None:
        self._is_printing = is_printing
        self._left = ALLOWANCE
        # Each container with its members. This keeps it alive, so that its id is not reused.
        self._seen: dict[int, tuple[object, Sequence[Any]]] = {}

    def allows(self, value: object) -> bool:
        """Return whether the value is within the budget, and deduct what it repeats."""
        path: dict[int, Iterator[Any]] = {0: iter([value])}  # the remaining members of each open container
        while path:
            for part in next(reversed(path.values())):
                if id(part) in path:
                    if self._is_printing:  # repr() stops at a circular reference, but JSON can't.
                        continue
                    return False
                if id(part) in self._seen:
                    members = self._seen[id(part)][1]
                    if len(members) > self._left:
                        return False
                    self._left -= len(members)
                elif members := _list_members(part, is_printing=self._is_printing):
                    self._seen[id(part)] = part, members
                    self._left += REPEATS * len(members)
                if members:
                    path[id(part)] = iter(members)
                    break
            else:
                path.popitem()
        return True


def _list_members(value: Any, *, is_printing: bool) -> Sequence[Any]:
    """Return the values that are printed or stored as parts of this one."""
    kind = type(value)
    if kind is int or value is None:
        return ()
    if kind is str or kind is bytes:
        return range(len(value) // CHARACTERS_PER_VALUE)
    if issubclass(kind, CONTAINERS):
        return gc.get_referents(value)  # Unlike iteration, this runs no code of a subclass.
    try:
        if issubclass(kind, BaseException):
            return list(value.args)
        if hasattr(kind, "__pydantic_fields_set__"):
            return list(vars(value).values())
        is_repr_generated = hasattr(kind.__repr__, "__wrapped__")
        if is_dataclass(kind) and (is_repr_generated or not is_printing):
            return [getattr(value, field.name) for field in fields(kind) if field.repr or not is_printing]
    except Exception:  # Printing or storing the value will fail at the same place, and handle that.
        return []
    return []


def describe_unprintable(value: object) -> str:
    return f"<{type(value).__name__} that is too large to print>"


def make_printable(error: BaseException) -> None:
    """Replace each argument that would keep str() of this error or of its causes from ending.

    This changes the error itself, because loggers and error trackers print it too.
    """
    budget, descriptor = RepetitionBudget(is_printing=True), vars(BaseException)["args"]
    for each in walk_chain(error):
        if isinstance(each, BaseExceptionGroup):  # It prints only the number of its members.
            continue
        args = list(descriptor.__get__(each))
        unprintable = [index for index, arg in enumerate(args) if not budget.allows(arg)]
        for index in unprintable:
            args[index] = describe_unprintable(args[index])
        if unprintable:
            descriptor.__set__(each, tuple(args))
            with suppress(AttributeError, TypeError):  # The error is frozen, or its notes are not a list.
                each.add_note(describe_losses([f"args[{index}]" for index in unprintable]))
