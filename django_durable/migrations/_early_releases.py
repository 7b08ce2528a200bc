"""The base class of the migrations that stand for the releases up to 0.5.0, one each."""

from importlib import import_module
from typing import Any

from django.core.management.base import CommandError
from django.db.migrations.recorder import MigrationRecorder

from django_durable.migrations._schema import OnlineMigration, is_migrated_here

Squashed = import_module("django_durable.migrations.0001_squashed_0035").Migration

BETWEEN_RELEASES = (
    "Database {alias!r} stopped between two early releases of django_durable, after the migration {name}. "
    "This release cannot continue from there. Install django_durable 0.12.0, and run `manage.py migrate "
    "durable --database {alias}`. Then install this release, and run migrate again."
)
NEW_DATABASE = (
    "Database {alias!r} has no tables of django_durable, and this release cannot create those of an early "
    "one. Run `manage.py migrate durable --database {alias}`, without the name of a migration."
)
IRREVERSIBLE = (
    "The migration {name} cannot be reversed. To go back to an early release of django_durable, restore a "
    "backup. To drop its tables, run `manage.py migrate durable --database {alias}`, and then migrate to zero."
)


class EarlyRelease(OnlineMigration):
    """All the migrations of an early release in one, under the name of its last.

    It only upgrades a database of the release before it. A new database applies the squashed migration, which
    is also the one that can be reversed.
    """

    def apply(self, project_state: Any, schema_editor: Any, collect_sql: bool = False) -> Any:
        if collect_sql:
            return super().apply(project_state, schema_editor, collect_sql)
        self.check(schema_editor.connection, backwards=False)
        state = super().apply(project_state, schema_editor)
        recorder = MigrationRecorder(schema_editor.connection)
        for key in sorted(self._list_merged() - recorder.applied_migrations().keys()):
            recorder.record_applied(*key)
        return state

    def unapply(self, project_state: Any, schema_editor: Any, collect_sql: bool = False) -> Any:
        self.check(schema_editor.connection, backwards=True)
        return super().unapply(project_state, schema_editor, collect_sql)

    def check(self, connection: Any, *, backwards: bool) -> None:
        """Raise CommandError if this database can't apply or reverse the migration."""
        if not is_migrated_here(self.app_label, connection):
            return
        if backwards:
            raise CommandError(IRREVERSIBLE.format(alias=connection.alias, name=self))
        if applied := self._list_merged() & MigrationRecorder(connection).applied_migrations().keys():
            _, name = max(applied)
            raise CommandError(BETWEEN_RELEASES.format(alias=connection.alias, name=name))
        if not self.dependencies:
            raise CommandError(NEW_DATABASE.format(alias=connection.alias))

    def _list_merged(self) -> set[tuple[str, str]]:
        """Return the keys of the release's other migrations, which have no files."""
        previous = self.dependencies[0][1] if self.dependencies else ""
        return {(app, name) for app, name in Squashed.replaces if previous < name < self.name}
