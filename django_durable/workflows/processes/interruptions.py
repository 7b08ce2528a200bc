"""Raises an exception in the synchronous code of a task process, at a soft timeout or a termination."""

from __future__ import annotations

import signal
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from traceback import walk_stack
from types import FrameType

from django.db import transaction

from django_durable.database.connections import cancel_queries

SHORTEST_ALARM = 0.001  # seconds
LONGEST_POSTPONEMENT = 0.5  # seconds that an interruption waits for atomic() to begin or end a transaction

was_interrupted = threading.Event()  # whether an exception has been raised, perhaps inside a library


class Interruption:
    """A signal handler that raises `error` once, and leaves the database connections usable."""

    def __init__(self, error: BaseException, due: float) -> None:
        self._error = error
        self._due = due
        self._has_raised = False

    def __call__(self, number: int, frame: FrameType | None) -> None:
        if self._has_raised:
            return
        # An exception in the middle of Django's bookkeeping could leave autocommit turned off.
        is_in_atomic_code = any(each.f_globals is vars(transaction) for each, _ in walk_stack(frame))
        if is_in_atomic_code and time.monotonic() < self._due + LONGEST_POSTPONEMENT:
            self.postpone()
            return
        self._has_raised = True
        was_interrupted.set()
        cancel_queries()
        raise self._error

    def postpone(self) -> None:
        signal.signal(signal.SIGALRM, self)
        signal.setitimer(signal.ITIMER_REAL, SHORTEST_ALARM)


@contextmanager
def interrupt_at(due: float, error: BaseException) -> Iterator[None]:
    """Raise `error` inside the block at the monotonic time `due`."""
    interruption = Interruption(error, due)
    on_alarm = signal.signal(signal.SIGALRM, interruption)  # until the code installs its own handler
    # The worker sends SIGVTALRM at `due`, so the task's own code is free to use SIGALRM until then.
    previous = signal.signal(signal.SIGVTALRM, interruption)
    try:
        if time.monotonic() >= due:  # The signal may have come already.
            interruption.postpone()
        yield
    finally:
        signal.signal(signal.SIGVTALRM, previous)
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, on_alarm or signal.SIG_DFL)
