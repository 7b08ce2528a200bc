"""A wake-up call that is never lost, and that an OS signal's handler may make."""

from __future__ import annotations

import math
import os
import sys
import threading
from contextlib import suppress
from typing import Protocol


class Wakeup:
    """Rung before it is waited for, it ends the next wait at once; rung twice, it still ends one."""

    def __init__(self) -> None:
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        with suppress(RuntimeError):  # it was rung already
            self._closed.release()

    @property
    def is_set(self) -> bool:
        """Whether the next wait ends at once."""
        return not self._closed.locked()

    def wait(self, seconds: float = math.inf) -> bool:
        """Whether it rang within that time."""
        if seconds <= 0:
            return self._closed.acquire(blocking=False)
        if seconds == math.inf:
            return self._closed.acquire()  # without a timer
        return self._closed.acquire(timeout=min(seconds, threading.TIMEOUT_MAX))


def cores() -> list[int]:
    """Those this process may run on; none where the system does not tell."""
    return sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []


def keep_on(number: int) -> None:
    """Keep this thread, and those and the processes that it starts, on the `number`-th of its cores."""
    own = cores()
    os.sched_setaffinity(0, {own[number % len(own)]})


ONE = (1).to_bytes(8, sys.byteorder)


class Waitable(Protocol):
    def set(self) -> None:
        """End the wait that is under way, or else the next one."""

    def wait(self) -> object:
        """Return once it rang; it may have rung for what came before."""


class FileWakeup:
    """Rung and waited for without the interpreter's lock."""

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
