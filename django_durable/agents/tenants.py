"""Gives an agent's synchronous tools and other callbacks the active tenant of django-tenants.

pydantic-ai calls them on anyio's threads, which would otherwise use the public schema.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from concurrent.futures import Executor, Future
from contextlib import AbstractContextManager, nullcontext
from contextvars import Context
from typing import ParamSpec, TypeVar

from anyio import to_thread
from pydantic_ai import Agent
from pydantic_ai._utils import _thread_executor

from django_durable.database import tenants
from django_durable.workflows.runtime.context import enclosing_workflow
from django_durable.workflows.runtime.threads import track_call

P = ParamSpec("P")
R = TypeVar("R")

_tasks: set[asyncio.Task[None]] = set()  # The loop keeps only weak references to its tasks.


def carry_tenant_to_threads() -> AbstractContextManager[None]:
    """Return a context manager in which the threads of a run's agents have the tenant of their caller."""
    chosen = _thread_executor.get()
    if not tenants.is_installed() or enclosing_workflow() is None or isinstance(chosen, TenantExecutor):
        return nullcontext()
    return Agent.using_thread_executor(TenantExecutor(chosen or AnyioExecutor()))


class TenantExecutor(Executor):
    """Wraps an executor so that each call has the tenant, and so that the run waits for its end."""

    def __init__(self, executor: Executor) -> None:
        self._executor = executor

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        return track_call(self._executor.submit(tenants.bind(function), *args, **kwargs))


class AnyioExecutor(Executor):
    """Calls functions on anyio's threads, as pydantic-ai does by default.

    The loop's default executor has far fewer threads, and a tool couldn't use `anyio.from_thread` there.
    """

    def submit(self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        future: Future[R] = Future()

        def call() -> None:
            if future.set_running_or_notify_cancel():
                future.set_result(function(*args, **kwargs))

        async def call_on_thread() -> None:
            try:
                await to_thread.run_sync(call)
            except BaseException as error:
                if not future.done():
                    future.set_exception(error)

        task = asyncio.Task(call_on_thread(), context=Context())  # create_task() would make it a branch.
        _tasks.add(task)
        task.add_done_callback(_tasks.discard)
        return future
