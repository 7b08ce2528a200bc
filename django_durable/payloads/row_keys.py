"""Names the rows that a run is about, with keys such as "shop.order:7".

The same primary key can mean another row in another database or for another tenant. The key of such a row
starts with its place, as in "@archive/shop.order:7" or "acme/shop.order:7".
"""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Iterable
from datetime import UTC, datetime, time, timedelta
from decimal import Decimal
from typing import Any

from django.apps import apps
from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import DEFAULT_DB_ALIAS, connections, router
from django.db.models import DecimalField, Field, ForeignKey, Func, Model, OuterRef, TextField
from django.utils.duration import duration_microseconds
from django.utils.timezone import get_default_timezone, is_aware, make_aware

from django_durable.core.validators import invalid
from django_durable.payloads.model_references import get_unfetched

KEY = re.compile(r"([\w@ /-]*/)?(?P<label>\w+\.\w+):(?P<pk>[^\0\ud800-\udfff]*)")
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
    """A key that has been checked and normalized."""

    __slots__ = ()


def build_row_keys(rows: Any, name: str = "about") -> tuple[RowKey, ...]:
    """Return the keys of one or more rows, or raise InvalidOption. This never fetches a lazy instance."""
    if rows is None:
        return ()
    is_one = (
        get_unfetched(rows) is not None or isinstance(rows, str | Model) or not isinstance(rows, Iterable)
    )
    return tuple(dict.fromkeys(_build_key(row, name) for row in ([rows] if is_one else rows)))


def build_prefix(model: type[Model], using: str | None) -> str:
    """Return what precedes the primary key in the keys of a model's rows in the database `using`."""
    model = model._meta.concrete_model or model
    # A router knows better, because the row may have been read from a replica.
    routed = (each.db_for_write(model) for each in router.routers if hasattr(each, "db_for_write"))
    alias = next(filter(None, routed), using or DEFAULT_DB_ALIAS)
    database = "" if alias == DEFAULT_DB_ALIAS else f"@{alias}/"
    return f"{database}{_get_tenant(model, alias)}{model._meta.label_lower}:"


def parse_row_key(key: str) -> tuple[type[Model], str] | None:
    """Return the model and the primary key in a key, or None if this project has no such model."""
    try:
        return (apps.get_model(match["label"]), match["pk"]) if (match := KEY.fullmatch(key)) else None
    except LookupError:
        return None


def _build_key(row: Any, name: str) -> RowKey:
    model: type[Model]
    if type(row) is RowKey:
        return row
    if (reference := get_unfetched(row)) is not None:
        label, pk, using = reference
        model = apps.get_model(label)
        prefix = build_prefix(model, using)
    elif isinstance(row, Model):
        model, pk = row._meta.model, row.pk
        prefix = build_prefix(model, row._state.db)
    elif isinstance(row, str) and (parsed := parse_row_key(row)):
        model, pk = parsed
        place = row.partition(":")[0].rpartition("/")[0]
        prefix = build_prefix(model, None)
        if place:
            prefix = f"{place}/{prefix.rpartition('/')[2]}"
    else:
        raise invalid(name, EXPECTED, row)
    try:
        return RowKey(prefix + _normalize(model, pk))
    except (ValidationError, ValueError):  # A binary field raises ValueError for invalid Base64.
        raise invalid(name, EXPECTED, f"{prefix}{pk}") from None


def _normalize(model: type[Model], pk: Any) -> str:
    """Format a primary key, with commas between the parts of a composite key."""
    fields = model._meta.pk_fields
    parts = pk.split(",", len(fields) - 1) if isinstance(pk, str) else pk if len(fields) > 1 else [pk]
    if len(parts) != len(fields) or None in parts:
        raise ValidationError("incomplete primary key")
    return ",".join(map(_format_value, fields, parts))


def _format_value(field: Field[Any, Any], value: Any) -> str:
    """Give all the values that a column takes for equal the same text."""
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


def build_text_of_column(field: Field[Any, Any]) -> Func:
    """Build the SQL that formats a column of the outer query as `_format_value()` does."""
    template = TEMPLATES.get(_get_target(field).get_internal_type(), "(%(expressions)s)::text")
    return Func(OuterRef(field.attname), template=template, output_field=TextField())


def _get_target(field: Field[Any, Any]) -> Field[Any, Any]:
    return _get_target(field.target_field) if isinstance(field, ForeignKey) else field


def _get_tenant(model: type[Model], alias: str) -> str:
    """Return the active schema and a slash, if django-tenants gives each tenant its own table."""
    config = model._meta.app_config
    names = {config.name, f"{type(config).__module__}.{type(config).__name__}"} if config else set()
    if names.isdisjoint(getattr(settings, "TENANT_APPS", ())):
        return ""
    schema = getattr(connections[alias], "schema_name", None)
    return f"{schema}/" if schema else ""
