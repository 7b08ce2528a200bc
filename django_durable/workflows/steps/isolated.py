"""Runs a step or task that has `isolated=True` in a separate process, which can be killed at any moment.

This is the worker's side. `fork_server` creates the processes, and `process` runs in them.
"""

from __future__ import annotations

import asyncio
import logging
import os
import pickle
import signal
import socket
import sys
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, ExitStack, nullcontext, suppress
from contextvars import copy_context
from functools import partial
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from asgiref.sync import sync_to_async
from django.db import connections

from django_durable import exceptions
from django_durable.database import tenants
from django_durable.database.connections import requesting_connection
from django_durable.database.retry import LOSS_BACKOFF, MAX_LOSSES
from django_durable.instrumentation import capture_trace
from django_durable.payloads import serializer
from django_durable.payloads.model_references import ReferencePickler
from django_durable.registry import Limits, StepDeclaration
from django_durable.workflows.runtime.context import enclosing_workflow, step_context
from django_durable.workflows.runtime.driver import is_eager, record_loss
from django_durable.workflows.steps import fork_server
from django_durable.workflows.steps.process import (
    NUMBER_SIZE,
    IsolatedCall,
    IsolatedResult,
    Target,
    bind_step,
    convert_soft_timeout,
    get_levels,
    handle_logs,
)
from django_durable.workflows.steps.supervision import Exit

# The maximum number of concurrent processes across a worker's async runs. Sync runs have one per slot.
ASYNC_PROCESSES = 8
EXIT_TIMEOUT = 5.0  # seconds for a process to flush its telemetry, or to disappear after a kill
CHUNK_SIZE = 1 << 18
NO_CONNECTION = "could not connect to the database, or lost its connection"
SIGNALLED = "failed after a stop signal had reached all of its processes"
NO_FORK_SERVER = (
    "has no process, because the fork server could not load the project or was killed (its error is in the "
    "worker's standard error output)"
)
LATE_THREADS = "%s has returned, but its threads were killed before they had finished"

logger = logging.getLogger("django_durable.outages")

_fork_server = fork_server.ForkServer()
_process_slots: WeakKeyDictionary[asyncio.AbstractEventLoop, asyncio.Semaphore] = WeakKeyDictionary()


async def call_isolated(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call the step in a child process, and return its value or raise its error."""
    if is_eager.get():  # A process would see neither the rows nor the mocks of the test.
        with convert_soft_timeout("step", step.name, step.soft_timeout):
            return await sync_to_async(step.function)(*args, **kwargs)
    module = step.function.__module__
    bind = partial(bind_step, module, step.function.__qualname__)
    limits = Limits(step.timeout, step.soft_timeout, step.max_memory)
    target = Target("step", step.name, module, bind, limits, step.soft_timeout_error)
    return await call_in_process(target, args, kwargs)


async def call_in_process(target: Target, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call the target in a child process, as the current step. Return its value or raise its error."""
    if not fork_server.is_supported():
        raise exceptions.InvalidOption(
            f"{target.title} is isolated, which requires a POSIX system such as Linux or macOS. "
            "Run the worker there, or remove isolated=True."
        )
    pickled = _pickle_call(target, args, kwargs)
    async with _wait_for_process_slot():
        ending = await _repeat_if_interrupted(target, pickled)
    result = ending.result
    if ending.interruption == NO_FORK_SERVER:
        raise exceptions.StepNotLoaded(target.name, NO_FORK_SERVER, target.kind)
    if result is None:
        died = exceptions.StepProcessDied(target.name, ending.exit_code, target.kind)
        if ending.interruption:
            died.add_note(f"The {target.kind} {ending.interruption}.")
        raise died
    if result.is_out_of_memory:
        if target.limits.max_memory is None:
            raise MemoryError(f"{target.title} ran out of memory")
        raise exceptions.StepOutOfMemory(target.name, target.limits.max_memory, target.kind)
    if result.raised is not None:
        exception_class, arguments, attributes = result.raised
        exception = exception_class.__new__(exception_class, *arguments)
        vars(exception).update(attributes)
        raise exception
    if result.error is not None:
        raise serializer.decode_error(result.error, in_body=True)
    return result.value


class ProcessEnding(NamedTuple):
    """What became of one process. It has no result if it died."""

    result: IsolatedResult | None
    exit_code: int
    interruption: str = ""  # what happened, if the call failed through the infrastructure's fault


async def _repeat_if_interrupted(target: Target, pickled: bytes) -> ProcessEnding:
    """Make the call, and repeat it after an interruption without counting an attempt.

    The code itself may be the cause, unless the database is unreachable. It gets at most MAX_LOSSES such
    calls. A worker that is stopping leaves the run to another one instead.
    """
    context, calls, lost = enclosing_workflow(), 0, 0
    while True:
        ending = await _run_process(target, pickled)
        lost += ending.result is None or not ending.result.is_database_away
        if not ending.interruption or lost >= MAX_LOSSES:
            return ending
        calls += 1
        pause = LOSS_BACKOFF.delay(calls)
        logger.warning("%s %s; retrying in %.1f s", target.title, ending.interruption, pause)
        with requesting_connection():
            await asyncio.sleep(pause)
        if context is not None and context.stopping is not None and context.stopping.is_set():
            record_loss(stopping := exceptions.WorkerStopping(), context)
            raise stopping


def _wait_for_process_slot() -> AbstractAsyncContextManager[None]:
    """Limit the processes of async runs, so that more runs don't need more connections or memory."""
    context = enclosing_workflow()
    if context is None or not context.is_async:
        return nullcontext()
    return _process_slots.setdefault(asyncio.get_running_loop(), asyncio.Semaphore(ASYNC_PROCESSES))


async def _run_process(target: Target, pickled: bytes) -> ProcessEnding:
    """Start a process and wait for its end. It is killed when this coroutine ends or is cancelled.

    Nothing here waits for the database threads, because other steps may occupy them for a long time.
    """
    with ExitStack() as sockets:
        process, is_late = IsolatedProcess(sockets), False
        try:
            await process.start(pickled, target.limits.max_memory)
            async with asyncio.timeout(target.limits.timeout) as limit:
                await process.wait_for(process.has_returned)
            await process.wait_for(process.has_result)
            await process.wait_for_exit()
            if process.waits_for_threads():
                async with asyncio.timeout_at(limit.when()):
                    await process.wait_for(lambda: False)
        except TimeoutError:
            # The code may still have finished in time, with its result waiting behind log records that the
            # worker was slow to handle.
            is_late = True
        finally:
            await process.kill()
    ended, result = process.exit, None
    if process.has_result():
        result = await asyncio.to_thread(process.load_result)
        if process.waits_for_threads() and ended.code:
            logger.warning(LATE_THREADS, target.title, extra={"event": "threads_killed"})
    elif is_late:
        raise exceptions.StepTimeout(target.name, target.limits.timeout or 0, target.kind)
    elif ended.is_out_of_memory:
        result = IsolatedResult(is_out_of_memory=True)
    if result is not None and result.is_outage:
        return ProcessEnding(result, ended.code, NO_CONNECTION)
    if ended.was_signalled and (result is None or result.error is not None):
        return ProcessEnding(result, ended.code, SIGNALLED)  # Its programs have probably died of the signal.
    return ProcessEnding(result, ended.code, "" if process.was_forked() else NO_FORK_SERVER)


def _pickle_call(target: Target, args: tuple[Any, ...], kwargs: dict[str, Any]) -> bytes:
    context = enclosing_workflow()
    call = IsolatedCall(
        target,
        args,
        kwargs,
        step_context()._replace(limit=None),  # The timeout belongs to this process's event loop.
        None if context is None else context.run,
        "default" if context is None else context.using,
        # Pass the database names, because tests change them.
        {alias: connections[alias].settings_dict["NAME"] for alias in connections},
        tenants.get_active(),
        get_levels(),
        capture_trace(),
    )
    try:
        return ReferencePickler.dumps(call)
    except Exception as error:
        raise exceptions.InvalidOption(
            f"{target.title} is isolated, so its arguments must be picklable: {error}"
        ) from None


class IsolatedProcess:
    """The worker's ends of the three sockets of a process, and what has arrived on them."""

    def __init__(self, sockets: ExitStack) -> None:
        pairs = [[sockets.enter_context(end) for end in socket.socketpair()] for _ in range(3)]
        ours, self._theirs = zip(*pairs, strict=True)
        self._lifeline, self._channel, self._logs = ours
        self._received = {end: bytearray() for end in ours}
        self._open = set(ours)
        for end in ours:
            end.setblocking(False)

    async def start(self, pickled: bytes, max_memory: int | None) -> None:
        """Start the process, and wait until it calls the code."""
        _fork_server.fork(max_memory, self._theirs)
        for end in self._theirs:
            end.close()
        request = pickle.dumps((os.getcwd(), sys.path, pickled))
        with suppress(ConnectionError):  # The process has died, which the wait will notice.
            await asyncio.get_running_loop().sock_sendall(self._channel, request)
        await self.wait_for(self.has_started)

    def was_forked(self) -> bool:
        return self.has_started() or bool(self._received[self._lifeline])

    def has_started(self) -> bool:
        return len(self._received[self._channel]) >= NUMBER_SIZE

    def has_returned(self) -> bool:
        return len(self._received[self._channel]) >= 2 * NUMBER_SIZE

    def has_result(self) -> bool:
        return self._count_bytes_after_result() >= 0

    def waits_for_threads(self) -> bool:
        return self._count_bytes_after_result() > 0

    def _count_bytes_after_result(self) -> int:
        reply = self._received[self._channel]
        return len(reply) - 2 * NUMBER_SIZE - int.from_bytes(reply[NUMBER_SIZE : 2 * NUMBER_SIZE])

    def load_result(self) -> IsolatedResult:
        result: IsolatedResult = pickle.loads(memoryview(self._received[self._channel])[2 * NUMBER_SIZE :])
        return result

    @property
    def exit(self) -> Exit:
        """What the supervisor has reported, or the exit code 1 if there was no supervisor."""
        reply = self._received[self._lifeline]
        return pickle.loads(reply) if reply else Exit(1)

    async def wait_for(self, condition: Callable[[], bool]) -> None:
        """Receive replies and log records until the condition holds or the process has exited."""
        while self._open and not condition():
            # A daemon that the code has forked may keep the sockets open, so do not wait for them to close.
            has_exited = bool(self._received[self._lifeline])
            if not has_exited:
                await _wait_until_readable(*(end.fileno() for end in self._open))
            if not self._receive() and has_exited:
                self._open.clear()
            await self._handle_logs()

    async def wait_for_exit(self) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(EXIT_TIMEOUT):
                await self.wait_for(lambda: False)

    async def kill(self) -> None:
        """Kill the process and its descendants."""
        if not self._open:
            return
        if self._lifeline in self._open:
            with suppress(OSError):  # The supervisor has just exited.
                self._lifeline.shutdown(socket.SHUT_WR)
        elif self.has_started() and not self._received[self._lifeline]:  # The supervisor was killed.
            with suppress(ProcessLookupError):
                os.killpg(int.from_bytes(self._received[self._channel][:NUMBER_SIZE]), signal.SIGKILL)
        if self.has_started():
            await self.wait_for_exit()

    def _receive(self) -> bool:
        """Read what is available on each socket, and return whether there was anything."""
        has_read = False
        for end in list(self._open):
            try:
                data = end.recv(CHUNK_SIZE)
            except BlockingIOError:
                continue
            except ConnectionError:
                data = b""
            self._received[end] += data
            has_read = True
            if not data:
                self._open.remove(end)
        return has_read

    async def _handle_logs(self) -> None:
        *lines, self._received[self._logs] = self._received[self._logs].split(b"\n")
        if lines:  # Handlers may block or use the database, and a timeout must not drop their records.
            loop = asyncio.get_running_loop()
            await asyncio.shield(loop.run_in_executor(None, copy_context().run, handle_logs, lines))


async def _wait_until_readable(*files: int) -> None:
    loop = asyncio.get_running_loop()
    is_readable = asyncio.Event()
    for file in files:
        loop.add_reader(file, is_readable.set)
    try:
        await is_readable.wait()
    finally:
        for file in files:
            loop.remove_reader(file)
