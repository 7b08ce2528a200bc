"""Tracks the order in which the database records the results of an async workflow's concurrent calls.

A replay delivers results in that order, so the first execution must do the same. It can't simply deliver them
as they reach the event loop, because a result that returns from a thread may be overtaken on its way.
"""

import asyncio
import threading
from collections import OrderedDict
from collections.abc import Sequence
from itertools import count
from typing import Any

from django_durable.core.record_names import GIVEN_UP
from django_durable.database import statements
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writes import Change, Children, Receipt, Write

Task = asyncio.Task[Any] | None


def get_recorded_step(write: Write) -> int | None:
    """Return the number of the step whose result this write records, or None."""
    if isinstance(write, Checkpoint):
        return write.step
    if isinstance(write, Children):
        return write.checkpoint.step
    if isinstance(write, Change):
        return write.recorded_step
    return None


def is_cancellation(write: Write) -> bool:
    return isinstance(write, Change) and write.params.get("name") == GIVEN_UP


class CommitOrder:
    """Gives an asyncio task the next position when its call's result is recorded. Thread-safe."""

    def __init__(self) -> None:
        self._tasks: dict[int, Task] = {}  # the tasks that are making calls, by step number
        # The steps that the writer has yet to answer, in order, and whether each write is a cancellation.
        self._submitted: dict[int, bool] = {}
        self._positions: OrderedDict[Task, int] = OrderedDict()  # ascending
        self._counter = count()
        self._lock = threading.Lock()

    def begin_call(self, task: Task, numbers: Sequence[int]) -> None:
        with self._lock:
            self._tasks.update(dict.fromkeys(numbers, task))

    def end_call(self, numbers: Sequence[int]) -> None:
        with self._lock:
            for number in numbers:
                self._tasks.pop(number, None)

    def watch(self, receipt: Receipt) -> None:
        """Track a write that is about to be submitted. The writer answers writes in their recorded order."""
        step = get_recorded_step(receipt.write)
        if step is not None:
            with self._lock:
                self._submitted[step] = is_cancellation(receipt.write)
            receipt.before_done = lambda: self._settle(step, is_recorded=receipt.answer not in (None, []))

    def add_joined(self, run_id: str, step: int, using: str) -> None:
        """Track a checkpoint that was just inserted in the caller's own transaction, which is still open."""
        with self._lock:
            submitted = self._submitted.copy()
        if submitted:
            # The writer may have committed some of these without having answered yet. The others will come
            # later, because this transaction has locked the run.
            params = {
                "id": run_id,
                "steps": statements.plain_array(submitted),
                "cancelled": statements.plain_array([each for each in submitted if submitted[each]]),
            }
            for (earlier,) in statements.fetch("select_recorded_steps", params, using):
                self._settle(earlier, is_recorded=True)
        with self._lock:
            self._assign_position(step)

    def take_position(self, task: Task) -> int:
        """Remove and return a task's position. If its call has recorded nothing, return the next one."""
        with self._lock:
            return self._positions.pop(task, next(self._counter))

    def has_earlier(self, position: int) -> bool:
        """Return whether a result that was recorded before `position` has yet to reach the event loop."""
        with self._lock:
            return next(iter(self._positions.values()), position) < position

    def _settle(self, step: int, *, is_recorded: bool) -> None:
        with self._lock:
            if is_recorded and step in self._submitted:
                self._assign_position(step)
            self._submitted.pop(step, None)

    def _assign_position(self, step: int) -> None:
        # As in a replay, a call with several checkpoints gets the position of its last one.
        if step in self._tasks:
            task = self._tasks[step]
            self._positions[task] = next(self._counter)
            self._positions.move_to_end(task)
