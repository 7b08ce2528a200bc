"""Numbers the calls of a run, and finds their checkpoints in a replay.

Calls are numbered in the order in which they are made, so truncating the history at a number keeps all
earlier calls. Without asyncio tasks, the number identifies a call. Calls in tasks have no fixed order, so
their checkpoints also have a key. It consists of the task's function, the task's index among its parent's
tasks with that function, and the call's index within the task. Other tasks don't affect the key. A project
can choose its own key with `keyed()`.

Runs that began under older releases keep their scheme, which gives each task its own numbers (`OldNumbers`).
"""

from __future__ import annotations

import asyncio
import hashlib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any

from django_durable.exceptions import TooManyBranches, UncountedTask, UnorderedTask
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint

FIRST = 1_000_000  # the lowest number that older releases gave to calls in tasks
WIDTH = 1_000
SCATTERED = 1 << 30
LAST = (1 << 31) - 1  # the maximum of an integer column; no call has this number
LONGEST_NAME = 200  # characters; a longer branch name is hashed


@dataclass(slots=True)
class Branch:
    """A sequence of calls: those of the body (with an empty name), of one task, or under one key."""

    name: str = ""
    calls: int = 0
    tasks: int = 0  # the number of tasks that it has started
    kinds: dict[str, int] = field(default_factory=dict)  # the number of those tasks for each function
    is_ordered: bool = True
    path: tuple[int, ...] = ()  # its position in the nesting of tasks, for `OldNumbers`

    def started(self, kind: str = "task", *, in_order: bool = True) -> Branch:
        """Create the branch of a new task; `in_order` says whether its start order is deterministic."""
        self.tasks += 1
        self.kinds[kind] = self.kinds.get(kind, 0) + 1
        name = f"{self.name}/{kind}.{self.kinds[kind]}"
        if len(name) > LONGEST_NAME:
            name = hashlib.sha256(name.encode()).hexdigest()
        return Branch(name, is_ordered=self.is_ordered and in_order, path=(*self.path, self.tasks))

    def build_key(self, call: int) -> str:
        return f"{self.name}:{call}"


def get_old_number(path: tuple[int, ...], call: int) -> int:
    """Return the number that older releases gave to call `call` (from 1) of the branch at `path`."""
    if not path:
        return call
    number = FIRST + path[0] * WIDTH + call - 1
    if len(path) == 1 and call <= WIDTH and number < SCATTERED:
        return number
    name = ".".join(map(str, (*path, call))).encode()
    return SCATTERED + int.from_bytes(hashlib.sha256(name).digest()[:8], "big") % (LAST - SCATTERED)


class OldNumbers:
    """Numbers the calls of a run that has tasks and began under an older release."""

    def peek(self, branch: Branch, call: int) -> StepNumber:
        return StepNumber(get_old_number(branch.path, call))

    def take(self, branch: Branch, call: int) -> StepNumber:
        return self.peek(branch, call)

    def left_behind(self, started: Mapping[str, Branch]) -> StoredCheckpoint | None:
        return None


class NumbersInOrder:
    """Gives a recorded call its recorded number, and any other call the next unused number."""

    def __init__(self, history: Mapping[int, StoredCheckpoint]) -> None:
        self._history = history
        self._recorded = {row.key: abs(row.step) for row in history.values() if row.key is not None}
        self.highest = max(map(abs, history), default=0)
        self.has_only_body_calls = not self._recorded

    def peek(self, branch: Branch, call: int) -> StepNumber:
        """Return the call's recorded number, or the number that it would take now."""
        if self.has_only_body_calls and not branch.name:
            return StepNumber(call)
        key = branch.build_key(call)
        number = (
            self._recorded.get(key) or self._find_unkeyed(branch, call) or self._find_by_timer(branch, call)
        )
        found = StepNumber(number or self.highest + 1)
        found.key = key
        return found

    def take(self, branch: Branch, call: int) -> StepNumber:
        if branch.name:
            self.has_only_body_calls = False
        number = StepNumber(call) if self.has_only_body_calls else self.peek(branch, call)
        if number > self.highest:
            self.highest = number
        return number

    def _find_unkeyed(self, branch: Branch, call: int) -> int | None:
        """Find a call that the body made before it had branches. Such checkpoints have no key."""
        recorded = None if branch.name else self._history.get(call)
        return call if recorded is not None and recorded.key is None else None

    def _find_by_timer(self, branch: Branch, call: int) -> int | None:
        """Find an unfinished wait by its timer, which has the next number and is recorded first."""
        timer = self._recorded.get(branch.build_key(call + 1))
        has_timer = (
            timer is not None and timer in self._history and self._history[timer].name.endswith(".timer")
        )
        return timer - 1 if timer is not None and has_timer else None

    def left_behind(self, started: Mapping[str, Branch]) -> StoredCheckpoint | None:
        """Return a checkpoint of a branch that this execution did not start, though its parent ran."""
        for key, number in self._recorded.items():
            name = key.rpartition(":")[0]
            is_known = name.startswith(("/", "="))  # A hashed name doesn't reveal its parent.
            if (
                is_known
                and name not in started
                and name.rpartition("/")[0] in started
                and number in self._history
            ):
                return self._history[number]
        return None


class Numbering:
    """Hands out step numbers. A replay gets the same ones, even if its branches run in another order."""

    def __init__(self, workflow_id: str, history: Mapping[int, StoredCheckpoint] | None = None) -> None:
        self.workflow_id = workflow_id
        self.body = Branch()
        self.last = 0
        self.branches = {"": self.body}
        self.has_tasks = False
        in_order = NumbersInOrder(history or {})
        # The highest recorded number, apart from those that older releases gave to calls in tasks.
        self.highest_recorded = max((abs(step) for step in history or () if abs(step) < FIRST), default=0)
        self._numbers = OldNumbers() if in_order.highest >= FIRST else in_order
        # Maps step numbers to the order in which they were taken. It is None while only the body itself has
        # made calls.
        self._order: dict[int, int] | None = None if in_order.has_only_body_calls else {}
        self.noted: list[StepNumber] | None = None  # collects the numbers of the call that is beginning

    @property
    def branch(self) -> Branch:
        """The branch of the calling code."""
        scope = self._scope
        return self.body if scope is None else scope.branch

    @property
    def next(self) -> int:
        return self._numbers.peek(self.branch, self.branch.calls + 1)

    @property
    def _scope(self) -> TaskScope | None:
        """The current scope in an async body or a `keyed()` block, else None."""
        scope = scope_here.get()
        return scope if scope is not None and scope.numbering is self else None

    def started(self, starter: Branch, kind: str, *, in_order: bool) -> Branch:
        """Create and return the branch of a task that `starter` is starting."""
        branch = starter.started(kind, in_order=in_order)
        self.branches[branch.name] = branch
        self.has_tasks = True
        return branch

    def keyed(self, key: str) -> Branch:
        """Return the branch of the calls under this key."""
        name = "=" + key.replace("%", "%25").replace("/", "%2F")
        path = (0, int.from_bytes(hashlib.sha256(key.encode()).digest()[:8], "big"))
        return self.branches.setdefault(name, Branch(name, path=path))

    def take(self) -> StepNumber:
        scope = self._scope
        if scope is not None and scope.belongs_to_another_task():
            raise UncountedTask(self.workflow_id)
        branch = self.body if scope is None else scope.branch
        if not branch.is_ordered:
            raise UnorderedTask(self.workflow_id)
        branch.calls += 1
        number = self._numbers.take(branch, branch.calls)
        self.last = number
        if self.noted is not None:
            self.noted.append(number)
        if self._order is None and branch is not self.body:
            self._order = {taken: taken for taken in range(1, self.body.calls + 1)}
        if self._order is not None:
            if number in self._order:
                raise TooManyBranches(self.workflow_id, number)
            self._order[number] = len(self._order) + 1
        return number

    def left_behind(self) -> StoredCheckpoint | None:
        """Return a checkpoint of a branch that this execution has skipped, or None."""
        return self._numbers.left_behind(self.branches)

    def has_taken(self, number: int) -> bool:
        return number <= self.body.calls if self._order is None else number in self._order

    @property
    def has_branches(self) -> bool:
        return self._order is not None

    def ordinals(self, numbers: tuple[int, ...]) -> tuple[int, ...]:
        """Map step numbers to their positions in this execution's order of calls."""
        return numbers if self._order is None else tuple(self._order[number] for number in numbers)

    def taken_from(self, ordinal: int) -> list[int]:
        """Return the step numbers taken from position `ordinal` on, in order."""
        return list(self._order or ())[ordinal - 1 :]

    def numbers(self, ordinals: tuple[int, ...]) -> list[int]:
        taken = list(self._order or ())
        return [taken[ordinal - 1] for ordinal in ordinals]


@dataclass(slots=True, eq=False)
class TaskScope:
    """Ties a branch to one task: the first that makes a durable call in this scope."""

    numbering: Numbering
    branch: Branch
    task: asyncio.Task[Any] | None = None
    has_called: bool = False

    def belongs_to_another_task(self) -> bool:
        """Return whether the caller is an untracked task that inherited this scope from another task."""
        task = current_task()
        self.task = self.task or task
        self.has_called = True
        return self.task is not task


def current_task() -> asyncio.Task[Any] | None:
    try:
        return asyncio.current_task()
    except RuntimeError:  # A sync body may have no event loop.
        return None


scope_here: ContextVar[TaskScope | None] = ContextVar("durable_task_scope", default=None)


@contextmanager
def calls_under(numbering: Numbering, key: str) -> Iterator[None]:
    """Identify the durable calls in the block, and in the tasks that it starts, by `key`."""
    outer = scope_here.get()
    if outer is not None:
        outer.has_called = True
    token = scope_here.set(TaskScope(numbering, numbering.keyed(key)))
    try:
        yield
    finally:
        scope_here.reset(token)
