"""Saves results of steps and outcomes of runs; a claim that was lost can write nothing.

Each write is guarded by the token of its own claim.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from django.db import connections, transaction

from django_durable.claimed_run import (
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
from django_durable.claims.rate_limits import uncount_starts
from django_durable.database.bulk_rows import plain_array, text_array, uuid_array
from django_durable.database.outages import through_outages
from django_durable.database.transactions import read_committed
from django_durable.exceptions import Superseded
from django_durable.models.transition_signal import SETTLE, announce, has_receivers, together
from django_durable.runs.checkpoints import Checkpoint, Ended, Ending, Receipt, step_params
from django_durable.runs.ownership import fetch_as_owner, fetch_checked, free_places
from django_durable.runs.suspend_and_wake import suspend_all, wake_waiters
from django_durable.runs.witnesses import track
from django_durable.statuses import PARKED, Status

NOTHING: Mapping[Fence, int] = {}
SUCCESS = Status.SUCCESS.value
UNSUCCESSFUL: Mapping[type, str] = {Failed: Status.ERROR, Cancelled: Status.CANCELLED, Parked: PARKED}
PAUSE = 0.05  # seconds, while another transaction holds the row of a run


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
        through_outages(lambda: write_checkpoint(checkpoint, self.using), self.using)
        return Committed()

    def end(self, ending: Ending, then: Ended) -> None:
        is_written = through_outages(lambda: write_ending(ending, self.using), self.using)
        while not is_written and through_outages(lambda: free_places({ending.fence}, self.using), self.using):
            time.sleep(PAUSE)
        then(is_written)


class CommittedBefore(Exception):
    """Rolls back an attempt because an earlier one committed, although its response was lost."""


def write_checkpoint(checkpoint: Checkpoint, using: str) -> bool:
    """Write a checkpoint. Returns False if an unconfirmed commit already wrote it; raises Superseded."""
    written = write_checkpoints([checkpoint], using)
    if not written:
        raise Superseded(checkpoint.fence)
    return written[0]


def write_checkpoints(checkpoints: Sequence[Checkpoint], using: str) -> dict[int, bool]:
    """Write checkpoints in one statement.

    Returns a dict from index to whether the checkpoint is new, only for runs that are still owned.
    A caller that has opened a transaction must confirm the new checkpoints after its commit.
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
    """Write how an execution ended. Returns False if the run is no longer owned."""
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
    with read_committed(using), transaction.atomic(using=using):
        return bool(settle_waking([ending], "update_outcomes", using))


def settle_waking(endings: Sequence[Ending], statement: str, using: str) -> set[Fence]:
    """Write outcomes, wake their waiters and send the signal, in the open transaction; raises Refused."""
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
    """Delay the run. Returns a set with its fence, or an empty set if the run is no longer owned."""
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
