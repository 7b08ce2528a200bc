"""Runs the async code of a task process, whose main thread executes its `sync_to_async()` calls."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import nullcontext, suppress
from functools import cache
from typing import Any

from asgiref.sync import async_to_sync

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread
from django_durable.database.reuse import release_wanted_connections
from django_durable.database.shortages import WaitGuard, is_connection_wanted
from django_durable.workflows.runtime.context import enclosing_workflow
from django_durable.workflows.runtime.hosting import ClosingThreads
from django_durable.workflows.runtime.lines import main_task
from django_durable.workflows.runtime.threads import wait_for_threads
from django_durable.workflows.state.stop import CHECK_INTERVAL

_get_threads = cache(ClosingThreads)


def call_async(
    function: Callable[[], Awaitable[Any]], using: str, guard: WaitGuard, *, is_reused: bool
) -> Any:
    """Run an async function on an event loop, and return its result.

    A reused process keeps one loop for all calls, because the project's clients and locks may be bound to it.
    """

    async def call() -> Any:
        asyncio.get_running_loop().set_default_executor(_get_threads(using, guard))
        main_task.set(asyncio.current_task())
        ended = asyncio.Event()
        _release_main_thread_connections_until(ended)
        try:
            return await function()
        finally:
            if (context := enclosing_workflow()) is not None:
                await wait_for_threads(context)
            ended.set()

    with compat.awaiting_on(_get_loop()) if is_reused else nullcontext():
        return async_to_sync(call)()


def _release_main_thread_connections_until(ended: asyncio.Event) -> None:
    """Close the main thread's idle database connections whenever other code is waiting for a connection."""
    if not ended.is_set():
        if is_connection_wanted() and (main_thread := compat.get_parent_executor()) is not None:
            main_thread.submit(release_wanted_connections)
        asyncio.get_running_loop().call_later(CHECK_INTERVAL, _release_main_thread_connections_until, ended)


@cache
def _get_loop() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()

    def run() -> None:
        asyncio.set_event_loop(loop)
        while True:  # The code may stop the loop, and so does a task that raises one of these exceptions.
            with suppress(SystemExit, KeyboardInterrupt):
                loop.run_forever()

    OwnThread(target=run, name="durable-event-loop", daemon=True).start()
    return loop
