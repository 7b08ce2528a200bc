"""Runs a worker's async bodies as tasks on one event loop, along with the async steps of sync bodies.

Module-level clients, pools, semaphores and locks are all bound to this one loop, so runs can share them.
"""

from __future__ import annotations

import asyncio
import threading
import time
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine
from concurrent.futures import Future, wait
from contextlib import suppress
from typing import Any

from django_durable.runs.headers import default_context
from django_durable.worker.pool.connections import lend
from django_durable.worker.pool.load import LoopLoad
from django_durable.worker.pool.threads import ClosingThreads, DatabaseThreads
from django_durable.workflows.replay.branches import CHECK_INTERVAL
from django_durable.workflows.runner import Execution, Runner
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.runtime.tasks import CountingTaskFactory

DATABASE_THREADS = 8
GRACE = 1.0  # seconds for the `finally` blocks of bodies that a shutdown stops


class AsyncRuns:
    """Executes async runs as tasks."""

    def __init__(
        self, runner: Runner, loop: EventLoop, on_capacity: Callable[[], None] = lambda: None
    ) -> None:
        self._runner = runner
        self._loop = loop
        self._busy: set[Execution] = set()  # executions whose body hasn't ended
        self._new: deque[Execution] = deque()
        self.load = LoopLoad(self._busy, on_capacity)
        self._is_called = False

    def submit(self, *executions: Execution) -> None:
        """Schedule the runs to start on the event loop."""
        self._busy.update(executions)
        self._new.extend(executions)
        if not self._is_called:  # One callback starts all the runs that are submitted before it fires.
            self._is_called = True
            self._loop.call(self._begin)

    def join(self, deadline: float) -> bool:
        """Wait for all bodies until the monotonic `deadline`, then close the loop.

        Return False if a body is still running.
        """
        return self._loop.close(deadline, self._stop_all)

    def _stop_all(self) -> None:
        for execution in self._busy.copy():
            execution.stop()

    def _begin(self) -> None:
        self._is_called = False
        while self._new:
            self._loop.start_task(self._execute(self._new.popleft()))
        self.load.watch()

    async def _execute(self, execution: Execution) -> None:
        try:
            await self._runner.aexecute(execution)
        except BaseException as error:  # The loop must survive anything that a body raises.
            self._runner.defer_crashed(execution, error)
        finally:
            self._busy.discard(execution)
            self.load.ended += 1


class EventLoop:
    """An event loop and its database threads. The loop's own thread starts on first use."""

    def __init__(self, using: str, database_threads: int = DATABASE_THREADS) -> None:
        self._threads = DatabaseThreads(database_threads, using)
        self._loop: asyncio.AbstractEventLoop | None = None
        self._thread: threading.Thread | None = None
        self._tasks: set[asyncio.Task[None]] = set()
        self._defaults = default_context(using)
        self._closing = asyncio.Event()
        self._lock = threading.Lock()

    @property
    def thread_id(self) -> int | None:
        return None if self._thread is None else self._thread.ident

    def call(self, function: Callable[[], object]) -> None:
        """Schedule `function` on the loop. Thread-safe."""
        with self._lock:
            loop = self._loop or self._start()
        with suppress(RuntimeError):  # Nothing can run once the loop is closed.
            loop.call_soon_threadsafe(function)

    def submit(self, work: Awaitable[Any]) -> Future[Any]:
        """Await `work` on the loop, in the context of the calling thread."""
        with self._lock:
            loop = self._loop or self._start()
        return asyncio.run_coroutine_threadsafe(self._served(work), loop)

    def await_step(self, context: WorkflowContext, attempt: Awaitable[Any]) -> Any:
        """Run an async or isolated step of a sync body, and cancel it if the run is lost.

        Meanwhile the slot gives up its idle connections if they are scarce, as the step may need one.
        """
        lend()
        answer = self.submit(attempt)
        while not wait([answer], CHECK_INTERVAL).done:
            if context.broken_by is not None:
                answer.cancel()
                raise context.broken_by
            lend()
        return answer.result()

    def start_task(self, work: Coroutine[Any, Any, None]) -> None:
        """Start a task in a fresh context. Call this only on the loop."""
        task = asyncio.get_running_loop().create_task(self._served(work), context=self._defaults.copy())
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
        return self._threads.join(deadline + GRACE) and not self._thread.is_alive()

    async def _served(self, work: Awaitable[Any]) -> Any:
        self._threads.serve_this_task()
        return await work

    async def _close(self, deadline: float, give_up: Callable[[], object]) -> None:
        others = self._tasks - {asyncio.current_task()}
        if others:
            _, left = await asyncio.wait(others, timeout=max(0.0, deadline - time.monotonic()))
            if left:
                give_up()
                await asyncio.wait(left)
        self._closing.set()

    def _start(self) -> asyncio.AbstractEventLoop:
        started: Future[asyncio.AbstractEventLoop] = Future()
        self._thread = threading.Thread(
            target=self._run, args=[started], name="durable-event-loop", daemon=True
        )
        self._thread.start()
        self._loop = started.result()
        return self._loop

    def _run(self, started: Future[asyncio.AbstractEventLoop]) -> None:
        with asyncio.Runner() as runner:
            loop = runner.get_loop()
            closing = loop.create_task(self._closing.wait())
            loop.set_task_factory(CountingTaskFactory())
            loop.set_default_executor(ClosingThreads(self._threads.using))
            started.set_result(loop)
            while not closing.done():
                # asyncio stops the loop when a task raises one of these exceptions. The code that awaits the
                # task receives the exception too, so the loop can continue.
                with suppress(SystemExit, KeyboardInterrupt):
                    loop.run_until_complete(closing)
