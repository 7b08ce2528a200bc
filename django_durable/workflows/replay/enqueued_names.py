"""Detects that an enqueue was added to a workflow, or moved, while one of its runs was unfinished.

All enqueues of a kind are recorded under one name, so a replay can give an enqueue the record of another
function. That is harmless if the function was renamed, so that its old name is gone. A lenient run also
goes on if it was replaced, unless the run enqueues the other one too, and would double or swap their work.
"""

from collections.abc import Callable

from django_durable.core.run import Run
from django_durable.declarations.registry import workflows
from django_durable.exceptions import UnexpectedStep
from django_durable.workflows.state.rules import Rules
from django_durable.workflows.state.stop import Stop


class EnqueuedNames:
    """The workflows and tasks that one call of a workflow function has enqueued."""

    def __init__(self, run: Run, stop: Stop, rules: Rules, find_line: Callable[[], str]) -> None:
        self._run = run
        self._stop = stop
        self._rules = rules
        self._find_line = find_line
        self._names: set[str] = set()
        # By recorded name: the step number and the name of the first enqueue that took such a record.
        self._taken: dict[str, tuple[int, str]] = {}

    def add(self, name: str) -> None:
        """Note that the workflow enqueues this function. Stop it if another has taken such a record."""
        if name not in self._names:
            self._names.add(name)
            self._check(name)

    def add_replay(self, number: int, name: str, recorded_name: str) -> None:
        """Note that an enqueue of `name` has got the record of an enqueue of `recorded_name`."""
        if recorded_name in self._taken or _is_same_function(name, recorded_name):
            return
        self._taken[recorded_name] = number, name
        if self._rules.same_enqueues and workflows.knows(recorded_name):
            self._check(recorded_name)
        for each in self._names.copy():
            self._check(each)

    def _check(self, name: str) -> None:
        for recorded_name, (number, taker) in self._taken.copy().items():
            if _is_same_function(name, recorded_name):
                error = UnexpectedStep(self._run.id, number, recorded_name, taker, self._find_line())
                raise self._stop.set(error)


def _is_same_function(name: str, recorded_name: str) -> bool:
    if name == recorded_name:
        return True
    if not workflows.knows(name):
        return False
    declaration = workflows.get(name)
    return recorded_name in (declaration.name, *declaration.aliases)
