"""The conditions that find the runs about a row through the index `durable_about`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from django.db.models import BooleanField, Func, Q, Value

from django_durable.core.header_keys import ABOUT_HEADER
from django_durable.database.statements import is_storable, text_array
from django_durable.payloads.row_keys import expand_row_keys


def _build_condition(headers: str, key: str) -> str:
    """Test for a key in three equivalent ways.

    PostgreSQL expects each test to match one run in a hundred. With just one, it would rather scan the table.
    """
    keys = f"({headers} -> '{ABOUT_HEADER}')"
    tests = (f"? {key}", f"?| ARRAY[{key}]", f"@> to_jsonb({key})")
    return " AND ".join([f"{headers} ? '{ABOUT_HEADER}'", *(f"{keys} {test}" for test in tests)])


class HasRowKey(Func):
    """Takes the headers of a run and an expression for a key, and tests whether the run is about that row."""

    arity = 2
    output_field = BooleanField()

    def as_sql(self, compiler: Any, connection: Any, *args: Any, **kwargs: Any) -> Any:
        (headers, _), (key, params) = map(compiler.compile, self.get_source_expressions())
        return f"({_build_condition(headers, key)})", (*params,) * 3


class _IsAboutAny(Func):
    """Looks up each key separately, because a test for many keys compares every run with all of them."""

    arity = 2
    output_field = BooleanField()
    arg_joiner = " = ANY(ARRAY(SELECT found.id FROM unnest("
    template = (
        "%(expressions)s::text[]) AS wanted (key), LATERAL (SELECT w.id FROM durable_workflow_status AS w "
        f"WHERE {_build_condition('w.headers', 'wanted.key')} OFFSET 0) AS found))"
    )


def is_about(keys: Iterable[str], *, parents: bool = True) -> Q:
    """Match the runs that are about any of these rows, under any of their keys."""
    keys = expand_row_keys(keys, parents=parents)
    return Q(_IsAboutAny("pk", Value(text_array(key for key in keys if is_storable(key)))))
