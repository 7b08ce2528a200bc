"""A new database applies the squashed migration, and an existing one applies the original migrations."""

import pytest

pytestmark = pytest.mark.slow

PROJECT_MIGRATION = """
from django.db import migrations

class Migration(migrations.Migration):
    dependencies = [("durable", "0016_unstarted_runs_and_workers")]
    operations = [migrations.RunSQL("SELECT durable_enqueue('shop.mail')")]
"""
ENQUEUE_IN_ORDER = """
from tests.testapp.workflows import echo
echo.using(limit_key="books", ordered=True).enqueue()
"""
RECORDING_TRANSACTIONS = """
SELECT xmin::text FROM django_migrations WHERE app = 'durable' AND name ~ '^0001_initial|^0035'
UNION SELECT xmin::text FROM pg_class WHERE relname = 'durable_claim_seq'
"""


@pytest.mark.parametrize("history", ["empty", "unsquashed"])
def test_a_project_can_depend_on_a_migration_that_the_squashed_one_replaces(
    history, migrated, request, tmp_path, monkeypatch
):
    database = request.getfixturevalue(history)
    folder = tmp_path / "project_migrations"
    folder.mkdir()
    (folder / "__init__.py").touch()
    (folder / "0001_initial.py").write_text(PROJECT_MIGRATION)
    monkeypatch.syspath_prepend(tmp_path)

    output = database.manage("migrate", "testapp", MIGRATION_MODULES={"testapp": folder.name})

    assert ("durable.0001_squashed" in output) == (history == "empty")
    with database.connect() as connection:
        assert connection.execute("SELECT name FROM durable_workflow_status").fetchall() == [("shop.mail",)]
    database.manage("migrate", "durable")
    assert database.read_schema() == migrated.read_schema()


def test_a_project_migration_finds_the_triggers_before_the_last_migration_of_an_upgrade(unsquashed):
    unsquashed.manage("migrate", "durable", "0042")
    unsquashed.manage("shell", "-c", ENQUEUE_IN_ORDER)
    with unsquashed.connect() as connection:
        assert connection.execute("SELECT key FROM durable_turn").fetchall() == [("limit books",)]


def test_migrations_are_marked_as_applied_in_the_transaction_that_creates_the_schema(migrated):
    with migrated.connect() as connection:
        assert len(connection.execute(RECORDING_TRANSACTIONS).fetchall()) == 1


def test_reversing_the_squashed_migration_leaves_nothing_behind(migrated):
    assert "durable.0001_squashed" in migrated.manage("migrate", "durable", "zero")
    assert migrated.read_schema() == []
