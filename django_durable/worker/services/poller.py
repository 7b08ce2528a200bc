"""Polls the queues of a worker, and claims runs for its free slots.

Each queue has its own polling interval. Notifications and wake-ups cause additional polls (see `timing`).

One batch of bodies runs while the results of the previous batch are written. When there is a backlog, a
single result doesn't wake the thread. It waits briefly for other results, and they are all written together
with one claim. If runs take only milliseconds, the worker claims more runs than it has free slots, so that no
slot is idle.

The poller also adopts runs that this worker owns but is not executing. Such runs appear when the response to
a claim is lost, when a failover loses the outcome of a run, and when a claim is revoked because a failover
lost some of its records.
"""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import NamedTuple
from uuid import UUID

from django_durable.claims.claimer import Claimer, ClaimResult
from django_durable.claims.identity import WorkerIdentity
from django_durable.claims.transaction import UnlimitedClaim
from django_durable.core.run import Run
from django_durable.database import statements
from django_durable.database.errors import get_sqlstate, is_connection_lost, is_unavailable
from django_durable.database.statements import Rows, Statement, text_array, uuid_array
from django_durable.worker.pool.slots import ClaimAhead, Slots
from django_durable.worker.services.base import Job
from django_durable.worker.services.heartbeat import Heartbeat
from django_durable.worker.services.timing import (
    FOLLOW_UP,
    SHORTEST_INTERVAL,
    SOON,
    PollTimer,
    QueueState,
    ServedQueues,
    jitter,
)
from django_durable.worker.services.writer import ResultWriter
from django_durable.worker.wakeups import Wakeup

LEARN_WAKES = 1.0  # seconds; less than the shortest wait of a suspended run
VERSION_HOLDS = 10.0  # seconds between checks of whether this app version is the newest

GATHER = 0.005  # seconds to wait for more results, as a batch costs little more to write than one result
ENOUGH = 5  # Stop gathering results once one slot in this many is free.

RECHECK_DELAY = 1.0  # minimum seconds between two searches for stray runs
FOUND = "Continuing %d runs whose claim was not answered or whose latest commits were lost"

logger = logging.getLogger("django_durable.worker")


class FullPoll(NamedTuple):
    """The sequence number of a poll of all queues, and whether it found work."""

    number: int
    found: bool


class Poller:
    """Polls and claims in `tick()`. When other threads report a change, it calls `wake` to request a tick."""

    def __init__(
        self,
        served_queues: ServedQueues,
        slots: Slots,
        heartbeat: Heartbeat,
        *,
        wake: Callable[[], None],
        admit: Callable[[list[Run]], list[Run]] = lambda runs: runs,
        on_claimed: Callable[[list[Run]], None] = lambda runs: None,
        on_lost_answer: Callable[[], None] = lambda: None,
        on_ready: Callable[[str], None] = lambda queue: None,
        may_begin: Callable[[], bool] = lambda: True,
    ) -> None:
        self.served_queues = served_queues
        self.slots = slots
        self.heartbeat = heartbeat
        self.wake = wake
        self.admit = admit
        self.on_claimed = on_claimed
        self.on_lost_answer = on_lost_answer
        self.on_ready = on_ready
        self.may_begin = may_begin
        self.timer = PollTimer()
        self.last_full_poll = FullPoll(0, True)
        self._wanted_full_poll = 0
        self._queues: dict[str, QueueState] = {}  # in round-robin order
        self._claimer: Claimer | None = None
        self._version_holds_until = 0.0
        self._notices = Wakeup()
        self._is_short_of_slots = False
        self._is_closed = False

    def notice(self) -> None:
        """Poll soon, as runs may be ready."""
        self._notices.set()
        self.wake()

    def slot_freed(self) -> None:
        if self._is_short_of_slots:
            self._is_short_of_slots = False
            self.wake()

    def expect_work(self, queue: str, ready: int = 0) -> None:
        """Claim from a queue without a poll, because this worker is making runs of it ready.

        Call this on the poller's thread. Before a batch, it lets the claim that is sent with the batch take
        these runs. After the commit, `ready` is their number. The other workers are then notified, unless
        this worker claims as many runs at once.
        """
        for _ in range(ready):
            self.on_ready(queue)
        state = self._queues.get(queue)
        if state is None or self._claimer is None:
            return
        state.has_backlog = True
        self._claimer.hints.expect_woken(queue)

    def run_ended(self, queue: str, limit_key: str | None) -> None:
        """Claim again from the queues that were held back by a limit that this run counted toward."""
        queues = self._queues
        state = queues.get(queue)
        waiting = [] if state is None or not state.is_limited else [state]
        if limit_key is not None:
            waiting += [other for other in queues.values() if other.waits_for_key(limit_key)]
        for state in waiting:
            state.is_limited, state.has_backlog = False, True
        if waiting:
            self.wake()

    def shares_places(self, queue: str) -> bool:
        """Return whether the last claim found that this queue has a concurrency limit across all workers."""
        limits = None if self._claimer is None else self._claimer.hints.limits.get(queue)
        return limits is not None and limits.has_fleet_concurrency

    def run_waits(self) -> None:
        """Poll shortly to learn when a suspended run wakes. One poll covers all suspended runs."""
        if self.timer.expect_wake(time.monotonic() + LEARN_WAKES):
            self.wake()

    def poll_all(self) -> int:
        """Request a poll of every queue, and return the number that `last_full_poll` will then have."""
        self._wanted_full_poll += 1
        self.wake()
        return self._wanted_full_poll

    def close(self) -> None:
        """Stop claiming runs."""
        self._is_closed = True

    @property
    def executor(self) -> UUID | None:
        """The executor id to claim runs under, or None if this worker must not claim now."""
        return None if self._is_closed else self.heartbeat.executor

    def tick(self) -> float:
        """Poll the queues that are due and claim runs. Return the seconds until the next tick."""
        executor = self.executor
        if executor is None:
            return math.inf
        if not self.may_begin():
            return SOON
        self._is_short_of_slots = True  # Set this before the check, so that no wake-up is lost.
        # Keep polling while runs claimed ahead fill the slots, so that work in other queues is still found.
        if not (self._has_capacity or self.slots.unstarted):
            return math.inf
        wanted = self._wanted_full_poll
        is_full_poll = wanted > self.last_full_poll.number and self.served_queues.is_read
        self._follow_served_queues()
        claimer = self._claimer_of(executor)
        found = self._claim_at_notice(claimer) or self._claim_each(self._poll(is_full_poll, claimer), claimer)
        if is_full_poll:
            self.last_full_poll = FullPoll(wanted, found or bool(self._backlogged))
        return self._until_next_tick()

    def unlimited_claim(self, ahead: int) -> UnlimitedClaim | None:
        """Return a claim for the free slots and `ahead` more, if a queue has a backlog and no limits."""
        executor = self.executor
        if executor is None or not self.may_begin():
            return None
        backlogged = self._backlogged
        if not backlogged or backlogged[0].overdue <= time.monotonic():
            return None
        queue, count = backlogged[0].queue.name, max(self._capacity(backlogged[0], len(backlogged)), 0)
        count += 0 if self.slots.has_only_async_runs(queue) else ahead
        return self._claimer_of(executor).unlimited_claim(queue, count) if count > 0 else None

    def took(self, runs: list[Run], claim: UnlimitedClaim) -> None:
        """Dispatch the runs that an unlimited claim returned."""
        self.dispatch(runs, claim.slots)
        # A claim of only woken runs says nothing about queued runs, so assume that the backlog remains.
        count = len(runs) if claim.only_woken else claim.slots
        self._was_claimed(self._queues[claim.queue], ClaimResult(runs), count)

    @property
    def until_next_poll(self) -> float:
        """The seconds until the next poll is due."""
        if self._notices.is_set or self._wanted_full_poll > self.last_full_poll.number:
            return 0.0
        return self._until_planned_poll()

    @property
    def has_backlog(self) -> bool:
        """Whether any queue has work for a free slot."""
        return any(self.slots.capacity(state.queue.name) > 0 for state in self._backlogged)

    @property
    def _has_capacity(self) -> bool:
        # Even with no queues, a burst needs an empty poll before it can end.
        queues = self.served_queues.queues
        return not queues or any(self.slots.capacity(name) > 0 for name in queues)

    @property
    def _backlogged(self) -> list[QueueState]:
        return [state for state in self._queues.values() if state.has_backlog]

    def _follow_served_queues(self) -> None:
        served, is_listening = self.served_queues.queues, self.served_queues.is_listening()
        kept = {name: state for name, state in self._queues.items() if name in served}
        self._queues = kept | {name: QueueState(queue) for name, queue in served.items() if name not in kept}
        for name, state in self._queues.items():
            state.follow(served[name], is_listening=is_listening)

    def _claimer_of(self, executor: UUID) -> Claimer:
        """Return the claimer, updating its identity for the current lease, version and unknown workflows."""
        now, using = time.monotonic(), self.served_queues.using
        claimer = self._claimer = self._claimer or Claimer(executor, using)
        identity, skipped = claimer.identity, self.slots.runner.deferrals.skipped_names(now)
        if identity.executor != executor or identity.skipped != skipped or now > self._version_holds_until:
            claimer.identity = replace(WorkerIdentity.of(executor, using), skipped=skipped)
            self._version_holds_until = math.inf if claimer.identity.version is None else now + VERSION_HOLDS
        return claimer

    def _claim_at_notice(self, claimer: Claimer) -> bool:
        """Claim without polling if a notification can only refer to one queue.

        Return whether there was work.
        """
        if len(self._queues) != 1 or self.timer.backoff.length or not self._notices.wait(0):
            return False
        (state,) = self._queues.values()
        free = 0 if state.has_backlog or state.is_limited else self._capacity(state, 1)
        if free > 0 and self._claim(state, free, claimer):
            self.timer.pause(time.monotonic())
            return True
        self._notices.set()  # The notification was about something else, so leave it for a poll.
        return False

    def _poll(self, is_full_poll: bool, claimer: Claimer) -> list[QueueState]:
        """Poll the queues that are due. Return all queues that have work, in round-robin order."""
        ready: set[str] = set()
        if names := self._due_queues(is_full_poll):
            ready.update(claimer.queues_with_work(names))
            # All queues get the same jitter, so that they continue to be polled together.
            now, spread = time.monotonic(), jitter()
            for name in names:
                self._queues[name].was_polled(now)
                if name not in ready:
                    self._queues[name].was_empty(now, spread)
            if claimer.wakes:
                self.timer.expect_wake(now + max(min(claimer.wakes.values()), SHORTEST_INTERVAL))
        return [state for name, state in self._queues.items() if name in ready or state.has_backlog]

    def _due_queues(self, is_full_poll: bool) -> list[str]:
        now = time.monotonic()
        is_wake = self.timer.take_wake(now)
        if self._notices.wait(0) or is_wake:
            self.timer.noticed(now)
        is_noticed = self.timer.take_notice(now)
        for state in self._queues.values():
            if is_wake:  # The run that woke may be in any queue.
                state.overdue = now
            elif is_noticed:
                # Notifications arrive constantly under load, so throttle polls of a backlogged queue.
                state.overdue = min(state.overdue, state.polled_at + FOLLOW_UP)
        reasons = (now, is_full_poll or is_noticed, is_noticed or self.timer.take_follow_up(now))
        if not any(state.needs_poll(*reasons) for state in self._queues.values()):
            return []
        return [name for name, state in self._queues.items() if state.joins_poll(*reasons)]

    def _claim_each(self, with_work: list[QueueState], claimer: Claimer) -> bool:
        """Divide the free slots among these queues and claim runs. Return whether there was work."""
        found = False
        for index, state in enumerate(with_work):
            free = self._capacity(state, len(with_work) - index)
            if free > 0 and not self._is_closed:
                found |= self._claim(state, free, claimer)
        return found

    def _capacity(self, state: QueueState, sharers: int) -> int:
        free = self.slots.capacity(state.queue.name)
        if free <= 0:
            state.has_backlog = True
            return 0
        share = math.ceil(free / sharers)
        most = state.queue.worker_concurrency
        left = share if most is None else min(share, most - self.slots.counts.in_queue(state.queue.name))
        if left <= 0:
            state.reached_worker_limit()
        return left

    def _claim(self, state: QueueState, count: int, claimer: Claimer) -> bool:
        began = time.monotonic()
        try:
            result = claimer.claim(state.queue.name, count)
        except Exception as error:
            if get_sqlstate(error) is None or is_connection_lost(error):
                # The server didn't confirm a rollback, so the claim may have committed.
                self.on_lost_answer()
            if is_unavailable(error):
                raise
            return state.failed(error)
        self.dispatch(result.runs)
        if result.peer_at_work and not result.runs:
            state.met_a_peer()
            return True
        self._was_claimed(state, result, count)
        if state.stopped_by is not None:
            seconds = claimer.seconds_to_next_start(
                state.queue.name, state.stopped_by, time.monotonic() - began
            )
            if seconds is not None:
                state.poll_in(seconds)
        return bool(result.runs)

    def _was_claimed(self, state: QueueState, result: ClaimResult, count: int) -> None:
        state.was_claimed(result, count)
        if result.runs:
            self.timer.found(time.monotonic())
            queues = self._queues.copy()  # Work on a copy, because other threads read the dictionary.
            queues[state.queue.name] = queues.pop(state.queue.name)
            self._queues = queues

    def dispatch(self, runs: list[Run], ahead: int = 0) -> None:
        """Start claimed runs, of which `ahead` may wait for a slot."""
        if runs := self.admit(runs):
            # Start the runs first, so that they aren't stranded if the callback raises.
            self.slots.start(runs, ahead)
            self.on_claimed(runs)

    def _until_next_tick(self) -> float:
        if not self._has_capacity:
            return math.inf
        if self.has_backlog:
            return 0.0
        self._is_short_of_slots = bool(self._backlogged)
        return self._until_planned_poll()

    def _until_planned_poll(self) -> float:
        now = time.monotonic()
        due = min((state.due for state in self._queues.values() if not state.has_backlog), default=math.inf)
        return max(0.0, min(due, self.timer.next_at(now)) - now)


class WriteAndClaim(Job):
    """The job that writes the results of all of a worker's runs and sends its claims."""

    name = "claims and results"

    def __init__(self, writer: ResultWriter, poller: Poller, slots: Slots, wake: Callable[[], None]) -> None:
        self.writer = writer
        self.poller = poller
        self.slots = slots
        self.wake = wake
        self._ahead = ClaimAhead(slots)
        self._is_gathering = False
        self._is_called = False  # whether a tick was requested since the last one began
        self._goes_apart = False  # After an error, write and claim separately to find out which one fails.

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
        """Whether results can wait for a larger batch: no body is waiting for them, and more work exists."""
        if self.writer.is_waited_for or (self.slots.unstarted and self._ahead.count):
            return False
        return self.slots.has_few_slots(ENOUGH) and self.poller.has_backlog

    def request_tick(self) -> None:
        """Wake the thread, unless it has already been woken or is still gathering results."""
        if not (self._is_called or (self._is_gathering and self._may_gather)):
            self._is_called = True
            self.wake()

    def _write(self) -> bool:
        """Write the results, with a claim if possible. Return whether that claim was filled."""
        self._ahead.throughput.note(self.slots.ended, time.monotonic())
        ahead = self._ahead.count
        sent: list[tuple[list[Run], UnlimitedClaim]] = []

        def send(batch: Sequence[Statement]) -> list[Rows]:
            claim = self.poller.unlimited_claim(ahead)
            if claim is None:
                return statements.fetch_all(batch, self.writer.using)
            answers, runs = claim.send(batch, self.writer.using)
            sent.append((runs, claim))
            return answers

        goes_apart, self._goes_apart = self._goes_apart, True
        try:
            self.writer.write(None if goes_apart else send)
        except BaseException:
            if not goes_apart:
                self.poller.on_lost_answer()
            raise
        self._goes_apart = False
        if not sent:
            return False
        runs, claim = sent[0]
        if runs:
            self.poller.took(runs, claim)
            if ahead:
                self._ahead.claimed_at = time.monotonic()
        return len(runs) == claim.slots


class AdoptStrayRuns(Job):
    """Finds and executes runs that this worker owns but is not executing.

    It searches once per lease period, because a pooler can hide a failover, and sooner if there is a reason
    to. It must share a thread with the poller, or it would adopt the runs of a claim that is in progress.
    """

    name = "stray runs"

    def __init__(self, poller: Poller, using: str, lease: float, wake: Callable[[], None]) -> None:
        self.poller = poller
        self.using = using
        self.lease = lease
        self.wake = wake
        self._pause = lease
        self._searched_at = time.monotonic()

    def search_soon(self) -> None:
        """Search now, and again at growing intervals, as an unanswered commit may still be in progress."""
        self._pause = RECHECK_DELAY / 2
        self.wake()

    def tick(self) -> float:
        executor, now = self.poller.executor, time.monotonic()
        if executor is None or now < self._searched_at + RECHECK_DELAY:
            return max(self._pause, RECHECK_DELAY)
        self._searched_at = now
        if runs := adopt_stray_runs(executor, self.poller.slots.owned, self.using):
            logger.warning(FOUND, len(runs), extra={"event": "strays_found", "runs": len(runs)})
            self.poller.dispatch(runs)
        self._pause = min(self._pause * 2, self.lease)
        return self._pause


def adopt_stray_runs(executor: UUID, known: Sequence[Run], using: str) -> list[Run]:
    """Reclaim and return the executor's runs that are not in `known`."""
    params = {
        "executor": executor,
        "ids": text_array(run.id for run in known),
        "tokens": uuid_array(run.token for run in known),
    }
    return [Run(*row) for row in statements.fetch("update_adopted", params, using)]
