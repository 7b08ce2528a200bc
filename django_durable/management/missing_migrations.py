"""Checks whether a database has all migrations of this release."""

from __future__ import annotations

import pkgutil
from importlib import import_module

from django.db import connections
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder

from django_durable.models import Queue

NOT_MIGRATED = (
    "the tables in the database {!r} are older than this release ({} is missing): run `manage.py migrate{}`"
)


def missing_migrations(using: str) -> list[str]:
    """Return the migrations of this app that the database lacks.

    The list is empty if the tables are created without migrations, as in some projects' tests.
    """
    label = Queue._meta.app_label
    module, _ = MigrationLoader.migrations_module(label)
    connection = connections[using]
    if module is None:
        return []
    own = {each.name for each in pkgutil.iter_modules(import_module(module).__path__) if each.name[0] != "_"}
    applied = {name for app, name in MigrationRecorder(connection).applied_migrations() if app == label}
    if not applied and Queue._meta.db_table in connection.introspection.table_names():
        return []
    return sorted(own - applied)
