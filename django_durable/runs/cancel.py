"""Cancels runs, and the runs that they started."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from django_durable.database import statements
from django_durable.database.transactions import in_transaction
from django_durable.exceptions import WorkflowCancelled
from django_durable.payloads import recorded_exceptions
from django_durable.runs.guarded_update import end_runs, refusal_of, storable_ids
from django_durable.runs.task_runs import send_finished_on_commit

PARENT_CANCELLED = "its parent was cancelled"


def cancel(
    ids: Sequence[str], *, reason: str = "", cascade: bool = False, using: str, own: str | None = None
) -> list[str]:
    """Cancel runs and return the changed ids. A running body stops at its next durable call.

    `cascade` cancels all descendants in later transactions; after a crash, calling it again finishes the job.
    `own` is the caller's run: if it is affected, its id is returned, but it is left to end itself.
    """
    changed = _cancel(ids, reason, using, own)
    met = set(ids)
    while cascade and (found := _descendants(ids, using) - met):
        met |= found
        changed += _cancel(sorted(found), reason or PARENT_CANCELLED, using, own)
    if len(ids) == 1 and not changed:
        raise refusal_of("cancel", ids[0], using)
    return list(dict.fromkeys(changed))


def _descendants(ids: Sequence[str], using: str) -> set[str]:
    """Return the unfinished descendants. Cancelled runs start no more, so repeating this finds all."""
    return {
        found
        for (found,) in statements.fetch("select_unfinished_children", {"ids": storable_ids(ids)}, using)
    }


def _cancel(ids: Sequence[str], reason: str, using: str, own: str | None) -> list[str]:
    error = recorded_exceptions.describe(WorkflowCancelled(ids[0] if len(ids) == 1 else "", reason))
    others = [each for each in ids if each != own]
    changed = in_transaction(partial(end_runs, others, error, using), using)
    send_finished_on_commit(changed, using)
    return changed if own is None or own not in ids else [*changed, own]
