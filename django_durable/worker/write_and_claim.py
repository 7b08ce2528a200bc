"""Writes what runs hand over and claims the next ones, in one transaction where that can be.

The bodies of one batch run while the results of the last one are written. Where a line goes on, nobody is
woken for a single run: its result waits a moment for others, and is written with the claim for all of them.
Of runs that take less than a few milliseconds more are claimed than there are free slots, so that none rests.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable

from django_durable.worker.background_loop import Job
from django_durable.worker.poller import Poller
from django_durable.worker.result_writer import ResultWriter
from django_durable.worker.slots import Slots

GATHER = 0.005  # seconds for more runs to end: to write many costs little more than to write one
MANY = 100  # results that wait for no more, as runs go on while they are written
ENOUGH = 5  # one slot in so many is not waited for any longer
AHEAD = 0.1  # seconds of work that is claimed ahead: several times what a claim and a write take
MOST_AHEAD = 800
STALLED = 0.1  # seconds without an end, after which what was claimed ahead goes back for others to take


class WriteAndClaim(Job):
    """The one duty that speaks to the database for all runs of a worker."""

    name = "claims and results"

    def __init__(self, writer: ResultWriter, poller: Poller, slots: Slots, wake: Callable[[], None]) -> None:
        self.writer = writer
        self.poller = poller
        self.slots = slots
        self.wake = wake
        self._throughput = Throughput()
        self._is_gathering = False
        self._is_called = False  # since the last tick began
        self._goes_apart = False  # after an error, so that the next one tells whose it is
        self._ahead_since = math.inf  # when runs were claimed ahead, if any may be left of them

    def tick(self) -> float:
        self._is_called = False
        self._is_gathering = not self._is_gathering and self._may_gather
        if self._is_gathering:
            return GATHER
        if self.writer.backlog and self._write() and (until_next := self.poller.until_next_poll) > 0:
            return min(until_next, self.writer.rest, self._give_back_stalled())
        return min(self.poller.tick(), self.writer.rest, self._give_back_stalled())

    def finish(self) -> None:
        self.writer.finish()

    @property
    def _may_gather(self) -> bool:
        """Whether nobody waits for a write, and the slots have work or there is more for them in line."""
        if self.writer.is_waited_for:
            return False
        unbegun = self.slots.unbegun
        if unbegun:  # as many go on while the others are written
            return self.writer.backlog < min(unbegun, MANY)
        return self.slots.has_few_slots(ENOUGH) and self.poller.has_backlog

    def request_tick(self) -> None:
        """Wake the thread, unless it is woken already or still gathers results."""
        if not (self._is_called or (self._is_gathering and self._may_gather)):
            self._is_called = True
            self.wake()

    def _write(self) -> bool:
        """Whether a claim went along, and left more in line."""
        self._throughput.note(self.slots.unwritten, time.monotonic())
        ahead = self._ahead
        claim = None if self._goes_apart else self.poller.plain_claim(ahead)
        if claim is None:
            self.writer.write()
            self._goes_apart = False
            return False
        self._goes_apart = True
        try:
            runs = self.writer.write(claim)
        except BaseException:
            self.poller.unanswered.note_lost_answer()
            raise
        self._goes_apart = False
        if runs:
            self.poller.took(runs, claim)
            self._ahead_since = time.monotonic() if ahead else self._ahead_since
        return runs is not None and len(runs) == claim.slots

    @property
    def _ahead(self) -> int:
        if self.slots.most != math.inf:
            return 0
        return max(0, min(int(self._throughput.per_second * AHEAD), MOST_AHEAD) - self.slots.unbegun)

    def _give_back_stalled(self) -> float:
        """Seconds until there may be something to give back."""
        if self._ahead_since == math.inf or not self.slots.unbegun:
            self._ahead_since = math.inf
            return math.inf
        left = max(self._throughput.last_end, self._ahead_since) + STALLED - time.monotonic()
        if left <= 0:
            self.slots.give_back_unbegun()
        return max(left, 0.0)


class Throughput:
    """How many runs end in a second: the smaller of two measures, as a single one may be chance."""

    def __init__(self) -> None:
        self.last_end = -math.inf
        self._rates = (0.0, 0.0)

    @property
    def per_second(self) -> float:
        return min(self._rates)

    def note(self, ended: int, now: float) -> None:
        """So many ended since the last note."""
        if ended:
            self._rates = (self._rates[1], ended / max(now - self.last_end, 0.001))
            self.last_end = now
