"""Today's migrations create exactly the schemas that the releases created, in both directions."""

from __future__ import annotations

import os
import subprocess
import sys

from example_project.database import database
from tests.releases.old_code import extract

LAST_MIGRATIONS = {"0.1.0": "0006", "0.2.0": "0016", "0.3.0": "0026", "0.4.0": "0033"}
MIGRATE = """
import django
from django.conf import settings
from django.core.management import call_command

settings.configure(INSTALLED_APPS=["django_durable"], DATABASES={{"default": {database!r}}})
django.setup()
call_command("migrate", verbosity=0)
"""
# A reverse migration validates a constraint that was added as NOT VALID, which is no difference.
SCHEMA = """
WITH tables AS (SELECT * FROM pg_class WHERE relname ~ '^durable_' AND relkind IN ('r', 'S'))
SELECT concat_ws(' ', relname, reloptions, obj_description(oid, 'pg_class')) FROM tables
UNION ALL
SELECT concat_ws(
    ' ', relname, attname, format_type(atttypid, atttypmod), attnotnull, attidentity,
    pg_get_expr(adbin, adrelid), col_description(attrelid, attnum)
)
FROM tables
JOIN pg_attribute ON attrelid = tables.oid AND attnum > 0 AND NOT attisdropped
LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
UNION ALL
SELECT concat_ws(' ', conname, replace(pg_get_constraintdef(c.oid), ' NOT VALID', ''))
FROM tables JOIN pg_constraint AS c ON conrelid = tables.oid AND contype <> 'n'
UNION ALL
SELECT pg_get_indexdef(indexrelid) FROM tables JOIN pg_index ON indrelid = tables.oid
UNION ALL
SELECT pg_get_triggerdef(t.oid) FROM tables JOIN pg_trigger AS t ON tgrelid = tables.oid AND NOT tgisinternal
UNION ALL
SELECT pg_get_functiondef(oid) FROM pg_proc WHERE proname ~ '^durable_'
"""


def read_schema(scratch):
    with scratch.connect() as connection:
        return {definition for (definition,) in connection.execute(SCHEMA)}


def migrate_with_release(scratch, release, folder):
    code = MIGRATE.format(database=database(scratch.url))
    environment = {name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"}
    subprocess.run([sys.executable, "-c", code], cwd=extract(folder, release), env=environment, check=True)


def test_a_new_database_equals_one_that_was_upgraded_through_every_release(empty, migrated, tmp_path):
    new, released = read_schema(migrated), {}
    for release in LAST_MIGRATIONS:
        migrate_with_release(empty, release, tmp_path / release)
        released[release] = read_schema(empty)
    empty.manage("migrate", "durable")
    assert read_schema(empty) == new

    for release, migration in reversed(LAST_MIGRATIONS.items()):
        migrated.manage("migrate", "durable", migration)
        assert read_schema(migrated) == released[release], f"after reversing to {release}"

    migrated.manage("migrate", "durable", "zero")
    assert read_schema(migrated) == set()
    for release, migration in LAST_MIGRATIONS.items():
        migrated.manage("migrate", "durable", migration)
        assert read_schema(migrated) == released[release], f"after migrating to {release}"
