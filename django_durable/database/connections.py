"""Opens and closes database connections. Only modules in `django_durable.database` may close one."""

import math
import socket
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from typing import Any

from django.core.exceptions import ImproperlyConfigured, SynchronousOnlyOperation
from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper
lazy import psycopg
lazy from psycopg import OperationalError, pq

from django_durable.core import compat
from django_durable.database.losses import forget_losses
from django_durable.exceptions import DurableError

KNOWN_ERRORS = (Error, DurableError, ImproperlyConfigured, SynchronousOnlyOperation)
INTERRUPTS = "interrupts_code"  # in the `vars()` of an exception that a signal handler raises


@contextmanager
def connecting(connection: Any) -> Iterator[None]:
    """Raise the driver's OperationalError if a backend can't connect for its own reason, such as a token.

    That counts as an outage, instead of as an error of the code that needed the connection.
    """
    previous = connection.connection
    try:
        yield
    except Exception as error:
        has_connected = connection.connection is not previous  # So it comes from a signal receiver.
        if has_connected or connection.vendor != "postgresql" or INTERRUPTS in vars(error):
            raise
        if isinstance(error, (*KNOWN_ERRORS, connection.Database.Error)):
            raise
        raise connection.Database.OperationalError(f"connection failed: {error!r}") from error


@contextmanager
def _creating_pool(connection: Any) -> Iterator[None]:
    """Like `connecting()`, but raise Django's error, because it doesn't convert the driver's there."""
    with connection.wrap_database_errors, connecting(connection):
        yield


def watch_connects(connection: Any) -> None:
    """Apply `connecting()` whenever this connection object connects, or creates its pool."""
    for name, watching in (("connect", connecting), ("get_connection_params", _creating_pool)):
        if name not in vars(connection):
            setattr(connection, name, watching(connection)(getattr(connection, name)))


def get_driver_connection(using: str) -> Any:
    """Return this thread's psycopg connection, after opening it if necessary."""
    connection = connections[using]
    connection.ensure_connection()
    return connection.connection


@contextmanager
def extra_connection(using: str) -> Iterator[BaseDatabaseWrapper]:
    """Open a connection in addition to this thread's own, for the duration of the block."""
    with closing(compat.create_connection(using)) as connection:
        watch_connects(connection)
        connection.ensure_connection()
        yield connection


def try_connecting(using: str, timeout: float | None = None) -> None:
    """Connect and disconnect, bypassing any pool. A failure raises psycopg's error."""
    connection = connections[using]
    with connecting(connection):
        params = compat.get_connection_params(connection)
        if timeout is not None:
            params["connect_timeout"] = math.ceil(timeout)
        # A custom backend or connection class may fetch a token for each connection.
        pool = compat.get_pool(connection)
        if pool is not None:
            raw = pool.connection_class.connect(**params)
        else:
            # Bypass the wrapper that `reuse.py` sets on the instance, which waits for a free connection.
            raw = type(connection).get_new_connection(connection, params)
    raw.close()


def replace_connection_object(using: str) -> None:
    """Give an async task a connection object of its own, instead of the one that it has inherited."""
    connections[using] = compat.create_connection(using)


def close_connection(using: str) -> None:
    """Close a connection on purpose, so that the next reconnect isn't mistaken for an outage."""
    connections[using].close()
    forget_losses(using)


def close_unless_in_transaction() -> None:
    """Close this thread's connections, except those that are inside an atomic block."""
    for connection in connections.all(initialized_only=True):
        if not connection.in_atomic_block:
            close_connection(connection.alias)


def close_before_fork() -> None:
    """Close this thread's connections and their pools, whose sockets the forked processes would share."""
    for connection in connections.all(initialized_only=True):
        connection.close()
        if hasattr(connection, "close_pool"):
            connection.close_pool()


def discard_connection(using: str) -> None:
    """Close a connection that may be broken, in such a way that a pool can't reuse it."""
    discard(connections[using])


def discard_if_lost(using: str) -> bool:
    """Close this thread's connection if it has died outside a transaction. Return whether it had."""
    connection = connections[using]
    is_lost = connection.autocommit and bool(getattr(connection.connection, "closed", False))
    if is_lost:
        discard(connection)
    return is_lost


def discard(connection: BaseDatabaseWrapper) -> None:
    with suppress(Error, AttributeError):
        connection.connection.close()
    with suppress(Error):
        connection.close()


def cut(raw: Any) -> None:
    """Shut down the socket of a psycopg connection, which another thread may be waiting on."""
    with suppress(OSError, psycopg.Error), socket.socket(fileno=socket.dup(raw.fileno())) as duplicate:
        duplicate.shutdown(socket.SHUT_RDWR)


def cancel_queries() -> None:
    """Cancel the queries that a signal handler has interrupted, so that their connections stay usable."""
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
        result = pgconn.get_result()
        while result is not None and result.status not in copying:
            result = pgconn.get_result()
