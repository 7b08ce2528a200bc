"""Tracks the tasks of an async body, so that the run can suspend once all of them wait."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from typing import Any

from django_durable.claimed_run import Wait
from django_durable.workflows.step_numbers import TaskScope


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
        task.add_done_callback(self._ended)

    def note_call(self) -> None:
        """Note that the current task awaits a durable call, which another task may have made."""
        task = asyncio.current_task()
        if task is not None and task in self.tasks:
            self.tasks[task].has_called = True

    def that_called(self) -> set[asyncio.Task[Any]]:
        """The tasks under way that have made or awaited a durable call."""
        return {task for task, scope in self.tasks.items() if scope.has_called and not task.done()}

    def _ended(self, task: asyncio.Task[Any]) -> None:
        self.was_one_cancelled = self.was_one_cancelled or task.cancelled()
        self.tasks.pop(task, None)
