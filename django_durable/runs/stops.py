"""Marks the runs that are delayed because they broke a rule, or made a recorded call with other arguments.

The mark is stored beside the run's error, where SQL can read it even if the error is encrypted.
"""

from datetime import timedelta
from typing import Any

from django_durable.exceptions import ArgumentsChanged, RuleViolation
lazy from django_durable.payloads.errors import is_recorded, read_metadata
lazy from django_durable.payloads.values import ENCODER

MARK = '"beside":{"stopped":'  # The fragment stop_mark has a copy.
# A refused task or step is delayed for twice as long, which means until someone starts it.
HELD = timedelta(days=18_250)


def build_stop(error: BaseException) -> dict[str, Any] | None:
    """Return the mark for this error, or None. SQL relies on the order of its keys."""
    if is_recorded(error):  # It is the error of an awaited run.
        return None
    if isinstance(error, ArgumentsChanged):
        return {"stopped": error.called, "record": [error.recorded, error.number]}
    return {"stopped": type(error).__name__, "record": None} if isinstance(error, RuleViolation) else None


def read_stop(error: str | None) -> tuple[str, list[Any] | None] | None:
    """Return the changed call with the name and number of its record, or a broken rule's error and None."""
    mark = read_metadata(error or "")
    return (mark["stopped"], mark["record"]) if "stopped" in mark else None


def format_mark(stopped: str) -> str:
    """Return the text that the errors of the runs contain which have stopped at this call or error class."""
    return MARK + ENCODER.encode(stopped) if stopped else MARK
