"""Finds the asyncio tasks of a workflow function that are waiting for a lock, a semaphore or a rate limiter.

Other runs may share such a lock. Acquiring it isn't recorded, so it can hold up a replay, and can let a task
continue although no durable call has ended.
"""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from types import FrameType
from typing import Any

from django_durable import compat
from django_durable.workflows.replay.branches import DRIVER, Branches, awaits_plain_future, list_awaits

ACQUIRING = {"__aenter__", "acquire", "acquire_on_behalf_of"}
STANDARD_MODULES = ("asyncio.", "anyio.")  # Only a task can release their locks.


@dataclass(slots=True)
class LockWait:
    """An asyncio task's wait for a lock, outside any durable call."""

    task: asyncio.Task[Any]
    frames: list[FrameType]  # innermost first
    lock_ids: set[int]  # There are several if one lock wraps another.
    is_standard: bool  # whether they are all asyncio's or anyio's
    is_held: bool = False  # whether a task of the same run is known to hold the lock
    has_timer: bool = False  # whether the lock is a rate limiter that has set a timer to admit its next task

    @property
    def is_sleeping(self) -> bool:
        return self.frames[0].f_code is asyncio.sleep.__code__

    @property
    def is_private(self) -> bool:
        """Whether the run holds the lock and has it in a local variable, so that it probably created it."""
        callers = [frame for frame in self.frames if not _is_standard(frame)]
        variables = (value for frame in callers for value in frame.f_locals.values())
        return self.is_held and any(id(value) in self.lock_ids for value in variables)


def list_lock_waits(branches: Branches) -> list[LockWait]:
    tasks = branches.get_unfinished()
    waits = [wait for task in tasks if (wait := _find_wait(task)) is not None]
    if not waits:
        return []
    coroutines = [coroutine for task in tasks for coroutine, _ in list_awaits(task)]
    held = {id(manager) for each in coroutines for manager in compat.list_entered_managers(each)}
    timed = set(map(id, compat.list_callback_owners(asyncio.get_running_loop())))
    for wait in waits:
        if wait.is_standard:
            wait.is_held = bool(wait.lock_ids & held)
        else:
            wait.has_timer = bool(wait.lock_ids & timed)
    # Some rate limiters call their method wait(), but so do many other objects.
    return [wait for wait in waits if wait.has_timer or any(map(_is_acquiring, wait.frames))]


def select_shared(waits: list[LockWait], *, in_worker: bool) -> list[LockWait]:
    """Return the waits that may end although the run's other tasks do nothing."""
    # Outside a worker, no other run executes on the same loop, so none can release a lock.
    return [wait for wait in waits if wait.has_timer or (in_worker and not wait.is_held)]


def _find_wait(task: asyncio.Task[Any]) -> LockWait | None:
    frames = [frame for _, frame in reversed(list_awaits(task))]
    if not frames or compat.get_module_name(frames[0]) == DRIVER or not awaits_plain_future(task):
        return None
    calls = [frame for frame in frames if _is_acquiring(frame) or _is_custom_wait(frame)]
    if not calls:
        return None
    lock_ids = {id(frame.f_locals["self"]) for frame in calls if "self" in frame.f_locals}
    return LockWait(task, frames, lock_ids, is_standard=all(map(_is_standard, calls)))


def _is_acquiring(frame: FrameType) -> bool:
    return frame.f_code.co_name in ACQUIRING and compat.get_module_name(frame) != "contextlib"


def _is_custom_wait(frame: FrameType) -> bool:
    return frame.f_code.co_name == "wait" and not _is_standard(frame)


def _is_standard(frame: FrameType) -> bool:
    return compat.get_module_name(frame).startswith(STANDARD_MODULES)
