"""Handles a closed output pipe, as in `… | head`."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager

READER_GONE = 128 + 13  # the shell's exit code for a process that SIGPIPE killed


@contextmanager
def exit_on_broken_pipe() -> Iterator[None]:
    """Exit silently on a broken pipe, after the block has cleaned up."""
    try:
        yield
        sys.stdout.flush()
    except BrokenPipeError:
        _write_to_nobody()
        sys.exit(READER_GONE)


def _write_to_nobody() -> None:
    """Redirect stdout to the null device, so that Python's flush at exit does not fail again."""
    nowhere = os.open(os.devnull, os.O_WRONLY)
    os.dup2(nowhere, sys.stdout.fileno())
    os.close(nowhere)
