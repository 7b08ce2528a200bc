"""Describes the place where runs execute: a worker, a test, `start()`, a task process or a dry run.

A run asks its host whatever differs between these places.
"""

import threading
import time
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from typing import Any, NamedTuple

from django_durable.core.conf import settings
from django_durable.core.run import ANOTHER_WORKER, END_OF_PAUSE
from django_durable.database import clock
from django_durable.database.retry import retry_on_outage
from django_durable.workflows.state.activity import Activity
from django_durable.workflows.state.stop import Stop
lazy from django_durable.runs.writer import Writer

# The part of the shutdown timeout in which any step may begin. A run that is bound to a version gets more,
# because the workers that replace this one may not be allowed to continue it.
STEPS_SHARE = 1 / 5
STEPS_SHARE_WITH_VERSION = 4 / 5

# A loop around a short asyncio.sleep() would keep drain() busy forever, so it stops for this many seconds.
BREAK_IN_DRAIN = 60.0

is_draining: ContextVar[bool] = ContextVar("durable_is_draining", default=False)  # set by a test's drain()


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


class Host:
    """Executes runs one at a time, as `drain()` and `start()` do. Nothing else watches or continues them."""

    in_worker = False
    shares_loop = False  # whether other runs execute on the same event loop
    watches_runs = False  # whether it notices that a run has been cancelled, and stops its code

    def __init__(self, writer: Writer) -> None:
        self.writer = writer
        self.stopping = threading.Event()  # set once the worker shuts down
        self.shutdown: Shutdown | None = None
        self.paused_names: tuple[str, ...] = ()
        # Runs the async steps of sync workflows. Without it, each gets a temporary loop.
        self.await_on_loop: Callable[[Awaitable[Any], Stop], Any] | None = None

    def get_gate_wait(self, name: str, activity: Activity) -> str | None:
        """Return what a run of this workflow must wait for before it may begin another step, or None."""
        if name in self.paused_names:
            return END_OF_PAUSE
        if self.shutdown is not None and not self.shutdown.allows_step(activity):
            return ANOTHER_WORKER
        return None

    def is_stopping_within(self, seconds: float) -> bool:
        """Return whether a shutdown has begun. Wait this long for one, if the host is told of any."""
        return self.stopping.is_set()

    @property
    def may_keep_slot(self) -> bool:
        """Whether a waiting run may stay for a while, since the runs that it awaits go on meanwhile."""
        return False

    def read_time(self) -> float:
        """Return the database's current time as a Unix timestamp."""
        # Tests shift the database's time by exact amounts, so don't estimate it here.
        return retry_on_outage(lambda: clock.read(self.writer.using), self.writer.using)

    def find_end_of_break(self, seconds: float) -> float:
        """Return the Unix time until which a run is suspended if it lets other runs use its slot."""
        return self.read_time()  # Nothing would continue the run after a break.

    def start_short_delay(self, seconds: float) -> float:
        """Begin a short delay of the current run, and return the seconds that it still has to be deferred."""
        time.sleep(seconds)  # drain() waits for a short sleep.
        return 0.0

    def find_wake_time(self, due: float, now: float) -> float:
        """Return the Unix time until which a run is suspended if its next asyncio timer is `due` then."""
        return now + BREAK_IN_DRAIN if is_draining.get() and due - now < settings().suspend_after else due


class WorkerHost(Host):
    """What a worker shares with all the runs that it executes."""

    in_worker = True
    shares_loop = True
    watches_runs = True

    def __init__(self, writer: Writer, await_on_loop: Callable[[Awaitable[Any], Stop], Any]) -> None:
        super().__init__(writer)
        self.await_on_loop = await_on_loop

    def is_stopping_within(self, seconds: float) -> bool:
        return self.stopping.wait(seconds)

    @property
    def may_keep_slot(self) -> bool:
        return not self.stopping.is_set()

    def read_time(self) -> float:
        return clock.now(self.writer.using)  # an estimate, which saves a query

    def find_end_of_break(self, seconds: float) -> float:
        return self.read_time() + seconds

    def start_short_delay(self, seconds: float) -> float:
        return seconds
