"""Detects that a replayed workflow function no longer makes the calls that its run has recorded.

A changed call can look like a new one, as when the function of an asyncio task is renamed. New calls
therefore wait until all recorded calls have been replayed. Those can't depend on a new call, so if the replay
stalls, the code has changed. Calls in `keyed()` blocks are exempt, because they may come in any order.
"""

from __future__ import annotations

import asyncio
import logging
from collections import deque
from collections.abc import Iterable, Sized
from typing import ClassVar, NoReturn, Protocol
from weakref import proxy

from django.utils.functional import cached_property

from django_durable.core.record_names import ENQUEUES, PATCH
from django_durable.core.run import Run
from django_durable.exceptions import CallLeftBehind, UnexpectedStep, UnknownPatch
from django_durable.registry import workflows
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint
from django_durable.workflows.replay.branches import Branches
from django_durable.workflows.replay.legacy import FIRST
from django_durable.workflows.replay.numbering import Branch, Numbering, get_branch_name, is_keyed
from django_durable.workflows.replay.result_order import ResultOrder

POLL_INTERVAL = 0.005  # seconds
# A replay has stalled after this many polls without progress. Counting polls rather than seconds ignores the
# time for which other runs block the event loop. A dry run waits less, because it may have thousands of runs
# to check, and a false alarm there doesn't stop a real run.
STALL_POLLS = 200
STALL_POLLS_OF_DRY_RUN = 10
STALLS = 10  # stalls to sit out while a task awaits something that ends by itself, such as asyncio.sleep()
FEWER_CALLS = (
    "Run %s %s ended without a call of %r, which its history has as number %d. Did the code "
    "change while the run was in progress?"
)

logger = logging.getLogger("django_durable.bodies")


class ReplayState(Protocol):
    """The attributes of `WorkflowContext` that `Fit` uses to compare a replay with the run's history.

    `Fit` only reads them, except for `broken_by`, where it stores the error that stops the replay.
    """

    is_dry_run: ClassVar[bool]
    run: Run
    history: dict[int, StoredCheckpoint]
    calls: int
    broken_by: BaseException | None

    @property
    def thread_calls(self) -> Sized: ...
    @property
    def numbering(self) -> Numbering: ...
    @property
    def branches(self) -> Branches: ...
    @property
    def deliveries(self) -> ResultOrder: ...


class Fit:
    """Checks that a replayed workflow function makes the calls that are recorded in its run's history.

    On a mismatch, it stops the replay by storing an error in `context.broken_by`.
    """

    def __init__(self, context: ReplayState) -> None:
        self._context: ReplayState = proxy(context)  # A cycle would keep the history in memory.
        self.changed_calls: list[str] = []  # the calls that a dry run has made with other arguments
        self._has_caught_up = False
        self._waiting: set[str] = set()  # the names of the branches that have called `catch_up`
        self._lock = asyncio.Lock()

    def reject_call(self, number: int, recorded: str, called: str) -> NoReturn:
        """Stop the replay with an error, because the call at step `number` differs from the recorded one.

        `recorded` is the name in the history, and `called` is the name of the call that was made instead.
        """
        context = self._context
        if recorded.startswith(PATCH):
            context.broken_by = UnknownPatch(context.run.id, number, recorded, f"calls {called!r} there")
        else:
            context.broken_by = UnexpectedStep(context.run.id, number, recorded, called)
        raise context.broken_by

    async def catch_up(self, number: StepNumber) -> None:
        """Make a new call of an async workflow wait until all the run's recorded calls have been replayed.

        Raise CallLeftBehind if the replay has skipped one of them.
        """
        branch = get_branch_name(number.key)
        if is_keyed(branch) or (self._has_caught_up and not self._lock.locked()):
            return
        self._waiting.add(branch)
        async with self._lock:
            if not self._has_caught_up:
                is_complete = await self._wait_for_replay()
                if not is_complete:
                    # A call that raised before it could be recorded leaves a gap in its own branch.
                    self._stop_at_first(
                        row for row in self._ahead if get_branch_name(row.key) not in self._waiting
                    )
            self._has_caught_up = True
        if self._context.broken_by is not None:
            raise self._context.broken_by

    def check_branches(self) -> None:
        """Stop the replay with CallLeftBehind if it has skipped a recorded asyncio task or `keyed()` block.

        This is checked before the run ends or is suspended.
        """
        started = self._context.numbering.branches
        self._stop_at_first(
            row
            for row in self._context.history.values()
            if (name := get_branch_name(row.key)) not in started
            and (self._find_owner(row) is not None or (is_keyed(name) and "/" not in name))
        )

    def check_end(self) -> None:
        """After the workflow function has returned, check for recorded calls that it didn't repeat.

        A skipped asyncio task or patch() is an error. Other skipped calls only log a warning.
        """
        context = self._context
        self.check_branches()
        if context.broken_by is not None:
            return
        skipped = self.find_skipped()
        if marks := [row for row in skipped if row.name.startswith(PATCH)]:
            context.broken_by = UnknownPatch(context.run.id, marks[0].step, marks[0].name, "ends before that")
        elif skipped and not context.is_dry_run:
            logger.warning(FEWER_CALLS, context.run.name, context.run.id, skipped[0].name, skipped[0].step)

    def find_skipped(self) -> list[StoredCheckpoint]:
        """Return the recorded calls that the workflow function should make, but hasn't made so far."""
        return list(filter(self._is_skipped, self._context.history.values()))

    def find_later_call(self, *, is_from_group: bool) -> StoredCheckpoint | None:
        """Return a recorded call from beyond the point where this replay failed, or None."""
        scopes = self._context.branches.get_unfinished().values()
        unfinished = {branch for scope in scopes for branch in scope.branches}
        for row in self.find_skipped():
            owner = self._find_owner(row)
            # `keyed()` blocks may come in any order, and an unfinished task may just be slower this time.
            if owner is None or is_keyed(owner.name) or owner in unfinished:
                continue
            # A failing TaskGroup may have interrupted the code that started its tasks.
            if not (is_from_group and owner.tasks):
                return row
        return None

    def _is_skipped(self, row: StoredCheckpoint) -> bool:
        context = self._context
        if row.step < 0 or context.numbering.has_taken(row.step):
            return False
        if row.name in ENQUEUES and workflows.get(context.run.name).may_do_without_steps:
            return False  # A retried task may have fewer jobs to enqueue.
        # A task that was cancelled may have got further the first time.
        owner = self._find_owner(row)
        return not (context.branches.has_cancelled_task if owner is None else owner.was_cancelled)

    def _find_owner(self, row: StoredCheckpoint) -> Branch | None:
        """Return the branch (workflow function, asyncio task or `keyed()` block) that recorded this call.

        If this replay hasn't started that branch, return its nearest ancestor that has started, or None.
        """
        return None if row.step >= FIRST else self._context.numbering.find_nearest(get_branch_name(row.key))

    @cached_property
    def _ahead(self) -> deque[StoredCheckpoint]:
        """The recorded calls that must be replayed before any new call can proceed."""
        return deque(
            row
            for row in self.find_skipped()
            if self._find_owner(row) is not None and not is_keyed(get_branch_name(row.key))
        )

    async def _wait_for_replay(self) -> bool:
        """Wait until all recorded calls are replayed, and return True. Return False if the replay stalls."""
        context = self._context
        ahead = self._ahead
        patience = STALL_POLLS_OF_DRY_RUN if context.is_dry_run else STALL_POLLS
        polls = 0
        while context.broken_by is None:
            while ahead and not self._is_skipped(ahead[0]):
                ahead.popleft()
            if not ahead:
                break
            calls = context.calls
            await asyncio.sleep(POLL_INTERVAL)
            has_progressed = context.calls != calls or context.deliveries.is_replaying
            polls = 0 if has_progressed else polls + 1
            if polls and not polls % patience:
                is_busy = context.thread_calls or self._find_busy(ahead)
                if not is_busy or polls == STALLS * STALL_POLLS:
                    return False
        return True

    def _find_busy(self, rows: Iterable[StoredCheckpoint]) -> set[Branch]:
        """Return the branches (asyncio tasks) that are busy and may yet replay the calls in `rows`."""
        context = self._context
        # Leave out a branch that only waits for a timer or I/O after starting a task that isn't in the
        # history. That task's function may have been renamed, and would then repeat the recorded calls.
        new = self._waiting - {get_branch_name(row.key) for row in context.history.values()}
        timed = context.deliveries.timers.get_tasks()
        return context.branches.find_busy() | {
            branch
            for branch in context.branches.find_wakeable(timed).intersection(map(self._find_owner, rows))
            if not any(name.startswith(f"{branch.name}/") for name in new)
        }

    def _stop_at_first(self, rows: Iterable[StoredCheckpoint]) -> None:
        """Stop the replay with CallLeftBehind if it has skipped one of these recorded calls.

        A call doesn't count as skipped while the asyncio task that should make it is still working.
        """
        context = self._context
        if context.broken_by is not None:
            return
        skipped = list(filter(self._is_skipped, rows))
        if not skipped:
            return
        busy = self._find_busy(skipped)
        if row := next((row for row in skipped if self._find_owner(row) not in busy), None):
            context.broken_by = CallLeftBehind(context.run.id, row.step, row.name, row.key or f":{row.step}")
