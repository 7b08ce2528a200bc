"""The worker's loop: write the results, poll, claim, start, wait. `WorkerLoop.tick()` is one round.

One batch of bodies runs while the results of the previous batch are written. When there is a backlog, a
single result doesn't wake the thread. It waits briefly for other results, and they are all written in one
transaction with the next claim. If runs take only milliseconds, the worker claims more runs than it has free
slots, so that no slot is idle.
"""

from __future__ import annotations

import math
import time
from collections.abc import Sequence

from django_durable.claims.claimer import ClaimResult
from django_durable.database import statements
from django_durable.database.statements import Rows, Statement
from django_durable.worker.pool.slots import ClaimAhead, Slots
from django_durable.worker.services.base import Job
from django_durable.worker.services.poller import NextClaim, Poller
from django_durable.worker.services.writer import OUTCOME_INTERVAL, ResultWriter

GATHER = 0.005  # seconds to wait for more results, as a batch costs little more to write than one result
ENOUGH = 5  # Stop gathering results once one slot in this many is free.


class WorkerLoop(Job):
    """The job that writes the results of all of a worker's runs and sends its claims."""

    name = "claims and results"

    def __init__(self, writer: ResultWriter, poller: Poller, slots: Slots) -> None:
        self.writer = writer
        self.poller = poller
        self.slots = slots
        self._ahead = ClaimAhead(slots)
        self._is_gathering = False
        self._is_called = False  # whether a tick was requested since the last one began
        self._sent: tuple[NextClaim, ClaimResult, float] | None = None
        self._has_failed = False

    def tick(self) -> float:
        self._is_called = False
        self._is_gathering = not self._is_gathering and self._may_gather
        if self._is_gathering:
            return OUTCOME_INTERVAL if self._ahead.keeps_slots_busy else GATHER
        # After a full claim, let more slots become free before the next one.
        is_full = self.writer.backlog and self._write() and not self.poller.has_several_backlogs
        until_next = (self.poller.until_next_poll if is_full else 0.0) or self.poller.poll_and_claim()
        return min(until_next, self.writer.due_in, self._ahead.release_stalled(time.monotonic()))

    def finish(self) -> None:
        self.writer.finish()

    @property
    def _may_gather(self) -> bool:
        """Whether results can wait for a larger batch: no body is waiting for them, and more work exists."""
        if self.writer.is_waited_for:
            return False
        if self._ahead.keeps_slots_busy:
            return True
        if self.slots.unstarted and self._ahead.count:
            # Under a limit, these quick runs were only just claimed. If their results were written apart from
            # the earlier ones, each claim from now on would get only a part of the limit's capacity.
            return self._ahead.claimed_at == math.inf and self.poller.is_limited
        return self.slots.has_few_slots(ENOUGH) and self.poller.has_backlog

    def request_tick(self) -> None:
        """Wake the thread, unless it has already been woken or is still gathering results."""
        if not (self._is_called or (self._is_gathering and self._may_gather)):
            self._is_called = True
            self.wake()

    def _write(self) -> bool:
        """Write the results, with a claim if possible. Return whether that claim filled its slots."""
        self._ahead.throughput.record(self.slots.ended, time.monotonic())
        # After an error, write without a claim, so that a failing claim can't hold the results back.
        send, self._has_failed = None if self._has_failed else self._send, False
        try:
            self.writer.write(send, is_busy=bool(self.slots.unstarted))
            if send is not None and self._sent is None and self.writer.has_receivers():
                send(())  # Signal receivers kept the claim out of the batch, but it can still claim ahead.
        finally:
            # Start the runs only now, because the results have freed the slots for them.
            sent, self._sent = self._sent, None
            if sent is not None:
                self.poller.finish_claim(*sent)
        if sent is None:
            return False
        claim, result, _ = sent
        if claim.ahead and result.runs:
            self._ahead.claimed_at = time.monotonic()
        return result.has_more and len(result.runs) >= max(claim.slots + claim.ahead, 1)

    def _send(self, batch: Sequence[Statement]) -> list[Rows]:
        """Send a batch and the next claim in one transaction. Return the batch's rows after the commit."""
        began, claim = time.monotonic(), self.poller.choose_claim(self._ahead.count, is_alone=not batch)
        if claim is None:
            return statements.fetch_all(batch, self.writer.using) if batch else []
        claim.state.made_ready = 0
        try:
            result = claim.claimer.claim(
                claim.state.queue.name,
                claim.slots,
                ahead=claim.ahead,
                batch=batch,
                count_slots=claim.count_slots,
            )
        except BaseException:
            self._has_failed = True
            self.poller.stray_runs.search_soon()
            raise
        self._sent = claim, result, began
        return list(result.batch_rows)
