"""Decides which queues a worker polls, and when.

Each queue has one time for its next poll. A poll sets it one interval ahead, and anything that suggests
earlier work calls `poll_by`: a notification, a run that will wake, a rate limit that will allow a start, a
lock that a peer will release, or a claim that has just found runs.
"""

from __future__ import annotations

import logging
import math
import random
import time
from collections.abc import Callable, Collection, Iterable
from typing import NamedTuple

from django_durable.claims.claimer import ClaimResult
from django_durable.core.retry import Backoff
from django_durable.database.errors import ErrorKind, classify_error, get_sqlstate
from django_durable.models import Queue
from django_durable.planner.ordering import StoppedBy
from django_durable.worker.services.base import FailureLog, Job

LISTENING_INTERVAL = 10.0  # seconds between polls while notifications are being received
REREAD_INTERVAL = 1.0  # minimum seconds between two reads of the queues' settings
SHORTEST_INTERVAL = 0.005
SOON = 0.02  # seconds that another worker needs to finish a claim
FOLLOW_UP = 0.25  # seconds of follow-up polls after work was found; the pauses between them double
EARLY = 0.8  # After this fraction of its interval, a queue joins the polls of other queues.
LONGEST_BACKOFF = 0.25  # seconds, unless the fleet is large

SLOWER = 2.0  # multiplies the interval after a conflict
FASTER = 0.9  # multiplies the interval at each poll, until it is back to normal
SLOWEST = 120.0
DEADLOCK = "40P01"  # Claims take locks in a fixed order, so a deadlock is a bug and is logged as an error.
WORKER_LIMIT = "a per-worker limit"

logger = logging.getLogger("django_durable.worker")


class FleetBackoff:
    """A random delay before a worker reacts to something that all workers learn at once.

    It doubles each time another worker gets there first, and returns to zero once this worker finds work. Its
    maximum grows by `per_worker` seconds with each worker, so the fleet as a whole reacts just as quickly.
    """

    def __init__(self, per_worker: float = SOON, limit: float = 1.0) -> None:
        self.per_worker = per_worker
        self.limit = limit
        self.workers = 1
        self.misses = 0
        self.ends_at = math.inf
        self.between: Callable[[float, float], float] = random.uniform

    @property
    def length(self) -> float:
        longest = min(max(LONGEST_BACKOFF, self.workers * self.per_worker), self.limit)
        return Backoff(SOON, longest).delay(self.misses)

    def schedule(self, instant: float) -> float:
        """Return when to react to an event at `instant`.

        Events share a delay that is in progress. Drawing a new one for each would push it toward zero.
        """
        if instant <= self.ends_at <= instant + self.length:
            return self.ends_at
        ends_at = instant + self.between(0.0, self.length)
        self.ends_at = min(self.ends_at, ends_at)
        return ends_at

    def expire(self, now: float) -> None:
        """If the delay is over, count it as a miss. Set `misses` to zero if there is work after all."""
        if now >= self.ends_at:
            self.ends_at = math.inf
            self.misses += 1


class ServedQueue(NamedTuple):
    """What the poller needs to know about a queue. `interval` is in seconds."""

    name: str
    interval: float
    worker_concurrency: int | None


class ServedQueues(Job):
    """Keeps track of the unpaused queues that the worker polls.

    If a read fails, the previous set is kept, because an empty one would stop all work.
    """

    name = "Reading the queues"

    def __init__(
        self,
        using: str,
        interval: float,
        only: Collection[str] = (),
        exclude: Collection[str] = (),
        *,
        lease: float = math.inf,
        on_change: Callable[[], None] = lambda: None,
        is_listening: Callable[[], bool] = lambda: False,
    ) -> None:
        self.using = using
        self.interval = interval
        self.only = tuple(only)
        self.exclude = frozenset(exclude)
        self.lease = lease
        self.on_change = on_change
        self.is_listening = is_listening
        self.queues: dict[str, ServedQueue] = {}
        self.is_read = False
        self._read_at = -math.inf
        self._is_notified = False
        self._missing: set[str] = set()
        self._slow: set[str] = set()

    def notify(self) -> None:
        """Reread the queues, at most once a second, because the notification may mean that they changed."""
        if not self._is_notified:
            self._is_notified = True
            self.wake()

    def tick(self) -> float:
        if self._is_notified and (left := self._read_at + REREAD_INTERVAL - time.monotonic()) > 0:
            return left
        self._is_notified = False
        rows = Queue.objects.using(self.using).only(
            "name", "paused_at", "polling_interval", "worker_concurrency"
        )
        found = {row.name: row for row in rows if self._is_served(row.name)}
        self._warn_about_missing(found)
        self._warn_about_slow_polls(found.values())
        queues = {
            name: ServedQueue(name, row.polling_interval or self.interval, row.worker_concurrency)
            for name, row in found.items()
            if row.paused_at is None
        }
        if queues != self.queues or not self.is_read:
            self.queues, self.is_read = queues, True
            self.on_change()
        self._read_at = time.monotonic()
        return LISTENING_INTERVAL if self.is_listening() else REREAD_INTERVAL

    def _is_served(self, name: str) -> bool:
        return name not in self.exclude and (not self.only or name in self.only)

    def _warn_about_missing(self, found: Collection[str]) -> None:
        missing = set(self.only) - set(found) - self.exclude
        for name in sorted(missing - self._missing):
            extra = {"event": "no_such_queue", "queue": name}
            logger.warning(
                "Queue %r does not exist. It will be served once it is created.", name, extra=extra
            )
        self._missing = missing

    def _warn_about_slow_polls(self, rows: Iterable[Queue]) -> None:
        slow = {row.name: row.polling_interval for row in rows if (row.polling_interval or 0) >= self.lease}
        for name in sorted(slow.keys() - self._slow):
            message = (
                "The polling interval of queue %r (%g s) should be shorter than DURABLE['LEASE'] (%g s). "
                "Recovered runs may wait longer than a lease for the next poll."
            )
            extra = {"event": "seldom", "queue": name}
            logger.warning(message, name, slow[name], self.lease, extra=extra)
        self._slow = set(slow)


class QueueState:
    """The polling state of one queue. Times are monotonic.

    While a queue has a backlog, the worker claims from it without waiting for a poll. It still polls at
    `next_poll_at`, because only a poll finds the runs that other workers have woken.
    """

    def __init__(self, queue: ServedQueue) -> None:
        self.queue = queue
        self.interval = queue.interval
        self.next_poll_at = 0.0
        self.polled_at = -math.inf
        self.has_backlog = False
        self.is_limited = False
        self.stopped_by: StoppedBy | None = None
        self.made_ready = 0  # runs that this worker has made ready since its last claim began
        self._slowdown = 1.0
        self._found_nothing = False
        self._failure_log = FailureLog(f"Claiming from queue {queue.name!r}")
        self._logged_limit = ""

    def poll_by(self, instant: float) -> None:
        self.next_poll_at = min(self.next_poll_at, instant)

    def joins_poll(self, now: float) -> bool:
        """Return whether to include this queue in a poll that is sent now."""
        return now >= min(self.next_poll_at, self.polled_at + EARLY * self.interval * self._slowdown)

    def waits_for(self, queue: str, limit_key: str | None) -> bool:
        """Return whether the end of a run with this queue and key frees a limit that held runs back."""
        keys = self.stopped_by.limit_keys if self.stopped_by else ()
        return self.is_limited and (queue == self.queue.name or limit_key in keys)

    def record_poll(self, now: float, jitter: float, *, has_work: bool) -> None:
        self._slowdown = max(1.0, self._slowdown * FASTER)
        self.polled_at, self.next_poll_at = now, now + self.interval * self._slowdown * jitter
        if not has_work:
            self._found_nothing = False
            self.stop_claiming()

    def record_claim(self, result: ClaimResult) -> None:
        self._failure_log.succeeded()
        if result.has_more or len(result.runs) < self.made_ready:
            self.has_backlog, self.is_limited, self.stopped_by = True, False, None
        elif result.peer_at_work and not result.runs:
            self.stop_claiming()
            self.poll_by(time.monotonic() + SOON)
        elif (stopped := result.stopped_by) is not None and not stopped.queue_ended:
            self.stop_claiming(stopped.in_words, stopped)
        else:
            self.stop_claiming(WORKER_LIMIT if result.leaves_woken else "")
        if not (result.runs or self.is_limited or self._found_nothing):
            # The runs may only have been locked for a moment, and nobody would announce them again.
            self.poll_by(time.monotonic() + FOLLOW_UP)
        self._found_nothing = not result.runs

    def record_failure(self, error: Exception) -> bool:
        """Record that a claim failed with a database error. Return whether there may still be work."""
        self.stop_claiming()
        kind, now = classify_error(error), time.monotonic()
        if kind is ErrorKind.TIME_LIMIT:  # Another transaction holds a lock.
            self.poll_by(now + SOON)
        elif kind is ErrorKind.CONFLICT and get_sqlstate(error) != DEADLOCK:  # Too many claims compete.
            self._slowdown = min(self._slowdown * SLOWER, max(SLOWEST / self.interval, 1.0))
            self.next_poll_at = now + self.interval * self._slowdown
        else:
            self._failure_log.failed(error)
            return False
        return True

    def stop_claiming(self, limit: str = "", stopped_by: StoppedBy | None = None) -> None:
        """Wait for the next poll. If `limit` describes what holds the queue back, log it when it changes."""
        self.has_backlog, self.stopped_by = False, stopped_by
        self.is_limited = bool(limit) or stopped_by is not None
        if limit != self._logged_limit:
            self._logged_limit = limit
            extra = {"event": "held_back", "queue": self.queue.name, "by": limit}
            logger.debug("Queue %r is held back by %s", self.queue.name, limit or "nothing", extra=extra)
