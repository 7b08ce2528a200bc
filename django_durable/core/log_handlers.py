"""Copes with the project's log handlers, which may fail or block on any of a worker's threads."""

from __future__ import annotations

import logging
import sys
import traceback
from contextlib import suppress
from typing import Any

from django.conf import settings
from django.dispatch import Signal
from django.utils.log import AdminEmailHandler, RequireDebugFalse, RequireDebugTrue

from django_durable import compat

LONGEST_WRITE = 0.2  # seconds


def enable_loggers() -> None:
    """Reverse what `disable_existing_loggers` has done, if the package was imported before it applied."""
    for logger in compat.get_loggers():
        if logger.name.partition(".")[0] == "django_durable":
            logger.disabled = False


def list_handlers(logger: logging.Logger) -> list[logging.Handler]:
    """Return the handlers that a logger's records reach, except for those that DEBUG has switched off."""
    inherited = list_handlers(logger.parent) if logger.propagate and logger.parent else []
    return [each for each in logger.handlers if not _is_switched_off(each)] + inherited


def _is_switched_off(handler: logging.Handler) -> bool:
    needs_debug = any(isinstance(each, RequireDebugTrue) for each in handler.filters)
    return needs_debug and not settings.DEBUG


def waits_for_mail(logger: logging.Logger) -> bool:
    """Return whether logging an error waits until Django has emailed it to the ADMINS."""
    for handler in list_handlers(logger):
        is_mailer = getattr(type(handler), "send_mail", None) is AdminEmailHandler.send_mail
        is_muted = settings.DEBUG and any(isinstance(each, RequireDebugFalse) for each in handler.filters)
        if is_mailer and not is_muted:
            return bool(settings.ADMINS)
    return False


def is_blocked(logger: logging.Logger) -> bool:
    """Return whether a write to one of the logger's streams doesn't end, as when nothing reads a pipe."""
    for handler in list_handlers(logger):
        if isinstance(handler, logging.StreamHandler) and handler.lock is not None:
            if not handler.lock.acquire(timeout=LONGEST_WRITE):
                return True
            handler.lock.release()
    return False


def print_failure(message: str) -> None:
    """Print the exception that a handler has raised for this message. Logging it would raise again.

    For example, Django 6.1's mail handler raises if the mail server is down.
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
