"""Detects threads that a body started: a step called there would run again in each replay.

A thread does not inherit its starter's context. So `watch()` patches `threading.Thread` and
ThreadPoolExecutor to mark the work that bodies start. Threads that a step starts may call steps.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial, wraps
from typing import Any

from django_durable.exceptions import AnotherThread
from django_durable.workflows.context import current, enclosing_workflow


class _Thread(threading.local):
    """The marks of a thread. Not context variables, as asgiref copies those back to the caller."""

    started_by: str | None = None
    is_handing_over = False


_thread = _Thread()
_watching = threading.Event()


def refuse_threads_of_bodies() -> None:
    """Raise AnotherThread in a thread that a body started."""
    if _thread.started_by is not None and enclosing_workflow() is None:
        raise AnotherThread(_thread.started_by)


def watch() -> None:
    """Patch thread starts once, on top of any other patches, to mark the threads of bodies."""
    if _watching.is_set():
        return
    _watching.set()
    start: Any = threading.Thread.start
    submit: Any = ThreadPoolExecutor.submit

    @wraps(start)
    def start_marked(thread: threading.Thread) -> None:
        run = _body()
        if run is not None and not _thread.is_handing_over:  # a pool's own thread serves others later
            thread.run = partial(_marked, run, thread.run)  # type: ignore[method-assign]
        start(thread)

    @wraps(submit)
    def submit_marked(pool: ThreadPoolExecutor, work: Callable[..., Any], /, *args: Any, **given: Any) -> Any:
        run = _body()
        if run is None:
            return submit(pool, work, *args, **given)
        _thread.is_handing_over = True
        try:
            return submit(pool, _marked, run, work, *args, **given)
        finally:
            _thread.is_handing_over = False

    threading.Thread.start = start_marked  # type: ignore[assignment,method-assign]
    ThreadPoolExecutor.submit = submit_marked  # type: ignore[assignment,method-assign]


def _body() -> str | None:
    """Return the run's id if the caller is a body or a thread that it started; None inside a step."""
    if enclosing_workflow() is None:
        return _thread.started_by
    context = current()
    return None if context is None else context.run.id


def _marked(run: str, work: Callable[..., Any], /, *args: Any, **given: Any) -> Any:
    before, _thread.started_by = _thread.started_by, run
    try:
        return work(*args, **given)
    finally:
        _thread.started_by = before
