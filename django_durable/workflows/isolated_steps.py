"""Runs a step that is declared `isolated=True` in a process of its own, which can be ended at any moment.

The processes are forked from one that has loaded Django and does nothing else, so that a step starts within
milliseconds and inherits neither threads nor connections. `isolated_process` is the code that runs in them.
"""

from __future__ import annotations

import asyncio
import logging
import os
import pickle
import signal
from contextlib import AbstractAsyncContextManager, nullcontext, suppress
from multiprocessing import context as contexts
from multiprocessing import get_all_start_methods
from multiprocessing.connection import Connection
from multiprocessing.process import BaseProcess
from typing import Any
from weakref import WeakKeyDictionary

from django_durable.exceptions import InvalidOption, StepOutOfMemory, StepProcessDied, StepTimeout
from django_durable.registry import StepDeclaration
from django_durable.workflows.context import enclosing_workflow
from django_durable.workflows.isolated_process import IsolatedCall, IsolatedResult, main
from django_durable.workflows.lost_connections import FIRST_PAUSE, LONGEST_PAUSE, MOST_LOSSES
from django_durable.workflows.step_context import step_context

ASYNC_PROCESSES = 8  # isolated steps at a time for all async runs of a worker; sync runs have one per slot
NO_CONNECTION = "%s got no connection to the database, or lost it; it is called again in %.1f s"

logger = logging.getLogger("django_durable.outages")

_forks = "forkserver" in get_all_start_methods()
_processes = contexts.ForkServerContext() if _forks else contexts.SpawnContext()
_processes.set_forkserver_preload(["django_durable.workflows.isolated_preload"])
_turns: WeakKeyDictionary[asyncio.AbstractEventLoop, asyncio.Semaphore] = WeakKeyDictionary()


async def call_isolated(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call the step in a child process, and return its value or raise its error."""
    from django_durable.payloads import serializer  # needs the driver; steps can be declared without it

    pickled = _pickled(step, args, kwargs)
    async with _turn():
        result = await _call_through_outages(step, pickled)
    if result.is_out_of_memory:
        raise StepOutOfMemory(step.name, step.max_memory or 0)
    if result.error is not None:
        raise serializer.decode_error(result.error)
    return result.value


async def _call_through_outages(step: StepDeclaration, pickled: bytes) -> IsolatedResult:
    """Call the step again after an outage, which costs no attempt.

    If the database answers meanwhile, the step may be the cause, so it gets at most MOST_LOSSES such calls.
    """
    from django_durable.database.outages import wanting_connection

    pause, lost = FIRST_PAUSE, 0
    while True:
        result = await _call_in_process(step, pickled)
        lost += not result.is_database_away
        if not result.is_outage or lost >= MOST_LOSSES:
            return result
        logger.warning(NO_CONNECTION, step.title, pause)
        with wanting_connection():
            await asyncio.sleep(pause)
        pause = min(2 * pause, LONGEST_PAUSE)


def _turn() -> AbstractAsyncContextManager[None]:
    """Bound the processes of async runs, so that more runs need neither more connections nor more memory."""
    context = enclosing_workflow()
    if context is None or not context.is_async:
        return nullcontext()
    return _turns.setdefault(asyncio.get_running_loop(), asyncio.Semaphore(ASYNC_PROCESSES))


async def _call_in_process(step: StepDeclaration, pickled: bytes) -> IsolatedResult:
    """Start a process and return its result. It is killed when this coroutine ends or is cancelled.

    Nothing here waits for the database threads, which other steps may hold for long.
    """
    results, to_worker = _processes.Pipe(duplex=False)
    from_worker, lifeline = _processes.Pipe(duplex=False)
    process = _processes.Process(target=main, args=(to_worker, from_worker, pickled))
    try:
        await asyncio.to_thread(process.start)
        to_worker.close()
        from_worker.close()
        await _sent_or_ended(process, results)
        _receive(step, process, results)  # the process is ready; the timeout starts now
        async with asyncio.timeout(step.timeout):
            await _sent_or_ended(process, results)
        result: IsolatedResult = await asyncio.to_thread(_receive, step, process, results)
    except TimeoutError:
        raise StepTimeout(step.name, step.timeout or 0) from None
    finally:
        lifeline.close()
        _end(process)
    return result


def _pickled(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> bytes:
    from django.db import connections

    context, function = enclosing_workflow(), step.function
    work = IsolatedCall(
        function.__module__,
        function.__qualname__,
        args,
        kwargs,
        step.timeout,
        step.max_memory,
        step_context()._replace(limit=None),  # the timeout belongs to this process's event loop
        None if context is None else context.run,
        "default" if context is None else context.using,
        {alias: connections[alias].settings_dict["NAME"] for alias in connections},  # tests change NAME
    )
    try:
        return pickle.dumps(work)
    except Exception as error:
        what = f"{step.title} is isolated, so its arguments must be picklable"
        raise InvalidOption(f"{what}: {error}") from None


async def _sent_or_ended(process: BaseProcess, results: Connection) -> None:
    """Wait for a message or the end of the process. Its own children may keep the pipe open after that."""
    await _readable(results.fileno(), process.sentinel)
    if not results.poll() and _exists(process):  # only the fork server has ended, as at a TERM to the group
        await _readable(results.fileno())


def _exists(process: BaseProcess) -> bool:
    try:
        os.kill(process.pid or 0, 0)
    except ProcessLookupError:
        return False
    return True


async def _readable(*files: int) -> None:
    loop = asyncio.get_running_loop()
    has_come = asyncio.Event()
    for file in files:
        loop.add_reader(file, has_come.set)
    try:
        await has_come.wait()
    finally:
        for file in files:
            loop.remove_reader(file)


def _receive(step: StepDeclaration, process: BaseProcess, results: Connection) -> Any:
    """Read the message that has begun to arrive; raises StepProcessDied if there is none."""
    with suppress(EOFError, OSError):
        if results.poll():
            return results.recv()
    process.join()
    raise StepProcessDied(step.name, process.exitcode or 0)


def _end(process: BaseProcess) -> None:
    """Kill the process and all processes that it started."""
    if process.pid is None:
        return
    with suppress(ProcessLookupError, PermissionError):  # it has no group of its own yet, or is gone
        os.killpg(process.pid, signal.SIGKILL)
    process.kill()
    process.join()
