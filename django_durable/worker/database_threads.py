"""Runs the blocking calls of all async runs (ORM, sync steps, checkpoints) on a fixed set of threads.

A thread has one connection to each database, which the runs share. So a call that leaves a transaction open
fails, and what else it changed about its session is undone before the next call.
"""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import Executor, Future
from contextvars import copy_context
from functools import partial
from queue import Empty, SimpleQueue
from typing import Any, ParamSpec, TypeVar

from asgiref.sync import SyncToAsync, ThreadSensitiveContext
from django.db import Error, connections

from django_durable.database import tenants
from django_durable.database.outages import note_connection, note_outage
from django_durable.exceptions import TransactionLeftOpen
from django_durable.worker import clean_between_runs
from django_durable.workflows.context import current

P = ParamSpec("P")
R = TypeVar("R")


class DatabaseThreads:
    """At most `count` threads, started when they are needed."""

    def __init__(self, count: int, using: str) -> None:
        self.count = count
        self.using = using
        self._calls: SimpleQueue[_BlockingCall | None] = SimpleQueue()
        self._threads: list[threading.Thread] = []
        self._lock = threading.Lock()
        self._under_way = 0

    def serve_this_task(self) -> None:
        """Send the thread-sensitive calls of the current task, and of tasks that it starts, here."""
        context = ThreadSensitiveContext()
        SyncToAsync.thread_sensitive_context.set(context)
        SyncToAsync.context_to_thread_executor[context] = OneAtATime(self)

    def put(self, call: _BlockingCall) -> None:
        with self._lock:
            self._under_way += 1
            if self._under_way > len(self._threads) and len(self._threads) < self.count:
                self._start_thread()
        self._calls.put(call)

    def close(self) -> None:
        """End the threads once the calls that wait are done."""
        for _ in self._threads:
            self._calls.put(None)

    def join(self, deadline: float) -> bool:
        """Wait for the threads until a monotonic instant; False if one is still busy then."""
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in self._threads)

    def _start_thread(self) -> None:
        name = f"durable-database-{len(self._threads) + 1}"
        thread = threading.Thread(target=self._work, name=name, daemon=True)
        thread.start()
        self._threads.append(thread)

    def _work(self) -> None:
        clean_between_runs.adopt_thread()
        try:
            while True:
                try:
                    call = self._calls.get(timeout=clean_between_runs.idle_timeout())
                except Empty:
                    clean_between_runs.close_idle()
                    continue
                if call is None:
                    return
                call.make(self.using)
                with self._lock:
                    self._under_way -= 1
        finally:
            connections.close_all()


class OneAtATime(Executor):
    """Executes the calls of one run in sequence, each on any free thread."""

    def __init__(self, threads: DatabaseThreads) -> None:
        self._threads = threads
        self._waiting: deque[_BlockingCall] = deque()
        self._is_busy = False
        self._lock = threading.Lock()

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        future: Future[R] = Future()
        call = _BlockingCall(future, partial(tenants.bind(function), *args, **kwargs), self._next)
        with self._lock:
            if self._is_busy:
                self._waiting.append(call)
                return future
            self._is_busy = True
        self._threads.put(call)
        return future

    def _next(self) -> None:
        with self._lock:
            if not self._waiting:
                self._is_busy = False
                return
            call = self._waiting.popleft()
        self._threads.put(call)


class ClosingThreads(tenants.TenantThreadPool):
    """The threads of `asyncio.to_thread`. They keep no connection, as the worker's budget counts none."""

    def __init__(self, using: str) -> None:
        super().__init__(thread_name_prefix="asyncio")
        self.using = using

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        def call_and_close() -> R:
            note_connection(self.using)
            try:
                return function(*args, **kwargs)
            except Error as error:
                note_outage(error, self.using)
                raise
            finally:
                connections.close_all()

        if current() is not None:  # With the body's context, a durable call on this thread is refused.
            return super().submit(copy_context().run, call_and_close)
        return super().submit(call_and_close)


class _BlockingCall:
    """One call, and what to do when it has ended."""

    __slots__ = ("_function", "_future", "_then")

    def __init__(self, future: Future[Any], function: Callable[[], Any], then: Callable[[], None]) -> None:
        self._future = future
        self._function = function
        self._then = then

    def make(self, using: str) -> None:
        try:
            if self._future.set_running_or_notify_cancel():
                self._make(using)
        finally:
            self._then()

    def _make(self, using: str) -> None:
        clean_between_runs.refresh()
        note_connection(using)
        try:
            result = self._function()
            _refuse_open_transaction()
        except BaseException as error:
            note_outage(error, using)
            clean_between_runs.leave_clean()
            self._future.set_exception(error)
            del self  # the error's traceback holds this frame
        else:
            clean_between_runs.leave_clean()
            self._future.set_result(result)


def _refuse_open_transaction() -> None:
    for connection in connections.all(initialized_only=True):
        if connection.in_atomic_block or (connection.connection and not connection.get_autocommit()):
            raise TransactionLeftOpen(connection.alias)
