"""Each stored function and trigger is defined once, and a migration installs that definition."""

import re

import pytest
from django.db import connection
from django.db.migrations.loader import MigrationLoader

from django_durable.database import sql
from django_durable.migrations._schema import ReplaceFunctions, compute_checksum
from tests.meta.tree import PACKAGE, ROOT
from tests.releases.old_code import PREVIOUS

DEFINITION = re.compile(r"CREATE (?:OR REPLACE )?(FUNCTION|TRIGGER) (\w+)")
FUNCTIONS = "SELECT pronamespace::regnamespace::text, proname FROM pg_proc WHERE proname ~ '^durable_'"
TRIGGERS = "SELECT tgname FROM pg_trigger WHERE tgname ~ 'durable_'"


def find_last_installation():
    graph = MigrationLoader(None).graph
    migrations = [graph.nodes[key] for key in graph.forwards_plan(*graph.leaf_nodes("durable"))]
    operations = [operation for migration in migrations for operation in migration.operations]
    return [operation for operation in operations if isinstance(operation, ReplaceFunctions)][-1]


def test_a_migration_installs_the_current_definitions():
    checksum = compute_checksum()
    assert find_last_installation().checksum == checksum, (
        f'A function or trigger has changed. Add an OnlineMigration with ReplaceFunctions("{checksum}").'
    )


def test_a_migration_leaves_an_edited_function_to_a_later_one(execute, monkeypatch):
    right = sql.load_functions()
    edited = {"durable_server_id": right["durable_server_id"].replace("BEGIN", "BEGIN RETURN -1;")}
    monkeypatch.setattr(sql, "load_functions", lambda: right | edited)

    def is_edited_after(operation):
        with connection.schema_editor() as schema_editor:
            operation.database_forwards("durable", schema_editor, None, None)
        return execute("SELECT durable_server_id()") == [(-1,)]

    search_path = execute("SHOW search_path")
    assert not is_edited_after(find_last_installation())
    assert is_edited_after(ReplaceFunctions(compute_checksum()))
    assert execute("SHOW search_path") == search_path


def test_each_function_and_trigger_is_defined_once_in_the_file_of_its_function(execute):
    files = {path: DEFINITION.findall(path.read_text()) for path in (ROOT / PACKAGE).rglob("*.sql")}
    found = [(path, kind, name) for path, definitions in files.items() for kind, name in definitions]
    assert {path.parent for path, _, _ in found} == {ROOT / PACKAGE / "database/sql/functions"}
    functions = sorted((path.stem, name) for path, kind, name in found if kind == "FUNCTION")
    assert functions == sorted((name, name) for _, name in execute(FUNCTIONS))
    assert sorted((name,) for _, kind, name in found if kind == "TRIGGER") == sorted(execute(TRIGGERS))


@pytest.mark.slow
def test_an_upgrade_replaces_the_functions_in_their_schema_after_the_tables_have_moved(empty):
    empty.install(PREVIOUS)
    with empty.connect() as database:
        database.execute("CREATE SCHEMA private")
        for (table,) in database.execute("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"):
            database.execute(f"ALTER TABLE {table} SET SCHEMA private")
        database.execute(f"ALTER DATABASE {empty.name} SET search_path = private, public")
        database.execute("REVOKE EXECUTE ON FUNCTION durable_enqueue FROM PUBLIC")

        empty.manage("migrate", "durable")

        assert sorted(database.execute(FUNCTIONS)) == [("public", name) for name in sql.load_functions()]
        database.execute("SELECT durable_enqueue('shop.mail', deduplication_id => 'digest')")
        assert database.execute("SELECT name FROM private.durable_workflow_status").fetchall() == [
            ("shop.mail",)
        ]
        may_execute = "SELECT has_function_privilege('public', 'durable_enqueue'::regproc, 'EXECUTE')"
        assert database.execute(may_execute).fetchone() == (False,)
