"""Names the arguments of a durable call by their parameters."""

import copy
from collections.abc import Collection, Mapping, Sequence
from inspect import Parameter
from itertools import chain
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from django_durable.declarations.registry import BY_POSITION, KEY, Call, FunctionDeclaration, StepDeclaration
from django_durable.payloads.classes import is_dataclass


def _freeze(default: Any) -> Any:
    """Return what to compare for a default. A function may change a mutable one, such as a cache."""
    kind: Any = type(default)
    if kind in (list, dict, set):
        return copy.copy(default)
    is_mutable = kind.__hash__ is None or (is_dataclass(kind) and not kind.__dataclass_params__.frozen)
    return None if is_mutable else default


class Parameters:
    """The parameters of a step, a task or a workflow."""

    _known: WeakKeyDictionary[object, Parameters] = WeakKeyDictionary()  # by function

    def __init__(self, declared: Sequence[Parameter] = ()) -> None:
        self.declared = declared
        self._positional = [each.name for each in declared if each.kind in BY_POSITION]
        self.names = {each.name for each in declared if each.kind is not Parameter.VAR_KEYWORD}
        by_kind = {each.kind: each.name for each in declared}
        self._other_args = by_kind.get(Parameter.VAR_POSITIONAL, "args")
        self._other_kwargs = by_kind.get(Parameter.VAR_KEYWORD)
        self.defaults = {
            each.name: _freeze(each.default)
            for each in declared
            if each.default is not each.empty and each.name != KEY  # A step gets a generated key instead.
        }

    @classmethod
    def of(cls, declaration: FunctionDeclaration) -> Parameters:
        if (found := cls._known.get(declaration.function)) is None:
            found = cls._known[declaration.function] = cls(declaration.list_parameters())
        return found

    def name_arguments(self, call: Call) -> dict[str, Any]:
        """Return the arguments that a call passes, by parameter. They needn't fit the function."""
        args, kwargs = call
        passed = dict(zip(self._positional, args, strict=False))
        if len(args) > len(passed):
            passed[self._other_args] = args[len(passed) :]
        for name, value in kwargs.items():
            if name in self.names or (self._other_kwargs is None and name.isidentifier()):
                passed[name] = value
            else:  # Such a name may be data, which a digest must not reveal.
                passed.setdefault(self._other_kwargs or "kwargs", {})[name] = value
        return passed


UNKNOWN = Parameters()  # those of a function whose code this process lacks


class Arguments(NamedTuple):
    """What a replay has to pass to a durable call again."""

    passed: Mapping[str, Any]
    call: Call  # the same values, as `outline_digests` hashes them
    parameters: Parameters = UNKNOWN
    ignored: Collection[str] = ()  # by the option `ignore_changes`
    takes_option: bool = False  # Only a step has that option.

    @classmethod
    def of(cls, **passed: object) -> Arguments:
        """Return the arguments of one of the package's own calls, such as `send()`."""
        return cls(passed, (tuple(passed.values()), {}))

    @classmethod
    def of_step(cls, step: StepDeclaration, call: Call) -> Arguments:
        parameters = Parameters.of(step)
        return cls(parameters.name_arguments(call), call, parameters, step.ignore_changes, takes_option=True)

    @classmethod
    def of_many(cls, parameters: Parameters, calls: Sequence[Call]) -> Arguments:
        """Return the arguments of `enqueue_many()`, with a list of all the values for each parameter."""
        named = [*map(parameters.name_arguments, calls)]
        columns = {
            name: [each.get(name, parameters.defaults.get(name)) for each in named]
            for name in dict.fromkeys(chain(*named))
        }
        return cls({"the number of calls": len(calls), **columns}, (tuple(calls), {}), parameters)
