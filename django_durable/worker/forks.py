"""Worker processes that are forked from their supervisor, and so share the memory of the loaded project."""

from __future__ import annotations

import logging
import os
import signal
import sys
import traceback
from collections.abc import Callable
from typing import BinaryIO, NoReturn
from weakref import WeakSet

from django_durable.core.os_signals import fork_signals
from django_durable.instrumentation import flush_telemetry

_pipes: WeakSet[BinaryIO] = WeakSet()  # the parent's ends


class ForkedProcess:
    """Calls a function in a new process whose standard input is a pipe. It is used like `Popen`."""

    def __init__(self, function: Callable[[], object]) -> None:
        reader, writer = os.pipe()
        self.stdin = os.fdopen(writer, "wb")
        self.returncode: int | None = None
        _pipes.add(self.stdin)
        _flush_streams()
        with fork_signals.enabled():  # The child starts with the default signal handlers.
            self.pid = os.fork()
            if not self.pid:
                _run_child(function, reader)
        os.close(reader)

    def poll(self) -> int | None:
        return self._reap(os.WNOHANG)

    def wait(self) -> int:
        return self._reap(0) or 0

    def kill(self) -> None:
        os.kill(self.pid, signal.SIGKILL)

    def _reap(self, options: int) -> int | None:
        if self.returncode is None:
            pid, status = os.waitpid(self.pid, options)
            self.returncode = os.waitstatus_to_exitcode(status) if pid else None
        return self.returncode


def _run_child(function: Callable[[], object], reader: int) -> NoReturn:
    """Call the function and exit. An exception must not return to the parent's code."""
    code = 1
    try:
        for pipe in list(_pipes):  # Otherwise no child would notice that the parent has died.
            pipe.close()
        os.dup2(reader, 0)
        os.close(reader)
        function()
        code = 0
    except SystemExit as ended:
        code = ended.code if isinstance(ended.code, int) else int(ended.code is not None)
    except BaseException:
        traceback.print_exc()
    finally:
        exit_now(code)


def exit_now(code: int) -> NoReturn:
    """Flush what is buffered, and exit without waiting for threads or calling `atexit` functions."""
    try:
        flush_telemetry()
        logging.shutdown()
        _flush_streams()
    finally:
        os._exit(code)


def _flush_streams() -> None:
    sys.stdout.flush()
    sys.stderr.flush()
