"""Finds the fields of a model instance that have been changed but not saved."""

from __future__ import annotations

import json
from collections.abc import Iterable
from functools import partial
from typing import Any

from django.core.files import File
from django.db import connections
from django.db.models import Model

from django_durable.database import tenants
from django_durable.database.retry import retry_on_outage
from django_durable.payloads.model_rows import fetch_rows, find_primary, list_key_names
from django_durable.payloads.outlines import SCALARS


class Baseline:
    """The values with which an instance was last loaded or saved."""

    def __init__(self, instance: Model) -> None:
        self._values = _read_fields(instance)
        self._tenants = tenants.get_active()

    def note_save(self, instance: Model, names: Iterable[str] | None) -> None:
        saved = names and {instance._meta.get_field(name).attname for name in names}  # type: ignore[union-attr]
        self._values.update(each for each in _read_fields(instance).items() if not saved or each[0] in saved)

    def list_changed(self, instance: Model) -> list[str]:
        """Return the fields with other values, unless the instance was deleted or stands for another row."""
        current = _read_fields(instance)
        changed = [name for name, value in self._values.items() if current.get(name, value) != value]
        return changed if set(changed).isdisjoint(list_key_names(type(instance))) else []

    def list_unsaved(self, instance: Model) -> list[str]:
        """Return the changed fields whose columns still have the old values.

        The others have been refreshed, or saved in some other way, such as by `update()`.
        """
        if not (changed := self.list_changed(instance)):
            return []
        using = find_primary(type(instance), instance._state.db, instance)
        fetch = tenants.bind_to(partial(fetch_rows, type(instance), [instance.pk], using), self._tenants)
        # After an outage, only a whole transaction can be repeated.
        [row] = fetch() if connections[using].in_atomic_block else retry_on_outage(fetch, using)
        stored = {} if row is None else _read_fields(row)
        return [name for name in changed if name in stored and stored[name] == self._values[name]]


def _read_fields(instance: Model) -> dict[str, Any]:
    """Return values that are equal for two instances if they would store the same."""
    values = vars(instance)
    return {
        field.attname: _to_comparable(field, values[field.attname])
        for field in instance._meta.concrete_fields
        if field.attname in values
    }


def _to_comparable(field: Any, value: Any) -> Any:
    if type(value) in SCALARS:
        return value
    if isinstance(value, File):
        return (value.name or "") if getattr(value, "_committed", False) else id(value)
    try:
        # Merely reading a field can replace its value, as when django-money wraps a `Decimal` in a `Money`.
        value = value if type(value) in (dict, list) else field.get_prep_value(value)
        if type(value) in SCALARS or isinstance(value, str | int):
            return value
        return bytes(value) if type(value) is memoryview else json.dumps(value, sort_keys=True, default=str)
    except Exception:  # An unsaved value may be invalid. If it still is at save(), that raises the error.
        return id(value)
