"""Runs blocking work on threads for async code, and keeps a run from ending while that work continues.

Cancelling `asyncio.to_thread()` or `sync_to_async()` doesn't stop the thread. If the run didn't wait for it,
the work could overlap with the run's undo, its failure handler, or the next run under a limit.
"""

import asyncio
import logging
import sys
from collections import deque
from collections.abc import Callable, Collection, Coroutine
from concurrent.futures import Future
from contextlib import AbstractContextManager, nullcontext, suppress
from contextvars import ContextVar, copy_context
from functools import partial
from typing import Any
from weakref import WeakKeyDictionary, ref

from asgiref.sync import sync_to_async

from django_durable.core import compat
from django_durable.database import tenants
from django_durable.database.retry import remember_outage
from django_durable.exceptions import ControlFlow, GivenUp
from django_durable.payloads.lazy_instances import unsealed
from django_durable.runs.writes import Receipt
from django_durable.workflows.instances.loading import fetch_eagerly
from django_durable.workflows.replay.records import EndOfHistory
from django_durable.workflows.runtime.context import WorkflowContext, enclosing_workflow

REPORT_AFTER = 5.0  # seconds after which the wait for an abandoned call is logged
STILL_ON_THREAD = (
    "Run %s %s is waiting for a call that it left on a thread with asyncio.to_thread() or "
    "sync_to_async(). It can't end or be suspended until that call returns, so give the call a timeout."
)

OnCancel = Callable[[asyncio.CancelledError], None]

# The loop's task factory adds the tasks that close the async generators which were dropped in this context.
generator_closers: ContextVar[list[asyncio.Task[Any]] | None] = ContextVar("durable_closers", default=None)

logger = logging.getLogger("django_durable.bodies")


class Cancellation:
    """Remembers that the task which awaits a durable call was cancelled while the call couldn't stop."""

    error: asyncio.CancelledError | None = None

    def note(self, error: asyncio.CancelledError) -> None:
        self.error = error

    def check(self) -> None:
        if self.error is not None:
            raise self.error


def track_call[R](call: Future[R]) -> Future[R]:
    """Keep the current run from ending or being suspended until the future `call` is done."""
    if (context := enclosing_workflow()) is not None:
        context.activity.thread_calls.add(call)
        call.add_done_callback(context.activity.thread_calls.discard)
    return call


class TrackedThreads(tenants.TenantThreadPool):
    """An event loop's default executor that tracks each call, so that the calling run waits for it."""

    def submit[**P, R](self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        return track_call(super().submit(function, *args, **kwargs))


def track_temporary_loop() -> None:
    """Make the run wait for its `asyncio.to_thread()` calls on a temporary event loop, as used in tests."""
    loop = asyncio.get_running_loop()
    if compat.is_temporary_loop(loop):
        loop.set_default_executor(TrackedThreads())


async def wait_for_threads(context: WorkflowContext) -> None:
    """Wait for the calls that a finished workflow function has left on threads, ignoring cancellations.

    Calls that begin later aren't awaited. They come from background tasks, which may never end.
    """
    run = context.run
    extra = {"event": "abandoned_thread", "workflow_id": run.id, "workflow": run.name}
    warn = partial(logger.warning, STILL_ON_THREAD, run.name, run.id, extra=extra)
    report = asyncio.get_running_loop().call_later(REPORT_AFTER, warn)
    for call in context.activity.thread_calls.copy():
        await _wait_for_future(call)
    report.cancel()


async def in_thread[R](work: Callable[[], R]) -> R:
    """Run the package's own blocking work, such as a query, on a thread, and return its result."""
    with unsealed():
        return await sync_to_async(work, thread_sensitive=True)()


async def in_thread_to_completion(
    work: Callable[[], Any],
    on_cancel: OnCancel,
    line: asyncio.Semaphore | None = None,
    *,
    records_effect: bool = False,
) -> Any:
    """Run `work` on a thread and return its result.

    If cancelled while `work` is running, call `on_cancel` and let `work` finish. If it then succeeds, return
    its result. The caller decides whether to raise the cancellation.

    Work waits in `line` before it joins the thread's own queue, where it takes several kilobytes more.

    `records_effect` means that `work` records a step that has succeeded. If the workflow function has raised,
    such work is executed even if it had yet to begin, because a retry would otherwise repeat the step.
    """
    future: Future[Any] | None = None
    try:
        async with line or nullcontext():
            await _run(future := Future(), work)
    except asyncio.CancelledError as cancel:
        was_cancelled = future is None or future.cancel()
        context = enclosing_workflow()
        if was_cancelled and not (records_effect and context and context.stop.has_raised):
            raise
        on_cancel(cancel)
        if future is None or was_cancelled:
            future = Future()
            await await_uncancellable(_run(future, work), on_cancel)
        await _wait_for_future(future)
        error = future.exception()
        # GivenUp and EndOfHistory don't end the task, so they must not replace its cancellation.
        if isinstance(error, ControlFlow) and not isinstance(error, GivenUp | EndOfHistory):
            raise error from None
        if error is not None:
            raise
    return future.result()


async def await_uncancellable[R](work: Coroutine[Any, Any, R], on_cancel: OnCancel) -> R:
    """Await `work` and return its result. If cancelled in the meantime, call `on_cancel` and keep waiting."""
    task = asyncio.Task(work)  # The loop's task factory would make it a branch.
    try:
        await asyncio.wait([task])
    except asyncio.CancelledError as cancel:
        on_cancel(cancel)
        await wait_uncancellable([task])
    return task.result()


async def wait_for_commit(receipt: Receipt, on_cancel: OnCancel) -> None:
    """Wait until the write that `receipt` tracks has committed or failed.

    If cancelled in the meantime, call `on_cancel` and keep waiting.
    """
    try:
        await _create_commit_future(receipt)
    except asyncio.CancelledError as cancel:
        on_cancel(cancel)
        await wait_uncancellable([_create_commit_future(receipt)])


def _create_commit_future(receipt: Receipt) -> asyncio.Future[None]:
    loop = asyncio.get_running_loop()
    answered: asyncio.Future[None] = asyncio.Future(loop=loop)
    receipt.then(partial(_get_resolver(loop).resolve, answered))
    return answered


class FutureResolver:
    """Resolves an event loop's futures from other threads, batching many into one callback."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = ref(loop)  # The reference is weak because the loop keeps this object alive.
        self._answered: deque[asyncio.Future[None]] = deque()
        self._is_called = False

    def resolve(self, answered: asyncio.Future[None]) -> None:
        self._answered.append(answered)
        loop = None if self._is_called else self._loop()
        if loop is not None:
            self._is_called = True
            with suppress(RuntimeError):  # The loop is closed, so nothing is waiting.
                loop.call_soon_threadsafe(self._resolve_all)

    def _resolve_all(self) -> None:
        self._is_called = False
        while self._answered:
            answered = self._answered.popleft()
            if not answered.done():
                answered.set_result(None)


_resolvers: WeakKeyDictionary[asyncio.AbstractEventLoop, FutureResolver] = WeakKeyDictionary()


def _get_resolver(loop: asyncio.AbstractEventLoop) -> FutureResolver:
    resolver = _resolvers.get(loop)
    if resolver is None:
        resolver = _resolvers.setdefault(loop, FutureResolver(loop))
    return resolver


def _run_here(future: Future[Any], work: Callable[[], Any]) -> None:
    is_wanted = future.set_running_or_notify_cancel()
    if not is_wanted:
        return
    try:
        with unsealed(), fetch_eagerly():
            # Run in a copy of the context. asgiref propagates context changes back to the body, even those of
            # work that is only half done when the body is cancelled.
            result = copy_context().run(work)
    except BaseException as error:
        if (context := enclosing_workflow()) is not None:
            remember_outage(error, context.using)
        future.set_exception(error)
    else:
        future.set_result(result)


_run = sync_to_async(_run_here, thread_sensitive=True)


async def wait_uncancellable(futures: Collection[asyncio.Future[Any]]) -> None:
    """Wait until the futures are done, ignoring cancellations."""
    while not all(future.done() for future in futures):
        with suppress(asyncio.CancelledError), shield_from_anyio():
            await asyncio.wait(futures)


async def _wait_for_future(future: Future[Any]) -> None:
    loop = asyncio.get_running_loop()
    resolver = _get_resolver(loop)
    done = loop.create_future()
    future.add_done_callback(lambda _: resolver.resolve(done))
    await wait_uncancellable([done])


def shield_from_anyio() -> AbstractContextManager[object]:
    """Return a context manager in which anyio doesn't cancel the current task.

    anyio cancels a task again in every iteration of the event loop, until the task has left the cancelled
    scope. A task that has to keep waiting would therefore keep the loop busy.
    """
    cancel_scope = getattr(sys.modules.get("anyio"), "CancelScope", None)
    return nullcontext() if cancel_scope is None else cancel_scope(shield=True)
