"""The threads that execute sync runs and the blocking calls of async runs, and their database connections.

When a thread takes an item and sees that more are waiting, it wakes or starts another thread. As a result,
short runs use only a few threads, with little contention, while runs that block get a thread each. The thread
that ran last is woken first, so a trickle of runs needs only one connection.

Each thread has one connection to each database, which its runs share. A run must not inherit an open or
broken transaction, a role or a search path, so the sessions are reset after each run or blocking call.
"""

from __future__ import annotations

import logging
import re
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import Executor, Future
from contextlib import contextmanager, suppress
from contextvars import copy_context
from functools import partial
from typing import Any, Generic, ParamSpec, TypeVar
from weakref import WeakSet

from django.db import Error, connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from psycopg import IsolationLevel, OperationalError
from psycopg.pq import TransactionStatus

from django_durable import compat
from django_durable.database import locks, retry, tenants
from django_durable.database.errors import discard_connection, is_connection_lost
from django_durable.database.sessions import changes_session
from django_durable.database.tenants import has_tenants
from django_durable.exceptions import TransactionLeftOpen
from django_durable.workflows.runtime.context import current
from django_durable.workflows.runtime.threads import TrackedThreads, track_call

P = ParamSpec("P")
R = TypeVar("R")
T = TypeVar("T")

# Matches the package's own queries, whose settings end with their transaction.
OWN_QUERY = re.compile(r"EXECUTE durable_|'durable\.(?:before|sorting)'")
TENANT_SWITCH = re.compile(r"SET search_path = [^;]+")
IDLE_CHECK_INTERVAL = 1.0  # seconds between an idle thread's checks for connections that it should close
MAX_IDLE = 10.0  # seconds that the thread that ran last keeps a connection with CONN_MAX_AGE = 0

logger = logging.getLogger("django_durable.worker")
_mine = threading.local()


class ThreadPool(Generic[T]):
    """Up to `size` threads, started on demand, each of which calls `handle` with one item at a time.

    Unlike the threads of a `ThreadPoolExecutor`, they close their database connections while they are idle.
    A thread that waits for a lock steps aside, and doesn't count toward `size` until it gets a place again.
    """

    def __init__(
        self,
        name: str,
        size: int,
        handle: Callable[[T], object],
        *,
        daemon: bool | None = None,
        on_step_aside: Callable[[], None] = lambda: None,
    ) -> None:
        self.name = name
        self.size = size
        self.daemon = daemon
        self.aside = 0  # the number of threads that are waiting for a lock
        self._returning: deque[threading.Lock] = deque()  # one for each thread that is waiting for a place
        self._on_step_aside = on_step_aside
        self._handle = handle
        self._waiting: deque[T] = deque()
        self._threads: list[threading.Thread] = []
        self._sleeping: list[threading.Event] = []  # one for each idle thread; the last one ran last
        self._is_one_waking = False
        self._is_open = True
        self._lock = threading.Lock()  # guards changes to the threads and their counts

    def __len__(self) -> int:
        """Return the number of items that no thread has started."""
        return len(self._waiting)

    @property
    def absent(self) -> int:
        """The number of threads that have stepped aside and have not got a place again."""
        return self.aside + len(self._returning)

    def add(self, *items: T) -> bool:
        """Queue the items. Return False if no thread exists or can be started."""
        self._waiting.extend(items)
        self._wake_another()
        with self._lock:  # The first thread may be starting.
            if not self._threads:
                self._waiting.clear()
            return bool(self._threads)

    def take_back(self) -> list[T]:
        """Remove and return the items that no thread has started."""
        return list(iter(self._take, None))

    def close(self) -> None:
        """Let each thread end once no items are waiting."""
        with self._lock:
            self._is_open = False
            while self._returning:
                self._returning.popleft().release()
            while self._sleeping:
                self._sleeping.pop().set()

    def join(self, deadline: float) -> bool:
        """Wait for all threads until the monotonic `deadline`. Return False if one is still busy."""
        for thread in self._threads.copy():
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in self._threads.copy())

    @contextmanager
    def step_aside(self) -> Iterator[None]:
        """Leave this thread's place to another during the block, if it can close its connections."""
        if self.aside >= locks.MAX_BLOCKED or not _close_spare_connections():
            yield
            return
        with self._lock:
            self.aside += 1
        self._fill_place()
        self._on_step_aside()
        try:
            yield
        finally:
            self._take_place()

    def _count_free_places(self) -> int:
        return self.size - len(self._threads) + self.absent

    def _take_place(self) -> None:
        """Wait until this thread has a place again. A thread that is between two items gives up its own."""
        granted = threading.Lock()
        with self._lock:
            has_place = self._count_free_places() > 0 or not self._is_open
            if not has_place:
                granted.acquire()
                self._returning.append(granted)
                if self._sleeping:
                    self._sleeping.pop(0).set()
            self.aside -= 1
        granted.acquire()

    def _fill_place(self) -> None:
        """Give a free place to a returning thread, or else to a waiting item."""
        with self._lock:
            if self._returning and self._count_free_places() > 0:
                self._returning.popleft().release()
        if self._waiting:
            self._wake_another()

    def _take(self) -> T | None:
        try:
            return self._waiting.popleft()
        except IndexError:
            return None

    def _wake_another(self) -> None:
        """Wake or start one thread, unless one is already waking up. That one wakes the next if needed."""
        if self._is_one_waking:
            return
        with self._lock:
            if self._sleeping:
                self._is_one_waking = True
                self._sleeping.pop().set()
            elif self._count_free_places() > 0:
                self._start_thread()

    def _start_thread(self) -> None:
        self._is_one_waking = True
        name = f"durable-{self.name}-{len(self._threads) + 1}"
        thread = threading.Thread(target=self._work, name=name, daemon=self.daemon)
        try:
            thread.start()
        except RuntimeError as error:  # The OS is out of threads. The existing ones keep working.
            self._is_one_waking = False
            extra = {"event": "no_thread", "threads": len(self._threads)}
            logger.error("Could not start the thread %s: %s", name, error, extra=extra)
        else:
            self._threads.append(thread)

    def _work(self) -> None:
        _adopt_thread()
        locks.join_pool(self)
        try:
            while True:
                self._is_one_waking = False
                while not (must_leave := bool(self._returning)) and (item := self._take()) is not None:
                    if self._waiting:
                        self._wake_another()
                    self._handle(item)
                if must_leave:
                    break
                if not self._is_open:
                    return
                self._sleep()
        finally:
            connections.close_all()
        with self._lock:
            self._threads.remove(threading.current_thread())
        self._fill_place()

    def _sleep(self) -> None:
        """Block until there may be something to do."""
        woken, idle_since = threading.Event(), time.monotonic()
        keep_until = idle_since + MAX_IDLE
        with self._lock:
            if self._waiting or self._returning or not self._is_open:
                return
            self._sleeping.append(woken)
        while _list_open() and not woken.wait(IDLE_CHECK_INTERVAL):
            is_next = woken.is_set() or self._sleeping[-1:] == [woken]
            _close_idle(expects_run=is_next and time.monotonic() < keep_until)
        woken.wait()
        # If the worker has lost its own connection, these may be dead too, without a sign on their sockets.
        for connection in _list_open():
            if retry.is_disrupted_since(idle_since, connection.alias):
                discard_connection(connection.alias)


class SerialExecutor(Executor):
    """Executes the blocking calls of one async run in order, each on any free thread of the pool."""

    def __init__(self, pool: ThreadPool[SerialExecutor], using: str) -> None:
        self._pool = pool
        self._using = using
        self._calls: deque[tuple[Future[Any], Callable[[], Any]]] = deque()  # The first one is in progress.
        self._lock = threading.Lock()

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        future: Future[R] = Future()
        with self._lock:
            self._calls.append((future, partial(tenants.bind(function), *args, **kwargs)))
            if len(self._calls) == 1 and not self._pool.add(self):
                self._calls.clear()
                raise RuntimeError("Could not start a thread for a blocking call.")
        return track_call(future)

    def run_next(self) -> None:
        try:
            if self._calls[0][0].set_running_or_notify_cancel():
                self._run(*self._calls[0])
        finally:
            with self._lock:
                self._calls.popleft()
                if self._calls:
                    self._pool.add(self)

    def _run(self, future: Future[Any], function: Callable[[], Any]) -> None:
        refresh_connections()
        retry.watch_connection(self._using)
        try:
            result = function()
            for connection in connections.all(initialized_only=True):
                if connection.in_atomic_block or (connection.connection and not connection.get_autocommit()):
                    raise TransactionLeftOpen(connection.alias)
        except BaseException as error:
            retry.remember_outage(error, self._using)
            reset_connections()
            future.set_exception(error)
            del future  # Break the reference cycle: the error's traceback holds this frame.
        else:
            reset_connections()
            future.set_result(result)


class ClosingThreads(TrackedThreads):
    """The threads behind `asyncio.to_thread()`.

    They close their connections after each call, because the worker's connection budget doesn't include them.
    """

    def __init__(self, using: str) -> None:
        super().__init__(thread_name_prefix="asyncio")
        self.using = using

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        def call_and_close() -> R:
            retry.watch_connection(self.using)
            try:
                return function(*args, **kwargs)
            except Error as error:
                retry.remember_outage(error, self.using)
                raise
            finally:
                connections.close_all()

        # Pass on the body's context, so that a durable call on that thread raises an error.
        if current() is not None:
            return super().submit(copy_context().run, call_and_close)
        return super().submit(call_and_close)


def _adopt_thread() -> None:
    """Watch what this thread's runs do to the connections they open."""
    _mine.opened = {}
    _mine.used = set()
    _mine.changed = set()
    _mine.cursors = WeakSet()  # cursors that have sent a statement to PostgreSQL
    connection_created.connect(_watch_new, dispatch_uid="django_durable.worker.pool.threads")


def _list_open() -> list[BaseDatabaseWrapper]:
    return [connection for connection in _mine.opened.values() if connection.connection is not None]


def refresh_connections() -> None:
    """Close broken or expired connections. Called before each run."""
    for connection in _list_open():
        if _is_ended_by_server(connection):
            discard_connection(connection.alias)
        connection.close_if_unusable_or_obsolete()


def _is_ended_by_server(connection: BaseDatabaseWrapper) -> bool:
    """Return whether the server has closed this idle connection, without blocking or sending anything."""
    if connection.vendor == "postgresql":
        try:
            connection.connection.pgconn.consume_input()  # reads the server's last error message, if any
            connection.connection.pgconn.consume_input()  # raises at the end of the stream
        except OperationalError:
            return True
    return False


def _close_idle(*, expects_run: bool) -> None:
    """Close the connections that an idle thread must not keep."""
    refresh_connections()
    for connection in _list_open():
        if retry.is_connection_wanted() or (_is_short_lived(connection) and not expects_run):
            connection.close()


def lend_connections() -> None:
    """Close the connections that a waiting run can spare, if they belong to a pool or others want one."""
    for connection in list(getattr(_mine, "opened", {}).values()):
        is_scarce = retry.is_connection_wanted() or getattr(connection, "pool", None)
        if is_scarce and _is_spare(connection):
            _close_for_now(connection)


def _close_spare_connections() -> bool:
    """Close all of this thread's connections, or none if its run still needs one. Return whether it did."""
    opened = _list_open()
    if not all(map(_is_spare, opened)):
        return False
    for connection in opened:
        _close_for_now(connection)
    return True


def _close_for_now(connection: BaseDatabaseWrapper) -> None:
    connection.close()
    retry.watch_connection(connection.alias)  # The reconnect that follows must not look like an outage.


def _is_spare(connection: BaseDatabaseWrapper) -> bool:
    """Return whether the run has no transaction, open cursor or session change on this connection."""
    raw = connection.connection
    if raw is None or connection.vendor != "postgresql" or _is_left_changed(connection):
        return False
    return connection.autocommit and all(each.closed or each.connection is not raw for each in _mine.cursors)


def reset_connections() -> None:
    """Undo a run's changes to this thread's sessions. Called after each run."""
    if not _mine.opened:
        return
    try:
        _undo_changes()
    except Exception:
        logger.exception("Could not reset the connections of a thread; closing them")
        connections.close_all()


def _undo_changes() -> None:
    for connection in list(_mine.opened.values()):
        compat.clear_query_log(connection)
        if _is_left_changed(connection):
            _abandon(connection)
        elif retry.is_connection_wanted():
            connection.close()
        elif connection.alias in _mine.used:
            connection.close_if_unusable_or_obsolete()
    _mine.used.clear()
    _mine.cursors.clear()


def _is_left_changed(connection: BaseDatabaseWrapper) -> bool:
    """Return whether a run changed the session or left a transaction open, without sending a query."""
    if connection.in_atomic_block or connection.alias in _mine.changed:
        return True
    raw = connection.connection
    if raw is None or connection.vendor != "postgresql" or raw.closed:
        return False
    if raw.info.transaction_status != TransactionStatus.IDLE:
        return True
    level = connection.settings_dict["OPTIONS"].get("isolation_level")
    return bool(raw.isolation_level != (None if level is None else IsolationLevel(level)))


def _abandon(connection: BaseDatabaseWrapper) -> None:
    """Discard a connection. The server rolls back any open transaction, and the next use reconnects."""
    with suppress(Error, AttributeError):
        connection.connection.close()  # Close the driver's connection first, so that a pool can't reuse it.
    with suppress(Error):
        compat.forget_connection(connection)
    _mine.opened.pop(connection.alias, None)
    _mine.changed.discard(connection.alias)


def _watch_new(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    if not hasattr(_mine, "changed") or connections[connection.alias] is not connection:
        return  # The connection belongs to another thread, or a run created it separately.
    _mine.opened[connection.alias] = connection
    _mine.used.add(connection.alias)
    compat.add_execute_wrapper(connection, _watch_query)
    if _is_short_lived(connection):
        # Starting a server process for each run would cost more than the run itself.
        compat.ignore_max_age(connection)


def _is_short_lived(connection: BaseDatabaseWrapper) -> bool:
    """Return whether Django would open this connection anew for each request."""
    return connection.settings_dict["CONN_MAX_AGE"] == 0 and not getattr(connection, "pool", None)


def _watch_query(execute: Callable[..., Any], sql: Any, params: Any, many: bool, context: Any) -> Any:
    """Record each statement's cursor, and whether the statement changes the session."""
    connection, text = context["connection"], _as_string(sql)
    is_first_use = connection.alias not in _mine.used  # of a connection that an earlier run has opened
    _mine.used.add(connection.alias)
    # django-tenants sets the search path again before the next run's first statement.
    is_undone = OWN_QUERY.search(text) or (TENANT_SWITCH.fullmatch(text) and has_tenants(connection))
    if not is_undone and changes_session(text):
        _mine.changed.add(connection.alias)
    if connection.vendor == "postgresql":
        _mine.cursors.add(context["cursor"].cursor)
    try:
        return execute(sql, params, many, context)
    except Error as error:
        if is_first_use and is_connection_lost(error):
            # It died silently while the worker kept it. That is not the run's fault, on any database.
            retry.mark_as_stale(error)
            _mine.used.discard(connection.alias)  # If the error is ignored, the next one is an outage too.
            if not connection.in_atomic_block:  # A block discards it, when its rollback fails.
                discard_connection(connection.alias)
        raise


def _as_string(sql: Any) -> str:
    if isinstance(sql, bytes):
        return sql.decode(errors="replace")
    return str(sql.as_string(None) if hasattr(sql, "as_string") else sql)
