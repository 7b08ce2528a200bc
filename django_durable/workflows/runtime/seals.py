"""Keeps a workflow function from doing what only a step may do. This is the second rule of docs/concepts.md.

A seal is in `seal_here` while the function's own code executes. `queries` and `effects` consult it.
"""

import inspect
from types import CodeType

from django_durable.core import observed_calls
from django_durable.declarations.registry import workflows
from django_durable.exceptions import IN_STEP, NeedsStep
from django_durable.exceptions.messages import find_definition
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.runtime.free_code import is_free
from django_durable.workflows.runtime.lines import UNKNOWN_LINE, find_current_line, find_line_in
from django_durable.workflows.runtime.refusals import refuse
from django_durable.workflows.runtime.starters import find_starter

UNDER_PATCH = (
    " This run has passed that line before, so add the new call under a patch(), and let its old branch use "
    "a fixed value or do nothing."
)


class DatabaseSeal:
    """Keeps a workflow function from querying, and from using more of a model instance than its key."""

    def __init__(self, context: WorkflowContext) -> None:
        self.context = context

    def check(self, action: str, advice: str = IN_STEP) -> None:
        """Raise NeedsStep, unless the action comes from code that is free to act anywhere."""
        if not is_free(inspect.currentframe()):
            context, line = self.context, self._find_line()
            advice += UNDER_PATCH if context.numbering.is_behind_history else ""
            # `line` may be in code that every call passes through, such as a cache backend or a save().
            if (own := find_line_in(workflows.get(context.run.name).function)) not in ("", line):
                advice += f" The workflow function's call is at {own}."
            raise refuse(context, NeedsStep(context.run.name, action, line, advice))

    def _find_line(self) -> str:
        if (line := find_current_line()) != UNKNOWN_LINE:
            return line
        # A thread was given a library's function, or a library has decorated the workflow function.
        starter = find_starter()
        return starter[1] if starter else find_definition(workflows.get(self.context.run.name).function)


class FullSeal(DatabaseSeal):
    """Also keeps the function and its threads from other effects, and from the clock and chance."""

    def __init__(self, context: WorkflowContext) -> None:
        super().__init__(context)
        self.is_closed = False  # A thread or an asyncio task that outlives the function is free.
        self.watched: dict[int, CodeType] = {}  # by id, the code whose calls are checked
        self.classes: dict[int, type] = {}  # by id, those whose methods have been looked at
        self.harmless: dict[int, object] = {}  # by id, the callables that needn't be checked again

    def watch(self, code: CodeType) -> None:
        if id(code) not in self.watched:
            self.watched[id(code)] = code
            observed_calls.watch(code)

    def close(self) -> None:
        self.is_closed = True
        self.context.seal = None
        while self.watched:
            observed_calls.unwatch(self.watched.popitem()[1])
