"""Tracks the unfinished work of a workflow function. The worker's monitors read it from other threads."""

import time
from collections.abc import Coroutine, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from types import CodeType
from typing import Any, NamedTuple

from django_durable.core.obstacles import Obstacle


class AwaitableCall(NamedTuple):
    """The coroutine of a durable call, and the project's source line that made the call."""

    coroutine: Coroutine[Any, Any, Any]
    title: str
    place: tuple[CodeType, int] | None  # a function's code, and the offset of an instruction in it


class Activity:
    """What a workflow function is doing at the moment, and what it is waiting for."""

    def __init__(self) -> None:
        self.began = time.monotonic()
        self.task_began: float | None = None  # set if a task's code had to wait for a thread or a process
        self.running_steps: dict[int, tuple[str, float]] = {}  # number -> name and start
        self.thread_calls: set[Future[Any]] = set()  # unfinished calls that it gave to threads
        self.process_calls: list[object] = []  # its calls that have a task process
        self.obstacles: list[tuple[Obstacle, float]] = []  # what its code is waiting for, and since when
        self.unawaited: list[AwaitableCall] = []  # async calls that may not have been awaited yet
        self._longest_ended_step = 0.0

    @property
    def longest_step(self) -> float:
        """The seconds that the longest attempt of a step has taken, including those that are running."""
        now = time.monotonic()
        running = [now - began for _, began in self.running_steps.copy().values()]
        return max([self._longest_ended_step, *running])

    def end_step(self, number: int) -> None:
        if (step := self.running_steps.pop(number, None)) is not None:
            self.note_step(time.monotonic() - step[1])

    def note_step(self, seconds: float) -> None:
        self._longest_ended_step = max(self._longest_ended_step, seconds)

    @contextmanager
    def waiting_for(self, obstacle: Obstacle) -> Iterator[None]:
        """During the block, note that the run is waiting for a resource such as a connection or a process."""
        wait = (obstacle, time.monotonic())
        self.obstacles.append(wait)
        try:
            yield
        finally:
            self.obstacles.remove(wait)
