"""Maintains cursors: saved queue positions that let queries for runs and timers skip dead rows.

While an old transaction blocks vacuum, claimed runs remain in the queue's indexes as dead entries, and a
claim that starts at the front has to read them all. See "Cursors" and "Paused workflows" in docs/claim.md for
when a queue gets cursors.
"""

import logging
import random
import time
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from django.db import Error, connections

from django_durable.claims.rivals import Rivals
from django_durable.core.conf import settings
from django_durable.database import statements
from django_durable.database.errors import ErrorKind, classify_error, get_sqlstate
from django_durable.database.statements import Rows, Statement
from django_durable.exceptions.messages import first_line
from django_durable.instrumentation import instrument
from django_durable.models.claim import FROM_FRONT, WakeCursor
from django_durable.planner.cursors import WHOLE_QUEUE, Arrival, QueueCursors
from django_durable.planner.limits import QueueLimits

# The arrivals expected per poll. With a limit this low, PostgreSQL reads in index order whatever its
# statistics say.
EXPECTED_ARRIVALS = 1000
NO_LIMIT = 2**31 - 1
# With an empty list, PostgreSQL could choose any partial index, so a dummy id is sent instead.
DUMMY_IDS = (0,)

# Cursors cost a round trip per claim. They pay if the table has this many dead rows, which take about 3 ms to
# read, and vacuum can't remove them because the xmin horizon is this many transactions behind.
MANY_DEAD_ROWS = 10_000
OLD_HORIZON = 100
# They also pay if a claim from the front has to list this many groups, which takes as long.
MANY_GROUPS = 300
# How many seconds a queue keeps its cursors after it last needed them. Autovacuum runs once a minute.
KEEP_FOR = 60.0
# Skipping this many paused runs also takes about 3 ms. A longer queue gets cursors until the pauses change.
MANY_PAUSED_RUNS = 500
# The maximum number of cursors per queue. With more, one full pass takes a third of a second.
MAX_CURSORS = 20_000
# How many seconds cursors stay off after a queue exceeded MAX_CURSORS, or the server rejected their SQL.
BACKOFF_IF_TOO_MANY = 60.0
BACKOFF_IF_REJECTED = 600.0
# The first claim after a poll can reuse the poll's result for this many seconds.
POLL_MAX_AGE = 0.02
# Jitter keeps workers from making their full passes at the same time. It only ever shortens the interval, so
# the interval remains an upper bound.
JITTER = 0.25
# The interval between full passes is multiplied by this factor, because polls find all rows except those that
# were edited by hand.
FULL_PASS_FACTOR = 30
# A timer is noticed without a full pass if its transaction commits within this many seconds of its due time.
COMMIT_MARGIN = 1.0
# The first cursors of woken runs. Naming the usual rank saves the search for it, which passes dead entries.
DEFAULT_RANK = '[{"rank": 0}]'
LASTING_ERRORS = frozenset({ErrorKind.BAD_STATEMENT, ErrorKind.BAD_VALUE})


logger = logging.getLogger("django_durable.worker")


class Snapshot(NamedTuple):
    """A PostgreSQL snapshot: the transactions below `xmax` have ended, except those in `running`."""

    xmax: int
    running: tuple[int, ...]

    @classmethod
    def parse(cls, text: str) -> Snapshot:
        _, xmax, running = text.split(":")
        return cls(int(xmax), tuple(int(xid) for xid in running.split(",") if xid))


class CursorSwitch[C]:
    """Decides for each queue whether reads start at its front or at a saved position (a cursor)."""

    def __init__(self, using: str) -> None:
        self.using = using
        self.paused: tuple[str, ...] = ()  # the workflows whose runs the cursors may have passed
        self._cursors: dict[str, C] = {}
        self._needed_for_pause: set[str] = set()
        self._needed_until: dict[str, float] = {}
        self._off_until: dict[str, float] = {}
        self._has_warned = False

    def forget(self, queue: str | None = None) -> None:
        """Forget the read positions of this queue, or of all queues, so that reads start at the front."""
        if queue is None:
            self._cursors.clear()
        else:
            self._cursors.pop(queue, None)

    def reset(self, paused: tuple[str, ...]) -> None:
        """Discard all cursors after a change in which runs the worker may start, such as an unpause."""
        self.paused = paused
        self._needed_for_pause.clear()
        self.forget()

    def use_during_pause(self, queue: str) -> None:
        """Remember read positions for this queue, so that claims don't rescan the runs of paused workflows.

        This lasts until the next `reset()`.
        """
        self._needed_for_pause.add(queue)

    def build_lag_check(self, queues: Iterable[str]) -> list[Statement]:
        """Return the queries, if any are needed, that measure how far vacuum is behind."""
        is_auto = settings().cursors == "auto" and any(map(self.is_allowed_for, queues))
        return [("select_vacuum_lag", {"many": MANY_DEAD_ROWS})] if is_auto else []

    def with_fallback[T](self, queues: Sequence[str], read: Callable[[], T]) -> T:
        """Return the result of `read()`, retrying it without cursors if the server rejects their SQL."""
        try:
            return read()
        except Error as error:
            if not queues or get_sqlstate(error) is None or classify_error(error) not in LASTING_ERRORS:
                raise
            # Cursors are only an optimization. Amazon Aurora, for example, rejects pg_control_checkpoint().
            reason = first_line(error)
        for queue in queues:
            self._back_off(queue, BACKOFF_IF_REJECTED)
        result = read()
        if not self._has_warned:
            self._has_warned = True
            extra = {"event": "cursors_rejected", "database": self.using}
            logger.warning("Cannot use cursors, so queues are read from the front: %s", reason, extra=extra)
        return result

    def is_allowed_for(self, queue: str) -> bool:
        """Return whether reads of this queue are allowed to start at saved positions (cursors)."""
        is_off = settings().cursors == "never" or time.monotonic() < self._off_until.get(queue, 0.0)
        # Inside atomic(), a cursor could skip runs, because polls miss those that their transaction enqueued.
        return not (is_off or connections[self.using].in_atomic_block)

    def is_used_for(self, queue: str) -> bool:
        """Return whether reads of this queue should start at remembered positions instead of at its front."""
        is_needed = queue in self._needed_until or queue in self._needed_for_pause
        return (is_needed or settings().cursors == "always") and self.is_allowed_for(queue)

    def choose(self, queues: Iterable[str], dead_rows: int, horizon_age: int) -> None:
        """Turn cursors on for these queues if vacuum is far behind, and off where no longer needed."""
        now = time.monotonic()
        # `horizon_age` is the age, in transactions, of the oldest snapshot that blocks vacuum.
        if dead_rows >= MANY_DEAD_ROWS and horizon_age >= OLD_HORIZON:
            self._needed_until.update(dict.fromkeys(queues, now + KEEP_FOR))
        for queue in [queue for queue, until in self._needed_until.items() if until < now]:
            del self._needed_until[queue]
            self.forget(queue)

    def _back_off(self, queue: str, seconds: float) -> None:
        self._off_until[queue] = time.monotonic() + seconds
        self.forget(queue)


class TimerCursors(CursorSwitch[float]):
    """Narrows the time range that queries for due timers scan, so that they skip dead index entries."""

    # The cursors are monotonic times, by queue name or kind of timer, such as "deadline". They are sent as
    # seconds from now, so that they don't depend on the server's clock.

    def __init__(self, using: str) -> None:
        super().__init__(using)
        self._read_at = 0.0
        self._full_pass_at = 0.0

    def begin_read(self, queues: Iterable[str]) -> float | None:
        """Prepare to query these queues' timers. Return the seconds to look ahead, or None for no limit."""
        now = time.monotonic()
        self._read_at = now
        if not any(map(self.is_used_for, queues)):
            return None
        # Periodically search from the beginning, to find timers that committed late or were set in the past.
        if now >= self._full_pass_at:
            self.forget()
            self._full_pass_at = now + max(settings().full_discovery_interval, COMMIT_MARGIN)
        # Future times have dead index entries too, so look only this far. The caller must then query again.
        return self._full_pass_at - now

    def get_lookback(self, queue: str) -> float | None:
        """Return how many seconds into the past to look for due timers, or None to look at all of them."""
        cursor = self._cursors.get(queue)
        return None if cursor is None or not self.is_used_for(queue) else time.monotonic() - cursor

    def advance(self, queue: str, due_in: float | None) -> None:
        """Remember the time from which the next query for this queue's due timers should search."""
        if self.is_used_for(queue):
            # A negative `due_in` means that the first timer is overdue. Its row may have been locked, so the
            # next query has to find it again.
            overdue_by = max(-(due_in or 0.0), 0.0)
            self._cursors[queue] = self._read_at - overdue_by - COMMIT_MARGIN


class WakeCursors(TimerCursors):
    """The timer cursors of suspended runs. Claims also need a position for each priority.

    A due run of a low priority can hold its queue's cursor back for long, while runs of higher priorities
    wake and leave dead index entries.
    """

    def __init__(self, using: str) -> None:
        super().__init__(using)
        self._by_rank: dict[str, str] = {}  # by queue; only update_claimed_woken.sql reads these values

    def forget(self, queue: str | None = None) -> None:
        super().forget(queue)
        if queue is None:
            self._by_rank.clear()
        else:
            self._by_rank.pop(queue, None)

    def get(self, queue: str) -> WakeCursor:
        lookback = self.get_lookback(queue)
        if lookback is None:
            return FROM_FRONT
        return WakeCursor(lookback, self._by_rank.get(queue, DEFAULT_RANK), COMMIT_MARGIN)

    def save(self, queue: str, by_rank: str | None) -> None:
        """Remember the positions that a claim has returned. Call this after it has committed."""
        if by_rank is not None:
            self._by_rank[queue] = by_rank


class Cursors(CursorSwitch[QueueCursors]):
    """Remembers where one worker's claims should start reading each queue, so that they skip dead rows."""

    def __init__(self, using: str) -> None:
        super().__init__(using)
        # The last poll's snapshot, shared by all queues. A queue that gets cursors later misses no run,
        # because it is scanned in full after this snapshot.
        self._seen = Snapshot(0, ())
        self._since = ""  # a marker that changes whenever the server may have lost committed transactions
        self._rivals: dict[str, Rivals] = {}
        self._empty_until: dict[str, float] = {}
        self._due: dict[str, float] = {}
        self._last_listing: dict[str, int] = {}
        self._connection: object = None
        # The time of the last poll, for each queue whose next claim may reuse it.
        self._polled_at: dict[str, float] = {}

    def record_listing(self, queue: str, groups: int) -> None:
        """Turn cursors on for a queue if two claims in a row had to list many partitions or limit keys."""
        # One long listing is normal whenever a fair queue has served every group, and is cheaper than
        # maintaining cursors.
        if min(groups, self._last_listing.get(queue, 0)) >= MANY_GROUPS:
            self._needed_until[queue] = time.monotonic() + KEEP_FOR
        self._last_listing[queue] = groups

    def record_empty(self, queues: Iterable[str]) -> None:
        """Mark these queues as empty, so that polls can skip them for a while.

        Call this before `apply_poll()`, which unmarks the queues that have new runs.
        """
        self._empty_until |= {queue: time.monotonic() + self._interval() for queue in queues}

    def is_empty(self, queue: str) -> bool:
        """Return whether the queue was recently found empty, and no run has arrived since."""
        return time.monotonic() < self._empty_until.get(queue, 0.0)

    def may_have_runs(self, queue: str) -> bool:
        """Return False if the queue is known to have no queued runs, otherwise True. This makes no query."""
        return queue not in self._cursors or bool(self._cursors[queue]) or self._is_due(queue)

    def build_poll(self, most: int = EXPECTED_ARRIVALS) -> list[Statement]:
        """Return the queries that find the runs enqueued since the last poll, if any queue has cursors."""
        self._forget_other_connection()
        # A new run can appear at a position that a cursor has passed, if it has a higher priority or commits
        # late. So look for runs whose transactions weren't visible in the previous poll's snapshot.
        running = [str(xid) for xid in self._seen.running or DUMMY_IDS]
        params = {"xmax": str(self._seen.xmax), "running": running, "most": most}
        return [("select_new_arrivals", params)] if self._cursors else []

    def apply_poll(self, results: Sequence[Rows]) -> None:
        """Move the cursors back where necessary, so that claims don't skip the new runs that a poll found."""
        if results and sum(row[6] or 0 for row in results[0]) >= EXPECTED_ARRIVALS:
            results = self._fetch_poll(NO_LIMIT)
        if not results:
            return
        snapshot, since = results[0][0][:2]
        if since != self._since:
            # A server that crashed behind a pooler may have lost claims, which puts their rows back.
            self.forget()
        self._seen = Snapshot.parse(snapshot)
        for arrival in (Arrival(*row[2:6]) for row in results[0] if row[2] is not None):
            self._empty_until.pop(arrival.queue, None)
            for queue in self._rivals.keys() & self._cursors.keys():
                self._rivals[queue].move_back(arrival)
            if arrival.queue in self._cursors:
                self._cursors[arrival.queue].move_back(arrival)
        self._polled_at = dict.fromkeys(self._cursors, time.monotonic())

    def expire_poll(self, queue: str) -> None:
        """Make the queue's next claim check for newly queued runs itself, instead of using the last poll."""
        self._polled_at.pop(queue, None)

    def load(self, queue: str, limits: QueueLimits, *, has_limited_keys: bool) -> QueueCursors | None:
        """Update and return the remembered positions (cursors) at which a claim should read this queue.

        This may scan the whole queue to rebuild them. Return None if the claim should read from the front
        instead. A paused queue gets an empty set of cursors.
        """
        self._poll_unless_fresh(queue)
        # Cursors per group require the planner, which is slower. If a paused workflow is the reason for
        # cursors, keep them per group only if this queue's own runs have limits.
        has_keys = has_limited_keys if queue in self._needed_for_pause else limits.any_keys
        by_group = has_keys or not limits.is_plain
        if limits.paused and self._is_still_paused(queue):
            return QueueCursors((), by_group=by_group)
        known = self._cursors.get(queue)
        if known is None or self._is_due(queue) or (by_group and not known.by_group):
            known = self._full_pass(queue, by_group)
        if known is not None:
            known.fair = limits.fair
        return known

    def get_simple(self, queue: str) -> QueueCursors | None:
        """Return the queue's cached cursors, or None if they are missing, stale or kept per group of runs."""
        self._forget_other_connection()
        known = self._cursors.get(queue)
        return None if known is None or known.by_group or self._is_due(queue) else known

    def prepare_rivals(self, queue: str) -> Rivals:
        """Return the queue's `Rivals`, which tracks the runs in other queues that share its limit keys."""
        if queue not in self._rivals:
            self._rivals[queue] = Rivals(queue)
        elif queue not in self._cursors or not self.is_used_for(queue):
            # The rivals' cursors are kept up to date only while the queue has its own.
            self._rivals[queue].forget_cursors()
        return self._rivals[queue]

    def forget(self, queue: str | None = None) -> None:
        super().forget(queue)
        if not self._cursors:  # The arrival polls stop, so nothing would notice new runs in an empty queue.
            self._empty_until.clear()

    def _fetch_poll(self, most: int = EXPECTED_ARRIVALS) -> list[Rows]:
        queries = self.build_poll(most)
        return statements.fetch_all(queries, self.using) if queries else []

    def _poll_unless_fresh(self, queue: str) -> None:
        self._forget_other_connection()
        polled_at = self._polled_at.pop(queue, -POLL_MAX_AGE)
        if time.monotonic() - polled_at >= POLL_MAX_AGE:
            self.apply_poll(self._fetch_poll())
            self.expire_poll(queue)

    def _full_pass(self, queue: str, by_group: bool) -> QueueCursors | None:
        """Scan the whole queue to rebuild its cursors. Return them, or None if there are too many to keep.

        `planner.cursors` explains when this is needed.
        """
        if not self._cursors:
            ((snapshot, self._since),) = statements.fetch("select_snapshot", {}, self.using)
            self._seen = Snapshot.parse(snapshot)
        self.forget(queue)
        self.prepare_rivals(queue).forget_cursors()
        with instrument("claim.full_pass", queue=queue) as facts:
            found = self._read_whole_queue(queue, by_group)
            facts["places"] = len(found)
        if len(found) > MAX_CURSORS:
            self._back_off(queue, BACKOFF_IF_TOO_MANY)
            return None
        self._due[queue] = time.monotonic() + self._interval()
        self._cursors[queue] = QueueCursors(found, by_group=by_group)
        return self._cursors[queue]

    def _interval(self) -> float:
        """Return the number of seconds between the full scans that rebuild a queue's cursors."""
        # Scan more often with APP_VERSION, because a run that was skipped for its version may become eligible
        # later, and no poll reports that.
        factor = FULL_PASS_FACTOR if settings().app_version is None else 1
        return settings().full_discovery_interval * factor * (1 - random.random() * JITTER)

    def _is_still_paused(self, queue: str) -> bool:
        rows = statements.fetch("select_queue_limits", {"queue": queue}, self.using)
        return not rows or QueueLimits(*rows[0]).paused

    def _read_whole_queue(self, queue: str, by_group: bool) -> list[Arrival]:
        """Return the position of the first queued run of each priority.

        If `by_group` is true, do so separately for each partition or limit key.
        """
        walk = "select_waiting_groups_and_priorities" if by_group else "select_waiting_priorities"
        params = {"queue": queue, "most": MAX_CURSORS + 1, "paused": list(self.paused) or None}
        rows = statements.fetch(walk, params, self.using)
        group = () if by_group else (WHOLE_QUEUE,)
        return [Arrival(queue, *group, *row) for row in rows]

    def _is_due(self, queue: str) -> bool:
        return time.monotonic() >= self._due.get(queue, 0.0)

    def _forget_other_connection(self) -> None:
        connection = connections[self.using].connection
        if connection is not self._connection:
            self.forget()
            self._connection = connection
