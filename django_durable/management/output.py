"""Formats tables, progress bars and runs for the terminal."""

from __future__ import annotations

import json
import time
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any

from django_durable import control
from django_durable.core.durations import in_words
from django_durable.core.states import LABELS, Status
from django_durable.database.clock import aware
from django_durable.management.arguments import shown
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.payloads.errors import restore, summary
from django_durable.payloads.redaction import redacted, redacted_failure

GAP = "  "

WIDTH = 30
SHOWN_AFTER = 1.0  # seconds

PAYLOAD_CHARACTERS = 300  # characters shown of the input and the output
MOST_STEPS = 50
MILLISECOND = timedelta(milliseconds=1)
MOMENTS = {"enqueued": "created_at", "started": "started_at", "ended": "completed_at"}


def table(heads: Sequence[str], rows: Iterable[Sequence[object]]) -> list[str]:
    """Return the lines of a table, header first. Numbers are right-aligned, and None is a dash."""
    given = [list(row) for row in rows]
    cells = [[printable(head) for head in heads], *[[_text(value) for value in row] for row in given]]
    widths = [max(map(_width, column)) for column in zip(*cells, strict=True)]
    numeric = [
        all(value is None or type(value) in (int, float) for value in column)
        for column in zip(*given, strict=True)
    ] or [False] * len(heads)
    return [_line(line, widths, numeric) for line in cells]


def printable(text: str) -> str:
    """Escape characters that are invisible or could move the terminal's cursor."""
    return "".join(char if char.isprintable() else char.encode("unicode_escape").decode() for char in text)


def _text(value: object) -> str:
    return "-" if value is None else printable(str(value))


def _line(cells: Sequence[str], widths: Sequence[int], numeric: Sequence[bool]) -> str:
    padded = []
    for cell, width, is_number in zip(cells, widths, numeric, strict=True):
        space = " " * (width - _width(cell))
        padded.append(space + cell if is_number else cell + space)
    return GAP.join(padded).rstrip()


def _width(text: str) -> int:
    """Return the text's width in a terminal, where a character takes zero, one or two columns."""
    return sum(_columns(char) for char in text)


def _columns(char: str) -> int:
    if unicodedata.combining(char):
        return 0
    return 2 if unicodedata.east_asian_width(char) in "WF" else 1


class ProgressBar:
    """A progress bar that redraws one line of the terminal, and clears the line at the end."""

    def __init__(self, total: int, out: Any, *, shown_after: float = SHOWN_AFTER) -> None:
        self.total = total
        self.done = 0
        self._out = out
        self._starts_at = time.monotonic() + shown_after
        self._is_shown = False

    def __enter__(self) -> ProgressBar:
        return self

    def __exit__(self, *_: object) -> None:
        if self._is_shown:
            self._write("\r\x1b[K")

    def advance(self, count: int) -> None:
        self.done += count
        if self._out.isatty() and time.monotonic() >= self._starts_at:
            self._is_shown = True
            self._write(f"\r{self}")

    def __str__(self) -> str:
        part = min(self.done / max(self.total, 1), 1.0)
        filled = int(part * WIDTH)
        return f"[{'#' * filled}{'.' * (WIDTH - filled)}] {part:4.0%}  {self.done:,} of {self.total:,}"

    def _write(self, text: str) -> None:
        # Pass the text as `ending` so that it is not escaped, and `str` as the style function so that it does
        # not get stderr's error colour.
        self._out.write("", str, ending=text)
        self._out.flush()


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
