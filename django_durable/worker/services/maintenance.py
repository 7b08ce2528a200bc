"""The maintenance services of a worker. One query finds when each kind of timed work is due next."""

import math
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import NamedTuple
from uuid import UUID

from django_durable.claims.cursors import COMMIT_MARGIN, TimerCursors
from django_durable.core.conf import HEARTBEATS_PER_LEASE
from django_durable.database import statements
from django_durable.database.locks import LONG_LOCK, report_lock
from django_durable.instrumentation import Span, report
from django_durable.schedules.firing import NO_SCHEDULES, Scheduler
from django_durable.worker.maintenance.future_times import correct_future_times
from django_durable.worker.maintenance.recovery import Recovery
from django_durable.worker.maintenance.retention import Pruner
from django_durable.worker.maintenance.timers import cancel_overdue, enqueue_delayed, enqueue_woken
from django_durable.worker.maintenance.turns import OldestTurns, pass_turns
from django_durable.worker.maintenance.versions import move_follow_ups
from django_durable.worker.services.base import SPREAD, Service, vary
from django_durable.worker.services.listener import Listener
from django_durable.worker.services.team import LISTENING_INTERVAL, MAX_PAUSE
from django_durable.worker.services.timing import REREAD_INTERVAL, SOON

PRUNE_INTERVAL = 60.0
RUNS_NAMED = 20  # how many recovered runs a log record names


class DueTimes(NamedTuple):
    """The seconds until each kind of maintenance is next due, such as waking a run or firing a schedule.

    A field is None if no work of its kind was found.
    """

    promotion: float | None
    deadline: float | None
    expiry: float | None
    waking: float | None
    schedule: float | None
    turn: float | None


class TurnCursor:
    """Remembers where to resume the search for runs whose turn has come, as with `ordered=True`."""

    def __init__(self) -> None:
        self.first_change = 0  # A sequence numbers the changes to `Turn` rows.
        self._committed = 0  # The changes up to this number have had time to commit.
        self._last_drawn = 0
        self._drawn_at = -math.inf

    def advance(self, first_found: int | None, last_drawn: int, read_at: float) -> None:
        # Stay COMMIT_MARGIN seconds behind the sequence, so as not to skip a change that is about to commit.
        if not self._last_drawn or read_at >= self._drawn_at + COMMIT_MARGIN:
            self._committed = self._last_drawn or last_drawn
            self._last_drawn = last_drawn
            self._drawn_at = read_at
        self.first_change = min(self._committed, last_drawn, first_found or last_drawn)


@dataclass(eq=False)
class MaintenanceTimer(Service):
    """Enqueues delayed, suspended and scheduled runs when they are due, and cancels overdue runs.

    Where runs execute one at a time, as with `ordered=True`, it also lets the next one start.

    The service sleeps until its next job is due, and is woken if an earlier one may have appeared.
    """

    name = "maintenance timer"

    using: str
    listener: Listener | None = None
    schedules: bool = True
    on_work: Callable[[], None] = lambda: None

    def __post_init__(self) -> None:
        self.scheduler = Scheduler(self.using) if self.schedules else None
        self._idle_until = -math.inf  # A flood of notifications without work is answered only this often.
        self._timer_at = math.inf  # when the next tick is for a timer, as opposed to a notification
        self._overdue_since = math.inf  # since when due work has been locked
        self._cursors = TimerCursors(self.using)
        self._turns = TurnCursor()
        self._oldest_turns = OldestTurns(self.using)
        self._horizon: float | None = None
        self._wanted_poll = 0
        self.last_idle_poll = 0  # the number of the latest requested poll that found nothing to do

    def notify(self) -> None:
        """Wake this service to check when the next delay, deadline or schedule is due.

        Call this when a PostgreSQL notification says that one may be due earlier than planned.
        """
        self.wake_by(self._idle_until)

    def request_poll(self) -> int:
        """Ask this service to check for due delays, deadlines and schedules.

        Return a sequence number, which `last_idle_poll` reaches once a check has found nothing left to do.
        """
        self._wanted_poll += 1
        self.wake()
        return self._wanted_poll

    def tick(self) -> float:
        number = self._wanted_poll
        is_for_timer = time.monotonic() >= self._timer_at
        due = self.next_due()
        first = min((seconds for seconds in due if seconds is not None), default=math.inf)
        done = self._enqueue_due(due)
        if _is_past(due.deadline) or _is_past(due.expiry):
            done += self._end_overdue()
        now = time.monotonic()
        self._overdue_since = min(self._overdue_since, now) if first <= 0 and not done else math.inf
        if done:
            self._idle_until = -math.inf
            self._timer_at = math.inf
            return 0.0
        self._idle_until = now + SOON
        self.last_idle_poll = number
        if first < -LONG_LOCK:
            report_lock("An overdue run or schedule", None, self.using)
        # While due work is locked, the pause doubles.
        pause = min(max(now - self._overdue_since, SOON), MAX_PAUSE)
        rest = self.listener.team.choose_rest() if self.listener and is_for_timer else 0.0
        until_due = max(first, pause, rest)
        self._timer_at = now + until_due
        interval = LISTENING_INTERVAL if self.listener and self.listener.is_listening else REREAD_INTERVAL
        return min(interval, self._horizon or math.inf, until_due)

    def next_due(self) -> DueTimes:
        allowed = list(filter(self._cursors.is_allowed_for, DueTimes._fields))
        return self._cursors.with_fallback(allowed, self._read_timers)

    def _read_timers(self) -> DueTimes:
        cursors = self._cursors
        kinds = DueTimes._fields
        began = time.monotonic()
        self._horizon = cursors.begin_read(kinds)
        lookbacks = {kind: cursors.get_lookback(kind) for kind in kinds}
        params = {
            **(NO_SCHEDULES if self.scheduler is None else self.scheduler.may_fire),
            **lookbacks,
            "horizon": self._horizon,
            "first_change": 0 if lookbacks["turn"] is None else self._turns.first_change,
        }
        queries = [("select_next_due_times", params), *cursors.build_lag_check(kinds)]
        timer_rows, *lag_results = statements.fetch_all(queries, self.using)
        *seconds, first_change, last_drawn = timer_rows[0]
        due = DueTimes._make([*seconds, None if first_change is None else 0.0])
        vacuum_lag = lag_results[0][0] if lag_results else (0, 0)
        cursors.choose(kinds, *vacuum_lag)
        for kind, due_in in zip(kinds, due, strict=True):
            cursors.advance(kind, due_in)
        self._turns.advance(first_change, last_drawn or 0, began)
        return due

    def _enqueue_due(self, due: DueTimes) -> int:
        passed = self._pass_turns() if _is_past(due.turn) else 0
        done = 0
        lookback = self._cursors.get_lookback
        if passed or _is_past(due.promotion):
            done += enqueue_delayed(self.using, lookback=lookback("promotion")).total()
        if _is_past(due.waking):
            done += enqueue_woken(self.using, lookback=lookback("waking")).total()
        if self.scheduler is not None and _is_past(due.schedule):
            done += self.scheduler.run_once(lookback=lookback("schedule"))
        if done:
            self.on_work()
        return passed + done

    def _pass_turns(self) -> int:
        oldest = self._oldest_turns if self._cursors.is_used_for("turn") else None
        return pass_turns(self.using, first_change=self._turns.first_change, oldest=oldest)

    def _end_overdue(self) -> int:
        deadline = self._cursors.get_lookback("deadline")
        expiry = self._cursors.get_lookback("expiry")
        ended = cancel_overdue(self.using, deadline_lookback=deadline, expiry_lookback=expiry)
        if ended.timed_out or ended.cascaded:
            self.on_work()  # These runs no longer count toward limits.
        if ended.timed_out or ended.expired:
            facts = {"timed_out": len(ended.timed_out), "expired": len(ended.expired)}
            report(Span("deadlines", facts))
        return ended.total


def _is_past(seconds: float | None) -> bool:
    return seconds is not None and seconds <= 0


class RecoverCrashedWorkers(Service):
    """Recovers the runs of dead workers. It looks for them several times per lease period."""

    name = "recovery"

    def __init__(
        self, using: str, lease: float, on_work: Callable[[], None], get_executor: Callable[[], UUID | None]
    ) -> None:
        self.interval = lease / HEARTBEATS_PER_LEASE
        self.recovery = Recovery(using, lease, grace=self.interval * (1 - SPREAD), get_executor=get_executor)
        self.on_work = on_work

    def tick(self) -> float:
        done = self.recovery.run_once()
        if done.executors or done.runs:
            facts = {
                "executors": [str(executor) for executor in done.executors],
                "workers": sorted(done.names),
                "run_ids": done.run_ids[:RUNS_NAMED],
                "returned": done.returned,
                "parked": done.parked,
            }
            report(Span("recovery", facts))
            self.on_work()  # Even a quarantined or cancelled run may unblock the next run of its key.
        return 0.0 if done.is_cut_short else vary(self.interval)


class CorrectFutureTimes(Service):
    """Corrects stored times that lie in the future because the database's clock was set back.

    It runs at startup, and then about once per lease period.
    """

    name = "future times"

    def __init__(self, using: str, lease: float, on_work: Callable[[], None]) -> None:
        self.using = using
        self.interval = lease / HEARTBEATS_PER_LEASE
        self.on_work = on_work
        self.is_busy = True  # until a pass has finished or failed
        self._pass: Iterator[int] | None = None
        self._idle_batches = 0

    def tick(self) -> float:
        if self._pass is None:
            self._pass = correct_future_times(self.using)
            self._idle_batches = 0
        try:
            corrected = next(self._pass, None)
        except Exception:
            self._end_pass()
            raise
        if corrected is None:
            self._end_pass()
            # A database that takes many batches is checked less often, which limits the cost.
            return vary(self.interval * max(self._idle_batches, HEARTBEATS_PER_LEASE))
        if corrected:
            self.on_work()
        else:
            self._idle_batches += 1
        return 0.0

    def _end_pass(self) -> None:
        self._pass = None
        self.is_busy = False


@dataclass(eq=False)
class MoveFollowUps(Service):
    """Periodically moves undo and failure-handler runs to an app version that has a live worker.

    This happens as often as workers renew their leases. See `move_follow_ups()`.
    """

    name = "versions"

    using: str
    lease: float
    on_work: Callable[[], None]
    is_registered: Callable[[], bool]

    def tick(self) -> float:
        if not self.is_registered():  # Until then, this worker's version may seem to have no worker.
            return 1.0
        moved = move_follow_ups(self.using)
        if not moved:
            return vary(self.lease / HEARTBEATS_PER_LEASE)
        self.on_work()
        return 0.0


class Prune(Service):
    """Deletes rows whose retention period has passed."""

    name = "pruner"

    def __init__(self, pruner: Pruner) -> None:
        self.pruner = pruner
        self.is_busy = True  # until a pass has finished or failed

    def tick(self) -> float:
        try:
            done = self.pruner.run_once()
        except Exception:
            self.is_busy = False
            raise
        self.is_busy = done.is_cut_short
        if done.total:
            report(Span("prune", {"runs": dict(done.runs), "starts": done.starts}))
        return 0.0 if done.is_cut_short else vary(PRUNE_INTERVAL)
