"""Wake-ups between threads, which are never lost and are safe in signal handlers."""

from __future__ import annotations

import math
import os
import sys
import threading
from contextlib import suppress
from typing import Protocol

from django_durable.worker.cpu_cores import cores


class Wakeup:
    """An event that resets itself: any number of `set` calls end one wait, the current or the next."""

    def __init__(self) -> None:
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        with suppress(RuntimeError):  # already set
            self._closed.release()

    @property
    def is_set(self) -> bool:
        """Whether the next wait ends at once."""
        return not self._closed.locked()

    def wait(self, seconds: float = math.inf) -> bool:
        """Wait up to `seconds` for a wake-up, and return whether one came."""
        if seconds <= 0:
            return self._closed.acquire(blocking=False)
        if seconds == math.inf:
            return self._closed.acquire()  # without a timer
        return self._closed.acquire(timeout=min(seconds, threading.TIMEOUT_MAX))


ONE = (1).to_bytes(8, sys.byteorder)


class Waitable(Protocol):
    def set(self) -> None:
        """End the wait that is under way, or else the next one."""

    def wait(self) -> object:
        """Wait for a wake-up, which may be left over from an earlier event."""


class FileWakeup:
    """A wake-up on an eventfd; both `set` and `wait` release the GIL."""

    def __init__(self) -> None:
        self._file = os.eventfd(0)

    def __del__(self) -> None:
        os.close(self._file)

    def set(self) -> None:
        os.write(self._file, ONE)

    def wait(self) -> None:
        os.read(self._file, len(ONE))


_own = threading.local()


def wakeup_of_this_thread() -> Waitable:
    try:
        wakeup: Waitable = _own.wakeup
    except AttributeError:
        is_alone = len(cores()) == 1 and hasattr(os, "eventfd")
        wakeup = _own.wakeup = FileWakeup() if is_alone else Wakeup()
    return wakeup
