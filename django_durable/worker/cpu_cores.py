"""Finds the CPU cores that a worker may use, and pins it to one for `--core`."""

from __future__ import annotations

import os


def cores() -> list[int]:
    """Return the CPU cores that this process may use; empty if the OS does not report them."""
    return sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []


def pin_to_core(number: int) -> None:
    """Pin this thread, and the threads and processes that it starts, to its `number`-th core."""
    own = cores()
    os.sched_setaffinity(0, {own[number % len(own)]})
