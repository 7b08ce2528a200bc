"""Opens, keeps and closes database connections. No other module of the package closes one.

A thread that executes runs *keeps* one connection to each database from run to run, because starting a server
process costs more than a short run. `refresh_connections()` precedes each run, and `reset_connections()`
follows it. If no connection is free, the code waits at the query that needs one, and the other threads close
theirs as soon as they can.

With CONN_MAX_AGE = 0, a run expects a new connection, so `connection_created` is sent again when it first
uses a kept one. With other values, the signal is only repeated after a reset has undone its receivers' work.

Django reconnects by itself when an atomic block loses its connection. A loss is therefore recognized by
counting: the thread has connected more often than the deliberate closes in this module account for.
"""

from __future__ import annotations

import logging
import math
import os
import socket
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent import futures
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager, nullcontext, suppress
from contextvars import copy_context
from functools import partial
from itertools import count
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from django.core.exceptions import ImproperlyConfigured
from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created

from django_durable import compat
from django_durable.core.retry import Backoff
from django_durable.database.errors import is_connection_lost, is_connection_shortage, is_pool_error
from django_durable.database.prepared import IDLE, IN_ERROR
from django_durable.database.sessions import Session, as_string, changes_session
from django_durable.database.wrappers import is_own_query
from django_durable.exceptions.messages import first_line

IDLE_CHECK_INTERVAL = 1.0  # seconds between an idle thread's checks for connections that it should close
MAX_IDLE = 10.0  # seconds that a thread that expects a run keeps a connection with CONN_MAX_AGE = 0
SHORTAGE_BACKOFF = Backoff(0.02, 0.5, jitter=0.5)
LONG_WAIT = 2.0  # seconds after which a wait for a connection is logged, and precedes newer requests
SHORTAGE = "A run is waiting for a free connection to database %r: %s"

# Surrounds a wait for a connection. It yields a function that raises an exception if the wait must end.
WaitGuard = Callable[[], AbstractContextManager[Callable[[], None]]]

logger = logging.getLogger("django_durable.outages")


class _ThreadState(threading.local):
    def __init__(self) -> None:
        self.guard: WaitGuard | None = None  # None unless the thread keeps its connections
        self.kept: dict[str, _KeptConnection] = {}
        self.open: set[_KeptConnection] = set()  # those that may be open
        # Connection objects that Django has created for one context, because a run started an event loop.
        self.strays: list[BaseDatabaseWrapper] = []


_here = _ThreadState()
_waiting_since: dict[object, float] = {}  # an entry for each wait for a connection; times are monotonic
_disrupted_at: dict[str, float] = {}  # by alias
_stale: WeakSet[Error] = WeakSet()
_kept: WeakSet[_KeptConnection] = WeakSet()  # of all threads
_unkept: WeakKeyDictionary[BaseDatabaseWrapper, threading.Thread] = WeakKeyDictionary()  # with their threads
_inherited: list[Any] = []  # the connections of a parent process; psycopg warns if one is freed while open


# Opening and closing


def get_driver_connection(using: str) -> Any:
    """Return this thread's psycopg connection, after opening it if necessary."""
    connection = connections[using]
    connection.ensure_connection()
    return connection.connection


@contextmanager
def extra_connection(using: str) -> Iterator[BaseDatabaseWrapper]:
    """Open a connection in addition to this thread's own, for the duration of the block."""
    with closing(compat.create_connection(using)) as connection:
        connection.ensure_connection()
        yield connection


def try_connecting(using: str) -> None:
    """Connect and disconnect, bypassing any pool. A failure raises psycopg's error."""
    import psycopg  # This module is imported before the driver has been checked.

    psycopg.connect(**compat.get_connection_params(connections[using])).close()


def replace_connection_object(using: str) -> None:
    """Give an async task a connection object of its own, instead of the one that it has inherited."""
    connections[using] = compat.create_connection(using)


def close_connection(using: str) -> None:
    """Close a connection that isn't needed for now. Opening it again won't look like a loss."""
    connections[using].close()
    forget_losses(using)


def close_all() -> None:
    """Close the connections of a thread or process that has finished its work."""
    for kept in _list_open():
        kept.close()
    connections.close_all()


def close_unless_in_transaction() -> None:
    """Close this thread's connections, except those on which its caller has an atomic block."""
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
    """Discard a connection that has died outside a transaction. Return whether there was one."""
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
    import psycopg

    with suppress(OSError, psycopg.Error), socket.socket(fileno=socket.dup(raw.fileno())) as duplicate:
        duplicate.shutdown(socket.SHUT_RDWR)


def cut_kept_connections(using: str, opened_before: float) -> None:
    """Cut the kept connections of all threads that were opened before a monotonic time."""
    for kept in list(_kept):
        if kept.connection.alias == using and (session := kept.session) and session.opened_at < opened_before:
            cut(kept.connection.connection)


def cancel_queries() -> None:
    """Cancel the queries that a signal handler has interrupted, so that their connections stay usable."""
    from psycopg import OperationalError, pq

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
        while (result := pgconn.get_result()) is not None and result.status not in copying:
            pass


# Recognizing a loss


class _ConnectionCount:
    """Counts the connections that this thread has opened to one database, and how many were expected."""

    def __init__(self) -> None:
        self.opened = 0
        self.expected = 1
        self.last: BaseDatabaseWrapper | None = None  # cached, because Django's lookup is slow


class _ThreadCounts(threading.local):
    def __init__(self) -> None:
        self.by_alias: dict[str, _ConnectionCount] = defaultdict(_ConnectionCount)


_counts = _ThreadCounts()


def count_connection(connection: BaseDatabaseWrapper) -> None:
    counted = _counts.by_alias[connection.alias]
    counted.opened += 1
    counted.last = connection


def _track_connection(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    if connection not in connections.all(initialized_only=True):
        return  # The project has opened a second connection with this alias.
    kept = _here.kept.get(connection.alias)
    if kept is not None and kept.is_repeating_set_up:
        return
    count_connection(connection)
    if _here.guard is None:
        close_after_thread(connection)
    elif kept is None or kept.connection is not connection:
        _here.strays.append(connection)


connection_created.connect(_track_connection, dispatch_uid="django_durable.database.connections")


def forget_losses(using: str) -> None:
    """Mark the start of some work. From now on, a reconnect means that the connection was lost."""
    counted = _counts.by_alias[using]
    is_open = counted.last is not None and counted.last.connection is not None
    counted.expected = counted.opened if is_open else counted.opened + 1


def forget_all_losses() -> None:
    for alias in _counts.by_alias:
        forget_losses(alias)


def has_lost_connection(using: str) -> bool:
    """Return whether this thread's connection is dead, or has been replaced since its work started."""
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
    """Return whether the error came from a connection, to any database, that died while it was kept."""
    return isinstance(error, Error) and error in _stale  # Other exceptions may not be hashable.


def record_disruption(using: str, moment: float | None = None) -> None:
    """Record the failure of a connection that runs no project code, and that no step can have broken."""
    _disrupted_at[using] = time.monotonic() if moment is None else moment


def get_last_disruption(using: str) -> float:
    return _disrupted_at.get(using, -math.inf)


def is_disrupted_since(moment: float, using: str) -> bool:
    return get_last_disruption(using) >= moment


# Sharing scarce connections


@contextmanager
def requesting_connection(since: float | None = None) -> Iterator[None]:
    """Ask the threads of this process to close their idle connections during the block."""
    waiter = object()
    _waiting_since[waiter] = time.monotonic() if since is None else since
    try:
        yield
    finally:
        _waiting_since.pop(waiter, None)


def is_connection_wanted() -> bool:
    """Return whether anything in this process is waiting for a connection, so idle ones should be closed."""
    return bool(_waiting_since)


def get_oldest_request() -> float | None:
    """Return the monotonic time at which the longest wait for a connection began, if there is one."""
    return min(_waiting_since.copy().values(), default=None)


def close_after_thread(connection: BaseDatabaseWrapper) -> None:
    """Let `close_orphaned_connections()` close this thread's connection once the thread has ended."""
    _unkept[connection] = threading.current_thread()


def close_orphaned_connections() -> None:
    """Close the connections of threads that have ended. An idle process might never garbage-collect them."""
    for reference in _unkept.keyrefs():  # Unlike iteration, this is safe while other threads connect.
        if (connection := reference()) is None or connection.vendor != "postgresql":
            continue
        if connection.allow_thread_sharing or compat.has_used_server_cursor(connection):
            continue  # Another thread may still use it.
        if _unkept.get(connection) not in threading.enumerate() and _unkept.pop(connection, None) is not None:
            connection.inc_thread_sharing()
            discard(connection)


def _forget_threads_in_fork() -> None:
    _waiting_since.clear()
    _unkept.clear()  # Their threads seem to have ended, but the parent process still uses them.


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_threads_in_fork)


class ConnectionWait(ExitStack):
    """One thread's wait for a connection. It doesn't begin until `check()` is first called."""

    def __init__(self, using: str, guard: WaitGuard, lend_connections: Callable[[], None]) -> None:
        super().__init__()
        self.began = time.monotonic()
        self.using = using
        self._lend_connections = lend_connections
        self._guard = guard
        self._check: Callable[[], None] | None = None
        self._is_logged = False

    def check(self, reason: str) -> None:
        """Report that no connection is free yet, and raise an exception if the wait must end."""
        if self._check is None:
            self.enter_context(requesting_connection(self.began))
            self._check = self.enter_context(self._guard())
        if not self._is_logged and time.monotonic() - self.began > LONG_WAIT:
            self._is_logged = True
            extra = {"event": "connection_wait", "database": self.using}
            logger.warning(SHORTAGE, self.using, reason, extra=extra)
        self._lend_connections()  # This thread's other databases may share the limit.
        close_orphaned_connections()
        self._check()


def connect_when_free(connect: Callable[[], Any], pool: Any, wait: ConnectionWait) -> Any:
    """Call `connect`, and repeat it for as long as the server or the pool has no free connection."""
    with wait:
        if pool is None and wait.began - (get_oldest_request() or wait.began) > LONG_WAIT:
            time.sleep(SHORTAGE_BACKOFF.longest)  # Otherwise it would take back what it has just closed.
        for failures in count(1):
            try:
                return connect() if pool is None else _take_from_pool(connect, pool, wait)
            except Exception as error:
                if not is_connection_shortage(error):
                    raise
                if is_pool_error(error) and _is_server_down(wait.using):
                    raise  # An outage also makes a pool time out.
                reason = first_line(error)
            wait.check(reason)
            time.sleep(SHORTAGE_BACKOFF.delay(failures))


def wait_for_two_connections(using: str, pool: Any) -> None:
    """Wait until the pool, or else the server, has room for this thread and for one that its code starts.

    The package can't make that other thread wait, so this thread does before it repeats the code.
    """
    if _here.guard is None:
        return
    close_spare_connections()
    with ConnectionWait(using, _here.guard, lend_connections) as wait:
        for failures in count(1):
            if has_room_for_two(using, pool):
                return
            wait.check("its code starts a thread that needs a second one")
            time.sleep(SHORTAGE_BACKOFF.delay(failures))


def has_room_for_two(using: str, pool: Any) -> bool:
    import psycopg

    if pool is not None:
        stats = pool.get_stats()
        return bool(stats["pool_max"] - stats["pool_size"] + stats["pool_available"] > 1)
    try:
        with psycopg.connect(**compat.get_connection_params(connections[using])):
            try_connecting(using)
    except psycopg.OperationalError as error:
        return not is_connection_shortage(error)  # The repeated code will report any other error.
    return True


def _take_from_pool(connect: Callable[[], Any], pool: Any, wait: ConnectionWait) -> Any:
    """Call `connect`. If the pool is empty, another thread does so, because nothing can interrupt that."""
    if pool.get_stats()["pool_available"]:
        return connect()
    taken: futures.Future[Any] = futures.Future()

    def take() -> None:
        try:
            taken.set_result(connect())
        except Exception as error:
            taken.set_exception(error)

    threading.Thread(target=copy_context().run, args=[take], name="durable-pool-wait", daemon=True).start()
    try:
        while not futures.wait([taken], SHORTAGE_BACKOFF.longest).done:
            wait.check("its pool is empty")
    except BaseException:
        taken.add_done_callback(lambda _: taken.exception() or pool.putconn(taken.result()))
        raise
    return taken.result()


def _is_server_down(using: str) -> bool:
    import psycopg

    try:
        try_connecting(using)
    except psycopg.Error as refusal:
        return not is_connection_shortage(refusal)
    return False


# Keeping connections between runs


class _KeptConnection:
    """One of Django's connection objects, on a thread that executes runs."""

    def __init__(self, connection: Any, guard: WaitGuard) -> None:
        self.connection = connection
        self.has_queried = False  # in the current run
        self.idle_since = math.inf
        self.needs_set_up = False  # whether the receivers are called at its next use
        self.is_repeating_set_up = False
        self._open = _here.open
        self._session: Session | None = None
        self._is_changed = False  # whether it has changes that no `Session` can undo
        self._has_custom_backend = False  # whether the backend sets more than the time zone and the role
        connection.connect = partial(self._connect, connection.connect)
        if connection.vendor == "postgresql":
            connection.get_new_connection = partial(self._open_session, connection.get_new_connection, guard)
            connection.init_connection_state = partial(self._initialize, connection.init_connection_state)
            connection.ensure_connection = partial(self._ensure_set_up, connection.ensure_connection)
            if self.is_pooled:
                connection.close = partial(self._return_to_pool, connection.close)
        compat.add_execute_wrapper(connection, self._watch_query)
        _kept.add(self)

    @property
    def session(self) -> Session | None:
        return None if self.connection.connection is None else self._session

    @property
    def is_pooled(self) -> bool:
        return bool(self.connection.settings_dict["OPTIONS"].get("pool"))

    @property
    def is_short_lived(self) -> bool:
        """Whether Django would open a new connection for each request."""
        return self.connection.settings_dict["CONN_MAX_AGE"] == 0 and not self.is_pooled

    @property
    def is_spare(self) -> bool:
        """Whether the run has no transaction, open cursor or session change on this connection."""
        if (session := self.session) is None or session.is_changed or session.has_open_cursors:
            return False
        return self.connection.autocommit and not self._is_left_in_transaction()

    @property
    def has_unusable_transaction(self) -> bool:
        """Whether its transaction has failed, or was begun in SQL, so that Django doesn't know about it."""
        if self.session is None or (raw := self.connection.connection).closed:
            return False
        status = raw.pgconn.transaction_status
        return bool(
            status == IN_ERROR or self.connection.needs_rollback or (status != IDLE and raw.autocommit)
        )

    def close(self) -> None:
        if self._is_left_in_transaction():
            self.abandon()
        self.connection.close()
        forget_losses(self.connection.alias)

    def refresh(self) -> None:
        connection = self.connection
        # If the worker has lost its own connection, this one may be dead too, without a sign on its socket.
        if _is_ended_by_server(connection) or is_disrupted_since(self.idle_since, connection.alias):
            discard(connection)
        needs_set_up = self.needs_set_up
        self.needs_set_up = False  # Django's check would call the receivers, outside the run's context.
        connection.close_if_unusable_or_obsolete()
        self.needs_set_up = needs_set_up

    def reset(self) -> None:
        connection, session = self.connection, self.session
        compat.clear_query_log(connection)
        self.needs_set_up = False
        if self._is_changed or self._is_left_in_transaction():
            self.abandon()
        elif self.is_pooled or is_connection_wanted():
            self.close()
        else:
            if session is not None:
                self._reset_session(session)
            if self.has_queried:
                connection.close_if_unusable_or_obsolete()
        self.needs_set_up = self.is_short_lived
        self.has_queried, self.idle_since = False, time.monotonic()
        if connection.connection is None:
            self._open.discard(self)

    def abandon(self) -> None:
        """Discard the connection, even inside an atomic block. The server rolls back its transaction."""
        self._is_changed = False
        compat.leave_atomic_blocks(self.connection)
        discard(self.connection)

    def _is_left_in_transaction(self) -> bool:
        """Return whether the code has left a transaction open, or has changed how the next one begins."""
        connection = self.connection
        if connection.in_atomic_block:
            return True
        if self.session is None or (raw := connection.connection).closed:
            return False
        level = connection.settings_dict["OPTIONS"].get("isolation_level")
        expected = (IDLE, level, None, connection.settings_dict["AUTOCOMMIT"])
        return (raw.pgconn.transaction_status, raw.isolation_level, raw.read_only, raw.autocommit) != expected

    def _reset_session(self, session: Session) -> None:
        had_custom_set_up = session.has_custom_set_up
        is_reusable = session.reset()
        if session.is_shared:  # The project's other clients rely on the receivers' settings too.
            wants_set_up = not session.is_changed_permanently and not self.connection.connection.closed
        else:
            wants_set_up = is_reusable and not self.is_short_lived
        if had_custom_set_up and not session.has_custom_set_up and wants_set_up:
            self._repeat_set_up(session)
        if not is_reusable:
            discard(self.connection)

    def _ensure_set_up(self, ensure_connection: Callable[[], None]) -> None:
        ensure_connection()
        if not self.needs_set_up or (session := self.session) is None:
            return
        self.needs_set_up = False
        # The receivers may have been called already, outside this run's context.
        is_reusable = session.reset() if session.has_custom_set_up else True
        if is_reusable:
            self._repeat_set_up(session)
        else:
            self.close()
        ensure_connection()

    def _repeat_set_up(self, session: Session) -> None:
        """Let Django and the receivers set up the kept connection, as they would a new one."""
        connection = self.connection
        self.is_repeating_set_up = True
        session.begin_set_up()
        try:
            with compat.wrap_database_errors(connection):
                if self._has_custom_backend:
                    connection.init_connection_state()
                connection_created.send(sender=type(connection), connection=connection)
        except BaseException:
            self.abandon()  # It is only partly set up.
            raise
        finally:
            self.is_repeating_set_up = False
        if self.session is session:
            session.end_set_up()

    def _initialize(self, init_connection_state: Callable[[], None]) -> None:
        session = self.session
        assert session is not None, "Django has just opened the connection"
        session.prepare_reset(self.connection)
        init_connection_state()
        self._has_custom_backend = session.has_custom_set_up

    def _connect(self, connect: Callable[[], None]) -> None:
        self.needs_set_up = False
        self._open.add(self)
        self.has_queried, self.idle_since = True, math.inf
        try:
            connect()
        except BaseException:
            self._is_changed = self.connection.connection is not None  # It is only partly set up.
            raise
        self._is_changed = False
        if self._session is not None:
            self._session.end_set_up()
            if self.is_short_lived:
                compat.ignore_max_age(self.connection)

    def _open_session(self, connect: Callable[[Any], Any], guard: WaitGuard, params: Any) -> Any:
        pool = compat.get_pool(self.connection)
        wait = ConnectionWait(self.connection.alias, guard, lend_connections)
        raw = connect_when_free(partial(connect, params), pool, wait)
        self._session = Session.of(
            raw, has_tenants=has_tenants(self.connection), is_short_lived=self.is_short_lived
        )
        self._session.begin_set_up()
        return raw

    def _return_to_pool(self, close: Callable[[], None]) -> None:
        """Reset the session first, also if it is the code that closes the connection."""
        if (session := self.session) is not None:
            self.connection.validate_thread_sharing()
            session.stop_observing()
            if self._is_left_in_transaction() or not session.reset():
                self.connection.connection.close()
        close()

    def _watch_query(
        self, execute: Callable[..., Any], sql: Any, params: Any, many: bool, context: Any
    ) -> Any:
        is_first_use, self.has_queried = not self.has_queried, True
        session, cursor = self._session, context["cursor"].cursor
        if session is None:
            self._is_changed |= changes_session(as_string(sql))
        elif hasattr(cursor, "name"):  # Server-side cursors don't come from the cursor factory.
            session.observe_cursor(cursor)
        try:
            if session and session.may_have_other_access and '"durable_' in str(sql) and is_own_query(sql):
                with own_statements(self.connection):
                    return execute(sql, params, many, context)
            return execute(sql, params, many, context)
        except Error as error:
            if is_first_use and is_connection_lost(error):
                # It died silently while the worker kept it. That is not the run's fault, on any database.
                mark_stale(error)
                self.has_queried = False  # If the error is ignored, the next one is an outage too.
                if not self.connection.in_atomic_block:  # A block discards it, when its rollback fails.
                    discard(self.connection)
            raise


def has_tenants(connection: object) -> bool:
    """Return whether the connection uses the database backend of django-tenants."""
    return hasattr(connection, "set_tenant")


def _is_ended_by_server(connection: BaseDatabaseWrapper) -> bool:
    """Return whether the server has closed this idle connection, without blocking or sending anything."""
    if connection.vendor == "postgresql":
        try:
            connection.connection.pgconn.consume_input()  # reads the server's last error message, if any
            connection.connection.pgconn.consume_input()  # raises at the end of the stream
        except connection.Database.OperationalError:  # type: ignore[attr-defined]
            return True
    return False


def keep_connections(guard: WaitGuard) -> None:
    """Keep this thread's connections between runs from now on, and make its code wait for a free one."""
    _here.guard = guard
    for alias in connections:
        with suppress(ImproperlyConfigured):  # Its driver is missing, which only matters if a run uses it.
            if alias not in _here.kept or _here.kept[alias].connection is not connections[alias]:
                _here.kept[alias] = _KeptConnection(connections[alias], guard)


def _forget_in_fork() -> None:
    """Make a process that the code has forked open its own connections, as it would if none were kept."""
    for kept in _list_open():
        if kept.is_spare and not kept.is_pooled:
            _inherited.append(kept.connection.connection)
            kept.connection.connection = None


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_in_fork)


def share_with_context() -> None:
    """Let the current context use the kept connections. Under a running loop, Django would open new ones."""
    for alias, kept in _here.kept.items():
        connections[alias] = kept.connection


def _list_open() -> list[_KeptConnection]:
    return [kept for kept in _here.open if kept.connection.connection is not None]


def has_open_connections() -> bool:
    return bool(_list_open())


def refresh_connections() -> None:
    """Close the kept connections that are broken or too old. Call this before each run."""
    if _here.open:
        for kept in _list_open():
            kept.refresh()
    forget_all_losses()


def expire_set_up() -> None:
    """Have the receivers called again in the context that a run is about to restore.

    The package may have used a connection before, for example to read the run's history.
    """
    for kept in _list_open():
        if kept.is_short_lived and kept.is_spare:
            kept.needs_set_up = True


def discard_lost_connections() -> None:
    """Discard the kept connections that have died in the middle of a run, so that it can reconnect."""
    for kept in _list_open():
        if kept.session is not None and kept.connection.connection.closed:
            discard(kept.connection)


def discard_unusable_transactions() -> None:
    """Roll back the transactions that finished code has left, if nothing more can be written in them."""
    for kept in _list_open():
        if kept.has_unusable_transaction:
            kept.close()


def reset_connections() -> None:
    """Undo a run's changes to the kept connections. Call this after each run."""
    for kept in list(_here.open):
        try:
            kept.reset()
        except Exception:
            logger.exception("Could not reset a connection to %r; closing it", kept.connection.alias)
            kept.abandon()
    while _here.strays and _here.guard is not None:
        compat.leave_atomic_blocks(stray := _here.strays.pop())
        discard(stray)
        keep_connections(_here.guard)  # The code may have added a database, or replaced a connection object.


def close_idle_connections(*, expects_run: bool) -> None:
    """Close the connections that a thread must not keep while it has no run."""
    refresh_connections()
    for kept in _list_open():
        is_needed = expects_run and time.monotonic() - kept.idle_since < MAX_IDLE
        if is_connection_wanted() or (kept.is_short_lived and not is_needed):
            kept.close()


def lend_connections() -> None:
    """Close the connections that a waiting run can spare, if they belong to a pool or others want one."""
    for kept in _list_open():
        if (is_connection_wanted() or kept.is_pooled) and kept.is_spare:
            kept.close()


def close_spare_connections() -> bool:
    """Close all kept connections, or none if the run still needs one. Return whether they were closed."""
    opened = _list_open()
    if not all(kept.is_spare for kept in opened):
        return False
    for kept in opened:
        kept.close()
    return True


def own_statements(connection: BaseDatabaseWrapper) -> AbstractContextManager[None]:
    """Protect the package's statements in the block from a role or search path that the run has set."""
    kept = _here.kept.get(connection.alias)
    return nullcontext() if kept is None or kept.connection is not connection else _use_session(kept)


@contextmanager
def _use_session(kept: _KeptConnection) -> Iterator[None]:
    kept.connection.ensure_connection()
    assert kept.session is not None, "the package only uses PostgreSQL"
    with compat.wrap_database_errors(kept.connection), kept.session.for_package():
        yield
