"""Logs the run and the source line that block the event loop."""

from __future__ import annotations

import asyncio
import linecache
import logging
import os
import sys
import sysconfig
from collections.abc import Iterator
from contextvars import Context
from pathlib import Path
from types import FrameType

from django_durable.worker.background_loop import Job
from django_durable.worker.event_loop import EventLoop
from django_durable.workflows.context import WorkflowContext, enclosing_workflow

INTERVAL = 0.5
FEW_CALLS = 100  # a body that makes more between two samples is replaying, not blocked
PLACES = (*map(sysconfig.get_path, ("stdlib", "purelib", "platlib")), str(Path(__file__).parents[1]))
LIBRARIES = (*(place + os.sep for place in PLACES), "<")  # not project code; "<" is for "<frozen …>"
BLOCKED = (
    "%s has kept the event loop busy for more than %g s, so no other async run went on meanwhile: "
    "%s:%d, %s. Move the blocking call into a step that is a plain def, or wrap it in sync_to_async()"
)
REPLAYING = (
    "Replaying the %d records of workflow %s %s has delayed all other async runs by more than %g s. "
    "Use continue_as_new() to keep its history short."
)

logger = logging.getLogger("django_durable.bodies")


class ReportBlockedLoop(Job):
    """Samples the stack of the loop's thread, and reports a callback that two samples in a row show."""

    name = "blocked loop"

    def __init__(self, loop: EventLoop) -> None:
        self._loop = loop
        self._frame: FrameType | None = None  # of the call: the loop reuses the Handle of a socket
        self._is_reported = False
        self._calls = 0  # how many durable calls its body had made at the first sample

    def tick(self) -> float:
        frames = list(_frames_of(self._loop.thread_id))
        frame = next(filter(_call_of, frames), None)
        call = None if frame is None else _call_of(frame)
        context = None if call is None else _find_context(call)
        if call is None or frame is not self._frame:
            self._frame, self._is_reported = frame, False
            self._calls = 0 if context is None else context.calls
        elif not self._is_reported:
            self._is_reported = True
            if context is not None and context.calls - self._calls > FEW_CALLS and context.history:
                _report_replay(context)
            else:
                _report(context, frames)
        return INTERVAL


def _frames_of(thread_id: int | None) -> Iterator[FrameType]:
    """Yield the stack frames of a thread, innermost first."""
    frame = sys._current_frames().get(thread_id or 0)
    while frame is not None:
        yield frame
        frame = frame.f_back


def _call_of(frame: FrameType) -> asyncio.Handle | None:
    """Return the event loop's callback if this frame is the one that runs it."""
    if frame.f_code is not asyncio.Handle._run.__code__:
        return None
    call: asyncio.Handle | None = frame.f_locals.get("self")
    return call


def _find_context(call: asyncio.Handle) -> WorkflowContext | None:
    variables: Context = call._context  # type: ignore[attr-defined]
    return variables.copy().run(enclosing_workflow)


def _report_replay(context: WorkflowContext) -> None:
    run = context.run
    extra = {"event": "long_replay", "workflow_id": run.id, "workflow": run.name}
    logger.warning(REPLAYING, len(context.history), run.name, run.id, INTERVAL, extra=extra)


def _report(context: WorkflowContext | None, frames: list[FrameType]) -> None:
    run = None if context is None else context.run
    who = "a task" if run is None else f"workflow {run.name} {run.id}"
    frame = next((frame for frame in frames if not frame.f_code.co_filename.startswith(LIBRARIES)), frames[0])
    path, line = frame.f_code.co_filename, frame.f_lineno
    extra = {"event": "blocked_loop", "workflow_id": run and run.id, "workflow": run and run.name}
    logger.error(BLOCKED, who, INTERVAL, path, line, linecache.getline(path, line).strip(), extra=extra)
