"""Writes checkpoints and outcomes, one at a time or in batches.

Each write is guarded by the token of its own claim.

A batch skips locked rows, so if its statement doesn't return a row, either the execution was superseded or
the row is locked. The run's token is read afterwards to find out which. If the execution still owns the run,
the row was only locked, and the write is retried later.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence, Set
from typing import Any, NamedTuple

from django.db import Error, OperationalError, connections

from django_durable.claims.rates import uncount_starts
from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    Fence,
    NoLongerOwned,
    Outcome,
    Parked,
    Waiting,
)
from django_durable.core.states import PARKED, Status
from django_durable.database import statements
from django_durable.database.retry import is_locked, retry_on_outage, transaction
from django_durable.database.statements import plain_array, text_array, uuid_array
from django_durable.exceptions import Refused, Superseded
from django_durable.models.transitions import SETTLE, announce, has_receivers, together
from django_durable.runs.checkpoints import Checkpoint, Ended, Ending, Receipt, step_params
from django_durable.runs.ownership import Send, fetch_as_owner, fetch_checked, free_places, still_owned, track
from django_durable.runs.waits import suspend_all, wake_waiters

NOTHING: Mapping[Fence, int] = {}
SUCCESS = Status.SUCCESS.value
UNSUCCESSFUL: Mapping[type, str] = {Failed: Status.ERROR, Cancelled: Status.CANCELLED, Parked: PARKED}
# The seconds between attempts while another transaction has locked the row of a run.
PAUSE = 0.05

WriteSome = Callable[[Sequence[Ending], str], set[Fence]]

# The milliseconds for which the write of an outcome waits to lock a run that it wakes.
BRIEFLY = 2

logger = logging.getLogger("django_durable.outcomes")


class Committed:
    """The receipt of a checkpoint that is already written."""

    def wait(self) -> None:
        pass

    def then(self, function: Callable[[], object]) -> None:
        function()


class DirectRecorder:
    """Sends each write at once, in the caller's transaction if there is one."""

    blocks = True

    def __init__(self, using: str) -> None:
        self.using = using

    def hand_over(self, checkpoint: Checkpoint) -> Receipt:
        retry_on_outage(lambda: write_checkpoint(checkpoint, self.using), self.using)
        return Committed()

    def end(self, ending: Ending, then: Ended) -> None:
        is_written = retry_on_outage(lambda: write_ending(ending, self.using), self.using)
        while not is_written and retry_on_outage(lambda: free_places({ending.fence}, self.using), self.using):
            time.sleep(PAUSE)
        then(is_written)


class CommittedBefore(Exception):
    """Rolls back an attempt because an earlier one committed, although its response was lost."""


def write_checkpoint(checkpoint: Checkpoint, using: str) -> bool:
    """Write a checkpoint, or raise Superseded.

    Return False if an earlier attempt already wrote it, although its commit was never confirmed.
    """
    written = write_checkpoints([checkpoint], using)
    if not written:
        raise Superseded(checkpoint.fence)
    return written[0]


def write_checkpoints(checkpoints: Sequence[Checkpoint], using: str) -> dict[int, bool]:
    """Write checkpoints in one statement.

    Return a dict that maps the index of each checkpoint to whether it is new. Runs that are no longer owned
    are omitted. A caller that has opened a transaction must confirm the new checkpoints after its commit.
    """
    steps = [(checkpoint.fence, checkpoint.step) for checkpoint in checkpoints]
    (rows,) = fetch_checked([("insert_steps", step_params(checkpoints))], (), using, steps)
    is_committed = not connections[using].in_atomic_block
    for index, is_new in rows:
        if is_committed or not is_new:
            fence, step = steps[index]
            track(fence).confirm_step(step)
    return dict(rows)


def write_ending(ending: Ending, using: str) -> bool:
    """Write how an execution ended. Return False if the run is no longer owned."""
    match ending.outcome:
        case NoLongerOwned():
            return False
        case Deferred():
            return bool(defer(ending.fence, ending.outcome, using))
        case Waiting():
            return bool(suspend_all([(ending.fence, ending.outcome.wait)], using))
    if not has_receivers():
        params = settle_params([ending]) | {"wakes_waiters": False}
        (rows,) = fetch_checked([("update_outcomes", params)], [ending.fence], using)
        if not any(has_waiters for _, has_waiters in rows):
            return bool(rows)
    with transaction(using):
        return bool(settle_waking([ending], "update_outcomes", using))


def settle_waking(endings: Sequence[Ending], statement: str, using: str) -> set[Fence]:
    """Write outcomes, wake their waiters and send the `transition` signal, in the open transaction.

    Raise Refused if a signal receiver rejects the change.
    """
    params = settle_params(endings) | {"wakes_waiters": True}
    (rows,) = fetch_checked([(statement, params)], [ending.fence for ending in endings], using)
    held = [endings[index].fence for index, _ in rows]
    ids = [fence.workflow_id for fence in held]
    wake_waiters(ids, using)
    announce(SETTLE, ids, using)
    return set(held)


def settle_params(endings: Sequence[Ending], behind: Mapping[Fence, int] = NOTHING) -> dict[str, Any]:
    """Build the parameters of the statements that write outcomes, except `wakes_waiters`.

    `behind` maps a fence to a step whose checkpoint must exist for the outcome to be written.
    """
    statuses, outputs, errors = zip(*[_settlement(ending.outcome) for ending in endings], strict=True)
    return {
        "ids": text_array([ending.fence.workflow_id for ending in endings]),
        "tokens": uuid_array([ending.fence.token for ending in endings]),
        "statuses": text_array(statuses),
        "outputs": text_array(outputs),
        "errors": text_array(errors),
        "steps": plain_array([behind.get(ending.fence) for ending in endings] if behind else ()),
    }


def _settlement(outcome: Outcome) -> tuple[str, str | None, str | None]:
    if isinstance(outcome, Completed):
        return SUCCESS, outcome.output, None
    if isinstance(outcome, Failed | Cancelled | Parked):
        return UNSUCCESSFUL[type(outcome)], None, outcome.error
    raise TypeError(f"{outcome!r} settles nothing")


def defer(fence: Fence, outcome: Deferred, using: str) -> set[Fence]:
    """Delay the run. Return a set with its fence, or an empty set if the run is no longer owned."""
    params = {
        "delay": f"{outcome.seconds:.6f} seconds",
        "failures": outcome.failures,
        "forgiven": outcome.forgiven,
        "keeps_position": outcome.keeps_position,
        "unstarted": [fence.workflow_id] if outcome.is_unstarted else [],
        "error": outcome.error,
    }
    with together(using):
        if outcome.is_unstarted:
            uncount_starts([fence], using)
        deferred = [
            workflow_id for (workflow_id,) in fetch_as_owner(fence, "update_retry_later", using, **params)
        ]
        announce("defer", deferred, using)
    return {fence} if deferred else set()


class BatchResult(NamedTuple):
    """The result of writing a batch. A write that appears in no field was superseded."""

    steps: Collection[int] = ()  # indexes of the written checkpoints
    ended: Set[Fence] = frozenset()
    awaited: Set[Fence] = frozenset()  # endings that are left for `settle_awaited`
    locked: Set[Fence] = frozenset()


def record_and_settle(
    checkpoints: Sequence[Checkpoint],
    endings: Sequence[Ending],
    using: str,
    send: Send | None = None,
) -> BatchResult:
    """Write checkpoints and outcomes in one transaction and one round trip, or with `send`.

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
    recording = [(each.fence, each.step) for each in checkpoints]
    answers = fetch_checked(queries, _fences(endings), using, recording, send)
    steps: dict[int, bool] = dict(answers[0]) if checkpoints else {}
    for index in steps:
        fence, step = recording[index]
        track(fence).confirm_step(step)
    settled = answers[-1] if endings else []
    ended = {endings[index].fence for index, is_left in settled if not is_left}
    awaited = {endings[index].fence for index, is_left in settled if is_left}
    if len(steps) + len(settled) == len(checkpoints) + len(endings):
        return BatchResult(steps, ended, awaited)
    missing = {each.fence for index, each in enumerate(checkpoints) if index not in steps}
    missing |= {ending.fence for ending in endings} - ended - awaited
    return BatchResult(steps, ended, awaited, still_owned(missing, using))


def settle_awaited(endings: Sequence[Ending], using: str) -> BatchResult:
    """Write outcomes that have waiters or signal receivers, and notify those in the same transaction."""
    return _together(_settle, endings, using)


def suspend_or_defer(endings: Sequence[Ending], using: str) -> BatchResult:
    """Write the outcomes of runs that sleep or are deferred."""
    return _together(_suspend_or_defer, endings, using)


def _together(write: WriteSome, endings: Sequence[Ending], using: str) -> BatchResult:
    """Write outcomes in one transaction if possible.

    If a signal receiver or a lock could block them all, write them one at a time.
    """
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
            # Earlier outcomes are already committed and must be reported, so treat this run as locked. If the
            # error persists, the retry raises it.
            locked.add(ending.fence)
    return BatchResult(ended=ended, locked=locked | still_owned(_fences(endings) - ended - locked, using))


def _settle(endings: Sequence[Ending], using: str) -> set[Fence]:
    with transaction(using):
        statements.fetch("set_short_lock_wait", {"milliseconds": str(BRIEFLY)}, using)
        return settle_waking(endings, "update_outcomes_without_waiting", using)


def _suspend_or_defer(endings: Sequence[Ending], using: str) -> set[Fence]:
    with transaction(using):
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
