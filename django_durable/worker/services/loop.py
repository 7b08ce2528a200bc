"""The worker's main cycle: write results, poll the queues, claim runs, start them, and wait.

`WorkerLoop.tick()` is one round. A `ServiceThread` calls it, sleeps for the returned number of seconds or
until it is woken, and calls it again.

One batch of runs executes while the results of the previous batch are written. When the queues have a
backlog, the results are committed in one transaction with the next claim. If runs take only milliseconds, the
worker also claims more runs than it has free slots, so that no slot is idle, and collects results briefly.
"""

import time
from collections.abc import Sequence

from django_durable.database import statements
from django_durable.database.statements import Rows, Statement
from django_durable.worker.pool.slots import ClaimAhead, Slots
from django_durable.worker.services.base import Service
from django_durable.worker.services.poller import CommittedClaim, Poller
from django_durable.worker.services.writer import OUTCOME_INTERVAL, ResultWriter


class WorkerLoop(Service):
    """Writes the results of all of a worker's runs, and claims its next runs."""

    name = "claims and results"

    def __init__(self, writer: ResultWriter, poller: Poller, slots: Slots) -> None:
        self.writer = writer
        self.poller = poller
        self.slots = slots
        self._claim_ahead = ClaimAhead(slots)
        self._last_batch_claim: BatchClaim | None = None
        self._is_gathering = False
        self._is_tick_requested = False  # by another thread, since the last tick began

    def tick(self) -> float:
        """Do one round: write the pending results, poll the queues, claim runs and start them.

        Return the seconds that `ServiceThread` waits before it repeats the round, unless it is woken earlier.
        """
        self._is_tick_requested = False

        # Let more results gather, but never twice in a row.
        self._is_gathering = self._may_gather and not self._is_gathering
        if self._is_gathering:
            return OUTCOME_INTERVAL

        # Write the results. If a queue is known to have work, the same transaction claims from it.
        has_filled_slots = False
        if self.writer.backlog:
            has_filled_slots = self._write_and_claim()

        # Poll the queues, claim from those with work, and start the runs, unless the slots were just filled.
        until_poll = self.poller.timing.until_next_poll if has_filled_slots else 0.0
        can_skip_poll = until_poll > 0 and not self.poller.has_several_backlogs
        if not can_skip_poll:
            until_poll = self.poller.poll_and_claim()

        # If there is more work than this worker can take, call others.
        until_call = self.poller.call_others()

        # Return the runs that were claimed ahead to their queues if they have waited too long for a slot.
        until_stall_check = self._claim_ahead.release_stalled(time.monotonic())

        # Wait for the next poll, the next write, or the next check for such runs.
        until_write = self.writer.due_in
        return min(until_poll, until_call, until_write, until_stall_check)

    def finish(self) -> None:
        self.writer.finish()

    @property
    def _may_gather(self) -> bool:
        """Whether to put off writing results, in order to collect a larger batch."""
        if self.writer.is_waited_for:
            return False
        return self._claim_ahead.keeps_slots_busy and self.writer.reporter.due_in > 0

    def request_tick(self) -> None:
        """Wake the worker's loop to write results and claim runs, unless it is collecting a larger batch."""
        if self._is_tick_requested or (self._is_gathering and self._may_gather):
            return
        self._is_tick_requested = True
        self.wake()

    def _write_and_claim(self) -> bool:
        """Write the pending results, claim runs in the same transaction if possible, and start those runs.

        Return whether the claim got all the runs that it asked for and its queue has more.
        """
        self._claim_ahead.throughput.record(self.slots.ended, time.monotonic())
        if self._last_batch_claim is not None and self._last_batch_claim.has_failed:
            # Write without a claim this time, so that a failing claim can't hold the results back.
            self._last_batch_claim = None
            self.writer.write()
            return False

        batch_claim = BatchClaim(self.poller, self._claim_ahead, self.writer.using)
        self._last_batch_claim = batch_claim
        try:
            self.writer.write(batch_claim.send_with, is_busy=bool(self.slots.unstarted))
            if batch_claim.committed is None and self.writer.has_receivers():
                batch_claim.send_with(())  # With signal receivers, the claim needs its own transaction.
        finally:
            # Start the runs only now, because the results have freed the slots for them.
            has_filled_slots = batch_claim.start_runs()
        return has_filled_slots


class BatchClaim:
    """A claim that shares its transaction with a batch of writes, which saves a round trip and a commit."""

    def __init__(self, poller: Poller, claim_ahead: ClaimAhead, using: str) -> None:
        self.committed: CommittedClaim | None = None  # until its runs are started
        self.has_failed = False
        self._poller = poller
        self._claim_ahead = claim_ahead
        self._using = using

    def send_with(self, batch: Sequence[Statement]) -> list[Rows]:
        """Commit the batch of writes, together with a claim if the poller chooses one.

        Return the result rows of each statement in the batch.
        """
        claim = self._poller.choose_claim(self._claim_ahead.count, is_alone=not batch)
        if claim is None:
            return statements.fetch_all(batch, self._using) if batch else []
        try:
            self.committed = claim.send(batch)
        except BaseException:
            self.has_failed = True
            self._poller.stray_runs.search_soon()
            raise
        return list(self.committed.result.batch_rows)

    def start_runs(self) -> bool:
        """Start the runs that were claimed together with the batch of writes, if any.

        Return True if the claim got as many runs as it asked for and more are waiting in the queue.
        """
        if self.committed is None:
            return False
        committed = self.committed
        self.committed = None
        self._poller.start_runs(committed)
        claim, result, _ = committed
        if claim.runs_ahead and result.runs:
            self._claim_ahead.claimed_at = time.monotonic()
        wanted = max(claim.slots + claim.runs_ahead, 1)
        return result.has_more and len(result.runs) >= wanted
