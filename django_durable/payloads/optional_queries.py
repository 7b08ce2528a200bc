"""Decides when an instance's row is fetched for code that could also do without it.

Reading a primary key loads the row, because a write by that key may follow, and the instance must have the
values from before that write. But the key is known anyway, so it stays readable where no query is possible.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from typing import Any

from django.db import connections, transaction

from django_durable import compat
from django_durable.exceptions import PayloadUnreadable, ReferenceLost, TenantNotFound

_is_peeking: ContextVar[bool] = ContextVar("durable_is_peeking_at_keys", default=False)


@contextmanager
def peeking_at_keys() -> Iterator[None]:
    """Within the block, reading a primary key doesn't load the row."""
    token = _is_peeking.set(True)
    try:
        yield
    finally:
        _is_peeking.reset(token)


def peek_key(instance: Any) -> Any:
    """Return the primary key of a model instance, lazy or not, without loading its row."""
    with peeking_at_keys():
        return instance.pk


def keys_load_rows() -> bool:
    """Return whether reading a primary key should load the row here."""
    return not _is_peeking.get() and compat.get_running_loop() is None


def query_if_possible(query: Callable[[], object], using: str, *, savepoint: bool = False) -> None:
    """Call a function that fetches rows, unless the connection can't take a query now.

    A missing row, table or tenant is no error here. Code that reads a field still gets that error. The
    exception is a missing table in a transaction, which can't continue after that without a `savepoint`.
    """
    connection = connections[using]
    if not _accepts_queries(connection):
        return
    # With django-tenants, it is normal for a table to be missing until the code activates its tenant.
    needs_savepoint = connection.in_atomic_block and (savepoint or hasattr(connection, "set_tenant"))
    try:
        # An execute wrapper may read the key again, for each of these statements.
        with peeking_at_keys(), transaction.atomic(using) if needs_savepoint else nullcontext():
            query()
    except (ReferenceLost, PayloadUnreadable, TenantNotFound):
        if not _accepts_queries(connection):
            raise


def _accepts_queries(connection: Any) -> bool:
    """Return False if the connection is lost, is in a failed transaction, or is busy, as during a COPY."""
    if compat.needs_rollback(connection):
        return False
    if connection.vendor != "postgresql" or connection.connection is None:
        return True
    if compat.is_busy(connection.connection):  # executemany() holds the lock while it reads its parameters.
        return False
    return connection.connection.info.transaction_status.name in ("IDLE", "INTRANS")
