"""Reads the lines that `RunLogHandler` has stored."""

from datetime import datetime
from typing import NamedTuple

from django_durable.core.record_names import LOG_STREAM
from django_durable.exceptions.messages import escape_controls
from django_durable.inspection.payloads import Payload, redact_failure
from django_durable.models import StreamEntry, WorkflowStatus
from django_durable.payloads.errors import Failure
from django_durable.run_logs import KEPT_LINES, SHOWN_LINES


class ShownLine(NamedTuple):
    at: datetime
    level: str
    text: str


class RunLog(NamedTuple):
    lines: list[ShownLine]  # oldest first
    is_truncated: bool


def read_log(run: WorkflowStatus, using: str) -> RunLog:
    """Return a run's latest log lines. Each is redacted like the message of an error."""
    entries = StreamEntry.objects.using(using).filter(workflow_id=run.pk, key=LOG_STREAM)
    latest = list(entries.order_by("-written_at")[:KEPT_LINES])
    lines = [_read_line(entry, run.name) for entry in reversed(latest[:SHOWN_LINES])]
    return RunLog(lines, is_truncated=len(latest) > SHOWN_LINES)


def _read_line(entry: StreamEntry, workflow: str) -> ShownLine:
    payload = Payload.from_text(entry.value or "", entry.serialization).decode()
    match payload.parse():
        case [str(level), str() | None as step, str(text)]:
            shown = redact_failure(Failure(level, text, ""), workflow, step)
        case _:  # The payload says why it can't be decoded.
            shown = redact_failure(Failure("", payload.beginning, ""), workflow)
    return ShownLine(
        entry.written_at, escape_controls(shown.type), escape_controls(shown.message, newline="\n")
    )
