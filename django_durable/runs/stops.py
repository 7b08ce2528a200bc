"""Marks the runs that wait for other code, because the deployed code doesn't fit them or breaks a rule.

The mark is stored beside the run's error, where SQL can read it even if the error is encrypted. It stays
while the run is queued for another try, until an execution has got further.
"""

from collections.abc import Iterable, Sequence
from datetime import timedelta
from typing import Any, NamedTuple

from django_durable.exceptions import ArgumentsChanged
from django_durable.models.workflow import STOP_MARK
lazy from django_durable.payloads.errors import is_recorded, read_metadata
lazy from django_durable.payloads.values import ENCODER

# A refused task or step is delayed for twice as long, which means until someone starts it.
HELD = timedelta(days=18_250)
AWAITED = "durable_awaited"  # in an error and its mark: the id of the awaited run that has failed with it


class ChangedCall(NamedTuple):
    """A recorded call that a replay has made with other arguments."""

    called: str  # the name by which the project knows it
    recorded: str  # the name of its record
    number: int
    parameters: Sequence[str] = ()  # empty if the record can't tell

    @classmethod
    def of(cls, error: ArgumentsChanged) -> ChangedCall:
        return cls(error.called, error.recorded, error.number, error.parameters)


def merge_changes(calls: Iterable[ChangedCall]) -> list[ChangedCall]:
    """Return one call for each step or function, with all of its changed parameters."""
    merged: dict[tuple[str, str], ChangedCall] = {}
    for call in calls:
        first = merged.get(key := (call.called, call.recorded), call)
        names = sorted({*first.parameters, *call.parameters}) if first.parameters and call.parameters else []
        merged[key] = first._replace(parameters=names)
    return list(merged.values())


def build_stop(error: BaseException) -> dict[str, Any]:
    """Return the mark for this error. SQL relies on the order of its keys."""
    if is_recorded(error):  # It is the error of an awaited run.
        return {AWAITED: vars(error).get(AWAITED)}
    if isinstance(error, ArgumentsChanged):
        called, *record, parameters = ChangedCall.of(error)
        return {"stopped": called, "record": record, "parameters": parameters}
    return {"stopped": type(error).__name__, "record": None}


def read_stop(error: str | None) -> ChangedCall | str | None:
    """Return the call at which a run has stopped, or else the class name of the error that has stopped it."""
    mark = read_metadata(error or "")
    if not mark.get("record"):
        return mark.get("stopped")
    recorded, number = mark["record"]
    return ChangedCall(mark["stopped"], recorded, number, mark.get("parameters", ()))


def format_mark(stopped: str) -> str:
    """Return the text that the errors of the runs contain which have stopped at this call or error class."""
    return STOP_MARK + ENCODER.encode(stopped) if stopped else STOP_MARK
