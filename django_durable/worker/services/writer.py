"""Writes the results of all slots together (group commit), and releases unfinished runs.

A body continues after handing over a checkpoint, and waits for the commit at its next durable call. A slot
never waits for an outcome to be written. During an outage, all writes are kept in order. A locked row delays
only its own run.
"""

from __future__ import annotations

import logging
import math
import os
import time
from collections import deque
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from operator import attrgetter
from typing import Generic, TypeVar

from django.db import Error, InterfaceError, OperationalError

from django_durable.core.run import Completed, Deferred, Failed, Fence, NoLongerOwned, Run, Waiting
from django_durable.database.errors import ErrorKind, classify_error, discard_connection
from django_durable.database.retry import is_conflict
from django_durable.database.statements import CHARACTERS_A_STATEMENT, ROWS_A_STATEMENT
from django_durable.exceptions import Superseded
from django_durable.maintenance.recovery import release
from django_durable.models.transitions import has_receivers
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import Checkpoint, Ended, Ending, Receipt
from django_durable.runs.ownership import Send, free_places, still_owned
from django_durable.runs.results import BatchResult, record_and_settle, settle_awaited, suspend_or_defer
from django_durable.worker.services.base import Job
from django_durable.worker.wakeups import Wakeup

LAST_RESORT = 60.0  # seconds before retrying a run whose outcome couldn't be stored in any form
PAUSE_AT_THE_END = 0.1
SPARE = 1.0  # seconds of a shutdown that are reserved for other writes, rather than spent on locked rows

BATCH = 500
HELD_ELSEWHERE = 0.5  # seconds between attempts to free the limits of runs whose rows are locked

logger = logging.getLogger("django_durable.worker")


class UnwrittenCheckpoint:
    """A pending checkpoint. It is also the receipt on which any thread can wait for the commit."""

    __slots__ = ("_is_answered", "_then", "checkpoint", "pid", "refusal", "size")

    def __init__(self, checkpoint: Checkpoint, pid: int) -> None:
        self.checkpoint = checkpoint
        self.size = checkpoint.size
        self.pid = pid
        self.refusal: BaseException | None = None
        self._is_answered = False
        self._then: list[Callable[[], object]] = []

    def wait(self) -> None:
        """Wait for the commit, or raise the error that prevented it."""
        if not self._is_answered:
            end_a_fork(self.pid)
            wakeup = Wakeup()
            self._then.append(wakeup.set)
            # Check again after the append. The flag is set before the callbacks run, so no wake-up is lost.
            if not self._is_answered:
                wakeup.wait()
        if self.refusal is not None:
            raise self.refusal

    def then(self, function: Callable[[], object]) -> None:
        """Call `function`, possibly twice, once the checkpoint is committed or rejected."""
        self._then.append(function)
        if self._is_answered:
            function()

    @property
    def fence(self) -> Fence:
        return self.checkpoint.fence

    def answer(self, held: bool) -> None:
        if not held:
            self.refusal = Superseded(self.fence)
        self._wake()

    def refuse(self, error: Exception) -> None:
        self.refusal = error
        self._wake()

    def _wake(self) -> None:
        self._is_answered = True
        for function in self._then:
            function()


class UnwrittenOutcome:
    """A pending outcome, with a callback that is told whether it was written."""

    __slots__ = ("ending", "fence", "is_awaited", "leaves_the_worker", "size", "then")

    def __init__(self, ending: Ending, then: Ended) -> None:
        self.ending = ending
        self.fence, outcome = ending
        self.size = len(
            outcome.output if isinstance(outcome, Completed) else getattr(outcome, "error", None) or ""
        )
        self.leaves_the_worker = isinstance(outcome, (Deferred, Waiting))
        self.then = then
        self.is_awaited = False  # set when the first write finds that the run has waiters

    def answer(self, held: bool) -> None:
        try:
            self.then(held)
        except Exception:
            logger.exception("a callback for a written outcome raised")


Write = UnwrittenCheckpoint | UnwrittenOutcome


def end_a_fork(pid: int) -> None:
    """Exit if this process was forked by a body, since it has no writer thread and owns no runs."""
    if os.getpid() != pid:
        os._exit(0)


SHORTEST_PAUSE = 0.005
LONGEST_PAUSE = 0.5

T = TypeVar("T")


@dataclass(slots=True)
class _LockedRow(Generic[T]):
    due: float
    pause: float = SHORTEST_PAUSE
    writes: list[T] = field(default_factory=list)  # empty while they are being retried


class LockedWrites(Generic[T]):
    """Writes that wait for a locked row, with a back-off. Each execution's writes stay in order."""

    def __init__(self) -> None:
        self._rows: dict[Hashable, _LockedRow[T]] = {}

    def __len__(self) -> int:
        # Copy the dictionary, because other threads call this too.
        return sum(len(row.writes) for row in self._rows.copy().values())

    def __bool__(self) -> bool:
        """Return whether any row is tracked, even one whose writes are being retried."""
        return bool(self._rows)

    def holds(self, key: Hashable) -> bool:
        row = self._rows.get(key)
        return row is not None and bool(row.writes)

    def put(self, key: Hashable, write: T, now: float) -> None:
        row = self._rows.get(key)
        if row is None:
            row = self._rows[key] = _LockedRow(now + SHORTEST_PAUSE)
        elif not row.writes:
            row.pause = min(row.pause * 2, LONGEST_PAUSE)
            row.due = now + row.pause
        row.writes.append(write)

    def take(self, now: float = math.inf) -> list[T]:
        """Remove and return the writes that are due for a retry."""
        taken: list[T] = []
        for row in self._rows.values():
            if row.writes and row.due <= now:
                taken += row.writes
                row.writes = []
        return taken

    def forget(self, key: Hashable) -> None:
        """Stop tracking a row that is no longer locked, unless writes still wait for it."""
        if not self.holds(key):
            self._rows.pop(key, None)

    def due_in(self, now: float) -> float:
        """Return the seconds until the next retry, or infinity if there is none."""
        due = min((row.due for row in self._rows.values() if row.writes), default=math.inf)
        return max(due - now, 0.0)


TRIES = 3


class WriteQueue(Generic[T]):
    """Sends writes in batches, and isolates the ones that cannot be stored.

    `write` sends a batch, reports the results and returns the writes that are left. If it raises, it must not
    have reported any. `refuse` rejects a write that can't be stored. `size` returns a write's length in
    characters.
    """

    def __init__(
        self,
        write: Callable[[Sequence[T]], Sequence[T] | None],
        refuse: Callable[[T, Exception], None],
        size: Callable[[T], int],
    ) -> None:
        self._write = write
        self._refuse = refuse
        self._size = size
        self._queue: deque[T] = deque()
        self._batch: list[T] = []
        self.append = self._queue.append

    def __len__(self) -> int:
        """Return the number of pending writes."""
        return len(self._queue) + len(self._batch)

    def put_first(self, some: Sequence[T]) -> None:
        self._queue.extendleft(reversed(some))

    def flush(self, count: int) -> None:
        """Send the first `count` writes. If the database fails, keep the unsent ones and raise."""
        while count > 0:
            self._batch = self._take(min(count, ROWS_A_STATEMENT))
            taken = len(self._batch)
            try:
                self._send()
            finally:
                count -= taken - len(self._batch)
                self.put_first(self._batch)
                self._batch = []

    def _take(self, most: int) -> list[T]:
        """Take the next batch. It always has at least one write, no matter how large."""
        taken: list[T] = []
        characters = 0
        while len(taken) < most and characters < CHARACTERS_A_STATEMENT:
            taken.append(self._queue.popleft())
            characters += self._size(taken[-1])
        return taken

    def _send(self) -> None:
        try:
            self._batch = list(self._try(self._batch))
        except Exception as error:
            if not is_unstorable(error):
                raise
            self._send_singly()

    def _send_singly(self) -> None:
        while self._batch:
            try:
                self._batch[:1] = self._try(self._batch[:1])
            except Exception as error:
                if not is_unstorable(error):
                    raise
                self._refuse(self._batch[0], error)
                del self._batch[0]

    def _try(self, some: Sequence[T]) -> Sequence[T]:
        for _ in range(TRIES - 1):
            try:
                return self._write(some) or ()
            except Error as error:
                if not (is_conflict(error) or (len(some) == 1 and is_unstorable(error))):
                    raise
        return self._write(some) or ()


def is_unstorable(error: Exception) -> bool:
    """Return whether the error is caused by values that PostgreSQL or the driver can never store."""
    meaning = classify_error(error)
    if meaning is not None:
        return meaning is ErrorKind.BAD_VALUE
    return not isinstance(error, OperationalError | InterfaceError)


class ResultWriter(Job):
    """The recorder that all slots share. It calls `wake` when there is something to write."""

    name = "recorder"
    blocks = False

    def __init__(self, using: str, wake: Callable[[], None] = lambda: None) -> None:
        self.using = using
        self.wake = wake
        self.is_waited_for = False  # whether a body may be waiting for a checkpoint
        self._writes: WriteQueue[Write] = WriteQueue(self._write, self._refuse, attrgetter("size"))
        self._locked: LockedWrites[Write] = LockedWrites()
        self._unstorable: dict[Fence, Exception] = {}
        self._pid = os.getpid()
        self._give_up_at = math.inf
        self._is_closed = False
        self._send: Send | None = None

    def hand_over(self, checkpoint: Checkpoint) -> Receipt:
        """Queue a checkpoint for the next batch. Raise Superseded if the writer is closed."""
        end_a_fork(self._pid)
        if self._is_closed:
            raise Superseded(checkpoint.fence)
        write = UnwrittenCheckpoint(checkpoint, self._pid)
        self._writes.append(write)
        self.is_waited_for = True
        self.wake()
        return write

    def end(self, ending: Ending, then: Ended) -> None:
        """Queue an outcome. `then` is called on the writer's thread once it is written or rejected."""
        end_a_fork(self._pid)
        if self._is_closed or isinstance(ending.outcome, NoLongerOwned):
            then(False)
        else:
            self._writes.append(UnwrittenOutcome(ending, then))
            self.wake()

    @property
    def backlog(self) -> int:
        """The number of writes that have been handed over but not yet committed."""
        return len(self._writes) + len(self._locked)

    def tick(self) -> float:
        self.write()
        return self.due_in

    @property
    def due_in(self) -> float:
        """Seconds until there is something to write."""
        return 0.0 if self._writes else self._locked.due_in(time.monotonic())

    def write(self, send: Send | None = None) -> None:
        """Write all pending results. If `send` is given, it sends the first batch."""
        self._is_closed = self.is_waited_for = False
        self._send = send
        try:
            self._flush()
        finally:
            self._send = None

    def give_up_at(self, instant: float) -> None:
        """Set the monotonic time at which `finish` stops retrying writes."""
        self._give_up_at = instant

    def finish(self) -> None:
        """Write the remaining results. Later writes are rejected as superseded."""
        self._is_closed = True
        while self.backlog:
            try:
                self._flush()
            except Error:
                if time.monotonic() > self._give_up_at:
                    raise
                discard_connection(self.using)
                time.sleep(PAUSE_AT_THE_END)
            else:
                self._wait_for_locks()

    def _wait_for_locks(self) -> None:
        if self._writes or not self._locked:
            return
        if time.monotonic() > self._give_up_at - SPARE:
            self._leave_the_locked()
        else:
            time.sleep(min(self._locked.due_in(time.monotonic()), PAUSE_AT_THE_END))

    def _leave_the_locked(self) -> None:
        left = self._locked.take()
        extra = {"event": "left_locked", "writes": len(left)}
        logger.warning("%d writes are left, as other transactions hold their rows", len(left), extra=extra)
        for write in left:
            write.answer(False)

    def _flush(self) -> None:
        if self._locked:
            self._writes.put_first(self._locked.take(time.monotonic()))
        self._writes.flush(len(self._writes))

    def _write(self, some: Sequence[Write]) -> Sequence[Write]:
        """Send a batch. A write waits if an earlier one of its execution is waiting for a lock."""
        if self._unstorable:
            self._fail_unstorable(some)
        behind = [write for write in some if self._locked.holds(write.fence)] if self._locked else []
        send, self._send = self._send, None
        first = [write for write in some if write not in behind] if behind else some
        left = write_group(first, self._locked, self.using, send)
        for write in behind:
            self._locked.put(write.fence, write, time.monotonic())
        return left

    def _refuse(self, write: Write, error: Exception) -> None:
        self._locked.forget(write.fence)
        if isinstance(write, UnwrittenCheckpoint):
            self._unstorable[write.fence] = error
            write.refuse(error)
        else:
            self._refuse_ending(write, error)

    def _fail_unstorable(self, some: Sequence[Write]) -> None:
        """Turn a success into a failure if the run's last checkpoint could not be stored."""
        for write in some:
            if isinstance(write, UnwrittenOutcome) and write.fence in self._unstorable:
                error = self._unstorable.pop(write.fence)
                if isinstance(write.ending.outcome, Completed):
                    write.ending = Ending(write.fence, Failed(serializer.encode_error(error)))

    def _refuse_ending(self, write: UnwrittenOutcome, error: Exception) -> None:
        fence = write.fence
        extra = {"event": "unstorable", "workflow_id": fence.workflow_id}
        logger.error("the outcome of workflow %r cannot be stored: %s", fence.workflow_id, error, extra=extra)
        for outcome in (Failed(serializer.encode_error(error)), Deferred(LAST_RESORT, keeps_position=True)):
            try:
                return self._write_instead(UnwrittenOutcome(Ending(fence, outcome), write.then))
            except Error as refused:
                if not is_unstorable(refused):
                    raise
                logger.error("nor can %s: %s", type(outcome).__name__, refused, extra=extra)
        write.answer(False)

    def _write_instead(self, write: UnwrittenOutcome) -> None:
        left: Sequence[Write] = [write]
        while left:
            left = write_group(left, self._locked, self.using)


def write_group(
    some: Sequence[Write], locked: LockedWrites[Write], using: str, send: Send | None = None
) -> Sequence[Write]:
    """Write the first group of results in one transaction, and set aside writes to locked rows.

    Return the remaining writes.
    """
    checkpoints = [write for write in some if isinstance(write, UnwrittenCheckpoint)]
    plain, awaited, leaving = _by_kind([write for write in some if isinstance(write, UnwrittenOutcome)])
    if checkpoints or plain:
        written = record_and_settle([write.checkpoint for write in checkpoints], _endings(plain), using, send)
        if len(written.steps) + len(written.ended) == len(some) and not locked:
            for each in some:
                each.answer(True)
            return []
        for index, write in enumerate(checkpoints):
            _answer(write, index in written.steps, written, locked)
        return [*_answer_endings(plain, written, locked), *awaited, *leaving]
    if awaited:
        _answer_endings(awaited, settle_awaited(_endings(awaited), using), locked)
        return leaving
    if leaving:
        _answer_endings(leaving, suspend_or_defer(_endings(leaving), using), locked)
    return []


def _by_kind(
    some: list[UnwrittenOutcome],
) -> tuple[list[UnwrittenOutcome], list[UnwrittenOutcome], list[UnwrittenOutcome]]:
    """Split outcomes into plain ones, ones with waiters or signal receivers, and waits or deferrals."""
    is_signalled = has_receivers()
    plain: list[UnwrittenOutcome] = []
    awaited: list[UnwrittenOutcome] = []
    leaving: list[UnwrittenOutcome] = []
    for write in some:
        kind = leaving if write.leaves_the_worker else awaited if is_signalled or write.is_awaited else plain
        kind.append(write)
    return plain, awaited, leaving


def _endings(some: list[UnwrittenOutcome]) -> list[Ending]:
    return [write.ending for write in some]


def _answer_endings(
    some: list[UnwrittenOutcome], written: BatchResult, locked: LockedWrites[Write]
) -> list[UnwrittenOutcome]:
    """Report each write's result. Return the outcomes that need another transaction to wake waiters."""
    left: list[UnwrittenOutcome] = []
    for write in some:
        if write.fence in written.awaited:
            write.is_awaited = True
            left.append(write)
        else:
            _answer(write, write.fence in written.ended, written, locked)
    return left


def _answer(write: Write, held: bool, written: BatchResult, locked: LockedWrites[Write]) -> None:
    if not held and write.fence in written.locked:
        locked.put(write.fence, write, time.monotonic())
        return
    if locked:
        locked.forget(write.fence)
    write.answer(held)


class Releaser(Job):
    """Releases runs, and retries during an outage. A locked row delays only its own run."""

    name = "releasing runs"

    def __init__(self, using: str, wake: Callable[[], None] = lambda: None) -> None:
        self.using = using
        self.wake = wake
        self.released = 0
        self._runs: deque[Run] = deque()
        self._begun: set[Fence] = set()
        self._ended: set[Fence] = set()
        self._locked: LockedWrites[Run] = LockedWrites()
        self._give_up_at = math.inf

    def hand_over(self, runs: Iterable[Run]) -> None:
        """Release runs that no slot has started."""
        self._runs.extend(runs)
        self.wake()

    def release_started(self, runs: Sequence[Run]) -> None:
        """Release runs that have started and may still be running. They still count toward rate limits."""
        self._begun.update(run.fence for run in runs)
        self.hand_over(runs)

    def free_place(self, run: Run) -> None:
        """Stop counting an externally ended run toward limits, now that its body has stopped."""
        self._ended.add(run.fence)
        self.wake()

    @property
    def backlog(self) -> int:
        return len(self._runs) + len(self._locked) + len(self._ended)

    def tick(self) -> float:
        ended = self._ended.copy()
        self._ended -= ended - free_places(ended, self.using)
        self._runs.extend(self._locked.take(time.monotonic()))
        while self._runs:
            batch = [self._runs[index] for index in range(min(len(self._runs), BATCH))]
            unstarted = [run for run in batch if run.fence not in self._begun]
            released = release(batch, self.using, unstarted)
            self.released += len(released)
            locked = still_owned({run.fence for run in batch if run.id not in released}, self.using)
            for run in batch:
                self._runs.popleft()
                if run.fence in locked:
                    self._locked.put(run.fence, run, time.monotonic())
                else:
                    self._locked.forget(run.fence)
                    self._begun.discard(run.fence)
        rest = self._locked.due_in(time.monotonic())
        return min(rest, HELD_ELSEWHERE) if self._ended else rest

    def give_up_at(self, instant: float) -> None:
        """Set the monotonic time at which `finish` leaves runs with locked rows to recovery."""
        self._give_up_at = instant

    def finish(self) -> None:
        rest = self.tick()
        while self.backlog and time.monotonic() + rest < self._give_up_at:
            time.sleep(rest)
            rest = self.tick()
        if self.backlog:
            extra = {"event": "left_locked", "runs": self.backlog}
            logger.warning(
                "%d runs are not released, as other transactions hold their rows", self.backlog, extra=extra
            )
