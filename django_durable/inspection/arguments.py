"""Names and redacts the arguments of a workflow, a Django task or a Celery task, for display.

Positional arguments get the `names` that were stored with them, because the function may have changed since.
If there are none, as after an enqueue from SQL or an earlier release, redaction hides those arguments.
"""

from copy import deepcopy
from typing import Any

from django_durable.core.adapters import PlainCall, adapters
from django_durable.payloads.redaction import HIDDEN, call_redaction, redacted, redacts
from django_durable.payloads.values import MARK


def name_positions(names: object, count: int) -> list[str]:
    """Return the names of `count` positional arguments, or fewer if the others have none."""
    known = [*map(str, names)][:count] if isinstance(names, list) else []  # An import can hold anything.
    if known and known[-1].startswith("*"):
        rest = known.pop().removeprefix("*")
        known += [f"{rest}[{index}]" for index in range(count - len(known))]
    return known


def hides_arguments(stored: Any) -> bool:
    """Return whether these arguments are subject to redaction, so that an edit form must not show them."""
    return redacts() or any(adapter.hides_arguments(stored) for adapter in adapters)


def is_redacted(stored: Any, workflow: str, names: object = None) -> bool:
    """Return whether the project's redaction function changes any of these stored arguments."""
    call = _read_plain_call(stored)
    # Input that can't be read as args and kwargs is assumed to contain something to redact.
    return redacts() and (call is None or redact_arguments(stored, workflow, names) != _name(call, names))


def redact_arguments(stored: Any, workflow: str, names: object = None) -> list[tuple[str, Any]]:
    """Return a (name, redacted value) pair for each argument in a run's stored input.

    If the input can't be split into arguments, return a single pair with an empty name.
    """
    message = _unwrap(stored)
    call = message or _read_plain_call(stored)
    if not redacts():
        return [("", stored)] if call is None else _name(call, names)
    result = redacted(deepcopy(stored), workflow, "input")
    if call is None:
        return [("", result)]
    given = _name(call, names)
    shown = _read_message(result, stored, message) if message else _read_plain_call(result)
    if shown is None:  # The function has replaced the call with a summary.
        return [("", result)]
    if not (message or call.args):
        return _name(shown, names)
    # Redact the arguments again as keyword arguments. Show a value in full only if neither pass changes it.
    originals, by_name = dict(given), _redact_by_name(call, workflow, names, is_message=message is not None)
    return [
        (name, _choose(originals[name], value, by_name.get(name, HIDDEN)) if name in originals else value)
        for name, value in _name(shown, names)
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


def _name(call: PlainCall, names: object) -> list[tuple[str, Any]]:
    args, kwargs = call
    if isinstance(args, str):
        positional = [("*args", args)]
    else:
        known = name_positions(names, len(args))
        unknown = [f"args[{position}]" for position in range(len(known), len(args))]
        positional = [*zip(known + unknown, args, strict=True)]
    return [*positional, *([("**kwargs", kwargs)] if isinstance(kwargs, str) else kwargs.items())]


def _redact_by_name(call: PlainCall, workflow: str, names: object, *, is_message: bool) -> dict[str, Any]:
    """Redact a call's arguments by name, so that a rule for `password` also hides a positional password."""
    args = call.args if isinstance(call.args, list) else []
    named = dict(zip(name_positions(names, len(args)), args, strict=False))
    named |= call.kwargs if isinstance(call.kwargs, dict) else {}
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
