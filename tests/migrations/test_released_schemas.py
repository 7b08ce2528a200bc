"""Today's migrations create exactly the schemas that the releases created, in both directions."""

from __future__ import annotations

import os
import subprocess
import sys

from example_project.database import database
from tests.migrations.conftest import UNSQUASHED
from tests.releases.old_code import extract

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
MIGRATE = """
import django
from django.conf import settings
from django.core.management import call_command

settings.configure(INSTALLED_APPS=["django_durable"], DATABASES={{"default": {database!r}}})
django.setup()
call_command("migrate", verbosity=0)
"""


def migrate_with_release(scratch, release):
    code = MIGRATE.format(database=database(scratch.url))
    environment = {name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"}
    folder = extract(release, compiled=False)
    subprocess.run([sys.executable, "-c", code], cwd=folder, env=environment, check=True)


def test_a_new_database_equals_one_that_was_upgraded_through_every_release(empty, migrated):
    new, released = migrated.read_schema(), {}
    for release in LAST_MIGRATIONS:
        migrate_with_release(empty, release)
        released[release] = empty.read_schema()
    empty.manage("migrate", "durable")
    assert empty.read_schema() == new

    for release, migration in reversed(LAST_MIGRATIONS.items()):
        migrated.manage("migrate", "durable", migration)
        assert migrated.read_schema() == released[release], f"after reversing to {release}"

    migrated.manage("migrate", "durable", "zero")
    assert migrated.read_schema() == []
    migrated.manage("shell", "-c", UNSQUASHED)
    for release, migration in LAST_MIGRATIONS.items():
        migrated.manage("migrate", "durable", migration)
        assert migrated.read_schema() == released[release], f"after migrating to {release}"
