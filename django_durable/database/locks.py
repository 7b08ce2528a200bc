"""Keeps a worker from stalling on rows that the application's transactions have locked.

The worker's SQL either skips a locked row, or times out quickly and is retried later. Meanwhile, the blocked
run closes its connections and lets another run use its worker slot. It can't do that while
it needs a connection, as in an atomic step. `worker.pool.threads.ThreadSlot` has all the rules.
"""

import logging
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from enum import Enum
from itertools import count
from typing import NamedTuple

from django.db import Error, connections

from django_durable.core.retry import Backoff
from django_durable.database import statements
from django_durable.database.errors import ErrorKind, classify_error, is_own_timeout

SHORT_LOCK = 0.1  # seconds. Workers release locks sooner, so a longer lock must be the application's.
LONG_LOCK = 2.0  # seconds after which a lock is logged
MAX_BLOCKED = 1000  # How many runs of a worker may wait without a slot. Each may need a thread.
BACKOFF = Backoff(SHORT_LOCK, 2.0, jitter=0.5)
TABLES = (
    "durable_workflow_status",
    "durable_schedule",
    "durable_queue",
    "durable_limit",
    "durable_limit_hold",
)
WAITING = "%s is waiting for a row that is locked by an open transaction%s. It will continue when that ends."

logger = logging.getLogger("django_durable.worker")


class WaitKind(Enum):
    """What a run waits for when it gives up its slot."""

    LOCK = "lock"
    TASK = "task"  # the result of a Celery task, which may need the slot to start


class Slot:
    """A run's worker slot, for the length of one wait. This base class does nothing, as outside a worker."""

    @property
    def waiting_per_slot(self) -> float:
        """The number of runs that are waiting without a slot, divided by the number of slots."""
        return 0.0

    def leave(self) -> int:
        """Let another run use the slot, if the rules allow it. A wait for a task calls this at each poll.

        Return 0 if the run keeps its slot. Otherwise return how many runs are now waiting without one.
        """
        return 0

    def come_back(self, timeout: float | None = None) -> None:
        """Wait for a slot if the run has left its own. After `timeout` seconds, continue without one."""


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


class _ThreadState(threading.local):
    slot_factory: Callable[[WaitKind, bool], Slot] | None = None


_local = _ThreadState()
_reports: dict[tuple[str, str], tuple[float, str | None]] = {}  # the time of the last check, and the holder


def set_slot_factory(factory: Callable[[WaitKind, bool], Slot]) -> None:
    """Let this thread give up its slot while it waits. `factory` gets the arguments of `create_slot()`."""
    _local.slot_factory = factory


def create_slot(kind: WaitKind, *, keeps_process: bool = False) -> Slot:
    """Return this thread's `Slot` for one wait. `keeps_process` says that the run waits in a task process."""
    return Slot() if _local.slot_factory is None else _local.slot_factory(kind, keeps_process)


@contextmanager
def without_slot() -> Iterator[None]:
    """Free this thread's worker slot for another run, if possible, while the block waits for a lock."""
    slot = create_slot(WaitKind.LOCK)
    try:
        slot.leave()
        yield
    finally:
        slot.come_back()


def short_lock_waits(using: str | None) -> AbstractContextManager[object]:
    """Give the package's SQL a short lock timeout within the block, in transactions on this database.

    Passing None restores the usual timeout. The project's own queries are never affected.
    """
    return statements.short_lock_waits_on.set(using)


def wait_for_write(wait: Callable[[float], object], is_blocked: Callable[[], bool]) -> None:
    """Wait for a database write to finish, freeing this thread's worker slot if a lock blocks the write."""
    is_done = wait(SHORT_LOCK)  # Like Event.wait(), this takes a timeout in seconds.
    while not is_done and not is_blocked():
        is_done = wait(SHORT_LOCK)
    if is_done:
        return
    with without_slot():
        while not is_done:
            is_done = wait(LONG_LOCK)


def retry_while_locked[R](
    attempt: Callable[[], R], using: str, run_id: str | None, check: Callable[[], None] = lambda: None
) -> R:
    """Call `attempt()`, a whole transaction, until it doesn't time out on a lock. Return its result."""
    if connections[using].in_atomic_block:
        with short_lock_waits(None):
            return attempt()
    began = time.monotonic()
    for failures in count(1):
        try:
            with short_lock_waits(None if _local.slot_factory is None else using):
                return attempt()
        except Error as error:
            if not is_own_timeout(error):
                raise
        if time.monotonic() - began > LONG_LOCK:
            report_lock("Run", run_id, using)
        # Each attempt takes a slot for SHORT_LOCK. However many runs wait, leave half the time to others.
        share = 2 * SHORT_LOCK * create_slot(WaitKind.LOCK).waiting_per_slot
        with without_slot():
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
        blocker = f"minute {now // 60}"  # The role may not see transactions, so log once a minute.
    elif holders:
        blocker = holders[0].transaction
    else:
        return
    if blocker != logged:
        _reports[using, kind] = now, blocker
        subject = kind if name is None else f"{kind} {name!r}"
        extra = {"event": "row_locked", "database": using, "pids": [holder.pid for holder in holders or ()]}
        logger.warning(WAITING, subject, describe_holders(holders), extra=extra)
