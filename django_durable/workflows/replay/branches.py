"""Tracks the asyncio tasks that a body starts.

In a sync body, tasks start in a fixed order, so they replay consistently as long as each makes only one
durable call. A task's second call raises AsyncBodyNeeded if it could race with a call of another task.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import count
from typing import Any

from django_durable.core.run import Wait
from django_durable.exceptions import AsyncBodyNeeded
from django_durable.workflows.replay.numbering import TaskScope

WHY = "several concurrent tasks make durable calls"
INSTEAD = "make the body async, so that a replay can tell their calls apart"
CHECK_INTERVAL = 0.1  # seconds between checks for a lost run while a sync body awaits a call


@dataclass(slots=True)
class Branches:
    """The tasks that an async body started, how many are inside durable calls, and what those wait for."""

    tasks: dict[asyncio.Task[Any], TaskScope] = field(default_factory=dict)  # unfinished tasks
    running: int = 0
    waits: list[Wait] = field(default_factory=list)
    leaves: asyncio.Event = field(default_factory=asyncio.Event)
    left_for: Wait | None = None
    was_one_cancelled: bool = False

    def joined(self) -> Wait:
        return Wait.joined(self.waits)

    def started(self, task: asyncio.Task[Any], scope: TaskScope) -> None:
        self.tasks[task] = scope
        task.add_done_callback(self._on_task_done)

    def record_call(self) -> None:
        """Mark the current task as awaiting a durable call, which another task may have created."""
        task = asyncio.current_task()
        if task is not None and task in self.tasks:
            self.tasks[task].has_called = True

    def that_called(self) -> set[asyncio.Task[Any]]:
        """Return the unfinished tasks that have made or awaited a durable call."""
        return {task for task, scope in self.tasks.items() if scope.has_called and not task.done()}

    def _on_task_done(self, task: asyncio.Task[Any]) -> None:
        self.was_one_cancelled = self.was_one_cancelled or task.cancelled()
        self.tasks.pop(task, None)


@contextmanager
def cancelled_when(loss: Callable[[], BaseException | None]) -> Iterator[None]:
    """Cancel what the current task awaits in the block once `loss` returns an error, and raise that error."""
    loop, task = asyncio.get_running_loop(), asyncio.current_task()
    reason: BaseException | None = None
    timer: asyncio.TimerHandle

    def check() -> None:
        nonlocal reason, timer
        reason = loss()
        if reason is None:
            timer = loop.call_later(CHECK_INTERVAL, check)
        elif task is not None:
            task.cancel()

    timer = loop.call_later(CHECK_INTERVAL, check)
    try:
        yield
    except asyncio.CancelledError:
        if reason is None or task is None:
            raise
        task.uncancel()
        raise reason from None
    finally:
        timer.cancel()


@dataclass(slots=True)
class Caller:
    """The positions of one task's first and last calls, and the tasks whose calls overlapped with its own."""

    first: int
    last: int
    overlapping: set[asyncio.Task[object]] = field(default_factory=set)
    is_calling: bool = False


class SyncBodyTasks:
    """The asyncio tasks that have made durable calls in one execution of a sync body."""

    def __init__(self) -> None:
        self._callers: dict[asyncio.Task[object], Caller] = {}
        self._calls = count()

    @contextmanager
    def calling(self) -> Iterator[None]:
        """Track a call of the current task. Raise AsyncBodyNeeded if it races with another task's call."""
        task = asyncio.current_task()
        if task is None:
            yield
            return
        caller = self._admit(task)
        caller.is_calling = True
        try:
            yield
        finally:
            caller.is_calling = False

    def _admit(self, task: asyncio.Task[object]) -> Caller:
        now = next(self._calls)
        self._callers = {each: caller for each, caller in self._callers.items() if not each.done()}
        caller = self._callers.get(task)
        others = [(each, other) for each, other in self._callers.items() if each is not task]
        if caller is None:
            caller = self._callers[task] = Caller(now, now)
        elif any(each in caller.overlapping or other.last > caller.first for each, other in others):
            raise AsyncBodyNeeded(WHY, INSTEAD)
        caller.last = now
        for each, other in others:
            if other.is_calling:
                other.overlapping.add(task)
                caller.overlapping.add(each)
        return caller
