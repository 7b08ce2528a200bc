"""Decides when a claim may start at a cursor, and keeps the cursors valid.

While any transaction holds the xmin horizon, claimed rows stay in the queue's indexes, and a claim from the
front reads them all. Cursors skip them. With CURSORS "auto", a queue gets cursors once several consecutive
reads have taken more than a few milliseconds, unless a *full pass* over the queue shows that there is nothing
to skip. The setting can also force or forbid cursors.

To find runs that have arrived before a cursor, a query compares the transaction that enqueued a row with the
snapshot of the last poll. So the next poll finds a row of any priority, even if it was committed late. One
query serves all queues of a process.

Cursors are only an optimization. If the server rejects one of their statements, as Amazon Aurora rejects
pg_control_checkpoint(), the queue is read from the front.
"""

from __future__ import annotations

import logging
import math
import random
import time
from collections.abc import Callable, Sequence
from typing import NamedTuple, TypeVar

from django.db import Error, connections

from django_durable.conf import settings
from django_durable.database import statements
from django_durable.database.errors import ErrorKind, classify_error, get_sqlstate
from django_durable.database.statements import Rows, Statement
from django_durable.exceptions.messages import first_line
from django_durable.instrumentation import instrument
from django_durable.planner.cursors import WHOLE_QUEUE, Arrival, QueueCursors
from django_durable.planner.limits import QueueLimits

# The arrivals expected per poll. With a limit this low, PostgreSQL reads in index order whatever its
# statistics say.
EXPECTED_ARRIVALS = 1000
NO_LIMIT = 2**31 - 1
# With an empty list, PostgreSQL could choose any partial index, so a dummy id is sent instead.
DUMMY_IDS = (0,)

# Cursors are worth maintaining when a read takes longer than this many seconds.
SLOW_READ = 0.003
# The maximum number of cursors per queue. With more, one full pass takes a third of a second.
MOST_CURSORS = 20_000
# This many consecutive reads must be slow, because a single slow read may be due to a busy machine.
SLOW_READS = 3
# The seconds to wait before trying cursors again on a queue where they did not help.
BACKOFF_IF_NO_GAIN = 60.0
# The seconds to wait if reads were slow although there were no dead rows, as with a distant server.
BACKOFF_IF_NO_DEAD_ROWS = 600.0
# The seconds to wait if the server rejected a statement.
BACKOFF_IF_REJECTED = 600.0
# Query planning and the network can account for at most this many seconds of a poll and a claim.
OVERHEAD = 0.03
# The back-off ends early if reads from the front become this many times slower than cursors were.
CLEARLY_SLOWER = 1.5
# The first claim after a poll can reuse the poll's result for this many seconds.
POLL_MAX_AGE = 0.02
# Jitter keeps workers from making their full passes at the same time. It only ever shortens the interval, so
# the interval remains an upper bound.
JITTER = 0.25
# The interval between full passes is multiplied by this factor, because polls find all rows except those that
# were edited by hand.
FULL_PASS_FACTOR = 30
LASTING_ERRORS = frozenset({ErrorKind.BAD_STATEMENT, ErrorKind.BAD_VALUE})

T = TypeVar("T")

# At most this many seconds are attributed to waiting for the GIL, so that a slow query is noticed even in a
# process that is never idle.
LONGEST_GIL_WAIT = 0.03

logger = logging.getLogger("django_durable.worker")


class Snapshot(NamedTuple):
    """A PostgreSQL snapshot: the transactions below `xmax` have ended, except those in `running`."""

    xmax: int
    running: tuple[int, ...]

    @classmethod
    def parse(cls, text: str) -> Snapshot:
        _, xmax, running = text.split(":")
        return cls(int(xmax), tuple(int(xid) for xid in running.split(",") if xid))


class NewArrivals:
    """Polls for new rows since one snapshot, which all queues share.

    A queue that is added later misses nothing, because its full pass runs after that snapshot.
    """

    def __init__(self, using: str) -> None:
        self.using = using
        self._queues: set[str] = set()
        self._seen = Snapshot(0, ())
        # A marker that changes whenever the server may have lost committed transactions.
        self._since = ""

    def start(self, queue: str) -> None:
        """Start tracking the queue; call this before its full pass."""
        if not self._queues:
            ((text, self._since),) = statements.fetch("select_snapshot", {}, self.using)
            self._seen = Snapshot.parse(text)
        self._queues.add(queue)

    def stop(self, queue: str) -> None:
        self._queues.discard(queue)

    def build_query(self, most: int = EXPECTED_ARRIVALS) -> Statement:
        """Build the statement that finds the rows which became visible since the last poll."""
        running = [str(xid) for xid in self._seen.running or DUMMY_IDS]
        return "select_new_arrivals", {"xmax": str(self._seen.xmax), "running": running, "most": most}

    def read(self, rows: Rows) -> list[Arrival] | None:
        """Return at least all new rows, given the result of `build_query`, and advance the snapshot.

        Return None if the cursors are no longer valid. A server that crashed behind a pooler may have lost
        committed claims, which puts their rows back in the queue.
        """
        if sum(row[6] or 0 for row in rows) >= EXPECTED_ARRIVALS:
            rows = statements.fetch(*self.build_query(NO_LIMIT), self.using)
        text, since = rows[0][:2]
        if since != self._since:
            return None
        self._seen = Snapshot.parse(text)
        return [Arrival(*row[2:6]) for row in rows if row[2] is not None]


class Cursors:
    """Keeps the cursors of all queues for one claimer, and drops them on a reconnect."""

    def __init__(self, using: str) -> None:
        self.using = using
        self.arrivals = NewArrivals(using)
        self._cursors: dict[str, QueueCursors] = {}
        self._due: dict[str, float] = {}
        self.choice = CursorChoice()
        self._connection: object = None
        # The time of the last poll, for each queue whose next claim may reuse it.
        self._polled_at: dict[str, float] = {}
        self._has_warned = False

    def with_fallback(self, queues: Sequence[str], read: Callable[[], T]) -> T:
        """Call `read`. If the server rejects it while these queues use cursors, repeat it without them."""
        with_cursors = [queue for queue in queues if self.is_used_for(queue)]
        try:
            return read()
        except Error as error:
            if not with_cursors or get_sqlstate(error) is None or classify_error(error) not in LASTING_ERRORS:
                raise
            reason = first_line(error)
        for queue in with_cursors:
            self.choice.back_off(queue, BACKOFF_IF_REJECTED)
            self.forget(queue)
        result = read()
        if not self._has_warned:
            self._has_warned = True
            extra = {"event": "cursors_rejected", "database": self.using}
            logger.warning("Cannot use cursors, so queues are read from the front: %s", reason, extra=extra)
        return result

    def is_used_for(self, queue: str) -> bool:
        """Return whether to read the queue from cursors.

        Cursors are never used inside atomic(), because polls miss the writes of their own transaction.
        """
        return not connections[self.using].in_atomic_block and self.choice.includes(queue)

    def may_have_runs(self, queue: str) -> bool:
        """Return whether the queue has cursors that may lead to runs, or needs a full pass."""
        return queue not in self._cursors or bool(self._cursors[queue]) or self._is_due(queue)

    def record_claim(self, queue: str, seconds: float, *, used_cursors: bool) -> None:
        """Record how long a claim took, and drop the cursors if they do not help."""
        if not used_cursors:
            self.choice.record_front_read(queue, seconds)
        elif self.choice.record_cursor_read(queue, seconds):
            self.forget(queue)

    def build_poll(self) -> list[Statement]:
        """Build the query for the new arrivals of all queues, or nothing if no queue has cursors."""
        self._forget_other_connection()
        return [self.arrivals.build_query()] if self._cursors else []

    def apply_poll(self, results: Sequence[Rows]) -> None:
        """Move the cursors back to the arrivals that `build_poll` found.

        If a queue's next claim starts immediately, it reuses this poll and leaves later arrivals to the claim
        after it.
        """
        if not results:
            return
        arrivals = self.arrivals.read(results[0])
        if arrivals is None:
            self.forget()
        for arrival in arrivals or ():
            if arrival.queue in self._cursors:
                self._cursors[arrival.queue].move_back([arrival])
        self._polled_at = dict.fromkeys(self._cursors, time.monotonic())

    def expire_poll(self, queue: str) -> None:
        """Keep the queue's next claim from reusing the last poll."""
        self._polled_at.pop(queue, None)

    def load(self, queue: str, limits: QueueLimits) -> QueueCursors | None:
        """Return the queue's cursors, after a poll or a full pass if one is due.

        Return None if the queue should be read from the front. A paused queue gets an empty set of cursors.
        """
        self._poll_unless_fresh(queue)
        by_group = limits.any_keys or not limits.is_plain
        if limits.paused and self._is_still_paused(queue):
            return QueueCursors((), by_group=by_group)
        known = self._cursors.get(queue)
        if known is None or self._is_due(queue) or (by_group and not known.by_group):
            known = self._full_pass(queue, by_group)
        if known is not None:
            known.fair = limits.fair
        return known

    def get_simple(self, queue: str) -> QueueCursors | None:
        """Return the queue's cursors if they are not per group and need no full pass, else None."""
        self._forget_other_connection()
        known = self._cursors.get(queue)
        return None if known is None or known.by_group or self._is_due(queue) else known

    def forget(self, queue: str | None = None) -> None:
        """Drop the cursors of this queue, or of all, so that the next claim begins with a full pass."""
        for name in [queue] if queue is not None else list(self._cursors):
            self._cursors.pop(name, None)
            self.arrivals.stop(name)

    def _poll_unless_fresh(self, queue: str) -> None:
        self._forget_other_connection()
        if time.monotonic() - self._polled_at.pop(queue, -POLL_MAX_AGE) >= POLL_MAX_AGE:
            queries = self.build_poll()
            self.apply_poll(statements.fetch_all(queries, self.using) if queries else [])
            self.expire_poll(queue)

    def _full_pass(self, queue: str, by_group: bool) -> QueueCursors | None:
        """Rebuild the cursors by reading the whole queue. See `planner.cursors` for when this is needed."""
        self.arrivals.start(queue)
        try:
            with instrument("claim.full_pass", queue=queue) as facts:
                found, seconds = self._read_whole_queue(queue, by_group)
                facts["places"] = len(found)
        except BaseException:
            # Otherwise polls would keep using the snapshot taken above, even on a new connection.
            self.forget(queue)
            raise
        if len(found) > MOST_CURSORS:
            self.choice.back_off(queue)
            self.forget(queue)
            return None
        # Per-group cursors also skip the runs that limits hold back.
        skips_only_dead_rows = not (by_group and found)
        if skips_only_dead_rows and self.choice.record_full_pass(queue, seconds):
            self.forget(queue)
            return None
        self._due[queue] = time.monotonic() + self._interval()
        self._cursors[queue] = QueueCursors(found, by_group=by_group)
        return self._cursors[queue]

    def _interval(self) -> float:
        """Return the seconds until the next full pass.

        The interval is shorter if APP_VERSION is set, because a row that was skipped for its version may
        become eligible later, and no poll reports that.
        """
        factor = FULL_PASS_FACTOR if settings().app_version is None else 1
        return settings().full_discovery_interval * factor * (1 - random.random() * JITTER)

    def _is_still_paused(self, queue: str) -> bool:
        rows = statements.fetch("select_queue_limits", {"queue": queue}, self.using)
        return not rows or QueueLimits(*rows[0]).paused

    def _read_whole_queue(self, queue: str, by_group: bool) -> tuple[list[Arrival], float]:
        """Return the first position of each group and rank, and the seconds that the server took."""
        walk = "select_waiting_groups_and_priorities" if by_group else "select_waiting_priorities"
        clock: Statement = ("select_time", {})
        queries = [clock, (walk, {"queue": queue, "most": MOST_CURSORS + 1}), clock]
        [(began,)], rows, [(ended,)] = statements.fetch_all(queries, self.using)
        group = () if by_group else (WHOLE_QUEUE,)
        return [Arrival(queue, *group, *row) for row in rows], (ended - began).total_seconds()

    def _is_due(self, queue: str) -> bool:
        return time.monotonic() >= self._due.get(queue, 0.0)

    def _forget_other_connection(self) -> None:
        connection = connections[self.using].connection
        if connection is not self._connection:
            self.forget()
            self._connection = connection


class CursorChoice:
    """Decides which queues use cursors: those that are slow to read from the front, and faster with them."""

    def __init__(self) -> None:
        # The durations of consecutive slow reads, by queue and kind of read.
        self._slow: dict[tuple[str, str], list[float]] = {}
        # The latest duration of each kind of read from the front, by queue. A busy worker seldom polls, so
        # polls count only if they are consistently slow.
        self._last: dict[str, dict[str, float]] = {}
        # The sum of those durations at the time when cursors were turned on.
        self._front_seconds: dict[str, float] = {}
        # How many claims in a row were slower with cursors. A queue is removed once a claim was faster.
        self._worse: dict[str, int] = {}
        self._off_until: dict[str, float] = {}
        # Reads that are clearly slower than this end the back-off. If cursors were dropped for being slower,
        # it is the duration of a claim that used them. If they had nothing to skip, it is the duration of the
        # reads from the front.
        self._seconds_to_exceed: dict[str, float] = {}

    def includes(self, queue: str) -> bool:
        mode = settings().cursors
        if mode == "always":
            return time.monotonic() >= self._off_until.get(queue, 0.0)
        return mode == "auto" and queue in self._front_seconds

    def is_undecided(self, queue: str) -> bool:
        """Return whether the next claims must be timed, to find out if the queue's cursors help."""
        return queue in self._worse

    def record_front_read(self, queue: str, seconds: float, what: str = "claim") -> None:
        last = self._last.setdefault(queue, {})
        if what == "claim":
            last[what] = seconds
        costly = SLOW_READ
        if time.monotonic() < self._off_until.get(queue, 0.0):
            # Dead rows pile up during the back-off, so cursors that were slower may soon be much faster.
            costly = CLEARLY_SLOWER * self._seconds_to_exceed.get(queue, math.inf)
        if seconds <= costly:
            self._slow.pop((queue, what), None)
            return
        slow = self._slow.setdefault((queue, what), [])
        slow.append(seconds)
        if len(slow) >= SLOW_READS:
            last[what] = min(self._slow.pop((queue, what)))
            self._front_seconds[queue] = sum(last.values())
            self._worse[queue] = 0

    def record_cursor_read(self, queue: str, seconds: float) -> bool:
        """Record the duration of a claim that used cursors.

        Return True if such claims are consistently slower than the reads from the front were.
        """
        if settings().cursors != "auto" or seconds <= self._front_seconds.get(queue, seconds):
            self._worse.pop(queue, None)
            return False
        self._worse[queue] = self._worse.get(queue, 0) + 1
        if self._worse[queue] < SLOW_READS:
            return False
        self.back_off(queue)
        self._seconds_to_exceed[queue] = seconds
        return True

    def record_full_pass(self, queue: str, seconds: float) -> bool:
        """Record the server's time for a full pass; return True if there are too few dead rows to skip.

        In that case the reads were slow for another reason, such as planning or the network, and cursors
        would only add a round trip to each claim.
        """
        front_seconds = self._front_seconds.get(queue, SLOW_READ)
        if settings().cursors != "auto" or seconds > SLOW_READ or front_seconds > OVERHEAD:
            return False
        self.back_off(queue, BACKOFF_IF_NO_DEAD_ROWS)
        self._seconds_to_exceed[queue] = front_seconds
        return True

    def back_off(self, queue: str, seconds: float = BACKOFF_IF_NO_GAIN) -> None:
        self._last.pop(queue, None)
        self._front_seconds.pop(queue, None)
        self._seconds_to_exceed.pop(queue, None)
        self._worse.pop(queue, None)
        self._off_until[queue] = time.monotonic() + seconds


class Stopwatch:
    """Times queries, excluding the time for which other threads of this process hold the GIL."""

    def __init__(self) -> None:
        self._began = time.monotonic()
        self._others_before = time.process_time() - time.thread_time()

    @property
    def seconds(self) -> float:
        others = time.process_time() - time.thread_time() - self._others_before
        return max(time.monotonic() - self._began - min(others, LONGEST_GIL_WAIT), 0.0)
