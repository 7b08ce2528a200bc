"""Imports the project's tasks, as a Celery worker does when it starts."""

from typing import Any
from weakref import ReferenceType

from celery import signals
from celery.fixups.django import DjangoFixup


def import_tasks(app: Any) -> None:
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
