"""Finds the project's Celery app, reads its setup and imports its tasks. It doesn't need Django's models."""

from typing import Any
from weakref import ReferenceType, WeakSet

import django
from celery import _state, signals
from celery.fixups.django import DjangoFixup
from celery.utils.imports import qualname, symbol_by_name
from django.apps import apps

TRANSPORT = "django_durable.contrib.celery.transport:Transport"

_adapter_apps: WeakSet[Any] = WeakSet()  # known to use the adapter; Celery's settings are slow to read


def set_up_django() -> None:
    """Call `django.setup()` if needed, because commands such as `celery call` and `celery result` don't."""
    if not (apps.ready or apps.loading):
        django.setup()


def get_app() -> Any:
    """Return the Celery app that is configured to use this adapter.

    If several are, prefer Celery's current app. If none is, return the current app anyway.
    """
    # The current app is the one that was created last, which may only be a client of another service.
    current = _state.get_current_app()
    if current in _adapter_apps or uses_adapter(current):
        _adapter_apps.add(current)
        return current
    return next(filter(uses_adapter, list_apps()), current)


def list_apps() -> list[Any]:
    """Return all Celery apps of this process, starting with the default one."""
    return sorted(_state._get_active_apps(), key=lambda app: (app is not _state.default_app, str(app.main)))


def uses_adapter(app: Any) -> bool:
    return has_transport(app) or bool(get_moved_queues(app))


def has_transport(app: Any) -> bool:
    """Return whether the Celery app's `broker_transport` is PostgreSQL, so that all its queues are there."""
    return is_own_transport(app.conf.broker_transport)


def is_own_transport(transport: type | str | None) -> bool:
    """Return whether a class or an import path is the adapter's transport."""
    path = f"{transport.__module__}:{transport.__name__}" if isinstance(transport, type) else transport
    return path in (TRANSPORT, TRANSPORT.replace(":", "."))


def get_moved_queues(app: Any) -> Any:
    """Return CELERY_DURABLE_QUEUES, the names of the queues that have moved from the broker to PostgreSQL."""
    return app.conf.get("durable_queues") or ()


def is_set(app: Any, name: str) -> bool:
    """Return whether the project has set one of Celery's settings, even if only to its default."""
    return app.conf.value_set_for(name) and app.conf[name] is not None


def get_bootsteps(app: Any) -> dict[str, Any]:
    """Return the classes of the app's bootsteps by their dotted paths."""
    classes = [symbol_by_name(step) for steps in app.steps.values() for step in steps]
    return {qualname(each): each for each in classes}


def import_tasks(app: Any) -> None:
    """Import the project's tasks, as a Celery worker does when it starts."""
    for receiver in list_receivers(signals.import_modules):
        # Celery's fixup would repeat all checks, and django.setup(), which resets the worker's logging.
        if isinstance(getattr(receiver, "__self__", None), DjangoFixup):
            signals.import_modules.disconnect(receiver, sender=app)
            signals.import_modules.disconnect(receiver)
    app.loader.init_worker()


def list_receivers(signal: Any) -> list[Any]:
    """Return the receivers of a Celery signal, for all senders."""
    found = (each() if isinstance(each, ReferenceType) else each for _, each in signal.receivers)
    return [each for each in found if each is not None]
