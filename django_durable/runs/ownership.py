"""Checks which execution owns a run; only the owner may write to it."""

from __future__ import annotations

from collections.abc import Set

from django_durable.claimed_run import Fence
from django_durable.database import statements
from django_durable.database.notices import give_notice
from django_durable.exceptions import Superseded


def lock_own_run(fence: Fence, using: str) -> None:
    """Hold the run's row for the rest of the transaction; raises Superseded."""
    if not statements.fetch("lock_own_run", {"id": fence.workflow_id, "token": fence.token}, using):
        raise Superseded(fence)


def still_owned(fences: Set[Fence], using: str) -> Set[Fence]:
    """Return the fences that still own their runs. Takes no lock."""
    if not fences:
        return set()
    ids = [fence.workflow_id for fence in fences]
    return fences & {Fence(*row) for row in statements.fetch("select_claim_tokens", {"ids": ids}, using)}


def free_places(fences: Set[Fence], using: str) -> Set[Fence]:
    """Free the limits that cancelled runs still count toward, now that their executions have ended.

    Returns the fences whose rows are locked; the caller must try those again.
    """
    if not fences:
        return set()
    params = {
        "ids": [fence.workflow_id for fence in fences],
        "tokens": [fence.token for fence in fences],
    }
    held = {Fence(*row) for row in statements.fetch("update_places_freed", params, using)}
    give_notice(using)
    return held
