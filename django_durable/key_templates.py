"""Keys that are filled from the arguments of a call, as in "account:{account_id}"."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from string import Formatter
from typing import Any

from django_durable.exceptions import InvalidOption


def is_template(key: str | None) -> bool:
    """Whether the key contains placeholders or escaped braces."""
    return key is not None and ("{" in key or "}" in key)


def check_template(option: str, key: str, parameters: Collection[str], owner: str) -> None:
    """Raise InvalidOption if the template is malformed or names a parameter that `owner` lacks."""
    try:
        fields = [field for _, field, _, _ in Formatter().parse(key) if field is not None]
    except ValueError as fault:
        raise InvalidOption(f"{option} {key!r} of {owner} is not a valid template: {fault}") from None
    for field in fields:
        argument = field.partition(".")[0].partition("[")[0]
        if argument not in parameters:
            raise InvalidOption(
                f"{option} {key!r} names {argument!r}, which is not an argument of {owner}; "
                f"its arguments are {', '.join(parameters) or 'none'}"
            )


def filled_keys(templates: Mapping[str, str], arguments: Mapping[str, Any]) -> dict[str, str]:
    """Fill the template of each option from the arguments of a call."""
    return {option: template.format_map(arguments) for option, template in templates.items()}
