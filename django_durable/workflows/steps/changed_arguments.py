"""Refuses a step that has changed a list, dict or dataclass of its caller's, which no replay would do again.

The step's result is recorded first, so a retry doesn't repeat its effect. But then that retry can't see if
the step has been repaired. So the run stores a checksum of the step's file, and stops again until that file
has changed.
"""

import linecache
from collections.abc import Iterator
from hashlib import sha256
from inspect import unwrap
from typing import Any, NamedTuple

from django_durable.core.headers import CHANGED_ARGUMENT_HEADER
from django_durable.declarations.registry import Call, StepDeclaration
from django_durable.exceptions import UnsavedChanges
from django_durable.exceptions.messages import find_definition
from django_durable.workflows.calls.base import add_headers
from django_durable.workflows.instances.containers import Containers
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.runtime.refusals import refuse

RETURN_OR_COPY = "Return the changed value and use that in the workflow, or change a copy."
COPY = "Change a copy. If the workflow needs the change, make it there or in a step that returns the value."
RECORDED = " Once the step's file has changed, a retry continues after this call, without repeating it."


class ChangedArgument(NamedTuple):
    name: str
    value: Any
    is_result: bool = (
        False  # whether it is recorded as the step's result, as the repaired step would return it
    )


def find_changed(
    step: StepDeclaration, call: Call, containers: Containers, result: Any
) -> list[ChangedArgument]:
    """Return the arguments in which the step has changed something that isn't part of its result."""
    if not (changed := containers.list_changed()):
        return []
    returned = Containers([result])
    lost = [each for each in changed if each not in returned]
    found = []
    for name, value in _name_arguments(step, call):
        parts = Containers([value])
        if any(each in parts for each in lost) and not (type(result) is type(value) and result == value):
            found.append(ChangedArgument(name, value))
    return found


def _name_arguments(step: StepDeclaration, call: Call) -> Iterator[tuple[str, Any]]:
    args, kwargs = call
    for position, value in enumerate(args):
        yield next(iter(step.parameters[position:]), f"args[{position}]"), value
    yield from kwargs.items()


def refuse_change(
    context: WorkflowContext, number: int, step: StepDeclaration, changed: ChangedArgument
) -> Any:
    """Stop the run after the step's checkpoint has been committed, and return the exception to raise."""
    add_headers(
        context, {CHANGED_ARGUMENT_HEADER: [int(number), _hash_file(step), changed.name, changed.is_result]}
    )
    return _refuse(context, step, changed.name, is_result=changed.is_result)


def check_repaired(context: WorkflowContext, number: int, step: StepDeclaration) -> None:
    """In a replay, stop the run again if this call was refused, and the step's code is still the same."""
    refused, checksum, name, is_result = context.run.headers[CHANGED_ARGUMENT_HEADER]
    if number == refused and checksum == _hash_file(step):
        raise _refuse(context, step, name, is_result=is_result)


def _refuse(context: WorkflowContext, step: StepDeclaration, name: str, *, is_result: bool) -> BaseException:
    problem = f"changed its argument {name!r}, which a replay would not do again."
    advice = (RETURN_OR_COPY if is_result else COPY) + RECORDED
    return refuse(context, UnsavedChanges(step.name, find_definition(step.function), f"{problem} {advice}"))


def _hash_file(step: StepDeclaration) -> str:
    code = getattr(unwrap(step.function), "__code__", None)
    return sha256("".join(linecache.getlines(code.co_filename) if code else ()).encode()).hexdigest()[:16]
