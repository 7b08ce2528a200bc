"""Query conditions that find the runs which concern a given model instance (the option `about`).

They are written to use the index `durable_about`.
"""

from collections.abc import Iterable
from typing import Any

from django.db.models import BooleanField, Func, Q, Value

from django_durable.core.headers import ABOUT_HEADER
from django_durable.database.statements import is_storable, text_array
from django_durable.payloads.row_keys import expand_row_keys


def _build_condition(headers: str, key: str) -> str:
    """Return an SQL condition that tests whether a run's `about` header lists a model instance.

    `headers` and `key` are SQL expressions for the run's headers and for a string such as "shop.order:42".
    """
    keys = f"({headers} -> '{ABOUT_HEADER}')"
    # The three tests are equivalent. PostgreSQL expects each to match one run in a hundred, and with just one
    # it would scan the table instead of using the index.
    tests = (f"? {key}", f"?| ARRAY[{key}]", f"@> to_jsonb({key})")
    return " AND ".join([f"{headers} ? '{ABOUT_HEADER}'", *(f"{keys} {test}" for test in tests)])


class HasRowKey(Func):
    """A database expression that tests whether a run is linked to a model instance with `about=`."""

    arity = 2  # the run's headers, and the instance's key
    output_field = BooleanField()

    def as_sql(self, compiler: Any, connection: Any, *args: Any, **kwargs: Any) -> Any:
        (headers, _), (key, params) = map(compiler.compile, self.get_source_expressions())
        return f"({_build_condition(headers, key)})", (*params,) * 3


class _IsAboutAny(Func):
    """A database expression that tests whether a run is linked to any of several instances with `about=`."""

    arity = 2  # the run's id, and an array of the instances' keys
    output_field = BooleanField()
    arg_joiner = " = ANY(ARRAY(SELECT found.id FROM unnest("
    # Do one index lookup per key, because a single condition would compare every run with every key.
    template = (
        "%(expressions)s::text[]) AS wanted (key), LATERAL (SELECT w.id FROM durable_workflow_status AS w "
        f"WHERE {_build_condition('w.headers', 'wanted.key')} OFFSET 0) AS found))"
    )


def is_about(keys: Iterable[str], *, parents: bool = True) -> Q:
    """Return a Q object for the runs linked to any of these instances, given as keys like "shop.order:42"."""
    # A run may name the same instance by the label of a parent, child or renamed model.
    keys = expand_row_keys(keys, parents=parents)
    return Q(_IsAboutAny("pk", Value(text_array(key for key in keys if is_storable(key)))))
