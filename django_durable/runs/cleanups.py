"""Finds the cleanup steps of failed runs: those that succeeded after the failure, as in an `except` block.

A retry keeps the steps before the failure, although a cleanup may have reversed one. Nothing tells a reversal
from a mere alert, so only an operator may retry such a run.
"""

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from itertools import batched

from django.utils.translation import gettext as _

from django_durable.core.record_names import EFFECTS
from django_durable.core.states import Status
from django_durable.database import statements
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.errors import read_metadata
from django_durable.runs.checkpoints import FailureOrigin

# Querying a few runs at a time stays fast even if PostgreSQL has no statistics for the table.
RUNS_PER_STATEMENT = 1000
MAX_NAMED = 10

# With an origin of None, a retry repeats the steps that failed after the run's last successful step.
Origins = Mapping[str, FailureOrigin | None]


def read_origin(error: str | None) -> FailureOrigin | None:
    """Return which steps caused a run's failure, as noted in its stored error, or None if unknown."""
    return None if error is None else FailureOrigin.read(read_metadata(error).get("origin"))


def iter_cuts(origins: Origins) -> Iterator[dict[str, object]]:
    """Yield the parameters of the SQL fragment `history_cuts`, for one batch of the runs at a time."""
    for part in batched(origins.items(), RUNS_PER_STATEMENT):
        failed = [(run, step) for run, origin in part if origin for step in origin.steps]
        certain = [(run, step) for run, origin in part if origin for step in origin.certain]
        yield {
            "ids": [run for run, _origin in part],
            "steps": [None if origin is None else origin.then for _run, origin in part],
            "failed_ids": [run for run, _step in failed],
            "failed_steps": [int(step) for _run, step in failed],  # psycopg refuses a list of mixed classes.
            "certain_ids": [run for run, _step in certain],
            "certain_steps": [int(step) for _run, step in certain],
        }


def find_cleanups(origins: Origins, using: str) -> dict[str, list[str]]:
    """Return {run id: the names of its cleanup steps} for the runs that have any."""
    found = defaultdict(list)
    for cuts in iter_cuts({run: origin for run, origin in origins.items() if origin}):
        for run, name, marks in statements.fetch("select_cleanups", cuts | {"effects": EFFECTS}, using):
            enqueued = json.loads(marks or "{}").get("name")
            found[run].append(enqueued or name.removeprefix("durable."))
    return dict(found)


def read_origins(ids: Iterable[str], using: str) -> Origins:
    """Return where the failure began, for those of the runs that have failed."""
    rows = WorkflowStatus.objects.using(using).filter(pk__in=ids).values_list("pk", "status", "error")
    return {run: read_origin(error) for run, status, error in rows.iterator() if status == Status.ERROR}


def read_cleanups(ids: Iterable[str], using: str) -> dict[str, list[str]]:
    return find_cleanups(read_origins(ids, using), using)


def format_names(names: Iterable[str]) -> str:
    unique = list(dict.fromkeys(names))
    return ", ".join(unique[:MAX_NAMED]) + ", …" * (len(unique) > MAX_NAMED)


def explain_cleanups(run: WorkflowStatus, using: str) -> str:
    """Say why a failed run isn't retried automatically, if that is because of its cleanup steps."""
    has_attempts_left = run.status == Status.ERROR and run.attempt < run.max_attempts
    if not (has_attempts_left and (names := read_cleanups([run.pk], using).get(run.pk))):
        return ""
    text = _(
        "The run isn't retried automatically, because these steps came after the failure, and may have "
        "reversed earlier ones: %(steps)s."
    )
    return text % {"steps": format_names(names)}
