"""Tracks the child runs of a workflow function, and caches the results of the runs that it waits for."""

from __future__ import annotations

from collections.abc import Collection, Container, Mapping
from typing import Any


class AwaitedRuns:
    """The children that a workflow function has started, and a cache of its last poll for results.

    A workflow function may ask for many results in a row, and one poll can answer them all. Any other durable
    call invalidates the cache, because that call may retry or delete a run.
    """

    def __init__(self) -> None:
        self.children: list[str] = []  # in the order in which they were started
        self.streak = 0  # how many waits have ended since the last call of another kind
        self.ended: dict[str, Any] = {}  # the last poll's unused results, in order of completion
        self.active: set[str] = set()  # the runs that had not ended at the last poll
        # For each child that is called directly, maps the step of its start to the step of its result.
        self.result_steps: dict[int, int] = {}
        self.started_steps: set[int] = set()  # the steps of those starts that are recorded
        self.recorded: set[int] = set()  # the steps of the results that branches have recorded
        self.replayed_starts = 0  # how many runs the replayed enqueues had started
        self.has_new_starts = False  # whether this execution has enqueued further runs
        self._positions: dict[str, int] = {}
        self._last_call = 0

    def add_child(self, child: str) -> None:
        self._positions[child] = len(self.children)
        self.children.append(child)

    def list_from(self, run_id: str, count: int) -> list[str]:
        """Return `run_id` and the ids of the child runs started after it, up to `count` ids in all.

        If `run_id` isn't a child of this workflow, the list holds only that id.
        """
        position = self._positions.get(run_id)
        return [run_id] if position is None else self.children[position : position + count]

    def get_step_to_retry(self, step: int, history: Container[int]) -> int:
        """Return the number of the checkpoint to delete in order to retry the call at `step`."""
        # Calling a child workflow records its start and its result. Deleting the start would create another
        # child, while the old child's result would still be replayed.
        result = self.result_steps.get(step, step)
        return result if result in self.recorded or result in history else step

    def begin_wait(self, calls: int) -> None:
        """Clear the cached results if the workflow has made any other durable call since its last wait.

        Call this at the start of `result()` or `wait_first()`, with the number of calls made so far.
        """
        if calls != self._last_call:
            self.streak = 0
            self.remember({}, ())

    def end_wait(self, calls: int) -> None:
        self.streak += 1
        self._last_call = calls

    def remember(self, ended: Mapping[str, Any], active: Collection[str]) -> None:
        self.ended = dict(ended)
        self.active = set(active)

    def find_first(self, ids: Collection[str]) -> str | None:
        """Return which of these runs ended first, or None if the last poll doesn't show that."""
        candidates = set(ids) - self.active if self.ended else set()
        if not candidates <= self.ended.keys():
            return None
        return next((run_id for run_id in self.ended if run_id in candidates), None)
