"""Calls the function of a workflow, sync or async.

A worker has one event loop for all its async bodies. Where there is none (tests, replays, `start()`), the
coroutine gets a loop of its own, and its database work comes back to the calling thread.
"""

from __future__ import annotations

import asyncio
import threading
import time
import traceback
from collections.abc import Awaitable
from typing import Any

from asgiref.sync import async_to_sync

from django_durable.claimed_run import Run
from django_durable.exceptions import ControlFlow, DeadlinePassed, Suspended
from django_durable.registry import WorkflowDeclaration
from django_durable.runs.request_context import restored
from django_durable.workflows.arguments import Arguments
from django_durable.workflows.async_tasks import tasks_as_branches
from django_durable.workflows.context import WorkflowContext, running_workflow
from django_durable.workflows.skipped_calls import refuse_to_end
from django_durable.workflows.threads_of_bodies import sync_bodies
from django_durable.workflows.writes_of_bodies import watch_connections


def due_of(run: Run) -> float | None:
    """Convert the run's deadline from the database's clock to this process's monotonic clock."""
    if run.deadline_us is None:
        return None
    return time.monotonic() + (run.deadline_us - run.started_us) / 1_000_000


def call_body(context: WorkflowContext, declaration: WorkflowDeclaration, arguments: Arguments) -> Any:
    """Call the body and return its result. If the run was lost, raise that even if the body caught it.

    The last checkpoint may not be committed yet when the body returns or falls asleep; after an error it is.
    """
    if declaration.is_async:
        return async_to_sync(acall_body)(context, declaration, arguments)
    try:
        with running_workflow(context), restored(context.run.headers, context.run.id):
            value = _call_blocking(context.run, declaration, *arguments.decode())
    except BaseException as error:
        if not (isinstance(error, Suspended) and error.wait.is_sleep):
            context.await_checkpoints()
        meant = _meant(context, error)
        if meant is error:
            raise
        raise meant from None
    refuse_to_end(context)
    if context.broken_by is not None:
        raise context.broken_by
    return value


async def acall_body(context: WorkflowContext, declaration: WorkflowDeclaration, arguments: Arguments) -> Any:
    """Call an async body on the running loop, as `call_body` calls a sync one."""
    try:
        with running_workflow(context), restored(context.run.headers, context.run.id):
            value = await _call_async(context, declaration, *await arguments.adecode())
    except BaseException as error:
        meant = _meant(context, error)
        if meant is error:
            raise
        raise meant from None
    refuse_to_end(context)
    if context.broken_by is not None:
        raise context.broken_by
    return value


def _call_blocking(
    run: Run, declaration: WorkflowDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    watch_connections()
    thread_id = threading.get_ident()
    sync_bodies[thread_id] = run
    try:
        return declaration.function(*args, **kwargs)
    except BaseException as error:
        # close the body's generators now: outside the run, their last calls would not be recorded
        traceback.clear_frames(error.__traceback__)
        raise
    finally:
        sync_bodies.pop(thread_id, None)


def _meant(context: WorkflowContext, error: BaseException) -> BaseException:
    """Choose the error to raise: why the run was lost, a ControlFlow alone in a group, or `error`."""
    if context.broken_by is not None:
        return context.broken_by
    inner = error
    while isinstance(inner, BaseExceptionGroup) and len(inner.exceptions) == 1:
        inner = inner.exceptions[0]
    return inner if isinstance(inner, ControlFlow) else error


async def _call_async(
    context: WorkflowContext,
    declaration: WorkflowDeclaration,
    args: tuple[Any, ...],
    kwargs: dict[str, Any],
) -> Any:
    watch_connections()
    context.threads.add(threading.get_ident())
    try:
        with tasks_as_branches(context):
            body = _call_and_end_generators(context, declaration, args, kwargs)
            return await (body if context.due is None else _until(context.due, body, context.run.id))
    finally:
        context.is_over = True
        if context.numbering.has_tasks:
            await _end(context.branches.that_called())


async def _until(due: float, body: Awaitable[Any], workflow_id: str) -> Any:
    limit = asyncio.timeout(max(due - time.monotonic(), 0))
    try:
        async with limit:
            return await body
    except TimeoutError:
        if limit.expired():
            raise DeadlinePassed(workflow_id) from None
        raise


async def _call_and_end_generators(
    context: WorkflowContext, declaration: WorkflowDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]
) -> Any:
    try:
        return await declaration.function(*args, **kwargs)
    except BaseException as error:
        before = set(context.branches.tasks)
        traceback.clear_frames(error.__traceback__)
        await asyncio.sleep(0)  # let the loop start the tasks that close the generators, in order
        ends = {task for task in context.branches.tasks.keys() - before if _ends_a_generator(task)}
        if ends:
            await asyncio.wait(ends)
        raise


def _ends_a_generator(task: asyncio.Task[Any]) -> bool:
    return type(task.get_coro()).__name__ == "async_generator_athrow"


async def _end(tasks: set[asyncio.Task[Any]]) -> None:
    """Cancel the branches that the body left behind. Tasks without durable calls go on, as on any loop."""
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks)
