"""Forwards the log records of a task process to the handlers of its worker, one line of JSON each."""

from __future__ import annotations

import json
import logging
import socket
import threading
import traceback
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from typing import Any

from django_durable import compat
from django_durable.database import tenants
from django_durable.database.kept import close_all
from django_durable.exceptions.tracebacks import show_traceback
from django_durable.payloads import serializer
from django_durable.workflows.processes.channel import CHUNK_SIZE
from django_durable.workflows.replay.branches import CHECK_INTERVAL

END_OF_CALL = b"."

logger = logging.getLogger("django_durable.worker")


def get_levels() -> dict[str, int]:
    """Return the lowest level that each logger of this process lets through."""
    disabled_below = compat.get_disabled_level() + 1
    return {each.name: max(each.getEffectiveLevel(), disabled_below) for each in compat.get_loggers()}


class ForwardingHandler(logging.Handler):
    def __init__(self, worker: socket.socket) -> None:
        super().__init__()
        self.worker = worker
        self._has_sent = False

    def install(self) -> None:
        """Replace all handlers of this process."""
        for each in compat.get_loggers():
            each.handlers, each.propagate = [], True
        logging.root.addHandler(self)

    def emit(self, record: logging.LogRecord) -> None:
        try:
            self._has_sent = True
            self.worker.sendall(_encode(record).encode() + b"\n")
        except Exception:
            self.handleError(record)

    def mark_end_of_call(self) -> bool:
        """Send a mark for which the worker can wait, if there are new records. Return whether there are."""
        self.acquire()
        try:
            has_sent, self._has_sent = self._has_sent, False
            if has_sent:
                self.worker.sendall(b"\n" + END_OF_CALL + b"\n")  # An alarm may have cut off the last line.
        finally:
            self.release()
        return has_sent


def _encode(record: logging.LogRecord) -> str:
    fields = vars(record) | {"exc_info": None}
    if record.args or not isinstance(record.msg, dict):  # Structured loggers pass a dict to their formatter.
        fields |= {"msg": record.getMessage(), "args": None}
    if record.exc_info and record.exc_info[1] is not None:
        fields["exc_info"] = serializer.encode_error(record.exc_info[1])
    return json.dumps(fields, default=str, skipkeys=True)


class LogReceiver:
    """Handles the records of one process on a thread, so that a slow handler can't delay its time limit."""

    def __init__(self, process: socket.socket) -> None:
        self._process = process
        self._ends_of_calls = threading.Semaphore(0)
        self.use_current_context()
        process.setblocking(True)  # The project may have set a default timeout.
        self._thread = threading.Thread(target=self._receive, name="durable-process-logs", daemon=True)
        self._thread.start()

    def use_current_context(self) -> None:
        """Let filters and handlers see the caller's run and tenant."""
        context, handle = copy_context(), tenants.bind(_handle_line)
        self._handle: Callable[[bytes], None] = lambda line: context.run(handle, line)

    def wait_for_end_of_call(self, seconds: float) -> bool:
        return self._ends_of_calls.acquire(timeout=seconds) or not self._thread.is_alive()

    def finish(self) -> None:
        """Handle the last records of a process that has exited."""
        self._thread.join(CHECK_INTERVAL)
        with suppress(OSError):  # It is still open only if the code has forked a daemon.
            self._process.shutdown(socket.SHUT_RD)
        self._thread.join()

    def _receive(self) -> None:
        rest = b""
        with suppress(ConnectionError):
            while data := self._process.recv(CHUNK_SIZE):
                *lines, rest = (rest + data).split(b"\n")
                for line in filter(None, lines):
                    if line == END_OF_CALL:
                        self._ends_of_calls.release()
                    else:
                        self._handle(line)
                close_all()  # A handler may have used the database.


def _handle_line(line: bytes) -> None:
    try:
        fields = json.loads(line)
    except ValueError:  # The code has forked, and two of its processes wrote long lines at once.
        logger.warning("An isolated process sent a garbled log record: %r", line)
        return
    try:
        _call_handlers(_decode(fields))
    except Exception:
        traceback.print_exc()  # Logging the error could call the same handler again.


def _decode(fields: dict[str, Any]) -> logging.LogRecord:
    if fields["exc_info"] is not None:
        error = serializer.decode_error(fields["exc_info"])
        show_traceback(error, "an isolated process")
        fields["exc_info"] = (type(error), error, None)
    return logging.makeLogRecord(fields)


def _call_handlers(record: logging.LogRecord) -> None:
    """Do what `Logger.callHandlers()` does. Sentry hooks that method, and has already seen the record."""
    handlers: list[logging.Handler] = []
    each: logging.Logger | None = logging.getLogger(record.name)
    while each is not None:
        handlers += each.handlers
        each = each.parent if each.propagate else None
    for handler in handlers or filter(None, [logging.lastResort]):
        if record.levelno >= handler.level:
            handler.handle(record)
