"""The app configuration, which connects the parts of the package when Django starts.

Django reads every name of this module before it loads the models, which would resolve a lazy import. So the
modules that need the models are imported inside the functions.
"""

from functools import partial
from typing import Any

from django.apps import AppConfig, apps
from django.core.checks import CheckMessage, register
from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import CommandError
from django.core.signals import setting_changed
from django.db import DatabaseError, connections
from django.db.backends.signals import connection_created
from django.db.models.signals import post_migrate, pre_migrate
from django.utils.translation import gettext_lazy

from django_durable.core import compat
from django_durable.core.conf import is_eager_configured
from django_durable.core.formats import PREVIOUS_FORMAT, PREVIOUS_RELEASE
from django_durable.declarations import discovery

OLD_WORKERS = (
    "These workers run a release of django_durable before {release}, and would misread runs after its "
    "migrations: {workers}. Stop them, and run migrate again. A worker that was killed counts until its "
    "lease has expired, which takes 30 seconds by default."
)


def _check_modules(**_: Any) -> list[CheckMessage]:
    """Check that the project's `workflows` and `tasks` modules can be imported, if they use this package."""
    # Let import errors propagate, like Django's check of the URLconf.
    discovery.import_required()
    return []


def _refuse_impossible_plan(*, using: str, plan: list[Any], **_: Any) -> None:
    """Stop Django's `migrate` before it changes anything, if one of the migrations would refuse."""
    from django_durable.migrations._early_releases import EarlyRelease

    for migration, backwards in plan:
        if isinstance(migration, EarlyRelease):
            migration.check(connections[using], backwards=backwards)


def _refuse_old_workers(*, using: str, plan: list[Any], **_: Any) -> None:
    """Stop Django's `migrate` before it changes anything, if a worker is too old for the new schema."""
    from django_durable.database import statements
    from django_durable.models import Executor

    connection = connections[using]
    is_upgrade = any(each.app_label == DurableConfig.label and not backwards for each, backwards in plan)
    if not is_upgrade or Executor._meta.db_table not in connection.introspection.table_names():
        return
    if rows := statements.fetch("select_old_workers", {"oldest": PREVIOUS_FORMAT}, using):
        workers = ", ".join(worker for (worker,) in rows)
        raise CommandError(OLD_WORKERS.format(release=PREVIOUS_RELEASE, workers=workers))


def _prepare_database(*, using: str, **arguments: Any) -> None:
    """Bring a database up to date with the code after Django's `migrate` or `flush` command.

    This repairs the database if it was restored from a backup, and stores the declared queues, limits and
    schedules.
    """
    from django_durable.database import routing
    from django_durable.database.errors import ErrorKind, classify_error
    from django_durable.models.sync import sync_limits_after_migrate
    from django_durable.schedules.sync import sync_after_migrate

    # A database that isn't listed in the DURABLE setting may be a read-only replica. For such a database,
    # ignore read-only errors after `migrate`, and do nothing after `flush`, which sends no `plan` argument.
    may_be_replica = using not in routing.aliases()
    if may_be_replica and "plan" not in arguments:
        return
    try:
        _repair(using)
        discovery.import_all()  # Otherwise, some limits and schedules would seem to be undeclared.
        sync_limits_after_migrate(using=using, **arguments)
        sync_after_migrate(using=using, **arguments)
    except DatabaseError as error:
        if not (may_be_replica and classify_error(error) is ErrorKind.READ_ONLY):
            raise


def _repair(using: str) -> None:
    from django_durable.models.repair import repair_database

    try:
        repair_database(using)
    except ImproperlyConfigured as error:
        raise CommandError(str(error)) from None


def _find_declaration(name: str) -> Any:
    """Import the built-in workflow or django.tasks task with this name. Return its declaration, or None."""
    from django_durable.models.workflow import UNDO_WORKFLOW
    from django_durable.runs.personal_data import ERASE_WORKFLOW
    from django_durable.runs.tasks import uses_tasks

    if name == UNDO_WORKFLOW:
        from django_durable.workflows import undo

        return undo.declaration
    if name == ERASE_WORKFLOW:
        from django_durable.erasure import erase_runs

        return erase_runs.declaration
    if name == "django_durable.change_runs" and apps.is_installed("django.contrib.admin"):
        from django_durable.admin.runs.bulk import change_runs

        return change_runs.declaration
    if not uses_tasks():
        return None
    from django_durable.tasks.execution import import_declaration

    return import_declaration(name)


def _load_eager_mode(**_: Any) -> None:
    """Enable eager mode, which executes runs as they are enqueued, if DURABLE["EAGER"] is on."""
    if is_eager_configured():
        # Once imported, `eager_mode` handles later changes of the setting.
        from django_durable.testing.eager_mode import update_hooks

        update_hooks()


def _complete_schema(using: str, **_: Any) -> None:
    """Create the database objects that the models don't define, if migrations are turned off.

    For example, `pytest --nomigrations` turns them off.
    """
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
        from django_durable import checks, logs
        from django_durable.database import routing, sessions, tenants
        from django_durable.declarations.registry import workflows
        from django_durable.models import loaded_runs
        from django_durable.payloads import model_references

        model_references.register()
        set_up = partial(sessions.set_interval_style, routing.aliases)
        connection_created.connect(set_up, weak=False, dispatch_uid="django_durable.intervals")
        if tenants.is_installed() and apps.is_installed("django.contrib.contenttypes"):
            compat.cache_content_types_by_schema()
        loaded_runs.register()
        logs.connect()
        workflows.register_finder(_find_declaration)
        discovery.import_early()
        register(_check_modules, checks.TAG)
        _load_eager_mode()
        setting_changed.connect(_load_eager_mode, dispatch_uid="django_durable.eager")
        pre_migrate.connect(_refuse_impossible_plan, sender=self, dispatch_uid="django_durable.plan")
        pre_migrate.connect(_refuse_old_workers, sender=self, dispatch_uid="django_durable.workers")
        post_migrate.connect(_complete_schema, sender=self, dispatch_uid="django_durable.schema")
        post_migrate.connect(_prepare_database, sender=self, dispatch_uid="django_durable.declarations")
