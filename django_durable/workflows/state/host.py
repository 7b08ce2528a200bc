"""Describes the place where runs execute: a worker, a test, `start()`, a task process or a dry run."""

import threading
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from django_durable.core.run import ANOTHER_WORKER, END_OF_PAUSE
from django_durable.workflows.state.activity import Activity
from django_durable.workflows.state.stop import Stop
lazy from django_durable.runs.writer import Writer

# The part of the shutdown timeout in which any step may begin. A run that is bound to a version gets more,
# because the workers that replace this one may not be allowed to continue it.
STEPS_SHARE = 1 / 5
STEPS_SHARE_WITH_VERSION = 4 / 5


class Shutdown(NamedTuple):
    """The time that a stopping worker has for its runs."""

    began: float  # on the monotonic clock
    timeout: float
    has_version: bool

    def allows_step(self, activity: Activity) -> bool:
        """Return whether the execution with this activity may begin another step."""
        elapsed = time.monotonic() - self.began
        share = STEPS_SHARE_WITH_VERSION if self.has_version else STEPS_SHARE
        if elapsed < self.timeout * share:
            return True
        # A suspension is certain to cause a replay, so let a run go on while its steps are likely to fit.
        return elapsed < self.timeout / 2 and elapsed + 2 * activity.longest_step <= self.timeout


@dataclass(slots=True)
class Host:
    """What a worker, or whatever takes its place, shares with all the runs that it executes."""

    writer: Writer
    in_worker: bool = False
    is_dry_run: bool = False  # A dry run writes nothing.
    await_on_loop: Callable[[Awaitable[Any], Stop], Any] | None = None  # runs the async steps of sync bodies
    stopping: threading.Event = field(default_factory=threading.Event)  # set once the worker shuts down
    shutdown: Shutdown | None = None
    paused_names: tuple[str, ...] = ()

    def get_gate_wait(self, name: str, activity: Activity) -> str | None:
        """Return what a run of this workflow must wait for before it may begin another step, or None."""
        if name in self.paused_names:
            return END_OF_PAUSE
        if self.shutdown is not None and not self.shutdown.allows_step(activity):
            return ANOTHER_WORKER
        return None
