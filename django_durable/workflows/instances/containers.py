"""Finds and undoes a step's changes to the lists, dicts, sets and dataclasses in its arguments."""

import copy
from collections import defaultdict, deque
from collections.abc import Iterable
from dataclasses import MISSING
from itertools import chain
from operator import is_
from types import SimpleNamespace
from typing import Any

from django_durable.payloads.classes import is_dataclass, is_namedtuple
from django_durable.payloads.outlines import DICTS, SCALARS
from django_durable.payloads.pydantic_models import list_data_fields

COLLECTIONS = (list, set, deque, SimpleNamespace, *DICTS)
SCALAR_IDS = frozenset(map(id, SCALARS))  # A metaclass can make its classes unhashable.


class Containers:
    """Remembers what is in the containers among these values, however deeply nested."""

    def __init__(self, values: Iterable[Any]) -> None:
        self._shared: set[int] = set()
        self._found: dict[int, Any] = {}  # all values but scalars, by id
        # A large argument consists mostly of lists and dicts, so those are handled in bulk.
        self._plain: list[Any] = []
        self._copies: list[Any] = []
        self._others: list[tuple[Any, list[Any]]] = []  # each with its members
        found = self._found
        while level := {id(each): each for each in _skip_scalars(values) if id(each) not in found}:
            found |= level
            values, copies = [], []
            for each in level.values():
                kind = type(each)  # isinstance() would see through a lazy object.
                if kind is list or kind is dict:
                    self._plain.append(each)
                    copies.append(each.copy())
                else:
                    values += (members := _list_members(each))
                    if kind in COLLECTIONS or _list_fields(kind):
                        self._others.append((each, members))
            values += _flatten(copies)
            self._copies += copies

    def __contains__(self, value: object) -> bool:
        return id(value) in self._found

    def forget_shared(self, other: Containers) -> None:
        """Make both leave alone the containers that they have in common."""
        for key in self._found.keys() & other._found.keys():
            self._shared.add(key)
            other._shared.add(key)

    def list_changed(self) -> list[Any]:
        return [each for each, members in self._list_touched() if _has_changed(each, members)]

    def restore(self) -> None:
        """Put the members back. Leave unchanged containers alone, since other steps may be reading them."""
        for container, members in self._list_touched():
            if id(container) not in self._shared:
                _replace_members(container, members)

    def _list_touched(self) -> list[tuple[Any, list[Any]]]:
        """Return the containers that now hold other objects, each with its earlier members."""
        if not self._found:
            return []
        plain, copies, candidates = self._plain, self._copies, self._others
        is_same = [*map(len, plain)] == [*map(len, copies)] and all(
            map(is_, _flatten(plain), _flatten(copies), strict=False)
        )
        if not is_same:
            candidates = [*zip(plain, map(_list_members, copies), strict=True), *candidates]
        return [
            (each, before)
            for each, before in candidates
            if len(now := _list_members(each)) != len(before) or not all(map(is_, now, before, strict=False))
        ]


def copy_containers[T](value: T) -> T:
    """Return a value that shares no container with this one, but shares all other objects."""
    copies: dict[int, Any] = {}
    unfilled = []

    def replace(each: Any) -> Any:
        kind = type(each)
        if id(kind) in SCALAR_IDS:
            return each
        if id(each) not in copies:
            if kind in COLLECTIONS or (_list_fields(kind) and not _is_frozen(kind)):
                unfilled.append(copies.setdefault(id(each), copy.copy(each)))
            else:
                copies[id(each)] = each  # It may be among the members of its members.
                members = _list_members(each)
                if not all(map(is_, replaced := [*map(replace, members)], members, strict=True)):
                    copies[id(each)] = _rebuild(each, replaced)
        return copies[id(each)]

    result: T = replace(value)
    for container in unfilled:
        if type(container) is dict:  # This common case needs no new dict.
            for key, each in container.items():
                if id(type(each)) not in SCALAR_IDS:
                    container[key] = replace(each)
        elif type(container) is not set and _skip_scalars(members := _list_members(container)):
            _replace_members(container, [*map(replace, members)])
    return result


def _skip_scalars(values: Iterable[Any]) -> list[Any]:
    return [
        each
        for each in values
        if (kind := type(each)) is not str and kind is not int and id(kind) not in SCALAR_IDS
    ]


def _flatten(plain: list[Any]) -> list[Any]:
    """Return the members of all these lists and dicts."""
    dicts = [each for each in plain if type(each) is dict]
    return [*chain.from_iterable(plain), *chain.from_iterable(map(dict.values, dicts))]


def _list_members(value: Any) -> list[Any]:
    """Return the members of a container. Those of a dict are its keys, followed by its values."""
    kind = type(value)
    if kind is list or kind is tuple:
        return [*value]
    if kind in DICTS or kind is frozendict:
        return [*value, *value.values()]
    if kind is SimpleNamespace:
        return _list_members(vars(value))
    if kind in COLLECTIONS or is_namedtuple(kind):
        return [*value]
    return [getattr(value, name, MISSING) for name in _list_fields(kind)]


def _replace_members(container: Any, members: list[Any]) -> None:
    if type(container) is SimpleNamespace:
        container = vars(container)
    kind = type(container)
    if kind not in COLLECTIONS:
        for name, member in zip(_list_fields(kind), members, strict=True):
            if member is not MISSING:
                object.__setattr__(container, name, member)
        return
    container.clear()
    if kind in DICTS:
        container.update(_to_dict(members))
    else:
        (container.update if kind is set else container.extend)(members)


def _rebuild(frozen: Any, members: list[Any]) -> Any:
    if (kind := type(frozen)) is frozendict:
        return frozendict(_to_dict(members))
    if issubclass(kind, tuple):
        return tuple.__new__(kind, members)
    _replace_members(rebuilt := copy.copy(frozen), members)
    return rebuilt


def _to_dict(members: list[Any]) -> dict[Any, Any]:
    return dict(zip(members[: len(members) // 2], members[len(members) // 2 :], strict=True))


def _has_changed(container: Any, before: list[Any]) -> bool:
    now = _list_members(container)
    if type(container) is set:
        return bool(container != set(before))
    if type(container) is defaultdict:  # Merely reading a missing key adds it.
        old = _to_dict(before)
        now = _list_members({key: each for key, each in container.items() if key in old or each})
    return len(now) != len(before) or not all(map(is_equal, now, before, strict=True))


def is_equal(one: Any, other: Any) -> bool:
    """Return whether two values are the same object, or are data of one type with the same contents."""
    if one is other:
        return True
    kind = type(one)
    is_data = id(kind) in SCALAR_IDS or kind is tuple or kind in COLLECTIONS or _list_fields(kind)
    try:
        return bool(is_data and kind is type(other) and one == other)
    except RecursionError, TypeError, ValueError:  # It contains itself, or something like an array.
        return False


def _list_fields(kind: type) -> tuple[str, ...]:
    return () if kind.__class__.__hash__ is None else list_data_fields(kind)


def _is_frozen(kind: Any) -> bool:
    return bool(kind.__dataclass_params__.frozen if is_dataclass(kind) else kind.model_config.get("frozen"))
