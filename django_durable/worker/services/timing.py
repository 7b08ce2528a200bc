"""Decides which queues a worker polls, and when.

Each queue is polled at a regular interval, or sooner if work is expected, as when a sleeping run is due.
`PollTiming` makes these decisions, and keeps a `QueueState` for each queue.
"""

import logging
import math
import random
import time
from collections.abc import Callable, Collection
from dataclasses import KW_ONLY, dataclass
from datetime import datetime
from typing import NamedTuple

from django_durable.claims.claimer import Claimer, ClaimResult
from django_durable.claims.cursors import COMMIT_MARGIN
from django_durable.claims.rates import seconds_to_next_start
from django_durable.core.conf import settings
from django_durable.database.errors import ErrorKind, classify_error, get_sqlstate
from django_durable.database.notifications import FIRST_CALLED
from django_durable.exceptions.messages import closest, did_you_mean
from django_durable.models import Queue
from django_durable.models.pause import extract_pauses, list_paused_names, select_pauses
from django_durable.models.queue import DEFAULT_QUEUE
from django_durable.planner.ordering import StoppedBy
from django_durable.worker.services.base import FailureLog, Service
from django_durable.worker.services.listener import Listener
from django_durable.worker.services.team import ALONE, LISTENING_INTERVAL, MAX_PAUSE, ResponseRole

REREAD_INTERVAL = 1.0  # seconds between reads of the queues and timers without notifications
MIN_INTERVAL = 0.005
SHORTEST_PAUSE = 0.001
SOON = 0.02  # seconds that another worker needs to finish a claim
EARLY = 0.8  # After this fraction of its interval, a queue joins the polls of other queues.
LEARN_WAKES = 1.0  # the maximum seconds from a suspension to the poll that learns when the run wakes
JITTER = 0.05  # fraction of an interval, so that workers don't all poll at the same moment
DEADLOCK = "40P01"  # Claims take locks in a fixed order, so a deadlock is a bug and is logged as an error.
WORKER_LIMIT = "a per-worker limit"

logger = logging.getLogger("django_durable.worker")


class ExtraPolls:
    """Schedules a few extra polls after each claim, to find new runs whose notifications were dropped."""

    def __init__(self) -> None:
        self._since = -math.inf
        self._first_pause = SOON
        self._pause_after_end: float | None = None

    def record_claim(self, runs: int, began: float) -> None:
        now = time.monotonic()
        pause = min(max((began - self._since) / 2, SHORTEST_PAUSE), SOON)
        self._since = now
        self._first_pause = SOON  # long enough for several runs to be enqueued
        self._pause_after_end = pause if runs == 1 else None

    def record_end(self) -> bool:
        """Note that a run has ended, and return whether that starts a new series of extra polls."""
        pause = self._pause_after_end
        self._pause_after_end = None
        if pause is not None:
            # The last claim found only one run, so the application may be waiting for each result before it
            # enqueues the next run.
            self._since = time.monotonic()
            self._first_pause = pause
        return pause is not None

    @property
    def next_poll_at(self) -> float:
        now = time.monotonic()
        waited = now - self._since
        # The interval doubles with each poll.
        return now + max(self._first_pause, waited) if waited < MAX_PAUSE else math.inf


class FullPoll(NamedTuple):
    """The sequence number of a poll of all queues, and whether it found work.

    In burst mode, a worker exits only after such a poll has found none.
    """

    number: int
    found: bool


class ServedQueue(NamedTuple):
    """What the poller needs to know about a queue. `interval` is in seconds."""

    name: str
    interval: float
    worker_concurrency: int | None


@dataclass(eq=False)
class ServedQueues(Service):
    """Periodically reads which unpaused queues the worker should poll, and which workflows are paused.

    If a read fails, the previous result is kept, because an empty one would stop all work.
    """

    name = "Reading the queues"

    using: str
    listener: Listener
    interval: float
    only: Collection[str] = ()
    exclude: Collection[str] = ()
    _: KW_ONLY
    on_change: Callable[[], None] = lambda: None

    def __post_init__(self) -> None:
        self.queues: dict[str, ServedQueue] = {}
        self.paused_names: tuple[str, ...] = ()
        self.is_read = False
        # When the last successful read began. It is infinite until the first, which any poll waits for.
        self.current_at = math.inf
        self._read_at = -math.inf
        self._missing: set[str] = set()

    def notify(self) -> None:
        """Reread the queues, at most once a second, because they may have changed."""
        self.wake_by(self._read_at + REREAD_INTERVAL)

    def tick(self) -> float:
        self._read_at = time.monotonic()
        fields = ("name", "paused_at", "polling_interval", "worker_concurrency")
        rows = list(Queue.objects.using(self.using).only(*fields).annotate(pauses=select_pauses()))
        pauses = extract_pauses(rows)
        paused_names = tuple(list_paused_names(pauses))
        self._warn_about_missing([row.name for row in rows])
        queues = {
            row.name: ServedQueue(row.name, row.polling_interval or self.interval, row.worker_concurrency)
            for row in rows
            if row.paused_at is None and self.serves(row.name)
        }
        if queues != self.queues or paused_names != self.paused_names or not self.is_read:
            self.paused_names = paused_names
            self.queues = queues
            self.is_read = True
            self.on_change()
        self.current_at = self._read_at
        interval = LISTENING_INTERVAL if self.listener.is_listening else REREAD_INTERVAL
        return min([interval, *(pause.seconds_left for pause in pauses)])

    def serves(self, name: str) -> bool:
        return name not in self.exclude and (not self.only or name in self.only)

    def _warn_about_missing(self, found: Collection[str]) -> None:
        # A declared queue that is only excluded may be in another database.
        excluded = set(self.exclude) - set(settings().queues) - {DEFAULT_QUEUE}
        missing = (set(self.only) - set(self.exclude) | excluded) - set(found)
        for name in sorted(missing - self._missing):
            extra = {"event": "no_such_queue", "queue": name}
            ending = did_you_mean(closest(name, found)) or "."
            fate = "excluded" if name in excluded else "served"
            message = "Queue %r does not exist%s It will be %s once it is created."
            logger.warning(message, name, ending, fate, extra=extra)
        self._missing = missing


class Readiness(NamedTuple):
    """Whether a worker can expect a claim from a queue to get runs.

    A queue is idle, backlogged or limited. If new work turns up in a limited queue, it is both backlogged and
    limited, until the next claim shows whether the limit also holds that work back.
    """

    has_backlog: bool = False  # The worker claims as soon as it has a free slot, without a poll.
    is_limited: bool = False  # A limit stopped the last claim.
    stopped_by: StoppedBy | None = None  # identifies that limit, if the planner found it


IDLE = Readiness()
BACKLOGGED = Readiness(has_backlog=True)


class QueueState:
    """Tracks whether one queue has work, and when to poll it next on the monotonic clock."""

    def __init__(self, queue: ServedQueue) -> None:
        self.queue = queue
        self.interval = queue.interval
        # Even a queue with a backlog is polled, because only a poll finds runs that other workers have woken.
        self._poll_at = 0.0
        self._timer_at = math.inf  # when a suspended run wakes, or a rate limit allows a start
        self._rests_until = -math.inf  # Until then, the worker leaves those timers to its team.
        self.role = ALONE  # this worker's part in getting the queue's current work started
        self.polled_at = -math.inf
        self.readiness = IDLE
        self.made_ready = 0  # runs that this worker has made ready since its last claim began
        self._had_work = False  # according to the last poll
        self._expects_runs = True  # whether it would be a surprise if the next claim found nothing
        self._failure_log = FailureLog(f"Claiming from queue {queue.name!r}")
        self._logged_limit = ""

    @property
    def next_poll_at(self) -> float:
        return min(self._poll_at, self._timer_poll_at)

    @property
    def _timer_poll_at(self) -> float:
        return max(self._timer_at, self._rests_until)

    def get_check_time(self, team_size: int) -> float:
        """Return when to poll on behalf of the team, if this worker has no free slot by then."""
        if self.leads(team_size):
            return self.next_poll_at
        # It may be the only one that knows of the timer. A slot that is freed in time saves the call.
        return self._timer_poll_at + MAX_PAUSE

    def leads(self, team_size: int) -> bool:
        """Return whether this worker has to call others if it can't take all of the queue's work."""
        return self.role.is_first and self.role.called < team_size

    def poll_by(self, instant: float) -> None:
        self._poll_at = min(self._poll_at, instant)

    def add_timer(self, instant: float) -> None:
        """Like `poll_by()`, for a time that other workers know of too, so that it may be left to them."""
        self._timer_at = min(self._timer_at, instant)

    def add_own_timer(self, instant: float) -> None:
        """Like `add_timer()`, for a run that this worker has suspended."""
        self.add_timer(instant)
        self._rests_until = -math.inf

    def joins_poll(self, now: float) -> bool:
        """Return whether to include this queue in a poll at the time `now`.

        A queue is included slightly before it is due, so that one query can poll several queues.
        """
        return now >= min(self.next_poll_at, self.polled_at + EARLY * self.interval)

    def waits_for(self, queue: str, limit_key: str | None) -> bool:
        """Return whether this queue is blocked by a limit that applies to `queue` or `limit_key`."""
        readiness = self.readiness
        keys = readiness.stopped_by.limit_keys if readiness.stopped_by else ()
        return readiness.is_limited and (queue == self.queue.name or limit_key in keys)

    def is_at_worker_limit(self, claimer: Claimer) -> bool:
        """Return whether the limit that stopped the last claim may apply only to this worker."""
        limits = claimer.hints[self.queue.name].limits
        stopped_by = self.readiness.stopped_by
        is_queue_full = stopped_by is not None and stopped_by.queue
        has_worker_limit = limits is not None and limits.has_worker_limit
        return self.readiness.is_limited and has_worker_limit and not is_queue_full

    def record_poll(self, now: float, jitter: float, rest: float, *, has_work: bool) -> None:
        """Record a poll. If it was for a timer, ignore timers for `rest` seconds or until runs are found."""
        was_for_timer = now >= self._timer_poll_at
        self._rests_until = now + rest if was_for_timer else -math.inf
        self._timer_at = math.inf
        self.polled_at = now
        self._poll_at = now + self.interval * jitter
        self._expects_runs |= has_work and not self._had_work
        self._had_work = has_work
        if not has_work:
            self.role = ALONE
            self.stop_claiming()

    def record_claim(self, result: ClaimResult) -> None:
        self._failure_log.succeeded()
        if result.runs:
            self._rests_until = -math.inf
        if result.has_more or len(result.runs) < self.made_ready:
            self.start_claiming()
        elif result.found_limit_locked and not result.runs:
            self.stop_claiming()
            self.poll_by(time.monotonic() + SOON)
        elif (stopped := result.stopped_by) is not None and not stopped.queue_ended:
            self.stop_claiming(stopped.in_words, stopped)
        else:
            self.stop_claiming(WORKER_LIMIT if result.leaves_woken else "")
        if result.leaves_capacity:
            self.poll_by(time.monotonic() + SOON)
        if self._expects_runs and not (result.runs or self.readiness.is_limited):
            # The runs may only have been locked for a moment, and no second notification would come. To save
            # polls, a worker checks again only if it had reason to expect runs.
            self.poll_by(time.monotonic() + MAX_PAUSE)
        self._expects_runs = bool(result.runs)

    def record_failure(self, error: Exception) -> bool:
        """Record that a claim failed. Return whether the cause was just contention for locks."""
        self.stop_claiming()
        is_contended = classify_error(error) in (ErrorKind.TIME_LIMIT, ErrorKind.CONFLICT)
        if is_contended and get_sqlstate(error) != DEADLOCK:
            return True
        self._failure_log.failed(error)
        return False

    def start_claiming(self) -> None:
        """Claim from the queue as soon as a slot is free, without a poll."""
        self.readiness = BACKLOGGED

    def record_backlog(self) -> None:
        """Like `start_claiming()`, but remember any limit that stopped the last claim."""
        self.readiness = self.readiness._replace(has_backlog=True)

    def stop_claiming(self, limit: str = "", stopped_by: StoppedBy | None = None) -> None:
        """Stop claiming from the queue until the next poll.

        If a limit is the reason, `limit` describes it for the log, and `stopped_by` identifies it.
        """
        if limit or stopped_by is not None:
            self.readiness = Readiness(is_limited=True, stopped_by=stopped_by)
        else:
            self.readiness = IDLE
        if limit != self._logged_limit:
            self._logged_limit = limit
            extra = {"event": "held_back", "queue": self.queue.name, "by": limit}
            logger.debug("Queue %r is held back by %s", self.queue.name, limit or "nothing", extra=extra)


class PollTiming:
    """Decides when a worker polls each of its queues, and in which order they get its free slots."""

    def __init__(self, served_queues: ServedQueues) -> None:
        self.served_queues = served_queues
        self.requested_full_poll = 0  # the sequence number of the latest request
        self.last_full_poll = FullPoll(0, found=True)
        self.queues: dict[str, QueueState] = {}  # in round-robin order
        self.notified: dict[str | None, ResponseRole] = {}  # None stands for all queues.
        self.team = served_queues.listener.team
        self._idle_until = -math.inf  # A flood of notifications without work is answered only this often.
        self._extra_polls = ExtraPolls()
        self._clock_offset = 0.0  # the monotonic time minus the database's, as of the last claim

    @property
    def until_next_poll(self) -> float:
        if self.notified or self.wants_full_poll:
            return 0.0
        next_poll_at = min((state.next_poll_at for state in self.queues.values()), default=math.inf)
        return max(0.0, next_poll_at - time.monotonic())

    @property
    def wants_full_poll(self) -> bool:
        return self.requested_full_poll > self.last_full_poll.number and self.served_queues.is_read

    def list_due_queues(self) -> list[str]:
        """Return the queues to poll now. If any is due, this includes those that are nearly due."""
        now = time.monotonic()
        if not any(state.next_poll_at <= now for state in self.queues.values()):
            return []
        return [name for name, state in self.queues.items() if state.joins_poll(now)]

    def follow_served_queues(self) -> None:
        """Add and remove queues, and update their intervals, to match those that the worker serves."""
        served = self.served_queues.queues
        shortest = LISTENING_INTERVAL if self.served_queues.listener.is_listening else 0.0
        if self.queues.keys() != served.keys():
            kept = {name: state for name, state in self.queues.items() if name in served}
            self.queues = kept | {
                name: QueueState(queue) for name, queue in served.items() if name not in kept
            }
        for name, state in self.queues.items():
            state.queue = served[name]
            state.interval = max(state.queue.interval, shortest)

    def move_to_back(self, queue: str) -> None:
        states = self.queues.copy()  # Work on a copy, because other threads read the dictionary.
        states[queue] = states.pop(queue)
        self.queues = states

    def take_notifications(self, claimer: Claimer) -> None:
        """Schedule a claim or a poll for each pending notification of new work."""
        while self.notified:
            queue, role = self.notified.popitem()
            instant = self._idle_until
            # Another worker calls for runs of any kind. Those that have woken are only found by a poll.
            names_new_runs = role.called <= FIRST_CALLED
            for name, state in self.queues.items():
                if queue not in (name, None):
                    continue
                state.role = role
                has_backlog = state.readiness.has_backlog
                if name == queue and names_new_runs and (has_backlog or instant <= time.monotonic()):
                    state.start_claiming()
                    claimer.cursors.expire_poll(name)
                else:
                    # Notifications arrive constantly under load, so throttle polls of a backlogged queue.
                    state.poll_by(max(instant, state.polled_at + MAX_PAUSE) if has_backlog else instant)

    def record_poll(self, claimer: Claimer, names: list[str], found: list[str]) -> None:
        """Schedule the next poll of the queues in `names`. Those in `found` had work in this one."""
        now = time.monotonic()
        if not found:
            self._idle_until = now + SOON
        # All queues get the same jitter, so that they continue to be polled together.
        jitter = random.uniform(1 - JITTER, 1 + JITTER)
        rest = self.team.choose_rest()
        for name in names:
            state = self.queues[name]
            state.record_poll(now, jitter, rest, has_work=name in found)
            seconds = claimer.hints[name].wakes_in
            if seconds is not None:
                state.add_timer(now + max(seconds, MIN_INTERVAL if found else SOON))
        self._plan_extra_poll()

    def record_claim(self, claimer: Claimer, state: QueueState, result: ClaimResult, began: float) -> None:
        """Decide from the result of a claim when to next poll its queue, or claim from it."""
        queue = state.queue.name
        state.record_claim(result)
        self._idle_until = -math.inf if result.runs else time.monotonic() + SOON
        if not (state.readiness.has_backlog or state.is_at_worker_limit(claimer)):
            state.role = ALONE  # Nothing is left for other workers.
        if result.runs:
            self.team.record_claim(fills_slots=result.has_more)
            self._clock_offset = time.monotonic() - result.runs[0].started_us / 1_000_000
            self._extra_polls.record_claim(len(result.runs), began)
            self._plan_extra_poll()
            if claimer.wake_cursors.is_used_for(queue):
                state.poll_by(state.polled_at + COMMIT_MARGIN)  # Only a poll advances that cursor.
            if claimer.identity.paused and result.has_more:
                state.poll_by(state.polled_at + REREAD_INTERVAL)  # Only a poll notices paused runs piling up.
        limits = claimer.hints[queue].limits
        stopped_by = state.readiness.stopped_by
        if result.has_rates and stopped_by is not None and limits is not None:
            seconds = seconds_to_next_start(queue, limits, stopped_by, began, claimer.using)
            if seconds is not None:
                state.add_timer(time.monotonic() + max(seconds, MIN_INTERVAL))

    def record_failure(self, state: QueueState, error: Exception) -> bool:
        """Record that a claim failed. If the cause was contention for locks, poll soon and return True."""
        self._idle_until = time.monotonic() + SOON
        is_contended = state.record_failure(error)
        if is_contended:
            state.poll_by(self._idle_until)
        return is_contended

    def record_end(self) -> bool:
        """Note that a run has ended, and return whether that has scheduled an extra poll."""
        has_restarted_polls = self._extra_polls.record_end()
        return has_restarted_polls and self._plan_extra_poll()

    def record_suspension(self, queue: str, until: datetime | None) -> bool:
        """Schedule a poll in time for a suspended run. Return whether the next poll is now earlier."""
        state = self.queues.get(queue)
        if state is None:
            return False
        planned = state.next_poll_at
        state.poll_by(time.monotonic() + LEARN_WAKES)
        if until is not None:
            state.add_own_timer(until.timestamp() + self._clock_offset)
        return state.next_poll_at < planned

    def _plan_extra_poll(self) -> bool:
        """Schedule an early poll of the idle queues if notifications may be getting lost.

        Return whether one was scheduled.
        """
        if self.served_queues.listener.is_reliable:
            return False
        idle = [state for state in self.queues.values() if state.readiness == IDLE]
        for state in idle:
            state.poll_by(self._extra_polls.next_poll_at)
        return bool(idle)
