"""Finds the asyncio tasks of a workflow function that are waiting for a lock, a semaphore or a rate limiter.

Other runs may share such a lock. Acquiring it isn't recorded, so it can hold up a replay, and can let a task
continue although no durable call has ended.

Whether a task waits for another run's lock, and whether its own run holds one, are guesses from method names,
local variables and `gc.get_referents()`. If they are wrong, a replay may deliver results in another order
(see docs/reference/asyncio.md), or `lock_waits` makes the wrong choice.
"""

import asyncio
from contextlib import AsyncExitStack
from dataclasses import dataclass
from types import FrameType
from typing import Any

from django_durable.core import compat
from django_durable.workflows.concurrency.branches import Branches, awaits_plain_future
from django_durable.workflows.runtime.lines import DRIVERS, list_awaits
from django_durable.workflows.state.host import Host

ACQUIRING = {"__aenter__", "acquire", "acquire_on_behalf_of"}
STANDARD_MODULES = ("asyncio.", "anyio.")  # Only a task can release their locks.


@dataclass(slots=True)
class LockWait:
    """An asyncio task's wait for a lock, outside any durable call."""

    task: asyncio.Task[Any]
    frames: list[FrameType]  # innermost first
    lock_ids: set[int]  # There are several if one lock wraps another.
    is_standard: bool  # whether they are all asyncio's or anyio's
    is_owned_by_run: bool = False  # whether a task of the same run is known to hold the lock
    has_timer: bool = False  # whether the lock is a rate limiter that has set a timer to admit its next task

    @property
    def is_sleeping(self) -> bool:
        return self.frames[0].f_code is asyncio.sleep.__code__

    @property
    def is_plain_block(self) -> bool:
        """Whether the task is entering a standard lock with `async with`, so that its holders can be seen."""
        names = {frame.f_code.co_name for frame in self.frames if _is_standard(frame)}
        return self.is_standard and "__aenter__" in names

    @property
    def is_local(self) -> bool:
        """Whether the task has the lock in a local variable, which suggests that its run has created it."""
        callers = [frame for frame in self.frames if not _is_standard(frame)]
        return any(id(value) in self.lock_ids for frame in callers for value in frame.f_locals.values())

    @property
    def is_own(self) -> bool:
        """Whether the task is probably waiting for another task of the same run."""
        return self.is_owned_by_run if self.is_plain_block else self.is_standard and self.is_local


def list_lock_waits(branches: Branches) -> list[LockWait]:
    waits = [wait for task in branches.get_unfinished() if (wait := _find_wait(task)) is not None]
    if not waits:
        return []
    owned = set(map(id, _list_entered(branches)))
    timed = set(map(id, compat.list_callback_owners(asyncio.get_running_loop())))
    for wait in waits:
        if wait.is_standard:
            wait.is_owned_by_run = bool(wait.lock_ids & owned)
        else:
            wait.has_timer = bool(wait.lock_ids & timed)
    # Some rate limiters call their method wait(), but so do many other objects.
    return [wait for wait in waits if wait.has_timer or any(map(_is_acquiring, wait.frames))]


def select_shared(waits: list[LockWait], host: Host) -> list[LockWait]:
    """Return the waits that may end although the run's other tasks do nothing."""
    # Only a run on the same event loop can release a lock.
    return [wait for wait in waits if wait.has_timer or (host.shares_loop and not wait.is_own)]


def may_hold_a_lock(branches: Branches, waits: list[LockWait]) -> bool:
    """Return whether a run whose tasks have these waits may also be holding a lock."""
    if not all(wait.is_plain_block for wait in waits):
        return True
    return any(
        hasattr(type(each), "acquire") or type(each) is AsyncExitStack for each in _list_entered(branches)
    )


def _list_entered(branches: Branches) -> list[object]:
    coroutines = [coroutine for task in branches.get_unfinished() for coroutine, _ in list_awaits(task)]
    return [manager for each in coroutines for manager in compat.list_entered_managers(each)]


def _find_wait(task: asyncio.Task[Any]) -> LockWait | None:
    frames = [frame for _, frame in reversed(list_awaits(task))]
    if not frames or not awaits_plain_future(task):
        return None
    if compat.get_module_name(frames[0]) in (*DRIVERS, "asyncio.taskgroups"):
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
