"""The code of the process in which an isolated step runs: it calls the step, and sends back the result."""

from __future__ import annotations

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

from django_durable.claimed_run import Run
from django_durable.database import routing, tenants
from django_durable.workflows import telemetry
from django_durable.workflows.context import WorkflowContext, running_workflow
from django_durable.workflows.isolated_logs import forward_logs
from django_durable.workflows.step_context import StepContext, step_here

NUMBER_SIZE = 8  # bytes of a number on the channel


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
    is_database_away: bool = False  # after the outage, the process could not connect either


OUT_OF_MEMORY = pickle.dumps(IsolatedResult(is_out_of_memory=True))  # made while there still is memory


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
        database.get("OPTIONS", {}).pop("pool", None)  # it would open several connections for this one step
    step: Any = import_module(work.module)
    for name in work.function.split("."):
        step = getattr(step, name)
    if work.max_memory is not None:
        import resource

        resource.setrlimit(resource.RLIMIT_DATA, (work.max_memory << 20, work.max_memory << 20))
    function: Callable[..., Any] = step.declaration.function
    return function


def _result(work: IsolatedCall, function: Callable[..., Any]) -> bytes:
    """Call the step, and pickle its value or its error. A value may fail to pickle."""
    try:
        return pickle.dumps(IsolatedResult(_call(work, function)))
    except MemoryError:
        return OUT_OF_MEMORY
    except BaseException as error:
        return pickle.dumps(_failure(work, error))
    finally:
        connections.close_all()


def _failure(work: IsolatedCall, error: BaseException) -> IsolatedResult:
    from django_durable.database.error_codes import hang_up
    from django_durable.database.outages import is_outage, is_reachable
    from django_durable.payloads import serializer

    result = IsolatedResult(error=serializer.encode_error(error))
    if work.run is None or not is_outage(error, work.using):
        return result
    hang_up(work.using)
    return result._replace(is_outage=True, is_database_away=not is_reachable(work.using))


def _call(work: IsolatedCall, function: Callable[..., Any]) -> Any:
    """Call the function in the context of its step and run, as the worker would."""
    from django_durable.runs.request_context import restored
    from django_durable.runs.save_results import DirectRecorder

    run, using = work.run, work.using
    due = None if work.timeout is None else time.monotonic() + work.timeout  # it may have waited for its turn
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
    """Fail if reached: a step that is called inside a step is a plain call."""
    raise AssertionError(call)
