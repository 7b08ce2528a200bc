"""Saves results of many runs in one transaction, and skips rows that others have locked.

A row that a statement does not return is superseded or locked. Its token is read afterwards to decide: if the
execution still owns the run, the row was only locked, and is written later.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Collection, Iterable, Sequence, Set
from typing import Any, NamedTuple

from django.db import Error, OperationalError, transaction

from django_durable.claimed_run import Deferred, Fence, Run, Waiting
from django_durable.claims.unlimited_queue import UnlimitedClaim
from django_durable.database import statements
from django_durable.database.bulk_rows import text_array
from django_durable.database.transactions import is_locked, read_committed
from django_durable.exceptions import Refused
from django_durable.models.transition_signal import has_receivers
from django_durable.runs.checkpoints import Checkpoint, Ending, step_params
from django_durable.runs.ownership import fetch_checked, still_owned
from django_durable.runs.save_results import defer, settle_params, settle_waking
from django_durable.runs.suspend_and_wake import suspend_all
from django_durable.runs.witnesses import track

WriteSome = Callable[[Sequence[Ending], str], set[Fence]]

BRIEFLY = 2  # milliseconds that an ending waits for the row of a run that it wakes

logger = logging.getLogger("django_durable.outcomes")


class BatchResult(NamedTuple):
    """The result of writing a batch. A write that appears in no field was superseded."""

    steps: Collection[int] = ()  # indexes of the written checkpoints
    ended: Set[Fence] = frozenset()
    awaited: Set[Fence] = frozenset()  # endings that are left for `settle_awaited`
    locked: Set[Fence] = frozenset()
    claimed: list[Run] | None = None  # None if no claim was sent with the batch


def record_and_settle(
    checkpoints: Sequence[Checkpoint],
    endings: Sequence[Ending],
    using: str,
    claim: UnlimitedClaim | None = None,
) -> BatchResult:
    """Write checkpoints and outcomes, then run `claim`, in one transaction and one round trip.

    If an execution has both in the batch, its outcome is written only if its checkpoint is.
    """
    queries: list[tuple[str, dict[str, Any]]] = []
    if checkpoints:
        queries.append(("insert_steps_without_waiting", step_params(checkpoints)))
    if endings:
        behind = {each.fence: each.step for each in checkpoints}
        queries.append(
            ("update_outcomes_without_waiting", settle_params(endings, behind) | {"wakes_waiters": False})
        )
    along = [] if claim is None else [("set_commit_noted", {}), *claim.queries, ("set_commit_as_noted", {})]
    recording = [(each.fence, each.step) for each in checkpoints]
    answers = fetch_checked([*queries, *along], _fences(endings), using, recording)
    claimed = None if claim is None else claim.take(answers[len(queries) + 1 : -1])
    del answers[len(queries) :]
    steps: dict[int, bool] = dict(answers[0]) if checkpoints else {}
    for index in steps:
        fence, step = recording[index]
        track(fence).confirm_step(step)
    settled = answers[-1] if endings else []
    ended = {endings[index].fence for index, is_left in settled if not is_left}
    awaited = {endings[index].fence for index, is_left in settled if is_left}
    if len(steps) + len(settled) == len(checkpoints) + len(endings):
        return BatchResult(steps, ended, awaited, claimed=claimed)
    missing = {each.fence for index, each in enumerate(checkpoints) if index not in steps}
    missing |= {ending.fence for ending in endings} - ended - awaited
    return BatchResult(steps, ended, awaited, still_owned(missing, using), claimed)


def settle_awaited(endings: Sequence[Ending], using: str) -> BatchResult:
    """Write outcomes that have waiters or signal receivers, and notify those in the same transaction."""
    return _together(_settle, endings, using)


def suspend_or_defer(endings: Sequence[Ending], using: str) -> BatchResult:
    """Write the outcomes of runs that sleep or are deferred."""
    return _together(_suspend_or_defer, endings, using)


def _together(write: WriteSome, endings: Sequence[Ending], using: str) -> BatchResult:
    """Write outcomes in one transaction, or singly if a signal receiver or a lock could block them all."""
    if len(endings) > 1 and not has_receivers():
        try:
            ended = write(endings, using)
        except OperationalError as error:
            if not is_locked(error):
                raise
        else:
            return BatchResult(ended=ended, locked=still_owned(_fences(endings) - ended, using))
    return _singly(write, endings, using)


def _singly(write: WriteSome, endings: Sequence[Ending], using: str) -> BatchResult:
    """Write each outcome in its own transaction."""
    ended: set[Fence] = set()
    locked: set[Fence] = set()
    for ending in endings:
        try:
            ended |= write([ending], using)
        except Refused as refused:
            logger.exception("%s; it is tried again", refused)
            locked.add(ending.fence)
        except Error as error:
            if not (ended or is_locked(error)):
                raise
            # earlier outcomes are committed and must be reported; the retry raises this error again
            locked.add(ending.fence)
    return BatchResult(ended=ended, locked=locked | still_owned(_fences(endings) - ended - locked, using))


def _settle(endings: Sequence[Ending], using: str) -> set[Fence]:
    with read_committed(using), transaction.atomic(using=using):
        statements.fetch("set_short_lock_wait", {"milliseconds": str(BRIEFLY)}, using)
        return settle_waking(endings, "update_outcomes_without_waiting", using)


def _suspend_or_defer(endings: Sequence[Ending], using: str) -> set[Fence]:
    with read_committed(using), transaction.atomic(using=using):
        ids = text_array(ending.fence.workflow_id for ending in endings)
        (rows,) = fetch_checked([("lock_free_runs", {"ids": ids})], _fences(endings), using)
        free = {workflow_id for (workflow_id,) in rows}
        ours = [ending for ending in endings if ending.fence.workflow_id in free]
        asleep = [(fence, outcome.wait) for fence, outcome in ours if isinstance(outcome, Waiting)]
        ended = suspend_all(asleep, using)
        for fence, outcome in ours:
            if isinstance(outcome, Deferred):
                ended |= defer(fence, outcome, using)
    return ended


def _fences(endings: Iterable[Ending]) -> set[Fence]:
    return {ending.fence for ending in endings}
