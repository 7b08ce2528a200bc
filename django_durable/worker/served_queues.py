"""Which queues this worker serves: read from their table again and again, so that a change holds at once."""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Callable, Collection, Iterable
from typing import NamedTuple
from uuid import UUID

from django_durable.claims.allowed_versions import WorkerIdentity
from django_durable.claims.claim_runs import Claimer, ClaimResult
from django_durable.database.error_codes import Meaning, code_of, meaning_of
from django_durable.models import Queue
from django_durable.queues.limits_reached import StoppedBy
from django_durable.worker.background_loop import Job
from django_durable.worker.repeated_errors import FailureLog
from django_durable.worker.when_to_poll import LISTENING_INTERVAL, SOON, Cadence

INTERVAL = 1.0
COLUMNS = ("name", "paused_at", "polling_interval", "worker_concurrency")

logger = logging.getLogger("django_durable.worker")


class ServedQueue(NamedTuple):
    """What a poller needs to know of a queue; the interval is seconds."""

    name: str
    interval: float
    worker_concurrency: int | None


class ServedQueues(Job):
    """The queues to ask, without the paused. A failed read keeps the last set: an empty one stopped all."""

    name = "queue set"

    def __init__(
        self,
        using: str,
        interval: float,
        only: Collection[str] = (),
        exclude: Collection[str] = (),
        *,
        lease: float = math.inf,
    ) -> None:
        self.using = using
        self.interval = interval
        self.only = tuple(only)
        self.exclude = frozenset(exclude)
        self.lease = lease
        self.on_change: Callable[[], None] = lambda: None
        self.hears: Callable[[], bool] = lambda: False
        self.queues: dict[str, ServedQueue] = {}
        self.is_read = False
        self._read_at = -math.inf
        self._missing: set[str] = set()
        self._seldom: set[str] = set()

    def tick(self) -> float:
        rows = Queue.objects.using(self.using).only(*COLUMNS)
        found = {row.name: row for row in rows if self._is_served(row.name)}
        self._tell_missing(found)
        self._tell_seldom(found.values())
        queues = {
            name: ServedQueue(name, row.polling_interval or self.interval, row.worker_concurrency)
            for name, row in found.items()
            if row.paused_at is None
        }
        self.is_read = True
        if queues != self.queues:
            self.queues = queues
            self.on_change()
        self._read_at = time.monotonic()
        return LISTENING_INTERVAL if self.hears() else INTERVAL

    @property
    def is_old(self) -> bool:
        """Whether a notice, which may be of a change here, is a reason to read them again."""
        return time.monotonic() - self._read_at > INTERVAL

    def _is_served(self, name: str) -> bool:
        return name not in self.exclude and (not self.only or name in self.only)

    def _tell_missing(self, found: Collection[str]) -> None:
        missing = set(self.only) - set(found) - self.exclude
        for name in sorted(missing - self._missing):
            extra = {"event": "no_such_queue", "queue": name}
            logger.warning("queue %r does not exist; it is served as soon as it does", name, extra=extra)
        self._missing = missing

    def _tell_seldom(self, rows: Iterable[Queue]) -> None:
        seldom = {row.name: row.polling_interval for row in rows if (row.polling_interval or 0) >= self.lease}
        for name in sorted(seldom.keys() - self._seldom):
            message = (
                "the polling interval of queue %r (%g s) is not below DURABLE['LEASE'] (%g s): "
                "a run given back or taken over waits longer than it took to notice"
            )
            extra = {"event": "seldom", "queue": name}
            logger.warning(message, name, seldom[name], self.lease, extra=extra)
        self._seldom = set(seldom)


SHORTEST = 0.005  # seconds until a queue is asked again
TOGETHER = 0.2
WORKER_LIMIT = "the limit of a worker"
DEADLOCK = "40P01"  # claims lock in one order, so a deadlock is a fault and is logged as one


class QueueState:
    """`due` is a monotonic instant. A hungry queue has more work for the next free slot.

    It needs no question for that; one for runs that woke is put from `overdue` on.
    """

    def __init__(self, queue: ServedQueue) -> None:
        self.queue = queue
        self.cadence = Cadence(queue.interval)
        self.failure_log = FailureLog(f"claiming from queue {queue.name!r}")
        self.due = self.overdue = self.asked_at = 0.0
        self.has_backlog = False
        self.is_limited = False
        self.keeps_time = False  # what it needs is free when it is due, and not before
        self.stopped_by: StoppedBy | None = None  # what the last claim was stopped by
        self._told = ""

    def follow(self, queue: ServedQueue, *, hears: bool) -> None:
        """Take over a change; `hears`: notices arrive, so there is next to nothing to ask for."""
        self.queue = queue
        self.cadence.own = max(queue.interval, LISTENING_INTERVAL) if hears else queue.interval

    def is_asked(self, now: float, asks_all: bool, asks_busy: bool) -> bool:
        """Whether a question has to be put for it: to all, to those that may have got work, or it is due."""
        if self.has_backlog:
            return self.overdue <= now
        return asks_all or self.due <= now or (asks_busy and not self.is_limited)

    def goes_along(self, now: float, asks_all: bool, asks_busy: bool) -> bool:
        """Whether it is part of a question that is put anyway; then it may be a little early."""
        early = 0.0 if self.keeps_time else self.cadence.interval * TOGETHER
        return self.is_asked(now + early, asks_all, asks_busy)

    def waits_for_key(self, key: str) -> bool:
        """Whether rows of its last claim were left for the limit of this key."""
        return self.is_limited and self.stopped_by is not None and key in self.stopped_by.limit_keys

    def was_asked(self, now: float) -> None:
        """A question was put for it; the answer is told on its own."""
        self.asked_at = now
        self.overdue = now + self.cadence.interval

    def was_empty(self, now: float, jitter: float) -> None:
        """There was nothing to claim."""
        self.has_backlog = self.is_limited = self.keeps_time = False
        self.stopped_by = None
        self.cadence.went_well()
        self.due = now + self.cadence.interval * jitter

    def was_claimed(self, claims: ClaimResult, slots: int, now: float, jitter: float) -> None:
        """A claim for so many slots came to its end."""
        self.was_empty(now, jitter)
        self.failure_log.succeeded()
        self.has_backlog = len(claims.runs) >= slots
        self.stopped_by = None if self.has_backlog else _limits_met(claims)
        self.is_limited = self.stopped_by is not None or (claims.leaves_woken and not self.has_backlog)
        self.tell(self.stopped_by.in_words if self.stopped_by else "")

    def is_full_here(self, now: float, jitter: float) -> None:
        """This worker has as many of its runs as it may have."""
        self.was_empty(now, jitter)
        self.is_limited = True
        self.tell(WORKER_LIMIT)

    def tell(self, what: str) -> None:
        """Log what holds the queue back, where that is not what was logged last; empty: nothing."""
        if what == self._told:
            return
        self._told = what
        extra = {"event": "held_back", "queue": self.queue.name, "by": what}
        logger.debug("queue %r is held back by %s", self.queue.name, what or "nothing", extra=extra)

    def has_room_at(self, instant: float) -> None:
        """Of what stopped its last claim something is free again then."""
        if instant < self.due:
            self.due, self.keeps_time = instant, True

    def has_room_in(self, seconds: float | None) -> None:
        """The same, in so many seconds; None: nobody knows when."""
        if seconds is not None:
            self.has_room_at(time.monotonic() + max(seconds, SHORTEST))

    def met_a_peer(self, now: float) -> None:
        """Another worker holds what a claim needs; it will not for long."""
        self.was_empty(now, 1.0)
        self.has_room_at(now + SOON)

    def failed(self, error: Exception, now: float, jitter: float) -> bool:
        """A claim was refused by the database; whether there may be work nevertheless."""
        match meaning_of(error):
            case Meaning.TIME_LIMIT:
                self.met_a_peer(now)
            case Meaning.CONFLICT if code_of(error) != DEADLOCK:
                self.met_conflict(now, jitter)
            case _:
                self.failure_log.failed(error)
                self.was_empty(now, jitter)
                return False
        return True

    def met_conflict(self, now: float, jitter: float) -> None:
        self.was_empty(now, jitter)
        self.cadence.met_conflict()
        self.due = now + self.cadence.interval * jitter


def _limits_met(claims: ClaimResult) -> StoppedBy | None:
    stopped = claims.stopped_by
    return None if stopped is None or stopped.line_ended else stopped


VERSION_HOLDS = 10.0  # seconds until it is read again whether this release is the newest


class KeptClaimer:
    """Made at the first claim; who it claims for is looked up anew where that may have changed."""

    def __init__(self, using: str) -> None:
        self.using = using
        self._claimer: Claimer | None = None
        self._version_holds_until = 0.0

    def of(self, executor: UUID) -> Claimer:
        """As this executor, which is another one after a lease was lost."""
        now = time.monotonic()
        if self._claimer is None:
            self._claimer = Claimer(executor, self.using)
        elif self._claimer.identity.executor != executor or self._is_stale(self._claimer.identity, now):
            self._claimer.identity = WorkerIdentity.of(executor, self.using)
        else:
            return self._claimer
        self._version_holds_until = now + VERSION_HOLDS
        return self._claimer

    def _is_stale(self, identity: WorkerIdentity, now: float) -> bool:
        return identity.version is not None and now > self._version_holds_until


class FullPoll(NamedTuple):
    """The last look at all queues that was asked for: which one, and whether there was anything to do."""

    number: int
    found: bool
