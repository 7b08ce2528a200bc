"""Formats runs and queues for the terminal."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any

from django_durable import control
from django_durable.core.durations import in_words
from django_durable.core.states import LABELS, Status
from django_durable.database.statements import aware
from django_durable.diagnostics.reasons import (
    AbleWorkers,
    Cause,
    Reason,
    describe_cancellation,
    has_timed_out,
)
from django_durable.diagnostics.stats import QueueAtWork
from django_durable.management.arguments import format_age, format_instant
from django_durable.management.output import (
    printable,
    table,
)
from django_durable.models import Executor, StepOutput, WorkflowStatus
from django_durable.payloads.errors import restore, root_cause, summary
from django_durable.payloads.redaction import redacted, redacted_failure

PAYLOAD_CHARACTERS = 300  # characters shown of the input and the output
MOST_STEPS = 50
MILLISECOND = timedelta(milliseconds=1)
QUEUE_COLUMNS = ("queue", "queued", "oldest", "running", "limit", "workers", "why the first run is waiting")
MOMENTS = {"enqueued": "created_at", "started": "started_at", "ended": "completed_at"}


def summarize_run(run: WorkflowStatus) -> dict[str, Any]:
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


def describe_run(run: WorkflowStatus) -> Iterator[str]:
    """Yield the lines that describe a run: a summary, why it is waiting, its steps and its error.

    The error comes last, because the end of the output is what the user sees first.
    """
    yield f"{printable(run.name)}  {printable(run.pk)}"
    reasons = control.why_waiting(run.pk)
    yield f"{format_status(run, reasons)}, queue {printable(run.queue)}, " + ", ".join(
        f"{name} {format_instant(getattr(run, column))}"
        for name, column in MOMENTS.items()
        if getattr(run, column)
    )
    if run.schedule_name is not None and (occurrence := run.headers.get("occurrence")):
        yield printable(f"schedule {run.schedule_name}, for {_format_occurrence(occurrence)}")
    if worker_id := run.executor_id or run.last_executor:
        worker = Executor.objects.using(run._state.db).filter(pk=worker_id).first()
        label = "worker" if run.executor_id else "last worker"
        yield printable(f"{label}: {worker or f'{worker_id} (no longer running)'}")
    yield from _format_reasons(reasons)
    for what in ("input", "output"):
        if getattr(run, what) is not None:
            yield f"{what}: {_format_payload(run, what)}"
    yield from _format_steps(run)
    if has_timed_out(run):
        yield describe_cancellation(run, None)
    elif run.error is not None and run.status == Status.CANCELLED:
        given = getattr(restore(run.error), "reason", "") or "none given"
        yield printable(f"reason: {given}")
    elif run.error is not None:
        yield ""
        yield from format_failure(run.error, run.name)


def format_status(run: WorkflowStatus, reasons: Sequence[Reason]) -> str:
    """Return the run's status, or the label that says more."""
    if any(reason.cause == Cause.RETRY for reason in reasons):
        return "Retrying"
    return "Timed out" if has_timed_out(run) else LABELS[Status(run.status)]


def _format_reasons(reasons: Sequence[Reason], indent: str = "") -> Iterator[str]:
    """Yield the reasons, each followed by those of the run that it waits for."""
    for reason in reasons:
        yield printable(f"{indent}{reason}")
        if reason.because:
            yield printable(f"{indent}  {reason.runs[0]}:")
            yield from _format_reasons(reason.because, f"{indent}    ")


def format_failure(error: str, workflow: str) -> list[str]:
    """Return the redacted traceback of a recorded error as lines."""
    found = redacted_failure(summary(error), workflow)
    lines = (found.traceback or found.message).rstrip().splitlines()
    cause = redacted_failure(root_cause(error), workflow)
    last = f"{cause.type}: {cause.message}".partition("\n")[0]
    if found.traceback and cause.type != found.type:  # The traceback ends in StepRetriesExhausted.
        lines += ["", f"cause: {last}"]
    return [printable(line) for line in lines]


def _format_occurrence(stored: Any) -> str | None:
    try:
        return format_instant(datetime.fromisoformat(stored))
    except (OverflowError, TypeError, ValueError):  # An imported run can have arbitrary headers.
        return f"{stored}"


def _format_steps(run: WorkflowStatus) -> Iterator[str]:
    steps = list(StepOutput.objects.using(run._state.db).filter(workflow=run, step__gt=0).order_by("step"))
    if steps:
        yield ""
        yield from table(("step", "name", "duration", "result"), map(_format_step, steps[-MOST_STEPS:]))
    if len(steps) > MOST_STEPS:
        yield f"({len(steps) - MOST_STEPS} earlier steps are not shown)"


def _format_step(step: StepOutput) -> tuple[object, ...]:
    took = in_words(timedelta(milliseconds=round((step.completed_at - step.started_at) / MILLISECOND)))
    ended = "done" if step.error is None else root_cause(step.error).type.rpartition(".")[2]
    again = f", attempt {step.attempts}" if step.attempts > 1 else ""
    return step.step, step.name, took, f"{ended}{again}" if step.child is None else f"run {step.child}"


def _format_payload(run: WorkflowStatus, what: str) -> str:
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


def summarize_queues(
    queues: Sequence[QueueAtWork], reasons: dict[str, tuple[Reason, ...]], workers: AbleWorkers
) -> list[dict[str, Any]]:
    """Return the load of each queue as JSON values."""
    return [
        {
            "queue": queue.name,
            "paused": queue.is_paused,
            "in_line": queue.waiting,
            "oldest": queue.waited.total_seconds() if queue.waited else None,
            "running": queue.running,
            "limit": queue.concurrency,
            "workers": len(workers.serving(queue.name)),
            "reasons": [reason.text for reason in reasons.get(queue.name, ())],
        }
        for queue in queues
    ]


def format_queues(queues: Sequence[dict[str, Any]]) -> list[str]:
    """Return the lines of a table of the queues that `summarize_queues()` returned."""
    rows = [
        (
            f"{queue['queue']} (paused)" if queue["paused"] else queue["queue"],
            queue["in_line"],
            None if queue["oldest"] is None else format_age(timedelta(seconds=queue["oldest"])),
            *(queue["running"], queue["limit"], queue["workers"]),
            next(iter(queue["reasons"]), "Waiting for a free worker slot." if queue["in_line"] else ""),
        )
        for queue in queues
    ]
    return table(QUEUE_COLUMNS, rows)
