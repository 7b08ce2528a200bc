"""Closes the connections of the project's threads once those have ended.

Django closes only those of requests. A pool never gets the others back, not even after a garbage collection.
"""

import os
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NamedTuple
from weakref import WeakSet

from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper

from django_durable.core import compat
from django_durable.database.reuse import reuses_connections


class _Use(NamedTuple):
    thread: threading.Thread
    server_cursors: WeakSet[Any]  # Another thread may go on reading from a `QuerySet.iterator()`.


_uses: dict[BaseDatabaseWrapper, _Use] = {}

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_uses.clear)  # The parent's threads only seem to have ended.


def close_after_thread(connection: BaseDatabaseWrapper, **_: object) -> None:
    """Receive `connection_created`, and remember the thread, unless it closes its connections itself."""
    is_of_thread = connection in connections.all(initialized_only=True)
    if is_of_thread and connection.vendor == "postgresql" and not reuses_connections():
        _uses[connection] = _Use(threading.current_thread(), WeakSet())
        close_orphaned_connections()  # This keeps a job's short-lived threads from piling them up.
        compat.add_execute_wrapper(connection, _note_cursor)


def _note_cursor(execute: Callable[..., Any], sql: Any, params: Any, many: bool, context: Any) -> Any:
    cursor = context["cursor"].cursor
    if hasattr(cursor, "name") and (use := _uses.get(context["connection"])):
        use.server_cursors.add(cursor)
    return execute(sql, params, many, context)


def close_orphaned_connections() -> None:
    """Close the connections of threads that have ended, unless another thread may still use them."""
    uses, alive = _uses.copy(), set(threading.enumerate())
    for connection, use in uses.items():
        if use.thread in alive or connection.allow_thread_sharing:
            continue
        is_unused = all(cursor.closed for cursor in use.server_cursors)
        if is_unused and _uses.pop(connection, None) is not None and connection.connection is not None:
            # The thread may have left a setting or a lock in its session, so make a pool replace it.
            connection.connection._expire_at = 0.0
            connection.inc_thread_sharing()
            with suppress(Error):
                connection.close()
