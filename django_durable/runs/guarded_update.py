"""Applies a command to the runs whose status allows it.

Each command takes many ids and changes them in one statement. It raises only if it was given a single id and
could not change that run.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.exceptions import InvalidOption, TransitionRefused, WorkflowNotFound
from django_durable.models.transition_signal import announce, together
from django_durable.models.workflow import WorkflowStatus
from django_durable.runs.suspend_and_wake import wake_waiters
from django_durable.statuses import TRANSITIONS, sources

BEHIND_ALL = 2**31 - 1  # higher than any step number


def check_step(name: str, value: object) -> int:
    """Validate the number of the first step to drop; None drops nothing. Raises InvalidOption."""
    if value is None:
        return BEHIND_ALL
    if type(value) is not int or not 1 <= value < 2**31:
        raise InvalidOption(f"{name} must be the number of a step, from 1; it is {value!r}")
    return value


def storable_ids(ids: Sequence[str]) -> list[str]:
    return [each for each in ids if statements.is_storable(each)]


def change_status(
    verb: str, ids: Sequence[str], params: Mapping[str, object], statement: str, *, using: str
) -> list[str]:
    return [row[0] for row in changed_rows(verb, ids, params, statement, using=using)]


def end_runs(ids: Sequence[str], error: str, using: str) -> list[str]:
    """Cancel those runs that have not ended, and wake the runs that wait for them. Needs a transaction."""
    rows = changed_rows(
        "cancel", ids, {"error": error}, "update_cancelled", using=using, raises_if_refused=False
    )
    ended = [row[0] for row in rows]
    wake_waiters(ended, using)
    if ended:
        give_notice(using)  # A waiting run may have held a slot of a limit.
    return ended


def changed_rows(
    verb: str,
    ids: Sequence[str],
    params: Mapping[str, object],
    statement: str,
    *,
    using: str,
    raises_if_refused: bool = True,
) -> list[tuple[Any, ...]]:
    given = {"ids": storable_ids(ids), "sources": sources(verb), **params}
    with together(using):
        changed = statements.fetch(statement, given, using)
        if verb in TRANSITIONS:
            announce(verb, [row[0] for row in changed], using)
    if raises_if_refused and len(ids) == 1 and not changed:
        raise refusal_of(verb, ids[0], using)
    return changed


def refusal_of(verb: str, workflow_id: str, using: str) -> Exception:
    rows = WorkflowStatus.objects.using(using).filter(pk=workflow_id)
    status = rows.values_list("status", flat=True).first() if statements.is_storable(workflow_id) else None
    return WorkflowNotFound(workflow_id) if status is None else TransitionRefused(verb, workflow_id, status)
