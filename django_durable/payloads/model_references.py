"""Stores model instances as references, so that the row is fetched again when it is first used.

An instance is stored as its model label, primary key and database alias. It is restored as a `Reference`,
which fetches the current row on first access. Attribute access cannot be awaited, so code on an event loop
cannot run that query. For such code, the row is fetched when the payload is decoded.

In a run, a reference still knows its primary key after the row has been deleted.
"""

from __future__ import annotations

import pickle
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from io import BytesIO
from typing import TYPE_CHECKING, Any, NoReturn

from django.core.exceptions import ValidationError
from django.db import ProgrammingError, connections, models, transaction
from django.utils.functional import Promise, SimpleLazyObject, empty
from django.utils.safestring import SafeString, mark_safe

from django_durable.exceptions import PayloadUnreadable, ReferenceLost
from django_durable.payloads.model_labels import get_model
from django_durable.payloads.supported_types import Codec, add_codec

INSTANCE_TAG, REFERENCE_TAG = "model", "model.lazy"
MARK = '"model'  # The tag of every model reference starts with this, even inside a recorded error.
SELECTION = "durable.selection:"  # the prefix of the streams that hold the keys of selections

_pending: ContextVar[list[Reference] | None] = ContextVar("durable_late_values", default=None)
is_in_run: ContextVar[bool] = ContextVar("durable_references_in_run", default=False)


@dataclass(frozen=True, kw_only=True)
class Selection:
    """A set of selected model rows that a workflow can process by passing this object to `in_batches()`.

    The object holds only their number, `count`. Their primary keys are stored separately with the run.
    """

    model: str  # the model's label
    count: int
    using: str
    stream: str  # the key of the run's stream that lists the primary keys
    queryset_class: str = ""  # "module:qualname" of the selected queryset's class; 0.3.0 did not store it


Selection.__module__ = "django_durable"  # Stored values use this path, so it must never change.


def may_hold(text: str | None) -> bool:
    """Return whether the serialized `text` may contain a model instance. False positives are possible."""
    return text is not None and MARK in text


@contextmanager
def collect_references() -> Iterator[list[Reference]]:
    """Yield a list that collects every lazy model instance (`Reference`) that is decoded in the block."""
    references: list[Reference] = []
    token = _pending.set(references)
    try:
        yield references
    finally:
        _pending.reset(token)


@contextmanager
def fetch_eagerly() -> Iterator[None]:
    """When the block exits, fetch the rows of all lazy model instances that were decoded inside it."""
    with collect_references() as references:
        yield
    for reference in references:
        reference.look_up()


if TYPE_CHECKING:
    Lazy = SimpleLazyObject[models.Model]
else:
    Lazy = SimpleLazyObject


class Reference(Lazy):
    """A lazy model instance. On first use, it fetches its row, or raises ReferenceLost if that is gone."""

    _reference: tuple[str, Any, str]
    _keeps_key: bool  # whether the primary key can be read after the row has been deleted

    def __init__(self, label: str, key: Any, using: str, keeps_key: bool = False) -> None:
        super().__init__(lambda: _fetch(label, key, using))
        self.__dict__.update(_reference=(label, key, using), _keeps_key=keeps_key)

    def __getattr__(self, name: str) -> Any:
        try:
            return super().__getattr__(name)
        except ReferenceLost:
            label, key, using = self._reference
            model = get_model(label, using)
            known = {"__class__": model, "_meta": model._meta, **_name_key(model, key)}
            if self._keeps_key and name in known:
                return known[name]
            raise

    # isinstance(), comparisons, conditions and sets need only the model and the primary key.

    @property  # type: ignore[misc]
    def __class__(self) -> Any:
        return self.__getattr__("__class__")

    def __eq__(self, other: object) -> Any:
        try:
            return super().__eq__(other)
        except ReferenceLost:
            return self.__class__.__eq__(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __bool__(self) -> bool:
        try:
            return super().__bool__()
        except ReferenceLost:
            return self.pk is not None

    def __hash__(self) -> Any:
        try:
            return super().__hash__()
        except ReferenceLost:
            return hash(self.pk)

    def look_up(self) -> None:
        """Fetch the row now. If it or its model is missing, defer the error until the instance is used."""
        try:
            self._setup()
        except (ReferenceLost, PayloadUnreadable) as error:
            self.__dict__["_setupfunc"] = partial(_reraise, error)


def forget_key(reference: Reference) -> None:
    """Make a lazy model instance raise ReferenceLost when its `pk` is read and its row no longer exists.

    By default, a run can still read the primary key of a deleted row, though none of its other fields.
    """
    reference.__dict__["_keeps_key"] = False


def find_missing(references: Sequence[Reference]) -> list[int]:
    """Return the positions of the references whose rows don't exist, without loading any instance."""
    tables: defaultdict[tuple[str, str], dict[int, Any]] = defaultdict(dict)
    for position, reference in enumerate(references):
        if (unfetched := get_unfetched(reference)) is not None:
            label, key, using = unfetched
            tables[label, using][position] = key
    missing: list[int] = []
    for (label, using), keys in tables.items():
        rows = get_model(label, using)._base_manager.using(using)
        try:
            keys = {position: _name_key(rows.model, key)["pk"] for position, key in keys.items()}
            with transaction.atomic(using) if connections[using].in_atomic_block else nullcontext():
                if rows.filter(pk__in=keys.values()).count() < len(keys):
                    missing += (each for each, key in keys.items() if not rows.filter(pk=key).exists())
        except (ProgrammingError, ValidationError):
            # The code may activate the table's tenant first. If not, it gets this error when it uses the row.
            missing += keys
    return missing


def get_unfetched(value: Any) -> tuple[str, Any, str] | None:
    """Return (model label, primary key, database) for a `Reference` whose row isn't loaded yet, else None."""
    is_unfetched = type(value) is Reference and value.__dict__.get("_wrapped", empty) is empty
    return value._reference if is_unfetched else None


def get_stored(value: Any) -> tuple[str, Any, str] | None:
    """Return (model label, primary key, database) for an unloaded or deleted lazy instance, else None."""
    # delete() clears the instance's primary key, but the reference still has it.
    if type(value) is Reference and (get_unfetched(value) or (value.pk is None and not value._state.adding)):
        return value._reference
    return None


def restore_keys(args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
    """Restore the primary keys that a step cleared by calling `delete()` on its lazy model instances."""
    # A replay skips the step, so the keys stay set. The first execution must see the same values.
    for value in (*args, *kwargs.values()):
        if get_unfetched(value) is None and (stored := get_stored(value)) is not None:
            for name, part in _name_key(value._meta.model, stored[1]).items():
                setattr(value, name, part)


class ReferencePickler(pickle.Pickler):
    """A pickler that keeps lazy model instances lazy. Plain `pickle.dumps()` would fetch their rows."""

    @classmethod
    def dumps(cls, value: object) -> bytes:
        file = BytesIO()
        cls(file).dump(value)
        return file.getvalue()

    def reducer_override(self, value: Any) -> Any:
        reference = get_stored(value)
        return NotImplemented if reference is None else (_create_reference, (*reference, value._keeps_key))


def register() -> None:
    """Register the codecs for model instances, lazy strings and safe strings. This is idempotent."""
    add_codec(Codec(INSTANCE_TAG, models.Model, _dump_instance, _load_reference, (list,)))
    add_codec(Codec(REFERENCE_TAG, SimpleLazyObject, _dump_lazy, _load_reference, (list,)))
    add_codec(Codec("text.safe", SafeString, str.__str__, mark_safe, (str,)))
    # A lazy string is stored in the active language. It may evaluate to a safe string.
    add_codec(Codec("text.lazy", Promise, str, str, (str, SafeString)))


def _dump_instance(instance: models.Model) -> list[Any]:
    label = instance._meta.label
    if instance.pk is None or instance._state.adding:
        raise ValueError(f"save this {label} first, because it is stored by its primary key")
    return [label, instance.pk, instance._state.db or "default"]


def _dump_lazy(value: Lazy) -> list[Any]:
    if (reference := get_stored(value)) is not None:
        return list(reference)
    whole = value.__reduce__()[1][0]
    if not isinstance(whole, models.Model):
        raise TypeError("pass the object that it wraps")
    return _dump_instance(whole)


def _load_reference(stored: list[Any]) -> Reference:
    label, key, using = stored
    if type(label) is not str or type(using) is not str:
        raise TypeError("expected a model label, a primary key and a database alias")
    if is_in_run.get():
        get_model(label, using)  # Stop the run now, rather than halfway through a step that uses the row.
    return _create_reference(label, key, using, is_in_run.get())


def _create_reference(label: str, key: Any, using: str, keeps_key: bool) -> Reference:
    reference = Reference(label, key, using, keeps_key)
    if (pending := _pending.get()) is not None:
        pending.append(reference)
    return reference


def _name_key(model: type[models.Model], key: Any) -> dict[str, Any]:
    """Map each attribute that exposes the model's primary key to its value, as in {"pk": 7, "id": 7}.

    This includes the parts of a composite key, and the key fields of parent models.
    """
    fields = model._meta.pk_fields
    if len(fields) > 1:
        parts = {field.attname: field.to_python(part) for field, part in zip(fields, key, strict=True)}
        return {**parts, "pk": tuple(parts.values())}
    names = [each._meta.pk.attname for each in list_key_owners(model)]
    return dict.fromkeys(["pk", *names], fields[0].to_python(key))


def list_key_owners(model: type[models.Model]) -> list[type[models.Model]]:
    """Return the concrete model, followed by the ancestors whose primary key it inherits."""
    model = model._meta.concrete_model or model
    parent = next((parent for parent, link in model._meta.parents.items() if link is model._meta.pk), None)
    return [model, *(list_key_owners(parent) if parent else ())]


def _reraise(error: Exception) -> NoReturn:
    raise error


def _fetch(label: str, key: Any, using: str) -> models.Model:
    model = get_model(label, using)
    try:
        rows = model._base_manager.using(using).filter(pk=key)
    except (TypeError, ValueError, ValidationError):
        raise PayloadUnreadable(f"the primary key of {label} has another type than the stored one") from None
    try:
        return rows.get()
    except models.ObjectDoesNotExist as missing:
        raise ReferenceLost(label, key) from missing
    except ProgrammingError as error:
        if not is_in_run.get():
            raise
        # During a deploy, a migration renames a table or a column before or after the workers restart.
        raise PayloadUnreadable(f"the table of {label} does not fit its model") from error
