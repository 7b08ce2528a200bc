"""Forwards a task process's log records to the worker's log handlers, as lines of JSON.

A handler's filters and formatter run in the task process, where they can see the original record and the
task's state. Its `emit()` runs in the worker, for these reasons:

* Only one process rotates a log file.
* The listener of a `QueueHandler` runs in the worker.
* Buffered records survive if the task process is killed.
* A slow handler doesn't count toward the task's time limit.

A handler that exists in only one of the two processes runs entirely in that process.
"""

import json
import logging
import os
import socket
import threading
import traceback
from collections.abc import Callable, Iterator
from contextlib import suppress
from contextvars import copy_context
from copy import copy
from typing import Any, cast

from django.utils.log import AdminEmailHandler

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread
from django_durable.core.task_logs import RepeatedTaskLines
from django_durable.database import tenants
from django_durable.database.reuse import close_all
from django_durable.exceptions.tracebacks import show_traceback
from django_durable.payloads import serializer
from django_durable.workflows.processes.channel import CHUNK_SIZE, LogLevels
from django_durable.workflows.state.stop import CHECK_INTERVAL

END_OF_CALL = b"."

logger = logging.getLogger("django_durable.worker")


def get_levels() -> LogLevels:
    return LogLevels({each.name: each.level for each in compat.get_loggers()}, compat.get_disabled_level())


def adopt_levels(levels: LogLevels, previous: LogLevels) -> None:
    """Copy the worker's log levels to this task process, keeping any that the task's code has changed.

    A level counts as changed if it differs from `previous`, the levels that were copied last time.
    """
    for name, level in levels.loggers.items():
        old = previous.loggers.get(name, logging.NOTSET)
        if level != old and (each := logging.getLogger(name)).level == old:
            each.setLevel(level)
    if compat.get_disabled_level() == previous.disabled:
        logging.disable(levels.disabled)


def _walk_loggers(name: str) -> Iterator[logging.Logger]:
    """Yield a logger and those to which it propagates."""
    each: logging.Logger | None = logging.getLogger(name)
    while each is not None:
        yield each
        each = each.parent if each.propagate else None


def _identify_handlers(owner: logging.Logger) -> dict[str, logging.Handler]:
    """Return a logger's handlers, keyed by a description that is the same in every process."""
    handlers: dict[str, logging.Handler] = {}
    for handler in owner.handlers.copy():
        formatter = handler.formatter
        if isinstance(formatter, PreparedFormatter):
            formatter = formatter.original
        # Only the worker adds this filter to the project's handlers.
        filters = [each for each in handler.filters if not isinstance(each, RepeatedTaskLines)]
        classes = [type(each).__name__ for each in (handler, formatter, *filters)]
        key = f"{owner.name} {handler.name or handler!r} {handler.level} {classes}"
        while key in handlers:
            key += "+"
        handlers[key] = handler
    return handlers


def _prepare_for_formatter(handler: logging.Handler, record: logging.LogRecord) -> logging.LogRecord:
    if isinstance(handler, AdminEmailHandler):  # It writes the traceback itself.
        record = copy(record)
        record.exc_info = None
        record.exc_text = None
    return record


class LogSender:
    """Sends a task process's log records to its worker over a socket."""

    def __init__(self, worker: socket.socket) -> None:
        # The keys of each logger's diverted handlers, even if the project's code has removed them since.
        self.diverted: dict[str, set[str]] = {}
        self._worker = worker
        self._has_sent = False
        self._create_lock()
        os.register_at_fork(after_in_child=self._create_lock)

    def _create_lock(self) -> None:
        self._lock = threading.RLock()

    def install(self) -> None:
        """Divert the output of all current handlers to the worker."""
        for owner in compat.get_loggers():
            for handler in owner.handlers.copy():
                if getattr(handler.handle, "__func__", None) is logging.Handler.handle:
                    handler.handle = Diversion(self, handler)  # type: ignore[method-assign]
                elif not isinstance(handler.handle, Diversion):
                    owner.removeHandler(handler)  # It may do anything, so the worker's copy does it all.
            if owner is logging.root or not owner.propagate:
                owner.addHandler(ForwardingHandler(self, owner))
        self.record_keys()

    def record_keys(self) -> None:
        """Store a key for each forwarded log handler, so that the worker can find its matching handler.

        Call this again after logging is reconfigured, because that changes the keys.
        """
        for owner in compat.get_loggers():
            for key, handler in _identify_handlers(owner).items():
                if isinstance(handler.handle, Diversion):
                    handler.handle.keys[key] = owner.name
                    self.diverted.setdefault(owner.name, set()).add(key)

    def send(self, record: logging.LogRecord, **delivery: object) -> None:
        line = _dump({"record": _encode(record), **delivery})
        with self._lock:
            self._has_sent = True
            self._worker.sendall(line.encode() + b"\n")

    def mark_end_of_call(self) -> bool:
        """Tell the worker that all log records of the current call have been sent, and return True.

        If the call logged nothing, send nothing and return False.
        """
        with self._lock:
            if not self._has_sent:
                return False
            self._has_sent = False
            self._worker.sendall(b"\n" + END_OF_CALL + b"\n")  # An alarm may have cut off the last line.
        return True


class Diversion:
    """Replaces one handler's `handle()`, and sends its output to the worker instead of emitting it.

    The handler stays in place, so the project's code can still change its level, filters and formatter.
    """

    def __init__(self, sender: LogSender, handler: logging.Handler) -> None:
        self._handler = handler
        self.keys: dict[str, str] = {}  # handler key -> logger name
        self._sender = sender

    def __call__(self, record: logging.LogRecord) -> bool:
        try:
            accepted = _apply_filters(self._handler, record)
            if accepted:
                self._sender.send(accepted, handler=self.keys, text=self._format(accepted))
        except Exception:
            self._handler.handleError(record)
        return False

    def _format(self, record: logging.LogRecord) -> str | None:
        """Return the formatter's text, or None if the worker has to format the record."""
        if self._handler.formatter is None:
            return None
        try:
            text = self._handler.formatter.format(_prepare_for_formatter(self._handler, record))
        except Exception:  # It may need a field that emit() adds. Otherwise, the worker reports the error.
            return None
        return text if isinstance(text, str) else None


def _apply_filters(handler: logging.Handler, record: logging.LogRecord) -> logging.LogRecord | None:
    """Return the record as the handler's filters leave it, or None if they reject it."""
    result: object = handler.filter(record)
    if isinstance(result, logging.LogRecord):  # A filter can replace the record.
        return result
    return record if result else None


class ForwardingHandler(logging.Handler):
    """Forwards a task process's log records to the log handlers that exist only in the worker.

    An example is the handler that `assertLogs()` installs.
    """

    def __init__(self, sender: LogSender, owner: logging.Logger) -> None:
        super().__init__()
        self._sender = sender
        self._owner = owner

    def emit(self, record: logging.LogRecord) -> None:
        if self._owner.propagate and self._owner is not logging.root:
            return  # The record will reach another of these handlers.
        diverted = self._sender.diverted
        keys = [key for owner in _walk_loggers(record.name) for key in diverted.get(owner.name, ())]
        try:
            self._sender.send(record, diverted=keys)
        except Exception:
            self.handleError(record)


def _dump(value: object) -> str:
    return json.dumps(value, default=str, skipkeys=True)


def _encode(record: logging.LogRecord) -> dict[str, Any]:
    fields = vars(record) | {"exc_info": None}
    # Structured loggers pass a dict to their formatter.
    if record.args or not isinstance(record.msg, dict | frozendict):
        fields |= _encode_message(record)
    if record.exc_info and record.exc_info[1] is not None:
        fields["exc_info"] = serializer.encode_error(record.exc_info[1])
    return fields


def _encode_message(record: logging.LogRecord) -> dict[str, Any]:
    """Return a log record's `msg` and `args` for JSON, formatting the message now if JSON would alter it."""
    message = record.getMessage()
    if record.args:
        with suppress(Exception):  # An argument may be circular, or have a broken __str__().
            args = _decode_arguments(json.loads(_dump(record.args)))
            if str(record.msg) % args == message:
                return {"msg": str(record.msg), "args": args}
    return {"msg": message, "args": None}


def _decode_arguments(args: Any) -> Any:
    return tuple(args) if isinstance(args, list) else args


class LogReceiver:
    """Passes a task process's log records to the worker's handlers.

    It uses its own thread, so that a slow handler can't keep the worker from enforcing the task's time limit.
    """

    def __init__(self, process: socket.socket) -> None:
        self._process = process
        self._ends_of_calls = threading.Semaphore(0)
        self.use_current_context()
        process.setblocking(True)  # The project may have set a default timeout.
        self._thread = OwnThread(target=self._receive, name="durable-process-logs", daemon=True)
        self._thread.start()

    def use_current_context(self) -> None:
        """Handle later log records in the caller's context, so that handlers see its run and tenant."""
        context = copy_context()
        handle = tenants.bind(_handle_line)
        self._handle: Callable[[bytes], None] = lambda line: context.run(handle, line)

    def wait_for_end_of_call(self, seconds: float) -> bool:
        has_ended = self._ends_of_calls.acquire(timeout=seconds)
        return has_ended or not self._thread.is_alive()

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
        delivery = json.loads(line)
    except ValueError:  # The code has forked, and two of its processes wrote long lines at once.
        logger.warning("An isolated process sent a garbled log record of %d bytes", len(line))
        return
    try:
        if "handler" in delivery:
            _emit(delivery["record"], delivery["handler"], delivery["text"])
        else:
            _call_other_handlers(delivery["record"], delivery["diverted"])
    except Exception:
        traceback.print_exc()  # Logging the error could call the same handler again.


def _decode(fields: dict[str, Any]) -> logging.LogRecord:
    if fields["exc_info"] is not None:
        error = serializer.decode_error(fields["exc_info"])
        show_traceback(error, "an isolated process")
        fields["exc_info"] = (type(error), error, None)
    fields["args"] = _decode_arguments(fields["args"])
    return logging.makeLogRecord(fields)


def _emit(fields: dict[str, Any], keys: dict[str, str], text: str | None) -> None:
    """Emit a record through the worker's handler. The task process has already applied the filters."""
    matches = (_identify_handlers(logging.getLogger(name)).get(key) for key, name in keys.items())
    handler = next((each for each in matches if each is not None), None)
    if handler is None:  # The worker has removed it, or has changed it and treats it as another handler.
        return
    record = _decode(fields)
    handler.acquire()
    formatter = handler.formatter
    try:
        # Without a lock, two threads could each restore the other's formatter.
        if text is not None and handler.lock is not None:
            prepared = PreparedFormatter(formatter, _prepare_for_formatter(handler, record), text)
            handler.formatter = cast("logging.Formatter", prepared)
        handler.emit(record)
    finally:
        handler.formatter = formatter
        handler.release()


class PreparedFormatter:
    """A temporary formatter that returns the text which the task process has already formatted."""

    def __init__(self, original: logging.Formatter | None, record: logging.LogRecord, text: str) -> None:
        self.original = original
        self._fallback = original or logging.Formatter()
        self._fields = vars(record).copy()
        self._message = record.getMessage()
        self._text = text

    def format(self, record: logging.LogRecord) -> str:
        # A handler may edit the record first.
        is_unchanged = vars(record) == self._fields and record.getMessage() == self._message
        return self._text if is_unchanged else self._fallback.format(record)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._fallback, name)


def _call_other_handlers(fields: dict[str, Any], diverted: list[str]) -> None:
    """Pass a record to the handlers that only the worker has.

    This avoids `Logger.callHandlers()`, because Sentry hooks that method and has already seen the record.
    """
    handlers: dict[str, logging.Handler] = {}
    for owner in _walk_loggers(fields["name"]):
        handlers |= _identify_handlers(owner)
    others = [handler for key, handler in handlers.items() if key not in diverted]
    if not handlers and logging.lastResort is not None:
        others = [logging.lastResort]
    if not others:
        return
    record = _decode(fields)
    for handler in others:
        if record.levelno >= handler.level:
            handler.handle(record)
