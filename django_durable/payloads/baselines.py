"""Tells the unsaved changes of a model instance apart from the values that came from its row.

Django doesn't track changes. So each instance that a run creates gets a baseline, a copy of the values that
it last loaded or saved. A value that differs from the baseline is an unsaved change.
"""

from __future__ import annotations

import marshal
from collections.abc import Collection, Iterable, Mapping
from copy import deepcopy
from dataclasses import dataclass, field, replace
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from functools import cache, cached_property
from types import NoneType
from typing import Any, Self
from uuid import UUID

from django.core.files import File
from django.db.models import Model
from django.db.models.base import ModelState
from django.utils import functional

Values = dict[str, Any]  # an instance's attributes by name

ATTRIBUTE = "durable_baseline"  # of the instance's `_state`
PREFETCHED = "_prefetched_objects_cache"
MISSING = object()
IMMUTABLE = frozenset(
    {NoneType, bool, int, float, str, bytes, Decimal, UUID, date, datetime, time, timedelta}
)


@dataclass(slots=True)
class Baseline:
    """The values of an instance that are known to have been in its row.

    Several states of an instance may share a baseline, so it is always replaced and never changed.
    """

    values: Values
    tenants: Mapping[str, Any] = field(default_factory=dict)  # those that were active when it was loaded
    # The id of the instance. A copy of it isn't reloaded, because it is usually meant as a snapshot.
    owner: int | None = None
    # The values and the state of the latest other instance of this row. refresh_from_db() copies from one.
    latest: Values = field(default_factory=dict)
    latest_state: ModelState | None = None
    keeps_key: bool = False  # whether the primary key is restored after a step has called delete()
    step_caches: frozenset[str] = frozenset()  # the caches that steps have filled, which a replay would lack
    assigned: frozenset[str] = frozenset()  # the attributes, other than fields, that were set explicitly

    def __deepcopy__(self, memo: object) -> Self:
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        return NoneType, ()  # An instance that is pickled, say for a cache, doesn't take its baseline along.

    def reduce_whole(self) -> tuple[Any, ...]:
        """Return what `pickle` needs to send the baseline to an isolated step."""
        values = {name: value for name, value in self.values.items() if value is not MISSING}
        latest = self._get_loaded_latest()
        return Baseline, (
            values,
            self.tenants,
            None,
            latest,
            None,
            self.keeps_key,
            self.step_caches,
            self.assigned,
        )

    def holds(self, name: str, value: Any) -> bool:
        """Return whether this value of a field came from the row or was saved to it."""
        known = self.values.get(name, MISSING)
        # An equal string that is another object has been assigned, perhaps to reset what a step has written.
        is_known = value is known if type(known) is str and isinstance(value, str) else is_same(value, known)
        return is_known or is_same(value, self._get_loaded_latest().get(name, MISSING))

    def with_values(self, values: Values) -> Baseline:
        latest = {name: value for name, value in self.latest.items() if name not in values}
        return replace(self, values=self.values | values, latest=latest)

    def without(self, names: Collection[str]) -> Baseline:
        """Return a baseline for which any value of these fields is an unsaved change."""
        return self.with_values(dict.fromkeys(names, MISSING))

    def with_equal_values(self, loaded: Values, attributes: Mapping[str, Any]) -> Baseline:
        """Return a baseline that includes those of the instance's attributes that equal the loaded values."""
        equal = {
            name: value for name, value in loaded.items() if is_same(attributes.get(name, MISSING), value)
        }
        strings = {name: attributes[name] for name in equal if isinstance(attributes[name], str)}
        return self.with_values(equal | strings) if equal else self

    def settled(self, attributes: Mapping[str, Any]) -> Baseline:
        """Return a baseline that includes the values which the instance has taken from `latest`."""
        return self.with_equal_values(self._get_loaded_latest(), attributes)

    def _get_loaded_latest(self) -> Values:
        """Return `latest`, unless that instance was constructed by hand and so says nothing about the row."""
        return {} if self.latest_state is not None and self.latest_state.adding else self.latest


def get_baseline(state: ModelState) -> Baseline | None:
    return getattr(state, ATTRIBUTE, None)


def set_baseline(state: ModelState, baseline: Baseline | None) -> None:
    setattr(state, ATTRIBUTE, baseline)


def mark_unsaved(instance: Model, name: str) -> None:
    """Count an assignment as an unsaved change, even if it has assigned the old value."""
    baseline = get_baseline(instance._state)
    if baseline is None:
        return
    if (attname := get_attnames(type(instance)).get(name)) is not None:
        set_baseline(instance._state, baseline.without([attname]))
    else:
        set_baseline(instance._state, replace(baseline, assigned=baseline.assigned | {name}))


@cache
def list_caches(model: type[Model]) -> frozenset[str]:
    """Return the attributes in which a model's instances cache what they have computed or prefetched."""
    attributes = {name: value for base in reversed(model.__mro__) for name, value in vars(base).items()}
    kinds = (cached_property, functional.cached_property)
    return frozenset([PREFETCHED, *(name for name, value in attributes.items() if isinstance(value, kinds))])


@cache
def get_attnames(model: type[Model]) -> dict[str, str]:
    """Map the names of a model's fields, and their attnames too, to their attnames."""
    return {name: each.attname for each in model._meta.concrete_fields for name in (each.name, each.attname)}


def peek(attributes: Values) -> Values:
    """Return the entries that are in an instance's `__dict__` now, without making a step reload its row."""
    return dict(dict.items(attributes))


def is_same(value: Any, other: Any) -> bool:
    if value is other:
        return True
    if value is MISSING or other is MISSING:
        return False
    try:
        return bool(value == other)
    except (TypeError, ValueError, RecursionError):  # Arrays, for example, have no simple answer.
        return False


def copy_values(instance: Model, values: Mapping[str, Any], names: Iterable[str] | None = None) -> Values:
    """Copy some or all of an instance's attributes, so that a change in place doesn't affect the copy."""
    copied = {**values} if names is None else {name: values[name] for name in names if name in values}
    copied.pop("_state", None)
    if not IMMUTABLE.issuperset(map(type, copied.values())):
        attnames = get_attnames(type(instance))
        for name, value in copied.items():
            if name not in attnames:
                copied[name] = _copy_containers(value, {})
            elif type(value) not in IMMUTABLE:
                copied[name] = _copy_field(instance, value)
    return copied


def _copy_field(instance: Model, value: Any) -> Any:
    if isinstance(value, File):  # Copying it in the usual way would drop the content of an upload.
        file = object.__new__(type(value))
        vars(file).update(vars(value))
        return file
    if hasattr(value, "resolve_expression"):  # Expressions such as Now() are immutable, and slow to copy.
        return value
    try:
        if type(value) in (dict, list):
            return marshal.loads(marshal.dumps(value))  # For JSON, this is much faster than deepcopy().
    except ValueError:
        pass
    try:
        return deepcopy(value, {id(instance): instance})
    except TypeError:  # It can't be copied, so a change in place goes unnoticed.
        return value


def _copy_containers(value: Any, copies: dict[int, Any]) -> Any:
    """Copy nested lists, dicts and sets, but share the other objects in them, such as a client."""
    if type(value) is set:
        return value.copy()
    if id(value) in copies:
        return copies[id(value)]
    if type(value) is list:
        items = copies[id(value)] = []
        items.extend(_copy_containers(item, copies) for item in value)
        return items
    if type(value) is dict:
        entries = copies[id(value)] = {}
        entries.update((key, _copy_containers(item, copies)) for key, item in value.items())
        return entries
    return value
