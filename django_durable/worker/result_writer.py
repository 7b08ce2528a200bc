"""Writes the pending results of all slots together, on one connection (group commit).

A body continues after handing over a checkpoint, and waits for the commit at its next durable call. No slot
waits for an outcome. During an outage all writes are kept in order. A locked row delays only its own run.
"""

from __future__ import annotations

import logging
import math
import os
import time
from collections.abc import Callable, Sequence
from operator import attrgetter

from django.db import Error

from django_durable.claimed_run import Completed, Deferred, Failed, Fence, NoLongerOwned, Run
from django_durable.claims.unlimited_queue import UnlimitedClaim
from django_durable.database.error_codes import hang_up
from django_durable.exceptions import Superseded
from django_durable.models.transition_signal import has_receivers
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import Checkpoint, Ended, Ending, Receipt
from django_durable.runs.group_commit import BatchResult, record_and_settle, settle_awaited, suspend_or_defer
from django_durable.worker.background_loop import Job
from django_durable.worker.unwritten_results import (
    LockedWrites,
    UnwrittenCheckpoint,
    UnwrittenOutcome,
    Write,
    WriteQueue,
    end_a_fork,
    is_unstorable,
)

LAST_RESORT = 60.0  # seconds until a run is tried again whose outcome could not be stored in any form
PAUSE_AT_THE_END = 0.1
SPARE = 1.0  # seconds of a shutdown that are kept for other writes, not spent on locked rows

logger = logging.getLogger("django_durable.worker")


class ResultWriter(Job):
    """The recorder that all slots share. It calls `wake` when there is something to write."""

    name = "recorder"
    blocks = False

    def __init__(self, using: str, wake: Callable[[], None] = lambda: None) -> None:
        self.using = using
        self.wake = wake
        self.is_waited_for = False  # a body may wait for a checkpoint
        self._writes: WriteQueue[Write] = WriteQueue(self._write, self._refuse, attrgetter("size"))
        self._locked: LockedWrites[Write] = LockedWrites()
        self._unstorable: dict[Fence, Exception] = {}
        self._pid = os.getpid()
        self._give_up_at = math.inf
        self._is_closed = False
        self._claim: UnlimitedClaim | None = None
        self._claimed: list[Run] | None = None

    def hand_over(self, checkpoint: Checkpoint) -> Receipt:
        """Queue a checkpoint for the next batch; raises Superseded once the writer is closed."""
        end_a_fork(self._pid)
        if self._is_closed:
            raise Superseded(checkpoint.fence)
        write = UnwrittenCheckpoint(checkpoint, self._pid)
        self._writes.append(write)
        self.is_waited_for = True
        self.wake()
        return write

    def end(self, ending: Ending, then: Ended) -> None:
        """Queue an outcome. `then` is called on the writer's thread once it is written or refused."""
        end_a_fork(self._pid)
        if self._is_closed or isinstance(ending.outcome, NoLongerOwned):
            then(False)
        else:
            self._writes.append(UnwrittenOutcome(ending, then))
            self.wake()

    @property
    def backlog(self) -> int:
        """How many writes were handed over and are not committed yet."""
        return len(self._writes) + len(self._locked)

    def tick(self) -> float:
        self.write()
        return self.due_in

    @property
    def due_in(self) -> float:
        """Seconds until there is something to write."""
        return 0.0 if self._writes else self._locked.due_in(time.monotonic())

    def write(self, claim: UnlimitedClaim | None = None) -> list[Run] | None:
        """Write all pending results, and send `claim` with the first batch.

        Returns the claimed runs, or None if the claim was not sent or took nothing.
        """
        self._is_closed = self.is_waited_for = False
        self._claim, self._claimed = claim, None
        self._flush()
        return self._claimed

    def give_up_at(self, instant: float) -> None:
        """Set the monotonic time at which `finish` stops retrying writes."""
        self._give_up_at = instant

    def finish(self) -> None:
        """Write the remaining results. Later writes are refused as superseded."""
        self._is_closed = True
        while self.backlog:
            try:
                self._flush()
            except Error:
                if time.monotonic() > self._give_up_at:
                    raise
                hang_up(self.using)
                time.sleep(PAUSE_AT_THE_END)
            else:
                self._wait_for_locks()

    def _wait_for_locks(self) -> None:
        if self._writes or not self._locked:
            return
        if time.monotonic() > self._give_up_at - SPARE:
            self._leave_the_locked()
        else:
            time.sleep(min(self._locked.due_in(time.monotonic()), PAUSE_AT_THE_END))

    def _leave_the_locked(self) -> None:
        left = self._locked.take()
        extra = {"event": "left_locked", "writes": len(left)}
        logger.warning("%d writes are left, as other transactions hold their rows", len(left), extra=extra)
        for write in left:
            write.answer(False)

    def _flush(self) -> None:
        if self._locked:
            self._writes.put_first(self._locked.take(time.monotonic()))
        self._writes.flush(len(self._writes))

    def _write(self, some: Sequence[Write]) -> Sequence[Write]:
        """Send a batch. A write waits if an earlier one of its execution is waiting for a lock."""
        if self._unstorable:
            self._fail_unstorable(some)
        behind = [write for write in some if self._locked.holds(write.fence)] if self._locked else []
        claim, self._claim = self._claim, None
        first = [write for write in some if write not in behind] if behind else some
        left, claimed = send(first, self._locked, self.using, claim)
        self._claimed = claimed or self._claimed
        for write in behind:
            self._locked.put(write.fence, write, time.monotonic())
        return left

    def _refuse(self, write: Write, error: Exception) -> None:
        self._locked.forget(write.fence)
        if isinstance(write, UnwrittenCheckpoint):
            self._unstorable[write.fence] = error
            write.refuse(error)
        else:
            self._refuse_ending(write, error)

    def _fail_unstorable(self, some: Sequence[Write]) -> None:
        """Turn a success into a failure if the run's last checkpoint could not be stored."""
        for write in some:
            if isinstance(write, UnwrittenOutcome) and write.fence in self._unstorable:
                error = self._unstorable.pop(write.fence)
                if isinstance(write.ending.outcome, Completed):
                    write.ending = Ending(write.fence, Failed(serializer.encode_error(error)))

    def _refuse_ending(self, write: UnwrittenOutcome, error: Exception) -> None:
        fence = write.fence
        extra = {"event": "unstorable", "workflow_id": fence.workflow_id}
        logger.error("the outcome of workflow %r cannot be stored: %s", fence.workflow_id, error, extra=extra)
        for outcome in (Failed(serializer.encode_error(error)), Deferred(LAST_RESORT, keeps_position=True)):
            try:
                return self._write_instead(UnwrittenOutcome(Ending(fence, outcome), write.then))
            except Error as refused:
                if not is_unstorable(refused):
                    raise
                logger.error("nor can %s: %s", type(outcome).__name__, refused, extra=extra)
        write.answer(False)

    def _write_instead(self, write: UnwrittenOutcome) -> None:
        left: Sequence[Write] = [write]
        while left:
            left, _ = send(left, self._locked, self.using)


def send(
    some: Sequence[Write], locked: LockedWrites[Write], using: str, claim: UnlimitedClaim | None = None
) -> tuple[Sequence[Write], list[Run] | None]:
    """Write the first group of results in one transaction, and set aside writes to locked rows.

    Returns the remaining writes, and the claimed runs if the claim was sent.
    """
    checkpoints = [write for write in some if isinstance(write, UnwrittenCheckpoint)]
    plain, awaited, leaving = _by_kind([write for write in some if isinstance(write, UnwrittenOutcome)])
    if checkpoints or plain:
        written = record_and_settle(
            [write.checkpoint for write in checkpoints], _endings(plain), using, claim
        )
        if len(written.steps) + len(written.ended) == len(some) and not locked:
            for each in some:
                each.answer(True)
            return [], written.claimed
        for index, write in enumerate(checkpoints):
            _answer(write, index in written.steps, written, locked)
        return [*_answer_endings(plain, written, locked), *awaited, *leaving], written.claimed
    if awaited:
        _answer_endings(awaited, settle_awaited(_endings(awaited), using), locked)
        return leaving, None
    if leaving:
        _answer_endings(leaving, suspend_or_defer(_endings(leaving), using), locked)
    return [], None


def _by_kind(
    some: list[UnwrittenOutcome],
) -> tuple[list[UnwrittenOutcome], list[UnwrittenOutcome], list[UnwrittenOutcome]]:
    """Split outcomes into plain ones, ones with waiters or signal receivers, and waits or deferrals."""
    is_signalled = has_receivers()
    plain: list[UnwrittenOutcome] = []
    awaited: list[UnwrittenOutcome] = []
    leaving: list[UnwrittenOutcome] = []
    for write in some:
        kind = leaving if write.leaves_the_worker else awaited if is_signalled or write.is_awaited else plain
        kind.append(write)
    return plain, awaited, leaving


def _endings(some: list[UnwrittenOutcome]) -> list[Ending]:
    return [write.ending for write in some]


def _answer_endings(
    some: list[UnwrittenOutcome], written: BatchResult, locked: LockedWrites[Write]
) -> list[UnwrittenOutcome]:
    """Report each write's result. Returns the outcomes that need a transaction that wakes waiters."""
    left: list[UnwrittenOutcome] = []
    for write in some:
        if write.fence in written.awaited:
            write.is_awaited = True
            left.append(write)
        else:
            _answer(write, write.fence in written.ended, written, locked)
    return left


def _answer(write: Write, held: bool, written: BatchResult, locked: LockedWrites[Write]) -> None:
    if not held and write.fence in written.locked:
        locked.put(write.fence, write, time.monotonic())
        return
    if locked:
        locked.forget(write.fence)
    write.answer(held)
