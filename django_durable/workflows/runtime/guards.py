"""Detects things that a body does that would not survive a replay.

These are durable calls from other threads, database writes outside steps, and skipping recorded calls.

A thread that was given the body's context variables gets an error when it takes a step number. Any other
thread looks like code outside a run, because Python doesn't record who started it. The only evidence is that
a body is waiting for a thread at the moment of the call. That is not proof, so it only causes a warning.
"""

from __future__ import annotations

import inspect
import logging
import threading
from collections.abc import Callable
from functools import lru_cache
from types import FrameType
from typing import Any

from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created

from django_durable import compat
from django_durable.core.run import Run
from django_durable.exceptions import CallLeftBehind, UnknownPatch
from django_durable.registry import workflows
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.workflows.replay.records import ENQUEUES, PATCH
from django_durable.workflows.runtime.context import WorkflowContext, current, enclosing_workflow

CALLER_OF_BODIES = "django_durable.workflows.body"
THREAD_POOLS = ("concurrent.futures", "multiprocessing.pool")
NOT_RECORDED = (
    "Thread %r made a durable call while the body of workflow %s %s was waiting for a thread. If the body "
    "started that thread, the call is not recorded and every replay repeats it. Use threads inside a step, "
    "or make the body async and use asyncio.gather."
)

WRITES = {"INSERT", "UPDATE", "DELETE"}
OWN_TABLES = '"durable_'  # prefix of the package's own tables
NOT_THE_PROJECT = {"asgiref", "asyncio", "concurrent", "contextlib", "django", "django_durable", "threading"}
WRITES_AGAIN = (
    "The body of workflow %s %s writes to the database outside of a step (%s). The write is repeated after "
    "every wait, crash or retry. Move it into a step, with atomic=True if it must happen exactly once."
)
FEWER_CALLS = (
    "The body of workflow %s %s ended without a call of %r, which its history has as number %d. Did the code "
    "change while the run was in progress?"
)

sync_bodies: dict[int, Run] = {}  # the runs whose sync body is executing, by thread id
_warned: set[str] = set()
_logged: set[tuple[str, str]] = set()
_here = threading.local()

logger = logging.getLogger("django_durable.bodies")


def warn_if_thread_of_body() -> None:
    """Warn, once per workflow, if the current thread appears to work for a body."""
    if not sync_bodies or enclosing_workflow() is not None:
        return
    thread = threading.current_thread()
    if thread is threading.main_thread() or thread.name.startswith("durable-"):
        return
    frames = compat.get_thread_frames()
    for thread_id, run in sync_bodies.copy().items():
        if run.name not in _warned and _body_waits_for_thread(frames.get(thread_id)):
            _warned.add(run.name)
            logger.warning(NOT_RECORDED, thread.name, run.name, run.id, extra={"event": "thread_of_body"})


def _body_waits_for_thread(innermost: FrameType | None) -> bool:
    """Return whether this stack waits for a thread in the body's own code, rather than in a step."""
    waits = False
    for frame in compat.walk_stack(innermost):
        module = frame.f_globals.get("__name__", "")
        if module.startswith("django_durable."):
            return waits and module == CALLER_OF_BODIES
        if module.startswith(THREAD_POOLS) or frame.f_code.co_qualname in ("Thread.start", "Thread.join"):
            waits = True
    return False


def watch_connections() -> None:
    """Watch for writes by bodies on this thread's connections, and on all connections opened later."""
    if getattr(_here, "is_watched", False):
        return
    _here.is_watched = True
    connection_created.connect(_watch, dispatch_uid="django_durable.writes_of_bodies")
    for connection in connections.all(initialized_only=True):
        _watch(None, connection)


def _watch(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    compat.add_execute_wrapper(connection, _check_query)


def _check_query(execute: Callable[..., Any], sql: Any, *rest: Any) -> Any:
    if (context := current()) is not None:
        context.await_children()  # The query may look for a run that the body has just started.
    if isinstance(sql, str) and sql[:6] in WRITES and OWN_TABLES not in sql[:40]:
        _warn_about_write()
    return execute(sql, *rest)


def _warn_about_write() -> None:
    context = current()
    if context is None or context.is_dry_run:
        return
    if not context.calls and workflows.get(context.run.name).may_do_without_steps:
        return
    source = (context.run.name, _find_source_line())
    if source not in _logged:
        _logged.add(source)
        logger.warning(WRITES_AGAIN, context.run.name, context.run.id, source[1])


def _find_source_line() -> str:
    """Return the project's source line that sent the query. An async body is not on this stack."""
    for frame in compat.walk_stack(inspect.currentframe()):
        if frame.f_globals.get("__name__", "").partition(".")[0] not in NOT_THE_PROJECT:
            return f"{frame.f_code.co_filename}:{frame.f_lineno}"
    return "by an async call"


def check_skipped_branches(context: WorkflowContext) -> None:
    """Mark the run as diverged if the body skipped a recorded call of an asyncio task or a `keyed()` block.

    Nothing is checked once a task has been cancelled, because that task may have got further the first time.
    """
    if context.broken_by is not None or context.branches.has_cancelled_task:
        return
    row = context.numbering.left_behind()
    if row is not None:
        context.broken_by = CallLeftBehind(context.run.id, row.step, row.name, row.key or "")


def find_skipped_calls(context: WorkflowContext) -> list[StoredCheckpoint]:
    """Return the recorded calls that the finished body should have made, but did not."""
    if context.branches.has_cancelled_task:
        return []
    left = [
        row for row in context.history.values() if row.step > 0 and not context.numbering.has_taken(row.step)
    ]
    if workflows.get(context.run.name).may_do_without_steps:  # A retried task may have fewer jobs to enqueue.
        return [row for row in left if row.name not in ENQUEUES]
    return left


def check_skipped_calls(context: WorkflowContext) -> None:
    """Check whether the finished body skipped any recorded calls, which means that its code has changed."""
    if not context.history:
        return
    check_skipped_branches(context)
    if context.broken_by is not None:
        return
    left = find_skipped_calls(context)
    marks = [row for row in left if row.name.startswith(PATCH)]
    if marks:
        context.broken_by = UnknownPatch(context.run.id, marks[0].step, marks[0].name, "ends before that")
    elif left and not context.is_dry_run:
        logger.warning(FEWER_CALLS, context.run.name, context.run.id, left[0].name, left[0].step)


def warn_once(run: Run, event: str, message: str, *args: object) -> None:
    """Log a warning once per run and process. The message begins with the run's name and id."""
    logged = _logged_events(run.id, run.created_us)
    if event not in logged:
        logged.add(event)
        extra = {"event": event, "workflow_id": run.id, "workflow": run.name}
        logger.warning(message, run.name, run.id, *args, extra=extra)


@lru_cache(maxsize=4096)
def _logged_events(workflow_id: str, created_us: int) -> set[str]:
    return set()
