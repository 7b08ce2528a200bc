"""Sends the statements of sql/ and returns their rows.

Statements in UNSORTED must read in index order, so they run with sorts disabled. Before the first ANALYZE, or
while an old snapshot holds back vacuum, statistics may show a queue or table as empty. The planner then
estimates that a full scan and a sort cost as little as reading a few rows from the index, and could choose
either.

Batches of rows are sent as array literals. Given a list, the driver would inspect the type of each element,
which would take most of a batch's time.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from datetime import datetime
from functools import lru_cache, partial
from typing import Any, NamedTuple
from uuid import UUID

from django.db import Error, connections, models, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.transaction import TransactionManagementError
from django.utils import timezone

from django_durable import sql
from django_durable.database.errors import mark_own_errors
from django_durable.database.prepared import StatementTexts, plans, says_lost, unplanned

Statement = tuple[str, Mapping[str, Any]]  # a statement, by its name, and its parameters
Rows = list[tuple[Any, ...]]


class ClockTimestamp(models.Func):
    """The database's current time. Unlike `Now`, it advances during a statement."""

    template = "clock_timestamp()"
    output_field = models.DateTimeField()


class Seconds(models.Func):
    """Converts an interval to seconds, because the length of a day varies with daylight saving time."""

    template = "make_interval(secs => extract(epoch FROM %(expressions)s)::float8)"
    arity = 1
    output_field = models.DurationField()


def aware(instant: datetime) -> datetime:
    """Attach the project's time zone to a naive datetime."""
    if timezone.is_aware(instant):
        return instant
    return timezone.make_aware(instant, timezone.get_default_timezone())


def is_storable(text: str) -> bool:
    """Return whether a text column can hold this string. If not, no row can have it as its id."""
    try:
        return b"\0" not in text.encode("utf-8")
    except UnicodeEncodeError:  # a lone surrogate
        return False


def fetch(name: str, params: Mapping[str, Any], using: str) -> Rows:
    """Run the statement `name` and return its rows."""
    return fetch_all([(name, params)], using)[0]


def fetch_all(queries: Sequence[Statement], using: str) -> list[Rows]:
    """Run statements in order, each with its own snapshot, in one round trip if possible."""
    connection = connections[using]
    with connection.cursor() as cursor, mark_own_errors():
        if not _takes_several_statements(connection):
            return [rows for rows, _ in _send_one_by_one(queries, cursor, connection)]
        answers = _send(queries, cursor, connection)
        with connection.wrap_database_errors:
            return list(_rows(cursor.cursor, answers))


def change(name: str, params: Mapping[str, Any], using: str) -> int:
    """Run the statement `name` and return how many rows it changed."""
    connection = connections[using]
    with connection.cursor() as cursor, mark_own_errors():
        if not _takes_several_statements(connection):
            ((_, count),) = _send_one_by_one([(name, params)], cursor, connection)
            return count
        (answer,) = _send([(name, params)], cursor, connection)
        for _ in range(answer):
            cursor.nextset()
        return int(cursor.rowcount)


@contextmanager
def setting_once(using: str) -> Iterator[None]:
    """Send the planner settings only once in the block. Its transaction must not run project queries."""
    known = plans(connections[using])
    known.keeps_settings = True
    try:
        yield
    finally:
        known.keeps_settings = known.has_settings = False


def _send(queries: Sequence[Statement], cursor: Any, connection: BaseDatabaseWrapper) -> tuple[int, ...]:
    """Send statements as one query, prepared if possible. Return the indexes of their result sets."""
    known = plans(connection)
    names = tuple(name for name, _ in queries)
    params = parameters([params for _, params in queries])
    is_open = not connection.get_autocommit()
    joined = partial(compose, names, sets=not known.has_settings, keeps=known.keeps_settings, is_open=is_open)
    known.has_settings = known.keeps_settings
    uses_plans = True
    try:
        with connection.wrap_database_errors:
            texts = known.texts(names)
        uses_plans = texts.uses_plans
        sending = joined(texts)
        cursor.execute(sending.text, params)
    except Error as error:
        if not (uses_plans and says_lost(error)) or not known.forget_all(error):
            raise
        sending = joined(unplanned(names))
        cursor.execute(sending.text, params)
    return sending.answers


def _send_one_by_one(
    queries: Sequence[Statement], cursor: Any, connection: BaseDatabaseWrapper
) -> list[tuple[Rows, int]]:
    """Return each statement's rows and row count. The planner settings require a transaction."""
    is_within = connection.in_atomic_block
    with _synchronized(connection), nullcontext() if is_within else transaction.atomic(connection.alias):
        cursor.execute(sql.load("set_plans_and_timeouts"))
        answers = [_send_alone(name, params, cursor, connection) for name, params in queries]
        if is_within:
            cursor.execute(sql.load("set_plans_as_before"))
    return answers


def _send_alone(
    name: str, params: Mapping[str, Any], cursor: Any, connection: BaseDatabaseWrapper
) -> tuple[Rows, int]:
    if name in UNSORTED:
        cursor.execute(sql.load("set_sorts_forbidden"))
    with _synchronized(connection):
        cursor.execute(sql.load(name), params)
    answer = (cursor.fetchall() if cursor.description else [], int(cursor.rowcount))
    if name in UNSORTED:
        cursor.execute(sql.load("set_sorts_allowed"))
    return answer


@contextmanager
def _synchronized(connection: BaseDatabaseWrapper) -> Iterator[None]:
    """In psycopg's pipeline mode, wait for all results before and after the block.

    Entering and leaving a nested pipeline has that effect.
    """
    pipeline = connection.connection.pipeline() if _is_in_pipeline(connection) else nullcontext()
    with connection.wrap_database_errors, pipeline:
        yield


def _rows(cursor: Any, answers: Sequence[int]) -> Iterator[Rows]:
    """Yield the chosen result sets. They have all arrived, so the driver's cursor can be read directly."""
    for index in range(answers[-1] + 1):
        if index:
            cursor.nextset()
        if index in answers:
            yield cursor.fetchall() if cursor.pgresult.nfields else []


def sends_together(using: str) -> bool:
    """Return whether statements are sent as one query, which is one transaction in autocommit mode."""
    return _takes_several_statements(connections[using])


def _takes_several_statements(connection: BaseDatabaseWrapper) -> bool:
    """Return whether a query may have several statements.

    Server-side binding and pipeline mode both forbid that.
    """
    if _is_in_pipeline(connection):
        return False
    options = connection.settings_dict.get("OPTIONS", {})
    if "cursor_factory" in options:
        return hasattr(options["cursor_factory"], "mogrify")  # Only cursors that bind on the client have it.
    return options.get("server_side_binding") is not True


def _is_in_pipeline(connection: BaseDatabaseWrapper) -> bool:
    raw = connection.connection
    return raw is not None and bool(raw.pgconn.pipeline_status)


def refuse_undone(what: str, using: str) -> None:
    """Raise if a receiver of `transition` broke the transaction, as COMMIT would silently roll back."""
    connection = connections[using]
    is_broken = connection.connection.info.transaction_status.name == "INERROR"
    if connection.needs_rollback or is_broken:
        raise TransactionManagementError(
            "A receiver of the signal 'transition' swallowed an error of the database, which undoes the "
            f"{what}. Let it run its statements in an atomic() of its own, or let the error pass."
        )


UNSORTED = frozenset(
    {
        "update_claimed_from_front",
        "update_claimed_after_cursor",
        "select_waiting_runs",
        "select_waiting_except_full",
        "select_waiting_groups",
        "select_waiting_after_cursor",
        "select_waiting_of_groups_after_cursor",
        "select_new_arrivals",
        "select_waiting_groups_and_priorities",
        "select_waiting_priorities",
        "update_outcomes_without_waiting",
        "select_next_due_times",
    }
)
_PARAMETER = re.compile(r"%\((?=\w+\)s)")


class Batch(NamedTuple):
    """A query of several statements, and the indexes of the result sets that the caller wants."""

    text: str
    answers: tuple[int, ...]


@lru_cache(maxsize=512)
def compose(
    names: tuple[str, ...], texts: StatementTexts, *, sets: bool, keeps: bool, is_open: bool
) -> Batch:
    """Join statements into one query, with placeholders renamed to match `parameters`.

    If `sets` is true, the query begins by applying the planner settings. In an open transaction, it restores
    the previous settings at the end, unless `keeps` is true.
    """
    if not texts.settings:
        return Batch(texts.statements[0], (0,))
    plan_in_general, plan_as_before, forbid_sorts, allow_sorts = texts.settings
    parts = [plan_in_general] * sets
    answers = []
    is_forbidden = False
    for index, (name, text) in enumerate(zip(names, texts.statements, strict=True)):
        if is_forbidden != (name in UNSORTED):
            parts.append(allow_sorts if is_forbidden else forbid_sorts)
            is_forbidden = not is_forbidden
        answers.append(len(parts))
        parts.append(text if len(names) == 1 else _PARAMETER.sub(f"%({index}_", text))
    if is_open:
        parts += [allow_sorts] * is_forbidden + ([] if keeps else [plan_as_before])
    return Batch(";\n".join(parts), tuple(answers))


def parameters(given: Sequence[Mapping[str, Any]]) -> Mapping[str, Any]:
    """Merge the parameters of several statements, prefixing each name with its statement's index."""
    if len(given) == 1:
        return given[0]
    return {f"{index}_{name}": value for index, params in enumerate(given) for name, value in params.items()}


def text_array(values: Iterable[str | None]) -> str:
    """Return the values as a text[] literal."""
    quoted = [
        _NULL if value is None else '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'
        for value in values
    ]
    return "{" + ",".join(quoted) + "}"


def uuid_array(values: Iterable[UUID]) -> str:
    """Return the values as a uuid[] literal."""
    return "{" + ",".join([value.int.to_bytes(16).hex() for value in values]) + "}"


def plain_array(values: Iterable[object]) -> str:
    """Return an array literal of numbers, which need no quotes."""
    return "{" + ",".join([_NULL if value is None else str(value) for value in values]) + "}"


_NULL = "NULL"
ROWS_A_STATEMENT = 1000
# A character may take four bytes in the statement, and PostgreSQL closes the connection if a statement
# exceeds 1 GiB.
CHARACTERS_A_STATEMENT = 4 * 1024 * 1024


def batch_slices(sizes: Sequence[int]) -> Iterator[slice]:
    """Split rows into batches, in order, given the size of each row in characters.

    The last row of a batch may take it over the limit.
    """
    start = characters = 0
    for end, size in enumerate(sizes, 1):
        characters += size
        if end - start == ROWS_A_STATEMENT or characters >= CHARACTERS_A_STATEMENT or end == len(sizes):
            yield slice(start, end)
            start, characters = end, 0
