"""The slots of a worker: threads for sync runs, and the event loop for async ones."""

from __future__ import annotations

import logging
import math
import threading
import time
from collections import Counter
from collections.abc import Callable, Collection, Sequence
from typing import TYPE_CHECKING

from django.db import Error

from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    Fence,
    Outcome,
    Parked,
    Run,
    Waiting,
)
from django_durable.exceptions import UnknownWorkflow
from django_durable.registry import workflows
from django_durable.runs.checkpoints import Recorder, StoredCheckpoint
from django_durable.runs.headers import default_context
from django_durable.worker.pool.connections import leave_clean, refresh
from django_durable.worker.pool.event_loop import AsyncRuns, EventLoop
from django_durable.worker.pool.load import Throughput
from django_durable.worker.pool.threads import SlotThreads
from django_durable.workflows.replay.history import read_short_histories
from django_durable.workflows.runner import Execution, Runner

if TYPE_CHECKING:
    from django_durable.worker.services.writer import Releaser
CACHE_SECONDS = 60.0  # seconds for which a queue is expected to have more runs of the same kind
BOTH = (True, False)

WORDS: dict[type, str] = {
    Completed: "succeeded",
    Failed: "failed",
    Cancelled: "cancelled",
    Parked: "parked",
    Deferred: "deferred",
    Waiting: "suspended",
}

ASYNC_SLOTS = 1000

BATCH = 0.06  # seconds of work that a single claim takes ahead of the free slots
LARGEST_BATCH = 400
BATCHES_AHEAD = 3  # One batch runs while the next is claimed, and batch sizes vary.
STALLED = 0.1  # Runs that were claimed ahead are released if no run finishes for this many seconds.
# If runs still finish, but slowly, those claimed ahead are released this many seconds after the last claim.
LONGEST_AHEAD = 0.5

logger = logging.getLogger("django_durable.worker")


class AsyncQueues:
    """Tracks which kinds of runs each queue has had: True for async, False for sync.

    A queue that hasn't been seen yet may have both.
    """

    def __init__(self) -> None:
        self._seen: dict[str, dict[bool, float]] = {}

    def note(self, queue: str, is_async: bool) -> None:
        """Record that a run of this kind was claimed from the queue."""
        self._seen.setdefault(queue, {})[is_async] = time.monotonic()

    def of(self, queue: str) -> Collection[bool]:
        seen = self._seen.get(queue)
        if seen is None:
            return BOTH
        if len(seen) > 1:
            latest = max(seen.values())
            for kind in [kind for kind, instant in seen.items() if latest - instant > CACHE_SECONDS]:
                del seen[kind]
        return tuple(seen)


def is_async(workflow: str) -> bool:
    try:
        return workflows.get(workflow).is_async
    except UnknownWorkflow:
        return False  # The run will be deferred without being executed.


class RunCounts:
    """Thread-safe run counters. A queue's count may briefly be too high, but is never too low."""

    def __init__(self) -> None:
        self.done: Counter[str] = Counter()
        self._queues: Counter[str] = Counter()
        self._lock = threading.Lock()

    def note_claimed(self, runs: Sequence[Run]) -> None:
        with self._lock:
            self._queues.update([run.queue for run in runs])
            self.done["claimed"] += len(runs)

    def note_ended(self, run: Run, what_became: str) -> None:
        with self._lock:
            self._queues[run.queue] -= 1
            self.done[what_became] += 1

    def in_queue(self, queue: str) -> int:
        return self._queues[queue]


def word_for(outcome: Outcome, held: bool) -> str:
    """Return the word under which the worker's last log line counts this outcome."""
    return WORDS[type(outcome)] if held else "superseded"


class Slots:
    """Executes up to `sync_slots` sync and `async_slots` async runs at a time, and `most` in total."""

    def __init__(
        self,
        sync_slots: int,
        recorder: Recorder,
        releaser: Releaser,
        using: str,
        *,
        async_slots: int = ASYNC_SLOTS,
        most: float = math.inf,
        on_slot_free: Callable[[], None] = lambda: None,
        on_end: Callable[[Run, Outcome | None], None] = lambda run, outcome: None,
        on_superseded: Callable[[], None] = lambda: None,
    ) -> None:
        self.sync_slots = sync_slots
        self.async_slots = async_slots
        self.most = most
        self.counts = RunCounts()
        self.ended = 0  # approximate number of sync bodies that have ended
        self.releaser = releaser
        self.on_slot_free = on_slot_free
        self.on_end = on_end
        self.on_superseded = on_superseded
        self._defaults = default_context(using)
        self.event_loop = EventLoop(using)
        self.runner = Runner(recorder, using, self.event_loop.await_step)
        self._async_runs = AsyncRuns(self.runner, self.event_loop, on_slot_free)
        self._async_owned: set[Execution] = set()
        self._async_queues = AsyncQueues()
        self._threads = SlotThreads(sync_slots, self._occupy)
        self._busy: set[Execution] = set()
        self._owned: dict[Execution, Run] = {}
        self._lock = threading.Lock()
        self._is_open = True

    @property
    def free_slots(self) -> int:
        """The number of free sync slots. Each unwritten outcome beyond `sync_slots` takes one."""
        return self._at_most(self.sync_slots - len(self._busy) - max(0, self.unwritten - self.sync_slots))

    @property
    def free_async_slots(self) -> int:
        """The number of free async slots. An async run keeps its slot until its outcome is written."""
        return self._at_most(self.async_slots - len(self._async_owned))

    def capacity(self, queue: str) -> int:
        """Return how many runs of this queue can start now, whether a claim returns sync or async ones."""
        # The loop's load limits only queues without sync runs, so that a busy loop doesn't hold those up.
        if self.has_only_async_runs(queue):
            return min(self.free_async_slots, self._async_runs.load.capacity)
        free = {True: self.free_async_slots, False: self.free_slots}
        return min(free[is_async] for is_async in self._async_queues.of(queue))

    def has_only_async_runs(self, queue: str) -> bool:
        return all(self._async_queues.of(queue))

    def has_few_slots(self, enough: int) -> bool:
        """Return whether less than 1/`enough` of the slots are free, for each kind of slot in use."""
        kinds = []
        if self._async_owned:
            kinds.append(self.free_async_slots < self.async_slots // enough)
        if self._busy:
            kinds.append(self.free_slots < self.sync_slots // enough)
        return bool(kinds) and all(kinds)

    def start(self, runs: list[Run], ahead: int = 0) -> None:
        """Execute the runs of a claim. Up to `ahead` sync runs may wait for a slot.

        A run may find no free slot if its queue previously had only runs of the other kind. Such a run is
        released.
        """
        free = {True: self.free_async_slots, False: max(self.free_slots, ahead)}
        kinds = {name: is_async(name) for name in {run.name for run in runs}}
        for queue, kind in {(run.queue, kinds[run.name]) for run in runs}:
            self._async_queues.note(queue, kind)
        refused: list[Run] = []
        for kind in set(kinds.values()):
            alike, count = [run for run in runs if kinds[run.name] == kind], max(free[kind], 0)
            refused += alike[count:] if count and self.submit(*alike[:count]) else alike
        if refused:
            self.releaser.hand_over(refused)

    def _histories(self, ids: list[str]) -> dict[str, dict[int, StoredCheckpoint]]:
        try:
            return read_short_histories(ids, self.runner.using) if ids else {}
        except Error as error:  # The runs are already claimed, so they must start anyway.
            logger.warning(
                "%d runs each read their own history, as one query for all failed: %s", len(ids), error
            )
            return {}

    def _at_most(self, free: int) -> int:
        return free if self.most == math.inf else min(free, int(self.most) - self.counts.done["claimed"])

    @property
    def is_spent(self) -> bool:
        """Whether the worker has claimed its maximum number of runs."""
        return self.counts.done["claimed"] >= self.most

    @property
    def is_idle(self) -> bool:
        """Whether every run has ended and its outcome has been written."""
        return not self._owned

    @property
    def owned(self) -> list[Run]:
        """The runs whose outcome hasn't been written yet."""
        return list(self._owned.values())

    @property
    def busy(self) -> dict[Fence, Run]:
        """The sync runs whose body has not ended."""
        return {execution.fence: execution.run for execution in self._busy.copy()}

    def submit(self, *runs: Run) -> bool:
        """Execute runs that are all sync or all async.

        Return False if the slots are closed or no thread can be started. The caller must then release them.
        """
        histories = self._histories([run.id for run in runs if run.has_history])
        executions = [Execution(run, self._written, histories.get(run.id)) for run in runs]
        with self._lock:
            if not self._is_open:
                return False
            self.counts.note_claimed(runs)
            self._owned.update(zip(executions, runs, strict=True))
            if is_async(runs[0].name):
                self._async_owned.update(executions)
                self._async_runs.submit(*executions)
                return True
            self._busy.update(executions)
        if self._threads.add(executions):
            return True
        self._without(executions)
        return False

    def close(self) -> list[Run]:
        """Stop accepting runs. Remove and return the runs that no slot has started."""
        with self._lock:
            self._is_open = False
            unstarted = self._threads.take_back()
            self._threads.close()
        return self._without(unstarted)

    def release_unstarted(self) -> None:
        self.releaser.hand_over(self._without(self._threads.take_back()))

    @property
    def unstarted(self) -> int:
        return len(self._threads)

    @property
    def unwritten(self) -> int:
        """The number of sync runs that have ended and are waiting for their outcome to be written."""
        return len(self._owned) - len(self._async_owned) - len(self._busy)

    def _without(self, unstarted: list[Execution]) -> list[Run]:
        self._busy.difference_update(unstarted)
        for execution in unstarted:
            self._end(execution, "released")
        return [execution.run for execution in unstarted]

    def disown(self, runs: list[Run]) -> None:
        """Forget runs that were released while their bodies were still running, and cancel the async ones."""
        fences = {run.fence for run in runs}
        for execution in self._owned.copy():
            if execution.fence in fences:
                execution.stop()
                self._end(execution, "released")

    def join(self, deadline: float) -> bool:
        """Wait for all threads until the monotonic `deadline`. Return False if one is still busy."""
        is_quiet = self._threads.join(deadline)
        return self._async_runs.join(deadline) and is_quiet

    def _occupy(self, execution: Execution) -> None:
        try:
            refresh()
            self._defaults.copy().run(self.runner.execute, execution)
        except BaseException as error:  # The slot must survive anything that a body raises.
            self.runner.defer_crashed(execution, error)
        finally:
            leave_clean()
            self._busy.discard(execution)
            self.ended += 1
            self.on_slot_free()

    def _written(self, execution: Execution, held: bool) -> None:
        if not held and execution in self._owned:
            self.releaser.free_place(execution.run)
        self._end(execution, word_for(execution.outcome, held), execution.outcome)
        if not held:
            self.on_superseded()

    def _end(self, execution: Execution, what_became: str, outcome: Outcome | None = None) -> None:
        run = self._owned.pop(execution, None)
        self._async_owned.discard(execution)
        if run is not None:
            self.counts.note_ended(run, what_became)
            self.on_end(run, outcome)
            self.on_slot_free()  # The unwritten outcome may have been holding back claims.


class ClaimAhead:
    """Decides how many runs to claim ahead of free slots, based on throughput. Times are monotonic."""

    def __init__(self, slots: Slots) -> None:
        self.slots = slots
        self.throughput = Throughput()
        self.claimed_at = math.inf  # time of the last claim ahead, or infinity if none of its runs are left

    @property
    def count(self) -> int:
        """The number of runs that the next claim should take in addition to the free slots."""
        if self.slots.most != math.inf:
            return 0
        batch = min(int(self.throughput.per_second * BATCH), LARGEST_BATCH)
        return batch if self.slots.unstarted <= (BATCHES_AHEAD - 1) * batch else 0

    def release_stalled(self, now: float) -> float:
        """Release runs claimed ahead if the slots have slowed. Return the seconds until the next check."""
        if self.claimed_at == math.inf or not self.slots.unstarted:
            self.claimed_at = math.inf
            return math.inf
        stalled_at = max(self.throughput.last_end, self.claimed_at) + STALLED
        left = min(stalled_at, self.claimed_at + LONGEST_AHEAD) - now
        if left <= 0:
            # Reset the time, or the next claim's runs would be released before they could start.
            self.claimed_at = math.inf
            self.slots.release_unstarted()
        return max(left, 0.0)
