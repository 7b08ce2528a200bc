"""Holds checkpoints and outcomes until `ResultWriter` has written them."""

from __future__ import annotations

import logging
import math
import os
from collections import deque
from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, field
from typing import Generic, TypeVar

from django.db import Error, InterfaceError, OperationalError

from django_durable.claimed_run import Completed, Deferred, Fence, Waiting
from django_durable.database.bulk_rows import CHARACTERS_A_STATEMENT, ROWS_A_STATEMENT
from django_durable.database.error_codes import ErrorKind, kind_of
from django_durable.database.transactions import is_conflict
from django_durable.exceptions import Superseded
from django_durable.runs.checkpoints import Checkpoint, Ended, Ending
from django_durable.worker.thread_events import Wakeup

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
            if not self._is_answered:  # check after the append: it is set before the callbacks run
                wakeup.wait()
        if self.refusal is not None:
            raise self.refusal

    def then(self, function: Callable[[], object]) -> None:
        """Call `function`, possibly twice, once the checkpoint is committed or refused."""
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
    """A pending outcome, with the callback that learns whether it was written."""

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
    """Exit if this process is a fork made by a body: it has no writer thread and owns no run."""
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
        return sum(len(row.writes) for row in self._rows.copy().values())  # other threads ask too

    def __bool__(self) -> bool:
        """Whether any row is tracked, even one whose writes are being retried."""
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
        """Return the seconds until the next retry; infinity if there is none."""
        due = min((row.due for row in self._rows.values() if row.writes), default=math.inf)
        return max(due - now, 0.0)


TRIES = 3


class WriteQueue(Generic[T]):
    """Sends writes in batches, and isolates the ones that cannot be stored.

    `write` sends a batch, reports the results and returns what is left; if it raises, it has reported none.
    `refuse` rejects an unstorable write. `size` returns a write's length in characters.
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
        """Take the next batch, which has at least one write however large that is."""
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
    """Whether the error is caused by values that PostgreSQL or the driver can never store."""
    meaning = kind_of(error)
    if meaning is not None:
        return meaning is ErrorKind.BAD_VALUE
    return not isinstance(error, OperationalError | InterfaceError)
