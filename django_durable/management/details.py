"""Formats runs and queues for the terminal."""

import re
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any

from django_durable import control
from django_durable.core.durations import in_words
from django_durable.core.headers import OCCURRENCE_HEADER, PARAMETERS_HEADER, Headers
from django_durable.core.instants import format_instant
from django_durable.core.record_names import BATCH_POSITION, GIVEN_UP, WAITS
from django_durable.core.run import FOR_SEVERAL
from django_durable.core.states import LABELS, PARKED, RETRYING, TIMED_OUT, Status
from django_durable.database import routing
from django_durable.database.statements import aware
from django_durable.health.survey import Survey
from django_durable.inspection.history import (
    LAST_STEP,
    RunCall,
    Timeline,
    describe_call,
    describe_event,
    parse_batch_position,
    read_percent,
    round_wait,
    to_utc,
)
from django_durable.inspection.log_lines import RunLog, read_log
from django_durable.inspection.payloads import Payload, Retries, parse_retries
from django_durable.management.arguments import format_age
from django_durable.management.output import pluralize, printable, table
from django_durable.models import Executor, StepOutput, WorkflowStatus
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.payloads.errors import Failure, restore, root_cause, summary
from django_durable.payloads.redaction import redacted_failure
from django_durable.runs.cleanups import explain_cleanups
from django_durable.runs.commands import list_follow_ups
from django_durable.runs.headers import read_keep, read_row_keys
from django_durable.runs.reasons.causes import (
    Reason,
    describe_cancellation,
    describe_crashes,
    describe_reason,
    format_error_type,
    get_label,
    has_timed_out,
)
from django_durable.runs.reasons.suspects import count_suspected_crashes
from django_durable.runs.stats import MAX_COUNTED, Tally, queues_at_work

PAYLOAD_CHARACTERS = 300  # characters shown of the input and the output
MAX_STEPS = 50
MILLISECOND = timedelta(milliseconds=1)
QUEUE_COLUMNS = ("queue", "backlog", "oldest", "running", "limit", "workers", "why the first run is waiting")
STATUS_NAMES: dict[Any, str] = {**LABELS, RETRYING: "Retrying", TIMED_OUT: "Timed out"}
WARNINGS = ("other_arguments", "ended_early", "interrupt")  # the events in a run's activity that are shown


def summarize_run(run: WorkflowStatus) -> dict[str, Any]:
    """Return a run's main fields as a dict, for a command's JSON output."""
    moments = {"enqueued": run.created_at, "started": run.started_at, "ended": run.completed_at}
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

    `run` needs the annotations `clock` (the database's time) and `progress` (REPORTED_PROGRESS).
    """
    yield f"{printable(run.name)}  {printable(run.pk)}"
    reasons = control.why_waiting(run.pk)
    timeline = Timeline(run, run._state.db or routing.current(), around=LAST_STEP)
    first_start = timeline.whole.first_start
    moments = {
        "enqueued": run.created_at,
        "started" if first_start else "last started": first_start or run.started_at,
        "ended": run.completed_at,
    }
    yield f"{format_status(run, reasons)}, queue {printable(run.queue)}, " + ", ".join(
        f"{name} {format_instant(moment)}" for name, moment in moments.items() if moment
    )
    if run.schedule_name is not None and (occurrence := run.headers.get(OCCURRENCE_HEADER)):
        yield printable(f"schedule {run.schedule_name}, for {_format_occurrence(occurrence)}")
    if keys := read_row_keys(run.headers):
        yield printable(f"about: {', '.join(keys)}")
    if keep := read_keep(run.headers):
        yield f"kept after success: {in_words(keep)}"
    if worker_id := run.executor_id or run.last_executor:
        worker = Executor.objects.using(run._state.db).filter(pk=worker_id).first()
        label = "worker" if run.executor_id else "last worker"
        yield printable(f"{label}: {worker or f'{worker_id} (no longer running)'}")
    yield from _format_crashes(timeline)
    for entry in timeline.activity:
        if entry.get("event") in WARNINGS:
            yield printable(f"{describe_event(entry)}.")
    yield from _format_reasons(reasons)
    if text := explain_cleanups(run, timeline.using):
        yield printable(text)
    if (percent := read_percent(run)) is not None:
        yield f"progress: {percent} %"
    if follows := Headers(run.headers).follows:
        yield printable(f"{'undo' if run.name == UNDO_WORKFLOW else 'failure handler'} of run {follows}")
    for follow_up in list_follow_ups(run):
        kind = "undo" if follow_up.name == UNDO_WORKFLOW else f"failure handler {follow_up.name}"
        yield printable(f"{kind}: {follow_up.pk}, {LABELS[Status(follow_up.status)].lower()}")
    yield from _format_payloads(run)
    retrying = _read_retries(timeline)
    yield from _format_steps(timeline, retrying)
    yield from _format_log(read_log(run, timeline.using))
    for number, retries in retrying.items() if run.completed_at is None else ():
        for attempt, failure in retries.errors[:1]:
            yield ""
            yield printable(f"attempt {attempt} of step {retries.step or number} failed:")
            text = failure.traceback or f"{failure.type}: {failure.message}"
            yield from map(printable, text.rstrip().splitlines())
    if run.status == Status.CANCELLED and timeline.wait_topic:
        awaited = "several things" if timeline.wait_topic == FOR_SEVERAL else timeline.wait_topic
        yield printable(f"it was waiting for: {awaited}")
    # The error comes last, because the end of the output is what the user sees first.
    if has_timed_out(run):
        yield describe_cancellation(run, None)
    elif run.error is not None and run.status == Status.CANCELLED:
        yield printable(f"reason: {format_cancel_reason(run)}")
    elif run.error is not None:
        yield ""
        yield from format_failure(run.error, run.name)


def format_cancel_reason(run: WorkflowStatus) -> str:
    given = getattr(restore(str(run.error)), "reason", "")
    return redacted_failure(Failure("", given, ""), run.name).message if given else "none given"


def format_status(run: WorkflowStatus, reasons: Sequence[Reason]) -> str:
    return STATUS_NAMES[get_label(run, reasons)]


def _format_crashes(timeline: Timeline) -> Iterator[str]:
    run = timeline.run
    events = [entry.get("event") for entry in timeline.activity]
    if run.status == PARKED:
        yield f"{describe_crashes(run.claims, events[-1] if events else None)}."
    elif crashes := count_suspected_crashes(run, timeline.using):
        yield f"Lost its worker {crashes} times, and is suspected of causing these crashes."
    elif crashes := events.count("recover") + events.count("park"):
        yield f"Lost its worker {pluralize(crashes, 'time')}."


def _format_log(log: RunLog) -> Iterator[str]:
    if log.lines:
        yield ""
        yield "log (earlier lines were dropped):" if log.is_truncated else "log:"
    for line in log.lines:
        first, *rest = line.text.rstrip("\n").split("\n")
        yield printable(f"  {format_instant(line.at)}  {line.level:<8}  {first}")
        yield from (printable(f"    | {text}") for text in rest)


def _format_reasons(reasons: Sequence[Reason], indent: str = "") -> Iterator[str]:
    """Yield a line for each reason why a run is waiting. An awaited run's own reasons follow, indented."""
    for reason in reasons:
        yield printable(f"{indent}{describe_reason(reason, reasons)}")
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
    except OverflowError, TypeError, ValueError:  # An imported run can have arbitrary headers.
        return f"{stored}"


def _read_retries(timeline: Timeline) -> dict[int, Retries]:
    """Return {step number: its failed attempts} for the steps that are still being retried."""
    steps = [call.retries.step for call in timeline.calls[-MAX_STEPS:] if call.retries and not call.record]
    rows = timeline.stored_steps.filter(step__in=steps).with_numbers()
    return {
        number: parse_retries(Payload.from_text(text or ""), failures, timeline.run.name)
        for number, failures, text in rows.order_by("number").values_list("number", "attempts", "output")
    }


def _format_steps(timeline: Timeline, retrying: dict[int, Retries]) -> Iterator[str]:
    calls = timeline.calls[-MAX_STEPS:]
    records = [call.record for call in calls if call.record]
    # Only errors and the progress of batches are shown. Other results may be large.
    wanted = [record.step for record in records if record.failed or record.name.startswith(BATCH_POSITION)]
    stored = {row.step: row for row in timeline.stored_steps.filter(step__in=wanted)}
    runs = WorkflowStatus.objects.using(timeline.using).only("name", "status", "completed_at")
    children = runs.in_bulk([call.child for call in calls if call.child])
    rows = []
    for call in calls:
        if call.child in children:
            rows.append(_format_child(call, children[call.child], timeline))
        else:
            row = stored.get(call.record.step) if call.record else None
            rows.append(_format_call(call, row, retrying, timeline))
    if rows:
        yield ""
        yield from table(("step", "name", "duration", "result"), rows)
    if len(timeline.calls) > MAX_STEPS or not timeline.has_start:
        yield "(earlier steps are not shown)"


def _format_call(
    call: RunCall, stored: StepOutput | None, retrying: dict[int, Retries], timeline: Timeline
) -> tuple[object, ...]:
    position = parse_batch_position(Payload.from_text(stored.output or "")) if stored else None
    name = " ".join(filter(None, [*describe_call(call.name), call.topic]))
    took = (call.end or timeline.end) - call.begin
    if call.end is None or (position and not position.is_done):
        result = "interrupted" if timeline.run.completed_at else "in progress"
    elif call.failed and stored and stored.error is not None:
        result = format_error_type(root_cause(stored.error).type)
    elif call.record and call.retries and call.retries.attempts >= call.record.attempts:
        result = "failed, retried"  # Each attempt of a Celery task is a step of its own.
    else:
        result = "cancelled" if call.name == GIVEN_UP else "done"
    if retries := retrying.get(call.number):
        name = " ".join(filter(None, describe_call(retries.step or "(retried step)")))
        result += f", {pluralize(retries.failures, 'failed attempt')}" if retries.failures else ", snoozed"
    elif position:
        total = position.rows if position.is_done else max(position.total, position.rows)
        result += f", {position.rows:,} of {total:,} rows"
    elif call.record and call.record.attempts > 1:
        result += f", attempt {call.record.attempts}"
    return call.number, name, _format_duration(took), f"run {call.child}" if call.child else result


def _format_child(call: RunCall, child: WorkflowStatus, timeline: Timeline) -> tuple[object, ...]:
    end = to_utc(child.completed_at or timeline.now)
    if call.record and call.record.name in WAITS:  # A later retry of the child is not part of this call.
        end = min(end, call.record.completed_at)
    status = LABELS[Status(child.status)].lower()
    return call.number, child.name, _format_duration(end - call.begin), f"run {child.pk}, {status}"


def _format_duration(span: timedelta) -> str:
    return in_words(max(round(round_wait(span) / MILLISECOND), 0) * MILLISECOND)


def _format_payloads(run: WorkflowStatus) -> Iterator[str]:
    names = run.headers.get(PARAMETERS_HEADER)
    given = Payload.from_text(run.input, run.serialization).format_arguments(run.name, names)
    yield f"input: {_shorten(given or 'no arguments')}"
    if run.output is not None:
        output = Payload.from_text(run.output, run.serialization)
        yield f"output: {_shorten(output.format_output(run.name))}"


def _shorten(text: str) -> str:
    line = re.sub(r"\n *", " ", text)
    return printable(line if len(line) <= PAYLOAD_CHARACTERS else f"{line[:PAYLOAD_CHARACTERS]}…")


def summarize_queues(survey: Survey) -> list[dict[str, Any]]:
    """Return each queue's current state as a dict, for a command's JSON output."""
    return [
        {
            "queue": queue.name,
            "paused": queue.is_paused,
            "in_line": queue.waiting,
            "oldest": queue.waited.total_seconds() if queue.waited else None,
            "running": queue.running,
            "limit": queue.concurrency,
            "workers": len(survey.workers.serving(queue.name)),
            "reasons": [reason.text for reason in survey.reasons.get(queue.name, ())],
        }
        for queue in queues_at_work(survey.using)
    ]


def format_queues(queues: Sequence[dict[str, Any]]) -> list[str]:
    """Return the lines of a table of the queues that `summarize_queues()` returned."""
    rows = [
        (
            f"{queue['queue']} (paused)" if queue["paused"] else queue["queue"],
            Tally(queue["in_line"], queue["in_line"] >= MAX_COUNTED),
            None if queue["oldest"] is None else format_age(timedelta(seconds=queue["oldest"])),
            *(queue["running"], queue["limit"], queue["workers"]),
            next(iter(queue["reasons"]), "Waiting for a free worker slot." if queue["in_line"] else ""),
        )
        for queue in queues
    ]
    return table(QUEUE_COLUMNS, rows)
