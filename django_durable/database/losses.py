"""Detects whether a thread has lost its database connection.

Testing the connection isn't enough, because Django reconnects by itself after an atomic block loses one. So
this module also counts how often each thread connects. If a thread has reconnected although the package
didn't close its connection, the old one was lost.
"""

import math
import threading
import time
from collections import defaultdict
from weakref import WeakSet

from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper

_disrupted_at: dict[str, float] = {}  # by alias
_stale: WeakSet[Error] = WeakSet()


class _ConnectionCount:
    """Counts how often this thread has connected to one database, in order to detect a lost connection."""

    def __init__(self) -> None:
        self.opened = 0
        self.expected = 1  # Any more than this means that Django has replaced a lost connection.
        self.last: BaseDatabaseWrapper | None = None  # cached, because Django's lookup is slow


class _ThreadCounts(threading.local):
    def __init__(self) -> None:
        self.by_alias: dict[str, _ConnectionCount] = defaultdict(_ConnectionCount)


_counts = _ThreadCounts()


def count_connection(connection: BaseDatabaseWrapper) -> None:
    counted = _counts.by_alias[connection.alias]
    counted.opened += 1
    counted.last = connection


def forget_losses(using: str) -> None:
    """Forget earlier reconnects, so that `has_lost_connection` reports only those that follow."""
    counted = _counts.by_alias[using]
    if counted.last is not None and counted.last.connection is None:  # Another object may have its place.
        in_use = connections.all(initialized_only=True)
        counted.last = next((each for each in in_use if each.alias == using), None)
    is_open = counted.last is not None and counted.last.connection is not None
    counted.expected = counted.opened if is_open else counted.opened + 1


def forget_all_losses() -> None:
    for alias in _counts.by_alias:
        forget_losses(alias)


def has_lost_connection(using: str) -> bool:
    """Return whether this thread's connection is dead, or was replaced since the last `forget_losses()`."""
    connection = connections[using]
    counted = _counts.by_alias[using]
    is_replaced = counted.opened > counted.expected and not connection.in_atomic_block
    return is_replaced or not _is_alive(connection)


def _is_alive(connection: BaseDatabaseWrapper) -> bool:
    raw = connection.connection
    # A failed transaction rejects queries, but its connection is alive.
    return raw is not None and (raw.info.transaction_status.name == "INERROR" or connection.is_usable())


def mark_stale(error: Error) -> None:
    _stale.add(error)


def is_stale(error: BaseException) -> bool:
    """Return whether the error came from a connection that had died while it was idle between runs."""
    return isinstance(error, Error) and error in _stale  # Other exceptions may not be hashable.


def record_disruption(using: str, moment: float | None = None) -> None:
    """Record when the worker itself lost a database connection, so that no step is blamed for it."""
    _disrupted_at[using] = time.monotonic() if moment is None else moment


def get_last_disruption(using: str) -> float:
    return _disrupted_at.get(using, -math.inf)


def is_disrupted_since(moment: float, using: str) -> bool:
    return get_last_disruption(using) >= moment
