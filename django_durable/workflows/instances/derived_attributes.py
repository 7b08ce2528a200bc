"""Finds the attributes that a model derives from its columns, and that a reload therefore has to replace.

Many models remember the values with which they were loaded, as in `self._old_status = self.status`. Other
attributes that `__init__` sets, such as a language, belong to the caller. To tell the two apart, the model
builds one instance from the old values and one from the new ones. A derived attribute differs between them.
"""

from __future__ import annotations

from types import ModuleType
from typing import Any

from django.core.files import File
from django.db import Error
from django.db.models import Model

from django_durable.payloads.baselines import (
    IMMUTABLE,
    MISSING,
    Baseline,
    Values,
    copy_values,
    get_attnames,
    is_same,
)
from django_durable.payloads.optional_queries import peek_key
from django_durable.workflows.instances.tracking import untracked

MAX_DEPTH = 3  # of objects in objects. That reaches a tracker's values, without searching a whole API client.


def take_derived_attributes(row: Model, instance: Model, own: Values, baseline: Baseline) -> Values:
    """Return the attributes of a newly fetched row, other than fields, that replace those of an instance.

    `own` holds the instance's attributes, and `baseline` is the one from before this reload.
    """
    fetched = vars(row)
    names = fetched.keys() - get_attnames(type(row)).keys() - baseline.assigned - {"_state"}
    if not names:
        return {}
    # An attribute that is up to date stays, because it may share objects with the instance's fields.
    outdated = _list_different(_list_outdated(names, row, own, baseline), own, fetched)
    for name in names:
        was_bound = _rebind(fetched[name], row, instance)
        if was_bound:
            outdated.add(name)
    return {name: fetched[name] for name in outdated}


def relink(new: Any, old: Any, kept: set[tuple[int, int]], depth: int = MAX_DEPTH) -> Any:
    """Return a new derived attribute, made to share the same objects with the fields as the old one did.

    For each field that keeps its object, `kept` has the ids of the fetched object and of the kept one.
    """
    if (id(new), id(old)) in kept:
        return old
    if depth > 0 and new is not old and type(new) is type(old) and not issubclass(type(new), Model | type):
        entries, old_entries = _get_entries(new), _get_entries(old)
        for key in entries.keys() & old_entries.keys():
            entries[key] = relink(entries[key], old_entries[key], kept, depth - 1)
    return new


def _get_entries(value: Any) -> dict[Any, Any]:
    return value if type(value) is dict else getattr(value, "__dict__", {})


def _list_outdated(names: set[str], row: Model, own: Values, baseline: Baseline) -> set[str]:
    """Return those of the named attributes whose source has changed since the instance got them."""
    fetched = vars(row)
    outdated = _list_different(_list_indirect(names, row, own, baseline), baseline.loaded, fetched)

    # Some models update their memory at each save, and others keep what they have loaded.
    known = own | baseline.get_known_values()
    current = _get_columns(row, fetched)
    compared = [current]
    for values in (known, known | baseline.loaded, known | baseline.last_saved):
        columns = _get_columns(row, values)
        if not any(is_same(columns, each) for each in compared):
            compared.append(columns)
            outdated |= _list_different(names, _build_attributes(row, columns), fetched)
    if not outdated:
        return outdated

    # What differs even between two instances of the same row, such as a random token, isn't derived from it.
    return outdated - _list_different(outdated, _build_attributes(row, current), fetched)


def _list_indirect(names: set[str], row: Model, own: Values, baseline: Baseline) -> set[str]:
    """Return those of the named attributes that may be outdated even if no column has changed."""
    names = names & baseline.loaded.keys()
    if row._state.fields_cache:  # The model reads related rows while it is loaded.
        return names
    if not baseline.keeps_key:  # The caller has made the query, and may have chosen a language in it.
        return set()
    # A replay would load a lazy instance again, so it follows in all plain values that no code has changed.
    plain = {name for name in names if type(own.get(name)) in (*IMMUTABLE, dict)}
    return plain - _list_different(plain, baseline.loaded, own)


def _get_columns(row: Model, values: Values) -> Values:
    """Return a value for each of the row's loaded fields, from `values` if that has one."""
    fetched = vars(row)
    names = [field.attname for field in row._meta.concrete_fields if field.attname in fetched]
    return {name: values.get(name, fetched[name]) for name in names}


def _build_attributes(row: Model, columns: Values) -> Values:
    """Return the attributes that the row's instance would have if it had been loaded with these values."""
    values = list(copy_values(row, columns).values())
    try:
        with untracked():
            built = type(row).from_db(row._state.db, list(columns), values)
    except Error:
        raise
    except Exception:
        # The model rejects values that its row no longer has, such as the key of a deleted row or a saved
        # expression. Any of its attributes may then be outdated.
        return {}
    return vars(row) | vars(built)


def _list_different(names: set[str], first: Values, second: Values) -> set[str]:
    return {name for name in names if not _is_equivalent(first.get(name, MISSING), second.get(name, MISSING))}


def _is_equivalent(value: Any, other: Any) -> bool:
    return value is other or is_same(_to_comparable(value), _to_comparable(other))


def _to_comparable(value: Any, depth: int = MAX_DEPTH, parents: tuple[int, ...] = ()) -> Any:
    """Convert an attribute to plain data, because helpers such as field trackers have no `__eq__`."""
    kind = type(value)  # isinstance() would evaluate a lazy object.
    if value is MISSING or issubclass(kind, (*IMMUTABLE, set, frozenset, memoryview, type, ModuleType)):
        return value
    if issubclass(kind, Model):
        return peek_key(value)
    if issubclass(kind, File):
        return value.name
    if id(value) in parents:
        return None
    parents = (*parents, id(value))
    if issubclass(kind, dict):
        return {key: _to_comparable(each, depth, parents) for key, each in list(dict.items(value))}
    if issubclass(kind, list | tuple):
        return [_to_comparable(each, depth, parents) for each in value]
    if depth == 0:
        return None
    return _to_comparable(object.__getstate__(value), depth - 1, parents)  # its `__dict__` and its slots


def _rebind(value: Any, row: Model, instance: Model) -> bool:
    """If an object such as a field tracker refers to `row`, make it refer to `instance`, and return True."""
    attributes = getattr(value, "__dict__", {})
    names = [name for name, each in attributes.items() if each is row]
    for name in names:
        attributes[name] = instance
    return bool(names)
