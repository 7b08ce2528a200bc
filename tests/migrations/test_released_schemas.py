"""A database of any release ends with the schema of a new one, and its tables can be migrated back."""

import re

import pytest

from tests.releases.old_code import COMMITS, PREVIOUS
from tests.stages import usually_only

LAST_MIGRATIONS = {
    "0.1.0": "0006",
    "0.2.0": "0016",
    "0.3.0": "0026",
    "0.4.0": "0033",
    "0.5.0": "0035",
    "0.6.0": "0037",
    "0.7.0": "0039",
    "0.8.0": "0040",
    "0.9.0": "0040",
    "0.10.0": "0040",
    "0.11.0": "0042",
}
UNSQUASHED = """
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
executor = MigrationExecutor(connection)
executor.loader = MigrationLoader(connection, replace_migrations=False)
executor.migrate([("durable", "0001_initial")])
"""


def read_tables(scratch):
    """Return the definitions of the tables, without their triggers, of which only today's are kept."""
    tables = [definition for definition in scratch.read_schema() if "CREATE TABLE" in definition]
    return [re.sub(r"\nCREATE TRIGGER .*", "", table) for table in tables]


@pytest.mark.parametrize("release", usually_only(["0.1.0", "0.4.0", "0.10.0", PREVIOUS], COMMITS))
def test_a_database_that_a_release_has_created_gets_the_schema_of_a_new_one(empty, migrated, release):
    empty.manage_with_release(release, "migrate")
    empty.manage("migrate", "durable")
    assert empty.read_schema() == migrated.read_schema()


def test_a_new_database_equals_one_that_was_upgraded_through_every_release(empty, migrated):
    new, released = migrated.read_schema(), {}
    for release in COMMITS:
        empty.manage_with_release(release, "migrate")
        released[release] = read_tables(empty)
    empty.manage("migrate", "durable")
    assert empty.read_schema() == new

    for release, migration in reversed(LAST_MIGRATIONS.items()):
        migrated.manage("migrate", "durable", migration)
        assert read_tables(migrated) == released[release], f"after reversing to {release}"

    migrated.manage("migrate", "durable", "zero")
    assert migrated.read_schema() == []
    migrated.manage("shell", "-c", UNSQUASHED)
    for release, migration in LAST_MIGRATIONS.items():
        migrated.manage("migrate", "durable", migration)
        assert read_tables(migrated) == released[release], f"after migrating to {release}"
    migrated.manage("migrate", "durable")
    assert migrated.read_schema() == new


def test_a_worker_of_the_previous_release_starts_after_the_migrations_are_reversed_to_its_last(migrated):
    migrated.manage("migrate", "durable", LAST_MIGRATIONS[PREVIOUS])
    migrated.manage_with_release(PREVIOUS, "run_queues", "--burst")
