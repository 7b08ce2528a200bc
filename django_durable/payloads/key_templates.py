"""Fills in templates such as "user:{user_id}" from the arguments of a call."""

from collections.abc import Mapping, Sequence
from string import Formatter
from typing import Any

from django.db.models import Model, QuerySet

from django_durable.exceptions import InvalidOption
from django_durable.payloads.instance_search import find_instances

NAMES_INSTANCE = (
    "the key {{{0}}} would be the text of a model instance, which can change or be the same for two rows. "
    "Use a field instead, such as {{{0}.pk}}, or pass primary keys."
)


class KeyFormatter(Formatter):
    def get_field(self, field_name: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        value, argument = super().get_field(field_name, args, kwargs)
        # isinstance() sees through a lazy object such as `request.user`.
        if find_instances([value]) or isinstance(value, Model | QuerySet):
            raise InvalidOption(NAMES_INSTANCE.format(field_name))
        return value, argument


def fill_template(template: str, arguments: Mapping[str, Any]) -> str:
    """Return the key for these arguments. Raise InvalidOption if a placeholder stands for an instance."""
    return KeyFormatter().vformat(template, (), arguments)
