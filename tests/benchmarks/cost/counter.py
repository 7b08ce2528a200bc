"""Counts the calls of Python functions in a process. Resuming a generator counts, but calling C doesn't."""

import atexit
import sys
import threading
from collections import defaultdict

_calls: defaultdict[int, int] = defaultdict(int)  # by thread, so that no lock is needed


def start() -> None:
    """Count on this thread, and on all that start later."""
    threading.setprofile(_count)
    sys.setprofile(_count)
    atexit.register(sys.setprofile, None)  # Python clears this module before its last calls.


def read() -> int:
    return sum(_calls.copy().values())


def _count(frame: object, event: str, argument: object) -> None:
    if event == "call":
        _calls[threading.get_ident()] += 1
