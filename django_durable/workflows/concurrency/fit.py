"""Detects that the asyncio tasks of a replay no longer make the calls that their run has recorded.

A changed call can look like a new one, as when the function of an asyncio task is renamed. New calls
therefore wait until all recorded calls have been replayed. Those can't depend on a new call, so if the replay
stalls, the code has changed. Calls in `keyed()` blocks are exempt, because they may come in any order.

A replay gets more time if `branches` guesses that a task will continue by itself. If that guess is wrong, a
slow replay stops with CallLeftBehind, or a real mismatch is noticed late or missed.
"""

import asyncio
from collections import deque
from collections.abc import Iterable

from django.utils.functional import cached_property

from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint
from django_durable.workflows.concurrency.branches import Branches
from django_durable.workflows.concurrency.kept_calls import KeptCalls
from django_durable.workflows.concurrency.result_order import ResultOrder
from django_durable.workflows.replay.fit import Fit
from django_durable.workflows.replay.numbering import Branch, Numbering, get_branch_name, is_keyed
from django_durable.workflows.state.activity import Activity
from django_durable.workflows.state.journal import Journal
from django_durable.workflows.state.rules import Rules

POLL_INTERVAL = 0.005  # seconds
# A replay has stalled after this many polls without progress. Counting polls rather than seconds ignores the
# time for which other runs block the event loop.
STALL_POLLS = 200
STALLS = 10  # stalls to sit out while a task awaits something that ends by itself, such as asyncio.sleep()


class ConcurrentFit(Fit):
    stall_polls: int | None = None  # replaces STALL_POLLS

    def __init__(
        self,
        journal: Journal,
        numbering: Numbering,
        rules: Rules,
        branches: Branches,
        deliveries: ResultOrder,
        activity: Activity,
        kept: KeptCalls,
    ) -> None:
        super().__init__(journal, numbering, rules)
        self._branches = branches
        self._deliveries = deliveries
        self._activity = activity
        self._kept = kept
        self._has_caught_up = False
        self._waiting: set[str] = set()  # the names of the branches that have called `catch_up`
        self._lock = asyncio.Lock()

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
        self._stop.check()

    def is_kept(self, row: StoredCheckpoint) -> bool:
        return self._kept.is_unconfirmed(row)

    def _is_skipped(self, row: StoredCheckpoint) -> bool:
        if not super()._is_skipped(row):
            return False
        # A task that was cancelled may have got further the first time.
        owner = self._numbering.find_owner(row)
        return not (self._branches.has_cancelled_task if owner is None else owner.was_cancelled)

    def _find_unfinished(self) -> set[Branch]:
        return {branch for scope in self._branches.get_unfinished().values() for branch in scope.branches}

    @cached_property
    def _ahead(self) -> deque[StoredCheckpoint]:
        """The recorded calls that must be replayed before any new call can proceed."""
        return deque(
            row
            for row in self.find_skipped()
            if self._numbering.find_owner(row) is not None and not is_keyed(get_branch_name(row.key))
        )

    async def _wait_for_replay(self) -> bool:
        """Wait until all recorded calls are replayed, and return True. Return False if the replay stalls."""
        ahead = self._ahead
        stall_polls = self.stall_polls or STALL_POLLS
        polls = 0
        while self._stop.reason is None:
            while ahead and not self._is_skipped(ahead[0]):
                ahead.popleft()
            if not ahead:
                break
            calls = self._journal.calls
            await asyncio.sleep(POLL_INTERVAL)
            has_progressed = self._journal.calls != calls or self._deliveries.is_replaying
            polls = 0 if has_progressed else polls + 1
            if polls == stall_polls and self._deliveries.should_wait_for_lock():
                polls = 0  # The replay is slow, but it hasn't stalled.
            if polls and not polls % stall_polls:
                is_busy = self._activity.thread_calls or self._find_busy(ahead)
                if not is_busy or polls == STALLS * STALL_POLLS:
                    return False
        return True

    def _find_busy(self, rows: Iterable[StoredCheckpoint]) -> set[Branch]:
        # Leave out a branch that only waits for a timer or I/O after starting a task that isn't in the
        # history. That task's function may have been renamed, and would then repeat the recorded calls.
        new = self._waiting - {get_branch_name(row.key) for row in self._history.iter_records()}
        timed = self._deliveries.timers.get_tasks()
        return self._branches.find_busy() | {
            branch
            for branch in self._branches.find_wakeable(timed).intersection(
                map(self._numbering.find_owner, rows)
            )
            if not any(name.startswith(f"{branch.name}/") for name in new)
        }
