"""Turns the errors that the package logs into Sentry events, and keeps payloads and credentials out of them.

Sentry's integrations, such as that for Celery, may report the same failure first. Their event then takes the
place of the package's, because Sentry sends each exception only once.
"""

import logging
import sys
from functools import cache
from typing import Any
from weakref import WeakSet

lazy from sentry_sdk.integrations.logging import EventHandler
lazy from sentry_sdk.scope import add_global_event_processor

from django_durable.core.task_logs import TASK_LOGGERS, is_logged_by_worker
from django_durable.exceptions import StepFailed, WorkflowParked
from django_durable.payloads.classes import type_name
lazy from django_durable.payloads.credentials import Credentials
lazy from django_durable.payloads.errors import find_credentials
lazy from django_durable.payloads.redaction import redacts
lazy from django_durable.workflows.runtime.context import current_workflow, enclosing_workflow

# The keys under which an event has local variables, and the arguments of queries and log messages.
PAYLOADS = frozenset({"vars", "db.params", "params"})

_reported: WeakSet[logging.LogRecord] = WeakSet()


def watch_events(**_: object) -> None:
    """If the project uses Sentry, pass all of its events through `_process()` from now on."""
    if "sentry_sdk" in sys.modules:
        _add_processor()


@cache
def _add_processor() -> None:
    add_global_event_processor(_process)


def report_error(record: logging.LogRecord) -> None:
    """Send one of the package's log records to Sentry, unless one of the project's handlers has done so."""
    if "sentry_sdk" in sys.modules and record not in _reported:
        EventHandler().handle(record)


def _process(event: Any, hint: Any) -> Any:
    """Return the event to send, or None to drop it. Of the project's own events, only breadcrumbs change."""
    if crumbs := event.get("breadcrumbs"):
        crumbs["values"] = [each for each in crumbs["values"] if not _is_own_statement(each)]
    record, (_, error, _) = hint.get("log_record"), hint.get("exc_info", (None, None, None))
    if record is not None and record.name.partition(".")[0] == "django_durable":
        _reported.add(record)
    elif record is not None and record.name in TASK_LOGGERS and _is_quarantine(error):
        return None  # The worker logs the quarantine, without this exception.
    elif not (_is_from_integration(event) if record is None else is_logged_by_worker(record)):
        return event
    elif redacts() or _is_replay():
        return None  # The worker logs a redacted exception instead, and a replay only repeats an old one.
    return _mask(event, find_credentials(error) if error else Credentials())


def _is_own_statement(crumb: dict[str, Any]) -> bool:
    return crumb.get("category") == "query" and "durable_" in f"{crumb.get('message')}"


def _is_from_integration(event: Any) -> bool:
    """Return whether one of Sentry's integrations has caught an exception in a run, and will let it go on."""
    mechanisms = (each.get("mechanism") or {} for each in event.get("exception", {}).get("values", ()))
    return any(each.get("handled") is False for each in mechanisms) and enclosing_workflow() is not None


def _is_quarantine(error: BaseException | None) -> bool:
    if isinstance(error, StepFailed):  # Recovery stores the error in SQL, in a form that can't be rebuilt.
        return error.path == type_name(WorkflowParked)
    return isinstance(error, WorkflowParked)


def _is_replay() -> bool:
    context = current_workflow()
    return context is not None and (context.is_dry_run or context.numbering.is_behind_history)


def _mask(value: Any, credentials: Credentials) -> Any:
    match value:
        case str():
            return credentials.hide_in_line(value)
        case list():
            return [_mask(each, credentials) for each in value]
        case dict():
            return {key: _mask(each, credentials) for key, each in value.items() if key not in PAYLOADS}
    return value
