"""Raises an exception in the synchronous code of a task process, at a soft timeout or a termination.

Whether `atomic()` is beginning or ending a transaction at that moment is a guess from the stack. If that is
missed, the exception can leave autocommit off. After a false match, it is up to half a second late.
"""

import signal
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from traceback import walk_stack
from types import FrameType

from django.db import transaction

from django_durable.database.connections import INTERRUPTS, cancel_queries
from django_durable.exceptions import Superseded

SHORTEST_ALARM = 0.001  # seconds
LONGEST_POSTPONEMENT = 0.5  # seconds that an interruption waits for atomic() to begin or end a transaction
TERMINATED = signal.SIGTERM - 256  # the code of SystemExit in a terminated call, as on Celery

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
        vars(self._error)[INTERRUPTS] = True
        raise self._error

    def postpone(self) -> None:
        signal.signal(signal.SIGALRM, self)
        signal.setitimer(signal.ITIMER_REAL, SHORTEST_ALARM)


class Termination:
    """Raises SystemExit in the current call, once the worker has asked for that."""

    def __init__(self) -> None:
        self._interruption: Interruption | None = None
        self._is_allowed = False

    @property
    def is_requested(self) -> bool:
        return self._interruption is not None

    def request(self) -> None:
        self._interruption = Interruption(SystemExit(TERMINATED), time.monotonic())
        signal.raise_signal(signal.SIGTERM)  # The code may have its own handler.

    def handle_signal(self, number: int, frame: FrameType | None) -> None:
        is_cleaning_up = isinstance(sys.exception(), Superseded)  # A call has already told it to stop.
        if self._interruption is not None and self._is_allowed and not is_cleaning_up:
            self._interruption(number, frame)

    @contextmanager
    def allowed(self) -> Iterator[None]:
        self._is_allowed = True
        try:
            if self.is_requested:
                raise SystemExit(TERMINATED)
            yield
        finally:
            self._is_allowed = False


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
