"""Refuses a step that has changed a list, dict or dataclass of its caller's, which no replay would do again.

The step's result is recorded first, so a retry doesn't repeat its effect. But then that retry can't see if
the step has been repaired. So the run stores a checksum of the step's file, and stops again until that file
has changed.
"""

import linecache
from collections.abc import Iterator
from hashlib import sha256
from inspect import unwrap
from typing import Any

from django_durable.core.headers import CHANGED_ARGUMENT_HEADER
from django_durable.declarations.registry import Call, StepDeclaration
from django_durable.exceptions import UnsavedChanges
from django_durable.exceptions.messages import find_definition
from django_durable.workflows.calls.base import add_headers
from django_durable.workflows.instances.containers import Containers, is_equal
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.runtime.refusals import refuse

CHANGED = (
    "changed its argument {!r} without returning it, but a replay skips the step. Change a copy instead. If "
    "the workflow needs the change, make it there, or in a new step that returns the value. This run keeps "
    "the step's recorded result, and a retry continues after it once you have edited the step's file."
)


def find_changed(step: StepDeclaration, call: Call, containers: Containers, result: Any) -> str | None:
    """Return the name of an argument in which the step has changed something that isn't in its result."""
    if not (changed := containers.list_changed()):
        return None
    returned = Containers([result])
    lost = [each for each in changed if each not in returned]
    for name, value in _name_arguments(step, call):
        parts = Containers([value])
        if any(each in parts for each in lost) and not is_equal(result, value):
            return name
    return None


def _name_arguments(step: StepDeclaration, call: Call) -> Iterator[tuple[str, Any]]:
    args, kwargs = call
    for position, value in enumerate(args):
        yield next(iter(step.parameters[position:]), f"args[{position}]"), value
    yield from kwargs.items()


def refuse_change(context: WorkflowContext, number: int, step: StepDeclaration, name: str) -> BaseException:
    """Stop the run after the step's checkpoint has been committed, and return the exception to raise."""
    add_headers(context, {CHANGED_ARGUMENT_HEADER: [int(number), _hash_file(step), name]})
    return _refuse(context, step, name)


def check_repaired(context: WorkflowContext, number: int, step: StepDeclaration) -> None:
    """In a replay, stop the run again if this call was refused, and the step's code is still the same."""
    refused, checksum, name = context.run.headers[CHANGED_ARGUMENT_HEADER]
    if number == refused and checksum == _hash_file(step):
        raise _refuse(context, step, name)


def _refuse(context: WorkflowContext, step: StepDeclaration, name: str) -> BaseException:
    return refuse(context, UnsavedChanges(step.name, find_definition(step.function), CHANGED.format(name)))


def _hash_file(step: StepDeclaration) -> str:
    code = getattr(unwrap(step.function), "__code__", None)
    return sha256("".join(linecache.getlines(code.co_filename) if code else ()).encode()).hexdigest()[:16]
