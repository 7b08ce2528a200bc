"""The app configuration, which connects the parts of the package when Django starts."""

from __future__ import annotations

from importlib import import_module
from typing import Any

from django.apps import AppConfig, apps
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.core.signals import setting_changed
from django.db import connections
from django.db.models.signals import post_migrate
from django.utils.module_loading import module_has_submodule
from django.utils.translation import gettext_lazy

from django_durable.conf import is_eager_configured

WORKFLOW_MODULES = ("workflows", "tasks")


def _find_workflows() -> None:
    """Import the modules in which other apps may declare workflows.

    Turn a SystemExit during an import into an error. Otherwise, every worker would appear to stop normally.
    """
    others = [app for app in apps.get_app_configs() if app.name != DurableConfig.name]
    try:
        for app in others:
            for name in WORKFLOW_MODULES:
                if module_has_submodule(app.module, name):
                    import_module(f"{app.name}.{name}")
    except SystemExit as ended:
        raise ImproperlyConfigured(
            f"Importing a workflows or tasks module raised SystemExit({ended.code!r}); see the traceback. "
            "Remove the exit, or raise an ordinary exception instead."
        ) from ended


def _find_task(name: str) -> Any:
    """Find a django.tasks task by its dotted path, and import its module if needed."""
    if not getattr(settings, "TASKS", None):
        return None
    from django_durable.tasks.execution import find_task

    return find_task(name)


def _load_eager_mode(**_: Any) -> None:
    """Import eager mode only if the settings ask for it. Once it is imported, it follows them by itself."""
    if is_eager_configured():
        from django_durable.testing.eager_mode import update_hooks

        update_hooks()


def _complete_schema(using: str, **_: Any) -> None:
    """Create the rest of the schema if migrations are turned off, as they are by `pytest --nomigrations`."""
    from django.db.migrations.loader import MigrationLoader

    module, _is_explicit = MigrationLoader.migrations_module(DurableConfig.label)
    if module is None and connections[using].vendor == "postgresql":
        from django_durable.migrations._schema import complete_unmigrated_schema  # needs psycopg

        complete_unmigrated_schema(using)


class DurableConfig(AppConfig):
    name = "django_durable"
    label = "durable"
    verbose_name = gettext_lazy("Durable workflows")
    default_auto_field = "django.db.models.BigAutoField"

    def ready(self) -> None:
        # These modules need the models, which are loaded by now. Importing `checks` registers the checks.
        from django_durable import checks, logs  # noqa: F401
        from django_durable.database import sessions
        from django_durable.models import sync
        from django_durable.payloads import model_references
        from django_durable.registry import workflows
        from django_durable.schedules.sync import sync_after_migrate

        model_references.register()
        sessions.register()
        sync.register()
        logs.connect()
        workflows.register_finder(_find_task)
        _find_workflows()
        _load_eager_mode()
        setting_changed.connect(_load_eager_mode, dispatch_uid="django_durable.eager")
        post_migrate.connect(_complete_schema, sender=self, dispatch_uid="django_durable.schema")
        post_migrate.connect(sync.sync_queues, sender=self, dispatch_uid="django_durable.queues")
        post_migrate.connect(sync_after_migrate, sender=self, dispatch_uid="django_durable.schedules")
