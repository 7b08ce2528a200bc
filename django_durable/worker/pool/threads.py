"""The threads that execute sync runs and the blocking calls of async runs.

When a thread takes an item and sees that more are waiting, it wakes or starts another thread. As a result,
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
from typing import Any, Generic, ParamSpec, TypeVar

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
from django_durable.workflows.runtime.context import current

P = ParamSpec("P")
R = TypeVar("R")
T = TypeVar("T")

logger = logging.getLogger("django_durable.worker")


class ThreadPool(Generic[T]):
    """Up to `size` threads, started on demand, each of which calls `handle` with one item at a time.

    Unlike the threads of a `ThreadPoolExecutor`, they close their database connections while they are idle.
    """

    def __init__(
        self, name: str, size: int, handle: Callable[[T], object], *, daemon: bool | None = None
    ) -> None:
        self.name = name
        self.size = size
        self.daemon = daemon
        self._handle = handle
        self._waiting: deque[T] = deque()
        self._threads: list[threading.Thread] = []
        self._sleeping = 0
        self._wakes: SimpleQueue[None] = SimpleQueue()
        self._is_one_waking = False
        self._is_open = True
        self._lock = threading.Lock()  # guards changes to `_threads` and `_sleeping`

    def __len__(self) -> int:
        """Return the number of items that no thread has started."""
        return len(self._waiting)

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
        self._is_open = False
        for _ in range(self.size):
            self._wakes.put(None)

    def join(self, deadline: float) -> bool:
        """Wait for all threads until the monotonic `deadline`. Return False if one is still busy."""
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in self._threads)

    def _take(self) -> T | None:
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
        elif len(self._threads) < self.size:
            self._start_thread()

    def _start_thread(self) -> None:
        with self._lock:
            if len(self._threads) >= self.size:
                return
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
        adopt_thread()
        try:
            while True:
                self._is_one_waking = False
                while (item := self._take()) is not None:
                    if self._waiting:
                        self._wake_another()
                    self._handle(item)
                if not self._is_open:
                    return
                self._sleep()
        finally:
            connections.close_all()

    def _sleep(self) -> None:
        """Block until an item may be waiting."""
        with self._lock:
            self._sleeping += 1
        try:
            while not self._waiting:
                try:
                    return self._wakes.get(timeout=idle_timeout())
                except Empty:
                    close_idle()
        finally:
            with self._lock:
                self._sleeping -= 1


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
        return future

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
        refresh()
        watch_connection(self._using)
        try:
            result = function()
            for connection in connections.all(initialized_only=True):
                if connection.in_atomic_block or (connection.connection and not connection.get_autocommit()):
                    raise TransactionLeftOpen(connection.alias)
        except BaseException as error:
            remember_outage(error, self._using)
            leave_clean()
            future.set_exception(error)
            del future  # Break the reference cycle: the error's traceback holds this frame.
        else:
            leave_clean()
            future.set_result(result)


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
