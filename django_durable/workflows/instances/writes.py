"""Remembers what an attempt of a step has written, in order to tell if it has saved an instance's new value.

A step may write a column with `update()`, through another instance or in SQL, and then give its instance the
same value. Nothing here reads a row, so other writers make no difference.

Which rows an `update()` changes is known only if it filters by primary key, and which columns raw SQL changes
is a guess from its words. In doubt, a value counts as saved.
"""

import re
from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime
from typing import Any

from django.db.models import Model

from django_durable.workflows.instances.changes import read_fields, to_comparable

ANY = sentinel("ANY")  # stands for rows or values that aren't known
MAX_ROWS = 10_000  # If an attempt writes more, it only remembers the columns.
SETS_COLUMNS = re.compile(r"\bUPDATE\b.*?\bSET\b", re.IGNORECASE | re.DOTALL)


class Writes:
    def __init__(self) -> None:
        # By model and key, the latest value of each column
        self._rows: defaultdict[tuple[type[Model], object], dict[str, Any]] = defaultdict(dict)
        self._words: set[str] = set()  # those of raw statements

    def __bool__(self) -> bool:
        return bool(self._rows or self._words)

    def note_save(self, instance: Model, names: Iterable[str] | None) -> None:
        self._note(type(instance), [instance.pk], read_fields(instance, names))

    def note_update(self, model: type[Model], keys: list[Any] | None, values: dict[str, Any]) -> None:
        """Note an `update()` of the rows with these keys, or of unknown ones."""
        fields: list[Any] = [model._meta.get_field(name) for name in values]
        written = {
            each.attname: _simplify(each, value) for each, value in zip(fields, values.values(), strict=True)
        }
        self._note(model, keys, written)

    def note_statement(self, sql: str) -> None:
        self._words.update(re.findall(r"[^\W\d]\w*", sql.lower()))

    def _note(self, model: type[Model], keys: list[Any] | None, values: dict[str, Any]) -> None:
        if keys is None or len(self._rows) + len(keys) > MAX_ROWS:
            earlier = self._rows[_find_root(model), ANY]
            earlier |= {
                name: each if earlier.get(name, each) == each else ANY for name, each in values.items()
            }
        else:
            for key in keys:
                self._rows[_identify(model, key)] |= values

    def has_saved(self, instance: Model, name: str) -> bool:
        """Return whether the attempt has written the instance's present value of this field to its row."""
        model, value = type(instance), read_fields(instance)[name]
        for row in (_identify(model, instance.pk), (_find_root(model), ANY)):
            if name in (written := self._rows.get(row, {})) and written[name] in (ANY, value):
                return True
        field: Any = model._meta.get_field(name)
        table = field.model._meta.db_table
        return self._words.issuperset(re.findall(r"\w+", f"{table} {field.column}".lower()))


def _simplify(field: Any, value: Any) -> Any:
    # The step can't know the result of an expression, and may read the clock once more for its instance.
    if hasattr(value, "resolve_expression") or isinstance(value, datetime):
        return ANY
    return to_comparable(
        field, getattr(value, field.target_field.attname) if isinstance(value, Model) else value
    )


def _identify(model: type[Model], key: Any) -> tuple[type[Model], str]:
    return _find_root(model), str(to_comparable(model._meta.pk, key))


def _find_root(model: type[Model]) -> Any:
    """Return the model that shares its keys with all its proxies and children."""
    return [model, *model._meta.all_parents][-1]._meta.concrete_model
