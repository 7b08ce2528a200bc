"""Names and redacts the arguments of a workflow, a Django task or a Celery task, for display."""

from copy import deepcopy
from inspect import Parameter
from typing import Any

from django_durable.core.adapters import PlainCall, adapters
from django_durable.declarations.registry import workflows
from django_durable.payloads.redaction import call_redaction, redacted, redacts
from django_durable.payloads.values import MARK

HIDDEN = "•••"


def list_parameters(workflow: str) -> list[Parameter] | None:
    """Return the parameters of a workflow or task, or None if it isn't registered in this process."""
    if not workflows.knows(workflow):
        return None
    if adapter := workflows.find_adapter(workflow):
        return adapter.list_parameters(workflow)
    return workflows.get(workflow).list_parameters()


def name_positions(workflow: str, count: int) -> list[str]:
    """Return the names of a workflow's first `count` positional arguments, or fallbacks like "args[0]"."""
    parameters = (list_parameters(workflow) if count else None) or []
    names = [each.name for each in parameters if each.kind < Parameter.VAR_POSITIONAL][:count]
    rest = next((each.name for each in parameters if each.kind == Parameter.VAR_POSITIONAL), None)
    first = len(names) if rest else 0
    return names + [f"{rest or 'args'}[{position - first}]" for position in range(len(names), count)]


def hides_arguments(stored: Any) -> bool:
    """Return whether these arguments are subject to redaction, so that an edit form must not show them."""
    return redacts() or any(adapter.hides_arguments(stored) for adapter in adapters)


def is_redacted(stored: Any, workflow: str) -> bool:
    """Return whether the project's redaction function changes any of these stored arguments."""
    call = _read_plain_call(stored)
    # Input that can't be read as args and kwargs is assumed to contain something to redact.
    return redacts() and (call is None or redact_arguments(stored, workflow) != _name(call, workflow))


def redact_arguments(stored: Any, workflow: str) -> list[tuple[str, Any]]:
    """Return a (name, redacted value) pair for each argument in a run's stored input.

    If the input can't be split into arguments, return a single pair with an empty name.
    """
    message = _unwrap(stored)
    call = message or _read_plain_call(stored)
    if not redacts():
        return [("", stored)] if call is None else _name(call, workflow)
    result = redacted(deepcopy(stored), workflow, "input")
    if call is None:
        return [("", result)]
    given = _name(call, workflow)
    shown = _read_message(result, stored, message) if message else _read_plain_call(result)
    if shown is None:  # The function has replaced the call with a summary.
        return [("", result)]
    if not (message or call.args):
        return _name(shown, workflow)
    # Redact the arguments again as keyword arguments. Show a value in full only if neither pass changes it.
    originals, by_name = dict(given), _redact_by_name(call, workflow, is_message=message is not None)
    return [
        (name, _choose(originals[name], value, by_name.get(name, HIDDEN)) if name in originals else value)
        for name, value in _name(shown, workflow)
    ]


def read_call(stored: Any) -> PlainCall | None:
    """Return the arguments that the function gets from a stored input, or None if they can't be read."""
    return _unwrap(stored) or _read_plain_call(stored)


def _read_plain_call(value: Any) -> PlainCall | None:
    """Return the `args` and `kwargs` in a stored JSON value, or None if it doesn't describe a call."""
    if not (isinstance(value, dict) and value.keys() & {"args", "kwargs"}):
        return None
    # Another program that enqueues runs may leave out whichever of the two is empty.
    args, kwargs = value.get("args", []), value.get("kwargs", {})
    if isinstance(kwargs, dict) and kwargs.get(MARK) == "dict":  # A keyword is named "$", like a type tag.
        kwargs = str(kwargs)
    return (
        PlainCall(args, kwargs) if isinstance(args, list | str) and isinstance(kwargs, dict | str) else None
    )


def _unwrap(stored: Any) -> PlainCall | None:
    kwargs = stored.get("kwargs") if isinstance(stored, dict) else None
    return next(filter(None, (adapter.unwrap(kwargs) for adapter in adapters)), None)


def _read_message(redacted_input: Any, stored_input: Any, message: PlainCall) -> PlainCall | None:
    """Return a task message's arguments, hiding whatever the project or a library such as Celery redacts."""
    if isinstance(redacted_input, str):  # The project's redaction function has replaced the whole input.
        return None
    before = _read_plain_call(stored_input["kwargs"])
    after = _read_plain_call(redacted_input.get("kwargs")) if isinstance(redacted_input, dict) else None
    if before is None or after is None:
        return PlainCall(HIDDEN, HIDDEN)
    return PlainCall(*map(_choose, before, after, message, strict=True))


def _name(call: PlainCall, workflow: str) -> list[tuple[str, Any]]:
    args, kwargs = call
    positional = (
        [("*args", args)]
        if isinstance(args, str)
        else zip(name_positions(workflow, len(args)), args, strict=True)
    )
    return [*positional, *([("**kwargs", kwargs)] if isinstance(kwargs, str) else kwargs.items())]


def _redact_by_name(call: PlainCall, workflow: str, *, is_message: bool) -> dict[str, Any]:
    """Redact a call's arguments by name, so that a rule for `password` also hides a positional password."""
    args = call.args if isinstance(call.args, list) and list_parameters(workflow) is not None else []
    named = dict(_name(PlainCall(args, call.kwargs if isinstance(call.kwargs, dict) else {}), workflow))
    # Try with and without `args`: the redaction function may index it, or may reject duplicated arguments.
    for positional in (args, []):
        try:
            result = call_redaction(
                {"args": deepcopy(positional), "kwargs": deepcopy(named)}, workflow, "input"
            )
        except Exception as error:
            if (
                is_message
                and isinstance(error, KeyError)
                and error.args in (("args",), ("kwargs",), ("envelope",))
            ):
                return named  # The function is written for the stored form, which it has already redacted.
            continue
        kwargs = result.get("kwargs") if isinstance(result, dict) else None
        return kwargs if isinstance(kwargs, dict) else {}
    return {}


def _choose(original: Any, first: Any, second: Any) -> Any:
    """Merge two redacted versions of a value, so that neither reveals what the other hides."""
    if first == original:
        return second
    return first if second in (original, first) else HIDDEN
