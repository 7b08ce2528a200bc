"""Fills in templates such as "user:{user_id}" from the arguments of a call."""

import re
from collections.abc import Mapping, Sequence
from decimal import Decimal
from string import Formatter
from typing import Any

from django.db.models import Model, QuerySet

from django_durable.core.conf import settings
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.payloads.instance_search import find_instances
from django_durable.payloads.model_rows import clean_key, name_key
from django_durable.payloads.values import check_size

NAMES_INSTANCE = (
    "the key {{{0}}} would be the text of a model instance, which can change or be the same for two rows. "
    "Use a field instead, such as {{{0}.pk}}, or pass primary keys."
)


class KeyFormatter(Formatter):
    def get_field(self, field_name: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        value, argument = super().get_field(field_name, args, kwargs)
        check_size(value, f"the key {{{field_name}}}", settings().max_payload)
        # isinstance() sees through a lazy object such as `request.user`.
        if find_instances([value]) or isinstance(value, Model | QuerySet):
            raise InvalidOption(NAMES_INSTANCE.format(field_name))
        path, _, attribute = field_name.rpartition(".")
        owner = super().get_field(path, args, kwargs)[0] if path and attribute.isidentifier() else None
        if issubclass(type(owner), Model):  # A lazy instance has clean keys, and mustn't be fetched.
            value = _clean(owner, attribute, value)
        return value, argument

    def format_field(self, value: Any, format_spec: str) -> Any:
        lengths = [float(digits) for digits in re.findall(r"\d+", format_spec)]  # the width and the precision
        if isinstance(value, Decimal) and format_spec:  # Its exponent may be written out as zeros.
            lengths.append(abs(value.adjusted()))
        if max(lengths, default=0) > settings().max_payload:
            raise InvalidIdentifier(
                "key", f"would be millions of characters long in the format {format_spec:.40}"
            )
        return super().format_field(value, format_spec)


def _clean(instance: Any, attribute: str, value: Any) -> Any:
    """Return an attribute's value. A new instance has its keys as they were assigned, perhaps as text."""
    if attribute == "pk" and value is not None:
        return name_key(type(instance), value)["pk"]
    keys = {
        each.attname: each for each in instance._meta.concrete_fields if each.primary_key or each.is_relation
    }
    return clean_key(keys[attribute], value) if attribute in keys else value


def fill_template(template: str, arguments: Mapping[str, Any]) -> str:
    """Return the key for these arguments. Raise InvalidOption if a placeholder stands for an instance."""
    return KeyFormatter().vformat(template, (), arguments)
