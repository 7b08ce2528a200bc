"""A new database applies the squashed migration, and one of an early release a migration for each release."""

import pytest

from tests.stages import usually_only

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

PROJECT_MIGRATION = """
from django.db import migrations

class Migration(migrations.Migration):
    dependencies = [
        ("durable", "0006_names_that_show"),
        ("durable", "0016_unstarted_runs_and_workers"),
        ("durable", "0026_limit_patterns"),
        ("durable", "0033_column_comments"),
        ("durable", "0035_plans_of_functions"),
    ]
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
def test_a_project_can_depend_on_the_last_migration_of_an_early_release(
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


def refuse(database, *arguments):
    """Return the error of a `migrate` that must fail without changing anything."""
    before = database.read_schema(), database.read_history()
    process, log = database.start("migrate", *arguments)
    assert process.wait() == 1
    assert "Traceback" not in log.read_text()
    assert (database.read_schema(), database.read_history()) == before
    return log.read_text()


@pytest.mark.parametrize("migration", usually_only(["0015"], ["0003", "0015", "0034"]))
def test_a_database_between_two_early_releases_is_refused_with_advice_that_finishes_its_upgrade(
    empty, migrated, migration
):
    empty.manage_with_release("0.12.0", "migrate", "durable", migration)
    error = refuse(empty)
    assert f"after the migration {migration}_" in error
    assert "Install django_durable 0.12.0, and run `manage.py migrate durable" in error

    empty.manage_with_release("0.12.0", "migrate", "durable")
    empty.manage("migrate", "durable")
    assert empty.read_schema() == migrated.read_schema()


def test_an_upgrade_replaces_an_index_that_an_interrupted_early_release_has_left(empty, migrated):
    empty.install("0.4.0")
    with empty.connect() as connection:
        connection.execute("CREATE INDEX durable_created_at ON durable_workflow_status (created_at)")
        connection.execute("DROP INDEX durable_created")
    empty.manage("migrate", "durable")
    assert empty.read_schema() == migrated.read_schema()


def test_a_new_database_cannot_stop_at_an_early_release(empty):
    empty.manage("migrate", "contenttypes")
    assert "without the name of a migration" in refuse(empty, "durable", "0016")


def test_reversing_to_an_early_release_is_refused_before_any_later_migration_is_reversed(migrated):
    assert "restore a backup" in refuse(migrated, "durable", "0033")


def test_the_tables_of_an_early_release_can_be_dropped_after_an_upgrade(unsquashed):
    assert "and then migrate to zero" in refuse(unsquashed, "durable", "zero")
    unsquashed.manage("migrate", "durable")
    unsquashed.manage("migrate", "durable", "zero")
    assert (unsquashed.read_schema(), unsquashed.read_history()) == ([], [])


def test_sqlmigrate_shows_the_upgrade_of_an_early_release_without_recording_it(unsquashed):
    history = unsquashed.read_history()
    assert 'CREATE TABLE "durable_turn"' in unsquashed.manage("sqlmigrate", "durable", "0026")
    assert unsquashed.read_history() == history
