"""Runs a step that is declared `isolated=True` in a process of its own, which can be ended at any moment.

The processes are forked from one that has loaded Django and does nothing else, so that a step starts within
milliseconds and inherits neither threads nor connections.
"""

from __future__ import annotations

import asyncio
import os
import pickle
import signal
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from importlib import import_module
from multiprocessing import context as contexts
from multiprocessing import get_all_start_methods
from multiprocessing.connection import Connection
from multiprocessing.process import BaseProcess
from typing import Any, NamedTuple, NoReturn

from django_durable.claimed_run import Run
from django_durable.database import routing
from django_durable.exceptions import InvalidOption, StepOutOfMemory, StepProcessDied, StepTimeout
from django_durable.registry import StepDeclaration
from django_durable.workflows.blocking_calls import in_thread
from django_durable.workflows.context import WorkflowContext, enclosing_workflow, running_workflow
from django_durable.workflows.step_context import StepContext, running_step, step_context

OUT_OF_MEMORY = "out of memory"

_forks = "forkserver" in get_all_start_methods()
_processes = contexts.ForkServerContext() if _forks else contexts.SpawnContext()
_processes.set_forkserver_preload(["django_durable.workflows.preloaded"])


class IsolatedCall(NamedTuple):
    """The input of the child process: the function to call, its arguments, and its run."""

    module: str
    function: str
    args: tuple[Any, ...]
    kwargs: dict[str, Any]
    max_memory: int | None
    step: StepContext
    run: Run | None
    using: str
    databases: dict[str, str]


async def call_isolated(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call the step in a child process, which is killed when this coroutine ends or is cancelled."""
    here, there = _processes.Pipe()
    process = _processes.Process(target=_main, args=(there, _pickled(step, args, kwargs)))
    try:
        await in_thread(process.start)
        there.close()
        await _received(step, process, here)  # the process is ready; the timeout starts now
        async with asyncio.timeout(step.timeout):
            value, error = await _received(step, process, here)
    except TimeoutError:
        raise StepTimeout(step.name, step.timeout or 0) from None
    finally:
        here.close()
        _end(process)
    if error == OUT_OF_MEMORY:
        raise StepOutOfMemory(step.name, step.max_memory or 0)
    if error is not None:
        from django_durable.payloads import serializer

        raise serializer.decode_error(error)
    return value


def _pickled(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> bytes:
    from django.db import connections

    context, function = enclosing_workflow(), step.function
    work = IsolatedCall(
        function.__module__,
        function.__qualname__,
        args,
        kwargs,
        step.max_memory,
        step_context()._replace(limit=None),  # the timeout belongs to this process's event loop
        None if context is None else context.run,
        "default" if context is None else context.using,
        {alias: connections[alias].settings_dict["NAME"] for alias in connections},  # tests change NAME
    )
    try:
        return pickle.dumps(work)
    except Exception as error:
        what = f"{step.title} is isolated, so its arguments must be such as pickle takes"
        raise InvalidOption(f"{what}: {error}") from None


async def _received(step: StepDeclaration, process: BaseProcess, connection: Connection) -> Any:
    """Wait for the next message from the process; raises StepProcessDied."""
    loop = asyncio.get_running_loop()
    has_come = asyncio.Event()
    loop.add_reader(connection.fileno(), has_come.set)
    try:
        await has_come.wait()
    finally:
        loop.remove_reader(connection.fileno())
    try:
        return await in_thread(connection.recv)
    except EOFError:
        process.join()
        raise StepProcessDied(step.name, process.exitcode or 0) from None


def _end(process: BaseProcess) -> None:
    """Kill the process and all processes that it started."""
    if process.pid is None:
        return
    with suppress(ProcessLookupError, PermissionError):  # it has no group of its own yet, or is gone
        os.killpg(process.pid, signal.SIGKILL)
    process.kill()
    process.join()


def _main(connection: Connection, pickled: bytes) -> None:
    """Run the step and send back its result. This is the entry point of the child process."""
    os.setsid()
    threading.Thread(target=_end_with_worker, args=(connection,), daemon=True).start()
    import django

    django.setup()
    call = _prepared(pickle.loads(pickled))
    connection.send(None)
    connection.send_bytes(_result(call))


def _end_with_worker(connection: Connection) -> None:
    """Kill this process group when the pipe closes. The worker never writes, so readable means closed."""
    with suppress(EOFError, OSError):
        connection.poll(None)
    os.killpg(0, signal.SIGKILL)


def _prepared(work: IsolatedCall) -> Callable[[], Any]:
    from django.db import connections

    for alias, name in work.databases.items():
        connections[alias].settings_dict["NAME"] = name
    function: Any = import_module(work.module)
    for name in work.function.split("."):
        function = getattr(function, name)
    if work.max_memory is not None:
        import resource

        resource.setrlimit(resource.RLIMIT_DATA, (work.max_memory << 20, work.max_memory << 20))
    return partial(_call, work, function.declaration.function)


def _result(call: Callable[[], Any]) -> bytes:
    """Call the step, and pickle its value and its serialized error. A value may fail to pickle."""
    from django.db import connections

    from django_durable.payloads import serializer

    try:
        return pickle.dumps((call(), None))
    except MemoryError:
        return pickle.dumps((None, OUT_OF_MEMORY))
    except BaseException as error:
        return pickle.dumps((None, serializer.encode_error(error)))
    finally:
        connections.close_all()


def _call(work: IsolatedCall, function: Callable[..., Any]) -> Any:
    """Call the function in the context of its step and run, as the worker would."""
    from django_durable.runs.request_context import restored
    from django_durable.runs.save_results import DirectRecorder

    run, using = work.run, work.using
    with running_step(work.step):
        if run is None:
            return function(*work.args, **work.kwargs)
        context = WorkflowContext(run, {}, DirectRecorder(using), using, _call_no_step)
        with routing.DatabaseScope(using), running_workflow(context), restored(run.headers, run.id):
            return function(*work.args, **work.kwargs)


def _call_no_step(*call: Any) -> NoReturn:
    """Fail if reached: a step that is called inside a step is a plain call."""
    raise AssertionError(call)
