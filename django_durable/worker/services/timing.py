"""Decides which queues a worker polls, and when.

A worker polls at regular intervals, after a notification, and when a waiting run wakes. Senders throttle
their notifications, so one notification may stand for several enqueues. A poll that finds work is therefore
followed by a few more, and a poll that finds nothing is followed by one more.
"""

from __future__ import annotations

import logging
import math
import random
import time
from collections.abc import Callable, Collection, Iterable
from typing import NamedTuple

from django_durable.claims.claimer import ClaimResult
from django_durable.database.errors import ErrorKind, classify_error, get_sqlstate
from django_durable.models import Queue
from django_durable.planner.ordering import StoppedBy
from django_durable.worker.services.base import FailureLog, Job

LISTENING_INTERVAL = 10.0  # seconds between polls while notifications are being received
SOON = 0.02  # seconds that another worker needs to finish a claim
FOLLOW_UP = 0.25  # seconds of follow-up polls after work was found; the pauses between them double
JITTER = 0.05  # fraction of an interval, so that workers don't all poll at the same moment
SMALL_FLEET = 5  # With up to this many workers, each one polls every 20 ms while it finds work.
EXTRA_BACKOFFS = 3  # The poll that follows an empty one may be delayed by this many extra back-offs.

LONGEST_BACKOFF = 0.25  # maximum seconds of back-off in a small fleet
# Seconds of back-off per worker, so that the first worker responds as quickly in a large fleet as in a small
# one.
PER_WORKER = 0.02
LONGEST_IN_ANY_FLEET = 1.0

Between = Callable[[float, float], float]  # returns a random number in a range

INTERVAL = 1.0
COLUMNS = ("name", "paused_at", "polling_interval", "worker_concurrency")

SHORTEST_INTERVAL = 0.005  # minimum seconds until a queue is polled again
SLOWEST = 120.0  # maximum seconds between two polls, no matter how many conflicts there are
SLOWER = 2.0  # multiplies the interval after a conflict
FASTER = 0.9  # multiplies the interval after a claim without a conflict
EARLY_SHARE = 0.2  # fraction of its interval by which a queue may be polled early, together with others
WORKER_LIMIT = "the limit of a worker"
DEADLOCK = "40P01"  # Claims take locks in a fixed order, so a deadlock is a bug and is logged as an error.

logger = logging.getLogger("django_durable.worker")


class PollTimer:
    """Tracks the times of the next polls on the monotonic clock."""

    def __init__(self, between: Between = random.uniform) -> None:
        self.backoff = Backoff(between)
        self._again_at = self._wake_at = math.inf
        self._found_at = self._follow_until = self._next_follow_up = 0.0
        self._shortest_pause = SOON

    def set_worker_count(self, workers: int) -> None:
        """Slow down in a large fleet, so that all workers together poll as often as a few would."""
        self.backoff.set_worker_count(workers)
        self._shortest_pause = SOON * max(1.0, workers / SMALL_FLEET)

    def noticed(self, now: float) -> None:
        """Schedule a poll in response to a notification."""
        self.backoff.begin(now)

    def expect_wake(self, instant: float) -> bool:
        """Schedule a poll for a run that wakes at `instant`. Return whether it is the earliest such poll."""
        is_first = instant < self._wake_at
        if is_first:
            self._wake_at = instant
        return is_first

    def take_wake(self, now: float) -> bool:
        """Return True, once, when a waiting run wakes."""
        if now < self._wake_at:
            return False
        self._wake_at = math.inf
        return True

    def take_notice(self, now: float) -> bool:
        """Return True, once, when the poll for a notification is due.

        Also schedule one more poll, in case this one finds nothing.
        """
        latest = FOLLOW_UP + EXTRA_BACKOFFS * self.backoff.length
        if not self.backoff.take(now):
            return False
        self.pause(now)
        self._again_at = now + self.backoff.between(SOON, latest)
        return True

    def pause(self, now: float) -> None:
        """Delay the next follow-up poll, because a notification has just been handled."""
        self._next_follow_up = now + self._shortest_pause

    def take_follow_up(self, now: float) -> bool:
        """Return True, once, when a follow-up to a successful or an empty poll is due."""
        if now >= self._again_at:
            self._again_at = math.inf
        elif now >= self._follow_until or now < self._next_follow_up:
            return False
        self._next_follow_up = now + max(self._shortest_pause, now - self._found_at)
        return True

    def found(self, now: float) -> None:
        """Record that runs were claimed."""
        self.backoff.reset()
        self._again_at = math.inf
        self._found_at, self._follow_until = now, now + FOLLOW_UP

    def next_at(self, now: float) -> float:
        """Return the time of the next scheduled poll."""
        next_at = min(self.backoff.ends_at, self._again_at, self._wake_at)
        return min(next_at, self._next_follow_up) if now < self._follow_until else next_at


class Backoff:
    """A random delay before a worker reacts to something that all workers learn at once.

    It doubles each time another worker gets there first, and returns to zero once this worker finds work.
    """

    def __init__(self, between: Between = random.uniform) -> None:
        self.between = between
        self.length = 0.0
        self.longest = LONGEST_BACKOFF
        self.ends_at = math.inf

    def set_worker_count(self, workers: int) -> None:
        self.longest = min(max(LONGEST_BACKOFF, workers * PER_WORKER), LONGEST_IN_ANY_FLEET)

    def begin(self, now: float) -> None:
        """Start a delay, unless one is already running.

        Drawing a new random delay for each notification would push it toward zero.
        """
        if self.ends_at == math.inf:
            self.begin_at(now)

    def begin_at(self, instant: float) -> None:
        """Start a delay at `instant`, replacing any earlier one."""
        self.ends_at = instant + self.between(0.0, self.length)

    def take(self, now: float) -> bool:
        """Return True, once, when the delay is over, and double the next one."""
        if now < self.ends_at:
            return False
        self.ends_at = math.inf
        self.length = min(max(2 * self.length, SOON), self.longest)
        return True

    def reset(self) -> None:
        self.length = 0.0


def jitter() -> float:
    return random.uniform(1 - JITTER, 1 + JITTER)


class ServedQueue(NamedTuple):
    """What the poller needs to know about a queue. `interval` is in seconds."""

    name: str
    interval: float
    worker_concurrency: int | None


class ServedQueues(Job):
    """Keeps track of the unpaused queues that the worker polls.

    If a read fails, the previous set is kept, because an empty one would stop all work.
    """

    name = "reading the queues"

    def __init__(
        self,
        using: str,
        interval: float,
        only: Collection[str] = (),
        exclude: Collection[str] = (),
        *,
        lease: float = math.inf,
        wake: Callable[[], None] = lambda: None,
        on_change: Callable[[], None] = lambda: None,
        is_listening: Callable[[], bool] = lambda: False,
    ) -> None:
        self.using = using
        self.interval = interval
        self.only = tuple(only)
        self.exclude = frozenset(exclude)
        self.lease = lease
        self.wake = wake
        self.on_change = on_change
        self.is_listening = is_listening
        self.queues: dict[str, ServedQueue] = {}
        self.is_read = False
        self._read_at = -math.inf
        self._is_noticed = False
        self._missing: set[str] = set()
        self._seldom: set[str] = set()

    def notice(self) -> None:
        """Reread the queues, at most once a second, because the notification may mean that they changed."""
        if not self._is_noticed:
            self._is_noticed = True
            self.wake()

    def tick(self) -> float:
        if self._is_noticed and (left := self._read_at + INTERVAL - time.monotonic()) > 0:
            return left
        self._is_noticed = False
        rows = Queue.objects.using(self.using).only(*COLUMNS)
        found = {row.name: row for row in rows if self._is_served(row.name)}
        self._warn_of_missing(found)
        self._warn_of_slow_polls(found.values())
        queues = {
            name: ServedQueue(name, row.polling_interval or self.interval, row.worker_concurrency)
            for name, row in found.items()
            if row.paused_at is None
        }
        if queues != self.queues or not self.is_read:
            self.queues, self.is_read = queues, True
            self.on_change()
        self._read_at = time.monotonic()
        return LISTENING_INTERVAL if self.is_listening() else INTERVAL

    def _is_served(self, name: str) -> bool:
        return name not in self.exclude and (not self.only or name in self.only)

    def _warn_of_missing(self, found: Collection[str]) -> None:
        missing = set(self.only) - set(found) - self.exclude
        for name in sorted(missing - self._missing):
            extra = {"event": "no_such_queue", "queue": name}
            logger.warning("queue %r does not exist; it is served as soon as it does", name, extra=extra)
        self._missing = missing

    def _warn_of_slow_polls(self, rows: Iterable[Queue]) -> None:
        seldom = {row.name: row.polling_interval for row in rows if (row.polling_interval or 0) >= self.lease}
        for name in sorted(seldom.keys() - self._seldom):
            message = (
                "the polling interval of queue %r (%g s) is not below DURABLE['LEASE'] (%g s): "
                "recovered runs may wait longer than a lease for the next poll"
            )
            extra = {"event": "seldom", "queue": name}
            logger.warning(message, name, seldom[name], self.lease, extra=extra)
        self._seldom = set(seldom)


class QueueState:
    """The polling state of one queue. Times are monotonic.

    A queue is polled when it is `due`. If it has a backlog, the worker claims from it without polling until
    it is `overdue`. It must be polled then, because only a poll finds the runs that have woken.
    """

    def __init__(self, queue: ServedQueue) -> None:
        self.queue = queue
        self.due = self.overdue = self.polled_at = 0.0
        self.has_backlog = False
        self.is_limited = False
        self.stopped_by: StoppedBy | None = None
        self._failure_log = FailureLog(f"claiming from queue {queue.name!r}")
        self._usual_interval = queue.interval
        self._slowdown = 1.0
        self._may_be_early = True
        self._logged_limit = ""

    @property
    def interval(self) -> float:
        """The seconds between two polls. Conflicts increase it."""
        return min(self._usual_interval * self._slowdown, max(self._usual_interval, SLOWEST))

    def follow(self, queue: ServedQueue, *, is_listening: bool) -> None:
        """Apply the queue's settings. While the worker is listening for notifications, it polls rarely."""
        self.queue = queue
        self._usual_interval = max(queue.interval, LISTENING_INTERVAL) if is_listening else queue.interval

    def needs_poll(self, now: float, polls_all: bool, is_follow_up: bool) -> bool:
        if self.has_backlog:
            return self.overdue <= now
        return polls_all or self.due <= now or (is_follow_up and not self.is_limited)

    def joins_poll(self, now: float, polls_all: bool, is_follow_up: bool) -> bool:
        """Return whether to include this queue in a poll that another queue needs."""
        early = self.interval * EARLY_SHARE if self._may_be_early else 0.0
        return self.needs_poll(now + early, polls_all, is_follow_up)

    def waits_for_key(self, key: str) -> bool:
        """Return whether this key's limit held runs back in the last claim."""
        return self.is_limited and self.stopped_by is not None and key in self.stopped_by.limit_keys

    def was_polled(self, now: float) -> None:
        self.polled_at = now
        self.overdue = now + self.interval

    def was_empty(self, now: float, spread: float) -> None:
        self._wait_an_interval(now, spread)
        self._log_limit("")

    def was_claimed(self, result: ClaimResult, slots: int) -> None:
        """Record the result of a claim for `slots` slots."""
        self._wait_an_interval(time.monotonic(), jitter())
        self._failure_log.succeeded()
        self.has_backlog = len(result.runs) >= slots
        if not self.has_backlog:
            stopped = result.stopped_by
            self.stopped_by = None if stopped is None or stopped.queue_ended else stopped
            self.is_limited = self.stopped_by is not None or result.leaves_woken
        self._log_limit(self.stopped_by.in_words if self.stopped_by else "")

    def reached_worker_limit(self) -> None:
        self._wait_an_interval(time.monotonic(), jitter())
        self.is_limited = True
        self._log_limit(WORKER_LIMIT)

    def poll_in(self, seconds: float) -> None:
        """Poll when a limit has capacity again, if that is before the end of the interval."""
        instant = time.monotonic() + max(seconds, SHORTEST_INTERVAL)
        if instant < self.due:
            self.due, self._may_be_early = instant, False

    def met_a_peer(self) -> None:
        """Poll again soon, because another worker holds a lock that the claim needs."""
        self._wait_an_interval(time.monotonic(), 1.0)
        self.poll_in(SOON)

    def met_conflict(self) -> None:
        """Poll less often after a serialization failure (40001), which means too many concurrent claims."""
        self._wait_an_interval(time.monotonic(), jitter(), SLOWER)

    def failed(self, error: Exception) -> bool:
        """Record that a claim failed with a database error. Return whether there may still be work."""
        match classify_error(error):
            case ErrorKind.TIME_LIMIT:
                self.met_a_peer()
            case ErrorKind.CONFLICT if get_sqlstate(error) != DEADLOCK:
                self.met_conflict()
            case _:
                self._failure_log.failed(error)
                self._wait_an_interval(time.monotonic(), jitter())
                return False
        return True

    def _wait_an_interval(self, now: float, spread: float, factor: float = FASTER) -> None:
        self.has_backlog = self.is_limited = False
        self.stopped_by = None
        self._may_be_early = True
        self._slowdown = max(1.0, self.interval * factor / self._usual_interval)
        self.due = now + self.interval * spread

    def _log_limit(self, limit: str) -> None:
        """Log which limit holds the queue back, when that changes."""
        if limit != self._logged_limit:
            self._logged_limit = limit
            extra = {"event": "held_back", "queue": self.queue.name, "by": limit}
            logger.debug("queue %r is held back by %s", self.queue.name, limit or "nothing", extra=extra)
