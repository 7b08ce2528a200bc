"""Polls a worker's queues for work, and claims runs for the worker's free slots.

`timing.PollTiming` decides when each queue is polled. If a PostgreSQL notification says that a particular
queue has new runs, the poller claims them without polling first. `AdoptStrayRuns` finds the runs whose claim
went unanswered.
"""

import logging
import math
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from datetime import datetime
from functools import partial
from typing import NamedTuple
from uuid import UUID

from django_durable.claims.claimer import Claimer, ClaimResult
from django_durable.claims.identity import WorkerIdentity
from django_durable.core.run import Run
from django_durable.database.errors import get_sqlstate, is_connection_lost, is_unavailable
from django_durable.database.statements import Statement
from django_durable.models import WorkflowStatus
from django_durable.worker.pool.admission import Suspects
from django_durable.worker.pool.slots import Slots
from django_durable.worker.services.base import Service
from django_durable.worker.services.heartbeat import Heartbeat
from django_durable.worker.services.listener import CapacityNotifier
from django_durable.worker.services.team import ALONE, CALL_GROWTH, LISTENING_INTERVAL, ResponseRole
from django_durable.worker.services.timing import (
    IDLE,
    SOON,
    WORKER_LIMIT,
    FullPoll,
    PollTiming,
    QueueState,
    ServedQueues,
)
from django_durable.worker.services.writer import ResultWriter

RECHECK_DELAY = 1.0  # minimum seconds between two searches for stray runs
FOUND = "Continuing %d runs whose claim was not answered or whose latest commits were lost"

logger = logging.getLogger("django_durable.worker")


class NextClaim(NamedTuple):
    """A planned request to claim runs from one queue. `send()` executes it.

    It asks for `slots` runs to start now, and `runs_ahead` more that will wait for a slot.
    """

    claimer: Claimer
    state: QueueState
    slots: int
    runs_ahead: int = 0
    count_slots: Callable[[], int] | None = None

    def send(self, batch: Sequence[Statement] = ()) -> CommittedClaim:
        began = time.monotonic()
        self.state.made_ready = 0
        result = self.claimer.claim(
            self.state.queue.name,
            self.slots,
            runs_ahead=self.runs_ahead,
            batch=batch,
            count_slots=self.count_slots,
        )
        return CommittedClaim(self, result, began)


class CommittedClaim(NamedTuple):
    """The result of claiming runs from a queue. This worker now owns those runs, and has to start them."""

    claim: NextClaim
    result: ClaimResult
    began: float  # on the monotonic clock


@dataclass(eq=False)
class Poller:
    """Finds the queues that have work, claims runs for the free slots, and starts them."""

    served_queues: ServedQueues
    slots: Slots
    writer: ResultWriter
    heartbeat: Heartbeat
    _: KW_ONLY
    lease: float = math.inf
    wake: Callable[[], None]  # wakes the thread of the worker's loop, on which the poller runs
    on_claimed: Callable[[list[Run]], None] = lambda runs: None
    may_begin: Callable[[], bool] = lambda: True

    def __post_init__(self) -> None:
        self.notifier = CapacityNotifier(self.served_queues.using)
        self.stray_runs = AdoptStrayRuns(
            self.slots, self.writer, self.lease, get_executor=lambda: self.executor, start=self._dispatch
        )
        self._suspects = Suspects(self.writer, lambda: self.slots.owned, flush=self.writer.write)
        self.timing = PollTiming(self.served_queues)
        self._claimer: Claimer | None = None
        self._check_version_at = 0.0
        self._wake_on_free_slot = False
        self._is_closed = False

    def poll_and_claim(self) -> float:
        """Poll the queues that are due, claim runs and start them. Return the seconds until the next call."""
        self.slots.host.paused_names = self.served_queues.paused_names
        executor = self.executor
        if executor is None:
            return math.inf
        self.timing.follow_served_queues()
        claimer = self._prepare_claimer(executor)
        self.timing.take_notifications(claimer)
        if not self._may_claim:
            return SOON
        self._wake_on_free_slot = True  # Set this before the check, so that no wake-up is lost.
        # Keep polling while runs claimed ahead fill the slots, so that work in other queues is still found.
        if not (self.has_capacity or self.slots.unstarted):
            return math.inf

        full_poll_number = self.timing.requested_full_poll
        is_full_poll = self.timing.wants_full_poll
        queues_with_work = self._poll(claimer, is_full_poll)
        found_work = self._claim_from_each(queues_with_work, claimer)
        if is_full_poll:
            self.timing.last_full_poll = FullPoll(full_poll_number, found_work or bool(self._backlogged))

        if not self.has_capacity:
            return math.inf
        has_work = bool(self._backlogged)
        self._wake_on_free_slot = has_work
        return 0.0 if has_work and self.has_backlog else self.timing.until_next_poll

    def choose_claim(self, runs_ahead: int, *, is_alone: bool = False) -> NextClaim | None:
        """Plan the next claim: which queue to take runs from, and how many. Return None for no claim.

        `runs_ahead` is the number of runs to claim ahead, beyond the free slots.
        """
        executor = self.executor
        states = self.timing.queues.values()
        if executor is None or not self._may_claim:
            return None
        claimer = self._prepare_claimer(executor)
        self.timing.take_notifications(claimer)
        if all(state.readiness == IDLE for state in states):
            return None
        ended = self._count_ended_runs(claimer)
        wanting = [
            each
            for each in states
            if each.readiness.has_backlog or (each.readiness.is_limited and ended[each.queue.name])
        ]
        if not wanting or wanting[0].next_poll_at <= time.monotonic():
            return None
        state = wanting[0]
        queue = state.queue.name
        count_slots = partial(self._count_slots, state, len(wanting), ended[queue])
        if runs_ahead and (not claimer.can_claim_ahead(queue) or self.slots.has_only_async_runs(queue)):
            runs_ahead = 0
        # Runs that end so quickly will probably free their slots again while the batch is being written.
        expects_slots = (
            ended[queue] and claimer.hints[queue].needs_plan and not self.slots.has_only_async_runs(queue)
        )
        claim = NextClaim(claimer, state, count_slots(), runs_ahead, count_slots)
        if is_alone:  # There is no batch of writes whose transaction the claim could share.
            return claim if runs_ahead else None
        has_room = claim.slots or runs_ahead or expects_slots
        return claim if has_room and claimer.can_share(queue) else None

    def start_runs(self, committed: CommittedClaim) -> None:
        """Start the runs that a claim took, and report its result to `timing`."""
        claim, result, began = committed
        max_waiting = claim.slots + claim.runs_ahead if claim.runs_ahead else 0
        self._dispatch(result.runs, max_waiting)
        if result.runs:
            self.timing.move_to_back(claim.state.queue.name)
        self.timing.record_claim(claim.claimer, claim.state, result, began)

    def call_others(self) -> float:
        """Call more workers to the queues that have work which this one has learned of, but can't take.

        Return the seconds until such a queue has to be checked again.
        """
        team = self.timing.team
        claimer = self._claimer
        if team.size == 1 or not team.is_listening or claimer is None or self.executor is None:
            return math.inf
        states = self.timing.queues
        names = [name for name, state in states.items() if self._may_leave_work(state, claimer)]
        if names:
            found = claimer.queues_with_work(names)
            self.timing.record_poll(claimer, names, found)
            for state in map(states.__getitem__, found):
                called = state.role.called if state.leads(team.size) else ALONE.called
                self.notifier.call(state.queue.name, called * CALL_GROWTH)
                state.role = ResponseRole(called, is_first=False)
                state.record_backlog()
                self._wake_on_free_slot = True
        times = [state.get_check_time(team.size) for state in states.values() if not self._can_take(state)]
        return max(min(times, default=math.inf) - time.monotonic(), 0.0)

    def _may_leave_work(self, state: QueueState, claimer: Claimer) -> bool:
        size = self.timing.team.size
        if state.leads(size) and (state.readiness.has_backlog or state.is_at_worker_limit(claimer)):
            return True
        return state.get_check_time(size) <= time.monotonic() and not self._can_take(state)

    def _can_take(self, state: QueueState) -> bool:
        return self.slots.capacity(state.queue.name) > 0 and self._may_claim

    def notify(self, queue: str | None = None, role: ResponseRole = ALONE) -> None:
        """Ask the poller to claim new runs from `queue`, or to poll all queues if it is None. Thread-safe."""
        if queue is None or queue in self.served_queues.queues:
            self.timing.notified[queue] = role
            self.wake()
        elif self.served_queues.serves(queue):
            self.served_queues.notify()  # The queue may be new, or no longer paused.

    def slot_freed(self) -> None:
        if self._wake_on_free_slot:
            self._wake_on_free_slot = False
            self.wake()

    def expect_work(self, queue: str, ready: int = 0) -> None:
        """Tell the poller that this worker is itself enqueuing or waking runs in `queue`."""
        # The writer calls this on the poller's thread: before a batch, so that its transaction can claim the
        # runs, and after the commit, with their number as `ready`.
        for _ in range(ready):
            self.notifier.queue_freed(queue)  # Other workers are told of any that this one doesn't claim.
        state = self.timing.queues.get(queue)
        if state is not None and self._claimer is not None:
            state.record_backlog()
            state.made_ready += ready
            self._claimer.expect_work(queue)

    def run_ended(self, queue: str, limit_key: str | None) -> None:
        """Note that a run has ended, which may free capacity under a concurrency limit.

        Resume claiming from the queues that this limit was blocking, and notify the other workers.
        """
        states = self.timing.queues
        for state in states.values() if limit_key is not None else [states.get(queue)]:
            if state is not None and state.waits_for(queue, limit_key):
                state.start_claiming()
                self.wake()
        limits = None if self._claimer is None else self._claimer.hints[queue].limits
        if limits is not None and limits.has_fleet_concurrency:
            self.notifier.queue_freed(queue)
        if limit_key is not None:
            self.notifier.limit_freed(limit_key)
        has_planned_poll = self.timing.record_end()
        if has_planned_poll:
            self.wake()

    def run_suspended(self, queue: str, until: datetime | None = None) -> None:
        """Schedule a poll of the queue, so that a run that was just suspended resumes on time."""
        has_planned_poll = self.timing.record_suspension(queue, until)
        if has_planned_poll:
            self.wake()

    def poll_all(self) -> int:
        """Request a poll of every queue, and return the request's sequence number.

        The poll is done once `timing.last_full_poll.number` has reached that number.
        """
        self.timing.requested_full_poll += 1
        self.wake()
        return self.timing.requested_full_poll

    def close(self) -> None:
        self._is_closed = True

    @property
    def executor(self) -> UUID | None:
        """The id of this worker's `Executor` row, or None if the worker must not claim runs now."""
        return None if self._is_closed else self.heartbeat.executor

    def _dispatch(self, runs: list[Run], max_waiting: int = 0) -> None:
        """Hand claimed runs to the slots. Up to `max_waiting` of them may wait for a free slot."""
        runs = self._suspects.admit(runs)
        if runs:
            # Start the runs first, so that they aren't stranded if the callback raises.
            self.slots.start(runs, max_waiting)
            self.notifier.record_claimed(runs)
            self.on_claimed(runs)

    @property
    def has_backlog(self) -> bool:
        """Whether any queue has work for a free slot."""
        return any(self.slots.capacity(state.queue.name) > 0 for state in self._backlogged)

    @property
    def has_several_backlogs(self) -> bool:
        return len(self._backlogged) > 1

    @property
    def _may_claim(self) -> bool:
        return self._suspects.allows_claims and self.may_begin()

    @property
    def has_capacity(self) -> bool:
        # Even with no queues, a burst needs an empty poll before it can end.
        queues = self.served_queues.queues
        return not queues or any(self.slots.capacity(name) > 0 for name in queues)

    @property
    def _backlogged(self) -> list[QueueState]:
        return [state for state in self.timing.queues.values() if state.readiness.has_backlog]

    def _prepare_claimer(self, executor: UUID) -> Claimer:
        """Return the `Claimer`, which sends this worker's claim queries, after bringing it up to date."""
        now = time.monotonic()
        using = self.served_queues.using
        if self._claimer is None:
            self._claimer = Claimer(executor, using)
        claimer = self._claimer
        paused = self.served_queues.paused_names
        if claimer.identity.paused != paused:
            claimer.identity = replace(claimer.identity, paused=paused)
            self.timing.notified[None] = ALONE
        identity = claimer.identity
        skipped = self.slots.runner.deferrals.skipped_names(now)
        if identity.executor != executor or identity.skipped != skipped or now > self._check_version_at:
            claimer.identity = replace(WorkerIdentity.load(executor, using), skipped=skipped, paused=paused)
            self._check_version_at = (
                math.inf if claimer.identity.version is None else now + LISTENING_INTERVAL
            )
        return claimer

    def _poll(self, claimer: Claimer, is_full_poll: bool) -> list[QueueState]:
        """Poll the queues that are due. Return all queues that have work, in round-robin order."""
        states = self.timing.queues
        names = list(states) if is_full_poll else self.timing.list_due_queues()
        found = []
        if names:
            found = claimer.queues_with_work(names)
            self.timing.record_poll(claimer, names, found)
        return [state for name, state in states.items() if state.readiness.has_backlog or name in found]

    def _claim_from_each(self, states: list[QueueState], claimer: Claimer) -> bool:
        """Divide the free slots among these queues and claim runs. Return whether there was work."""
        found = False
        for index, state in enumerate(states):
            # The claim from an earlier queue may have taken the last slot, or too many crash-prone runs.
            if self.slots.capacity(state.queue.name) <= 0 or not self._suspects.allows_claims:
                state.record_backlog()
                continue
            slots = self._count_slots(state, sharers=len(states) - index)
            if not slots:
                state.stop_claiming(WORKER_LIMIT)
            elif not self._is_closed:
                claim = NextClaim(claimer, state, slots)
                had_work = self._claim_and_start(claim)
                found = found or had_work
        return found

    def _count_ended_runs(self, claimer: Claimer) -> Counter[str]:
        """Count, by queue, the runs that have ended but whose outcomes aren't written yet.

        The counts matter only when claiming from a queue that has limits or fair scheduling. If no such queue
        has work, return an empty Counter.
        """
        busy = [name for name, state in self.timing.queues.items() if state.readiness != IDLE]
        if not any(claimer.hints[name].needs_plan for name in busy):
            return Counter()
        executions = self.slots.active.copy()
        return Counter(each.run.queue for each, phase in executions.items() if "ended" in phase)

    def _count_slots(self, state: QueueState, sharers: int, ended: int = 0) -> int:
        """Return how many free slots this queue gets when they are divided among `sharers` queues."""
        # `ended` counts this queue's finished runs whose outcomes will be committed with the claim.
        share = math.ceil(self.slots.capacity(state.queue.name, ended) / sharers)
        if (limit := state.queue.worker_concurrency) is not None:
            share = min(share, limit - self.slots.active.in_queue(state.queue.name) + ended)
        return max(share, 0)

    def _claim_and_start(self, claim: NextClaim) -> bool:
        """Claim runs and start them. Return whether the queue had work, even if another worker took it."""
        try:
            committed = claim.send()
        except Exception as error:
            if get_sqlstate(error) is None or is_connection_lost(error):
                # The server didn't confirm a rollback, so the claim may have committed.
                self.stray_runs.search_soon()
            if is_unavailable(error):
                raise
            return self.timing.record_failure(claim.state, error)
        self.start_runs(committed)
        result = committed.result
        return bool(result.runs) or result.found_limit_locked or result.leaves_capacity


@dataclass(eq=False)
class AdoptStrayRuns(Service):
    """A service that resumes stray runs, which this worker owns in the database but isn't executing.

    Strays arise when the response to a claim is lost, or when a database failover loses a run's latest
    writes. The service must share the poller's thread, or it could find runs that the poller is about to
    start.
    """

    name = "stray runs"

    slots: Slots
    writer: ResultWriter
    lease: float
    get_executor: Callable[[], UUID | None]
    start: Callable[[list[Run]], None]

    def __post_init__(self) -> None:
        self._pause = self.lease
        self._searched_at = time.monotonic()

    def search_soon(self) -> None:
        """Schedule a search for runs that the database assigns to this worker but that it isn't executing.

        The search is repeated at growing intervals, because a claim whose response was lost may still be
        committing.
        """
        self._pause = RECHECK_DELAY / 2
        self.wake()

    def tick(self) -> float:
        executor = self.get_executor()
        now = time.monotonic()
        if executor is None or now < self._searched_at + RECHECK_DELAY:
            return max(self._pause, RECHECK_DELAY)
        self._searched_at = now
        known = self.slots.owned
        self.writer.write()  # Finish pending releases first, or their runs would look like strays.
        runs: list[Run] = WorkflowStatus.objects.db_manager(self.writer.using).adopt(executor, known)
        if runs:
            logger.warning(FOUND, len(runs), extra={"event": "strays_found", "runs": len(runs)})
            self.writer.note_interruptions(runs)
            self.start([run._replace(was_interrupted=True) for run in runs])
        # Keep searching once per lease period, because a failover behind a pooler can go unnoticed.
        self._pause = min(self._pause * 2, self.lease)
        return self._pause
