"""Opens transactions with the isolation and time limits they need, and repeats them after a deadlock."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from random import random
from typing import TypeVar

from django.db import Error, connections, transaction
from psycopg import IsolationLevel

from django_durable.database import statements
from django_durable.database.error_codes import ErrorKind, code_of, kind_of, took_too_long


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
SHORTEST_PAUSE = 0.002  # seconds
LONGEST_PAUSE = 0.5

logger = logging.getLogger("django_durable.outages")


class Conflicts:
    """Limits the retries of one transaction, as a trigger or the called code may conflict every time."""

    def __init__(self) -> None:
        self.count = 0

    def pause(self, error: BaseException) -> float | None:
        """Return a random back-off in seconds; None if the error is no conflict or the retries are spent."""
        if took_too_long(error):  # it waited for a lock, which will be released eventually
            extra = {"event": "time_limit", "sqlstate": code_of(error)}
            logger.warning("a statement took too long and is tried again: %s", error, extra=extra)
            return SHORTEST_PAUSE
        if not is_conflict(error):
            return None
        self.count += 1
        if self.count == WARN_AFTER:
            self._warn(error)
        if self.count > MOST_CONFLICTS:
            logger.error("a transaction conflicted %d times and is given up: %s", self.count, error)
            return None
        longest: float = min(SHORTEST_PAUSE * 2**self.count, LONGEST_PAUSE)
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
    """Whether PostgreSQL asks for the transaction to be tried again."""
    return kind_of(error) is ErrorKind.CONFLICT


def is_locked(error: BaseException) -> bool:
    """Whether a time limit ended the wait for a lock that another transaction holds."""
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
    """Call `write` in a transaction. Retries on conflicts, unless it is inside the caller's transaction."""

    def attempt() -> R:
        with read_committed(using), transaction.atomic(using=using):
            return write()

    return through_conflicts(attempt, using)


STATEMENT_TIMEOUT = 30_000  # milliseconds
FROZEN = 60_000  # milliseconds without a statement, after which the process is taken to be stopped or gone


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
