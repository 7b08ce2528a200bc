"""Opens transactions, and retries database work after a conflict or an outage."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from random import random
from typing import TypeVar
from weakref import WeakKeyDictionary

from django.db import Error, connections, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from psycopg import IsolationLevel
from psycopg.pq import TransactionStatus

from django_durable.database import statements
from django_durable.database.errors import (
    ErrorKind,
    code_of,
    hang_up,
    is_connection_lost,
    kind_of,
    succeeds_later,
    took_too_long,
)

SHORTEST_PAUSE = 0.05
LONGEST_PAUSE = 5.0


_mine = threading.local()
_waiting: set[object] = set()  # threads and isolated steps that have no connection
_disrupted_at: dict[str, float] = {}  # by alias, on the monotonic clock
_noted: WeakKeyDictionary[BaseException, bool] = WeakKeyDictionary()


class read_committed:
    """Make the transactions that begin within the block READ COMMITTED, whatever the connection's default."""

    def __init__(self, using: str) -> None:
        self.connection = connections[using]

    def __enter__(self) -> None:
        self.before = None
        if not self.connection.in_atomic_block:
            self.connection.ensure_connection()
            self.before = self.connection.connection.isolation_level
            with self.connection.wrap_database_errors:  # The driver raises here if the connection is lost.
                self.connection.connection.isolation_level = IsolationLevel.READ_COMMITTED

    def __exit__(self, *_: object) -> None:
        raw = self.connection.connection
        if raw is not None and not raw.closed and not self.connection.in_atomic_block:
            raw.isolation_level = self.before


R = TypeVar("R")

MOST_CONFLICTS = 30
WARN_AFTER = 5  # conflicts until a warning is logged, after about 0.1 s
SHORTEST_CONFLICT_PAUSE = 0.002  # seconds
LONGEST_CONFLICT_PAUSE = 0.5

logger = logging.getLogger("django_durable.outages")


class Conflicts:
    """Limits the retries of one transaction, as a trigger or the called code may conflict every time."""

    def __init__(self) -> None:
        self.count = 0

    def pause(self, error: BaseException) -> float | None:
        """Return the seconds to wait before a retry, or None if the transaction should not be retried.

        Timeouts are always retried. Conflicts are retried a limited number of times, after a random back-off.
        """
        if took_too_long(error):  # The statement waited for a lock, which will be released eventually.
            extra = {"event": "time_limit", "sqlstate": code_of(error)}
            logger.warning("a statement took too long and is tried again: %s", error, extra=extra)
            return SHORTEST_CONFLICT_PAUSE
        if not is_conflict(error):
            return None
        self.count += 1
        if self.count == WARN_AFTER:
            self._warn(error)
        if self.count > MOST_CONFLICTS:
            logger.error("a transaction conflicted %d times and is given up: %s", self.count, error)
            return None
        longest: float = min(SHORTEST_CONFLICT_PAUSE * 2**self.count, LONGEST_CONFLICT_PAUSE)
        return longest * random()

    def _warn(self, error: BaseException) -> None:
        extra = {"event": "conflicts", "tries": self.count}
        logger.warning(
            "PostgreSQL asked %d times for a transaction to be tried again; it is, up to %d times: %s",
            self.count,
            MOST_CONFLICTS,
            error,
            extra=extra,
        )


def is_conflict(error: BaseException) -> bool:
    """Return whether PostgreSQL asks for the transaction to be tried again."""
    return kind_of(error) is ErrorKind.CONFLICT


def is_locked(error: BaseException) -> bool:
    """Return whether a time limit ended the wait for a lock that another transaction holds."""
    return kind_of(error) is ErrorKind.TIME_LIMIT


def through_conflicts(transact: Callable[[], R], using: str, *, waits_for_locks: bool = False) -> R:
    """Call `transact`, and retry it a limited number of times after conflicts.

    Inside the caller's transaction there is no retry, as the whole transaction would have to be repeated.
    With `waits_for_locks`, timeouts are retried too; otherwise they are raised.
    """
    conflicts = Conflicts()
    while True:
        try:
            return transact()
        except Error as error:
            if connections[using].in_atomic_block or (took_too_long(error) and not waits_for_locks):
                raise
            pause = conflicts.pause(error)
            if pause is None:
                raise
        time.sleep(pause)


def in_transaction(write: Callable[[], R], using: str) -> R:
    """Call `write` in a transaction. Retry on conflicts, unless the caller has a transaction open."""

    def attempt() -> R:
        with read_committed(using), transaction.atomic(using=using):
            return write()

    return through_conflicts(attempt, using)


STATEMENT_TIMEOUT = 30_000  # milliseconds
# After this many milliseconds without a statement, the process is assumed to be frozen or dead.
FROZEN = 60_000


@contextmanager
def bounded(using: str) -> Iterator[None]:
    """Open a transaction with a statement timeout, and an idle timeout that frees its locks.

    Inside the caller's transaction, which may idle freely, only the statement timeout applies.
    """
    is_own = not connections[using].in_atomic_block
    with transaction.atomic(using=using):
        bounds = {"statement": str(STATEMENT_TIMEOUT), "idle": str(FROZEN) if is_own else None}
        statements.fetch("set_statement_timeout", bounds, using)
        yield


class _Opened:
    """Counts the connections that this thread has opened to one database, and how many were expected."""

    def __init__(self) -> None:
        self.count = 0
        self.needed = 1
        self.last: BaseDatabaseWrapper | None = None  # cached, as Django's lookup takes a global lock


def note_connection(using: str) -> None:
    """Mark the start of an execution. From now on, a reconnect means that the connection was lost."""
    opened = _opened(using)
    opened.needed = opened.count + (opened.last is None or opened.last.connection is None)


def is_outage(error: BaseException, using: str) -> bool:
    """Return whether the server is full or read-only, or this thread lost its connection to `using`.

    An error that user code created, or that was replayed, has no driver error as its cause and does not
    count. Django reconnects when an atomic block loses its connection, so a replaced connection counts as
    lost.
    """
    # Built-in exceptions don't support weak references.
    noted = _noted.get(error) if isinstance(error, Error) else None
    if noted is not None:
        return noted
    match kind_of(error):
        case ErrorKind.SERVER_FULL:
            return True
        case ErrorKind.READ_ONLY:
            return _refuses_writes(using)
        case ErrorKind.CONNECTION_LOST:
            return _lost_its_connection(error, using)
    return False


def _lost_its_connection(error: BaseException, using: str) -> bool:
    connection, opened = connections[using], _opened(using)
    is_replaced = opened.count > opened.needed and not connection.in_atomic_block
    opened.needed = max(opened.count, opened.needed)
    return not _is_of_another_server(error, connection) and (is_replaced or not _is_alive(connection))


def note_outage(error: BaseException, using: str) -> None:
    """Cache `is_outage` for this error, which may be passed to a thread that has another connection."""
    if succeeds_later(error):
        _noted[error] = is_outage(error, using)


def _is_of_another_server(error: BaseException, connection: BaseDatabaseWrapper) -> bool:
    """Return whether the error comes from an attempt to connect to another server or database."""
    pgconn = getattr(error.__cause__, "pgconn", None)
    if pgconn is None:
        return False
    ours = connection.get_connection_params()
    tried = {"host": pgconn.host, "port": pgconn.port, "dbname": pgconn.db}
    return any(
        # A parameter may be a comma-separated list, for several hosts.
        value and name in ours and value.decode() not in str(ours[name]).split(",")
        for name, value in tried.items()
    )


def _opened(using: str) -> _Opened:
    opened: _Opened | None = _mine.__dict__.get(using)
    if opened is None:
        opened = _mine.__dict__[using] = _Opened()
    return opened


def _count(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    opened = _opened(connection.alias)
    opened.count += 1
    opened.last = connection


connection_created.connect(_count, dispatch_uid="django_durable.database.retry")


def _is_alive(connection: BaseDatabaseWrapper) -> bool:
    raw = connection.connection
    if raw is None:
        return False
    # A failed transaction rejects queries, but its connection is alive.
    return raw.info.transaction_status == TransactionStatus.INERROR or connection.is_usable()


def _refuses_writes(using: str) -> bool:
    """Return whether the server is read-only, or was when this session began.

    Inside a transaction, always return False.
    """
    if connections[using].in_atomic_block:
        return False
    try:
        ((refuses,),) = statements.fetch("select_is_read_only", {}, using)
    except Error as error:
        return is_connection_lost(error)
    return bool(refuses)


def await_database(using: str) -> bool:
    """Reconnect until the database accepts writes. Return whether it had to wait."""
    pause = SHORTEST_PAUSE
    hang_up(using)
    was_away = not is_reachable(using)
    if was_away:
        with wanting_connection():
            time.sleep(pause)
            while not is_reachable(using):
                time.sleep(pause := min(pause * 2, LONGEST_PAUSE))
    note_connection(using)
    return was_away


def note_disruption(using: str) -> None:
    """Record the failure of a connection that runs no project code, and that no step can have broken."""
    _disrupted_at[using] = time.monotonic()


def was_disrupted_since(instant: float, using: str) -> bool:
    return using in _disrupted_at and _disrupted_at[using] >= instant


def is_connection_wanted() -> bool:
    """Return whether anything in this process is waiting for a connection.

    If so, threads should close their idle connections.
    """
    return bool(_waiting)


@contextmanager
def wanting_connection() -> Iterator[None]:
    """Ask the threads of this process to close their idle connections during the block."""
    _waiting.add(waiter := object())
    try:
        yield
    finally:
        _waiting.discard(waiter)


def is_reachable(using: str) -> bool:
    """Return whether this thread can get a connection that accepts writes."""
    try:
        ((refuses,),) = statements.fetch("select_is_read_only", {}, using)
    except Error as error:
        logger.warning("database %r is away: %s", using, error)
        # A connection that was terminated right after it was opened never works again.
        hang_up(using)
        return False
    if refuses:
        logger.warning("database %r takes no writes", using)
        hang_up(using)
    return not refuses


def through_outages(action: Callable[[], R], using: str) -> R:
    """Call `action`, which must be a whole transaction, and retry it after outages and conflicts.

    Raise the error if the conflicts exceed their limit.
    """
    conflicts = Conflicts()
    pause = 0.0
    while True:
        try:
            return action()
        except Error as error:
            if is_outage(error, using):
                await_database(using)
                # Back off, because the action may keep failing even though the database responds.
                time.sleep(pause)
                pause = min(max(pause * 2, SHORTEST_PAUSE), LONGEST_PAUSE)
            elif (rest := conflicts.pause(error)) is not None:
                time.sleep(rest)
            else:
                raise
