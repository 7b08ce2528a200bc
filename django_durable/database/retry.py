"""Opens transactions, and retries database work after a conflict or an outage.

The package's own statements are retried for as long as an outage lasts (`TransactionRetries`). User code may
be the cause of its own outage, so it gets a limited number of retries (`UserCodeRetries`).
"""

import logging
import math
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from weakref import WeakKeyDictionary

from django.db import Error, connections
from django.db.transaction import atomic

from django_durable.core import compat
from django_durable.core.retry import Backoff
from django_durable.database import logins, statements
from django_durable.database.connections import discard_connection
from django_durable.database.errors import (
    ErrorKind,
    classify_error,
    get_sqlstate,
    is_connection_lost,
    is_connection_shortage,
    is_login_rejected,
    is_own_error,
    is_own_timeout,
    is_pool_error,
    is_unavailable,
)
from django_durable.database.losses import forget_losses, has_lost_connection, is_disrupted_since, is_stale
from django_durable.database.prepared import MISSING
from django_durable.database.reuse import reuses_connections, wait_for_two_connections
from django_durable.database.shortages import probe_for_outage, requesting_connection
from django_durable.exceptions.causes import walk_causes
from django_durable.exceptions.messages import excerpt

OUTAGE_BACKOFF = Backoff(0.05, 5.0)
LOSS_BACKOFF = Backoff(0.2, 5.0)
CONFLICT_BACKOFF = Backoff(0.004, 0.5, jitter=1.0)
MAX_LOSSES = 5
MAX_CONFLICTS = 30
WARN_AFTER_CONFLICTS = 5  # These take about 0.1 s.
STATEMENT_TIMEOUT = 30_000  # milliseconds
IDLE_TIMEOUT = 60_000  # After this many milliseconds without a statement, the process is frozen or dead.

logger = logging.getLogger("django_durable.outages")

# Writes that must survive the rollback of a step's transaction. They are made when the attempt has ended.
after_attempt: ContextVar[list[Callable[[], None]] | None] = ContextVar("durable_after_attempt", default=None)

_outages: WeakKeyDictionary[BaseException, bool] = WeakKeyDictionary()


def is_in_transaction(using: str) -> bool:
    """Return whether the caller is in a transaction: inside an atomic block, or with autocommit off."""
    connection = connections[using]
    return connection.in_atomic_block or not connection.get_autocommit()


@contextmanager
def transaction(using: str, *, durable: bool = False) -> Iterator[None]:
    """Like `atomic()`, but a new transaction is READ COMMITTED, whatever the connection's default is."""
    connection = connections[using]
    if is_in_transaction(using):
        with atomic(using, durable=durable):
            yield
        return
    raw = connection.connection
    previous = raw.isolation_level
    with compat.wrap_database_errors(connection):  # The driver raises here if the connection is lost.
        raw.isolation_level = connection.Database.IsolationLevel.READ_COMMITTED  # type: ignore[attr-defined]
    try:
        with atomic(using, durable=durable):
            yield
    finally:
        if connection.connection is raw and not raw.closed:
            raw.isolation_level = previous


@contextmanager
def bounded_transaction(using: str) -> Iterator[None]:
    """Open a transaction that times out if a statement takes too long, or if the client leaves it idle."""
    # The idle timeout keeps a frozen process from holding locks. A transaction that the caller opened is
    # exempt, because it may be idle for a good reason.
    idle = None if is_in_transaction(using) else str(IDLE_TIMEOUT)
    with transaction(using):
        statements.fetch("set_statement_timeout", {"statement": str(STATEMENT_TIMEOUT), "idle": idle}, using)
        yield


class TransactionRetries:
    """Decides whether to repeat a failed transaction, and when.

    It retries indefinitely after outages and timeouts. After a conflict, such as a deadlock, it retries a
    limited number of times, because a trigger or the called code may cause one every time.
    """

    def __init__(self, using: str) -> None:
        self.using = using
        self.outages = 0
        self.conflicts = 0

    def after(self, error: BaseException) -> float | None:
        """Return the seconds to wait before retrying the work that raised `error`, or None to give up.

        If the database is down, first block until it is back.
        """
        return self.after_outage(error) if is_outage(error, self.using) else self.after_conflict(error)

    def wait(self, error: BaseException) -> bool:
        """Sleep until the work that raised `error` may be retried. Return False if it must not be retried."""
        delay = self.after(error)
        if delay:
            time.sleep(delay)
        return delay is not None

    def after_outage(self, error: BaseException) -> float | None:
        wait_for_database(self.using)
        self.outages += 1
        # The work may keep failing even though the database responds, for example on a full disk.
        return OUTAGE_BACKOFF.delay(self.outages - 1)

    def after_conflict(self, error: BaseException) -> float | None:
        if is_own_timeout(error):  # The statement waited for a lock, which will be released eventually.
            extra = {"event": "time_limit", "sqlstate": get_sqlstate(error)}
            logger.warning("A statement timed out and will be retried: %s", error, extra=extra)
            return CONFLICT_BACKOFF.first
        if not is_conflict(error):
            return None
        self.conflicts += 1
        if self.conflicts > MAX_CONFLICTS:
            logger.error("Giving up on a transaction after %d conflicts: %s", self.conflicts, error)
            return None
        if self.conflicts == WARN_AFTER_CONFLICTS:
            logger.warning(
                "A transaction has conflicted %d times and will be retried up to %d times: %s",
                self.conflicts,
                MAX_CONFLICTS,
                error,
                extra={"event": "conflicts", "tries": self.conflicts},
            )
        return CONFLICT_BACKOFF.delay(self.conflicts)


class UserCodeRetries(TransactionRetries):
    """Decides whether and when to retry a step or a workflow function that a database outage interrupted."""

    def __init__(self, using: str, subject: str) -> None:
        super().__init__(using)
        self.subject = subject  # the step or workflow, for log messages
        self._lost_at = math.inf

    def after_outage(self, error: BaseException) -> float | None:
        was_down = wait_for_database(self.using)
        if was_down:
            return 0.0
        # The database is up, so the code may have caused the error, for example by killing its own connection
        # or exhausting the server's memory. Such failures get a limited number of retries.
        is_server_full = is_own_error(error, ErrorKind.SERVER_FULL)
        # Start counting again if the worker's own queries have failed too, as when a pooler restarts.
        is_widespread = is_server_full or is_disrupted_since(self._lost_at, self.using)
        self.outages = 1 if is_widespread else self.outages + 1
        self._lost_at = time.monotonic()
        if self.outages >= MAX_LOSSES:
            return None
        delay = LOSS_BACKOFF.delay(self.outages)
        logger.warning(
            "Retrying %s in %.1f s, because its database work was interrupted: %s",
            self.subject,
            delay,
            excerpt(str(error).strip(), 200),
        )
        return delay


def retry_on_outage[R](action: Callable[[], R], using: str) -> R:
    """Call `action`, which must be a whole transaction, and retry it after outages and conflicts."""
    state = TransactionRetries(using)
    while True:
        try:
            return action()
        except Error as error:
            should_retry = state.wait(error)
            if not should_retry:
                raise


def run_in_transaction[R](action: Callable[[], R], using: str) -> R:
    """Call `action` in a transaction, and retry it after conflicts, but not after outages.

    There is no retry inside the caller's transaction, because all of that would have to be repeated.
    """
    state = TransactionRetries(using)
    is_nested = is_in_transaction(using)
    while True:
        try:
            with transaction(using):
                return action()
        except Error as error:
            if is_nested or is_own_timeout(error):
                raise
            delay = state.after_conflict(error)
            if delay is None:
                raise
        time.sleep(delay)


def is_conflict(error: BaseException) -> bool:
    """Return whether PostgreSQL asks for the transaction to be retried."""
    return classify_error(error) is ErrorKind.CONFLICT


def is_timeout_or_cancel(error: BaseException) -> bool:
    """Return whether a statement timed out or was cancelled, typically while it waited for a lock."""
    return classify_error(error) is ErrorKind.TIME_LIMIT


def is_transient(error: BaseException) -> bool:
    """Return whether a database error is temporary, so that the same work may succeed later."""
    has_lost_plans = get_sqlstate(error) == MISSING  # as after a task's DISCARD ALL
    return is_unavailable(error) or is_conflict(error) or is_own_timeout(error) or has_lost_plans


def is_outage(error: BaseException, using: str) -> bool:
    """Return whether `error` means a lost connection, or a server that is read-only or out of resources."""
    if is_stale(error):
        return True
    # Built-in exceptions don't support weak references.
    if isinstance(error, Error) and error in _outages:
        return _outages[error]
    if is_unavailable(error) and _is_from_another_database(error, using):
        return probe_for_outage(using)  # One outage may have hit both.
    # A database exception that user code raised itself matches no case, since it has no psycopg cause.
    match classify_error(error):
        case ErrorKind.SERVER_FULL:
            return True
        case ErrorKind.READ_ONLY:
            return _is_read_only(using)
        case ErrorKind.CONNECTION_LOST:
            # A thread that the code has started can be refused while this one has a connection.
            return is_connection_shortage(error.__cause__) or has_lost_connection(using)
    return False


def remember_outage(error: BaseException, using: str) -> None:
    """Cache the result of `is_outage` for an error and its causes.

    Call this before passing the error to another thread, which can't inspect this thread's connection.
    """
    for cause in filter(is_unavailable, walk_causes(error)):
        _outages[cause] = is_outage(cause, using)


def _is_from_another_database(error: BaseException, using: str) -> bool:
    """Return whether the error came from an alias whose connection settings differ from those of `using`."""
    source = compat.find_raising_connection(error)
    if source is None or source.alias == using:
        return False
    own = connections[using].settings_dict
    return any(source.settings_dict[key] != own[key] for key in ("HOST", "PORT", "NAME", "USER", "OPTIONS"))


def _is_read_only(using: str) -> bool:
    """Return whether the server is read-only now, or was when this session began."""
    if connections[using].in_atomic_block:
        return False
    try:
        return bool(statements.fetch("select_is_read_only", {}, using)[0][0])
    except Error as error:
        return is_connection_lost(error)


def probe_connection(using: str) -> bool:
    """Return whether this thread can get a connection that accepts writes."""
    try:
        ((is_read_only,),) = statements.fetch("select_is_read_only", {}, using)
        if not is_read_only:
            return True
        logger.warning("Database %r is read-only", using)
    except Error as error:
        logger.warning("Database %r is unreachable: %s", using, error)
        logins.record_failure(error, using)
    discard_connection(using)  # Even a connection that was terminated right after it was opened stays broken.
    return False


def wait_out_shortage(error: BaseException, using: str) -> None:
    """If user code failed because no connection was free, wait until enough are free to retry it."""
    if is_connection_shortage(error.__cause__):
        pool = compat.get_pool(connections[using]) if is_pool_error(error.__cause__) else None
        wait_for_two_connections(using, pool)


def wait_for_database(using: str) -> bool:
    """Block until the database accepts writes from this thread. Return whether it had to wait."""
    discard_connection(using)
    failures = 0
    is_up = probe_connection(using)
    if not is_up:
        with requesting_connection():
            while not is_up:
                _raise_if_locked_out(using)  # Another worker may have valid credentials for this run.
                failures += 1
                time.sleep(OUTAGE_BACKOFF.delay(failures))
                is_up = probe_connection(using)
    forget_losses(using)
    return failures > 0


def check_login(error: BaseException, using: str) -> None:
    """After a connection error, raise LockedOut in a worker's run if its credentials keep being rejected.

    `wait_for_database()` already includes this check.
    """
    if is_login_rejected(error.__cause__) or is_pool_error(error.__cause__):
        logins.try_login(using)
        _raise_if_locked_out(using)


def _raise_if_locked_out(using: str) -> None:
    lockout = logins.get_lockout(using)
    if lockout is not None and reuses_connections():
        raise logins.LockedOut(using, lockout)
