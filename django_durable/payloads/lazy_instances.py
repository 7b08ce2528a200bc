"""Defines `Reference`, a model instance that knows its key and fetches its row when that is first needed.

In a workflow function, a reference is only a key. In a step, it stands for a "twin" that belongs to the
current attempt, and has a row of its own. `workflows.instances` provides both kinds of surroundings.
"""

import functools
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from inspect import getattr_static
from typing import TYPE_CHECKING, Any, NoReturn, Protocol

from django.core.exceptions import FieldDoesNotExist, ValidationError
from django.db.models import Model
from django.dispatch import Signal
from django.utils.functional import SimpleLazyObject, cached_property, empty

from django_durable.exceptions import PayloadUnreadable, ReferenceLost
from django_durable.payloads.model_labels import get_model
from django_durable.payloads.model_rows import build_state, fetch_row, is_in_run, name_key

if TYPE_CHECKING:
    Lazy = SimpleLazyObject[Model]
else:
    Lazy = SimpleLazyObject

CACHED_PROPERTIES = cached_property, functools.cached_property


class Seal(Protocol):
    """Refuses a workflow function's use of the database."""

    def check(self, action: str) -> None: ...


class Owner(Protocol):
    """Code that has instances of its own, such as an attempt of a step."""

    def get_twin(self, reference: Reference) -> Reference: ...

    def watch(self, instance: Model) -> None: ...

    def note_query(self, rows: list[Model]) -> None: ...

    def note_save(self, instance: Model, names: Iterable[str] | None) -> None: ...

    def note_update(self, model: type[Model], keys: list[Any] | None, values: dict[str, Any]) -> None: ...


class Loader(Protocol):
    """Knows where the current execution of a run has to fetch its rows."""

    def get_tenants(self) -> Any: ...


seal_here: ContextVar[Seal | None] = ContextVar("durable_seal", default=None)
owner_here: ContextVar[Owner | None] = ContextVar("durable_owner_of_instances", default=None)
loader_here: ContextVar[Loader | None] = ContextVar("durable_row_loader", default=None)
key_read = Signal()  # sent when code reads the key of a `reference` that has no row yet
borrowers: dict[int, list[Owner]] = {}  # by the id of an instance, the executing attempts that were given it


@contextmanager
def unsealed() -> Iterator[None]:
    """Let the block use the database in a workflow function, for a purpose that no replay depends on."""
    with seal_here.set(None):
        yield


class Reference(Lazy):
    """A lazy model instance. Using a field fetches its row, or raises ReferenceLost if that is gone.

    Its own attributes begin with an underscore, so that they don't hide a model's fields.
    """

    _reference: tuple[str, Any, str]  # the model's label, the primary key and the database
    _tenants: Any  # those that were active when the run got it
    _owner: Owner | None  # set for a twin
    _was_missing = False  # whether the row was gone when the run began, so that even the key needs it
    _extra_attribute = ""  # the last one that code has set on it, other than a field

    def __init__(
        self, label: str, key: Any, using: str, tenants: Any = None, owner: Owner | None = None
    ) -> None:
        super().__init__(functools.partial(fetch_row, label, key, using))
        self.__dict__.update(_reference=(label, key, using), _tenants=tenants, _owner=owner)

    @property
    def _model(self) -> type[Model]:
        return get_model(self._reference[0], self._reference[2])

    @property
    def _is_tenant(self) -> bool:
        return is_tenant_model(self._model)

    def _find_own(self) -> Reference:
        """Return the reference that holds the row for the current code."""
        owner = owner_here.get()
        if owner is None and not is_in_run.get():  # A step's own threads don't inherit the variables.
            owner = next(reversed(borrowers.get(id(self), ())), None)
        return self if owner is None or owner is self._owner else owner.get_twin(self)

    def _find_seal(self) -> Seal | None:
        """Return the seal if a workflow function is using this. `tenant_context()` needs a tenant's row."""
        seal = seal_here.get()
        return None if seal is None or self._is_tenant else seal

    @property
    def _wrapped(self) -> Any:
        return empty if self._find_seal() else self._find_own().__dict__["_wrapped"]

    def _setup(self) -> None:
        """Django calls this for operations that need the whole instance, such as `copy()` and `dir()`."""
        if seal := self._find_seal():
            seal.check(f"used the fields of a {self._reference[0]}")
            raise TypeError(f"{self!r} is only a key in a workflow function")
        self._load()

    def _load(self) -> Model:
        own = self._find_own()
        if own.__dict__["_wrapped"] is empty:
            with unsealed():
                own._receive(own._setupfunc())
        instance: Model = own.__dict__["_wrapped"]
        return instance

    def _receive(self, row: Model) -> None:
        if self.__dict__["_wrapped"] is empty:  # Another thread may have been quicker.
            self.__dict__["_wrapped"] = row
            if self._owner is not None:
                self._owner.watch(row)

    def _fail_with(self, error: Exception) -> None:
        """Raise this error when a field is next used."""

        def fail() -> NoReturn:
            raise error

        self.__dict__["_setupfunc"] = fail

    def _look_up(self) -> None:
        """Fetch the row now, for async code. If that is impossible, defer the error until it is used."""
        try:
            self._load()
        except (ReferenceLost, PayloadUnreadable) as error:
            self._find_own()._fail_with(error)

    def __getattr__(self, name: str) -> Any:
        if (instance := self._wrapped) is not empty:
            return getattr(instance, name)
        if name in ("__class__", "_meta"):
            return self._model if name == "__class__" else self._model._meta
        if name == "_is_pk_set":  # hash() calls this.
            return lambda *_: True
        if name in (key := self._name_key()):
            return self._read_key(key[name])
        if seal := self._find_seal():
            return self._get_without_row(name, seal)
        return getattr(self._load(), name)

    def _name_key(self) -> dict[str, Any]:
        try:
            return name_key(self._model, self._reference[1])
        except TypeError, ValueError, ValidationError:  # Fetching the row raises a better error.
            return {}

    def _read_key(self, value: Any) -> Any:
        if self._was_missing:
            self._load()
        elif seal_here.get() is None:
            key_read.send(Reference, reference=self._find_own())
        return value

    def _get_without_row(self, name: str, seal: Seal) -> Any:
        """Return an attribute in a workflow function. Methods and managers are bound to this reference."""
        model = self._model
        if name == "_state":
            return build_state(self._reference[2])
        if _is_field(model, name):
            seal.check(f"read {self._reference[0]}.{name}")
            return getattr(self._load(), name)
        attribute = getattr_static(model, name, empty)
        if attribute is empty:
            raise AttributeError(f"{self!r} is only a key here. Let a step return its attribute {name!r}.")
        if isinstance(attribute, CACHED_PROPERTIES):
            return attribute.func(self)  # A cached value would reach the steps.
        return attribute.__get__(self, model) if hasattr(type(attribute), "__get__") else attribute

    def __setattr__(self, name: str, value: Any) -> None:
        if name == "_wrapped":
            self.__dict__[name] = value
            return
        if seal := self._find_seal():
            seal.check(f"assigned {self._reference[0]}.{name}")
        setattr(instance := self._load(), name, value)
        if name in vars(instance) and not _is_field(self._model, name):
            self._find_own().__dict__["_extra_attribute"] = name

    def __str__(self) -> str:
        if not self._find_seal():
            return str(self._load())
        try:
            return self._model.__str__(self)
        except ReferenceLost:  # Only a log line gets as far as the row.
            return repr(self)

    def __repr__(self) -> str:
        instance = self._wrapped
        return f"<{self._reference[0]} {self._reference[1]}>" if instance is empty else repr(instance)

    def __enter__(self) -> Any:
        return self.__getattr__("__enter__")()

    def __exit__(self, *exc_info: object) -> Any:
        return self.__getattr__("__exit__")(*exc_info)

    # A copy is meant to keep the present values, which it couldn't if it were lazy too.

    def __copy__(self) -> Any:
        if self._wrapped is empty:
            self._setup()
        return super().__copy__()

    def __deepcopy__(self, memo: dict[int, Any]) -> Any:
        if self._find_seal():
            return self  # Nothing can change it here.
        self._load()
        return super().__deepcopy__(memo)

    # isinstance(), comparisons, conditions and sets need only the model and the primary key.

    @property  # type: ignore[misc]
    def __class__(self) -> Any:
        return self.__getattr__("__class__")

    def __eq__(self, other: object) -> Any:
        return self._model.__eq__(self, other) if self._wrapped is empty else self._wrapped == other

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> Any:
        return self._model.__hash__(self) if self._wrapped is empty else hash(self._wrapped)

    def __bool__(self) -> bool:
        if hasattr(self._model, "__bool__") or hasattr(self._model, "__len__"):
            return super().__bool__()
        return self._read_key(True) is True


def _is_field(model: type[Model], name: str) -> bool:
    """Return whether the attribute needs the row. A manager of related rows needs only the key."""
    try:
        field = model._meta.get_field(name)
    except FieldDoesNotExist:
        return False
    return not (field.one_to_many or field.many_to_many)


def is_tenant_model(kind: type) -> bool:
    """Return whether this is the project's tenant model for django-tenants."""
    return issubclass(kind, Model) and hasattr(kind, "create_schema")


def get_loaded(reference: Reference) -> Model | None:
    """Return the instance behind a lazy one, or None if the current code hasn't fetched its row."""
    instance = reference._wrapped
    return None if instance is empty else instance


def get_unfetched(value: Any) -> tuple[str, Any, str] | None:
    """Return (model label, primary key, database) for a `Reference` whose row isn't in use yet, else None."""
    return value._reference if type(value) is Reference and get_loaded(value) is None else None
