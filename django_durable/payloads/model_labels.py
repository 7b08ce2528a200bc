"""Resolves the model labels that runs have stored, including those in DURABLE["RENAMED_MODELS"]."""

from django.apps import apps
from django.core.exceptions import ImproperlyConfigured
from django.db import connections
from django.db.models import Model

from django_durable.core.conf import settings
from django_durable.exceptions import UnknownModel


def find_model(label: str) -> type[Model] | None:
    """Return the model that has or once had this label, or None."""
    renamed = {old.lower(): new for old, new in settings().renamed_models.items()}
    while label.lower() in renamed:
        label = renamed.pop(label.lower())
    return _find_installed(label)


def get_model(label: str, using: str) -> type[Model]:
    """Return the model with this current or former label.

    Raise UnknownModel if there is none, or if the database alias `using` isn't configured.
    """
    if (model := find_model(label)) is None:
        raise UnknownModel(label)
    if using not in connections:
        raise UnknownModel(label, using)
    return model


def list_labels(model: type[Model]) -> list[str]:
    """Return the model's label, followed by its former labels."""
    return [model._meta.label, *(old for old in settings().renamed_models if find_model(old) is model)]


def check_renamed_models() -> None:
    """Raise ImproperlyConfigured if an entry of DURABLE["RENAMED_MODELS"] is invalid."""
    for old, new in settings().renamed_models.items():
        model, namesake = find_model(old), _find_installed(old)
        entry = f"DURABLE['RENAMED_MODELS'] maps {old!r} to {new!r}"
        if model is None:
            raise ImproperlyConfigured(f"{entry}, which is not an installed model.")
        if namesake is not None and namesake._meta.concrete_model is not model._meta.concrete_model:
            raise ImproperlyConfigured(
                f"{entry}, but {old!r} is also an installed model, so runs would confuse their rows."
            )


def _find_installed(label: str) -> type[Model] | None:
    try:
        return apps.get_model(label)
    except LookupError, ValueError:
        return None
