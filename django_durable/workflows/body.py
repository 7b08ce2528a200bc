"""Decodes the arguments of a run and calls its body.

A worker runs all its async bodies on one event loop. Without that loop (in tests, dry runs and `start()`),
the coroutine gets a loop of its own, and its database work runs on the calling thread.
"""

from __future__ import annotations

import asyncio
import threading
import time
import traceback
from collections.abc import Awaitable, Callable
from typing import Any

from asgiref.sync import async_to_sync

from django_durable.core.run import Run
from django_durable.exceptions import ControlFlow, DeadlinePassed, Suspended
from django_durable.payloads import serializer
from django_durable.payloads.model_references import looked_up_at_once
from django_durable.registry import Call, WorkflowDeclaration
from django_durable.runs.headers import restored
from django_durable.workflows.runtime.context import WorkflowContext, running_workflow
from django_durable.workflows.runtime.guards import refuse_to_end, sync_bodies, watch_connections
from django_durable.workflows.runtime.tasks import tasks_as_branches
from django_durable.workflows.runtime.threads import in_thread


class Arguments:
    """The arguments of a run, decoded on demand.

    They may refer to the rows of a tenant, so they are decoded only after the run's context is restored. If
    that fails, the exception is also kept in `error`, so that the caller can tell it from an error of the
    body.
    """

    def __init__(self, run: Run, check: Callable[..., object] | None = None) -> None:
        self._run = run
        self._check = check
        self.error: BaseException | None = None

    def decode(self) -> Call:
        return self._attempt(self._decode)

    async def adecode(self) -> Call:
        """Decode the arguments and fetch their model instances, which can't load lazily on an event loop."""
        if serializer.is_plain_text(self._run.input, self._run.serialization):
            return self.decode()
        return await in_thread(lambda: self._attempt(self._decode_and_fetch))

    def _attempt(self, decode: Callable[[], Call]) -> Call:
        try:
            call = decode()
            if self._check is not None:
                self._check(*call)
        except BaseException as error:
            self.error = error
            raise
        return call

    def _decode(self) -> Call:
        return serializer.decode_call(self._run.input, self._run.serialization)

    def _decode_and_fetch(self) -> Call:
        with looked_up_at_once():
            return self._decode()


def due_of(run: Run) -> float | None:
    """Convert the run's deadline from the database's clock to this process's monotonic clock."""
    if run.deadline_us is None:
        return None
    return time.monotonic() + (run.deadline_us - run.started_us) / 1_000_000


def call_body(context: WorkflowContext, declaration: WorkflowDeclaration, arguments: Arguments) -> Any:
    """Call the body and return its result.

    If the execution was ended by an error (`context.broken_by`), raise that error even if the body caught it.

    When the body returns or is suspended for a sleep, its last checkpoint may not be committed yet. After any
    other exception, this function waits for the commit.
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
        # Close the body's generators now. Outside the run, their final calls would not be recorded.
        traceback.clear_frames(error.__traceback__)
        raise
    finally:
        sync_bodies.pop(thread_id, None)


def _meant(context: WorkflowContext, error: BaseException) -> BaseException:
    """Return the error to raise for a body that ended with `error`.

    The error that ended the execution takes precedence. A ControlFlow exception that is alone in an exception
    group is unwrapped.
    """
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
        await asyncio.sleep(0)  # Let the loop start the tasks that close the generators, in order.
        ends = {task for task in context.branches.tasks.keys() - before if _ends_a_generator(task)}
        if ends:
            await asyncio.wait(ends)
        raise


def _ends_a_generator(task: asyncio.Task[Any]) -> bool:
    return type(task.get_coro()).__name__ == "async_generator_athrow"


async def _end(tasks: set[asyncio.Task[Any]]) -> None:
    """Cancel the branches that outlived the body, and wait for them to finish.

    Tasks that made no durable call aren't passed here. They keep running, as they would on any event loop.
    """
    for task in tasks:
        task.cancel()
    if tasks:
        await asyncio.wait(tasks)
