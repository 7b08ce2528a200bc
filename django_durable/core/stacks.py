"""Logs the stacks of a process's threads, which an operator asks for with SIGQUIT."""

import _thread
import logging
import os
import signal
import threading
import traceback
from contextlib import suppress
from types import FrameType

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread

logger = logging.getLogger("django_durable.worker")


_logging = threading.Lock()


def log_stacks(*_: object) -> None:
    """Log the stack of every thread. This function can serve as a signal handler."""
    is_first = _logging.acquire(blocking=False)  # Another signal may have interrupted this function.
    if not is_first:
        return
    try:
        names = {thread.ident: thread.name for thread in threading.enumerate()}
        for ident, frames in compat.get_thread_stacks().items():
            name = names.get(ident, str(ident))
            lines = traceback.StackSummary.extract((frame, frame.f_lineno) for frame in reversed(frames))
            stack = "".join(lines.format())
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
        self._reader, self._wakeup_fd = os.pipe()
        os.set_blocking(self._wakeup_fd, False)
        _thread.start_new_thread(self._read_signals, ())

    def install(self) -> None:
        if signal.getsignal(signal.SIGQUIT) == self._handle_signal:
            return
        signal.set_wakeup_fd(self._wakeup_fd)
        signal.signal(signal.SIGQUIT, self._handle_signal)
        signal.siginterrupt(signal.SIGQUIT, False)  # The blocked call carries on.

    def _handle_signal(self, number: int, frame: FrameType | None) -> None:
        current = signal.set_wakeup_fd(self._wakeup_fd)
        # If an event loop has replaced the wakeup descriptor, the thread has missed this signal.
        if current != self._wakeup_fd:
            signal.set_wakeup_fd(current)
            with suppress(BlockingIOError):
                os.write(self._wakeup_fd, bytes([number]))

    def _read_signals(self) -> None:
        while numbers := os.read(self._reader, 512):
            if signal.SIGQUIT in numbers:
                # Logging from this thread would make it known to `threading`.
                OwnThread(target=log_stacks, name="durable-stacks", daemon=True).start()
