"""Logs the stacks of a process's threads, which an operator asks for with SIGQUIT."""

from __future__ import annotations

import _thread
import logging
import os
import signal
import threading
import traceback
from contextlib import suppress
from types import FrameType

from django_durable import compat

logger = logging.getLogger("django_durable.worker")


_logging = threading.Lock()


def log_stacks(*_: object) -> None:
    """Log the stack of every thread. This function can serve as a signal handler."""
    is_first = _logging.acquire(blocking=False)  # Another signal may have interrupted this function.
    if not is_first:
        return
    try:
        names = {thread.ident: thread.name for thread in threading.enumerate()}
        for ident, frame in compat.get_thread_frames().items():
            name = names.get(ident, str(ident))
            stack = "".join(traceback.format_stack(frame))
            extra = {"event": "stack", "thread_name": name}
            logger.warning("Process %d, Thread %s:\n%s", os.getpid(), name, stack, extra=extra)
    finally:
        _logging.release()


class StackReporter:
    """Answers SIGQUIT from a thread of its own, for a process whose main thread executes the project's code.

    A signal handler wouldn't be called while that code is blocked in a C extension. The thread is hidden from
    `threading`, because the code may wait until all other threads have ended.
    """

    def __init__(self) -> None:
        self._arrivals, self._doorbell = os.pipe()
        os.set_blocking(self._doorbell, False)
        _thread.start_new_thread(self._answer, ())

    def install(self) -> None:
        if signal.getsignal(signal.SIGQUIT) == self._ring_if_replaced:
            return
        signal.set_wakeup_fd(self._doorbell)
        signal.signal(signal.SIGQUIT, self._ring_if_replaced)
        signal.siginterrupt(signal.SIGQUIT, False)  # The blocked call carries on.

    def _ring_if_replaced(self, number: int, frame: FrameType | None) -> None:
        current = signal.set_wakeup_fd(self._doorbell)
        if current != self._doorbell:  # An event loop has replaced it, so the thread has missed the signal.
            signal.set_wakeup_fd(current)
            with suppress(BlockingIOError):
                os.write(self._doorbell, bytes([number]))

    def _answer(self) -> None:
        while numbers := os.read(self._arrivals, 512):
            if signal.SIGQUIT in numbers:
                # Logging from this thread would make it known to `threading`.
                threading.Thread(target=log_stacks, name="durable-stacks", daemon=True).start()
