"""Sets up database sessions, and recognizes SQL that changes one.

Only the text of a statement is read, so changes made by a stored function or procedure are not detected.
"""

from __future__ import annotations

import re
from contextlib import suppress
from typing import Any

from django.db import DataError, connections
from django.db.backends.signals import connection_created

from django_durable import sql
from django_durable.database import routing

# Literals and comments are not parsed, so a statement may start after any semicolon or comment.
_SESSION_CHANGE = re.compile(
    r"""
    (?: ^ | ; | \*/ | --(?:(?!--)[^\n\r])*+ ) \s*+ (?:
        set\b (?!\s*(?:local|constraints|transaction)\s)
        | (?:reset|listen|prepare|discard|load|do|temp|temporary)\b
        | declare\b .* \bhold\b
    )
    | \b(?:
        (?:create|replace|into|global|local) \s+ temp(?:orary)?\b
        | set_config\b | pg_(?:try_)?advisory_lock | pg_temp\b
    )
    """,
    re.IGNORECASE | re.VERBOSE | re.DOTALL,
)

INTERVAL_STYLE = "postgres"  # the only one that psycopg can parse


def changes_session(sql: str) -> bool:
    """Return whether a query may change the session. A false match only costs a reconnect."""
    return _SESSION_CHANGE.search(sql) is not None


def register() -> None:
    connection_created.connect(_set_interval_style, dispatch_uid="django_durable.intervals")


def abort_queries_on_disconnect(connection: Any, **_: object) -> None:
    """A receiver of `connection_created` for processes that may be killed.

    By default, PostgreSQL finishes the statement of a dead client, and holds its locks until then.
    """
    if connection.vendor == "postgresql" and connection.get_autocommit():
        # Servers on some systems, such as Windows, reject the setting.
        with suppress(DataError), connection.cursor() as cursor:
            cursor.execute(sql.load("set_connection_check"), {"pid": connection.connection.info.backend_pid})


def close_idle_connections() -> None:
    """Close this thread's connections, which it no longer needs, unless they are in a transaction."""
    for connection in connections.all(initialized_only=True):
        if not connection.in_atomic_block:
            connection.close()


def cancel_queries() -> None:
    """Cancel the queries that a signal handler has interrupted, so that their connections stay usable."""
    from psycopg import OperationalError, pq  # This module is imported before the driver has been checked.

    copying = (pq.ExecStatus.COPY_IN, pq.ExecStatus.COPY_OUT)  # psycopg ends a COPY itself.
    for connection in connections.all(initialized_only=True):
        pgconn = getattr(connection.connection, "pgconn", None)
        if pgconn is None or pgconn.transaction_status != pq.TransactionStatus.ACTIVE:
            continue
        try:
            connection.connection.cancel()
        except OperationalError:
            connection.close()
            continue
        while (result := pgconn.get_result()) is not None and result.status not in copying:
            pass


def _set_interval_style(connection: Any, **_: object) -> None:
    """Set IntervalStyle if needed. The server reports it on connect, so the check needs no query."""
    if connection.vendor != "postgresql":
        return
    style = connection.connection.info.parameter_status("IntervalStyle")
    if style not in (INTERVAL_STYLE, None) and connection.alias in routing.aliases():
        with connection.cursor() as cursor:
            cursor.execute(sql.load("set_interval_style"))
        if not connection.get_autocommit():
            connection.commit()  # Otherwise a rollback would undo the setting.
