"""Calls an isolated step in its own process, and sends back its result and its logs."""

from __future__ import annotations

import json
import logging
import os
import pickle
import socket
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from importlib import import_module
from typing import Any, NamedTuple, NoReturn

from django.db import connections

from django_durable.core.run import Run
from django_durable.database import routing, tenants
from django_durable.exceptions.tracebacks import show_traceback
from django_durable.workflows.runtime import telemetry
from django_durable.workflows.runtime.context import StepContext, WorkflowContext, running_workflow, step_here

NUMBER_SIZE = 8  # bytes of a number on the channel

logger = logging.getLogger("django_durable.worker")


def get_levels() -> dict[str, int]:
    """Return the lowest level that each logger of this process lets through."""
    disabled_below = logging.root.manager.disable + 1
    return {each.name: max(each.getEffectiveLevel(), disabled_below) for each in _all_loggers()}


def forward_logs(worker: socket.socket, levels: dict[str, int]) -> None:
    """Replace the handlers of this process with one that sends to the worker, at the worker's levels."""
    for name, level in levels.items():
        logging.getLogger(name).setLevel(level)
    for each in _all_loggers():
        each.handlers, each.propagate = [], True
    logging.root.addHandler(ForwardingHandler(worker))


def _all_loggers() -> list[logging.Logger]:
    named = logging.root.manager.loggerDict.copy().values()
    return [logging.root, *(each for each in named if isinstance(each, logging.Logger))]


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
    from django_durable.payloads import serializer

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
        except ValueError:  # The step has forked, and two of its processes wrote long lines at once.
            logger.warning("An isolated step sent a garbled log record: %r", bytes(line))
        else:
            _call_handlers(_decode(fields))


def _decode(fields: dict[str, Any]) -> logging.LogRecord:
    from django_durable.payloads import serializer

    if fields["exc_info"] is not None:
        error = serializer.decode_error(fields["exc_info"])
        show_traceback(error, "an isolated step")
        fields["exc_info"] = (type(error), error, None)
    return logging.makeLogRecord(fields)


def _call_handlers(record: logging.LogRecord) -> None:
    """Do what `Logger.callHandlers()` does. Sentry hooks that method, and has seen the record in the step."""
    handlers: list[logging.Handler] = []
    each: logging.Logger | None = logging.getLogger(record.name)
    while each is not None:
        handlers += each.handlers
        each = each.parent if each.propagate else None
    for handler in handlers or filter(None, [logging.lastResort]):
        if record.levelno >= handler.level:
            handler.handle(record)


class IsolatedCall(NamedTuple):
    """The input of the process: the function to call, its arguments, and its run."""

    module: str
    function: str
    args: tuple[Any, ...]
    kwargs: dict[str, Any]
    timeout: float | None
    max_memory: int | None
    step: StepContext
    run: Run | None
    using: str
    databases: dict[str, str]
    tenants: tenants.Tenants
    log_levels: dict[str, int]
    trace: dict[str, str]


class IsolatedResult(NamedTuple):
    """The output of the process; `error` is serialized."""

    value: Any = None
    error: str | None = None
    is_out_of_memory: bool = False
    is_outage: bool = False
    is_database_away: bool = False  # whether the process also failed to reconnect after the outage


# This is pickled in advance, while memory is still available.
OUT_OF_MEMORY = pickle.dumps(IsolatedResult(is_out_of_memory=True))


def main(channel: socket.socket, logs: socket.socket) -> None:
    """Read a call from the channel and execute it.

    The replies are the process id when the step begins, then the size of the result, then the result.
    """
    with channel.makefile("rb") as request:
        directory, sys.path[:], pickled = pickle.load(request)
    os.chdir(directory)
    work: IsolatedCall = pickle.loads(pickled)
    function = _prepare(work)
    forward_logs(logs, work.log_levels)
    channel.sendall(os.getpid().to_bytes(NUMBER_SIZE))
    result = _result(work, function)
    channel.sendall(len(result).to_bytes(NUMBER_SIZE))
    channel.sendall(result)
    sys.stdout.flush()
    sys.stderr.flush()
    telemetry.flush()


def _prepare(work: IsolatedCall) -> Callable[..., Any]:
    """Set up the databases and the memory limit, and return the step's function."""
    for alias, name in work.databases.items():
        database = connections[alias].settings_dict
        database["NAME"] = name
        # A pool would open several connections for this one step.
        database.get("OPTIONS", {}).pop("pool", None)
    step: Any = import_module(work.module)
    for name in work.function.split("."):
        step = getattr(step, name)
    if work.max_memory is not None:
        import resource

        resource.setrlimit(resource.RLIMIT_DATA, (work.max_memory << 20, work.max_memory << 20))
    function: Callable[..., Any] = step.declaration.function
    return function


def _result(work: IsolatedCall, function: Callable[..., Any]) -> bytes:
    """Call the step, and pickle its value or its error. A value that can't be pickled counts as an error."""
    try:
        return pickle.dumps(IsolatedResult(_call(work, function)))
    except MemoryError:
        return OUT_OF_MEMORY
    except BaseException as error:
        return pickle.dumps(_failure(work, error))
    finally:
        connections.close_all()


def _failure(work: IsolatedCall, error: BaseException) -> IsolatedResult:
    from django_durable.database.errors import discard_connection
    from django_durable.database.retry import is_outage, is_reachable
    from django_durable.payloads import serializer

    result = IsolatedResult(error=serializer.encode_error(error))
    if work.run is None or not is_outage(error, work.using):
        return result
    discard_connection(work.using)
    return result._replace(is_outage=True, is_database_away=not is_reachable(work.using))


def _call(work: IsolatedCall, function: Callable[..., Any]) -> Any:
    """Call the function in the context of its step and run, as the worker would."""
    from django_durable.runs.headers import restored
    from django_durable.runs.results import DirectRecorder

    run, using = work.run, work.using
    # Start the timeout now, because the step may have had to wait for a process.
    due = None if work.timeout is None else time.monotonic() + work.timeout
    step_here.set(work.step._replace(due=due))
    with ExitStack() as stack:
        if run is not None:
            context = WorkflowContext(run, {}, DirectRecorder(using), using, _call_no_step)
            stack.enter_context(routing.DatabaseScope(using))
            stack.enter_context(running_workflow(context))
            stack.enter_context(restored(run.headers, run.id))
        # The caller's tenant and span may differ from those with which the run began.
        tenants.activate(work.tenants)
        telemetry.continue_trace(work.trace)
        return function(*work.args, **work.kwargs)


def _call_no_step(*call: Any) -> NoReturn:
    """Raise AssertionError. This is unreachable, because a step called inside a step is a plain call."""
    raise AssertionError(call)
