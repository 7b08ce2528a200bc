"""Resets a slot's database sessions between runs to the state that the project configured.

The next run must not inherit an open or broken transaction, a role or a search path.
"""

from __future__ import annotations

import logging
import re
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Any
from weakref import WeakSet

from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from psycopg import IsolationLevel
from psycopg.pq import TransactionStatus

from django_durable import compat
from django_durable.database.retry import is_connection_wanted, watch_connection
from django_durable.database.sessions import changes_session
from django_durable.database.tenants import has_tenants

# Matches the package's own queries, whose settings end with their transaction.
OWN_QUERY = re.compile(r"EXECUTE durable_|'durable\.(?:before|sorting)'")
TENANT_SWITCH = re.compile(r"SET search_path = [^;]+")
IDLE = 30.0
IDLE_CHECK_INTERVAL = 5.0  # seconds between an idle slot's checks for others that need its connection
BRIEF = 1.0  # seconds that a connection with CONN_MAX_AGE = 0 is kept for the slot's next run

logger = logging.getLogger("django_durable.worker")
_mine = threading.local()


def adopt_thread() -> None:
    """Watch what this thread's runs do to the connections they open."""
    _mine.opened = {}
    _mine.used = set()
    _mine.changed = set()
    _mine.brief = set()
    _mine.cursors = WeakSet()  # cursors that have sent a statement to PostgreSQL
    connection_created.connect(_watch_new, dispatch_uid="django_durable.worker.pool.connections")


def refresh() -> None:
    """Close broken or expired connections. Called before each run."""
    for connection in list(_mine.opened.values()):
        connection.close_if_unusable_or_obsolete()


def close_idle() -> None:
    """Close the connections that an idle slot must not keep."""
    refresh()
    wanted = _mine.opened if is_connection_wanted() else _mine.brief
    for alias in list(wanted):
        connections[alias].close()
    _mine.brief.clear()


def lend() -> None:
    """Close the connections that a waiting run can spare, if they belong to a pool or others want one."""
    for connection in list(getattr(_mine, "opened", {}).values()):
        is_scarce = is_connection_wanted() or getattr(connection, "pool", None)
        if is_scarce and _is_spare(connection):
            connection.close()
            watch_connection(connection.alias)  # The reconnect that follows must not look like an outage.


def _is_spare(connection: BaseDatabaseWrapper) -> bool:
    """Return whether the run has no transaction, open cursor or session change on this connection."""
    raw = connection.connection
    if raw is None or connection.vendor != "postgresql" or is_left_changed(connection):
        return False
    return connection.autocommit and all(each.closed or each.connection is not raw for each in _mine.cursors)


def idle_timeout() -> float:
    """Return how many seconds a slot waits for its next run before it calls `close_idle`."""
    if _mine.brief:
        return BRIEF
    return IDLE_CHECK_INTERVAL if any(each.connection for each in _mine.opened.values()) else IDLE


def leave_clean() -> None:
    """Undo a run's changes to this thread's sessions. Called after each run."""
    if not _mine.opened:
        return
    try:
        _undo_changes()
    except Exception:
        logger.exception("Could not reset the connections of a thread; closing them")
        connections.close_all()


def _undo_changes() -> None:
    for connection in list(_mine.opened.values()):
        compat.clear_query_log(connection)
        if is_left_changed(connection):
            abandon(connection)
        elif is_connection_wanted():
            connection.close()
        elif connection.alias in _mine.used:
            connection.close_if_unusable_or_obsolete()
    _mine.used.clear()
    _mine.cursors.clear()


def is_left_changed(connection: BaseDatabaseWrapper) -> bool:
    """Return whether a run changed the session or left a transaction open, without sending a query."""
    if connection.in_atomic_block or connection.alias in _mine.changed:
        return True
    raw = connection.connection
    if raw is None or connection.vendor != "postgresql" or raw.closed:
        return False
    if raw.info.transaction_status != TransactionStatus.IDLE:
        return True
    level = connection.settings_dict["OPTIONS"].get("isolation_level")
    return bool(raw.isolation_level != (None if level is None else IsolationLevel(level)))


def abandon(connection: BaseDatabaseWrapper) -> None:
    """Discard a connection. The server rolls back any open transaction, and the next use reconnects."""
    with suppress(Error, AttributeError):
        connection.connection.close()  # Close the driver's connection first, so that a pool can't reuse it.
    with suppress(Error):
        compat.forget_connection(connection)
    _mine.opened.pop(connection.alias, None)
    _mine.changed.discard(connection.alias)
    _mine.brief.discard(connection.alias)


def _watch_new(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    if not hasattr(_mine, "changed") or connections[connection.alias] is not connection:
        return  # The connection belongs to another thread, or a run created it separately.
    _mine.opened[connection.alias] = connection
    _mine.used.add(connection.alias)
    compat.add_execute_wrapper(connection, _watch_query)
    if connection.settings_dict["CONN_MAX_AGE"] == 0 and not getattr(connection, "pool", None):
        # Starting a server process for each run would cost more than the run itself.
        compat.ignore_max_age(connection)
        _mine.brief.add(connection.alias)


def _watch_query(execute: Callable[..., Any], sql: Any, params: Any, many: bool, context: Any) -> Any:
    """Record each statement's cursor, and whether the statement changes the session."""
    connection, text = context["connection"], _as_string(sql)
    _mine.used.add(connection.alias)
    # django-tenants sets the search path again before the next run's first statement.
    is_undone = OWN_QUERY.search(text) or (TENANT_SWITCH.fullmatch(text) and has_tenants(connection))
    if not is_undone and changes_session(text):
        _mine.changed.add(connection.alias)
    if connection.vendor == "postgresql":
        _mine.cursors.add(context["cursor"].cursor)
    return execute(sql, params, many, context)


def _as_string(sql: Any) -> str:
    if isinstance(sql, bytes):
        return sql.decode(errors="replace")
    return str(sql.as_string(None) if hasattr(sql, "as_string") else sql)
