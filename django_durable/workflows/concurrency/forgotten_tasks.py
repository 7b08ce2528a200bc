"""Finds the asyncio tasks whose work would be lost because a workflow function has ended without them.

The function's end cancels the tasks that have made durable calls, as `asyncio.run()` would. That is right for
the loser of a race, and for a task that waits between its calls, such as a listener or a reminder. Any other
task would have finished by itself, so the function has to await it or cancel it.
"""

import asyncio
import inspect
from typing import Any

from django_durable.core import compat
from django_durable.workflows.concurrency.asyncio_tasks import is_durable_call
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.replay.numbering import TaskScope
from django_durable.workflows.runtime.lines import DRIVERS, find_project_line, list_awaits


def find_forgotten(context: AsyncState) -> dict[asyncio.Task[Any], str]:
    """Return the tasks that a function which is ending has forgotten, each with the line that it is at."""
    branches = context.branches
    if context.failures.has_errors or branches.has_failed_task:
        return {}  # An error that it has handled may have kept it from awaiting them.
    return {
        task: find_project_line(frame for _, frame in reversed(list_awaits(task))) or scope.line
        for task, scope in branches.tasks.items()
        if not any(map(_may_be_dropped, scope.walk_up())) and _has_work(task, scope)
    }


def _may_be_dropped(scope: TaskScope) -> bool:
    if scope.may_be_dropped or scope.closes_generator:
        return True
    return scope.runs_in is not None and compat.is_in_as_completed(scope.runs_in)


def _has_work(task: asyncio.Task[Any], scope: TaskScope) -> bool:
    """Return whether the task is in a durable call, or is the project's and has yet to begin."""
    coroutine = task.get_coro()
    if inspect.iscoroutine(coroutine) and inspect.getcoroutinestate(coroutine) == inspect.CORO_CREATED:
        return scope.is_own_coroutine or is_durable_call(task)
    return any(compat.get_module_name(frame) in DRIVERS for _, frame in list_awaits(task))
