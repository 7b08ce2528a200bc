"""Writes an error with all that it holds as JSON, and makes it again without its `__init__`.

Each object is written once, so whatever refers to another one, or to the error itself, does so again. What no
other process could have is left out and named; credentials, as in the headers of a request, are hidden.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Callable, Iterable
from itertools import islice
from typing import Any, NamedTuple

from django_durable.payloads.dataclasses_and_enums import (
    HEAP_TYPE,
    find_class,
    is_importable,
    path_of,
    type_name,
)
from django_durable.payloads.exception_classes import attributes_of, made
from django_durable.payloads.json_fast_path import ENCODER, from_json, to_json
from django_durable.text import excerpt, quoted

ARGUMENT = 16 * 1024  # characters of a text argument; a longer one loses its middle
TEXT = 64 * 1024  # of a text further inside, or bytes; the rest of a longer one is left out
MOST_OBJECTS = 5_000
DEEPEST = 40
SECRET = re.compile(r"authorization|cookie|token|secret|password|api.?key", re.IGNORECASE)
HIDDEN = "********"
# A lock belongs to one process: what held one gets a new one.
LOCKS: dict[str, Callable[[], Any]] = {
    type(make()).__name__: make
    for make in (threading.Lock, threading.RLock, threading.Condition, threading.Event)
}

Data = dict[str, Any]


class Registered(NamedTuple):
    dump: Callable[[Any], Any]
    load: Callable[[Any], Any]


REGISTERED: dict[str, Registered] = {}


def register_exception(kind: type | str, dump: Callable[[Any], Any], load: Callable[[Any], Any]) -> None:
    """Record errors of this class, and of its subclasses, as `dump(error)`; `load` makes them of that again.

    For classes written in C or Rust that keep values where Python cannot set them. What an error holds may be
    registered as well. A class can be named by its path, "package.module:Class", so that it need not be
    imported.
    """
    REGISTERED[kind if isinstance(kind, str) else path_of(kind)] = Registered(dump, load)


LOST = object()


class Unwritable(TypeError):
    """No other process could have this object: a socket, a generator, one whose class no module has."""


class ObjectWriter:
    """Writes one error into `room` characters; `lost` names what is missing of it."""

    def __init__(self, room: int) -> None:
        self.room = room
        self.lost: list[str] = []
        self._is_cut = False
        self._objects: list[object] = []  # kept, as an id may go to another object otherwise
        self._numbers: dict[int, int] = {}

    def write(self, value: Any, depth: int = 0) -> Any:
        """Raises Unwritable, or whatever the object raises that is looked at."""
        kind = type(value)
        if value is None or kind is bool:
            return value
        if kind in (str, bytes):
            self._is_cut = self._is_cut or len(value) > TEXT
            return _text(excerpt(value, TEXT) if kind is str else value[:TEXT])
        if id(value) in self._numbers:
            return {"number": self._numbers[id(value)]}
        if depth > DEEPEST or len(self._objects) > MOST_OBJECTS:
            raise Unwritable("it holds too much")
        if kind is list or kind is tuple:
            if value and isinstance(value[0], bytes):  # a header
                value = _without_credentials(value[0], value)
            return {kind.__name__: self._parts(value, depth)}
        if kind is dict:
            return {"dict": self._pairs(value.items(), depth)}
        for path in map(path_of, kind.__mro__ if REGISTERED else ()):
            if path in REGISTERED:
                return {"registered": path, "of": self.write(REGISTERED[path].dump(value), depth + 1)}
        return self._object(value, depth) if depth else self._error(value, depth)

    def _error(self, error: BaseException, depth: int) -> Data:
        written, state = self._begun(error, depth), attributes_of(error)
        if depth:
            args = self._parts(error.args, depth)  # in the order in which they are read
            return written | {"args": args, "state": {name: self._part(state[name], depth) for name in state}}
        given = () if isinstance(error, BaseExceptionGroup) else error.args  # a group's members are relatives
        args = [self._argument(f"args[{index}]", value) for index, value in enumerate(given)]
        kept = {name: self._held(name, value) for name, value in state.items()}
        return written | {"args": args, "state": {name: one for name, one in kept.items() if one is not LOST}}

    def _argument(self, name: str, value: Any) -> Any:
        """A text stands for what cannot be stored: an `except` goes by the type of the error."""
        if isinstance(value, str) and (len(value) > ARGUMENT or not _is_storable(value)):
            value = excerpt(value, ARGUMENT)
        written = self._held(name, value)
        return _text("".join(quoted(value, ARGUMENT))) if written is LOST else written

    def _held(self, name: str, value: Any) -> Any:
        """What the error itself holds; LOST if that cannot be stored, or is too large."""
        before, told = len(self._objects), f"{name} ({type_name(type(value))})"
        try:
            written = _text(value) if type(value) is str else self.write(value, 1)  # half a text is none
            size = len(ENCODER.encode(written))
        except Exception:  # whatever it raises when looked at, the error it belongs to must be described
            written, size = LOST, self.room + 1
        if size > self.room:
            self._forget(before)
            self.lost.append(told)
            return LOST
        self.room -= size
        self.lost += [f"all of {told}"] if self._is_cut else []
        self._is_cut = False
        return written

    def _part(self, value: Any, depth: int) -> Any:
        """A text stands for what cannot be written."""
        before = len(self._objects)
        try:
            return self.write(value, depth + 1)
        except Exception:
            self._forget(before)
            return _text("".join(quoted(value)))

    def _parts(self, values: Iterable[Any], depth: int) -> list[Any]:
        return [self._part(value, depth) for value in islice(values, MOST_OBJECTS)]

    def _pairs(self, pairs: Iterable[tuple[Any, Any]], depth: int) -> list[Any]:
        few = islice(pairs, MOST_OBJECTS)
        return [self._parts((key, _without_credentials(key, value)), depth) for key, value in few]

    def _forget(self, count: int) -> None:
        """All but the first `count` objects, as what held them is not kept."""
        for forgotten in self._objects[count:]:
            del self._numbers[id(forgotten)]
        del self._objects[count:]

    def _object(self, value: Any, depth: int) -> Any:
        kind = type(value)
        if kind.__name__ in LOCKS and kind.__module__ in ("_thread", "threading"):
            return {"lock": kind.__name__}
        try:
            return _text(value)
        except Exception:  # no type that is stored by itself: taken apart as copying does it
            if isinstance(value, BaseException):
                return self._error(value, depth)
            reduced = value.__reduce_ex__(2)
        make, args, *rest = reduced if isinstance(reduced, tuple) else (None, ())
        state, items, pairs = (*rest, None, None, None)[:3]
        if make is not kind and (getattr(make, "__name__", "") != "__newobj__" or args[0] is not kind):
            raise Unwritable("a function makes it")
        written = self._begun(value, depth) | {"call": make is kind}
        written["new"] = self._parts(args if make is kind else args[1:], depth)
        written["state"] = self._part(state, depth)
        written["items"] = self._parts(items or (), depth)
        written["pairs"] = self._pairs(pairs or (), depth)
        return written

    def _begun(self, value: object, depth: int) -> Data:
        if depth and (not is_importable(type(value)) or hasattr(value, "__next__")):
            raise Unwritable("no other process could go on with it")
        self._numbers[id(value)] = len(self._objects)
        self._objects.append(value)
        return {"class": path_of(type(value))}


class ObjectReader:
    """Reads what an ObjectWriter wrote."""

    def __init__(self) -> None:
        self._objects: list[Any] = []

    def error(self, written: Data, make: Callable[[], Any]) -> Any:
        """The error itself, of the class that `make` chooses."""
        return self._filled(make(), written) if "class" in written else self.read(written)

    def read(self, written: Any) -> Any:
        """Raises LookupError, TypeError or whatever a class raises that has changed since."""
        match written:
            case {"value": text}:
                return from_json(text)
            case {"number": number}:
                return self._objects[number]
            case {"list": parts}:
                return self._all(parts)
            case {"tuple": parts}:
                return tuple(self._all(parts))
            case {"dict": pairs}:
                return {self.read(key): self.read(value) for key, value in pairs}
            case {"registered": path, "of": part}:
                return REGISTERED[path].load(self.read(part))
            case {"lock": name}:
                return LOCKS[name]()
            case {"class": path}:
                return self._made(path, written)
        return written

    def _filled(self, error: Any, written: Data) -> Any:
        self._objects.append(error)
        error.args = tuple(self._all(written["args"])) or error.args
        for name, part in written["state"].items():
            object.__setattr__(error, name, self.read(part))
        return error

    def _all(self, parts: list[Any]) -> list[Any]:
        return [self.read(part) for part in parts]

    def _made(self, path: str, written: Data) -> Any:
        if "args" in written:
            return self._filled(made(_known(path)), written)
        number = len(self._objects)
        self._objects.append(None)
        kind, args = _known(path), self._all(written["new"])
        value: Any = _called(kind, args) if written["call"] else _new(kind, args)
        self._objects[number] = value
        _set_state(value, self.read(written["state"]))
        for part in written["items"]:
            value.append(self.read(part))
        for key, part in written["pairs"]:
            value[self.read(key)] = self.read(part)
        return value


def _text(value: Any) -> Data:
    return {"value": to_json(value)}


def _is_storable(value: Any) -> bool:
    try:
        return bool(to_json(value))
    except Exception:
        return False


def _known(path: str) -> type:
    kind = find_class(path)
    if kind is None:
        raise LookupError(f"no class {path!r} is loaded")
    return kind


def _new(kind: Any, args: list[Any]) -> Any:
    if not kind.__flags__ & HEAP_TYPE:
        raise TypeError(f"{kind} says itself how it is made")
    return kind.__new__(kind, *args)


def _called(kind: Any, args: list[Any]) -> Any:
    """Only a class that offers to be made so for a copy."""
    own = (vars(base) for base in kind.__mro__[:-1])
    if hasattr(kind, "__next__") or not any("__reduce__" in each or "__reduce_ex__" in each for each in own):
        raise TypeError(f"{kind} is not made by a call")
    return kind(*args)


def _set_state(value: Any, state: Any) -> None:
    if state is not None and hasattr(value, "__setstate__"):
        value.__setstate__(state)
        return
    attributes, slots = state if isinstance(state, tuple) else (state, None)
    for name, part in {**(attributes or {}), **(slots or {})}.items():
        object.__setattr__(value, name, part)


def _without_credentials(key: object, value: Any) -> Any:
    if not isinstance(key, str | bytes) or not SECRET.search(f"{key!r}"):
        return value
    if isinstance(value, str | bytes):
        return HIDDEN if isinstance(value, str) else HIDDEN.encode()
    if isinstance(value, tuple) and value:
        return (*value[:-1], _without_credentials(key, value[-1]))
    return {} if key == "_cookies" else value
