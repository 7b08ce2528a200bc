"""Calls an isolated step or task in its own process, and sends back its result and its logs."""

from __future__ import annotations

import asyncio
import json
import logging
import os
import pickle
import signal
import socket
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from importlib import import_module
from inspect import iscoroutinefunction
from operator import attrgetter
from traceback import walk_stack
from types import FrameType
from typing import Any, NamedTuple, NoReturn

from asgiref.sync import async_to_sync
from django.db import connections, transaction
from django.db.backends.signals import connection_created

from django_durable import compat
from django_durable.core.os_signals import STOP_SIGNALS, fork_signals
from django_durable.core.run import Run
from django_durable.database import routing, sessions, tenants
from django_durable.database.connections import cancel_queries, close_all, discard_connection
from django_durable.database.retry import is_reachable
from django_durable.exceptions import ControlFlow, SoftTimeout, StepNotLoaded, StepTimeout
from django_durable.exceptions.tracebacks import show_traceback
from django_durable.instrumentation import continue_trace, flush_telemetry
from django_durable.payloads import serializer
from django_durable.payloads.model_references import LookUp, collect_look_ups
from django_durable.registry import Limits
from django_durable.signals import process_started, process_stopping
from django_durable.workflows.faults import Fault, blame
from django_durable.workflows.runtime.context import StepContext, WorkflowContext, running_workflow, step_here

NUMBER_SIZE = 8  # bytes of a number on the channel
SHORTEST_ALARM = 0.001  # seconds
LONGEST_POSTPONEMENT = 0.5  # seconds that a soft timeout waits for atomic() to begin or end a transaction
NOT_IN_MODULE = (
    "is isolated, but its process can't find it in module {!r}. If the code has changed, restart the worker."
)

logger = logging.getLogger("django_durable.worker")


def get_levels() -> dict[str, int]:
    """Return the lowest level that each logger of this process lets through."""
    disabled_below = compat.get_disabled_level() + 1
    return {each.name: max(each.getEffectiveLevel(), disabled_below) for each in compat.get_loggers()}


def forward_logs(worker: socket.socket, levels: dict[str, int]) -> None:
    """Replace the handlers of this process with one that sends to the worker, at the worker's levels."""
    for name, level in levels.items():
        logging.getLogger(name).setLevel(level)
    for each in compat.get_loggers():
        each.handlers, each.propagate = [], True
    logging.root.addHandler(ForwardingHandler(worker))


class ForwardingHandler(logging.Handler):
    def __init__(self, worker: socket.socket) -> None:
        super().__init__()
        self.worker = worker

    def emit(self, record: logging.LogRecord) -> None:
        try:
            self.worker.sendall(_encode(record).encode() + b"\n")
        except Exception:
            self.handleError(record)


def _encode(record: logging.LogRecord) -> str:
    fields = vars(record) | {"exc_info": None}
    if record.args or not isinstance(record.msg, dict):  # Structured loggers pass a dict to their formatter.
        fields |= {"msg": record.getMessage(), "args": None}
    if record.exc_info and record.exc_info[1] is not None:
        fields["exc_info"] = serializer.encode_error(record.exc_info[1])
    return json.dumps(fields, default=str, skipkeys=True)


def handle_logs(lines: list[bytearray]) -> None:
    """Pass forwarded records to the handlers of this process."""
    for line in lines:
        try:
            fields = json.loads(line)
        except ValueError:  # The code has forked, and two of its processes wrote long lines at once.
            logger.warning("An isolated process sent a garbled log record: %r", bytes(line))
        else:
            _call_handlers(_decode(fields))


def _decode(fields: dict[str, Any]) -> logging.LogRecord:
    if fields["exc_info"] is not None:
        error = serializer.decode_error(fields["exc_info"])
        show_traceback(error, "an isolated process")
        fields["exc_info"] = (type(error), error, None)
    return logging.makeLogRecord(fields)


def _call_handlers(record: logging.LogRecord) -> None:
    """Do what `Logger.callHandlers()` does. Sentry hooks that method, and has already seen the record."""
    handlers: list[logging.Handler] = []
    each: logging.Logger | None = logging.getLogger(record.name)
    while each is not None:
        handlers += each.handlers
        each = each.parent if each.propagate else None
    for handler in handlers or filter(None, [logging.lastResort]):
        if record.levelno >= handler.level:
            handler.handle(record)


class Target(NamedTuple):
    """The step or task that a process executes.

    The process imports `module`, and later calls `bind(args, kwargs)` in the run's context to get a function
    without arguments. `bind` must be picklable.
    """

    kind: str
    name: str
    module: str
    bind: Callable[[tuple[Any, ...], dict[str, Any]], Callable[[], Any]]
    limits: Limits
    soft_timeout_error: type[BaseException] = SoftTimeout  # for synchronous code

    @property
    def title(self) -> str:
        return f"{self.kind} {self.name!r}"


def bind_step(module: str, qualname: str, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Callable[[], Any]:
    try:
        function = attrgetter(f"{qualname}.declaration.function")(sys.modules[module])
    except AttributeError:
        raise StepNotLoaded(qualname, NOT_IN_MODULE.format(module)) from None
    return partial(function, *args, **kwargs)


class IsolatedCall(NamedTuple):
    """The input of the process: the code to call, its arguments, and its run."""

    target: Target
    args: tuple[Any, ...]
    kwargs: dict[str, Any]
    step: StepContext
    run: Run | None
    using: str
    databases: dict[str, str]
    tenants: tenants.Tenants
    log_levels: dict[str, int]
    trace: dict[str, str]


class IsolatedResult(NamedTuple):
    """The output of the process. `error` is serialized."""

    value: Any = None
    error: str | None = None
    # The class, args and attributes of an exception that must arrive as itself, such as Snooze.
    raised: tuple[type[BaseException], tuple[Any, ...], dict[str, Any]] | None = None
    is_out_of_memory: bool = False
    is_outage: bool = False
    is_database_away: bool = False  # whether the process also failed to reconnect after the outage


# This is pickled in advance, while memory is still available.
OUT_OF_MEMORY = pickle.dumps(IsolatedResult(is_out_of_memory=True))


@fork_signals.enabled()
def main(channel: socket.socket, logs: socket.socket) -> None:
    """Read a call from the channel and execute it.

    The replies are the process id, which starts the timeout, then the size of the result, then the result.
    One more byte follows if the process then waits for threads.
    """
    for number in STOP_SIGNALS:
        signal.signal(number, lambda *_: None)  # Programs that the code starts would inherit SIG_IGN.
    signal.pthread_sigmask(signal.SIG_UNBLOCK, STOP_SIGNALS)
    with channel.makefile("rb") as request:
        directory, sys.path[:], pickled = pickle.load(request)
    os.chdir(directory)
    with collect_look_ups() as look_ups:
        call: IsolatedCall = pickle.loads(pickled)
    _prepare(call)
    forward_logs(logs, call.log_levels)
    channel.sendall(os.getpid().to_bytes(NUMBER_SIZE))
    started = time.monotonic()
    process_started.send_robust(None, isolated=True)
    result = _execute(call, look_ups, started)
    channel.sendall(len(result).to_bytes(NUMBER_SIZE))
    channel.sendall(result)
    process_stopping.send_robust(None, isolated=True)
    close_all()
    _flush()
    if any(not each.daemon for each in threading.enumerate() if each is not threading.current_thread()):
        channel.sendall(b".")
        compat.join_threads()
        _flush()


def _flush() -> None:
    sys.stdout.flush()
    sys.stderr.flush()
    flush_telemetry()


def _prepare(call: IsolatedCall) -> None:
    """Set up the databases, import the code, and give it random numbers of its own."""
    for alias, name in call.databases.items():
        database = connections[alias].settings_dict
        database["NAME"] = name
        # A pool would open several connections for this one call.
        database.get("OPTIONS", {}).pop("pool", None)
    connection_created.connect(sessions.abort_queries_on_disconnect)
    import_module(call.target.module)
    if numpy_random := sys.modules.get("numpy.random"):
        numpy_random.seed()  # Python does this for its own `random` after a fork.


def _execute(call: IsolatedCall, look_ups: list[LookUp], started: float) -> bytes:
    """Make the call, and pickle its value or its error. A value that can't be pickled counts as an error."""
    try:
        return pickle.dumps(IsolatedResult(_call_in_context(call, look_ups, started)))
    except MemoryError:
        return OUT_OF_MEMORY
    except BaseException as error:
        return pickle.dumps(_describe_failure(call, error))
    finally:
        close_all()


def _describe_failure(call: IsolatedCall, error: BaseException) -> IsolatedResult:
    fault = Fault.CODE if call.run is None else blame(error, call.run, call.using)
    if isinstance(error, ControlFlow) or fault is Fault.DEPLOY:
        return IsolatedResult(raised=(type(error), error.args, vars(error)))
    result = IsolatedResult(error=serializer.encode_error(error))
    if fault is Fault.CODE:
        return result
    discard_connection(call.using)
    return result._replace(is_outage=True, is_database_away=not is_reachable(call.using))


def _call_in_context(call: IsolatedCall, look_ups: list[LookUp], started: float) -> Any:
    """Call the code in the context of its step and run, as the worker would."""
    from django_durable.runs.headers import restored
    from django_durable.runs.writer import Writer

    run, using, target = call.run, call.using, call.target
    # Compute the deadline here, because the call may have had to wait for a process.
    due = None if target.limits.timeout is None else started + target.limits.timeout
    step_here.set(call.step._replace(due=due))
    with ExitStack() as stack:
        if run is not None:
            context = WorkflowContext(run, {}, Writer(using), using, _call_no_step)
            context.is_isolated = True
            stack.enter_context(routing.DatabaseScope(using))
            stack.enter_context(running_workflow(context))
            stack.enter_context(restored(run.headers, run.id))
        # The caller's tenant and span may differ from those with which the run began.
        tenants.activate(call.tenants)
        continue_trace(call.trace)
        function = target.bind(call.args, call.kwargs)
        if iscoroutinefunction(function):  # Async code can't fetch a row on first use.
            for look_up in look_ups:
                look_up()
        with convert_soft_timeout(target.kind, target.name, target.limits.soft_timeout):
            return _call_with_soft_timeout(target, function, started)


def _call_no_step(*call: Any) -> NoReturn:
    """Raise AssertionError. This is unreachable, because a step called inside a step is a plain call."""
    raise AssertionError(call)


def _call_with_soft_timeout(target: Target, function: Callable[[], Any], started: float) -> Any:
    seconds = target.limits.soft_timeout
    if seconds is None:
        return async_to_sync(function)() if iscoroutinefunction(function) else function()
    message = f"{target.title} reached its soft timeout of {seconds:g} s"
    if iscoroutinefunction(function):
        return async_to_sync(_cancel_at)(started + seconds, function, message)
    with _interrupt_at(started + seconds, target.soft_timeout_error(message)):
        return function()


@contextmanager
def convert_soft_timeout(kind: str, name: str, seconds: float | None) -> Iterator[None]:
    """Turn a SoftTimeout that leaves the block into a StepTimeout, which can be retried."""
    try:
        yield
    except SoftTimeout as error:
        raise StepTimeout(name, seconds or 0, kind).with_traceback(error.__traceback__) from None


async def _cancel_at(due: float, function: Callable[[], Awaitable[Any]], message: str) -> Any:
    """Await the function, and cancel it at the monotonic time `due`."""
    limit = asyncio.timeout(due - time.monotonic())
    try:
        async with limit:
            return await function()
    except TimeoutError as error:
        if not limit.expired():
            raise
        raise SoftTimeout(message).with_traceback((error.__cause__ or error).__traceback__) from None


@contextmanager
def _interrupt_at(due: float, error: BaseException) -> Iterator[None]:
    """Raise the error in the block at the monotonic time `due`, leaving the database usable."""

    def interrupt(signum: int, frame: FrameType | None) -> None:
        # An exception in the middle of Django's bookkeeping could leave autocommit turned off.
        is_in_atomic_code = any(each.f_globals is vars(transaction) for each, _ in walk_stack(frame))
        if is_in_atomic_code and time.monotonic() < due + LONGEST_POSTPONEMENT:
            signal.setitimer(signal.ITIMER_REAL, SHORTEST_ALARM)
            return
        cancel_queries()
        raise error

    signal.signal(signal.SIGALRM, interrupt)
    signal.setitimer(signal.ITIMER_REAL, max(due - time.monotonic(), SHORTEST_ALARM))
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
