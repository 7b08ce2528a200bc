"""Finds and instantiates the class of a recorded error, even if no module exposes it any more."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from types import GetSetDescriptorType, MemberDescriptorType
from typing import Any

from django_durable.payloads.dataclasses_and_enums import (
    HEAP_TYPE,
    find_class,
    is_importable,
    native_base,
    path_of,
    set_attribute,
)

# "obj" is the object on which an AttributeError occurred.
NOT_STATE = {"__notes__", "__durable_traceback__", "__durable_message__", "__dict__", "__weakref__", "obj"}
# To suggest a spelling, the traceback module imports the module that an ImportError names (Python 3.12), and
# reads the file that a SyntaxError names (3.14), if these attributes are set.
SUGGESTION_HINTS = {ImportError: "name_from", SyntaxError: "_metadata"}
# Maps a module that creates its exception classes lazily to a function that makes it create them.
MAKERS_OF_CLASSES: dict[str, Callable[[], None]] = {}


def bases_of(kind: type) -> Iterator[str]:
    """Yield the paths of fallbacks for a class: the importable exceptions that it extends."""
    for base in kind.__mro__[1:]:
        if issubclass(base, BaseException) and is_importable(base):
            yield path_of(base)
        if base is Exception:
            return


def class_of(data: dict[str, Any], *, in_body: bool) -> type[BaseException] | None:
    """Return the class of a recorded error, or None if it cannot be restored here.

    In a workflow body, a missing class is replaced by one of the same name that extends the recorded bases.
    """
    found = _found(data["type"], importing=in_body)
    if found is not None:
        return found if in_body or issubclass(found, Exception) else None
    bases = [base for path in data.get("bases", []) if (base := _found(path, importing=in_body))]
    if not in_body or not bases:
        return None
    module, _, name = data["type"].partition(":")
    if module in MAKERS_OF_CLASSES:
        MAKERS_OF_CLASSES[module]()
    alike = tuple(kind for kind in _subclasses(bases[0]) if path_of(kind) == data["type"])
    if len(alike) == 1:
        return alike[0]
    names = {"__module__": module, "__qualname__": name}
    return type(name.rpartition(".")[2], alike or tuple(bases), names)


def _found(path: str, *, importing: bool) -> type[BaseException] | None:
    try:
        found = find_class(path, importing=importing)
    except LookupError:
        return None
    return found if found is not None and issubclass(found, BaseException) else None


def _subclasses(kind: type) -> Iterator[type]:
    """Yield all subclasses, including those in no module, such as botocore creates for each service."""
    each: type
    for each in type.__subclasses__(kind):
        yield each
        yield from _subclasses(each)


def attributes_of(error: BaseException) -> dict[str, Any]:
    """Return an error's state apart from `args`: attributes, slots, and C-level fields such as `errno`."""
    own = {name: value for name, value in vars(error).items() if name not in NOT_STATE}
    for base in type(error).__mro__:
        if base.__name__ in ("BaseExceptionGroup", "Exception", "BaseException"):
            break
        for name, descriptor in vars(base).items():
            if isinstance(descriptor, MemberDescriptorType | GetSetDescriptorType) and name not in NOT_STATE:
                value = getattr(error, name, None)
                if value is not None or (base.__flags__ & HEAP_TYPE and hasattr(error, name)):
                    own.setdefault(name, value)
    return own


def drop_suggestion_hints(error: BaseException) -> None:
    """Make sure that printing a restored error does not open a file or import a module."""
    for kind, name in SUGGESTION_HINTS.items():
        if isinstance(error, kind) and hasattr(error, name):
            set_attribute(error, name, None)


def made(kind: type, args: tuple[Any, ...] = ()) -> Any:
    """Create an error with the `__new__` of its built-in base, so that no code of its own class runs."""
    native: Any = native_base(kind)
    return native.__new__(kind, *args)
