"""Writes results and claims the next runs, in one transaction if possible.

One batch of bodies runs while the results of the last are written. With a backlog, a single result causes no
wake-up: it waits briefly for others, and all are written with one claim. If runs take only milliseconds, the
worker claims more than it has free slots, so that no slot is idle.
"""

from __future__ import annotations

import time
from collections.abc import Callable

from django_durable.worker.background_loop import Job
from django_durable.worker.claim_ahead import ClaimAhead
from django_durable.worker.poller import Poller
from django_durable.worker.result_writer import ResultWriter
from django_durable.worker.slots import Slots

GATHER = 0.005  # seconds for more runs to end: to write many costs little more than to write one
ENOUGH = 5  # stop gathering once one slot in this many is free


class WriteAndClaim(Job):
    """The job that sends the claims and results of all runs of a worker."""

    name = "claims and results"

    def __init__(self, writer: ResultWriter, poller: Poller, slots: Slots, wake: Callable[[], None]) -> None:
        self.writer = writer
        self.poller = poller
        self.slots = slots
        self.wake = wake
        self._ahead = ClaimAhead(slots)
        self._is_gathering = False
        self._is_called = False  # whether a tick was requested since the last one began
        self._goes_apart = False  # after an error, write and claim separately to see which fails

    def tick(self) -> float:
        self._is_called = False
        self._is_gathering = not self._is_gathering and self._may_gather
        if self._is_gathering:
            return GATHER
        if self.writer.backlog and self._write() and (until_next := self.poller.until_next_poll) > 0:
            return min(until_next, self.writer.due_in, self._ahead.release_stalled(time.monotonic()))
        return min(self.poller.tick(), self.writer.due_in, self._ahead.release_stalled(time.monotonic()))

    def finish(self) -> None:
        self.writer.finish()

    @property
    def _may_gather(self) -> bool:
        """Whether results can wait for a larger batch: no body waits for them, and there is more work."""
        if self.writer.is_waited_for or (self.slots.unstarted and self._ahead.count):
            return False
        return self.slots.has_few_slots(ENOUGH) and self.poller.has_backlog

    def request_tick(self) -> None:
        """Wake the thread, unless it is woken already or still gathers results."""
        if not (self._is_called or (self._is_gathering and self._may_gather)):
            self._is_called = True
            self.wake()

    def _write(self) -> bool:
        """Write the results, with a claim if possible. Returns whether that claim was filled."""
        self._ahead.throughput.note(self.slots.ended, time.monotonic())
        ahead = self._ahead.count
        claim = None if self._goes_apart else self.poller.unlimited_claim(ahead)
        if claim is None:
            self.writer.write()
            self._goes_apart = False
            return False
        self._goes_apart = True
        try:
            runs = self.writer.write(claim)
        except BaseException:
            self.poller.on_lost_answer()
            raise
        self._goes_apart = False
        if runs:
            self.poller.took(runs, claim)
            if ahead:
                self._ahead.claimed_at = time.monotonic()
        return runs is not None and len(runs) == claim.slots
