"""Tracks the asyncio tasks of an async workflow, handles cancelled calls, and suspends the run.

The run is suspended once all its unfinished durable calls are waiting.
"""

from __future__ import annotations

import asyncio
import inspect
import json
import threading
import time
from collections.abc import Coroutine, Generator
from contextlib import suppress
from contextvars import copy_context
from typing import Any, NamedTuple

from django_durable import compat
from django_durable.core.record_names import GIVEN_UP
from django_durable.core.run import Wait
from django_durable.database import tenants
from django_durable.exceptions import DeadlinePassed, GivenUp, Superseded, Suspended, WorkerStopping
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import StepNumber
from django_durable.runs.writes import Change
from django_durable.workflows.replay.branches import (
    CHECK_INTERVAL,
    ITERATIONS_TO_REACT,
    LEAVING,
    THREAD_WAITS,
    Branches,
)
from django_durable.workflows.replay.numbering import TaskScope, scope_here
from django_durable.workflows.runtime import guards
from django_durable.workflows.runtime.context import WorkflowContext, current_workflow
from django_durable.workflows.runtime.threads import on_thread_uncancellable

Work = Coroutine[Any, Any, Any] | Generator[Any, None, Any]

ENDS_THE_EXECUTION = (DeadlinePassed, GivenUp, Superseded, Suspended, WorkerStopping)
MARGIN = 5.0  # extra seconds that a replay waits for a cancellation, beyond the recorded time
POLL_DURATION = 0.002  # seconds that one poll of a waiting branch takes
LINGER = 0.25  # seconds between polls of a waiting branch while other branches still run
ITERATIONS_AFTER_WAIT = 3  # loop iterations before suspending, in which a branch may make another call


class tasks_as_branches:
    """A context manager that gives each asyncio task of a workflow its own sequence of durable calls."""

    def __init__(self, context: WorkflowContext) -> None:
        task = asyncio.current_task()
        assert task is not None, "a body is awaited"
        self._context = context
        self._task = task
        self._scope = TaskScope(context.numbering, context.numbering.body, runs_in=task)
        self._loop = asyncio.get_running_loop()
        self._thread = threading.get_ident()
        self._before = self._loop.get_task_factory()
        self._timer: asyncio.TimerHandle | None = None
        self._has_cancelled = False

    def __enter__(self) -> None:
        ignore_control_flow(self._loop)
        self._token = scope_here.set(self._scope)
        self._context.branches.main[self._task] = self._scope
        self._context.branches.check_end = self._check_end
        if not isinstance(self._before, CountingTaskFactory):
            self._loop.set_task_factory(CountingTaskFactory(self._before))

    def __exit__(self, *_: object) -> None:
        self._loop.set_task_factory(self._before)
        scope_here.reset(self._token)
        self._context.branches.main.clear()
        self._context.branches.check_end = lambda: None
        if self._timer is not None:
            self._timer.cancel()
        if self._has_cancelled:
            self._task.uncancel()

    def _check_end(self) -> None:
        context = self._context
        if context.broken_by is None or not context.numbering.has_tasks or self._timer is not None:
            return
        if threading.get_ident() == self._thread:
            self._cancel_soon(self._list_awaited(), time.monotonic() + MARGIN)

    def _list_awaited(self) -> set[object]:
        return set(map(compat.get_awaited_future, self._context.branches.get_unfinished()))

    def _cancel_soon(self, awaited: set[object], deadline: float) -> None:
        self._timer = self._loop.call_later(CHECK_INTERVAL, self._cancel_if_unmoved, awaited, deadline)

    def _cancel_if_unmoved(self, awaited: set[object], deadline: float) -> None:
        """Cancel a workflow function that is still waiting although its run has been suspended or stopped.

        Only durable calls raise Suspended, so a wait on an `asyncio.Queue`, for example, would never end.
        """
        if self._task.cancelling():
            return
        if self._list_awaited() <= awaited or time.monotonic() >= deadline:
            self._has_cancelled = self._task.cancel()
        else:
            # A task is now awaiting something else, so it may be cleaning up. Check again later.
            self._cancel_soon(awaited, deadline)


class CountingTaskFactory:
    """An asyncio task factory that gives each task of a workflow its own sequence of durable calls.

    It leaves creating the task to the loop's previous factory, if there was one.
    """

    def __init__(self, before: Any = None) -> None:
        self.before = before

    def __call__(self, loop: asyncio.AbstractEventLoop, work: Work, **options: Any) -> Any:
        if options.get("context") is None and tenants.is_installed():
            options["context"] = tenants.create_task_context()
        scope = scope_here.get()
        run = current_workflow()
        # Tasks that a step starts aren't branches, because a replay doesn't start them.
        if scope is None or run is None:
            return self._create_task(loop, work, **options)
        # Identify the task now, because tasks may reach their first calls in any order.
        own = scope.numbering.start_task(scope, compat.get_coroutine_name(work))
        frames = [work.cr_frame] if inspect.iscoroutine(work) and work.cr_frame else []
        if not guards.find_project_line(frames):
            own.line = guards.find_project_line(compat.walk_stack(inspect.currentframe()))
        context = copy_context() if options.get("context") is None else options["context"]
        # If tasks share a context, all but the first get a copy.
        options["context"] = context if context.get(scope_here) is scope else context.copy()
        options["context"].run(scope_here.set, own)
        task = self._create_task(loop, work, **options)
        own.runs_in = task
        run.branches.started(task, own)
        return task

    def _create_task(self, loop: asyncio.AbstractEventLoop, work: Work, **options: Any) -> Any:
        if self.before is None:
            return asyncio.Task(work, loop=loop, **options)
        return self.before(loop, work, **options)


class AsyncCall(NamedTuple):
    """A durable call of an async workflow."""

    title: str
    numbers: list[StepNumber]
    order: int  # its index among the recorded calls, by time of completion

    @property
    def number(self) -> StepNumber:
        """The first step number that the call took, which identifies it."""
        return self.numbers[0]


async def give_up(context: WorkflowContext, call: AsyncCall, cancel: BaseException) -> None:
    """Record that the workflow has cancelled this call, so that a replay expects the same cancellation."""
    # If the CancelledError makes the run fail, a retry treats this call as the failed step.
    context.record_failure(cancel, (call.number,))
    discard_result(context, call)
    if not context.is_ending and call.number not in context.history:
        await on_thread_uncancellable(lambda: _record(context, call))


def discard_result(context: WorkflowContext, call: AsyncCall) -> None:
    """Prevent the result of a cancelled step that is still running from being recorded."""
    context.given_up.setdefault(call.number, context.calls)


def _record(context: WorkflowContext, call: AsyncCall) -> None:
    seconds = time.monotonic() - context.began
    output = json.dumps({"call": call.title, "seconds": round(seconds, 3)})
    error = serializer.encode_error(asyncio.CancelledError(f"the workflow cancelled {call.title}"))
    given = {"output": output, "error": error, "seconds": seconds, "key": call.number.key}
    _write("insert_cancelled_call", context, call.number, **given)


async def give_up_again(context: WorkflowContext, call: AsyncCall) -> None:
    """Replay a cancelled call by waiting for the workflow to cancel it again, as with `asyncio.timeout()`."""
    recorded = json.loads(context.history[call.number].output or "{}")
    if recorded["call"] != call.title:
        context.fit.reject_call(call.number, recorded["call"], call.title)
    # Returning a result would send the workflow down a different path than before.
    await asyncio.sleep(max(recorded["seconds"] - (time.monotonic() - context.began), 0) + MARGIN)
    # The call wasn't cancelled this time, so delete its checkpoint and let it execute.
    await on_thread_uncancellable(lambda: _forget(context, call.number))


def _forget(context: WorkflowContext, number: int) -> None:
    context.check_live_call(number, GIVEN_UP)
    _write("delete_cancelled_call", context, number)
    context.history.pop(number, None)


def _write(statement: str, context: WorkflowContext, number: int, **values: object) -> None:
    context.commit(Change(context.fence, statement, {"step": number, "name": GIVEN_UP, **values}))


class IgnoreControlFlow:
    """An event loop exception handler that ignores exceptions meant to stop a workflow, such as Suspended.

    It passes all others to the loop's previous handler.
    """

    def __init__(self, before: Any) -> None:
        self.before = before

    def __call__(self, loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
        error = context.get("exception")
        is_group = isinstance(error, BaseExceptionGroup) and error.split(ENDS_THE_EXECUTION)[1] is None
        if is_group or isinstance(error, ENDS_THE_EXECUTION):
            return
        if self.before is None:
            loop.default_exception_handler(context)
        else:
            self.before(loop, context)


def ignore_control_flow(loop: asyncio.AbstractEventLoop) -> None:
    before = loop.get_exception_handler()
    if not isinstance(before, IgnoreControlFlow):
        # The handler stays for good. asyncio logs "never retrieved" when a task is garbage collected, which
        # is often after the execution has ended.
        loop.set_exception_handler(IgnoreControlFlow(before))


async def suspend_or_linger(context: WorkflowContext, wait: Wait) -> None:
    """Mark one durable call of an async workflow as waiting, and raise Suspended if all the others are too.

    If other calls are still working, sleep briefly and return, so that the caller can check whether `wait` is
    over.
    """
    await context.deliveries.wait_for_earlier(LEAVING)
    branches = context.branches
    branches.waits.append(wait)
    try:
        if wait.is_at_gate:
            await _linger_at_gate(context, wait)
        else:
            suspend_soon(context, ITERATIONS_AFTER_WAIT)
            await _linger(branches)
    finally:
        branches.waits.remove(wait)


async def _linger_at_gate(context: WorkflowContext, wait: Wait) -> None:
    """Wait until the gate opens, or raise Suspended."""
    while True:
        suspend_soon(context, ITERATIONS_AFTER_WAIT)
        try:
            await _linger(context.branches)
        except asyncio.CancelledError:
            if context.is_ending:
                raise
            # A timeout around the step may have expired only because of this wait, and must not change the
            # run's course. So the gate stays closed, and the replay decides whether the step is cancelled.
            context.get_gate_wait = lambda: wait.purpose
        if context.is_ending or not context.get_gate_wait():
            return


def suspend_soon(context: WorkflowContext, iterations: int = ITERATIONS_TO_REACT) -> None:
    """Let the event loop run `iterations` times, then suspend the run if all its durable calls are waiting.

    The delay gives the workflow's other asyncio tasks time to make further calls.
    """
    branches = context.branches
    if iterations:
        asyncio.get_running_loop().call_soon(suspend_soon, context, iterations - 1)
    elif branches.waits and len(branches.waits) == branches.running and branches.left_for is None:
        _suspend_unless_on_thread(context)


def _suspend_unless_on_thread(context: WorkflowContext) -> None:
    """Suspend the run, unless one of its asyncio tasks is waiting for work on a thread.

    That task may yet make more durable calls, so the decision is then left to the next poll.
    """
    branches = context.branches
    if context.thread_calls or branches.find_busy(THREAD_WAITS):
        return
    if context.history:
        context.fit.check_branches()
    if not context.get_gate_wait():  # Otherwise the workflow isn't to blame for the suspension.
        guards.warn_about_lost_timers(context)
    guards.warn_about_unawaited_calls(context, has_ended=False)
    branches.left_for = branches.joined()
    context.broken_by = context.broken_by or Suspended(branches.left_for)
    branches.leaves.set()
    branches.check_end()


async def _linger(branches: Branches) -> None:
    """Sleep until the next poll. Raise Suspended as soon as the run is suspended."""
    # Sleep long enough for every waiting branch to poll once. Otherwise the branches would never all be
    # waiting at the same time.
    seconds = LINGER + POLL_DURATION * len(branches.waits)
    with suppress(TimeoutError):
        # Unlike wait_for() in Python 3.11, timeout() creates no task, which would count as a branch.
        async with asyncio.timeout(seconds):
            await branches.leaves.wait()
    if branches.left_for is not None:
        raise Suspended(branches.left_for)
