"""Warns when a body writes to the database outside its steps, as a replay repeats the write."""

from __future__ import annotations

import logging
import sys
import threading
from collections.abc import Callable
from types import FrameType
from typing import Any

from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created

from django_durable.registry import workflows
from django_durable.workflows.context import current

WRITES = {"INSERT", "UPDATE", "DELETE"}
OWN_TABLES = '"durable_'  # prefix of the package's own tables
NOT_THE_PROJECT = {"asgiref", "asyncio", "concurrent", "contextlib", "django", "django_durable", "threading"}
WRITES_AGAIN = (
    "the body of workflow %s %s writes to the database outside of a step (%s), and does so again whenever it "
    "comes back from a wait, a crash or a retry; let a step do it, with atomic=True for exactly once"
)

logger = logging.getLogger("django_durable.bodies")
_here = threading.local()
_logged: set[tuple[str, str]] = set()


def watch_connections() -> None:
    """Watch for writes of bodies on this thread's connections, and on all that are opened later."""
    if getattr(_here, "is_watched", False):
        return
    _here.is_watched = True
    connection_created.connect(_watch, dispatch_uid="django_durable.writes_of_bodies")
    for connection in connections.all(initialized_only=True):
        _watch(None, connection)


def _watch(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    if _check_query not in connection.execute_wrappers:
        # insert it at the front, as `execute_wrapper` pops the last one
        connection.execute_wrappers.insert(0, _check_query)


def _check_query(execute: Callable[..., Any], sql: Any, *rest: Any) -> Any:
    if isinstance(sql, str) and sql[:6] in WRITES and OWN_TABLES not in sql[:40]:
        _warn()
    return execute(sql, *rest)


def _warn() -> None:
    context = current()
    if context is None or context.is_dry_run:
        return
    if not context.calls and workflows.get(context.run.name).may_do_without_steps:
        return
    source = (context.run.name, _line())
    if source not in _logged:
        _logged.add(source)
        logger.warning(WRITES_AGAIN, context.run.name, context.run.id, source[1])


def _line() -> str:
    """Return the project's source line that sent the query. An async body is not on this stack."""
    frame: FrameType | None = sys._getframe(1)
    while frame is not None:
        if frame.f_globals.get("__name__", "").partition(".")[0] not in NOT_THE_PROJECT:
            return f"{frame.f_code.co_filename}:{frame.f_lineno}"
        frame = frame.f_back
    return "by an async call"
