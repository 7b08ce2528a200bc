"""Handles the OS signals that ask a worker to drain, to stop at once, or to log its stacks.

`Wakeup` is the event with which a signal handler, or any thread, wakes another thread. No wake-up is lost.
"""

from __future__ import annotations

import logging
import math
import signal
import socket
import threading
import traceback
from contextlib import ExitStack, suppress
from types import FrameType
from typing import Any, NamedTuple

from django_durable import compat
from django_durable.core.os_signals import SIGNALS, STACKS

EXIT_CODES = {"SIGINT": 130, "SIGTERM": 143, "SIGHUP": 129}

logger = logging.getLogger("django_durable.worker")


class Wakeup:
    """An event that resets itself. Any number of `set()` calls end a single wait, the current or next one."""

    def __init__(self) -> None:
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        with suppress(RuntimeError):  # already set
            self._closed.release()

    @property
    def is_set(self) -> bool:
        """Whether the next wait will return immediately."""
        return not self._closed.locked()

    def wait(self, seconds: float = math.inf) -> bool:
        """Wait up to `seconds` for a wake-up, and return whether one came."""
        if seconds <= 0:
            return self._closed.acquire(blocking=False)
        if seconds == math.inf:
            return self._closed.acquire()  # without a timer
        return self._closed.acquire(timeout=min(seconds, threading.TIMEOUT_MAX))


class StopRequests:
    """Records the signals that arrive after `install()`, even if the worker hasn't started yet.

    Only the main thread can receive signals.
    """

    def __init__(self) -> None:
        self.wakeup = Wakeup()
        self.wants_stop = False
        self.wants_force = False
        self.wants_stacks = False
        self.last = ""
        self._stops = 0
        self._former: dict[int, Any] = {}
        self._installed = ExitStack()

    def install(self) -> None:
        if threading.current_thread() is not threading.main_thread() or self._former:
            return
        for number in SIGNALS:
            is_under_nohup = number.name == "SIGHUP" and signal.getsignal(number) == signal.SIG_IGN
            if not is_under_nohup:
                self._former[number] = signal.signal(number, self._received)
        arrivals, doorbell = socket.socketpair()
        thread = threading.Thread(
            target=self._wake_main_thread, args=[arrivals], name="durable-signals", daemon=True
        )
        thread.start()
        self._installed.callback(thread.join)
        self._installed.enter_context(doorbell).setblocking(False)
        # Closing isn't enough to end the thread, because a forked process may have a copy of the socket.
        self._installed.callback(doorbell.shutdown, socket.SHUT_WR)
        self._installed.callback(signal.set_wakeup_fd, signal.set_wakeup_fd(doorbell.fileno()))

    def _wake_main_thread(self, arrivals: socket.socket) -> None:
        """Make the main thread run its handlers at once, whichever thread the OS has given a signal to.

        Otherwise it would sleep on, and two signals that arrive in that time would count as one.
        """
        with arrivals:
            arrivals.setblocking(True)  # The project may have set a default timeout.
            while arrivals.recv(1):
                self.wakeup.set()

    def restore(self) -> None:
        self._installed.close()
        for number, former in self._former.items():
            signal.signal(number, signal.SIG_DFL if former is None else former)
        self._former.clear()

    def stop(self) -> None:
        self.wants_stop = True
        self.wakeup.set()

    def force(self) -> None:
        self.wants_stop = self.wants_force = True
        self.wakeup.set()

    @property
    def exit_code(self) -> int:
        """The exit code: 0 after a drain, or 128 plus the signal's number after a second signal."""
        return EXIT_CODES.get(self.last, 1) if self.wants_force else 0

    def _received(self, number: int, frame: FrameType | None) -> None:
        name = signal.Signals(number).name
        if name == STACKS:
            self.wants_stacks = True
        else:
            self.last = name
            self._stops += 1
            self.wants_stop = True
            self.wants_force = self.wants_force or self._stops > 1
        self.wakeup.set()


def log_stacks() -> None:
    """Log the stack of every thread."""
    names = {thread.ident: thread.name for thread in threading.enumerate()}
    for ident, frame in compat.get_thread_frames().items():
        name = names.get(ident, str(ident))
        stack = "".join(traceback.format_stack(frame))
        logger.warning("Thread %s:\n%s", name, stack, extra={"event": "stack", "thread_name": name})


class ExitStatus(NamedTuple):
    """The exit code, and whether hung threads would block a normal exit."""

    code: int
    is_hung: bool
