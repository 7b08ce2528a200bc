"""Defines the file in which a test saves a history: an export of its runs, reduced to what a replay needs.

It has no SECRET_KEY in it, and as few ids and times as possible, so that a test always saves the same file.
"""

import json
import re
from collections import defaultdict
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

from django_durable.core import formats, headers
from django_durable.core.record_names import (
    ASYNCIO_TIMER,
    GIVEN_UP,
    RETRIES,
    SLEEP,
    TIMERS,
    build_record_name,
)
from django_durable.core.states import FINAL, Status
from django_durable.declarations.registry import workflows
from django_durable.inspection.export import run_document
from django_durable.models import Undo, WorkflowStatus
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.payloads import serializer
from django_durable.payloads.errors import unseal
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.history import FIRST_ATTEMPT, History

type SavedRun = dict[str, Any]

FORMAT_KEY = "django_durable_history"
VERSION = 1
BEGINNING = datetime(2020, 1, 1, tzinfo=UTC)  # when every saved run was created
# The headers that a replay reads
HEADERS = (
    *(headers.LANGUAGE_HEADER, headers.TIMEZONE_HEADER, headers.OCCURRENCE_HEADER, headers.TASK_HEADER),
    *(headers.RESTARTS_HEADER, headers.LOST_ROWS_HEADER, headers.TASKLESS_HEADER, headers.RETRY_HEADER),
    *(headers.FOLLOWS_HEADER, headers.HANDLER_HEADER),
)
UUID = re.compile(r"\b[\da-f]{8}(-?)(?:[\da-f]{4}\1){3}[\da-f]{12}\b")
CLOCK_TIME = re.compile(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d\.\d{6}(?:[+-]\d\d:\d\d)?")
ROW_KEY = re.compile(r'(\{"\$": "model(?:\.lazy)?", "v": \["[^"]+", )(\d+)')


def export_family(run: WorkflowStatus) -> list[SavedRun]:
    """Return a run, its descendants and their failure handlers, and any run whose handler is among them."""
    runs = WorkflowStatus.objects.using(run._state.db).exclude(name=UNDO_WORKFLOW)
    family = [run]
    for member in family:
        stored = headers.Headers(member.headers)
        related = [
            *runs.filter(parent=member.pk).order_by("parent_step", "created_at", "pk"),
            *runs.filter(pk__in=[*stored.follow_ups, stored.follows]).order_by("created_at"),
        ]
        # A child may belong to another service.
        family += [each for each in related if each not in family and workflows.knows(each.name)]
    return [*map(_reduce, family)]


def _reduce(stored: WorkflowStatus) -> SavedRun:
    document = run_document(stored)
    run = document["run"]
    ended = {row["step"] for row in document["steps"]}
    # Failed attempts matter only while their step is unfinished.
    rows = [
        row
        for row in document["steps"]
        if row["name"] != RETRIES or not (-row["step"] in ended or run["status"] in FINAL)
    ]
    steps = [*map(_reduce_step, rows)]
    _replace_instants(steps, is_concurrent=any(row["key"] for row in rows))
    saved = {name: run[name] for name in ("name", "id", "status", "rules")}
    saved |= _read_payload("input", run["input"], run["serialization"])
    saved["wait_topic"] = stored.wait_topic if stored.status == Status.WAITING else None
    saved["headers"] = run["headers"]
    saved["steps"] = steps
    saved["undos"] = [
        {"name": row["name"], **_read_payload("input", row["input"], row["serialization"])}
        for row in document["undos"]
    ]
    return saved


def _reduce_step(row: dict[str, Any]) -> dict[str, Any]:
    step = {name: row[name] for name in ("step", "name", "key", "child") if row[name] is not None}
    marks = {
        key: mark for key, mark in json.loads(row["fingerprints"] or "{}").items() if key != "undone_with"
    }
    if marks:
        step["marks"] = marks
    if row["error"] is not None:
        step["error"] = json.loads(unseal(row["error"]), object_hook=_remove_traceback)
    if row["output"] is not None:
        step |= _read_payload(
            "output", FIRST_ATTEMPT if row["name"] == RETRIES else row["output"], row["serialization"]
        )
    if row["name"] == GIVEN_UP:
        step["output"]["seconds"] = 0
    return step | {"at": datetime.fromisoformat(row["completed_at"]).timestamp()}


def _read_payload(name: str, text: str, tag: str) -> dict[str, Any]:
    """Return a payload as readable JSON, if the default serializer can store it."""
    plain = serializer.convert_to_json(text, tag)
    return {name: text, "serialization": tag} if plain is None else {name: json.loads(plain)}


def _remove_traceback(part: dict[str, Any]) -> dict[str, Any]:
    return {
        key: value for key, value in part.items() if "type" not in part or key not in ("traceback", "beside")
    }


def _replace_instants(steps: list[dict[str, Any]], *, is_concurrent: bool) -> None:
    """Replace the times at which calls and timers end by their positions. Only their order matters."""
    places = [(step, "output") for step in steps if step["name"] in (SLEEP, *TIMERS) and "output" in step]
    places += [(step["output"], "until") for step in steps if step["name"] == ASYNCIO_TIMER]
    if not is_concurrent:
        for step in steps:
            del step["at"]
        for holder, key in places:
            holder[key] = 0
        return
    for step in steps:
        if step["name"] == SLEEP and abs(step["at"] - step.get("output", 0)) < 0.001:
            step["at"] = step["output"]  # It has ended at its deadline.
    places += [(step, "at") for step in steps]
    instants = sorted({holder[key] for holder, key in places})
    positions = {instant: position for position, instant in enumerate(instants, 1)}
    for holder, key in places:
        holder[key] = positions[holder[key]]


def normalize(runs: list[SavedRun], created_at: datetime) -> list[SavedRun]:
    """Return a copy of the runs in which generated ids, readings of the clock and the like are constants.

    The workflow functions may depend on those values, so the copy has to be replayed before it is saved.
    """
    kept = [
        run | {"headers": {key: run["headers"][key] for key in HEADERS if key in run["headers"]}}
        for run in runs
    ]
    text = json.dumps(kept)
    numbers: defaultdict[str, dict[str, int]] = defaultdict(dict)

    def count(kind: str, value: str) -> int:
        return numbers[kind].setdefault(value, len(numbers[kind]) + 1)

    def replace_uuid(found: re.Match[str]) -> str:
        number = count("UUID", found[0].replace("-", ""))
        return found[1].join(["00000000", "0000", "4000", "8000", f"{number:012x}"])

    def measure(time: str) -> timedelta:
        return datetime.fromisoformat(time).astimezone(UTC) - created_at

    positions = {age: index for index, age in enumerate(sorted({*map(measure, CLOCK_TIME.findall(text))}), 1)}

    def replace_time(found: re.Match[str]) -> str:
        # Keep the distances to the nearest minute, and the order exactly.
        age = measure(found[0])
        time = BEGINNING + timedelta(minutes=round(age / timedelta(minutes=1)), milliseconds=positions[age])
        return time.replace(tzinfo=datetime.fromisoformat(found[0]).tzinfo and UTC).isoformat(found[0][10])

    text = CLOCK_TIME.sub(replace_time, UUID.sub(replace_uuid, text))
    copies: list[SavedRun] = json.loads(
        ROW_KEY.sub(lambda found: f"{found[1]}{count(*found.groups())}", text)
    )
    for step in (step for run in copies for step in run["steps"]):
        if step["name"] == build_record_name("random"):
            step["output"] = 0.5
    return copies


def dumps(runs: list[SavedRun]) -> str:
    """Return the text of a file, which has a line for each call."""

    def dump_run(run: SavedRun) -> Iterator[str]:
        for key, value in run.items():
            if value and key in ("steps", "undos"):
                yield (
                    f'    "{key}": [\n'
                    + ",\n".join(f"      {json.dumps(each)}" for each in value)
                    + "\n    ]"
                )
            elif value:
                yield f'    "{key}": {json.dumps(value)}'

    listed = "\n  }, {\n".join(",\n".join(dump_run(run)) for run in runs)
    return f'{{\n  "{FORMAT_KEY}": {VERSION},\n  "runs": [{{\n{listed}\n  }}]\n}}\n'


def loads(data: bytes) -> list[SavedRun]:
    """Return the runs of a file. Raise ValueError if it isn't a saved history."""
    document = json.loads(data)
    if not isinstance(document, dict) or document.get(FORMAT_KEY) != VERSION:
        raise ValueError(f"it lacks the key {FORMAT_KEY!r} with the value {VERSION}")
    return [{"rules": None, "headers": {}, "steps": [], "undos": [], **run} for run in document["runs"]]


def build_row(run: SavedRun) -> WorkflowStatus:
    """Return the row of a saved run that has ended."""
    text, tag = _write_payload(run, "input")
    times = dict.fromkeys(("created_at", "updated_at", "completed_at"), BEGINNING)
    return WorkflowStatus(
        id=run["id"],
        name=run["name"],
        status=Status.SUCCESS,
        input=text,
        serialization=tag,
        headers=run["headers"],
        rules=run["rules"] or formats.current(),
        **times,
    )


def build_history(run: SavedRun) -> History:
    return History(map(_build_checkpoint, run["steps"]))


def _build_checkpoint(step: dict[str, Any]) -> StoredCheckpoint:
    output, tag = _write_payload(step, "output")
    error, marks, digest = (
        json.dumps(step[key]) if key in step else None for key in ("error", "marks", "arguments")
    )
    return StoredCheckpoint(
        step["step"],
        step["name"],
        output,
        error,
        tag,
        step.get("child"),
        step.get("at", 0),
        step.get("key"),
        marks,
        digest,
    )


def build_undos(run: SavedRun) -> list[Undo]:
    payloads = ((undo["name"], *_write_payload(undo, "input")) for undo in run["undos"])
    return [Undo(name=name, input=text, serialization=tag) for name, text, tag in payloads]


def _write_payload(holder: dict[str, Any], name: str) -> tuple[Any, str]:
    if "serialization" in holder:
        return holder[name], holder["serialization"]
    return json.dumps(holder[name], separators=(",", ":")) if name in holder else None, serializer.NATIVE
