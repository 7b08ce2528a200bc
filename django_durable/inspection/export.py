"""Exports a run with all its records as one JSON document."""

import json
from collections import defaultdict
from datetime import UTC, datetime, timedelta
from typing import Any

from django.db import models
from django.utils.duration import duration_string

from django_durable.core.record_names import LOG_STREAM, SALT_STREAM
from django_durable.database import statements
from django_durable.exceptions import WorkflowNotFound
from django_durable.models import Event, EventHistory, Message, StepOutput, StreamEntry, Undo, WorkflowStatus

VERSION = 1
PARTS: dict[str, type[models.Model]] = {
    "steps": StepOutput,
    "events": Event,
    "event_history": EventHistory,
    "messages": Message,
    "streams": StreamEntry,
    "undos": Undo,
}
# A digest can be compared only under the same SECRET_KEY and run id.
LOCAL_PART_COLUMNS = {"id", "workflow_id", "digest"}
# These columns tie a run to its queue position, its worker and its wait. They would be meaningless where the
# run is imported.
LOCAL_COLUMNS = {
    *("seq", "line", "group_line", "enqueued_xid"),
    *("executor_id", "claim_token", "cancelled_claim", "claim_seq"),
    *("deadline_before_claim", "version_before_claim"),
    *("wake_at", "wait_topic", "wait_topics", "awaited"),
}


def run_document(run: WorkflowStatus) -> dict[str, Any]:
    """Return the present state of a run and its records, all as of one moment."""
    params = {"id": run.pk, "local_streams": statements.text_array([LOG_STREAM, SALT_STREAM])}
    rows = defaultdict(list)
    for name, text in statements.fetch("select_export", params, str(run._state.db)):
        rows[name].append(json.loads(text))
    if not rows["run"]:
        raise WorkflowNotFound(run.pk, "it has been deleted")
    recorded = {
        name: [_columns(model, row, LOCAL_PART_COLUMNS) for row in rows[name]]
        for name, model in PARTS.items()
    }
    columns = _columns(WorkflowStatus, rows["run"][0], LOCAL_COLUMNS)
    return {"django_durable_run": VERSION, "run": columns, **recorded}


def _columns(model: type[models.Model], row: dict[str, Any], without: set[str]) -> dict[str, Any]:
    fields = [field for field in model._meta.concrete_fields if not field.generated]
    return {field.attname: _plain(row, field) for field in fields if field.attname not in without}


def _plain(row: dict[str, Any], field: Any) -> Any:
    """Convert a column from PostgreSQL's JSON to the form in which Django writes it."""
    value = row[field.column]
    if value is not None and isinstance(field, models.DateTimeField):
        return datetime.fromisoformat(value).astimezone(UTC).isoformat()
    if value is not None and isinstance(field, models.DurationField):
        return duration_string(timedelta(seconds=row[f"{field.column}_seconds"]))
    return value
