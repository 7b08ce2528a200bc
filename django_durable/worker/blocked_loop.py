"""Logs the run and the source line that block the event loop."""

from __future__ import annotations

import asyncio
import linecache
import logging
import os
import sys
import sysconfig
from collections.abc import Iterator
from pathlib import Path
from types import FrameType

from django_durable.worker.background_loop import Job
from django_durable.worker.event_loop import EventLoop
from django_durable.workflows.context import enclosing_workflow

INTERVAL = 0.5
PLACES = (*map(sysconfig.get_path, ("stdlib", "purelib", "platlib")), str(Path(__file__).parents[1]))
LIBRARIES = (*(place + os.sep for place in PLACES), "<")  # not project code; "<" is for "<frozen …>"
BLOCKED = (
    "%s has kept the event loop busy for more than %g s, so no other async run went on meanwhile: "
    "%s:%d, %s. Move the blocking call into a step that is a plain def, or wrap it in sync_to_async()"
)

logger = logging.getLogger("django_durable.bodies")


class ReportBlockedLoop(Job):
    """Samples the stack of the loop's thread, and reports a callback that two samples in a row show."""

    name = "blocked loop"

    def __init__(self, loop: EventLoop) -> None:
        self._loop = loop
        self._frame: FrameType | None = None  # of the call: the loop reuses the Handle of a socket
        self._is_reported = False

    def tick(self) -> float:
        frames = list(_frames_of(self._loop.thread_id))
        frame = next(filter(_call_of, frames), None)
        call = None if frame is None else _call_of(frame)
        if call is None or frame is not self._frame:
            self._frame, self._is_reported = frame, False
        elif not self._is_reported:
            self._is_reported = True
            _report(call, frames)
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


def _report(call: asyncio.Handle, frames: list[FrameType]) -> None:
    context = call._context.copy().run(enclosing_workflow)  # type: ignore[attr-defined]
    run = None if context is None else context.run
    who = "a task" if run is None else f"workflow {run.name} {run.id}"
    frame = next((frame for frame in frames if not frame.f_code.co_filename.startswith(LIBRARIES)), frames[0])
    path, line = frame.f_code.co_filename, frame.f_lineno
    extra = {"event": "blocked_loop", "workflow_id": run and run.id, "workflow": run and run.name}
    logger.error(BLOCKED, who, INTERVAL, path, line, linecache.getline(path, line).strip(), extra=extra)
