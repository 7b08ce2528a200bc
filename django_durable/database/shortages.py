"""Shares scarce connections between the threads of a process.

If no connection is free, the code waits at the query that needs one, and the other threads close theirs as
soon as they can.
"""

import logging
import os
import time
from collections.abc import Callable, Iterator
from concurrent import futures
from contextlib import AbstractContextManager, ExitStack, contextmanager
from contextvars import copy_context
from itertools import count
from typing import Any

from django.db import connections
lazy import psycopg

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread
from django_durable.core.retry import Backoff
from django_durable.database.connections import try_connecting
from django_durable.database.errors import is_connection_shortage, is_pool_error
from django_durable.exceptions.messages import first_line

SHORTAGE_BACKOFF = Backoff(0.02, 0.5, jitter=0.5)
LONG_WAIT = 2.0  # seconds after which a wait for a connection is logged, and gets priority over newer ones
SHORTAGE = "A run is waiting for a free connection to database %r: %s"

# Surrounds a wait for a connection. It yields a function that raises an exception if the wait must end.
WaitGuard = Callable[[], AbstractContextManager[Callable[[], None]]]

logger = logging.getLogger("django_durable.outages")

_waiting_since: dict[object, float] = {}  # an entry for each wait for a connection; times are monotonic


@contextmanager
def requesting_connection(since: float | None = None) -> Iterator[None]:
    """Mark the caller as waiting for a database connection for the duration of the block.

    The other threads of this process respond by closing their idle connections.
    """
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


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_waiting_since.clear)


class ConnectionWait(ExitStack):
    """A context manager that tracks a thread's wait for a free database connection.

    Call `check()` after each failed attempt to connect.
    """

    def __init__(self, using: str, guard: WaitGuard, release_wanted_connections: Callable[[], None]) -> None:
        super().__init__()
        self.began = time.monotonic()
        self.using = using
        self._release_connections = release_wanted_connections
        self._guard = guard
        self._check: Callable[[], None] | None = None
        self._is_logged = False

    def check(self, reason: str) -> None:
        """Handle a failed attempt to connect by asking the other threads to close their idle connections."""
        if self._check is None:
            self.enter_context(requesting_connection(self.began))
            self._check = self.enter_context(self._guard())
        if not self._is_logged and time.monotonic() - self.began > LONG_WAIT:
            self._is_logged = True
            extra = {"event": "connection_wait", "database": self.using}
            logger.warning(SHORTAGE, self.using, reason, extra=extra)
        self._release_connections()  # This thread's other databases may share the limit.
        self._check()  # This raises an exception if the waiting run has to stop.


def connect_when_free(connect: Callable[[], Any], pool: Any, wait: ConnectionWait) -> Any:
    """Call `connect`, and repeat it for as long as the server or the pool has no free connection."""
    with wait:
        if pool is None and wait.began - (get_oldest_request() or wait.began) > LONG_WAIT:
            time.sleep(SHORTAGE_BACKOFF.longest)  # Let the thread that has waited longer connect first.
        for failures in count(1):
            try:
                return connect() if pool is None else _take_from_pool(connect, pool, wait)
            except Exception as error:
                if not is_connection_shortage(error):
                    raise
                if is_pool_error(error):
                    # An outage also makes a pool time out, so try to connect without the pool.
                    is_down = probe_for_outage(wait.using)
                    if is_down:
                        raise
                reason = first_line(error)
            wait.check(reason)
            time.sleep(SHORTAGE_BACKOFF.delay(failures))


def probe_for_two_connections(using: str, pool: Any) -> bool:
    """Return whether two connections are free. Without a pool, find out by opening them."""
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
    """Take a connection from the pool by calling `connect`.

    A wait for an empty pool can't be interrupted, so it happens on another thread while this one checks
    whether to give up.
    """
    if pool.get_stats()["pool_available"]:
        return connect()
    taken: futures.Future[Any] = futures.Future()

    def take() -> None:
        try:
            taken.set_result(connect())
        except Exception as error:
            taken.set_exception(error)

    def give_back(_: object) -> None:
        if taken.exception() is None:
            pool.putconn(taken.result())

    OwnThread(target=copy_context().run, args=[take], name="durable-pool-wait", daemon=True).start()
    try:
        while not futures.wait([taken], SHORTAGE_BACKOFF.longest).done:
            wait.check("its pool is empty")
    except BaseException:
        taken.add_done_callback(give_back)
        raise
    return taken.result()


def probe_for_outage(using: str) -> bool:
    """Try to connect, and return whether that fails for a reason other than a shortage of connections."""
    try:
        try_connecting(using)
    except psycopg.Error as refusal:
        return not is_connection_shortage(refusal)
    return False
