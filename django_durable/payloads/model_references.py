"""Stores model instances as references, so that the row is fetched again when it is first used.

An instance is stored as its model label, primary key and database alias. It is restored as a `Reference`,
which fetches the current row on first access. Attribute access cannot be awaited, so code on an event loop
cannot run that query. For such code, the row is fetched when the payload is decoded.
"""

from __future__ import annotations

import pickle
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from io import BytesIO
from typing import TYPE_CHECKING, Any, NoReturn

from django.apps import apps
from django.core.exceptions import ValidationError
from django.db import models
from django.utils.connection import ConnectionDoesNotExist
from django.utils.functional import Promise, SimpleLazyObject, empty
from django.utils.safestring import SafeString, mark_safe

from django_durable.exceptions import ReferenceLost
from django_durable.payloads.supported_types import Codec, add_codec

LookUp = Callable[[], object]

MARK = '"model'  # The tag of every model reference starts with this, even inside a recorded error.
SELECTION = "durable.selection:"  # the prefix of the streams that hold the keys of selections

_pending: ContextVar[list[LookUp] | None] = ContextVar("durable_late_values", default=None)


@dataclass(frozen=True, kw_only=True)
class Selection:
    """A reference to `count` rows of a model, whose keys are stored with a run. Pass it to `in_batches()`."""

    model: str  # the model's label
    count: int
    using: str
    stream: str  # the key of the run's stream that lists the primary keys
    queryset_class: str = ""  # "module:qualname" of the selected queryset's class; 0.3.0 did not store it


Selection.__module__ = "django_durable"  # Stored values use this path, so it must never change.


def may_hold(text: str | None) -> bool:
    """Return whether decoding `text` may create or fetch a model reference. False positives are possible."""
    return text is not None and MARK in text


@contextmanager
def collect_look_ups() -> Iterator[list[LookUp]]:
    """Collect a function for each reference that is decoded in the block. Calling it fetches the row."""
    waiting: list[LookUp] = []
    token = _pending.set(waiting)
    try:
        yield waiting
    finally:
        _pending.reset(token)


@contextmanager
def fetch_eagerly() -> Iterator[None]:
    """Fetch, at the end of the block, the rows of all references that were decoded in it."""
    with collect_look_ups() as waiting:
        yield
    for look_up in waiting:
        look_up()


if TYPE_CHECKING:
    Lazy = SimpleLazyObject[models.Model]
else:
    Lazy = SimpleLazyObject


class Reference(Lazy):
    """A model instance that is fetched on first use. That raises ReferenceLost if the row was deleted."""

    def __init__(self, label: str, key: Any, using: str) -> None:
        super().__init__(lambda: _fetch(label, key, using))
        self.__dict__["_reference"] = (label, key, using)

    def look_up(self) -> None:
        """Fetch the row now. If it is missing, defer ReferenceLost until the instance is first used."""
        try:
            self._setup()
        except ReferenceLost as lost:
            self.__dict__["_setupfunc"] = partial(_reraise, lost)


def get_unfetched(value: Any) -> tuple[str, Any, str] | None:
    """Return the label, primary key and database of a `Reference` that has not been used yet."""
    is_unfetched = type(value) is Reference and value.__dict__.get("_wrapped", empty) is empty
    return value.__dict__["_reference"] if is_unfetched else None


class ReferencePickler(pickle.Pickler):
    """Pickles an unfetched instance as a reference, where `pickle.dumps()` would fetch its row."""

    @classmethod
    def dumps(cls, value: object) -> bytes:
        file = BytesIO()
        cls(file).dump(value)
        return file.getvalue()

    def reducer_override(self, value: Any) -> Any:
        reference = get_unfetched(value)
        return NotImplemented if reference is None else (_load_reference, (list(reference),))


def register() -> None:
    """Register the codecs for model instances, lazy strings and safe strings. This is idempotent."""
    add_codec(Codec("model", models.Model, _dump_instance, _load_reference, (list,)))
    add_codec(Codec("model.lazy", SimpleLazyObject, _dump_lazy, _load_reference, (list,)))
    add_codec(Codec("text.safe", SafeString, str.__str__, mark_safe, (str,)))
    # A lazy string is stored in the active language. It may evaluate to a safe string.
    add_codec(Codec("text.lazy", Promise, str, str, (str, SafeString)))


def _dump_instance(instance: models.Model) -> list[Any]:
    label = instance._meta.label
    if instance.pk is None or instance._state.adding:
        raise ValueError(f"save this {label} first, because it is stored by its primary key")
    return [label, instance.pk, instance._state.db or "default"]


def _dump_lazy(value: Lazy) -> list[Any]:
    if (reference := get_unfetched(value)) is not None:
        return list(reference)
    whole = value.__reduce__()[1][0]
    if not isinstance(whole, models.Model):
        raise TypeError("pass the object that it wraps")
    return _dump_instance(whole)


def _load_reference(stored: list[Any]) -> Reference:
    label, key, using = stored
    if type(label) is not str or type(using) is not str:
        raise TypeError("expected a model label, a primary key and a database alias")
    reference = Reference(label, key, using)
    if (pending := _pending.get()) is not None:
        pending.append(reference.look_up)
    return reference


def _reraise(lost: ReferenceLost) -> NoReturn:
    raise lost


def _fetch(label: str, key: Any, using: str) -> models.Model:
    try:
        found: models.Model = apps.get_model(label)._base_manager.using(using).get(pk=key)
    except (LookupError, ConnectionDoesNotExist, ValidationError, models.ObjectDoesNotExist) as missing:
        raise ReferenceLost(label, key) from missing
    return found
