"""Finds the line of the project's code that an error or a warning should name.

Which frames are the project's is a guess from their paths. If that is wrong, a report names the wrong line.
"""

import asyncio
import inspect
import time
from collections.abc import Iterable
from contextvars import ContextVar
from itertools import takewhile
from types import FrameType
from typing import Any

from django_durable.core import compat
from django_durable.declarations.registry import workflows
from django_durable.workflows.replay.numbering import scope_here
from django_durable.workflows.runtime.current import run_here
from django_durable.workflows.runtime.own_code import is_own_code

UNKNOWN_LINE = "by an async call"
# The modules in which a task awaits a durable call
DRIVERS = {"django_durable.workflows.runtime.driver", "django_durable.workflows.concurrency.driver"}
CURSOR = "django.db.backends.utils"
MAX_WAIT_FOR_LOOP = 0.5  # seconds

# The asyncio task of a Django task or of isolated code. Only an async workflow tracks the others.
main_task: ContextVar[asyncio.Task[Any] | None] = ContextVar("durable_main_task", default=None)


def find_project_line(frames: Iterable[FrameType]) -> str:
    """Return the file and line of the first frame that belongs to the project, or an empty string."""
    for frame in frames:
        is_generated = frame.f_code.co_name == "__init__" and frame.f_code.co_filename.startswith("<")
        if is_own_code(frame) and not is_generated:
            return f"{frame.f_code.co_filename}:{frame.f_lineno}"
    return ""


def find_current_line() -> str:
    """Return the project's line that has made the current call, or that awaits it from an event loop."""
    frames = _skip_wrappers(list(compat.walk_stack(inspect.currentframe())))
    scope = scope_here.get()
    task = main_task.get() if scope is None else scope.runs_in
    if task is None:
        return _add_caller(find_project_line(frames), frames) or UNKNOWN_LINE
    # Under drain(), the thread that works for the event loop has the test's own frames further up.
    on_thread = [*takewhile(lambda frame: compat.get_module_name(frame) != "asgiref.sync", frames)]
    line = _add_caller(find_project_line(on_thread), on_thread)
    return line or _find_awaiting_line(task) or (scope and scope.line) or UNKNOWN_LINE


def _skip_wrappers(frames: list[FrameType]) -> list[FrameType]:
    """Leave out the frames inside a query, which may be those of the project's execute wrappers."""
    queries = [index for index, frame in enumerate(frames) if compat.get_module_name(frame) == CURSOR]
    return frames[queries[-1] :] if queries else frames


def _add_caller(line: str, frames: Iterable[FrameType]) -> str:
    """Add the line of the workflow function, if `line` is in a helper or a decorator that many may share."""
    caller = find_project_line(filter(_is_workflow_function, frames))
    return line if caller in ("", line) else f"{line}, called from {caller}"


def _is_workflow_function(frame: FrameType) -> bool:
    context = run_here.get()
    if context is None or context.run.name not in workflows:
        return False
    return frame.f_code is getattr(inspect.unwrap(workflows.get(context.run.name).function), "__code__", None)


def _find_awaiting_line(task: asyncio.Task[Any]) -> str:
    # This thread may have got the call before the task has begun to wait for it.
    deadline = time.monotonic() + MAX_WAIT_FOR_LOOP
    while compat.get_running_loop() is None and time.monotonic() < deadline:
        if not getattr(task.get_coro(), "cr_running", False):
            break
        time.sleep(0.001)
    frames = [frame for _, frame in reversed(list_awaits(task))]
    return _add_caller(find_project_line(frames), frames)


def list_awaits(task: asyncio.Task[Any]) -> list[tuple[Any, FrameType]]:
    """Return the coroutines that a task is suspended in, outermost first. Stop at a durable call."""
    awaits = []
    for coroutine, frame in compat.walk_awaits(task):
        awaits.append((coroutine, frame))
        if compat.get_module_name(frame) in DRIVERS:
            break
    return awaits
