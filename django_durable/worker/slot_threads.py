"""Executes sync runs on threads that share one in-memory queue.

A thread that takes a run and sees more waiting wakes or starts another thread. So short runs use only a few
threads, with little contention, while runs that block get a thread each.
"""

from __future__ import annotations

import logging
import threading
import time
from collections import deque
from collections.abc import Callable
from queue import Empty, SimpleQueue

from django.db import connections

from django_durable.worker import clean_between_runs
from django_durable.workflows.active_executions import Execution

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
        """How many runs no thread has begun."""
        return len(self._waiting)

    def add(self, runs: list[Execution]) -> bool:
        """Queue the runs for the threads. Returns False if no thread exists or can be started."""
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
        """Wait for all threads until a monotonic instant; False if one is still busy then."""
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in self._threads)

    def _next(self) -> Execution | None:
        try:
            return self._waiting.popleft()
        except IndexError:
            return None

    def _wake_another(self) -> None:
        """Wake or start one thread, unless one is waking already; it wakes the next if needed."""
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
            except RuntimeError as error:  # the OS is out of threads; the existing ones continue
                self._is_one_waking = False
                extra = {"event": "no_thread", "threads": len(self._threads)}
                logger.error("no thread can be started for another slot: %s", error, extra=extra)
            else:
                self._threads.append(thread)

    def _work(self) -> None:
        clean_between_runs.adopt_thread()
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
                    self._wakes.get(timeout=clean_between_runs.idle_timeout())
                except Empty:
                    clean_between_runs.close_idle()
                else:
                    return
        finally:
            with self._lock:
                self._sleeping -= 1
