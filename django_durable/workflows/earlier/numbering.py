"""Reads histories that number their calls differently.

Those of early releases give each asyncio task a range of numbers. Those that were recorded on Python 3.11
have a task for each `asyncio.wait_for()`.

Which call belongs to such a task is a guess from the `wait_for()` calls on the stack and the names of their
coroutines. If that is wrong, a task misses its records, which stops the run, or gets those of another task.
"""

import hashlib

from django_durable.core import compat
from django_durable.core.headers import TASKLESS_HEADER
from django_durable.core.run import Run
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint
from django_durable.runs.history import History
from django_durable.workflows.replay.numbering import LAST, Branch, Numbering, TaskScope

FIRST = 1_000_000  # the lowest number that `OldNumbers` gives to calls in tasks
WIDTH = 1_000
SCATTERED = 1 << 30


def get_old_number(path: tuple[int, ...], call: int) -> int:
    """Return a call's step number in a history whose tasks each have a range of numbers.

    `path` identifies the asyncio task, and is empty for the workflow function itself. `call` is the call's
    position in that task, starting at 1.
    """
    if not path:
        return call
    number = FIRST + path[0] * WIDTH + call - 1
    if len(path) == 1 and call <= WIDTH and number < SCATTERED:
        return number
    name = ".".join(map(str, (*path, call))).encode()
    return SCATTERED + int.from_bytes(hashlib.sha256(name).digest()[:8], "big") % (LAST - SCATTERED)


class OldNumbers:
    """Numbers the calls of a run whose history gives each asyncio task its own numbers."""

    def peek(self, branch: Branch, call: int) -> StepNumber:
        return StepNumber(get_old_number(branch.path, call))

    def take(self, branch: Branch, call: int) -> StepNumber:
        return self.peek(branch, call)


class CompatibleNumbering(Numbering):
    """A `Numbering` that also finds calls under `OldNumbers`, and in a task of `wait_for()`."""

    def __init__(self, run: Run, history: History) -> None:
        super().__init__(run, history)
        # Whether the run is known to record no tasks for wait_for(). Otherwise its history is the only clue,
        # and a function that starts tasks of itself looks just like one that wait_for() has started.
        self.is_taskless = TASKLESS_HEADER in run.headers
        self._has_resumed_task = False
        self._has_keys = self.has_branches
        if self.highest_recorded >= FIRST:
            self._numbers = OldNumbers()
            self.highest_recorded = max(
                (row.step for row in history.iter_records() if row.step < FIRST), default=0
            )

    def find_owner(self, row: StoredCheckpoint) -> Branch | None:
        return None if row.step >= FIRST else super().find_owner(row)

    def check_becomes_taskless(self, starter: TaskScope) -> bool:
        if self.is_taskless or self._has_resumed_task or self._recorded.find_next_task(starter.branch):
            return False
        self.is_taskless = bool(compat.find_taskless_wait_fors())
        return self.is_taskless

    def _find_branch(self, scope: TaskScope, kind: str | None = None) -> Branch:
        branch = scope.branch
        if self.is_taskless or not self._has_keys:
            return branch
        if not (scope.wait_fors or self._recorded.find_next_task(branch)):
            return branch
        known = scope.wait_fors
        scope.wait_fors = {}
        # asyncio.wait_for() started a task in Python 3.11. A replay follows the history: the awaited
        # coroutine gets its own branch if it had one originally.
        for frame, work in compat.find_taskless_wait_fors().items():
            found = known.get(frame)
            if found is None:
                found = self._resume_task(branch, compat.get_coroutine_name(work), kind)
            if found is not None or kind is None:
                branch = found or branch
                scope.wait_fors[frame] = branch
        return branch

    def _resume_task(self, caller: Branch, kind: str, subtask_kind: str | None) -> Branch | None:
        """Return the `Branch` that Python 3.11 recorded for an `asyncio.wait_for()` here, or None."""
        recorded = self._recorded
        name = recorded.find_next_task(caller) or ""
        stem, _, index = name.rpartition(".")
        if stem != f"{caller.name}/{kind}" or not recorded.comes_next(name, caller):
            return None
        if subtask_kind is not None and not recorded.has_task(name, subtask_kind):
            return None
        caller.kinds[kind] = int(index) - 1  # The recorded index also counts tasks that made no calls.
        self.branches[name] = caller.create_child(kind)
        self._has_resumed_task = True
        return self.branches[name]
