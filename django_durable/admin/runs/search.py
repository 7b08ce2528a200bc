"""Builds the conditions that search the stored arguments, errors and attributes of runs.

For a Celery task, only the display text of the arguments (`argsrepr` and `kwargsrepr`) is searched, because a
caller may have set that text to hide the real values.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Callable

from django.db.models import BooleanField, Case, Func, Q, TextField, Value, When
from django.db.models.functions import Cast, Left
from django.db.models.lookups import Contains, Regex

from django_durable import registry
from django_durable.core.adapters import adapters
from django_durable.diagnostics.arguments import list_parameters, name_positions

SEARCHED_CHARACTERS = 1000  # how much of the arguments and of the error a search reads
JSON_STRING = r'"(?:[^"\\]|\\.)*"'
PYTHON_STRING = r"'(?:[^'\\]|\\\\'|\\.)*'"  # inside a JSON string
# Matches the serializer's type tags before a non-JSON value, such as a Decimal or a model instance.
TYPE_TAGS = r'(?:\{"\$": ?"[a-z.]+", ?"v": ?(?:\["[^"]*", ?)?)*'
SHOWN_INSTANCE = re.compile(r"^\w+\.\w+\(pk=(.+)\)$")  # as the list shows it: shop.Order(pk=7)
CONSTANTS = {"True": "true", "False": "false", "None": "null"}


def list_workflow_names() -> list[str]:
    """Return the names of all workflows and tasks, including the tasks that this process hasn't used."""
    for path in list(registry.task_paths):
        registry.workflows.knows(path)
    return [each.name for each in registry.workflows]


def has_text(text: str) -> Q:
    stored = _escape(text)
    others = (Left("error", SEARCHED_CHARACTERS), Cast("attributes", TextField()))
    in_others = Q(*(Contains(column, stored) for column in others), _connector=Q.OR)
    return in_others | _search_input(
        stored, Q(Value(True)), lambda args, kwargs: Q(Contains(args, stored)) | Q(Contains(kwargs, stored))
    )


def has_argument(name: str, value: str) -> Q:
    """Build a filter for the runs whose argument `name` equals `value`, passed by keyword or by position.

    This works for scalar values, and for model instances, which are matched by primary key.
    """
    value = SHOWN_INSTANCE.sub(r"\1", value).strip("'\"")
    value = CONSTANTS.get(value, value)
    stored, key, positions = re.escape(_escape(value)), re.escape(name), _find_positions(name)
    as_json = f'{TYPE_TAGS}({stored}|"{stored}")[],}}]'
    literal = next((python for python, each in CONSTANTS.items() if each == value), stored)
    as_python = rf"(\w+\()?({literal}|'{stored}')[],)}}]"

    in_call = Q(input__regex=f'"{key}": ?{as_json}')
    for position, names in positions.items():
        in_call |= Q(name__in=names, input__regex=rf'^\{{"args": ?\[{_skip(position, JSON_STRING)}{as_json}')

    def in_message(args: Func, kwargs: Func) -> Q:
        found = Q(Regex(kwargs, f"'{key}': {as_python}"))
        for position, names in positions.items():
            found |= Q(Regex(args, f"^[[(]{_skip(position, PYTHON_STRING)}{as_python}"), name__in=names)
        return found

    return _search_input(_escape(value), in_call, in_message)


def _search_input(text: str, in_call: Q, in_message: Callable[[Func, Func], Q]) -> Q:
    """Build a filter for the runs whose serialized arguments contain `text` and match a given condition.

    The condition is `in_call` for ordinary runs, and `in_message(args, kwargs)` for Celery tasks.
    """
    messages = [
        When(
            input__regex=adapter.message_pattern,
            then=in_message(_extract(adapter.args_pattern), _extract(adapter.kwargs_pattern)),
        )
        for adapter in adapters
    ]
    # Outside the CASE, this also tells the planner that few runs match, so that it doesn't read all by age.
    contains_text = Q(Contains(Left("input", SEARCHED_CHARACTERS), text))
    return contains_text & (
        Q(Case(*messages, default=in_call, output_field=BooleanField())) if messages else in_call
    )


def _extract(pattern: str) -> Func:
    return Func("input", Value(pattern), function="substring", output_field=TextField())


def _escape(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)[1:-1]


def _find_positions(name: str) -> dict[int, list[str]]:
    """Return {position: workflow names} for the workflows that have a positional parameter called `name`."""
    positions: dict[int, list[str]] = defaultdict(list)
    for workflow in list_workflow_names():
        names = name_positions(workflow, len(list_parameters(workflow) or ()))
        if name in names:
            positions[names.index(name)] += [workflow, *registry.workflows.get(workflow).aliases]
    return positions


def _skip(count: int, string: str) -> str:
    """Build a regular expression that skips `count` comma-separated values, nested up to four levels deep.

    `string` is the regular expression for a quoted string.
    """
    other, nested = f"][(){{}}{string[0]}", string
    for _ in range(4):
        nested = f"{string}|[[({{](?:[^{other}]|{nested})*[])}}]"
    return f"(?:(?:[^{other},]|{nested})+, ?){{{count}}}" if count else ""
