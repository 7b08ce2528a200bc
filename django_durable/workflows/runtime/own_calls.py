"""Refuses a workflow function's calls of built-ins such as `datetime.now()`, which can't be observed.

Instead, this checks each call in the function's code, and follows those that lead to other code of the
project. That code is watched only until the function ends, so no verdict depends on an earlier execution.

Python reports only the first argument of a call. The mode of `open()` is therefore a guess from the strings
that its line passes. If that is missed, the file is written in every replay.
"""

import dis
import sys
import time
import uuid
from collections.abc import Iterator
from datetime import date
from functools import cached_property, partial
from inspect import getattr_static
from random import Random, SystemRandom
from types import (
    BuiltinFunctionType,
    CodeType,
    FrameType,
    FunctionType,
    MethodDescriptorType,
    MethodType,
    ModuleType,
)
from typing import Any

from django.utils import timezone

from django_durable.core import compat, observed_calls
from django_durable.payloads.lazy_instances import CACHED_PROPERTIES
from django_durable.workflows.runtime.effects import (
    CHANCE,
    CLOCK,
    FILE,
    PROCESS,
    QUERY,
    Effect,
    find_seal,
    is_mode_for_writing,
)
from django_durable.workflows.runtime.own_code import is_own_class, is_own_module
from django_durable.workflows.runtime.seals import FullSeal

NO_ARGUMENT = sys.monitoring.MISSING
OS = "nt" if sys.platform == "win32" else "posix"
ALWAYS = {
    f"{OS}:urandom": CHANCE,
    f"{OS}:system": PROCESS,
    **{f"{OS}:{name}": FILE for name in ("remove", "unlink", "rename", "replace", "mkdir", "rmdir")},
    # Observing these would slow every query down.
    **{f"psycopg.connection:Connection.{name}": QUERY for name in ("connect", "execute")},
    "psycopg.cursor:Cursor.execute": QUERY,
}
# These read the clock unless they are given a time, which comes after this many arguments.
DEFAULTS_TO_NOW = {
    "time:localtime": 0,
    "time:gmtime": 0,
    "time:ctime": 0,
    "time:asctime": 0,
    "time:strftime": 1,
}
CLOCK_METHODS = ("now", "utcnow", "today")
# The names of all the callables for which `_find_effect()` looks at the arguments
DEPENDS_ON_ARGUMENTS = {
    *CLOCK_METHODS,
    *(each.removeprefix("time:") for each in DEFAULTS_TO_NOW),
    "Random",
    "hash",
    "open",
}
MAX_HARMLESS = 1000


def watch(seal: FullSeal, called: Any) -> None:
    """Check the calls that a function or class of the project makes from now on."""
    if type(called) is FunctionType:
        if is_own_module(called.__globals__, seal.context.run.name):
            _watch_code(seal, called.__code__, called.__globals__)
        functions = [vars(called).get("__wrapped__")]
    elif issubclass(type(called), type):
        functions = [] if id(called) in seal.classes else [*_list_implicit_methods(called)]
        seal.classes[id(called)] = called
    elif type(called).__module__.startswith(
        ("builtins", "django_durable.")
    ):  # What a step wraps is unsealed.
        return
    else:
        functions = [getattr_static(called, "__wrapped__", None)]
    for function in functions:
        watch(seal, function)


def _watch_code(seal: FullSeal, code: CodeType, namespace: dict[str, Any]) -> None:
    if id(code) in seal.watched:
        return
    seal.watch(code)
    # A library may call these, as the key of sorted() or in a pool.
    for constant in code.co_consts:
        if type(constant) is CodeType:
            _watch_code(seal, constant, namespace)
    for name in code.co_names:
        if type(value := namespace.get(name)) is FunctionType:
            watch(seal, value)


def _list_implicit_methods(kind: type) -> Iterator[FunctionType]:
    """Yield the methods that Python calls for a class and its instances, without a call in the code."""
    for base in kind.__mro__:
        if base.__module__ == "builtins":
            continue
        for name, member in vars(base).items():
            if type(member) is property:
                member = member.fget
            elif type(member) in CACHED_PROPERTIES:
                member = member.func
            elif name not in ("__init__", "__enter__", "__exit__", "__aenter__", "__aexit__", "__call__"):
                continue
            if type(member) is FunctionType:
                yield member


def _check_call(code: CodeType, offset: int, called: Any, first: Any) -> None:
    if (seal := find_seal()) is None or id(code) not in seal.watched:
        return
    if id(called) not in seal.harmless or issubclass(type(first), Random):
        _check(seal, called, first, Call(sys._getframe(1), offset))


def _check(seal: FullSeal, called: Any, first: Any, call: Call | None) -> None:
    """Refuse a call or follow it. `first` is its first argument, which is the instance for a method."""
    if type(called) is partial:
        called, first, call = called.func, next(iter(called.args), first), None
    if type(called) is MethodType:
        called, first = called.__func__, called.__self__
    if (effect := _find_effect(called, first, call)) is not None:
        effect.refuse(seal)
    elif len(seal.harmless) < MAX_HARMLESS and _is_always_harmless(called):
        seal.harmless[id(called)] = called
    watch(seal, called)


def _is_always_harmless(called: Any) -> bool:
    """Return whether a callable that has passed will pass with any arguments, and is worth remembering."""
    kind = type(called)
    if kind is BuiltinFunctionType and type(called.__self__) is not ModuleType:
        return False  # It is bound anew for each call.
    is_plain = (
        kind is type or kind is FunctionType or kind is BuiltinFunctionType or kind is MethodDescriptorType
    )
    return is_plain and called.__name__ not in DEPENDS_ON_ARGUMENTS and "<locals>" not in called.__qualname__


def _find_effect(called: Any, first: Any, call: Call | None) -> Effect | None:
    # Comparing with the modules' current attributes also recognizes a test's substitutes for them.
    if called is time.time or called is time.time_ns or called is timezone.now:
        return CLOCK
    if called is uuid.uuid4 or (called is Random and first is NO_ARGUMENT):
        return CHANCE
    if type(called) not in (BuiltinFunctionType, FunctionType):
        return None
    owner: Any = called.__self__ if type(called) is BuiltinFunctionType else first
    if called.__name__ in CLOCK_METHODS and issubclass(type(owner), type):
        return CLOCK if issubclass(owner, date) else None
    if compat.is_shared_generator(owner) or type(owner) is SystemRandom:
        return CHANCE
    if called is hash:  # That of a string differs between processes.
        return CHANCE if type(first) in (str, bytes) else None
    name = f"{called.__module__}:{called.__qualname__}"
    if name in DEFAULTS_TO_NOW and call is not None:
        return CLOCK if call.has_at_most(DEFAULTS_TO_NOW[name]) else None
    if name == "_io:open" and call is not None:
        return FILE if any(is_mode_for_writing(each) and each is not first for each in call.values) else None
    return ALWAYS.get(name)


class Call:
    """A call that a frame is about to make, as far as its bytecode shows."""

    def __init__(self, frame: FrameType, offset: int) -> None:
        self._frame = frame
        self._offset = offset

    @cached_property
    def _instructions(self) -> list[dis.Instruction]:
        """The instructions of the call's expression, ending with the call itself."""
        before = [each for each in dis.get_instructions(self._frame.f_code) if each.offset <= self._offset]
        return [each for each in before if _get_start(each) >= _get_start(before[-1])]

    def has_at_most(self, arguments: int) -> bool:
        last = self._instructions[-1]
        return last.opname == "CALL" and last.argval <= arguments

    @property
    def values(self) -> Iterator[object]:
        """The constants and the variables in the call's expression."""
        for each in self._instructions:
            if each.opcode in dis.hasconst:
                yield each.argval
            elif each.opname == "LOAD_GLOBAL":
                yield self._frame.f_globals.get(each.argval)
            elif each.opcode in dis.haslocal:
                names = each.argval if type(each.argval) is tuple else [each.argval]
                yield from map(self._frame.f_locals.get, names)


def _get_start(instruction: dis.Instruction) -> tuple[int, int]:
    positions = instruction.positions or dis.Positions()
    return positions.lineno or 0, positions.col_offset or 0


def _check_new_model(frame: FrameType) -> None:
    if (seal := find_seal()) is not None:
        _check_default_factories(seal, type(frame.f_locals["self"]), frame.f_locals["data"])


def _check_validation(frame: FrameType) -> None:
    if (seal := find_seal()) is not None and type(given := frame.f_locals["obj"]) is dict:
        _check_default_factories(seal, frame.f_locals["cls"], given)


def _check_default_factories(seal: FullSeal, model: Any, given: dict[str, Any]) -> None:
    """Check the factories that a pydantic model of the project is about to call from compiled code."""
    if not is_own_class(model, seal.context.run.name):
        return
    for name, field in model.model_fields.items():
        alias = field.validation_alias or name  # It may also be an object with several names or a path.
        if field.default_factory and type(alias) is str and name not in given and alias not in given:
            _check(seal, field.default_factory, NO_ARGUMENT, None)


observed_calls.report_calls_to(_check_call)
observed_calls.before_calls("pydantic.main:BaseModel.__init__", _check_new_model, is_optional=True)
observed_calls.before_calls("pydantic.main:BaseModel.model_validate", _check_validation, is_optional=True)
