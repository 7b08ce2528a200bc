"""Checks which execution owns a run; only the owner may write to it."""

from __future__ import annotations

import logging
from collections.abc import Collection, Iterable, Mapping, Sequence, Set

from django.db import connections

from django_durable.claimed_run import Fence
from django_durable.database import statements
from django_durable.database.bulk_rows import plain_array, text_array, uuid_array
from django_durable.database.notices import give_notice
from django_durable.database.statements import Rows, Statement
from django_durable.exceptions import Superseded
from django_durable.runs.witnesses import track

REVOKED = (
    "The database has failed over or restarted, and recent writes of workflow %r may be lost. "
    "The run will be replayed from its remaining records."
)

logger = logging.getLogger("django_durable.outages")


def fetch_checked(
    queries: Sequence[Statement], fences: Iterable[Fence], using: str, steps: Iterable[tuple[Fence, int]] = ()
) -> list[Rows]:
    """Run statements that these claims guard, after revoking the claims whose commits were lost.

    `steps` are the checkpoints that the statements write. Confirm each one once it is committed.
    """
    writes: dict[Fence, list[int]] = {fence: [] for fence in fences}
    for fence, step in steps:
        writes.setdefault(fence, []).append(step)
    mark = _build_mark(writes.keys()) if connections[using].in_atomic_block else []
    check = _build_check(writes)
    answers = statements.fetch_all([*mark, *check, *queries], using)
    for (workflow_id,) in answers[len(mark)] if check else ():
        logger.warning(REVOKED, workflow_id, extra={"event": "commits_lost", "workflow_id": workflow_id})
    return answers[len(mark) + len(check) :]


def _build_mark(fences: Collection[Fence]) -> list[Statement]:
    """Mark a transaction that outlasts this query, as it keeps its runs locked if the process freezes."""
    params = {
        "ids": text_array(fence.workflow_id for fence in fences),
        "tokens": uuid_array(fence.token for fence in fences),
    }
    return [("lock_executor_mark", params)]


def _build_check(writes: Mapping[Fence, Sequence[int]]) -> list[Statement]:
    """Build the statement that checks the witnesses of these executions, unless they have none."""
    expected = [
        (*fence, *witness, f"{age:.6f}")
        for fence, numbers in writes.items()
        for witness, age in track(fence).begin_write(numbers)
    ]
    if not expected:
        return []
    ids, tokens, numbers, servers, xids, ages = zip(*expected, strict=True)
    params = {
        "ids": text_array(ids),
        "tokens": uuid_array(tokens),
        "steps": plain_array(numbers),
        "servers": plain_array(servers),
        "xids": plain_array(xids),
        "ages": plain_array(ages),
    }
    return [("update_revoked_claims", params)]


def fetch_as_owner(fence: Fence, statement: str, using: str, **values: object) -> Rows:
    """Run a statement that one claim guards. It returns no rows if the execution was superseded."""
    params = {"id": fence.workflow_id, "token": fence.token, **values}
    return fetch_checked([(statement, params)], [fence], using)[0]


def lock_own_run(fence: Fence, using: str) -> tuple[int, int]:
    """Lock the run's row for the rest of the transaction, or raise Superseded.

    Return the server's start time and the transaction's id, which witness a write without a checkpoint.
    """
    rows = fetch_as_owner(fence, "lock_own_run", using)
    if not rows:
        raise Superseded(fence)
    return int(rows[0][0]), int(rows[0][1])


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
