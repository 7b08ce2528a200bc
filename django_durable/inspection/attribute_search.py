"""Finds runs by their attributes, through indexes and so at any age."""

import contextlib
import json
import re
from collections.abc import Mapping
from datetime import datetime
from typing import Any, NamedTuple

from django.db.models import BooleanField, Func, Q, Value

from django_durable.core.options import Options
from django_durable.database import statements
from django_durable.exceptions import InvalidOption
from django_durable.inspection.payload_search import NO_RUNS

# A number as people write it: "#W-00045", "Order W-00045" or "order no. 45".
NUMBER = re.compile(
    r"(?:(?P<label>[^\W\d]+)(?:\s+(?:no|nr|number)\.?)?[\s:#]+|#\s*)(?P<number>\S*\d\S*)", re.I
)


class Families(NamedTuple):
    """Selects the runs that have a value, with their descendants and follow-ups."""

    condition: Q = NO_RUNS
    is_complete: bool = True


class _IsAnyOf(Func):
    # Unlike `__in`, this takes one parameter for any number of ids.
    template = "%(expressions)s::text[])"
    arg_joiner = " = ANY("
    output_field = BooleanField()


def has_attributes(attributes: Mapping[str, Any]) -> Q:
    """Build a filter for the runs whose `attributes` contain these, with the same keys and types."""
    contains = Q(attributes__contains=Options(attributes=attributes).attributes)
    # The redundant condition lets PostgreSQL use the partial index.
    return contains & ~Q(attributes={}) if attributes else contains


def has_attribute(pair: str) -> Q:
    """Build a filter for the runs whose `attributes` match a search term of the form `name=value`.

    `order=4711` finds either the number or the string, and `customer.id=7` looks inside a nested dict.
    """
    path, _equals, value = map(str.strip, pair.partition("="))
    return Q(NO_RUNS, *map(has_attributes, _list_attributes(path, value)), _connector=Q.OR)


def find_families(text: str, using: str, *, most: int | None, until: datetime | None) -> Families:
    """Find the runs that have `text` as an attribute or as the value of one, and all that they have started.

    If more than `most` had been created by the time `until`, leave out the descendants, or else every run. An
    arbitrary part wouldn't do, because a bulk command has to select the runs that the list has shown.
    """
    attributes, values = _read_term(text)
    params = {
        "attributes": statements.text_array(map(_to_json, attributes)),
        "values": statements.text_array(_to_json([each]) for each in values),
        "until": until,
        "most": most and most + 1,
    }
    rows = statements.fetch("select_runs_by_attribute", params, using)
    is_complete = most is None or len(rows) <= most
    ids = [pk for pk, matches in rows if matches or is_complete]
    if not ids or (not is_complete and len(ids) == len(rows)):
        return Families(NO_RUNS, is_complete)
    return Families(Q(_IsAnyOf("pk", Value(statements.text_array(ids)))), is_complete)


def _read_term(text: str) -> tuple[list[dict[str, Any]], list[Any]]:
    """Return the attributes that a search term could mean, and the values that it could be."""
    values = [each for each in _list_values(text) if not isinstance(each, list | dict)]
    path, _equals, value = map(str.strip, text.partition("="))
    if not value and (written := NUMBER.fullmatch(text)):
        if written["label"] and written["number"].isdecimal():
            path, value = written["label"], written["number"]  # "HTTP 500" must not find order 500.
        else:
            values += _list_values(written["number"])
    # The index of names and values tells the cases apart.
    spellings = {
        (name, each) for name in (path, path.lower()) for each in (value, value.upper(), value.lower())
    }
    return [each for pair in spellings if value for each in _list_attributes(*pair)], values


def _list_values(text: str) -> list[Any]:
    """Return the text itself, and its value if it is JSON."""
    with contextlib.suppress(ValueError, RecursionError, InvalidOption):
        value = json.loads(text)
        Options(attributes={"": value})  # No run can have a value that `using()` rejects, such as NaN.
        return [text, value]
    return [text]


def _list_attributes(path: str, text: str) -> list[dict[str, Any]]:
    found = []
    for value in _list_values(text):
        for key in reversed(path.split(".")):
            value = {key: value}
        with contextlib.suppress(InvalidOption):
            found.append(dict(Options(attributes=value).attributes))
    return found


def _to_json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False)  # PostgreSQL couldn't put an escaped letter in lower case.
