"""Keeps what the poller knows of one queue: when to poll it next, and what stopped its last claim."""

from __future__ import annotations

import logging
import time

from django_durable.claims.claim_runs import ClaimResult
from django_durable.database.error_codes import ErrorKind, code_of, kind_of
from django_durable.queues.limits_reached import StoppedBy
from django_durable.worker.polls_after_notices import LISTENING_INTERVAL, SOON, jitter
from django_durable.worker.repeated_errors import FailureLog
from django_durable.worker.served_queues import ServedQueue

SHORTEST_INTERVAL = 0.005  # seconds until a queue is polled again
SLOWEST = 120.0  # seconds between two polls, however many conflicts there are
SLOWER = 2.0  # factor of the interval after a conflict
FASTER = 0.9  # and after a claim without one
EARLY_SHARE = 0.2  # part of its interval by which a queue may be polled early, together with others
WORKER_LIMIT = "the limit of a worker"
DEADLOCK = "40P01"  # claims lock in one order, so a deadlock is a fault and is logged as one

logger = logging.getLogger("django_durable.worker")


class QueueState:
    """The state of one queue; instants are monotonic.

    A queue is polled when it is `due`. One with a backlog is claimed from without a poll, until it is
    `overdue`: only a poll finds its runs that woke.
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
        """The seconds between two polls, which grow with conflicts."""
        return min(self._usual_interval * self._slowdown, max(self._usual_interval, SLOWEST))

    def follow(self, queue: ServedQueue, *, is_listening: bool) -> None:
        """Take over the queue's settings. While notices arrive, it is seldom polled."""
        self.queue = queue
        self._usual_interval = max(queue.interval, LISTENING_INTERVAL) if is_listening else queue.interval

    def needs_poll(self, now: float, polls_all: bool, is_follow_up: bool) -> bool:
        if self.has_backlog:
            return self.overdue <= now
        return polls_all or self.due <= now or (is_follow_up and not self.is_limited)

    def joins_poll(self, now: float, polls_all: bool, is_follow_up: bool) -> bool:
        """Whether the queue takes part in a poll that another one needs."""
        early = self.interval * EARLY_SHARE if self._may_be_early else 0.0
        return self.needs_poll(now + early, polls_all, is_follow_up)

    def waits_for_key(self, key: str) -> bool:
        """Whether the limit of this key held runs back in the last claim."""
        return self.is_limited and self.stopped_by is not None and key in self.stopped_by.limit_keys

    def was_polled(self, now: float) -> None:
        self.polled_at = now
        self.overdue = now + self.interval

    def was_empty(self, now: float, spread: float) -> None:
        self._wait_an_interval(now, spread)
        self._log_limit("")

    def was_claimed(self, result: ClaimResult, slots: int) -> None:
        """Note the result of a claim for so many slots."""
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
        """Poll again soon: another worker holds a lock that the claim needs."""
        self._wait_an_interval(time.monotonic(), 1.0)
        self.poll_in(SOON)

    def met_conflict(self) -> None:
        """Poll less often: PostgreSQL refused the claim with 40001, as too many claim at once."""
        self._wait_an_interval(time.monotonic(), jitter(), SLOWER)

    def failed(self, error: Exception) -> bool:
        """Note that the database refused a claim. Returns whether there may be work nevertheless."""
        match kind_of(error):
            case ErrorKind.TIME_LIMIT:
                self.met_a_peer()
            case ErrorKind.CONFLICT if code_of(error) != DEADLOCK:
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
