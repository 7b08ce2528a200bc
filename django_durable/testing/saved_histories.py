"""Saves the histories of a test's runs, and replays them against the current code."""

import json
import os
import re
import warnings
from hashlib import sha256
from pathlib import Path
from typing import Any

from django.db import transaction

from django_durable.core import compat
from django_durable.core.states import Status
from django_durable.database import routing
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidOption
from django_durable.inspection.divergences import describe_deploy_error
from django_durable.inspection.dry_run import check_follow_ups, check_history
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.runs.digests import Digest
from django_durable.testing import history_files
from django_durable.testing.clock import refuse_in_production
from django_durable.testing.history_files import SavedRun
from django_durable.workflows.calls.handle import AnyRun, Handle

SWITCH = "DURABLE_SAVE_HISTORIES"
HOW_TO_SAVE = f"Run the test with {SWITCH}=1 in the environment, and commit the new file."
WOULD_BREAK = "This code would break unfinished runs with the history in {path}:\n{problems}"
DELETE = "Delete a file only when no run with its history is left, or you accept their changed arguments."
UNKNOWN = "no workflow has this name. If it was renamed or moved, declare it with aliases=[{name!r}]."
RAISES = (
    "the saved run succeeded, but the code raises {error!r}. It has to accept the results that steps have "
    "recorded under the old code."
)


def assert_replays(run: AnyRun, folder: str | os.PathLike[str]) -> None:
    """Assert that the current code can continue unfinished runs with any history that is saved in a folder.

    This replays each file in the folder, without executing a step. If the environment variable
    `DURABLE_SAVE_HISTORIES` is `1`, it then saves the history of `run` there, unless a file already has the
    same calls. A history includes the run's children and its failure handler.

    Args:
        run: A run that the test has executed. It needn't have finished.
        folder: The folder for the histories of this test. Keep it under version control.

    Raises:
        AssertionError: The code doesn't fit a saved history, or none has been saved yet.
    """
    __tracebackhide__ = True
    refuse_in_production("assert_replays()")
    row = Handle(run).record
    using = str(row._state.db)
    saved = {path: _read(path) for path in sorted(Path(folder).glob("*.json"))}
    reports = [
        WOULD_BREAK.format(path=path, problems="\n".join(f"* {each}" for each in problems))
        for path, runs in saved.items()
        if (problems := _replay(runs, using))
    ]
    if reports:
        raise AssertionError("\n\n".join([*reports, DELETE]))
    current = history_files.export_family(row)
    if row.status in (Status.ENQUEUED, Status.DELAYED) and not current[0]["steps"]:
        raise InvalidOption(f"run {row.id!r} has no history yet. Call drain() before assert_replays().")
    if os.environ.get(SWITCH, "").strip().lower() in ("1", "true", "yes"):
        _save(_prepare(current, row), Path(folder), list(saved.values()))
    elif not saved:
        raise AssertionError(f"No history has been saved in {Path(folder).absolute()}. {HOW_TO_SAVE}")
    elif _list_calls(current) not in map(_list_calls, saved.values()):
        warnings.warn(
            f"{row.name} makes other calls than the histories in {folder} have. {HOW_TO_SAVE}", stacklevel=2
        )


def _read(path: Path) -> list[SavedRun]:
    try:
        return history_files.loads(path.read_bytes())
    except ValueError as error:
        raise AssertionError(f"{path} is not a saved history: {error}") from None


def _prepare(runs: list[SavedRun], row: WorkflowStatus) -> list[SavedRun]:
    """Return the runs as they are to be saved, with the digests of their calls."""
    using, normalized = str(row._state.db), history_files.normalize(runs, row.created_at)
    if not _replay(normalized, using, adds_digests=True):
        return normalized
    if problems := _replay(runs, using, adds_digests=True):
        raise AssertionError(
            f"The history can't be saved, because its own code doesn't fit it: {problems[0]}"
        )
    return runs


def _save(runs: list[SavedRun], folder: Path, saved: list[list[SavedRun]]) -> None:
    if (identity := _identify(runs)) not in map(_identify, saved):
        name = re.sub(r"\W+", "_", runs[0]["name"].rpartition(".")[2])
        folder.mkdir(parents=True, exist_ok=True)
        (folder / f"{name}-{identity}.json").write_text(history_files.dumps(runs), newline="\n")


def _list_calls(runs: list[SavedRun]) -> list[str]:
    """Return the calls of these runs, in a form that depends neither on their timing nor on ids in keys."""

    def describe(step: dict[str, Any]) -> str:
        place = re.sub(r"(?<!:)\b[\da-f-]*\d[\da-f-]*\b", "0", step["key"]) if "key" in step else step["step"]
        return (
            f"{place} {step['name']} {step.get('marks', {}).get('name')} {step.get('error', {}).get('type')}"
        )

    return sorted(f"{run['name']} {sorted(map(describe, run['steps']))}" for run in runs)


def _identify(runs: list[SavedRun]) -> str:
    """Return a hash of the calls, the names of their parameters, and the structure of the stored values."""
    parts = [
        (run["input"], [(step.get("output"), step.get("arguments")) for step in run["steps"]]) for run in runs
    ]
    return sha256(json.dumps([_list_calls(runs), _get_structure(parts)]).encode()).hexdigest()[:8]


def _get_structure(value: Any) -> str:
    if isinstance(value, dict):
        members = {
            f"{key if key.isidentifier() else ''}:{_get_structure(each)}" for key, each in value.items()
        }
    elif isinstance(value, list | tuple):
        members = {*map(_get_structure, value)}
    else:
        return type(value).__name__
    return f"[{','.join(sorted(members))}]"


def _replay(runs: list[SavedRun], using: str, *, adds_digests: bool = False) -> list[str]:
    """Return each way in which the current code doesn't fit these runs."""
    with routing.DatabaseScope(using), compat.atomic_as_test_case(using):
        # A workflow may ask for the arguments of another run, which aren't in its own history.
        WorkflowStatus.objects.using(using).bulk_create(
            map(history_files.build_row, runs),
            update_conflicts=True,
            unique_fields=["id"],
            update_fields=["name", "input", "serialization"],
        )
        found = [f"{run['name']}: {each}" for run in runs for each in _replay_run(run, using, adds_digests)]
        transaction.set_rollback(True, using)
    return list(dict.fromkeys(found))


def _replay_run(run: SavedRun, using: str, adds_digests: bool) -> list[str]:
    if not workflows.knows(run["name"]):
        return [UNKNOWN.format(name=run["name"])]
    row = history_files.build_row(run)
    # An unfinished run may end in any way, and go on to new calls.
    row.wait_topic = run.get("wait_topic")
    row.status = Status.WAITING if row.wait_topic else Status.ENQUEUED
    digests: dict[int, Digest] = {}
    try:
        divergences, context = check_history(row, history_files.build_history(run), using, digests)
    except Exception as error:
        if not serializer.is_unreadable(error):
            raise
        return [describe_deploy_error(error)]
    problems = [each.details or each.cause for each in divergences]
    if not problems and context and isinstance(context.error, Exception) and run["status"] == Status.SUCCESS:
        problems.append(RAISES.format(error=context.error))
    for step in run["steps"] if adds_digests else ():
        if (digest := digests.get(abs(step["step"]))) is not None:
            step["arguments"] = json.loads(digest.dumps())
    return problems + check_follow_ups(row, history_files.build_undos(run), using)
