"""Undoes the changes that a failed attempt has made to the lists, dicts and sets in a step's arguments."""

from collections import OrderedDict, defaultdict
from collections.abc import Iterable
from dataclasses import is_dataclass
from operator import is_not
from typing import Any

from django_durable.payloads.outlines import SCALARS

MUTABLE = (list, set, dict, defaultdict, OrderedDict)


class Containers:
    """Remembers what is in the containers and dataclasses among these values, however deeply nested."""

    def __init__(self, values: Iterable[Any]) -> None:
        self._copies: dict[int, tuple[Any, Any]] = {}  # each container and its copy, by id
        todo = [*values]
        for value in todo:
            kind = type(value)  # isinstance() would see through a lazy object.
            if (type(kind) is type and kind in SCALARS) or id(value) in self._copies:
                continue
            if kind in MUTABLE:
                self._copies[id(value)] = value, (copy := value.copy())
                todo += copy.values() if isinstance(copy, dict) else copy
            elif kind is tuple:
                todo += value
            elif kind is frozendict:
                todo += value.values()
            elif is_dataclass(kind):
                todo.append(getattr(value, "__dict__", None))

    def restore(self) -> None:
        """Put the members back. Leave unchanged containers alone, since other steps may be reading them."""
        for container, copy in self._copies.values():
            now, before = _list_members(container), _list_members(copy)
            if len(now) != len(before) or any(map(is_not, now, before, strict=True)):
                container.clear()
                (container.extend if type(container) is list else container.update)(copy)


def _list_members(container: Any) -> list[Any]:
    return [*container, *container.values()] if isinstance(container, dict) else [*container]
