"""Claims for the free slots: one thread and one connection ask for all queues of the process together.

Each queue is asked at its own interval, all that are due in one question, and seldom where notices arrive.
A notice is answered at once; what follows a find is looked for a few times more. A queue whose last claim
filled the free slots is claimed from again, unasked; it is asked for once an interval, for runs that woke.
"""

from __future__ import annotations

import math
import time
from collections import deque
from collections.abc import Callable, Sequence

from django_durable.claimed_run import Run
from django_durable.claims.claim_runs import Claimer, ClaimResult
from django_durable.claims.unlimited_queue import PlainClaim
from django_durable.database.error_codes import code_of, succeeds_later, tells_of_the_line
from django_durable.worker.background_loop import Job
from django_durable.worker.lease import Heartbeat
from django_durable.worker.lost_answers import UnansweredClaims
from django_durable.worker.served_queues import SHORTEST, FullPoll, KeptClaimer, QueueState, ServedQueues
from django_durable.worker.slots import Slots
from django_durable.worker.thread_events import Wakeup
from django_durable.worker.when_to_poll import FOLLOW_UP, SOON, PollTimer, jitter

LEARN_WAKES = 1.0  # seconds: less than the shortest wait in the table


class Poller(Job):
    """Asks, claims, dispatches. The other methods only say what changed, from any thread."""

    name = "poller"

    def __init__(self, served_queues: ServedQueues, pool: Slots, heartbeat: Heartbeat, using: str) -> None:
        self.served_queues = served_queues
        self.pool = pool
        self.heartbeat = heartbeat
        self.wake: Callable[[], None] = lambda: None
        self.give_back: Callable[[list[Run]], None] = lambda runs: None
        self.on_dispatch: Callable[[list[Run]], None] = lambda runs: None
        self.may_begin: Callable[[], bool] = lambda: True
        self.hears: Callable[[], bool] = lambda: False
        self.last_full_poll = FullPoll(0, True)
        self._queues: dict[str, QueueState] = {}
        self._order: deque[str] = deque()
        self._claimer = KeptClaimer(using)
        self._unanswered = UnansweredClaims(using)
        self._wakes_at = math.inf
        self._timer = PollTimer()
        self._wanted_full_poll = 0
        self._notices = Wakeup()
        self._is_short_of_slots = False
        self._is_closed = False

    def set_worker_count(self, workers: int) -> None:
        """So many ask, this one too."""
        self._timer.set_worker_count(workers)

    def notice(self) -> None:
        """Something may be ready."""
        self._notices.set()
        self.wake()

    def slot_freed(self) -> None:
        if self._is_short_of_slots:
            self._is_short_of_slots = False
            self.wake()

    def run_ended(self, queue: str, limit_key: str | None) -> None:
        """What it took of limits is free again: in its queue, and for its key in others too."""
        state = self._queues.get(queue)
        waiting = [] if state is None or not state.is_limited else [state]
        if limit_key is not None:
            waiting += [other for other in list(self._queues.values()) if other.waits_for_key(limit_key)]
        for state in waiting:
            state.is_limited, state.has_backlog = False, True
        if waiting:
            self.wake()

    def run_waits(self) -> None:
        """A run went to wait in the table; when it wakes is learned from there, once for all that do."""
        learn_at = time.monotonic() + LEARN_WAKES
        if learn_at < self._wakes_at:
            self._wakes_at = learn_at
            self.wake()

    def look(self) -> int:
        """Ask for every queue now, due or not; `last_look` gets the number returned here."""
        self._wanted_full_poll += 1
        self.wake()
        return self._wanted_full_poll

    def close(self) -> None:
        """Claim no more."""
        self._is_closed = True

    def tick(self) -> float:
        executor = self.heartbeat.executor
        if self._is_closed or executor is None:
            return math.inf
        if not self.may_begin():
            return SOON
        self._is_short_of_slots = True  # before looking: a slot that frees meanwhile must wake
        if not self._has_room:
            return math.inf
        wanted = self._wanted_full_poll
        is_full_poll = wanted > self.last_full_poll.number and self.served_queues.is_read
        self._follow_served_queues()
        self._dispatch(self._unanswered.look(executor, self.pool.owned))
        claimer = self._claimer.of(executor)
        found = self._claim_at_notice(claimer) or self._serve(self._with_work(is_full_poll, claimer), claimer)
        if is_full_poll:
            self.last_full_poll = FullPoll(wanted, found or bool(self._backlogged))
        return self._rest()

    @property
    def _has_room(self) -> bool:
        return any(self.pool.room(name) > 0 for name in self.served_queues.queues)

    @property
    def _backlogged(self) -> list[str]:
        return [name for name, state in list(self._queues.items()) if state.has_backlog]

    def plain_claim(self, ahead: int) -> PlainClaim | None:
        """The next claim, if it is of a line that is known to go on and has nothing to plan.

        `ahead`: so many more than there are free slots.
        """
        executor = self.heartbeat.executor
        if self._is_closed or executor is None or not self.may_begin():
            return None
        backlogged = [self._queues[name] for name in self._order if self._queues[name].has_backlog]
        if not backlogged or backlogged[0].overdue <= time.monotonic():
            return None
        slots = max(self._room(backlogged[0], len(backlogged)), 0) + ahead
        queue = backlogged[0].queue.name
        return self._claimer.of(executor).plain_claim(queue, slots) if slots > 0 else None

    def took(self, runs: list[Run], claim: PlainClaim) -> None:
        """Dispatch what a plain claim took."""
        self._dispatch(runs, claim.slots)
        self._was_claimed(self._queues[claim.queue], ClaimResult(runs), claim.slots)

    def note_lost_answer(self) -> None:
        """A claim may be committed, though its answer did not arrive."""
        self._unanswered.note_lost_answer()

    @property
    def until_next_poll(self) -> float:
        """Seconds for which claims may go along with writes, and nothing else has to be asked."""
        if self._notices.is_set or self._wanted_full_poll > self.last_full_poll.number:
            return 0.0
        return max(0.0, self._next_poll() - time.monotonic())

    @property
    def has_backlog(self) -> bool:
        """Whether a queue has work for a slot that is free."""
        return any(self.pool.room(name) > 0 for name in self._backlogged)

    def _follow_served_queues(self) -> None:
        served, hears = self.served_queues.queues, self.hears()
        for name in self._queues.keys() - served.keys():
            del self._queues[name]
            self._order.remove(name)
        for name, queue in served.items():
            if name not in self._queues:
                self._queues[name] = QueueState(queue)
                self._order.append(name)
            self._queues[name].follow(queue, hears=hears)

    def _claim_at_notice(self, claimer: Claimer) -> bool:
        """Claim without a question where a notice can only mean one queue; whether anything was there."""
        if len(self._queues) != 1 or self._timer.patience.length or not self._notices.wait(0):
            return False
        (state,) = self._queues.values()
        free = 0 if state.has_backlog or state.is_limited else self._room(state, 1)
        if free > 0 and self._claim(state, free, claimer):
            return True
        self._notices.set()  # it was for something else, which a question finds
        return False

    def _with_work(self, is_full_poll: bool, claimer: Claimer) -> list[QueueState]:
        """The queues to claim from, in turn; one question for all that are due and not known to have work."""
        now = time.monotonic()
        spread = jitter()
        names = self._to_ask(now, is_full_poll)
        ready = set(self._ask(names, claimer)) if names else set()
        for name in names:
            if name not in ready:
                self._queues[name].was_empty(now, spread)  # the same for all: they stay together
                self._queues[name].tell("")
        return [self._queues[name] for name in self._order if name in ready or self._queues[name].has_backlog]

    def _to_ask(self, now: float, is_full_poll: bool) -> list[str]:
        is_noticed = self._is_noticed(now)
        asks_busy = is_noticed or self._timer.asks_again(now)
        reasons = (now, is_full_poll or is_noticed, asks_busy)
        some = any(state.is_asked(*reasons) for state in self._queues.values())
        return [name for name, state in self._queues.items() if some and state.goes_along(*reasons)]

    def _is_noticed(self, now: float) -> bool:
        """Under load notices never end: queues that are hungry are asked for at some of them."""
        if self._notices.wait(0) or self._is_wake_due(now):
            self._timer.noticed(now)
        if not self._timer.answers(now):
            return False
        for state in self._queues.values():
            state.overdue = min(state.overdue, state.asked_at + FOLLOW_UP)
        return True

    def _is_wake_due(self, now: float) -> bool:
        """Whether a waiting run wakes now: it is not told of which queue."""
        if now < self._wakes_at:
            return False
        self._wakes_at = math.inf
        for state in self._queues.values():
            state.overdue = now
        return True

    def _ask(self, names: Sequence[str], claimer: Claimer) -> list[str]:
        """A run that is due is claimed now, or may not be: then it waits for an end or its queue's turn."""
        found = claimer.queues_with_work(names)
        now = time.monotonic()
        for name in names:
            self._queues[name].was_asked(now)
        if claimer.wakes:
            self._wakes_at = min(self._wakes_at, now + max(min(claimer.wakes.values()), SHORTEST))
        return found

    def _serve(self, with_work: list[QueueState], claimer: Claimer) -> bool:
        """Claim from each, the free slots divided among those that are left; whether anything was there."""
        found = False
        for position, state in enumerate(with_work):
            free = self._room(state, len(with_work) - position)
            if self._is_closed or free <= 0:
                continue
            found |= self._claim(state, free, claimer)
        return found

    def _room(self, state: QueueState, sharers: int) -> int:
        free = self.pool.room(state.queue.name)
        if free <= 0:
            state.has_backlog = True
            return 0
        share = math.ceil(free / sharers)
        most = state.queue.worker_concurrency
        left = share if most is None else min(share, most - self.pool.counts.in_queue(state.queue.name))
        if left <= 0:
            state.is_full_here(time.monotonic(), jitter())
        return left

    def _claim(self, state: QueueState, slots: int, claimer: Claimer) -> bool:
        began = time.monotonic()
        try:
            claims = claimer.claim(state.queue.name, slots)
        except Exception as error:
            if code_of(error) is None or tells_of_the_line(error):
                self._unanswered.note_lost_answer()  # the server did not say that the claim is undone
            if succeeds_later(error):
                raise
            return state.failed(error, time.monotonic(), jitter())
        self._dispatch(claims.runs)
        if claims.peer_at_work and not claims.runs:
            state.met_a_peer(time.monotonic())
            return True
        self._was_claimed(state, claims, slots)
        if state.stopped_by is not None:
            ago = time.monotonic() - began
            state.has_room_in(claimer.seconds_to_room(state.queue.name, state.stopped_by, ago))
        return bool(claims.runs)

    def _was_claimed(self, state: QueueState, claims: ClaimResult, slots: int) -> None:
        now = time.monotonic()
        state.was_claimed(claims, slots, now, jitter())
        if claims.runs:
            self._timer.found(now)
            self._order.remove(state.queue.name)
            self._order.append(state.queue.name)

    def _dispatch(self, runs: list[Run], ahead: int = 0) -> None:
        self.on_dispatch(runs)
        fitting, refused = self.pool.split_by_room(runs, ahead)
        refused += [run for run in fitting if not self.pool.submit(run)]
        if refused:
            self.give_back(refused)

    def _rest(self) -> float:
        now = time.monotonic()
        if not self._has_room:
            return math.inf
        if self.has_backlog:
            return 0.0
        self._is_short_of_slots = bool(self._backlogged)
        return max(0.0, self._next_poll() - now)

    def _next_poll(self) -> float:
        """The monotonic instant of the next one that is put whatever happens until then."""
        due = min((state.due for state in self._queues.values() if not state.has_backlog), default=math.inf)
        return min(due, self._wakes_at, self._unanswered.due, self._timer.next_at(time.monotonic()))
