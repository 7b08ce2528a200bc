"""Keeps a worker from stalling on rows that the application's transactions have locked.

The worker's SQL either skips a locked row, or times out quickly and is retried later. Meanwhile, the blocked
run *steps aside*: it closes its connections and lets another run use its worker slot. It can't do that while
it needs a connection, as in an atomic step.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from itertools import count
from typing import NamedTuple, Protocol, TypeVar

from django.db import Error, connections

from django_durable.core.retry import Backoff
from django_durable.database import statements
from django_durable.database.errors import ErrorKind, classify_error, is_own_timeout

R = TypeVar("R")

PATIENCE = 0.1  # seconds. Workers release locks sooner, so a longer lock must be the application's.
LONG_LOCK = 2.0  # seconds after which a lock is logged
MAX_BLOCKED = 1000  # How many runs of a worker may wait without a slot. Each may need a thread.
BACKOFF = Backoff(PATIENCE, 2.0, jitter=0.5)
TABLES = ("durable_workflow_status", "durable_schedule", "durable_limit", "durable_limit_hold")
WAITING = "%s is waiting for a row that is locked by an open transaction%s. It will continue when that ends."

logger = logging.getLogger("django_durable.worker")


class Pool(Protocol):
    """The interface of a thread pool that can start other work while one of its threads waits for a lock."""

    size: int
    aside: int

    def step_aside(self) -> AbstractContextManager[None]: ...


class Holder(NamedTuple):
    """An open transaction that has locked rows.

    `state` and `seconds` are None if PostgreSQL hides them because the session belongs to another role.
    """

    transaction: str
    pid: int
    application: str
    state: str | None
    seconds: float | None
    blocks_a_session: bool

    def __str__(self) -> str:
        details = "" if self.seconds is None else f", {self.state}, open for {self.seconds:.0f} s"
        return f"server process {self.pid}, application {self.application!r}{details}"


_local = threading.local()
_reports: dict[tuple[str, str], tuple[float, str | None]] = {}  # the time of the last check, and the holder


def join_pool(pool: Pool) -> None:
    """Register this thread as part of `pool`, so that it can give up its slot while it waits for a lock."""
    _local.pool = pool


def get_slot_pool() -> Pool | None:
    return getattr(_local, "pool", None)


def step_aside(*, keeps_process: bool = False) -> AbstractContextManager[None]:
    """Return a context manager that frees this thread's worker slot for another run during a long wait."""
    pool = get_slot_pool()
    # Limit the number of child processes that waiting runs keep alive.
    if pool is None or (keeps_process and pool.aside >= pool.size):
        return nullcontext()
    return pool.step_aside()


@contextmanager
def short_lock_waits(using: str | None) -> Iterator[None]:
    """Give the package's SQL a short lock timeout within the block, in transactions on this database.

    Passing None restores the usual timeout. The project's own queries are never affected.
    """
    token = statements.impatient_on.set(using)
    try:
        yield
    finally:
        statements.impatient_on.reset(token)


def wait_for_write(wait: Callable[[float], object], is_blocked: Callable[[], bool]) -> None:
    """Wait for a database write to finish, freeing this thread's worker slot if a lock blocks the write."""
    is_done = wait(PATIENCE)  # Like Event.wait(), this takes a timeout in seconds.
    while not is_done and not is_blocked():
        is_done = wait(PATIENCE)
    if is_done:
        return
    with step_aside():
        while not is_done:
            is_done = wait(LONG_LOCK)


def retry_while_locked(
    attempt: Callable[[], R], using: str, run_id: str | None, check: Callable[[], None] = lambda: None
) -> R:
    """Call `attempt()`, a whole transaction, until it doesn't time out on a lock. Return its result."""
    if connections[using].in_atomic_block:
        with short_lock_waits(None):
            return attempt()
    pool = get_slot_pool()
    began = time.monotonic()
    for failures in count(1):
        try:
            with short_lock_waits(None if pool is None else using):
                return attempt()
        except Error as error:
            if not is_own_timeout(error):
                raise
        if time.monotonic() - began > LONG_LOCK:
            report_lock("Run", run_id, using)
        # Each attempt takes a slot for PATIENCE. However many runs wait, leave half the time to others.
        share = 0.0 if pool is None else 2 * PATIENCE * pool.aside / pool.size
        with step_aside():
            time.sleep(BACKOFF.delay(failures) + share)
        check()  # This may raise an exception to stop retrying.
    raise AssertionError("unreachable")


def find_lock_holders(using: str, tables: tuple[str, ...] = TABLES) -> list[Holder] | None:
    """Return the long-running transactions that have locked rows of these tables, likeliest blocker first.

    PostgreSQL doesn't tell which rows they have locked. Return None if the database role lacks the privilege
    to see locks.
    """
    try:
        rows = statements.fetch("select_long_locks", {"tables": list(tables), "seconds": LONG_LOCK}, using)
    except Error as error:
        if classify_error(error) is not ErrorKind.BAD_STATEMENT:  # such as a missing privilege
            raise
        return None
    return [Holder(*row) for row in rows]


def describe_holders(holders: list[Holder] | None) -> str:
    return f" ({'; or '.join(map(str, holders))})" if holders else ""


def report_lock(kind: str, name: str | None, using: str, *, is_certain: bool = True) -> None:
    """Log which transaction is blocking the worker, unless that has just been logged.

    `kind` and `name` say what is blocked, such as "Run" and the run's id.
    """
    now = time.monotonic()
    checked_at, logged = _reports.get((using, kind), (-LONG_LOCK, None))
    if now - checked_at < LONG_LOCK:
        return
    _reports[using, kind] = now, logged
    holders = find_lock_holders(using)
    if not is_certain:
        holders = [holder for holder in holders or () if holder.blocks_a_session]
    if holders is None:
        culprit = f"minute {now // 60}"  # The role may not see transactions, so log once a minute.
    elif holders:
        culprit = holders[0].transaction
    else:
        return
    if culprit != logged:
        _reports[using, kind] = now, culprit
        subject = kind if name is None else f"{kind} {name!r}"
        extra = {"event": "row_locked", "database": using, "pids": [holder.pid for holder in holders or ()]}
        logger.warning(WAITING, subject, describe_holders(holders), extra=extra)
