"""Defines the interface of DURABLE["SERIALIZER"], and loads the object that it names."""

from functools import cache
from typing import Any, Protocol

from django.core.exceptions import ImproperlyConfigured
from django.core.signals import setting_changed
from django.dispatch import receiver
from django.utils.module_loading import import_string

from django_durable.core.conf import settings


class Serializer(Protocol):
    """The interface of DURABLE["SERIALIZER"], which converts values to strings for storage, and back.

    The strings must not contain NUL characters or lone surrogates. `tag` is stored with each string to
    identify the serializer that wrote it. `where` describes the value in error messages. A run's arguments
    are serialized as one value, `{"args": [...], "kwargs": {...}}`.

    If `loads()` raises an exception during a run, the worker returns the run to the queue for other workers.

    Set `covers_errors = True` to also encode stored errors, apart from their class names. Each error is
    passed in as a string. These calls may happen on an event loop, so they must not use the ORM.
    """

    @property
    def tag(self) -> str: ...
    def dumps(self, value: Any, where: str) -> str: ...
    def loads(self, text: str) -> Any: ...


def covers_errors() -> bool:
    """Return whether DURABLE["SERIALIZER"] is used for stored errors too, typically to encrypt them."""
    return bool(getattr(own(), "covers_errors", False))


@cache
def own() -> Serializer:
    """Return the serializer that DURABLE["SERIALIZER"] names, which is used to store all new values."""
    path = settings().serializer
    try:
        found: Serializer = import_string(path)
    except ImportError as error:
        raise ImproperlyConfigured(f"DURABLE['SERIALIZER'] cannot be imported: {error}") from error
    missing = [name for name in ("tag", "dumps", "loads") if not hasattr(found, name)]
    if missing:
        raise ImproperlyConfigured(
            f"DURABLE['SERIALIZER'] is {path!r}, which has no {', '.join(missing)}. "
            "It must refer to an object like django_durable.json_serializer."
        )
    return found


@receiver(setting_changed)
def _forget_serializer(setting: str, **_: object) -> None:
    if setting == "DURABLE":
        own.cache_clear()
