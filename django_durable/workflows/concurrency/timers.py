"""Records the asyncio timers of a workflow function, such as those of `asyncio.sleep()` and `timeout()`.

A timer is recorded when it fires, together with the call whose result the workflow had received last. A
replay fires it right after that result, without waiting. A pending timer is recorded only if the run is
suspended, so that it keeps its deadline.

Timers take no step numbers, so they change neither the ids of children nor idempotency keys. A timer is
identified by its position between two durable calls of its asyncio task, and by the line that starts it. If
that line has moved, it is recognized by its duration.

Both ways of finding a timer's record are guesses, and the first uses the line's offset in its function. If
they are wrong, the timer starts over, or gets the record of another.
"""

import asyncio
import json
import math
import time
from collections import defaultdict, deque
from collections.abc import Callable, Iterable
from contextvars import Context
from heapq import heappop, heappush
from types import FrameType
from typing import Any, NamedTuple

from django_durable.core.record_names import ASYNCIO_TIMER
from django_durable.database.statements import plain_array, text_array
from django_durable.runs.checkpoints import StepNumber
from django_durable.runs.history import get_side_number
from django_durable.runs.writes import Change
from django_durable.workflows.concurrency.branches import Branches
from django_durable.workflows.concurrency.journal import AsyncJournal
from django_durable.workflows.concurrency.kept_calls import KeptCalls
from django_durable.workflows.replay.failures import Failures, FlowEvent, Kind
from django_durable.workflows.replay.numbering import Numbering, TaskScope, current_task
from django_durable.workflows.state.stop import CHECK_INTERVAL

# The records of timers count up from this number, far from those of calls.
FIRST_TIMER = 1 << 29
SKIP_AFTER = 0.1  # seconds for which a replay waits for a recorded call or timer that the code hasn't reached


class Site(NamedTuple):
    """The place in the code where a timer is started."""

    function: str  # that of asyncio, such as "sleep"
    line: str


def describe_site(function: str, caller: FrameType | None) -> Site:
    if caller is None:
        return Site(function, "")
    code = caller.f_code
    return Site(function, f"{code.co_name}+{caller.f_lineno - code.co_firstlineno}")


class TimerRecord(NamedTuple):
    """What a run's history says about a timer. All fields but `step` are stored as the record's output."""

    step: int
    alias: str  # a second key, made from the duration
    until: float  # the deadline, as a Unix time
    call: int  # the highest step number that had been taken. A rewind to it deletes this record.
    after: int | None = None  # the call that the timer fired after, 0 for none, or None while it is pending
    position: int = 0  # how many timers had fired before it

    def dumps(self) -> str:
        fields = self._asdict()
        del fields["step"]
        return json.dumps(fields)


class Timer(asyncio.TimerHandle):
    """A timer of a workflow function. When it is due, it waits for its turn before it fires."""

    def __init__(
        self,
        timers: Timers,
        key: str,
        alias: str,
        scope: TaskScope,
        when: float,
        callback: Callable[[], object],
        context: Context,
    ) -> None:
        self.loop = asyncio.get_running_loop()
        super().__init__(when, callback, (), self.loop, context)
        self.scope = scope
        self.task = current_task()
        self.key = key
        self.alias = alias
        self.delay = when - self.loop.time()
        self.deadline = when  # on the loop's clock
        self._timers = timers
        self._work = callback, context
        self._alarm: asyncio.TimerHandle | None = None

    def set_alarm(self, deadline: float) -> None:
        self.deadline = deadline
        self._alarm = self.loop.call_at(deadline, self._timers.note_due, self, context=Context())

    def fire(self) -> None:
        self._stop()
        callback, context = self._work
        self.loop.call_soon(lambda: self.cancelled() or callback(), context=context)

    def cancel(self) -> None:
        super().cancel()
        self._stop()

    def _stop(self) -> None:
        if self._alarm is not None:
            self._alarm.cancel()
            self._alarm = None
            self._timers.remove(self)


class Timers:
    """The timers of one execution of an async workflow. `schedule()` asks `ResultOrder` for a turn."""

    expires_overdue = True  # whether a timer fires at once if its deadline has passed during a suspension

    def __init__(
        self,
        journal: AsyncJournal,
        numbering: Numbering,
        branches: Branches,
        failures: Failures,
        kept: KeptCalls,
        schedule: Callable[[], None],
    ) -> None:
        self._failures = failures
        self._kept_calls = kept
        self._journal = journal
        self._numbering = numbering
        self._branches = branches
        self._schedule = schedule
        self._records = {
            row.key or "": TimerRecord(row.step, **json.loads(row.output or "{}"))
            for row in journal.history.timers
        }
        self._aliases = {record.alias: key for key, record in self._records.items()}
        self._last_step = max((row.step for row in journal.history.timers), default=FIRST_TIMER - 1)
        fired = sorted((each.position, key) for key, each in self._records.items() if each.after is not None)
        self._count = fired[-1][0] + 1 if fired else 0
        self._following: dict[int | None, list[str]] = defaultdict(list)  # the keys that fired after a call
        # A kept timer fires in the order of its time, because the retry may have deleted the call before it.
        self._kept_times: dict[str, float] = {}
        times = {row.key: row.completed_at for row in journal.history.timers}
        for _, key in fired:
            if key in kept.hashes:
                self._kept_times[key] = times[key]
            else:
                self._following[self._records[key].after].append(key)
        self.kept: list[tuple[float, int, str]] = []  # a heap of those that have been started
        # All of the following refer to timers by their keys.
        self.pending: dict[str, Timer] = {}
        self.overdue: dict[str, float] = {}  # those that expired before this execution, with their deadlines
        self._due: dict[str, Timer] = {}
        self._next = deque(self._following.pop(0, ()))  # those that fire before any further result
        self._skipped: set[str] = set()  # those whose turn came before they were started
        self._ended: set[str] = set()  # the recorded timers that have fired or been cancelled
        self.surviving: list[tuple[Timer, float]] = []  # with their deadlines on the monotonic clock
        self._skip_timer: asyncio.TimerHandle | None = None
        self._is_recording = False
        self.last_result_at = time.monotonic()

    @property
    def has_turn(self) -> bool:
        """Whether a timer must fire before the workflow function receives another result."""
        return bool(self._next)

    def get_tasks(self) -> set[asyncio.Task[Any] | None]:
        """Return the asyncio tasks that have started the pending timers."""
        return {timer.task for timer in self.pending.values()}

    def has_expired_record(self) -> bool:
        now = self._journal.estimate_time()
        return any(record.until <= now for record in self._records.values())

    def start(
        self, scope: TaskScope, site: Site, when: float, callback: Callable[[], object], context: Context
    ) -> Timer:
        """Start a timer that calls `callback` in `context`. `when` is a time on the event loop's clock."""
        branch = scope.branch
        key = branch.name_next(f"{site.function}@{site.line}")
        alias = branch.name_next(f"{site.function}({when - asyncio.get_running_loop().time():.2g})")
        key = self._choose_key(key, alias)
        timer = Timer(self, key, alias, scope, when, callback, context)
        self.pending[key] = timer
        record = self._records.get(key)
        if record is None:
            timer.set_alarm(when)
            return timer
        seconds_left = record.until - self._journal.estimate_time()
        # An overdue timer needs its alarm only if the replay stalls.
        timer.set_alarm(timer.loop.time() + seconds_left if seconds_left > 0 else when)
        if seconds_left <= 0 and self.expires_overdue:
            self.overdue[key] = record.until
        if key in self._kept_times:
            heappush(self.kept, (self._kept_times[key], record.position, key))
        if key in self._skipped:
            self._next.append(key)
        self._schedule()
        return timer

    def _choose_key(self, key: str, alias: str) -> str:
        """Return the key of a new timer. If the history knows it under another key, return that."""
        # A record from the same line can have that alias only by chance, if the durations are random.
        moved = self._aliases.get(alias)
        has_moved = moved is not None and moved.rpartition(".")[0] != key.rpartition(".")[0]
        for choice in (key, moved if has_moved else None):
            if choice in self._records and choice not in self.pending and choice not in self._ended:
                return choice
        return f"{key}={alias}" if key in self._records else key  # Another timer has taken that record.

    def remove(self, timer: Timer) -> None:
        """Forget a timer that has fired or been cancelled."""
        del self.pending[timer.key]
        self.overdue.pop(timer.key, None)
        self._due.pop(timer.key, None)
        if timer.key in self._records:
            self._ended.add(timer.key)
            number = StepNumber.with_key(self._records[timer.key].step, timer.key)
            kind = Kind.STOPPED_TIMER if timer.cancelled() else Kind.TIMER
            self._failures.add(FlowEvent(kind, timer.scope.get_task_scope(), (number,)))

    def line_up_kept(self, before: float) -> None:
        """Give the next turn to the earliest kept timer, if it fired before this Unix time."""
        while self.kept and self.kept[0][0] <= before and not self._next:
            *_, key = heappop(self.kept)
            if key in self.pending and key in self._kept_times:
                self._kept_calls.confirm(key)
                self._next.append(key)

    def forget(self, key: str) -> int | None:
        """Let a kept timer start over. Return its step number, if it has a record."""
        self._kept_times.pop(key, None)
        self.overdue.pop(key, None)
        record = self._records.pop(key, None)
        return None if record is None else record.step

    def follow(self, number: int) -> None:
        """Note that the workflow has received the result of this call, and line up the timers after it."""
        self._branches.last_result = number
        self.last_result_at = time.monotonic()
        self._next.extend(self._following.pop(number, ()))
        if self._next or self._due or self.overdue:
            self._schedule()

    def note_due(self, timer: Timer) -> None:
        if self._journal.stop.is_ending:
            timer.fire()
        else:
            self._due[timer.key] = timer
            self._schedule()

    def expire_overdue(self, key: str) -> None:
        """Make an overdue timer due. `WakeOrder` calls this once all earlier waits have ended."""
        del self.overdue[key]
        self.note_due(self.pending[key])

    def has_due(self, *, is_stalled: bool = False) -> bool:
        return any(is_stalled or key not in self.overdue for key in self._due)

    def record_due(self, *, is_stalled: bool = False) -> None:
        """Record that the due timers fire after the last result, and give them the next turns."""
        journal = self._journal
        keys = []
        for key, timer in list(self._due.items()):
            if key in self.overdue and not is_stalled:
                continue
            del self._due[key]
            if self._branches.is_at_gate_within(timer.scope):
                # A pause or a shutdown must not make a step time out, so the timer starts over.
                timer.set_alarm(timer.loop.time() + max(timer.delay, CHECK_INTERVAL))
                continue
            self._set_record(key, timer.alias, journal.estimate_time(), after=self._branches.last_result)
            keys.append(key)
        self._next.extend(keys)
        if keys and not journal.stop.is_ending:
            # Outside a worker, the write may have to wait for the very step that the timer is to cancel.
            # It still comes before all later writes, because they use the same thread.
            self._is_recording = journal.host.writer.writes_in_background
            self._branches.start_background(self._commit(self._build_change(keys)))
        self._schedule()

    async def _commit(self, change: Change) -> None:
        try:
            await self._journal.commit_from_loop(change)
        finally:
            self._is_recording = False
            self._schedule()

    def fire_next(self) -> None:
        """Fire the timer whose turn it is, once its record is committed."""
        if self._is_recording:
            return
        if self._skip_timer is not None:
            self._skip_timer.cancel()
        key = self._next[0]
        if key not in self.pending and key not in self._ended:
            self._skip_timer = asyncio.get_running_loop().call_later(SKIP_AFTER, self._skip_missing)
            return
        self._next.popleft()
        if key in self.pending:
            self.pending[key].fire()
        self._schedule()

    def _skip_missing(self) -> None:
        """Skip the recorded timers that the code no longer starts, as after a change."""
        while self._next and self._next[0] not in self.pending:
            self._skipped.add(self._next.popleft())
        self._schedule()

    def close(self) -> None:
        """Stop holding back timers, because the workflow function has ended. Its tasks may need them."""
        for timer in list(self._due.values()):
            timer.fire()

    def count_seconds_left(self) -> float:
        """Return the time until the next pending timer is due, which is infinite if there is none."""
        if self._next or self.overdue:
            return 0.0
        deadline = min((timer.deadline for timer in self.pending.values()), default=math.inf)
        return deadline - asyncio.get_running_loop().time()

    def note_suspension(self) -> None:
        """Remember the timers that are pending now, because the end of their tasks will cancel them."""
        offset = time.monotonic() - asyncio.get_running_loop().time()
        self.surviving = [(timer, timer.deadline + offset) for timer in self.pending.values()]

    def record_surviving(self, now: float) -> tuple[float, Change | None]:
        """Return the Unix time at which the first surviving timer is due, and a write that stores new ones.

        `now` is the database's current time.
        """
        keys = []
        for timer, deadline in self.surviving:
            if timer.key not in self._records:
                self._set_record(timer.key, timer.alias, now + deadline - time.monotonic(), after=None)
                keys.append(timer.key)
        first = min(self._records[timer.key].until for timer, _ in self.surviving)
        self.surviving = []
        return first, self._build_change(keys) if keys else None

    def _set_record(self, key: str, alias: str, until: float, *, after: int | None) -> None:
        if key in self._records:
            step = self._records[key].step
        else:
            self._last_step += 1
            step = self._last_step
        call = max(self._numbering.highest, 1)
        self._records[key] = TimerRecord(step, alias, until, call, after, self._count)
        self._count += after is not None

    def _build_change(self, keys: Iterable[str]) -> Change:
        records = {key: self._records[key] for key in keys}
        params = {
            "name": ASYNCIO_TIMER,
            "keys": text_array(records),
            "steps": plain_array([get_side_number(record.step) for record in records.values()]),
            "outputs": text_array(record.dumps() for record in records.values()),
        }
        return Change(self._journal.run.fence, "insert_timers", params)
