"""The threads that execute sync runs and the blocking calls of async runs.

When a thread takes a run and sees that more are waiting, it wakes or starts another thread. As a result,
short runs use only a few threads, with little contention, while runs that block get a thread each.

Each thread for blocking calls has one connection to each database, which the async runs share. A call that
leaves a transaction open therefore fails, and any other change to the session is undone before the next call.
"""

from __future__ import annotations

import logging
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
from django_durable.database.retry import remember_outage, watch_connection
from django_durable.exceptions import TransactionLeftOpen
from django_durable.worker.pool.connections import (
    adopt_thread,
    close_idle,
    idle_timeout,
    leave_clean,
    refresh,
)
from django_durable.workflows.runner import Execution
from django_durable.workflows.runtime.context import current

P = ParamSpec("P")
R = TypeVar("R")

logger = logging.getLogger("django_durable.worker")


class SlotThreads:
    """Up to `most` threads, each of which calls `execute` with one run at a time."""

    def __init__(self, most: int, execute: Callable[[Execution], object]) -> None:
        self.most = most
        self._execute = execute
        self._waiting: deque[Execution] = deque()
        self._threads: list[threading.Thread] = []
        self._sleeping = 0
        self._wakes: SimpleQueue[None] = SimpleQueue()
        self._is_one_waking = False
        self._is_open = True
        self._lock = threading.Lock()  # guards changes to `_threads` and `_sleeping`

    def __len__(self) -> int:
        """Return the number of runs that no thread has started."""
        return len(self._waiting)

    def add(self, runs: list[Execution]) -> bool:
        """Queue the runs for the threads. Return False if no thread exists or can be started."""
        self._waiting.extend(runs)
        self._wake_another()
        if self._threads:
            return True
        self._waiting.clear()
        return False

    def take_back(self) -> list[Execution]:
        """Remove and return the runs that no thread has started."""
        runs: list[Execution] = []
        while (run := self._next()) is not None:
            runs.append(run)
        return runs

    def close(self) -> None:
        """Let each thread end once no runs are waiting."""
        self._is_open = False
        for _ in range(self.most):
            self._wakes.put(None)

    def join(self, deadline: float) -> bool:
        """Wait for all threads until the monotonic `deadline`. Return False if one is still busy."""
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in self._threads)

    def _next(self) -> Execution | None:
        try:
            return self._waiting.popleft()
        except IndexError:
            return None

    def _wake_another(self) -> None:
        """Wake or start one thread, unless one is already waking up. That one wakes the next if needed."""
        if self._is_one_waking:
            return
        if self._sleeping:
            self._is_one_waking = True
            self._wakes.put(None)
        elif len(self._threads) < self.most:
            self._start_one()

    def _start_one(self) -> None:
        with self._lock:
            if len(self._threads) >= self.most:
                return
            self._is_one_waking = True
            thread = threading.Thread(target=self._work, name=f"durable-slot-{len(self._threads) + 1}")
            try:
                thread.start()
            except RuntimeError as error:  # The OS is out of threads. The existing ones keep working.
                self._is_one_waking = False
                extra = {"event": "no_thread", "threads": len(self._threads)}
                logger.error("no thread can be started for another slot: %s", error, extra=extra)
            else:
                self._threads.append(thread)

    def _work(self) -> None:
        adopt_thread()
        try:
            while True:
                self._is_one_waking = False
                while (run := self._next()) is not None:
                    if self._waiting:
                        self._wake_another()
                    self._execute(run)
                if not self._is_open:
                    return
                self._sleep()
        finally:
            connections.close_all()

    def _sleep(self) -> None:
        """Block until a run may be waiting."""
        with self._lock:
            self._sleeping += 1
        try:
            while not self._waiting:
                try:
                    self._wakes.get(timeout=idle_timeout())
                except Empty:
                    close_idle()
                else:
                    return
        finally:
            with self._lock:
                self._sleeping -= 1


class DatabaseThreads:
    """Up to `count` threads for the blocking calls of async runs, started on demand."""

    def __init__(self, count: int, using: str) -> None:
        self.count = count
        self.using = using
        self._calls: SimpleQueue[_BlockingCall | None] = SimpleQueue()
        self._threads: list[threading.Thread] = []
        self._lock = threading.Lock()
        self._under_way = 0

    def serve_this_task(self) -> None:
        """Route the thread-sensitive calls of the current task and its subtasks to these threads."""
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
        """Stop the threads once the pending calls are done."""
        for _ in self._threads:
            self._calls.put(None)

    def join(self, deadline: float) -> bool:
        """Wait for the threads until the monotonic `deadline`. Return False if one is still busy."""
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in self._threads)

    def _start_thread(self) -> None:
        name = f"durable-database-{len(self._threads) + 1}"
        thread = threading.Thread(target=self._work, name=name, daemon=True)
        thread.start()
        self._threads.append(thread)

    def _work(self) -> None:
        adopt_thread()
        try:
            while True:
                try:
                    call = self._calls.get(timeout=idle_timeout())
                except Empty:
                    close_idle()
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
    """The threads behind `asyncio.to_thread()`.

    They close their connections after each call, because the worker's connection budget doesn't include them.
    """

    def __init__(self, using: str) -> None:
        super().__init__(thread_name_prefix="asyncio")
        self.using = using

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        def call_and_close() -> R:
            watch_connection(self.using)
            try:
                return function(*args, **kwargs)
            except Error as error:
                remember_outage(error, self.using)
                raise
            finally:
                connections.close_all()

        # Pass on the body's context, so that a durable call on that thread raises an error.
        if current() is not None:
            return super().submit(copy_context().run, call_and_close)
        return super().submit(call_and_close)


class _BlockingCall:
    """A blocking call, and the callback to run when it has ended."""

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
        refresh()
        watch_connection(using)
        try:
            result = self._function()
            _refuse_open_transaction()
        except BaseException as error:
            remember_outage(error, using)
            leave_clean()
            self._future.set_exception(error)
            del self  # Break the reference cycle: the error's traceback holds this frame.
        else:
            leave_clean()
            self._future.set_result(result)


def _refuse_open_transaction() -> None:
    for connection in connections.all(initialized_only=True):
        if connection.in_atomic_block or (connection.connection and not connection.get_autocommit()):
            raise TransactionLeftOpen(connection.alias)
