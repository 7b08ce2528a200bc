"""Formats the details of one run for the terminal."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from django_durable import control
from django_durable.core.durations import in_words
from django_durable.core.states import LABELS, Status
from django_durable.database.statements import aware
from django_durable.management.arguments import shown
from django_durable.management.output import (
    printable,
    table,
)
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.payloads.errors import restore, summary
from django_durable.payloads.redaction import redacted, redacted_failure

PAYLOAD_CHARACTERS = 300  # characters shown of the input and the output
MOST_STEPS = 50
MILLISECOND = timedelta(milliseconds=1)
MOMENTS = {"enqueued": "created_at", "started": "started_at", "ended": "completed_at"}


def facts(run: WorkflowStatus) -> dict[str, Any]:
    """Return a run's fields for the JSON output of a list."""
    moments = {name: getattr(run, column) for name, column in MOMENTS.items()}
    return {
        "id": run.pk,
        "name": run.name,
        "status": run.status,
        "queue": run.queue,
        "attributes": run.attributes,
        **{name: aware(moment).isoformat() if moment else None for name, moment in moments.items()},
    }


def describe(run: WorkflowStatus) -> Iterator[str]:
    """Yield the lines that describe a run: a summary, why it is waiting, its steps and its error.

    The error comes last, because the end of the output is what the user sees first.
    """
    yield f"{printable(run.name)}  {printable(run.pk)}"
    yield f"{LABELS[Status(run.status)]}, queue {printable(run.queue)}, " + ", ".join(
        f"{name} {shown(getattr(run, column))}" for name, column in MOMENTS.items() if getattr(run, column)
    )
    if run.schedule_name is not None and (occurrence := run.headers.get("occurrence")):
        yield printable(f"schedule {run.schedule_name}, for {_occurrence(occurrence)}")
    for reason in control.why_waiting(run.pk):
        yield printable(str(reason))
    for what in ("input", "output"):
        if getattr(run, what) is not None:
            yield f"{what}: {_payload(run, what)}"
    yield from _steps(run)
    if run.error is not None and run.status == Status.CANCELLED:
        given = getattr(restore(run.error), "reason", "") or "none was given"
        yield printable(f"reason: {given}")
    elif run.error is not None:
        yield ""
        yield from failure(run.error, run.name)


def failure(error: str, workflow: str) -> list[str]:
    """Return the redacted traceback of a recorded error as lines."""
    found = redacted_failure(summary(error), workflow)
    return [printable(line) for line in (found.traceback or found.message).rstrip().splitlines()]


def _occurrence(stored: Any) -> str | None:
    try:
        return shown(datetime.fromisoformat(stored))
    except (OverflowError, TypeError, ValueError):  # An imported run can have arbitrary headers.
        return f"{stored}"


def _steps(run: WorkflowStatus) -> Iterator[str]:
    steps = list(StepOutput.objects.using(run._state.db).filter(workflow=run, step__gt=0).order_by("step"))
    if steps:
        yield ""
        yield from table(("step", "name", "took", "came to"), map(_step, steps[-MOST_STEPS:]))
    if len(steps) > MOST_STEPS:
        yield f"({len(steps) - MOST_STEPS} steps before these)"


def _step(step: StepOutput) -> tuple[object, ...]:
    took = in_words(timedelta(milliseconds=round((step.completed_at - step.started_at) / MILLISECOND)))
    ended = "done" if step.error is None else summary(step.error).type.rpartition(".")[2]
    again = f", attempt {step.attempts}" if step.attempts > 1 else ""
    return step.step, step.name, took, f"{ended}{again}" if step.child is None else f"run {step.child}"


def _payload(run: WorkflowStatus, what: str) -> str:
    text = getattr(run, what)
    try:
        text = json.dumps(redacted(json.loads(text), run.name, what), ensure_ascii=False)
    except (ValueError, RecursionError):
        text = f"{redacted(text, run.name, what)}"
    return printable(
        text
        if len(text) <= PAYLOAD_CHARACTERS
        else f"{text[:PAYLOAD_CHARACTERS]}… {len(text) - PAYLOAD_CHARACTERS} more characters"
    )
