"""Finds the line of the project's code that an error or a warning should name.

Which frames are the project's is a guess from their paths. If that is wrong, a report names the wrong line.
"""

import asyncio
import inspect
import time
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from itertools import takewhile
from types import FrameType
from typing import Any

from django_durable.core import compat
from django_durable.workflows.replay.numbering import scope_here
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
        return find_project_line(frames) or UNKNOWN_LINE
    # Under drain(), the thread that works for the event loop has the test's own frames further up.
    on_thread = takewhile(lambda frame: compat.get_module_name(frame) != "asgiref.sync", frames)
    return find_project_line(on_thread) or _find_awaiting_line(task) or (scope and scope.line) or UNKNOWN_LINE


def find_line_in(function: Callable[..., Any]) -> str:
    """Return the line that a function is executing on this thread, or an empty string."""
    code = getattr(inspect.unwrap(function), "__code__", None)
    return find_project_line(
        each for each in compat.walk_stack(inspect.currentframe()) if each.f_code is code
    )


def _skip_wrappers(frames: list[FrameType]) -> list[FrameType]:
    """Leave out the frames inside a query, which may be those of the project's execute wrappers."""
    in_cursor = [index for index, frame in enumerate(frames) if compat.get_module_name(frame) == CURSOR]
    return frames[in_cursor[-1] :] if in_cursor else frames


def _find_awaiting_line(task: asyncio.Task[Any]) -> str:
    # This thread may have got the call before the task has begun to wait for it.
    deadline = time.monotonic() + MAX_WAIT_FOR_LOOP
    while compat.get_running_loop() is None and time.monotonic() < deadline:
        if not getattr(task.get_coro(), "cr_running", False):
            break
        time.sleep(0.001)
    return find_project_line(frame for _, frame in reversed(list_awaits(task)))


def list_awaits(task: asyncio.Task[Any]) -> list[tuple[Any, FrameType]]:
    """Return the coroutines that a task is suspended in, outermost first. Stop at a durable call."""
    awaits = []
    for coroutine, frame in compat.walk_awaits(task):
        awaits.append((coroutine, frame))
        if compat.get_module_name(frame) in DRIVERS:
            break
    return awaits
