"""Fetches the rows of model instances that are stored by their keys."""

from collections.abc import Sequence
from contextlib import suppress
from contextvars import Context, ContextVar
from datetime import UTC, datetime
from decimal import Decimal
from functools import cache, partial
from typing import Any

from django.core.exceptions import ValidationError
from django.db import DEFAULT_DB_ALIAS, ProgrammingError, connections, models, router
from django.db.models.base import ModelState

from django_durable.exceptions import PayloadUnreadable, ReferenceLost
from django_durable.payloads.model_labels import get_model

READS = 100  # how often the routers are asked for a database to read from, since they may choose at random
NOT_A_REPLICA = (
    "this {label} is from the database {using!r}, but your routers would save it to {primary!r}, where its "
    "key may belong to another row. If {using!r} is a replica, give it 'TEST': {{'MIRROR': {primary!r}}} in "
    "DATABASES. Otherwise, have db_for_write() return hints['instance']._state.db, or pass the primary key."
)

is_in_run: ContextVar[bool] = ContextVar("durable_references_in_run", default=False)


def name_key(model: type[models.Model], key: Any) -> dict[str, Any]:
    """Map each attribute that exposes the model's primary key to its value, as in {"pk": 7, "id": 7}.

    This includes the parts of a composite key, and the key fields of parent models.
    """
    fields = model._meta.pk_fields
    if len(fields) > 1:
        parts = {field.attname: clean_key(field, part) for field, part in zip(fields, key, strict=True)}
        return {**parts, "pk": tuple(parts.values())}
    names = [each._meta.pk.attname for each in list_key_owners(model)]
    return dict.fromkeys(["pk", *names], clean_key(fields[0], key))


def clean_key(field: Any, value: Any) -> Any:
    """Return a primary or foreign key as the database would, however it was assigned."""
    value = field.to_python(value)
    while field.is_relation:
        field = field.target_field
    if isinstance(field, models.DecimalField) and value is not None:
        return Decimal(f"{value:.{field.decimal_places}f}")
    return value.astimezone(UTC) if isinstance(value, datetime) and value.tzinfo else value


@cache
def list_key_names(model: type[models.Model]) -> tuple[str, ...]:
    """Return the attributes of an instance that hold its primary key, or a part of it."""
    return tuple(field.attname for each in list_key_owners(model) for field in each._meta.pk_fields)


def list_key_owners(model: type[models.Model]) -> list[type[models.Model]]:
    """Return the concrete model, followed by the ancestors whose primary key it inherits."""
    model = model._meta.concrete_model or model
    parent = next((parent for parent, link in model._meta.parents.items() if link is model._meta.pk), None)
    return [model, *(list_key_owners(parent) if parent else ())]


def find_primary(model: type[models.Model], using: str | None, row: Any = None) -> str:
    """Return the database that holds a row read from `using`. That is `using`, unless it is a replica."""
    primary = _route_write(model, using, row)
    return primary if using in (None, primary) or _is_replica(model, using, primary, row) else using


def require_primary(model: type[models.Model], using: str | None, row: Any = None) -> str:
    """Like `find_primary()`, but raise ValueError if the routers would save the row to another database."""
    primary = _route_write(model, using, row)
    if using not in (None, primary) and not _is_replica(model, using, primary, row):
        raise ValueError(NOT_A_REPLICA.format(label=model._meta.label, using=using, primary=primary))
    return primary


def _route_write(model: type[models.Model], using: str | None, row: Any) -> str:
    model = model._meta.concrete_model or model
    if using is not None and not issubclass(type(row), models.Model):
        row = _UnloadedRow(model, using, row)
    hints = {} if row is None else {"instance": row}
    with suppress(ReferenceLost):
        for each in router.routers:
            if hasattr(each, "db_for_write") and (alias := each.db_for_write(model, **hints)):
                return str(alias)
    return using or DEFAULT_DB_ALIAS


def _is_replica(model: type[models.Model], using: str, primary: str, row: Any) -> bool:
    """Return whether the project declares `using` a mirror of `primary`, or reads its rows from there."""
    if connections.settings.get(using, {}).get("TEST", {}).get("MIRROR") == primary:
        return True
    route = partial(router.db_for_read, model, instance=_UnloadedRow(model, primary, row))
    outside_run = Context()  # A router may keep jobs on the primary.
    with suppress(ReferenceLost):
        return any(using in (route(), outside_run.run(route)) for _ in range(READS))
    return False


def build_state(using: str) -> ModelState:
    """Return the `_state` of an instance that has been read from this database."""
    state = ModelState()
    state.db, state.adding = using, False
    return state


class _UnloadedRow:
    """A placeholder for a model instance, passed to database routers to avoid fetching the real row."""

    def __init__(self, model: type[models.Model], using: str, reference: models.Model | None) -> None:
        self._meta = model._meta
        self._state = build_state(using)  # Most routers read only `_state.db`.
        self._reference = reference

    @property  # type: ignore[misc]
    def __class__(self) -> type[Any]:
        return self._meta.model

    def __getattr__(self, name: str) -> Any:
        if not hasattr(self._meta.model, name):
            raise AttributeError(name)
        if self._reference is None:
            raise ReferenceLost(self._meta.label, None)
        return getattr(self._reference, name)


def fetch_rows(model: type[models.Model], keys: Sequence[Any], using: str) -> list[models.Model | None]:
    """Return a new instance for each primary key, or None if there is no such row."""
    label = model._meta.label
    rows = model._base_manager.using(using)
    try:
        rows = rows.filter(pk=keys[0]) if len(keys) == 1 else rows.filter(pk__in=keys)
    except TypeError, ValueError, ValidationError:
        raise PayloadUnreadable(f"the primary key of {label} has another type than the stored one") from None
    try:
        found = {row.pk: row for row in rows.order_by()}
    except ProgrammingError as error:
        if not is_in_run.get():
            raise
        # During a deploy, a migration renames a table or a column before or after the workers restart.
        raise PayloadUnreadable(f"the table of {label} does not match its model") from error
    if len(keys) == 1:
        return [next(iter(found.values()), None)]
    unused = found.copy()
    keys = [name_key(model, key)["pk"] for key in keys]
    # A row that is wanted twice is fetched twice, because the instances must not share their values.
    return [unused.pop(key, None) or (rows.get(pk=key) if key in found else None) for key in keys]


def fetch_stored(model: type[models.Model], keys: Sequence[Any], using: str) -> list[models.Model | None]:
    """Like `fetch_rows()` for stored instances, which come from the primary even if `using` is a replica."""
    try:
        primary = require_primary(model, using)
    except ValueError as error:
        raise PayloadUnreadable(str(error)) from None
    return fetch_rows(model, keys, primary)


def fetch_row(label: str, key: Any, using: str) -> models.Model:
    model = get_model(label, using)
    [row] = fetch_stored(model, [key], using)
    if row is None:
        missing = model.DoesNotExist(f"{label} matching query does not exist.")  # type: ignore[attr-defined]
        raise ReferenceLost(label, key) from missing
    return row
