"""Logs the stacks of a process's threads, which an operator asks for with SIGQUIT."""

from __future__ import annotations

import logging
import os
import signal
import threading
import traceback

from django_durable import compat

logger = logging.getLogger("django_durable.worker")


def log_stacks(*_: object) -> None:
    """Log the stack of every thread. This function can serve as a signal handler."""
    names = {thread.ident: thread.name for thread in threading.enumerate()}
    for ident, frame in compat.get_thread_frames().items():
        name = names.get(ident, str(ident))
        stack = "".join(traceback.format_stack(frame))
        extra = {"event": "stack", "thread_name": name}
        logger.warning("Process %d, Thread %s:\n%s", os.getpid(), name, stack, extra=extra)


class StackReporter:
    """Answers SIGQUIT from a thread of its own, for a process whose main thread executes the project's code.

    A signal handler wouldn't be called while that code is blocked in a C extension.
    """

    def __init__(self) -> None:
        self._arrivals, self._doorbell = os.pipe()
        os.set_blocking(self._doorbell, False)
        threading.Thread(target=self._answer, name="durable-signals", daemon=True).start()

    def install(self) -> None:
        signal.set_wakeup_fd(self._doorbell)
        signal.signal(signal.SIGQUIT, lambda *_: None)
        signal.siginterrupt(signal.SIGQUIT, False)  # The blocked call carries on.

    def _answer(self) -> None:
        while numbers := os.read(self._arrivals, 512):
            if signal.SIGQUIT in numbers:
                log_stacks()
