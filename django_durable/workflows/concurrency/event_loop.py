"""The event loop on which async workflows run. It reports what their functions ask of it.

It hands their timers to the run, and counts their callbacks so that the run knows when a function is idle.
For steps and all other code, it is an ordinary loop.
"""

import asyncio
import inspect
import threading
from collections.abc import Callable, Coroutine
from contextlib import suppress
from contextvars import Context, copy_context
from typing import Any

from asgiref.sync import async_to_sync

from django_durable.core import compat
from django_durable.core.log_handlers import print_failure
from django_durable.core.own_threads import OwnThread
from django_durable.workflows.concurrency.asyncio_tasks import CountingTaskFactory, Work, create_task
from django_durable.workflows.concurrency.branches import OrderedFuture
from django_durable.workflows.concurrency.state import function_here
from django_durable.workflows.concurrency.timers import describe_site
from django_durable.workflows.replay.numbering import scope_here
from django_durable.workflows.runtime.own_code import is_own_code
from django_durable.workflows.runtime.threads import TrackedThreads, wait_uncancellable

LONGEST_TIMER = 100 * 365 * 24 * 3600  # seconds; a longer timer stands for "never", and has no date to store
CLEANUP_SECONDS = 1.0  # how long an interrupted caller waits for the tasks of its temporary loop

_create_counted_task = CountingTaskFactory(asyncio.BaseEventLoop.create_task)


class OwnLoopNeeded(Exception):
    """Raised if a run on the event loop of an async test has timers that only a `WorkflowLoop` can keep."""


class WorkflowLoop(asyncio.SelectorEventLoop):
    """An event loop for async workflows and their steps."""

    _has_ended = False

    def __init__(self) -> None:
        super().__init__()
        self.set_task_factory(create_task)

    def serve(self) -> None:
        """Run the loop on this thread until `end()` is called. Then cancel its tasks, and close it."""
        with asyncio.Runner(loop_factory=lambda: self):
            asyncio.set_event_loop(self)
            while not self._has_ended:  # A run may stop the loop too.
                # asyncio stops the loop when a task raises one of these exceptions. The code that awaits the
                # task receives the exception too, so the loop can continue.
                with suppress(SystemExit, KeyboardInterrupt):
                    self.run_forever()

    def end(self) -> None:
        """Make `serve()` return. Call this only on the loop."""
        self._has_ended = True
        self.stop()

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        try:
            super().call_exception_handler(context)
        except Exception:  # asyncio guards everything but its own logging, and this would stop the loop.
            print_failure(f"{context.get('message')}")

    def create_task(self, coro: Work, **options: Any) -> Any:
        # A task is identified before any factory sees it, because libraries such as Sentry install their own.
        return _create_counted_task(self, coro, **options)

    def call_soon[*Ts](
        self, callback: Callable[[*Ts], object], *args: *Ts, context: Context | None = None
    ) -> asyncio.Handle:
        run = function_here.get() or (None if context is None else context.get(function_here))
        if run is not None:
            if run.branches.may_race:
                run.deliveries.callbacks += 1
            # asyncio.timeout() skips its timer if the deadline has passed, which a replay may see otherwise.
            if isinstance(getattr(callback, "__self__", None), asyncio.Timeout):
                return self.call_at(self.time(), callback, *args, context=context)
        return super().call_soon(callback, *args, context=context)

    def call_at[*Ts](
        self, when: float, callback: Callable[[*Ts], object], *args: *Ts, context: Context | None = None
    ) -> asyncio.TimerHandle:
        run = function_here.get() if context is None else context.get(function_here)
        scope = scope_here.get()
        if run is None or scope is None or run.stop.is_ending:
            return super().call_at(when, callback, *args, context=context)
        function, caller = compat.find_asyncio_caller(inspect.currentframe())
        # A library that calls this method itself, as anyio does, compares the deadline with the clock again.
        if not function and caller is not None and not is_own_code(caller):
            return super().call_at(when, callback, *args, context=context)
        if when - self.time() > LONGEST_TIMER:
            return super().call_at(when, callback, *args, context=context)
        context = copy_context() if context is None else context
        site = describe_site(function, caller)

        def fire() -> None:
            run.branches.note_timer(scope, is_sleep=function == "sleep")
            callback(*args)

        return run.deliveries.timers.start(scope, site, when, fire, context)

    def create_future(self) -> asyncio.Future[Any]:
        run, scope = function_here.get(), scope_here.get()
        if run is None or scope is None:
            return super().create_future()
        return OrderedFuture(scope.branch.name_next("future"), loop=self)


async def await_on_other_loop[R](function: Callable[[], Coroutine[Any, Any, R]]) -> R:
    """Await a run's execution on the event loop of an async test, which has no task factory of ours."""
    loop = asyncio.get_running_loop()
    before = loop.get_task_factory()
    if not isinstance(before, CountingTaskFactory):
        loop.set_task_factory(CountingTaskFactory(before or create_task))
    try:
        return await function()
    finally:
        loop.set_task_factory(before)


def call_on_new_loop[R](function: Callable[[], Coroutine[Any, Any, R]]) -> R:
    """Call an async function on a temporary `WorkflowLoop`, and execute its queries on the calling thread.

    This is for code outside a worker, such as `drain()`.
    """
    loop = WorkflowLoop()
    loop.set_default_executor(TrackedThreads())
    thread = OwnThread(target=loop.serve, name="durable-event-loop", daemon=True)
    has_ended = threading.Event()
    thread.start()
    try:
        with compat.awaiting_on(loop):
            return async_to_sync(_await_and_clean_up)(function, has_ended)
    finally:
        loop.call_soon_threadsafe(loop.end)
        # After an interruption such as Ctrl-C, the function may be stuck, or be waiting for this very thread.
        thread.join(None if has_ended.is_set() else CLEANUP_SECONDS)


async def _await_and_clean_up[R](
    function: Callable[[], Coroutine[Any, Any, R]], has_ended: threading.Event
) -> R:
    try:
        return await function()
    finally:  # The remaining tasks may need the calling thread to clean up.
        others = asyncio.all_tasks() - {asyncio.current_task()}
        for task in others:
            task.cancel()
        await wait_uncancellable(others)
        has_ended.set()
