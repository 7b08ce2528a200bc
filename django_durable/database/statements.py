"""Sends the statements of sql/ and returns their rows.

Statements of UNSORTED read in the order of an index and of nothing else, whatever the statistics say. Under a
pinned horizon these say that a line has no rows, or a table none: then reading all of it and sorting costs as
much, on paper, as reading the first few in index order, and chance decides. With sorts forbidden there is
nothing left to decide.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import nullcontext
from functools import lru_cache
from typing import Any, NamedTuple

from django.db import Error, connections, models, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.transaction import TransactionManagementError

from django_durable import sql
from django_durable.database import routing
from django_durable.database.error_codes import marks_own_errors
from django_durable.database.prepared_statements import StatementTexts, plans, says_lost, unplanned

Statement = tuple[str, Mapping[str, Any]]  # a statement, by its name, and its parameters


class ClockTimestamp(models.Func):
    """The database's clock at this moment; unlike `Now` it moves within a transaction."""

    template = "clock_timestamp()"
    output_field = models.DateTimeField()


class Seconds(models.Func):
    """A length as so many seconds: days of it would follow the clocks of the session's time zone."""

    template = "make_interval(secs => extract(epoch FROM %(expressions)s)::float8)"
    arity = 1
    output_field = models.DurationField()


def alias() -> str:
    """The database of the executing run, or the one that the caller chose, or else the main one."""
    return routing.current()


def is_storable(text: str) -> bool:
    """Whether a text column can hold it at all: no row can have an id that is not."""
    try:
        return b"\0" not in text.encode("utf-8")
    except UnicodeEncodeError:  # half a character
        return False


def fetch(name: str, params: Mapping[str, Any], using: str) -> list[tuple[Any, ...]]:
    """Run the statement `name` and return its rows."""
    return fetch_all([(name, params)], using)[0]


def fetch_all(asked: Sequence[Statement], using: str) -> list[list[tuple[Any, ...]]]:
    """Run statements one after the other, each with its own snapshot, in one round trip where that can be."""
    connection = connections[using]
    with connection.cursor() as cursor, marks_own_errors():
        if _binds_on_the_server(connection):
            return [rows for rows, _ in _send_one_by_one(asked, cursor, connection)]
        answers = _send(asked, cursor, connection)
        with connection.wrap_database_errors:
            return list(_rows(cursor.cursor, answers))


def change(name: str, params: Mapping[str, Any], using: str) -> int:
    """Run the statement `name` and return how many rows it changed."""
    connection = connections[using]
    with connection.cursor() as cursor, marks_own_errors():
        if _binds_on_the_server(connection):
            ((_, count),) = _send_one_by_one([(name, params)], cursor, connection)
            return count
        (answer,) = _send([(name, params)], cursor, connection)
        for _ in range(answer):
            cursor.nextset()
        return int(cursor.rowcount)


def _send(asked: Sequence[Statement], cursor: Any, connection: BaseDatabaseWrapper) -> tuple[int, ...]:
    """Send them in one text, planned once for a while where that can be; tells which answers are theirs."""
    known = plans(connection)
    names = tuple(name for name, _ in asked)
    params = parameters(params for _, params in asked)
    is_transaction = connection.get_autocommit()
    uses_plans = True
    try:
        with connection.wrap_database_errors:
            texts = known.texts(names)
        uses_plans = texts.uses_plans
        sending = compose(names, texts, is_transaction=is_transaction)
        cursor.execute(sending.text, params)
    except Error as error:
        if not (uses_plans and says_lost(error)) or not known.begin_anew(error):
            raise
        sending = compose(names, unplanned(names), is_transaction=is_transaction)
        cursor.execute(sending.text, params)
    return sending.answers


def _send_one_by_one(
    asked: Sequence[Statement], cursor: Any, connection: BaseDatabaseWrapper
) -> list[tuple[list[tuple[Any, ...]], int]]:
    """The rows of each and how many it changed. What is set for them needs a transaction around them."""
    is_within = connection.in_atomic_block
    with nullcontext() if is_within else transaction.atomic(using=connection.alias):
        cursor.execute(sql.load("set_plans_general"))
        answers = [_send_alone(name, params, cursor) for name, params in asked]
        if is_within:
            cursor.execute(sql.load("set_plans_as_before"))
    return answers


def _send_alone(name: str, params: Mapping[str, Any], cursor: Any) -> tuple[list[tuple[Any, ...]], int]:
    if name in UNSORTED:
        cursor.execute(sql.load("set_sorts_forbidden"))
    cursor.execute(sql.load(name), params)
    answer = (cursor.fetchall() if cursor.description else [], int(cursor.rowcount))
    if name in UNSORTED:
        cursor.execute(sql.load("set_sorts_allowed"))
    return answer


def _rows(cursor: Any, answers: Sequence[int]) -> Iterator[list[tuple[Any, ...]]]:
    """All answers are here: so they are read from the driver's own cursor, which Django need not watch."""
    for place in range(answers[-1] + 1):
        if place:
            cursor.nextset()
        if place in answers:
            yield cursor.fetchall() if cursor.pgresult.nfields else []


def sends_together(using: str) -> bool:
    """Whether several statements are sent in one text; alone it is a transaction."""
    return not _binds_on_the_server(connections[using])


def _binds_on_the_server(connection: BaseDatabaseWrapper) -> bool:
    """Then the protocol takes one statement at a time."""
    return connection.settings_dict.get("OPTIONS", {}).get("server_side_binding") is True


def refuse_undone(what: str, using: str) -> None:
    """Raise if a receiver of `transition` left what can only be rolled back; COMMIT would not say so."""
    connection = connections[using]
    is_broken = connection.connection.info.transaction_status.name == "INERROR"
    if connection.needs_rollback or is_broken:
        raise TransactionManagementError(
            "A receiver of the signal 'transition' swallowed an error of the database, which undoes the "
            f"{what}. Let it run its statements in an atomic() of its own, or let the error pass."
        )


UNSORTED = frozenset(
    {
        "update_claimed_after_cursor",
        "select_waiting_after_cursor",
        "select_waiting_of_groups_after_cursor",
        "select_new_arrivals",
        "select_waiting_groups_and_priorities",
        "select_waiting_priorities",
    }
)
_PARAMETER = re.compile(r"%\((?=\w+\)s)")


class Batch(NamedTuple):
    """A text, and which of its answers are those of the statements that were asked."""

    text: str
    answers: tuple[int, ...]


@lru_cache(maxsize=512)
def compose(names: tuple[str, ...], texts: StatementTexts, *, is_transaction: bool) -> Batch:
    """The statements in a row, the parameters of each under the names that `parameters` gives them.

    What is set for them is put back, unless the text `is_transaction`, all of one: then that ends with it.
    """
    plan_in_general, plan_as_before, forbid_sorts, allow_sorts = texts.settings
    parts = [plan_in_general]
    answers = []
    is_forbidden = False
    for place, (name, text) in enumerate(zip(names, texts.statements, strict=True)):
        if is_forbidden != (name in UNSORTED):
            parts.append(allow_sorts if is_forbidden else forbid_sorts)
            is_forbidden = not is_forbidden
        answers.append(len(parts))
        parts.append(_PARAMETER.sub(f"%({place}_", text))
    if not is_transaction:
        parts += [*[allow_sorts] * is_forbidden, plan_as_before]
    return Batch(";\n".join(parts), tuple(answers))


def parameters(given: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Those of several statements, each under a name of its own."""
    return {f"{place}_{name}": value for place, params in enumerate(given) for name, value in params.items()}
