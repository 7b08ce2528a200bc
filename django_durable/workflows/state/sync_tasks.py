"""Checks the asyncio tasks that a sync workflow function starts, as inside `asyncio.run()`.

Only the order of their first calls is fixed, so a second call raises AsyncBodyNeeded if it could race with
another task.
"""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import count

from django_durable.exceptions import AsyncBodyNeeded

WHY = "several concurrent tasks make durable calls"
INSTEAD = "make the workflow async, so that a replay can tell their calls apart"


@dataclass(slots=True)
class Caller:
    """Tracks when one asyncio task made its durable calls, and which tasks made calls at the same time."""

    first: int
    last: int
    overlapping: set[asyncio.Task[object]] = field(default_factory=set)
    is_calling: bool = False


class SyncBodyTasks:
    """Checks that the asyncio tasks of a sync workflow make their durable calls in a repeatable order."""

    def __init__(self) -> None:
        self._callers: dict[asyncio.Task[object], Caller] = {}
        self._calls = count()
        self.at_gate = 0  # how many of their calls may not begin their steps yet

    def count_calling(self) -> int:
        return sum(caller.is_calling for caller in self._callers.values())

    @contextmanager
    def calling(self) -> Iterator[None]:
        """Mark the current asyncio task as making a durable call during the block.

        Raise AsyncBodyNeeded if a replay might order this call and another task's call differently.
        """
        task = asyncio.current_task()
        assert task is not None, "a call is awaited"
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
            caller = Caller(now, now)
            self._callers[task] = caller
        elif any(each in caller.overlapping or other.last > caller.first for each, other in others):
            raise AsyncBodyNeeded(WHY, INSTEAD)
        caller.last = now
        for each, other in others:
            if other.is_calling:
                other.overlapping.add(task)
                caller.overlapping.add(each)
        return caller
