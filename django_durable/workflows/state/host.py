"""Describes the place where runs execute: a worker, a test, `start()`, a task process or a dry run."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from django_durable.core.run import ANOTHER_WORKER, END_OF_PAUSE
from django_durable.workflows.state.stop import Stop

if TYPE_CHECKING:
    from django_durable.runs.writer import Writer


@dataclass(slots=True)
class Host:
    """What a worker, or whatever takes its place, shares with all the runs that it executes."""

    writer: Writer
    in_worker: bool = False
    is_dry_run: bool = False  # A dry run writes nothing.
    await_on_loop: Callable[[Awaitable[Any], Stop], Any] | None = None  # runs the async steps of sync bodies
    stopping: threading.Event = field(default_factory=threading.Event)  # set once the worker shuts down
    steps_begin_until: float = math.inf  # the monotonic time after which a stopping worker begins no step
    paused_names: tuple[str, ...] = ()

    def get_gate_wait(self, name: str) -> str | None:
        """Return what a run of this workflow must wait for before it may begin another step, or None."""
        if name in self.paused_names:
            return END_OF_PAUSE
        return ANOTHER_WORKER if time.monotonic() >= self.steps_begin_until else None
