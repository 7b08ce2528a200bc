"""Calls an isolated step or task in a "task process", a separate process that the worker can kill.

This module is the worker's side of the call. `process.py` is the other side, and `process_pool.py` manages
the processes. With `isolated=True`, each call gets a new process. With `isolated="reuse"`, a process serves
many calls.
"""

import asyncio
import logging
import math
import pickle
import threading
import time
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, AbstractContextManager, ExitStack, nullcontext
from contextvars import copy_context
from functools import partial
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from asgiref.sync import sync_to_async
from django.db import Error

from django_durable import exceptions
from django_durable.core import compat
from django_durable.core.obstacles import Obstacle
from django_durable.database import logins, tenants
from django_durable.database.locks import WaitKind, create_slot
from django_durable.database.losses import get_last_disruption
from django_durable.database.retry import LOSS_BACKOFF, MAX_LOSSES
from django_durable.database.reuse import close_all, close_spare_connections, release_wanted_connections
from django_durable.database.schemas import run_tenant
from django_durable.database.shortages import get_oldest_request, requesting_connection
from django_durable.declarations.registry import REUSE, Call, Limits, StepDeclaration
from django_durable.instrumentation import capture_trace
from django_durable.payloads.errors import Purpose, restore, unseal
from django_durable.payloads.model_references import ReferencePickler
from django_durable.workflows.faults import Fault, blame_process, report_outage
from django_durable.workflows.processes import fork_server
from django_durable.workflows.processes.channel import (
    ChannelMessage,
    IsolatedCall,
    IsolatedResult,
    MessageKind,
    Target,
)
from django_durable.workflows.processes.process import (
    bind_step,
    call_with_instances,
    convert_soft_timeout,
    is_task_process,
)
from django_durable.workflows.processes.process_pool import EXIT_TIMEOUT, pool
from django_durable.workflows.processes.supervision import Exit
from django_durable.workflows.runtime.context import enclosing_workflow, step_context
from django_durable.workflows.runtime.driver import record_loss
from django_durable.workflows.runtime.threads import wait_uncancellable
from django_durable.workflows.state.host import is_draining
from django_durable.workflows.state.rules import ALL_RULES
from django_durable.workflows.state.stop import CHECK_INTERVAL

# The maximum number of concurrent processes across a worker's async runs. Sync runs have one per slot.
ASYNC_PROCESSES = 8
# These messages may follow each other too closely for a wait for the next one to time out.
FREQUENT = (MessageKind.LEAVES_SLOT, MessageKind.REPORT, MessageKind.QUERY)
SIGNALLED = "failed after a stop signal had reached all of its processes"
NO_FORK_SERVER = (
    "has no process, because the fork server could not load the project or was killed (its error is in the "
    "worker's standard error output)"
)
NOT_STARTED = "lost its process before it had started"
LATE_THREADS = "%s has returned, but its threads were killed before they had finished"
LATE_CLEANUP = "The task didn't end within %g s of being terminated, so its process is killed"

logger = logging.getLogger("django_durable.outages")

_process_slots: WeakKeyDictionary[asyncio.AbstractEventLoop, asyncio.Semaphore] = WeakKeyDictionary()


def call_isolated(step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call the step in a task process, and return its value or raise its error."""
    if runs_in_place():
        with convert_soft_timeout("step", step.name, step.soft_timeout):
            return call_with_instances(step.function, args, kwargs)
    return call_in_process(_build_target(step), args, kwargs, step.may_clean_up)


async def acall_isolated(
    step: StepDeclaration, args: tuple[Any, ...], kwargs: dict[str, Any], before_start: Callable[[], None]
) -> Any:
    if runs_in_place():
        return await sync_to_async(call_isolated)(step, args, kwargs)
    return await acall_in_process(_build_target(step), args, kwargs, before_start)


def runs_in_place() -> bool:
    """Return whether to call isolated code in this process, because another wouldn't see a test's mocks.

    In a test, only a worker starts processes.
    """
    context = enclosing_workflow()
    in_worker = is_task_process() or (context is not None and context.host.in_worker)
    return not in_worker and (is_draining.get() or compat.is_in_test())


def _build_target(step: StepDeclaration) -> Target:
    module = step.function.__module__
    bind = partial(bind_step, module, step.function.__qualname__)
    limits = Limits(step.timeout, step.soft_timeout, step.max_memory, step.isolated == REUSE)
    return Target("step", step.name, module, bind, limits, step.soft_timeout_error)


def call_in_process(
    target: Target,
    args: tuple[Any, ...],
    kwargs: dict[str, Any],
    may_clean_up: Callable[[], bool] | None = None,
) -> Any:
    """Call a step or task in a task process, and return its value or raise its error.

    Kill the process if the run must stop first, as when it is cancelled or another worker takes over. If
    `may_clean_up()` then returns True, raise SystemExit in the process first, and give it time to exit.
    """
    context = enclosing_workflow()
    pickled = _pickle_call(target, args, kwargs)

    def check() -> None:
        if context is not None:
            context.stop.check()

    ending = _repeat_if_interrupted(target, (args, kwargs), pickled, check, may_clean_up)
    return _unpack(target, ending)


async def acall_in_process(
    target: Target,
    args: tuple[Any, ...],
    kwargs: dict[str, Any],
    before_start: Callable[[], None] = lambda: None,
) -> Any:
    """Like `call_in_process()`, but kill the process when this coroutine is cancelled.

    The call gets a thread of its own, because other steps may occupy the database threads for a long time.
    `before_start` is called once a process is available, and may raise an exception to prevent the call.
    """
    pickled = _pickle_call(target, args, kwargs)
    is_cancelled = threading.Event()

    def check() -> None:
        if is_cancelled.is_set():
            raise exceptions.GivenUp(f"{target.title} was cancelled")

    def call() -> ProcessEnding:
        try:
            return _repeat_if_interrupted(target, (args, kwargs), pickled, check)
        finally:
            close_all()  # Unpickling the result may have used the database.

    async with _wait_for_process_slot():
        before_start()
        thread = tenants.TenantThreadPool(1, "durable-isolated")
        ending = asyncio.wrap_future(thread.submit(copy_context().run, call))
        thread.shutdown(wait=False)
        try:
            await asyncio.wait([ending])
        except asyncio.CancelledError:
            is_cancelled.set()
            await wait_uncancellable([ending])
            ending.exception()  # Nobody wants the result any more.
            raise
    return _unpack(target, ending.result())


def _unpack(target: Target, ending: ProcessEnding) -> Any:
    """Return the value that an isolated step or task sent back, or raise an error that says how it failed."""
    result = ending.result
    if not ending.was_forked:
        raise exceptions.StepNotLoaded(target.name, NO_FORK_SERVER, target.kind)
    if result is None:
        died = exceptions.StepProcessDied(target.name, ending.exit_code, target.kind)
        if ending.is_interrupted:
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
        if isinstance(exception, logins.LockedOut):
            logins.adopt_lockout(exception)
        raise exception
    if result.error is not None:
        error = restore(unseal(result.error), Purpose.RECORD)
        if result.outage is not None:
            report_outage(error, restore(unseal(result.outage), Purpose.RECORD))
        raise error
    return result.value


class ProcessEnding(NamedTuple):
    """The outcome of one isolated call. `result` is None if the process died."""

    result: IsolatedResult | None
    exit_code: int
    was_forked: bool
    has_started: bool
    was_signalled: bool

    @property
    def is_interrupted(self) -> bool:
        if self.result is not None and self.result.error is None:
            return False
        fault = blame_process(has_started=self.has_started, was_signalled=self.was_signalled)
        return fault is Fault.INFRASTRUCTURE

    @property
    def interruption(self) -> str:
        """A phrase for messages that says why the call was interrupted: a failed start or a stop signal."""
        if not self.has_started:
            return NOT_STARTED if self.was_forked else NO_FORK_SERVER
        return SIGNALLED


def _repeat_if_interrupted(
    target: Target,
    call: Call,
    pickled: bytes,
    check: Callable[[], None],
    may_clean_up: Callable[[], bool] | None = None,
) -> ProcessEnding:
    """Make the call in a task process, and try again if the process fails to start or gets a stop signal.

    These tries don't count toward `max_attempts`.
    """
    context = enclosing_workflow()
    calls = 0
    while True:
        ending = ProcessCall(target, check).run(pickled, may_clean_up)
        calls += 1
        # The tries are limited because the called code may itself be the cause.
        if not ending.is_interrupted or calls >= MAX_LOSSES:
            return ending
        pause = LOSS_BACKOFF.delay(calls)
        logger.warning("%s %s; retrying in %.1f s", target.title, ending.interruption, pause)
        with requesting_connection():
            _sleep(pause, check)
        if context is not None and context.host.stopping.is_set():
            stopping = exceptions.WorkerStopping()
            record_loss(stopping, context)
            raise stopping  # Leave the run to another worker.
        if context is not None and ending.has_started:
            context.note_interruption()
            if context.is_at_most_once and target.kind != "task":  # A task's process checks its mark.
                raise context.stop.set(exceptions.TaskInterrupted(context.run.id))
            pickled = _pickle_call(target, *call)  # The code has to see that it was interrupted.


def _sleep(seconds: float, check: Callable[[], None]) -> None:
    until = time.monotonic() + seconds
    while (left := until - time.monotonic()) > 0:
        release_wanted_connections()
        time.sleep(min(left, CHECK_INTERVAL))
        check()


def _wait_for_process_slot() -> AbstractAsyncContextManager[None]:
    """Return a context manager that limits how many task processes async runs may use at once."""
    context = enclosing_workflow()
    if context is None or not context.is_async:
        return nullcontext()
    return _process_slots.setdefault(asyncio.get_running_loop(), asyncio.Semaphore(ASYNC_PROCESSES))


def _pickle_call(target: Target, args: tuple[Any, ...], kwargs: dict[str, Any]) -> bytes:
    if not fork_server.is_supported():
        raise exceptions.InvalidOption(
            f"{target.title} is isolated, which requires a POSIX system such as Linux or macOS. "
            "Run the worker there, or remove its option `isolated`."
        )
    context = enclosing_workflow()
    using = "default" if context is None else context.using
    call = IsolatedCall(
        target,
        args,
        kwargs,
        step_context()._replace(limit=None),  # The timeout belongs to this process's event loop.
        None if context is None else context.run,
        ALL_RULES if context is None else context.rules,
        using,
        run_tenant.get(),
        tenants.get_active(),
        capture_trace(),
        get_last_disruption(using),
        get_oldest_request(),
    )
    try:
        return ReferencePickler.dumps(call)
    except Exception as error:
        raise exceptions.InvalidOption(
            f"{target.title} is isolated, so its arguments must be picklable: {error}"
        ) from None


class ProcessCall:
    """Sends one call to a task process, and handles that process's messages on the current thread."""

    def __init__(self, target: Target, check: Callable[[], None]) -> None:
        self.target = target
        self._check = check
        self._context = enclosing_workflow()
        self._process = pool.borrow(target.limits)
        self._replies: dict[int, bytes] = {}  # the last payload of each kind
        self._began = math.inf  # when the timeouts began to count; infinite while they don't
        self._soft_timeout = target.limits.soft_timeout or math.inf  # infinite once it has been signalled
        self._seconds_used: list[float] = []  # at each pause of the timeouts that hasn't ended
        self._connection_waits: list[ExitStack] = []
        self._slots = {kind: create_slot(kind, keeps_process=True) for kind in WaitKind}
        self._may_have_left_slot = False

    def run(self, pickled: bytes, may_clean_up: Callable[[], bool] | None) -> ProcessEnding:
        """Send the pickled call to the task process, and return how it ended.

        By then the pool has the process again, or it and its children have exited.
        """
        process = self._process
        is_reusable = is_dismissed = False
        running = [] if self._context is None else self._context.activity.process_calls
        running.append(self)
        try:
            if self._context is not None and self._context.is_about_to_begin:
                self._context.stop.check()  # Its worker may have removed the task's mark.
            release_wanted_connections()
            process.call(pickled, self.target.limits, pool.recycling)
            with self._waiting_for(Obstacle.PROCESS):
                self._wait_for(MessageKind.STARTED)
            is_on_time = self._wait_for(MessageKind.READY, MessageKind.RETIRING)
            if is_on_time:
                is_reusable = self._finish()
                is_dismissed = not is_reusable and self._may_leave_running()
        except exceptions.Superseded:
            if may_clean_up is not None and MessageKind.STARTED in self._replies and may_clean_up():
                self._terminate()
            raise
        finally:
            if is_reusable:
                pool.give_back(process)
            elif is_dismissed:
                pool.dismiss(process)
            else:
                last_messages = pool.remove(process)
                self._replies.update(last_messages)  # The result may have arrived just now.
            if self._context is not None and MessageKind.FIRST_LINE in self._replies:
                self._context.is_about_to_begin = False
            running.remove(self)
            for wait in self._connection_waits:
                wait.close()
            self._slots[WaitKind.LOCK].come_back()
            self._slots[WaitKind.TASK].come_back(timeout=0)
        return self._conclude(
            Exit(0) if is_reusable or is_dismissed else process.exit, is_late=not is_on_time
        )

    def _wait_for(self, *kinds: MessageKind, deadline: float = math.inf) -> bool:
        """Handle messages until one of `kinds` arrives or the process exits, and return True.

        Return False if the call reaches its timeout or the monotonic `deadline` first.
        """
        process = self._process
        while not process.has_exited:
            if time.monotonic() >= self._began + self._soft_timeout:
                self._soft_timeout = math.inf
                process.report_soft_timeout()
            due = min(self._began + (self.target.limits.timeout or math.inf), deadline)
            seconds = min(due, self._began + self._soft_timeout) - time.monotonic()
            message = process.receive(min(seconds, CHECK_INTERVAL))
            if message is not None:
                self._handle(message)
                if message.kind in kinds:
                    break
            if not process.has_exited and (message is None or message.kind in FREQUENT):
                self._check()
                if time.monotonic() >= due and not process.is_sending_result:
                    return False
                if process.is_reused:  # The process keeps a connection, so this thread gives up its own.
                    close_spare_connections()
                release_wanted_connections()
        return True

    def _handle(self, message: ChannelMessage) -> None:
        self._replies[message.kind] = message.payload
        match message.kind:
            case MessageKind.STARTED:
                self._process.pid = int(message.payload)
                self._began = time.monotonic()
                if self._context is not None and self.target.kind == "task":
                    self._context.activity.task_began = self._began
            case MessageKind.WANTS_CONNECTION:
                wait = ExitStack()
                self._connection_waits.append(wait)
                wait.enter_context(requesting_connection())
                wait.enter_context(self._waiting_for(Obstacle.CONNECTION))
            case MessageKind.STOPS_WAITING if self._connection_waits:
                self._connection_waits.pop().close()
            case MessageKind.LEAVES_SLOT:
                wait_kind = pickle.loads(message.payload)
                waiting = self._slots[wait_kind].leave()
                if waiting or wait_kind is WaitKind.LOCK:
                    self._may_have_left_slot = True
                self._process.send(ChannelMessage(MessageKind.WAITING_RUNS, b"%d" % waiting))
            case MessageKind.WANTS_SLOT:
                wait_kind, timeout = pickle.loads(message.payload)
                asked = time.monotonic()
                self._slots[wait_kind].come_back(timeout)
                self._began += time.monotonic() - asked  # The code isn't to blame for that wait.
                self._process.send(ChannelMessage(MessageKind.HAS_SLOT))
            case MessageKind.PAUSES_TIMEOUT:
                self._seconds_used.append(time.monotonic() - self._began)
                self._began = math.inf
            case MessageKind.RESUMES_TIMEOUT if self._seconds_used:
                self._began = time.monotonic() - self._seconds_used.pop()
            case MessageKind.REPORT if self._context is not None:
                on_error = partial(record_loss, context=self._context)
                self._context.host.writer.reporter.report(pickle.loads(message.payload), 0.0, on_error)
            case MessageKind.QUERY if self._context is not None:
                reporter = self._context.host.writer.reporter
                try:
                    answer = pickle.dumps(reporter.fetch(pickle.loads(message.payload)))
                except Error as error:  # The code that sent the query gets the error.
                    answer = pickle.dumps(error)
                self._process.send(ChannelMessage(MessageKind.ROWS, answer))

    def _waiting_for(self, obstacle: Obstacle) -> AbstractContextManager[None]:
        return nullcontext() if self._context is None else self._context.activity.waiting_for(obstacle)

    def _finish(self) -> bool:
        """Wait until the process is ready for another call or has exited. Return whether it is ready."""
        process = self._process
        # If the call has left its slot, the run that took it may have started one process too many.
        if MessageKind.READY in self._replies and not self._may_have_left_slot:
            has_logged = bool(self._replies[MessageKind.READY])
            if has_logged:
                self._wait_for_logs()
            return True
        process.ask_to_exit()
        self._replies.update(process.wait_for_exit(time.monotonic() + EXIT_TIMEOUT))
        if MessageKind.JOINING in self._replies and not process.is_reused:
            self._wait_for()
        return False

    def _may_leave_running(self) -> bool:
        """Return whether this is a reused process that has retired, and whose threads are still running."""
        is_joining = MessageKind.JOINING in self._replies and not self._process.has_exited
        return is_joining and self._process.is_reused and not self._replies.get(MessageKind.RETIRING)

    def _terminate(self) -> None:
        """Raise SystemExit in the call, and wait a limited time for it to end and its process to exit."""
        self._check = lambda: None
        self._soft_timeout = math.inf
        self._process.terminate()
        has_ended = self._wait_for(
            MessageKind.READY, MessageKind.RETIRING, deadline=time.monotonic() + EXIT_TIMEOUT
        )
        if has_ended:
            self._process.ask_to_exit()
            self._process.wait_for_exit(time.monotonic() + EXIT_TIMEOUT)
        else:
            logger.warning(LATE_CLEANUP, EXIT_TIMEOUT, extra={"event": "cleanup_killed"})

    def _wait_for_logs(self) -> None:
        while True:
            has_all_logs = self._process.logs.wait_for_end_of_call(CHECK_INTERVAL)
            if has_all_logs:
                return
            self._check()

    def _conclude(self, ended: Exit, *, is_late: bool) -> ProcessEnding:
        target = self.target
        result = None
        if MessageKind.RESULT in self._replies:
            result = pickle.loads(self._replies[MessageKind.RESULT])
            if MessageKind.JOINING in self._replies and ended.code:
                logger.warning(LATE_THREADS, target.title, extra={"event": "threads_killed"})
        elif is_late:
            raise exceptions.StepTimeout(target.name, target.limits.timeout or 0, target.kind)
        elif ended.is_out_of_memory:
            result = IsolatedResult(is_out_of_memory=True)
        has_started = result is not None or MessageKind.STARTED in self._replies
        return ProcessEnding(
            result, ended.code, has_started or self._process.was_forked, has_started, ended.was_signalled
        )
