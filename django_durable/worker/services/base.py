"""Runs periodic jobs on a background thread, wakes them, and logs their failures."""

from __future__ import annotations

import logging
import math
import random
import socket
import threading
import time
from collections.abc import Callable, Hashable
from contextlib import suppress
from typing import Any

import psycopg
from django.db import InterfaceError, OperationalError, connections
from django.db.backends.base.base import BaseDatabaseWrapper

from django_durable.database.errors import (
    ErrorKind,
    classify_error,
    discard_connection,
    get_sqlstate,
    is_unavailable,
)
from django_durable.database.retry import is_connection_wanted
from django_durable.exceptions.messages import first_line
from django_durable.worker.wakeups import Wakeup

LOST = "lost the database %r; all work waits for it: %s"
CAUSES: dict[ErrorKind | None, str] = {
    ErrorKind.READ_ONLY: "the database %r takes no writes; all work waits for it: %s",
    ErrorKind.SERVER_FULL: "the database %r is out of disk or memory; all work waits for it: %s",
}

SHORTEST_PAUSE = 0.05
LONGEST_PAUSE = 5.0
# Jitter shortens a back-off to as little as this fraction, so that workers don't all reconnect at once.
SPREAD = 0.5

logger = logging.getLogger("django_durable.worker")


class FailureLog:
    """Counts and logs the failures of one job since its last success."""

    def __init__(self, what: str) -> None:
        self.what = what
        self.failures = 0
        self._since = 0.0
        self._logged: set[Hashable] = set()

    def failed(self, error: BaseException) -> None:
        if not self.failures:
            self._since = time.monotonic()
        self.failures += 1
        kind = (type(error), get_sqlstate(error))
        if kind not in self._logged:
            self._logged.add(kind)
            extra = {"event": "failure", "duty": self.what, "sqlstate": kind[1]}
            logger.error("%s failed; it is tried again: %s", self.what, error, exc_info=error, extra=extra)

    def succeeded(self) -> None:
        if not self.failures:
            return
        if self._logged:
            seconds = time.monotonic() - self._since
            extra = {"event": "recovered", "duty": self.what, "seconds": seconds, "failures": self.failures}
            logger.info(
                "%s works again after %d failures, %.1f s", self.what, self.failures, seconds, extra=extra
            )
        self.failures = 0
        self._logged.clear()

    def excused(self) -> None:
        """Count a failure that is logged elsewhere."""
        self._since = self._since if self.failures else time.monotonic()
        self.failures += 1


class OutageLog:
    """Logs an outage once for all threads that notice it, and again when its cause changes.

    After a failover the connections are lost first, and the new ones may lead to a read-only server.
    """

    def __init__(self) -> None:
        self._away: set[object] = set()
        self._logged: set[str] = set()
        self._since = 0.0
        self._lock = threading.Lock()

    def began(self, part: object, alias: str, error: BaseException) -> None:
        message = CAUSES.get(classify_error(error), LOST)
        with self._lock:
            if not self._away:
                self._since = time.monotonic()
                self._logged.clear()
            self._away.add(part)
            if message in self._logged:
                return
            self._logged.add(message)
        logger.warning(message, alias, first_line(error), extra={"event": "outage", "database": alias})

    def ended(self, part: object, alias: str) -> None:
        with self._lock:
            if part not in self._away:
                return
            self._away.discard(part)
            if self._away:
                return
            seconds = time.monotonic() - self._since
        extra = {"event": "outage_over", "database": alias, "seconds": seconds}
        logger.info("the database %r is back after %.1f s", alias, seconds, extra=extra)


def cut(raw: psycopg.Connection[Any]) -> None:
    """Shut down the socket of a connection, which another thread may be waiting on."""
    with suppress(OSError, psycopg.Error), socket.socket(fileno=socket.dup(raw.fileno())) as duplicate:
        duplicate.shutdown(socket.SHUT_RDWR)


class Job:
    """Work that a `JobThread` does periodically."""

    name = "job"

    def tick(self) -> float:
        """Do one unit of work. Return the seconds until the next tick, or infinity to wait for a wake-up."""
        raise NotImplementedError

    def finish(self) -> None:
        """Clean up when the thread stops. An error is logged and does not block the shutdown."""


class JobTimer:
    """Tracks when a job is due next, and how often it has failed since its last success."""

    def __init__(self, job: Job) -> None:
        self.job = job
        self.failure_log = FailureLog(job.name)
        self.due = 0.0
        self.woken = False

    def is_due(self, now: float) -> bool:
        """Return whether the job should run now. A wake-up doesn't shorten the back-off after a failure."""
        return now >= self.due or (self.woken and not self.failure_log.failures)

    def due_in(self, now: float) -> float:
        return 0.0 if self.is_due(now) else self.due - now


class JobThread:
    """Runs jobs on its own thread and database connection until it is stopped.

    `start` and `stop` may be called in any order, any number of times. A job that raises is retried after a
    back-off, and each kind of error is logged once. A lost connection is closed, so the retry reconnects.
    """

    def __init__(
        self,
        name: str,
        *jobs: Job,
        using: str,
        outages: OutageLog | None = None,
        longest_pause: float = LONGEST_PAUSE,
        interrupt: Callable[[], None] | None = None,
        gives_way: bool = False,
        on_outage: Callable[[], None] = lambda: None,
    ) -> None:
        """Set up the thread without starting it.

        If `gives_way` is true, the thread closes its connection between rounds while a run is waiting for
        one.
        """
        self.name = name
        self.using = using
        self.longest_pause = longest_pause
        self.rounds = 0
        self._timers = [JobTimer(job) for job in jobs]
        self._outages = outages or OutageLog()
        self._interrupt = interrupt
        self._gives_way = gives_way
        self._on_outage = on_outage
        self._wakeup = Wakeup()
        self._lock = threading.Lock()
        self._thread: threading.Thread | None = None
        self._stopping = False
        self._ticking_since: float | None = None
        self._connection: BaseDatabaseWrapper | None = None

    def start(self) -> None:
        while True:
            with self._lock:
                thread = self._thread
                if thread is None or not thread.is_alive() or thread is threading.current_thread():
                    self._begin(thread)
                    return
                if not self._stopping:
                    return
            thread.join()

    def stop(self, timeout: float | None = None) -> bool:
        """Stop after the current tick. Return False if that takes longer than `timeout` seconds."""
        self.ask_to_stop()
        thread = self._thread
        if thread is None or thread is threading.current_thread():
            return True
        thread.join(timeout)
        return not thread.is_alive()

    def ask_to_stop(self) -> None:
        with self._lock:
            self._stopping = True
        self._interrupt_sleep()

    def wake(self, job: Job | None = None) -> None:
        """Wake one job, or all jobs."""
        for timer in self._timers:
            if job is None or timer.job is job:
                timer.woken = True
        self._interrupt_sleep()

    @property
    def is_alive(self) -> bool:
        thread = self._thread
        return thread is not None and thread.is_alive()

    @property
    def is_stopping(self) -> bool:
        return self._stopping

    @property
    def stuck_for(self) -> float:
        """The seconds since the current tick began, or 0 between ticks."""
        since = self._ticking_since
        return 0.0 if since is None else time.monotonic() - since

    @property
    def is_waiting_for_database(self) -> bool:
        """Whether a tick is connecting, or waiting for the answer to a query."""
        if self._ticking_since is None:
            return False
        raw = getattr(self._connection, "connection", None)
        return raw is None or raw.lock.locked()

    def cut_connection(self) -> None:
        """Shut down the database socket, so that a query that hangs in a tick fails."""
        raw = getattr(self._connection, "connection", None)
        if raw is not None:
            cut(raw)

    def _begin(self, ended: threading.Thread | None) -> None:
        self._stopping = False
        if ended is threading.current_thread():
            return
        for timer in self._timers:
            timer.due, timer.woken = 0.0, False
        self.rounds = 0
        self._thread = threading.Thread(target=self._run, name=f"durable-{self.name}")
        self._thread.start()

    def _interrupt_sleep(self) -> None:
        self._wakeup.set()
        if self._interrupt is not None:
            self._interrupt()

    def _run(self) -> None:
        self._connection = connections[self.using]
        try:
            while not self._stopping:
                self._round()
                if not self._stopping:
                    self._wakeup.wait(self._next_due_in())
        finally:
            self._finish()

    def _round(self) -> None:
        for timer in self._timers:
            if self._stopping:
                return
            if timer.is_due(time.monotonic()):
                self._take(timer)
        if self._gives_way and is_connection_wanted():
            connections[self.using].close()
        self.rounds += 1

    def _take(self, timer: JobTimer) -> None:
        timer.woken = False
        self._ticking_since = time.monotonic()
        try:
            due_in = timer.job.tick()
        except BaseException as error:  # A thread has no caller that could handle the error.
            due_in = self._failed(timer, error)
        else:
            self._succeeded(timer)
        self._ticking_since = None
        timer.due = time.monotonic() + due_in

    def _next_due_in(self) -> float:
        now = time.monotonic()
        return min((timer.due_in(now) for timer in self._timers), default=math.inf)

    def _succeeded(self, timer: JobTimer) -> None:
        if timer.failure_log.failures:
            timer.failure_log.succeeded()
            self._outages.ended(timer, self.using)

    def _failed(self, timer: JobTimer, error: BaseException) -> float:
        is_away = is_unavailable(error)
        if is_away:
            timer.failure_log.excused()
            self._outages.began(timer, self.using, error)
            self._on_outage()
        else:
            timer.failure_log.failed(error)
        if is_away or isinstance(error, OperationalError | InterfaceError):
            discard_connection(self.using)
        pause = min(SHORTEST_PAUSE * 2.0 ** min(timer.failure_log.failures - 1, 16), self.longest_pause)
        return pause * random.uniform(SPREAD, 1.0)

    def _finish(self) -> None:
        for timer in self._timers:
            try:
                self._let_finish(timer.job)
            except Exception as error:
                extra = {"event": "unfinished", "duty": timer.job.name}
                logger.warning("%s could not finish: %s", timer.job.name, error, extra=extra)
        self._connection = None
        connections.close_all()

    def _let_finish(self, job: Job) -> None:
        try:
            job.finish()
        except (OperationalError, InterfaceError):
            discard_connection(self.using)  # The connection may have died while it was idle.
            job.finish()
