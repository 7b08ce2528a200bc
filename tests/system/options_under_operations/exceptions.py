"""The cells of the table that don't hold. Those that drop an option make up a table in the manual."""

import re
from pathlib import Path
from typing import NamedTuple

HOLDS = "holds"
REPLACED = "replaced"  # Changing the option is the purpose of the operation.
REFUSED = "refused"  # The operation raises an error that says why.
DROPPED = "dropped"

MANUAL = Path(__file__).parents[3] / "docs/reference/api/options.md"
HEADER = "| Operation | Options that it drops | What to do |\n|---|---|---|\n"
# How the manual names the rows whose names aren't those of an option.
LABELS = {
    "unique_template": "`unique`",
    "follow": "`on_duplicate`",
    "replace": "`on_duplicate`",
    "run_at": "`run_at`, `run_after`",
    "language": "language",
    "zone": "time zone",
    "tenant": "tenant and other context",
}


class Cells(NamedTuple):
    """Each of these rows under each of these operations. The names are separated by spaces."""

    verdict: str
    operations: str
    rows: str
    title: str = ""
    advice: str = ""
    kinds: str = "task workflow celery"
    task_rows: str = ""  # further rows, which only a task has in its decorator
    label: str = ""  # what the manual shows in place of the rows

    def covers(self, kind, row, operation):
        rows = f"{self.rows} {self.task_rows}" if kind.name == "task" else self.rows
        names = ((kind.name, self.kinds), (row.name, rows), (operation.name, self.operations))
        return all(name in listed.split() for name, listed in names)


UNIQUE = "unique unique_template deduplication_id"
START_TIME = "delay run_at"
CONTEXT = "language zone tenant"
DECORATOR = "queue priority timeout max_attempts limit_key partition_key ordered unique unique_template"
SCHEDULES = (
    "declared_schedule stored_schedule schedule_with_new_arguments schedule_with_new_decorator "
    "run_now backfill"
)

EXCEPTIONS = [
    Cells(
        REFUSED,
        SCHEDULES,
        f"id on_conflict {START_TIME} expires_at deadline app_version about_in_using max_memory_in_using",
    ),
    Cells(REFUSED, SCHEDULES, "follow replace", kinds="workflow"),
    Cells(REFUSED, "enqueue_many enqueue_many_from_workflow", "id on_conflict"),
    Cells(
        REFUSED,
        "enqueue_many enqueue_many_from_workflow",
        "deduplication_id follow replace",
        kinds="workflow",
    ),
    Cells(REFUSED, "start", f"{START_TIME} ordered follow replace"),
    Cells(REFUSED, "debounce", f"{START_TIME} ordered follow replace deduplication_id"),
    Cells(REFUSED, "follow", "ordered on_conflict"),
    Cells(REFUSED, "failure_handler", "limit_key partition_key ordered about"),
    Cells(REFUSED, "retry", "undo"),
    Cells(REFUSED, "move move_between_attempts", UNIQUE),
    Cells(
        DROPPED,
        "retry rewind fork run_again",
        "expires_in expires_at",
        "Restarting or copying a run that has started",
        "It has met its expiry. To limit every start, give a workflow a `deadline`.",
    ),
    Cells(
        DROPPED,
        "new_decorator",
        f"{DECORATOR} keep about",
        "Changing the decorator",
        "Existing runs keep the earlier values. If that matters, cancel them and enqueue new ones.",
        task_rows="expires_in",
    ),
    Cells(
        DROPPED,
        "sql",
        f"{DECORATOR} follow replace expires_in keep about {CONTEXT}",
        "The SQL function `durable_enqueue`",
        "It can't see the decorator. Pass what it has parameters for, or enqueue a task that makes the call.",
    ),
    Cells(
        DROPPED,
        "join",
        CONTEXT,
        "A duplicate call that returns the existing run",
        "The run keeps the first call's options and context. Put what must differ into the key.",
        label="language, time zone and other context, except the tenant of django-tenants",
    ),
    Cells(
        DROPPED,
        "follow follow_for_another_row debounce debounce_after_rename",
        "about about_in_using",
        'A call about other rows that merges under `"follow"` or `debounce()`',
        "The run is listed only with the latest call's rows, and deleting a row no longer cancels it.",
    ),
    Cells(
        DROPPED,
        "follow",
        START_TIME,
        'A call that merges under `"follow"`',
        "The waiting run keeps its start time. To postpone it with each call, use `debounce()`.",
    ),
]


def build_table():
    lines = []
    for cells in EXCEPTIONS:
        if cells.verdict == DROPPED:
            rows = (name.removesuffix("_in_using") for name in f"{cells.rows} {cells.task_rows}".split())
            options = ", ".join(dict.fromkeys(LABELS.get(name, f"`{name}`") for name in rows))
            lines.append(f"| {cells.title} | {cells.label or options} | {cells.advice} |\n")
    return HEADER + "".join(lines)


def update_manual(text):
    return re.sub(rf"{re.escape(HEADER)}(\|.*\n)*", lambda _: build_table(), text)
