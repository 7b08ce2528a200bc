"""A database of any release ends with the schema of a new one, and recent migrations can be reversed."""

import re

import pytest

from tests.releases.old_code import COMMITS, PREVIOUS
from tests.stages import only_if_thorough, usually_only

pytestmark = pytest.mark.slow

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
    "0.12.0": "0048",
}
EARLY, REVERSIBLE = list(LAST_MIGRATIONS)[:4], list(LAST_MIGRATIONS)[4:]


def read_tables(scratch):
    """Return the definitions of the tables, without their triggers, of which only today's are kept."""
    tables = [definition for definition in scratch.read_schema() if "CREATE TABLE" in definition]
    return [re.sub(r"\nCREATE TRIGGER .*", "", table) for table in tables]


@pytest.mark.parametrize("release", usually_only(["0.1.0", "0.4.0", "0.5.0", PREVIOUS], COMMITS))
def test_the_dump_of_a_release_gets_the_schema_and_the_history_of_a_new_database(empty, migrated, release):
    empty.restore(release)
    empty.manage("migrate", "durable")
    assert empty.read_schema() == migrated.read_schema()
    assert empty.read_history() == migrated.read_history()


@only_if_thorough
def test_a_new_database_equals_one_that_was_upgraded_through_every_release(empty, migrated):
    for release in COMMITS:
        empty.manage_with_release(release, "migrate")
    empty.manage("migrate", "durable")
    assert empty.read_schema() == migrated.read_schema()


@pytest.mark.parametrize("release", usually_only(["0.3.0"], EARLY[1:]))
def test_an_upgrade_can_stop_at_the_tables_of_an_early_release(unsquashed, another, release):
    another.restore(release)
    unsquashed.manage("migrate", "durable", LAST_MIGRATIONS[release])
    assert read_tables(unsquashed) == read_tables(another)
    assert unsquashed.read_history() == another.read_history()


@pytest.mark.parametrize("release", usually_only(["0.5.0"], REVERSIBLE))
def test_reversing_the_migrations_restores_the_tables_of_a_release(empty, migrated, release):
    empty.restore(release)
    migrated.manage("migrate", "durable", LAST_MIGRATIONS[release])
    assert read_tables(migrated) == read_tables(empty)


def test_a_worker_of_the_previous_release_starts_after_the_migrations_are_reversed_to_its_last(migrated):
    migrated.manage("migrate", "durable", LAST_MIGRATIONS[PREVIOUS])
    migrated.manage_with_release(PREVIOUS, "run_queues", "--burst")
