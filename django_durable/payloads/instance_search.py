"""Finds the model instances in a step's arguments, without calling any of the project's code."""

import marshal
from collections import deque
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import fields, is_dataclass
from functools import partial
from types import MethodType, ModuleType
from typing import Any

from django.db.models import Model, QuerySet

from django_durable.payloads.lazy_instances import Reference, get_loaded
from django_durable.payloads.outlines import SCALARS

DICT_VALUES: Any = type({}.values())


def list_loaded(found: Iterable[Any]) -> list[Model]:
    """Return these instances, with each lazy one replaced by the instances that it has loaded, if any."""
    rows = [get_loaded(each) if type(each) is Reference else each for each in found]
    return [each for each in find_instances(rows) if type(each) is not Reference]


def is_saved(instance: Model) -> bool:
    return not instance._state.adding and instance.pk is not None


def find_instances(values: Iterable[Any]) -> list[Any]:
    """Return the instances among these values and nested in them, and the related ones that those hold."""
    found = []
    seen: dict[int, Any] = {}
    todo = [(value, True) for value in values]
    for value, is_open in todo:
        kind = type(value)  # isinstance() would see through a lazy instance.
        if (type(kind) is type and kind in SCALARS) or id(value) in seen:  # A metaclass can be unhashable.
            continue
        seen[id(value)] = value
        if kind is Reference:
            found.append(value)
        elif issubclass(kind, Model):
            found.append(value)
            prefetched = vars(value).get("_prefetched_objects_cache", {})
            todo += [(each, False) for each in [*value._state.fields_cache.values(), *prefetched.values()]]
        else:
            is_call = kind is MethodType or issubclass(kind, partial)
            todo += [(each, is_call) for each in _list_members(value, is_open=is_open)]
    return found


def _list_members(value: Any, *, is_open: bool) -> Iterable[Any]:
    """Return the values that a container holds. With `is_open`, any object counts as a container."""
    kind = type(value)
    with suppress(ValueError):
        if kind in (dict, list) and marshal.dumps(value):  # This is much faster than searching plain data.
            return ()
    if issubclass(kind, dict):
        return [*dict.keys(value), *dict.values(value)]
    if issubclass(kind, frozendict):
        return [*frozendict.keys(value), *frozendict.values(value)]
    for container in (list, tuple, set, frozenset, deque, DICT_VALUES):
        if issubclass(kind, container):
            return [*container.__iter__(value)]
    if issubclass(kind, QuerySet):
        return vars(value).get("_result_cache") or ()
    if kind is MethodType:
        return [value.__self__]
    if issubclass(kind, partial):
        return [value.func, *value.args, *value.keywords.values()]
    if issubclass(kind, type | ModuleType) or not (is_open or is_dataclass(kind)):
        return ()
    slots = [getattr(value, field.name, None) for field in fields(kind)] if is_dataclass(kind) else []
    with suppress(AttributeError):
        return [*slots, *object.__getattribute__(value, "__dict__").values()]
    return slots
