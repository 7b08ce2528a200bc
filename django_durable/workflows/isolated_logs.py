"""Forwards the log records of an isolated step to the worker's handlers, as lines of JSON."""

from __future__ import annotations

import json
import logging
import socket
from typing import Any

from django_durable.exceptions.traceback_notes import show_traceback

logger = logging.getLogger("django_durable.worker")


def get_levels() -> dict[str, int]:
    """Return the lowest level that each logger of this process lets through."""
    disabled_below = logging.root.manager.disable + 1
    return {each.name: max(each.getEffectiveLevel(), disabled_below) for each in _all_loggers()}


def forward_logs(worker: socket.socket, levels: dict[str, int]) -> None:
    """Replace the handlers of this process with one that sends to the worker, at the worker's levels."""
    for name, level in levels.items():
        logging.getLogger(name).setLevel(level)
    for each in _all_loggers():
        each.handlers, each.propagate = [], True
    logging.root.addHandler(ForwardingHandler(worker))


def _all_loggers() -> list[logging.Logger]:
    named = logging.root.manager.loggerDict.copy().values()
    return [logging.root, *(each for each in named if isinstance(each, logging.Logger))]


class ForwardingHandler(logging.Handler):
    def __init__(self, worker: socket.socket) -> None:
        super().__init__()
        self.worker = worker

    def emit(self, record: logging.LogRecord) -> None:
        try:
            self.worker.sendall(_encode(record).encode() + b"\n")
        except Exception:
            self.handleError(record)


def _encode(record: logging.LogRecord) -> str:
    from django_durable.payloads import serializer

    fields = vars(record) | {"exc_info": None}
    if record.args or not isinstance(record.msg, dict):  # Structured loggers pass a dict to their formatter.
        fields |= {"msg": record.getMessage(), "args": None}
    if record.exc_info and record.exc_info[1] is not None:
        fields["exc_info"] = serializer.encode_error(record.exc_info[1])
    return json.dumps(fields, default=str, skipkeys=True)


def handle_logs(lines: list[bytearray]) -> None:
    """Pass forwarded records to the handlers of this process."""
    for line in lines:
        try:
            fields = json.loads(line)
        except ValueError:  # The step has forked, and two of its processes wrote long lines at once.
            logger.warning("An isolated step sent a garbled log record: %r", bytes(line))
        else:
            _call_handlers(_decode(fields))


def _decode(fields: dict[str, Any]) -> logging.LogRecord:
    from django_durable.payloads import serializer

    if fields["exc_info"] is not None:
        error = serializer.decode_error(fields["exc_info"])
        show_traceback(error, "an isolated step")
        fields["exc_info"] = (type(error), error, None)
    return logging.makeLogRecord(fields)


def _call_handlers(record: logging.LogRecord) -> None:
    """Do what `Logger.callHandlers()` does. Sentry hooks that method, and has seen the record in the step."""
    handlers: list[logging.Handler] = []
    each: logging.Logger | None = logging.getLogger(record.name)
    while each is not None:
        handlers += each.handlers
        each = each.parent if each.propagate else None
    for handler in handlers or filter(None, [logging.lastResort]):
        if record.levelno >= handler.level:
            handler.handle(record)
