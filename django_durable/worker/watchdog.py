"""Frees a worker from a database server that has stopped answering.

The kernel of a frozen server still answers TCP keepalives, so its connections never fail by themselves.
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Mapping
from typing import Any
from weakref import WeakKeyDictionary

from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from psycopg import Connection

from django_durable.database import statements
from django_durable.worker.background_loop import Job, JobThread, cut
from django_durable.workflows.context import enclosing_workflow

MIN_STUCK_AFTER = 5.0  # seconds; a tick is stuck once it takes longer than both this and a lease
STUCK = "%s has waited %.0f s for the database; its connection is cut"
MOVED = "Database %r now leads to another server. Closing %d connections to the one that stopped answering."

logger = logging.getLogger("django_durable.worker")


class Watchdog:
    """Cuts the connections of job threads that are stuck. The worker's main loop calls `check`."""

    def __init__(
        self,
        threads: Mapping[str, JobThread],
        lease: float,
        *,
        on_cut: Callable[[], None],
        on_heartbeat_waiting: Callable[[], None],
    ) -> None:
        self.threads = threads
        self.stuck_after = max(lease, MIN_STUCK_AFTER)
        self.on_cut = on_cut
        self.on_heartbeat_waiting = on_heartbeat_waiting
        self._checked_at = self._responsive_since = time.monotonic()

    def check(self) -> None:
        now = time.monotonic()
        # A long gap means that this process was stopped, or that native code held the GIL. The threads
        # stood still as well, so that time says nothing about the database.
        if now - self._checked_at > self.stuck_after / 2:
            self._responsive_since = now
        self._checked_at = now
        for thread in self.threads.values():
            if not thread.is_waiting_for_database:
                continue
            waited = min(thread.stuck_for, now - self._responsive_since)
            if thread.name == "heartbeat" and waited > 1:
                self.on_heartbeat_waiting()
            if waited > self.stuck_after:
                logger.error(STUCK, thread.name, waited, extra={"event": "stuck"})
                thread.cut_connection()
                self.on_cut()


class LeaveFrozenServer(Job):
    """Cuts the worker's remaining connections once a stuck thread has reconnected to another server.

    The watchdog cannot do that for slots, because the query of a step may take any time. Their runs then
    continue as after any other outage.
    """

    name = "failover"

    def __init__(self, using: str, lease: float, wake: Callable[[], None]) -> None:
        self.using = using
        self.lease = lease
        self.wake = wake
        self._server: object = None
        self._cut_at: float | None = None
        self._opened_at: WeakKeyDictionary[Connection[Any], float] = WeakKeyDictionary()
        self._lock = threading.Lock()
        connection_created.connect(self._remember)

    def note_cut(self) -> None:
        if self._cut_at is None:
            self._cut_at = time.monotonic()
        self.wake()

    def tick(self) -> float:
        ((started,),) = statements.fetch("select_server_start", {}, self.using)
        info = connections[self.using].connection.info
        former, self._server = self._server, (started, info.hostaddr, info.port)
        cut_at, self._cut_at = self._cut_at, None
        if cut_at is not None and self._server != former:
            self._cut_older_than(cut_at)
        return self.lease

    def finish(self) -> None:
        connection_created.disconnect(self._remember)

    def _remember(self, connection: BaseDatabaseWrapper, **_: object) -> None:
        """Remember a connection of the worker. Those of a web server in the same process are left alone."""
        is_ours = threading.current_thread().name.startswith("durable-") or enclosing_workflow() is not None
        if is_ours and connection.alias == self.using:
            with self._lock:
                self._opened_at.setdefault(connection.connection, time.monotonic())

    def _cut_older_than(self, instant: float) -> None:
        with self._lock:
            old = [
                raw for raw, opened_at in self._opened_at.items() if opened_at < instant and not raw.closed
            ]
        if old:
            logger.warning(MOVED, self.using, len(old), extra={"event": "failover", "database": self.using})
        for raw in old:
            cut(raw)
