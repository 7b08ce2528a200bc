"""The one event loop on which a worker runs async workflows, and the async steps of sync workflows.

Module-level clients, pools, semaphores and locks are all bound to this one loop, so runs can share them.
"""

import asyncio
import threading
import time
from collections.abc import Awaitable, Callable, Coroutine
from concurrent.futures import Future, wait
from contextlib import suppress
from typing import Any

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread
from django_durable.database.reuse import release_wanted_connections
from django_durable.runs.caller_context import default_context
from django_durable.worker.pool.threads import SerialExecutor, ThreadPool
from django_durable.workflows.concurrency.event_loop import WorkflowLoop
from django_durable.workflows.runtime.hosting import ClosingThreads
from django_durable.workflows.state.stop import CHECK_INTERVAL, Stop, cancelled_by

DATABASE_THREADS = 8
GRACE = 1.0  # seconds for the `finally` blocks of workflow functions that a shutdown stops


class EventLoop:
    """An asyncio event loop on its own thread, with a thread pool for blocking calls such as ORM queries.

    The loop starts on first use.
    """

    def __init__(self, using: str) -> None:
        self.using = using
        self._threads = ThreadPool("database", DATABASE_THREADS, SerialExecutor.run_next, daemon=True)
        self._loop: Future[WorkflowLoop] = Future()
        self._thread: threading.Thread | None = None
        self._tasks: set[asyncio.Task[None]] = set()
        self._defaults = default_context(using)
        self._lock = threading.Lock()

    @property
    def thread_id(self) -> int | None:
        return None if self._thread is None else self._thread.ident

    def call(self, function: Callable[[], object]) -> None:
        """Schedule `function` on the loop. Thread-safe."""
        loop = self._get_loop()
        with suppress(RuntimeError):  # Nothing can run once the loop is closed.
            loop.call_soon_threadsafe(function)

    def submit(self, work: Awaitable[Any]) -> Future[Any]:
        """Schedule `work` on the loop with the caller's context variables. Return a future for its result."""
        return asyncio.run_coroutine_threadsafe(self._serve(work), self._get_loop())

    def await_step(self, attempt: Awaitable[Any], stop: Stop) -> Any:
        """Execute an async step of a sync workflow on the event loop, wait for it, and return its result."""

        async def await_until_lost() -> Any:
            with cancelled_by(stop):
                return await attempt

        # The step may need one of this thread's idle database connections, if they are scarce.
        release_wanted_connections()
        answer = self.submit(await_until_lost())
        # Wait even if the step is cancelled, or it could overlap with what follows, such as the run's undo.
        while not wait([answer], CHECK_INTERVAL).done:
            release_wanted_connections()
        stop.check()
        return answer.result()

    def start_task(self, work: Coroutine[Any, Any, None]) -> None:
        """Start a task in a fresh context. Call this only on the loop."""
        task = asyncio.get_running_loop().create_task(self._serve(work), context=self._defaults.copy())
        self._tasks.add(task)  # The loop keeps only weak references to its tasks.
        task.add_done_callback(self._tasks.discard)

    def close(self, deadline: float, give_up: Callable[[], object]) -> bool:
        """Close the loop once its tasks have ended. Return False if one is still running.

        If tasks remain at the monotonic `deadline`, `give_up` is called and they get GRACE more seconds.
        """
        if self._thread is None:
            return True
        self.call(lambda: self.start_task(self._close(deadline, give_up)))
        self._thread.join(max(0.0, deadline - time.monotonic()) + GRACE)
        self._threads.close()
        have_ended = self._threads.join(deadline + GRACE)
        return have_ended and not self._thread.is_alive()

    async def _serve(self, work: Awaitable[Any]) -> Any:
        """Await `work`, running its thread-sensitive `sync_to_async()` calls on this loop's thread pool.

        The same goes for the calls of any asyncio task that `work` starts.
        """
        compat.set_sync_executor(SerialExecutor(self._threads, self.using))
        return await work

    async def _close(self, deadline: float, give_up: Callable[[], object]) -> None:
        others = self._tasks - {asyncio.current_task()}
        if others:
            _, left = await asyncio.wait(others, timeout=max(0.0, deadline - time.monotonic()))
            if left:
                give_up()
                await asyncio.wait(left)
        self._loop.result().end()

    def _get_loop(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if self._thread is None:
                thread = OwnThread(target=self._run, name="durable-event-loop", daemon=True)
                thread.start()
                self._thread = thread
        return self._loop.result()

    def _run(self) -> None:
        loop = WorkflowLoop()
        loop.set_default_executor(ClosingThreads(self.using))
        self._loop.set_result(loop)
        loop.serve()
