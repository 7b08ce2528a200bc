"""Builds the keys, such as "shop.order:7", of the model rows that a run is linked to with `about=`.

For a row outside the default database, or in a tenant's schema, the key starts with the database or schema:
"@archive/shop.order:7" or "acme/shop.order:7".

A key contains the model label of the instance that was passed, but the same row can go by other labels. So
lookups also try the labels of parent and child models, and the former labels of renamed models.
"""

import re
from base64 import b64encode
from collections.abc import Iterable
from contextlib import suppress
from datetime import UTC, datetime, time, timedelta
from decimal import Decimal
from functools import cache
from itertools import takewhile
from typing import Any, NamedTuple

from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import DEFAULT_DB_ALIAS, connections
from django.db.models import DecimalField, Field, ForeignKey, Func, Model, OuterRef, TextField
from django.utils.duration import duration_microseconds
from django.utils.timezone import get_default_timezone, is_aware, make_aware

from django_durable.core.validators import invalid
from django_durable.exceptions import InvalidOption, ReferenceLost, UnknownModel
from django_durable.payloads.classes import iter_subclasses
from django_durable.payloads.lazy_instances import get_unfetched
from django_durable.payloads.model_labels import find_model, list_labels
from django_durable.payloads.model_references import get_stored
from django_durable.payloads.model_rows import find_primary, list_key_owners, require_primary

type AnyField = Field[Any, Any]

LABEL = re.compile(r"(?<![^/])(\w+\.\w+):")
UNSTORABLE = re.compile(r"[\0\ud800-\udfff]")
EXPECTED = 'a saved model instance or a key such as "shop.order:7", or a list of them'
# The types whose cast to text differs from `_format_value()`.
TEMPLATES = {
    "BinaryField": "replace(encode(%(expressions)s, 'base64'), chr(10), '')",
    "BooleanField": "initcap((%(expressions)s)::text)",
    "DateTimeField": """to_char(%(expressions)s AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"+00:00"')""",
    "DurationField": "round(extract(epoch FROM %(expressions)s), 6)::text",
    "FloatField": "(%(expressions)s)::text::numeric::text",
    "GenericIPAddressField": "host(%(expressions)s)",
    "TimeField": "to_char(%(expressions)s, 'HH24:MI:SS.US')",
}

Rows = Model | str | Iterable[Model | str] | None


class RowKey(str):
    """A validated and normalized string that identifies a model row, such as "shop.order:7"."""

    __slots__ = ()


class KeyParts(NamedTuple):
    database: str  # "@archive/", or "" for the default database
    schema: str  # "acme/", or "" for a shared table
    label: str
    pk: str

    @property
    def using(self) -> str:
        return self.database[1:-1] or DEFAULT_DB_ALIAS


def split_key(key: str) -> KeyParts | None:
    """Split a key such as "@archive/acme/shop.order:7", or return None if it has another form."""
    # A schema's name can have any character but a slash, so it may look like a label or a database.
    labels = list(takewhile(lambda each: key.count("/", 0, each.start()) <= 2, LABEL.finditer(key)))
    if not labels or UNSTORABLE.search(key):
        return None
    label = next((each for each in labels if find_model(each[1])), labels[0])
    place, model = key[: label.start()], find_model(label[1])
    first, slash, schema = place.partition("/")
    is_schema = not schema and first[1:] not in connections and model is not None and is_tenant_table(model)
    if is_schema or not first.startswith("@"):
        return KeyParts("", place, label[1], key[label.end() :])
    return KeyParts(first + slash, schema, label[1], key[label.end() :])


def build_row_keys(rows: Any, name: str = "about", *, is_strict: bool = True) -> tuple[RowKey, ...]:
    """Return keys such as "shop.order:7" for one or more instances or key strings, or raise InvalidOption.

    If `is_strict`, an instance is refused unless it is from the database that takes its writes, or a replica.
    """
    if rows is None:
        return ()
    is_one = (
        get_unfetched(rows) is not None or isinstance(rows, str | Model) or not isinstance(rows, Iterable)
    )
    keys = (key for row in ([rows] if is_one else rows) for key in _build_keys(row, name, is_strict))
    return tuple(dict.fromkeys(keys))


def build_key(model: type[Model], pk: Any, using: str) -> RowKey:
    """Return the string, such as "shop.order:7", that identifies a row. `using` must not be a replica."""
    return RowKey(_build_prefix(model, using) + _normalize(model, pk))


def expand_row_keys(keys: Iterable[str], *, parents: bool = True) -> list[str]:
    """Return row identifiers such as "shop.order:7", plus the other identifiers of the same rows.

    A run may refer to a row by the label of a parent or child model, or by a model's former label. With
    `parents=False`, leave out the parent models.
    """

    @cache
    def list_others(label: str) -> list[str]:
        model = find_model(label)
        return [] if model is None else _list_key_labels(list_key_owners(model)[-1 if parents else 0])

    expanded = []
    for key in keys:
        expanded.append(key)
        if parts := split_key(key):
            expanded += (
                f"{parts.database}{parts.schema}{each}:{parts.pk}" for each in list_others(parts.label)
            )
    return list(dict.fromkeys(expanded))


def list_prefixes(model: type[Model], using: str) -> list[str]:
    """Return every prefix, such as "shop.order:", that the keys of this model's rows may have."""
    # Parent models, child models and former labels each add a prefix.
    return expand_row_keys([_build_prefix(model, find_primary(model, using))])


def list_keyed_models(model: type[Model]) -> list[type[Model]]:
    """Return the concrete model, followed by each parent model that has a separate primary key."""
    model = model._meta.concrete_model or model
    by_root: dict[type[Model], type[Model]] = {}
    for each in (model, *model._meta.get_parent_list()):
        # Of several models that share a primary key, keep only the first.
        by_root.setdefault(list_key_owners(each)[-1], each)
    return list(by_root.values())


def parse_row_key(key: str) -> tuple[type[Model], str] | None:
    """Split a key such as "shop.order:7" into (model, primary key).

    Return None if it names no known model.
    """
    parts = split_key(key)
    return (model, parts.pk) if parts and (model := find_model(parts.label)) else None


def check_stored_key(key: str) -> None:
    """Raise UnknownModel if a key such as "shop.order:7" names a model or database that no longer exists."""
    # With an obsolete key, a search for the row's runs would miss the run that stores it.
    if parts := split_key(key):
        model = find_model(parts.label)
        if model is None or parts.label not in _list_key_labels(list_key_owners(model)[0]):
            raise UnknownModel(parts.label)
        if parts.using not in connections:
            raise UnknownModel(parts.label, parts.using)


def _list_key_labels(model: type[Model]) -> list[str]:
    """List the current and former labels of a model, and of the subclasses that share its primary key."""
    return [
        _lower(label)
        for each in iter_subclasses(model)
        if not each._meta.abstract and model in list_key_owners(each)
        for label in list_labels(each)
        if not (each._meta.proxy and label == each._meta.label)
    ]


def _lower(label: str) -> str:
    app_label, _, name = label.partition(".")
    return f"{app_label}.{name.lower()}"


def _build_prefix(model: type[Model], using: str) -> str:
    model = model._meta.concrete_model or model
    database = "" if using == DEFAULT_DB_ALIAS else f"@{using}/"
    return f"{database}{_get_tenant(model, using)}{model._meta.label_lower}:"


def _build_keys(row: Any, name: str, is_strict: bool) -> list[RowKey]:
    if type(row) is RowKey:
        return [row]
    if (reference := get_stored(row)) is not None:
        label, pk, using = reference
        if (model := find_model(label)) is None:
            raise UnknownModel(label)
        prefix = _build_prefix(model, using := find_primary(model, using, row))
    elif isinstance(row, Model):
        model, pk = row._meta.model, row.pk
        try:
            using = (require_primary if is_strict else find_primary)(model, row._state.db, row)
        except ValueError as error:
            raise InvalidOption(f"{name}: {error}") from None
        prefix = _build_prefix(model, using)
    elif isinstance(row, str) and (parts := split_key(row)) and (model := find_model(parts.label)):
        pk = parts.pk
        prefix = _build_prefix(model, using := find_primary(model, None))
        if place := parts.database + parts.schema:
            prefix = place + prefix.rpartition("/")[2]
    else:
        raise invalid(name, EXPECTED, row)
    try:
        keys = [RowKey(prefix + _normalize(model, pk))]
    except ValidationError, ValueError:  # A binary field raises ValueError for invalid Base64.
        raise invalid(name, EXPECTED, f"{prefix}{pk}") from None
    with suppress(ReferenceLost):
        # A parent model with a separate primary key identifies the row too.
        for parent in list_keyed_models(model)[1:]:
            if (pk := getattr(row, parent._meta.pk.attname, None)) is not None:
                keys.append(build_key(parent, pk, using))
    return keys


def _normalize(model: type[Model], pk: Any) -> str:
    """Format a primary key, with commas between the parts of a composite key."""
    fields = model._meta.pk_fields
    parts = pk.split(",", len(fields) - 1) if isinstance(pk, str) else pk if len(fields) > 1 else [pk]
    if len(parts) != len(fields) or None in parts:
        raise ValidationError("incomplete primary key")
    return ",".join(map(_format_value, fields, parts, strict=False))


def _format_value(field: AnyField, value: Any) -> str:
    """Format a field's value as canonical text, so that equal database values give equal strings."""
    field = _get_target(field)
    value = field.get_prep_value(field.to_python(value))
    if isinstance(field, DecimalField):
        return f"{value:.{field.decimal_places}f}"
    if isinstance(value, datetime):
        instant = value if is_aware(value) else make_aware(value, get_default_timezone())
        return instant.astimezone(UTC).isoformat(timespec="microseconds")
    if isinstance(value, time):
        return value.isoformat(timespec="microseconds")
    if isinstance(value, timedelta):
        return f"{Decimal(duration_microseconds(value)).scaleb(-6):f}"
    if isinstance(value, float):
        return f"{Decimal(str(value or 0)).normalize():f}"  # -0.0 equals 0.
    if isinstance(value, bytes | bytearray | memoryview):
        return b64encode(value).decode()
    return str(value)


def build_text_of_column(field: AnyField) -> Func:
    """Build an SQL expression that converts a field of the outer query to text.

    The text equals what `_format_value()` returns in Python, such as the "7" in "shop.order:7".
    """
    template = TEMPLATES.get(_get_target(field).get_internal_type(), "(%(expressions)s)::text")
    return Func(OuterRef(field.attname), template=template, output_field=TextField())


def _get_target(field: AnyField) -> AnyField:
    return _get_target(field.target_field) if isinstance(field, ForeignKey) else field


def is_tenant_table(model: type[Model]) -> bool:
    """Return whether the schemas of django-tenants have their own tables for this model."""
    listed = list(getattr(settings, "TENANT_APPS", ()))
    for tenant_type, options in getattr(settings, "TENANT_TYPES", {}).items():
        if tenant_type != getattr(settings, "PUBLIC_SCHEMA_NAME", "public"):
            listed += options["APPS"]
    config = model._meta.app_config
    names = {config.name, f"{type(config).__module__}.{type(config).__name__}"} if config else set()
    return not names.isdisjoint(listed)


def _get_tenant(model: type[Model], alias: str) -> str:
    """Return "<active schema>/" if each tenant has its own table for the model, otherwise ""."""
    schema = is_tenant_table(model) and getattr(connections[alias], "schema_name", None)
    return f"{schema}/" if schema else ""
