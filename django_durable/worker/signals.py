"""Handles the OS signals that ask a worker to stop gracefully, to stop at once, or to log its stacks.

It also defines `Wakeup`, an event that a signal handler or any thread can safely set to wake another thread.
"""

import math
import signal
import socket
import struct
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from types import FrameType
from typing import NamedTuple

from django_durable.core.os_signals import SIGNALS, STOP_SIGNALS, fork_signals
from django_durable.core.own_threads import OwnThread
from django_durable.core.stacks import log_stacks

# Stop signals within this many seconds of the first are one request. A platform may signal every process, and
# a wrapper such as `uv run` then forwards its own signal as well.
SAME_REQUEST = 0.1
SO_TIMESTAMP = 29  # Linux's socket option, which the socket module doesn't define
TIMEVAL = struct.Struct("ll")  # seconds and microseconds


class Wakeup:
    """An auto-resetting event. Setting it, once or many times, ends only the current or the next wait."""

    def __init__(self) -> None:
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        if self._closed.locked():
            with suppress(RuntimeError):  # Another thread has just set it.
                self._closed.release()

    def wait(self, seconds: float = math.inf) -> bool:
        """Wait up to `seconds` for a wake-up, and return whether one came."""
        if seconds <= 0:
            return self._closed.acquire(blocking=False)
        if seconds == math.inf:
            return self._closed.acquire()  # without a timer
        return self._closed.acquire(timeout=min(seconds, threading.TIMEOUT_MAX))


class StopRequests:
    """Records requests to stop the worker, from OS signals or from `stop()` and `force()`."""

    def __init__(self) -> None:
        self.wakeup = Wakeup()
        self.wants_stop = False
        self.wants_force = False
        self.wants_stacks = False
        self.ask_children_for_stacks: Callable[[], None] = lambda: None
        self._first_signal_at: float | None = None
        self._last_signal: int | None = None
        self._installed: ExitStack | None = None

    def install(self) -> None:
        if threading.current_thread() is not threading.main_thread() or self._installed is not None:
            return
        undo = ExitStack()
        self._installed = undo
        undo.enter_context(fork_signals.enabled())  # A fork must not report its signals to this process.
        for number in SIGNALS:
            is_under_nohup = number.name == "SIGHUP" and signal.getsignal(number) == signal.SIG_IGN
            if not is_under_nohup:
                previous_handler = signal.signal(number, self._received)
                undo.callback(signal.signal, number, previous_handler or signal.SIG_DFL)
        arrivals, doorbell = _open_signal_sockets()
        thread = OwnThread(target=self._count, args=[arrivals], name="durable-signals", daemon=True)
        thread.start()
        undo.callback(thread.join)
        undo.enter_context(doorbell)
        doorbell.setblocking(False)
        # Closing isn't enough to end the thread, because a forked process may have a copy of the socket.
        undo.callback(doorbell.shutdown, socket.SHUT_WR)
        previous_fd = signal.set_wakeup_fd(doorbell.fileno())
        undo.callback(signal.set_wakeup_fd, previous_fd)

    def _count(self, arrivals: socket.socket) -> None:
        """Count the stop signals on a background thread. One that isn't part of the first forces the stop."""
        with arrivals:
            # The socket gets a byte for every signal. The handler can miss one, because Python calls it only
            # once for all that arrive while native code holds the GIL.
            for number, arrived_at in _read_signals(arrivals):
                if number in STOP_SIGNALS:
                    self._last_signal = number
                    if self._first_signal_at is None:
                        self._first_signal_at = arrived_at
                    elif abs(arrived_at - self._first_signal_at) > SAME_REQUEST:  # The clock may be set back.
                        self.force()
                self.wakeup.set()  # Let the main thread run the handler.

    def restore(self) -> None:
        if self._installed is not None:
            self._installed.close()
            self._installed = None

    def wait(self, seconds: float) -> None:
        """Wait up to `seconds` for a signal or another wake-up. After SIGQUIT, log every thread's stack."""
        self.wakeup.wait(seconds)
        if self.wants_stacks:
            self.wants_stacks = False
            self.ask_children_for_stacks()
            log_stacks()

    def ask_for_stacks(self) -> None:
        self.wants_stacks = True
        self.wakeup.set()

    def stop(self) -> None:
        self.wants_stop = True
        self.wakeup.set()

    def force(self) -> None:
        self.wants_stop = True
        self.wants_force = True
        self.wakeup.set()

    @property
    def exit_code(self) -> int:
        """The exit code: 0 after a graceful stop, or 128 plus the signal's number if a signal forced it.

        It is 1 if the stop was forced without a signal.
        """
        if not self.wants_force:
            return 0
        return 1 if self._last_signal is None else 128 + self._last_signal

    def _received(self, number: int, frame: FrameType | None) -> None:
        if number in STOP_SIGNALS:
            self.stop()
        else:
            self.ask_for_stacks()


def _open_signal_sockets() -> tuple[socket.socket, socket.socket]:
    """Return a socket from which to read the numbers of signals, and one to which Python writes them.

    On Linux, the kernel notes when each was written. They may be read much later, and all at once, if native
    code holds the GIL or the machine is busy.
    """
    if sys.platform == "linux":
        reader, writer = socket.socketpair(type=socket.SOCK_SEQPACKET)
        with suppress(OSError):  # A sandbox may not support it.
            reader.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMP, True)
    else:
        reader, writer = socket.socketpair()
    reader.setblocking(True)  # The project may have set a default timeout.
    return reader, writer


def _read_signals(reader: socket.socket) -> Iterator[tuple[int, float]]:
    """Yield the number of each signal and the time at which it arrived, until the socket is shut down."""
    while True:
        if sys.platform == "linux":
            number, timestamps, _, _ = reader.recvmsg(1, socket.CMSG_SPACE(TIMEVAL.size))
        else:
            number, timestamps = reader.recv(1), []
        if not number:
            return
        if timestamps:
            seconds, microseconds = TIMEVAL.unpack(timestamps[0][2])
            yield number[0], seconds + microseconds / 1_000_000
        else:
            yield number[0], time.monotonic()


class ExitStatus(NamedTuple):
    """A worker's exit code, and whether it has hung threads that would block a normal exit."""

    code: int
    is_hung: bool
