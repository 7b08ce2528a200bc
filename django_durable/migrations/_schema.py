"""Migration operation for what Django's models cannot say: sequences, functions and autovacuum settings."""

from __future__ import annotations

import re
from typing import Any

from django.contrib.postgres.operations import AddIndexConcurrently
from django.db import connections, router
from django.db.migrations.operations.base import Operation
from django.db.migrations.recorder import MigrationRecorder

from django_durable import sql
from django_durable.database.statements import fetch

# The statements that create what the latest migration has beyond the models.
CURRENT_SCHEMA = (
    "create_sequences",
    "alter_tables",
    "create_functions",
    "create_format_triggers",
    "create_pattern_check",
    "create_schedule_change_trigger",
    "create_turn_triggers",
    "create_follow_up_triggers",
)


class AddIndexBesideWrites(AddIndexConcurrently):
    """Build an index without blocking writes; the migration has `atomic = False`.

    Such a migration is not rolled back if it is interrupted. When it is repeated, an index that was finished
    is kept, and one that was left invalid is built again.
    """

    def database_forwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        connection = schema_editor.connection
        model = to_state.apps.get_model(app_label, self.model_name)
        if connection.vendor != "postgresql" or not self.allow_migrate_model(connection.alias, model):
            return
        names = {"table": model._meta.db_table, "index": self.index.name}
        found = [] if schema_editor.collect_sql else fetch("select_index_is_valid", names, connection.alias)
        if found == [(True,)]:
            return
        if found:
            schema_editor.remove_index(model, self.index, concurrently=True)
        super().database_forwards(app_label, schema_editor, from_state, to_state)

    def database_backwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        if schema_editor.connection.vendor == "postgresql":
            super().database_backwards(app_label, schema_editor, from_state, to_state)


class RunStatements(Operation):
    """Run statements of sql/schema/ on PostgreSQL, where the router allows the app's migrations."""

    reversible = True
    reduces_to_sql = True

    def __init__(self, forwards: str, backwards: str) -> None:
        self.forwards = forwards
        self.backwards = backwards

    def state_forwards(self, app_label: str, state: Any) -> None:
        pass

    def database_forwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        self._run(self.forwards, app_label, schema_editor)

    def database_backwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        self._run(self.backwards, app_label, schema_editor)

    def describe(self) -> str:
        return f"Run the statements of {self.forwards}"

    def deconstruct(self) -> tuple[str, list[Any], dict[str, Any]]:
        return type(self).__name__, [self.forwards, self.backwards], {}

    def _run(self, name: str, app_label: str, schema_editor: Any) -> None:
        connection = schema_editor.connection
        if connection.vendor != "postgresql" or not router.allow_migrate(connection.alias, app_label):
            return
        for statement in _statements(sql.load_schema(name)):
            schema_editor.execute(statement, None)


def complete_unmigrated_schema(using: str) -> None:
    """Add the sequences, functions and triggers to tables that were created without migrations."""
    connection, table = connections[using], "durable_workflow_status"
    if table not in connection.introspection.table_names():
        return
    with connection.cursor() as cursor:
        if connection.introspection.get_sequences(cursor, table):
            return
    MigrationRecorder(connection).ensure_schema()  # create_format_triggers reads this table.
    with connection.schema_editor() as schema_editor:
        for name in CURRENT_SCHEMA:
            RunStatements(name, "").database_forwards("durable", schema_editor, None, None)


def _statements(text: str) -> list[str]:
    """Split at the semicolons that stand outside of dollar quotes."""
    statements = re.findall(r"(?:[^;$]|\$(?!\$)|\$\$.*?\$\$)+", text, re.DOTALL)
    return [statement.strip() for statement in statements if statement.strip()]
