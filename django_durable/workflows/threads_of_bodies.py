"""Warns about durable calls from a thread that a body started, as each replay would repeat them.

A thread that was given the body's context variables is refused when it takes a step number. Any other thread
looks like code outside a run, and Python does not record who started it. The remaining evidence is that a
body is waiting for a thread at the moment of the call. That is not proof, so it only causes a warning.
"""

from __future__ import annotations

import logging
import sys
import threading
from types import FrameType

from django_durable.claimed_run import Run
from django_durable.workflows.context import enclosing_workflow

CALLER_OF_BODIES = "django_durable.workflows.call_body"
THREAD_POOLS = ("concurrent.futures", "multiprocessing.pool")
NOT_RECORDED = (
    "Thread %r made a durable call while the body of workflow %s %s was waiting for a thread. If the body "
    "started that thread, the call is not recorded and every replay repeats it. Use threads inside a step, "
    "or make the body async and use asyncio.gather."
)

logger = logging.getLogger("django_durable.bodies")

sync_bodies: dict[int, Run] = {}  # the runs whose sync body is executing, by thread id
_warned: set[str] = set()


def warn_if_thread_of_body() -> None:
    """Warn, once per workflow, if the current thread appears to work for a body."""
    if not sync_bodies or enclosing_workflow() is not None:
        return
    thread = threading.current_thread()
    if thread is threading.main_thread() or thread.name.startswith("durable-"):
        return
    frames = sys._current_frames()
    for thread_id, run in sync_bodies.copy().items():
        if run.name not in _warned and _body_waits_for_thread(frames.get(thread_id)):
            _warned.add(run.name)
            logger.warning(NOT_RECORDED, thread.name, run.name, run.id, extra={"event": "thread_of_body"})


def _body_waits_for_thread(frame: FrameType | None) -> bool:
    """Return whether this stack waits for a thread in the body's own code, rather than in a step."""
    waits = False
    while frame is not None:
        module = frame.f_globals.get("__name__", "")
        if module.startswith("django_durable."):
            return waits and module == CALLER_OF_BODIES
        if module.startswith(THREAD_POOLS) or frame.f_code.co_qualname in ("Thread.start", "Thread.join"):
            waits = True
        frame = frame.f_back
    return False
