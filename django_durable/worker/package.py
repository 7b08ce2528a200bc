"""Loads the package when a worker starts, so that an upgrade of its files can't mix two releases."""

import logging
import pkgutil
import sys
from importlib import import_module

from django.apps import apps

from django_durable.core import observed_calls
from django_durable.core.log_handlers import enable_loggers
from django_durable.database import sql
from django_durable.declarations import discovery
from django_durable.runs.tasks import uses_tasks

# These need another library, or do something when they are imported.
OPTIONAL_PARTS = frozenset(
    f"django_durable.{name}"
    for name in (
        *("admin", "agents", "contrib.embedded", "metrics", "tasks", "templatetags"),
        *("tenants", "testing", "testing.plugin", "tracing", "views"),
    )
)


def load_package() -> None:
    """Read the package's SQL and modules, except for the optional parts that the project hasn't imported."""
    discovery.import_all()
    if uses_tasks():
        import_module("django_durable.tasks")
    _import_with_submodules("django_durable")
    sql.load_all()
    observed_calls.start()
    if logging.getLogger("django_durable").disabled:  # A second django.setup() has applied LOGGING again.
        enable_loggers()


def _is_needed(name: str) -> bool:
    if name == "django_durable.contrib.celery":  # Without their app, its models would be added to ours.
        return apps.is_installed(name)
    if name in OPTIONAL_PARTS:
        return name in sys.modules
    return not name.endswith(".migrations")


def _import_with_submodules(name: str) -> None:
    if not _is_needed(name):
        return
    module = import_module(name)
    for submodule in pkgutil.iter_modules(vars(module).get("__path__", []), prefix=f"{name}."):
        _import_with_submodules(submodule.name)
