"""Tracks the asyncio tasks of an async workflow, and suspends the run.

The run is suspended once all its unfinished durable calls are waiting.

Whether a `TaskGroup` is cancelling a task that is just one durable call is a guess from the caller's module
and the coroutine's name. If that is missed, the step's result is discarded, so a retry repeats it. After a
failure, a task's cleanup may be cancelled early if `branches` wrongly guesses that it won't continue.
"""

import asyncio
import inspect
import json
import threading
import time
from collections.abc import Callable, Coroutine, Generator
from contextlib import suppress
from contextvars import Context, copy_context
from functools import partial
from typing import Any

from django_durable.core import compat
from django_durable.core.headers import TASKLESS_HEADER
from django_durable.core.run import Wait
from django_durable.database import tenants
from django_durable.exceptions import Suspended
from django_durable.runs.writes import Change
from django_durable.workflows.calls.suspension import LINGER
from django_durable.workflows.concurrency import lock_waits
from django_durable.workflows.concurrency.branches import THREAD_WAITS, Branches, NamedHash
from django_durable.workflows.concurrency.locks import list_lock_waits, select_shared
from django_durable.workflows.concurrency.state import AsyncState, function_here
from django_durable.workflows.replay.failures import Kind
from django_durable.workflows.replay.numbering import TaskScope, scope_here
from django_durable.workflows.runtime import gate, refusals
from django_durable.workflows.runtime.context import WorkflowContext, current_workflow, step_here
from django_durable.workflows.runtime.lines import find_project_line
from django_durable.workflows.runtime.threads import generator_closers
from django_durable.workflows.state.stop import CHECK_INTERVAL

Work = Coroutine[Any, Any, Any]

MARGIN = 5.0  # extra seconds that a replay waits for a cancellation, beyond the recorded time
POLL_DURATION = 0.002  # seconds that one poll of a waiting branch takes


class tasks_as_branches:
    """A context manager that gives each asyncio task of a workflow its own sequence of durable calls."""

    def __init__(self, context: AsyncState) -> None:
        task = asyncio.current_task()
        assert task is not None, "a body is awaited"
        self._context = context
        self._task = task
        self._scope = TaskScope(context.numbering, context.numbering.body, runs_in=task)
        self._loop = asyncio.get_running_loop()
        self._thread = threading.get_ident()
        self._timer: asyncio.TimerHandle | None = None
        self._cancellations = 0  # how often this class has cancelled the function's task

    def __enter__(self) -> None:
        self._token = scope_here.set(self._scope)
        self._context.branches.main[self._task] = self._scope
        self._context.branches.cancel_task = self._cancel
        self._context.branches.check_end = self._check_end

    def __exit__(self, *_: object) -> None:
        scope_here.reset(self._token)
        self._context.branches.main.clear()
        self._context.branches.check_end = lambda: None
        self._context.branches.cancel_task = asyncio.Task.cancel
        if self._timer is not None:
            self._timer.cancel()
        for _request in range(self._cancellations):
            self._task.uncancel()

    def _cancel(self, task: asyncio.Task[Any]) -> None:
        was_cancelled = task.cancel()
        if was_cancelled and task is self._task:
            self._cancellations += 1

    def _check_end(self) -> None:
        context = self._context
        if context.stop.reason is None or not context.numbering.has_tasks or self._timer is not None:
            return
        if threading.get_ident() == self._thread:
            self._cancel_soon(self._list_awaited(), time.monotonic() + MARGIN)

    def _list_awaited(self) -> set[object]:
        return set(map(compat.get_awaited_future, self._context.branches.get_unfinished()))

    def _cancel_soon(self, awaited: set[object], deadline: float) -> None:
        check = partial(self._cancel_if_unmoved, awaited, deadline)
        self._timer = self._loop.call_later(CHECK_INTERVAL, check, context=Context())

    def _cancel_if_unmoved(self, awaited: set[object], deadline: float) -> None:
        """Cancel a workflow function that is still waiting although its run has been suspended or stopped.

        Only durable calls raise Suspended, so a wait on an `asyncio.Queue`, for example, would never end.
        """
        if self._task.cancelling() > self._cancellations:
            return
        if self._list_awaited() <= awaited or time.monotonic() >= deadline:
            self._cancel(self._task)
        else:
            # A task is now awaiting something else, so it may be cleaning up. Check again later.
            self._cancel_soon(awaited, deadline)


class WorkflowTask(NamedHash, asyncio.Task[Any]):
    """An asyncio task that may execute a workflow function, or that one has started.

    It reports who cancels it and who looks at its outcome, which decides what a retry repeats.
    """

    cancellation: asyncio.CancelledError | None = None  # the latest one that didn't come from within a step
    scope: TaskScope | None = None  # set if a workflow function has started it
    is_aborted = False  # whether it consists of one durable call, and a `TaskGroup` has cancelled it

    def cancel(self, msg: Any = None) -> bool:
        is_call = getattr(self.get_coro(), "__qualname__", "") == "_adrive"
        if step_here.get() is None:
            # A step that a TaskGroup cancels may keep its result only if the task is just that call. In a
            # longer task, the cancellation would move to the next await, which may be in a `finally` block.
            self.is_aborted = is_call and compat.is_called_by_task_group()
            self.cancellation = asyncio.CancelledError() if msg is None else asyncio.CancelledError(msg)
            if not self.done() and (run := self._get_calling_run()) is not None:
                run.failures.link(Kind.CANCEL, run.numbering.task, self.scope)
        if self.scope is not None and is_call:
            self.scope.mark_as_caller()  # The run awaits it, or its call might look as if it were forgotten.
        self._allow_drop()
        return super().cancel(msg)

    def __await__(self) -> Generator[Any, None, Any]:
        self._report_look()
        return super().__await__()

    def result(self) -> Any:
        self._report_look()
        return super().result()

    def exception(self) -> BaseException | None:
        self._report_look()
        return super().exception()

    def remove_done_callback(self, callback: Callable[..., object], /) -> int:
        self._report_look()  # asyncio.wait() ends with this, and doesn't ask for the outcome.
        if isinstance(run := current_workflow(), AsyncState):
            run.branches.races += 1
        return super().remove_done_callback(callback)

    def _report_look(self) -> None:
        if not self.done():
            self._allow_drop()
        elif (run := self._get_calling_run()) is not None:
            run.failures.link(Kind.OUTCOME, self.scope, run.numbering.task)

    def _allow_drop(self) -> None:
        if self.scope is not None:
            self.scope.may_be_dropped = True

    def _get_calling_run(self) -> WorkflowContext | None:
        run = current_workflow()
        return run if run and self.scope and self.scope.numbering is run.numbering else None


def count_races(context: AsyncState) -> int:
    """Count the events after which a function may have reason not to await a task, such as a call's error."""
    return context.branches.races + context.failures.count_errors()


def create_task(loop: asyncio.AbstractEventLoop, work: Work, **options: Any) -> asyncio.Task[Any]:
    """An asyncio task factory that creates a `WorkflowTask`, except in a step."""
    if step_here.get() is not None:
        return asyncio.Task(work, loop=loop, **options)
    context = options.get("context")
    scope = None if context is None else context.get(scope_here)
    name = str(id(work)) if scope is None else scope.branch.name
    return WorkflowTask(name, work, loop=loop, **options)


class CountingTaskFactory:
    """An asyncio task factory that gives each task of a workflow its own sequence of durable calls.

    It leaves creating the task to another factory, which may wrap the task's coroutine.
    """

    def __init__(self, factory: Callable[..., Any]) -> None:
        self._factory = factory

    def __call__(self, loop: asyncio.AbstractEventLoop, work: Work, **options: Any) -> Any:
        if options.get("context") is None and tenants.is_installed():
            options["context"] = tenants.create_task_context()
        scope = scope_here.get()
        run = current_workflow()
        # Tasks that a step starts aren't branches, because a replay doesn't start them.
        if scope is None or not isinstance(run, AsyncState):
            task = self._factory(loop, work, **options)
            if (closers := generator_closers.get()) is not None and compat.is_closing_generator(work):
                closers.append(task)
            return task
        run.branches.may_race = True
        # Identify the task now, because tasks may reach their first calls in any order.
        own = scope.numbering.start_task(scope, compat.get_coroutine_name(work))
        starter = scope.get_task_scope()
        run.failures.link(Kind.START, starter, own)
        own.may_clean_up = starter is not None and starter.may_clean_up
        own.earlier_races = count_races(run)
        own.closes_generator = compat.is_closing_generator(work)
        if not run.stop.is_ending and run.numbering.check_becomes_taskless(scope):
            headers = {"headers": json.dumps({TASKLESS_HEADER: True})}
            run.branches.start_background(
                run.journal.commit_from_loop(Change(run.fence, "update_added_headers", headers))
            )
        frames = [work.cr_frame] if inspect.iscoroutine(work) and work.cr_frame else []
        if not find_project_line(frames):
            own.line = find_project_line(compat.walk_stack(inspect.currentframe()))
        context = copy_context() if options.get("context") is None else options["context"]
        # If tasks share a context, all but the first get a copy.
        options["context"] = context if context.get(scope_here) is scope else context.copy()
        options["context"].run(scope_here.set, own)
        task = self._factory(loop, work, **options)
        if not task.done() and task.get_coro() is not work:
            # A wrapper that is cancelled before it starts would cause a "never awaited" warning.
            task.add_done_callback(lambda _: work.close(), context=Context())
        if isinstance(task, WorkflowTask):
            task.scope = own
        else:  # Another factory's task can't report who looks at it, so assume that its starter does.
            own.may_be_dropped = True
            task.add_done_callback(lambda _: run.failures.link(Kind.OUTCOME, own, starter), context=Context())
        own.runs_in = task
        run.branches.started(task, own)
        return task


async def suspend_or_linger(context: AsyncState, wait: Wait) -> None:
    """Mark one durable call of an async workflow as waiting, and raise Suspended if all the others are too.

    If other calls are still working, sleep briefly and return, so that the caller can check whether `wait` is
    over.
    """
    if context.stop.has_returned:  # A task is cleaning up. Nothing else would end its wait after a cancel.
        context.stop.check()
    branches = context.branches
    scopes = [scope] if wait.is_at_gate and (scope := scope_here.get()) is not None else []
    branches.at_gate += scopes
    try:
        await context.deliveries.wait_for_results()
        branches.waits.append(wait)
        try:
            suspend_soon(context)
            await _linger(branches)
        finally:
            branches.waits.remove(wait)
    finally:
        for scope in scopes:
            branches.at_gate.remove(scope)


def watch_cleanup(branches: Branches) -> None:
    """Note that a call has been refused, and end any cleanup that goes on waiting for its task."""
    loop = asyncio.get_running_loop()

    def check() -> None:
        if callers := branches.get_callers():
            loop.call_later(MARGIN, check)
        if not (branches.running or branches.find_busy()):
            for task in callers:
                task.cancel()

    if not branches.has_refused:
        branches.has_refused = True
        loop.call_later(MARGIN, check, context=Context())


def suspend_soon(context: AsyncState) -> None:
    """Once the workflow function is idle, suspend the run if all its durable calls are waiting."""
    context.deliveries.call_when_idle(partial(_suspend_if_waiting, context))


def _suspend_if_waiting(context: AsyncState) -> None:
    branches = context.branches
    is_waiting = branches.waits and len(branches.waits) == branches.running
    if not is_waiting or branches.left_for is not None or context.stop.has_returned:
        return
    context.deliveries.wake_order.leave_all()
    if time.monotonic() < branches.stays_until:  # Each waiting call polls, but one check is enough.
        return
    # A task that is waiting for a thread may yet make more durable calls. The next poll decides again.
    if context.activity.thread_calls or branches.find_busy(THREAD_WAITS) or _has_timer_soon(context):
        return
    blocked = list_lock_waits(branches)
    shared = select_shared(blocked, context.host)
    if lock_waits.should_stay(context, shared):
        branches.stays_until = time.monotonic() + LINGER
        return
    are_private = all(wait.is_owned_by_run and wait.is_local for wait in blocked)
    branches.has_lock_waits = context.host.shares_loop and not are_private
    if context.history and not shared:  # Otherwise, the replay may have yet to reach some of its tasks.
        context.fit.check_branches()
    refusals.check_awaited(context, has_ended=False)
    timers = context.deliveries.timers
    waits = branches.waits
    if awaited := context.get_gate_wait():
        # Timers must not run out during a pause or a deploy. They start over when the run continues.
        waits = [*waits, gate.build_wait(context, awaited)] if timers.pending else waits
    else:
        timers.note_suspension()
        lock_waits.warn_about_limiters(context, shared)
    if context.branches.is_on_other_loop:
        found = compat.list_timer_contexts(asyncio.get_running_loop())
        branches.has_other_timers = found is None or any(each.get(function_here) is context for each in found)
    branches.left_for = Wait.joined(waits)
    context.stop.set(Suspended(branches.left_for))
    # Otherwise asyncio.wait(), for example, would return as soon as the calls raise Suspended.
    for task in branches.list_bystanders(timers.get_tasks() | {wait.task for wait in blocked}):
        branches.cancel_task(task)
    branches.leaves.set()
    branches.check_end()


def _has_timer_soon(context: AsyncState) -> bool:
    """Return whether an asyncio timer is due so soon that the run should wait for it in the worker."""
    timers = context.deliveries.timers
    if timers.has_turn:
        return True
    if not (timers.pending and context.may_stay()):
        return False
    # Count from the last result, so that a loop of short timers can't keep a waiting run in its slot.
    seconds = timers.count_seconds_left()
    return seconds <= 0 or seconds + time.monotonic() - timers.last_result_at <= context.suspend_after


async def _linger(branches: Branches) -> None:
    """Sleep until the next poll. Raise Suspended as soon as the run is suspended."""
    # Sleep long enough for every waiting branch to poll once. Otherwise the branches would never all be
    # waiting at the same time.
    seconds = LINGER + POLL_DURATION * len(branches.waits)
    with suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await branches.leaves.wait()
    if branches.left_for is not None:
        raise Suspended(branches.left_for)
