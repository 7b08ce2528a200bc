"""Gives an agent's synchronous tools and other callbacks the active tenant of django-tenants.

pydantic-ai calls them on anyio's threads, which would otherwise use the public schema.
"""

import asyncio
from collections.abc import AsyncIterator, Callable
from concurrent.futures import Executor, Future
from contextlib import asynccontextmanager
from contextvars import Context
from dataclasses import dataclass

from anyio import to_thread
from pydantic_ai import Agent
from pydantic_ai._utils import _thread_executor

from django_durable.database import tenants
from django_durable.workflows.concurrency.state import function_here
from django_durable.workflows.runtime.context import enclosing_workflow
from django_durable.workflows.runtime.threads import track_call

_tasks: set[asyncio.Task[None]] = set()  # The loop keeps only weak references to its tasks.


@asynccontextmanager
async def carry_tenant_to_threads() -> AsyncIterator[None]:
    """Within the block, give the threads of a run's agents the tenant of the calling code."""
    if not tenants.is_installed() or enclosing_workflow() is None:
        yield
        return
    # An async workflow function has its tenant on the loop, and must not wait for a thread.
    active = tenants.get_active() if function_here.get() else await tenants.find_from_loop()
    chosen = _thread_executor.get() or AnyioExecutor()
    if isinstance(chosen, TenantExecutor):
        chosen = chosen.executor
    with Agent.using_thread_executor(TenantExecutor(chosen, active)):
        yield


@dataclass
class TenantExecutor(Executor):
    """Wraps an executor so that each call has these tenants, and so that the run waits for its end."""

    executor: Executor
    active: tenants.Tenants

    def submit[**P, R](self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        return track_call(self.executor.submit(tenants.bind_to(function, self.active), *args, **kwargs))


class AnyioExecutor(Executor):
    """Calls functions on anyio's threads, as pydantic-ai does by default.

    The loop's default executor has far fewer threads, and a tool couldn't use `anyio.from_thread` there.
    """

    def submit[**P, R](self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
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
