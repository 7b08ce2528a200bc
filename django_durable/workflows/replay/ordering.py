"""Delivers the results of an async body's calls in the order in which they were recorded.

If all recorded calls returned immediately, branches could continue in a different order in each replay.
`ResultOrder` therefore holds each result back until the earlier ones are delivered, and gives the body time
to react between two results. It does so in the first execution as well as in replays. Unrecorded calls come
after all recorded ones.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from heapq import heappop, heappush
from itertools import count
from typing import NamedTuple

from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.workflows.replay.numbering import Numbering

TURNS = 24  # loop iterations for branches to get from a result to their next call
SKIP_AFTER = 0.1  # seconds to wait for an earlier recorded call, whose branch may still be busy
LAST = 1 << 62
LEAVING = LAST + 1  # the index of a branch that may suspend once all results are delivered
STARTS = "durable.enqueue"
TIMERS = ("durable.recv.timer", "durable.get_event.timer", "durable.result.timer")
SLEEP = "durable.sleep"
NEAR = 0.001  # seconds; more than the rounding error of a Unix time as a float


class Waiter(NamedTuple):
    order: int
    arrival: int
    is_next: asyncio.Future[None]


class ResultOrder:
    """Delivers results to an async body in their recorded order. Use it only on the event loop."""

    def __init__(self, history: Mapping[int, StoredCheckpoint], numbering: Numbering) -> None:
        ended = sorted(filter(_has_ended, history.values()), key=lambda row: (row.completed_at, row.step))
        self._indexes = {row.step: index for index, row in enumerate(ended)}
        self._starts = {row.step for row in ended if row.name == STARTS and row.error is None}
        self._undelivered = dict.fromkeys(range(len(ended)))  # in order
        self._numbering = numbering
        self._waiters: list[Waiter] = []
        self._awaiting_cancel: set[int] = set()
        self._arrivals = count()
        self._is_delivery_scheduled = False
        self._skip_timer: asyncio.TimerHandle | None = None

    def has(self, number: int) -> bool:
        """Return whether the history shows that the call has ended."""
        return number in self._indexes

    def get_index(self, numbers: Sequence[int]) -> int:
        """Return the index in the delivery order of the call that just took these numbers."""
        if len(numbers) == 1:
            return self._indexes.get(numbers[0], LAST)
        indexes = sorted(self._indexes[number] for number in numbers if number in self._indexes)
        only_started = bool(numbers) and numbers[0] in self._starts and numbers[1] not in self._indexes
        own = LAST if only_started or not indexes else indexes.pop()
        for index in indexes:
            self.delivered(index)
        return own

    def delivered(self, index: int) -> None:
        self._undelivered.pop(index, None)

    @contextmanager
    def until_given_up(self, index: int) -> Iterator[None]:
        """Hold back later results, without a timeout, while a call waits to be cancelled again."""
        self._awaiting_cancel.add(index)
        try:
            yield
        finally:
            self._awaiting_cancel.discard(index)
            self.delivered(index)
            self._schedule_delivery()

    async def turn(self, index: int = LAST) -> None:
        """Wait until all earlier results are delivered to the body."""
        if not self._numbering.body.tasks:  # Without tasks, calls are sequential.
            self.delivered(index)
            return
        if index >= LAST and not self._is_delivery_scheduled and not self._waiters and not self._undelivered:
            self._schedule_delivery()
            return
        waiter = Waiter(index, next(self._arrivals), asyncio.get_running_loop().create_future())
        heappush(self._waiters, waiter)
        self._schedule_delivery()
        try:
            await waiter.is_next
        finally:
            self.delivered(index)

    @property
    def _first_undelivered(self) -> int:
        return next(iter(self._undelivered), LEAVING)

    def _schedule_delivery(self) -> None:
        if self._skip_timer is not None:
            self._skip_timer.cancel()
            self._skip_timer = None
        if not self._is_delivery_scheduled:
            self._is_delivery_scheduled = True
            asyncio.get_running_loop().call_soon(self._deliver_after_turns, TURNS)

    def _deliver_after_turns(self, turns: int) -> None:
        loop = asyncio.get_running_loop()
        if turns:
            loop.call_soon(self._deliver_after_turns, turns - 1)
            return
        self._is_delivery_scheduled = False
        while self._waiters and self._waiters[0].is_next.done():  # The waiter was cancelled.
            heappop(self._waiters)
        if not self._waiters:
            return
        if self._first_undelivered < self._waiters[0].order:
            if self._first_undelivered not in self._awaiting_cancel:
                self._skip_timer = loop.call_later(SKIP_AFTER, self._skip_missing_calls)
            return
        first = heappop(self._waiters)
        first.is_next.set_result(None)
        if first.order == LEAVING:
            for waiter in self._waiters:
                if not waiter.is_next.done():
                    waiter.is_next.set_result(None)
            self._waiters.clear()
        self._schedule_delivery()

    def _skip_missing_calls(self) -> None:
        """Skip recorded calls that the body does not repeat, for example after a code change."""
        self._skip_timer = None
        first = self._waiters[0].order
        self._undelivered = dict.fromkeys(
            index for index in self._undelivered if index >= first or index in self._awaiting_cancel
        )
        self._schedule_delivery()


def _has_ended(row: StoredCheckpoint) -> bool:
    """Return whether the recorded call has ended. A sleep is recorded at its start and updated at its end."""
    if row.step < 0 or row.name in TIMERS:
        return False
    if row.name != SLEEP:
        return True
    return row.completed_at >= float(row.output or 0) - NEAR
