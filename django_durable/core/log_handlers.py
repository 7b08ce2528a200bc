"""Copes with the project's log handlers, which may fail or block on any of a worker's threads.

Whether a handler waits for a mail server is a guess from its class and filters. If that is wrong, a warning
is missing or needless. A mail handler of another class also fails the worker's probe if it hangs.
"""

import logging
import sys
import threading
import traceback
from contextlib import suppress
from typing import Any

from django.conf import settings
from django.dispatch import Signal
from django.utils.log import AdminEmailHandler, RequireDebugFalse, RequireDebugTrue

from django_durable.core import compat
from django_durable.core.own_threads import OwnThread


def enable_loggers() -> None:
    """Reverse what `disable_existing_loggers` has done, if the package was imported before it applied."""
    for logger in compat.get_loggers():
        if logger.name.partition(".")[0] == "django_durable":
            logger.disabled = False


def list_handlers(logger: logging.Logger) -> list[logging.Handler]:
    """Return the handlers that a logger's records reach, except for those that DEBUG has switched off."""
    handlers = list(logger.handlers)
    while logger.propagate and logger.parent:
        logger = logger.parent
        handlers += logger.handlers
    return list(filter(_is_switched_on, handlers))


def _is_switched_on(handler: logging.Handler) -> bool:
    for each in handler.filters:
        if isinstance(each, RequireDebugTrue):
            return bool(settings.DEBUG)
    return True


def waits_for_mail(logger: logging.Logger) -> bool:
    """Return whether logging an error waits until Django has emailed it to the ADMINS."""
    for handler in list_handlers(logger):
        is_mailer = getattr(type(handler), "send_mail", None) is AdminEmailHandler.send_mail
        is_muted = settings.DEBUG and any(isinstance(each, RequireDebugFalse) for each in handler.filters)
        if is_mailer and not is_muted:
            return bool(settings.ADMINS)
    return False


class LogProbe:
    """Detects a write to the log that doesn't end, as when nothing reads a pipe."""

    def __init__(self, logger: logging.Logger) -> None:
        self._logger = logger
        self._waiter: threading.Thread | None = None

    def is_blocked(self) -> bool:
        """Return whether a line that was logged at the previous call would still be waiting for its turn."""
        if self._waiter is not None and self._waiter.is_alive():
            return True
        self._waiter = OwnThread(target=self._wait_for_handlers, name="durable-log-probe", daemon=True)
        with suppress(RuntimeError):  # The system has refused another thread. The next call tries again.
            self._waiter.start()
        return False

    def _wait_for_handlers(self) -> None:
        for handler in list_handlers(self._logger):
            if not isinstance(handler, AdminEmailHandler):  # A restart wouldn't help a slow mail server.
                handler.acquire()
                handler.release()


def print_failure(message: str) -> None:
    """Print the exception that a handler has raised for this message. Logging it would raise again.

    For example, Django's mail handler raises if the mail server is down.
    """
    with suppress(OSError, ValueError):  # Nothing is left to report to if this stream is broken or closed.
        print(f"A log handler failed for: {message}", file=sys.stderr)
        traceback.print_exc(chain=False)


def send_robust(signal: Signal, sender: object, **named: Any) -> None:
    """Call `signal.send_robust()`, which raises after all if it can't log the error of a receiver."""
    try:
        signal.send_robust(sender, **named)
    except Exception:
        print_failure("the error of a signal receiver")
