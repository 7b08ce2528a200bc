"""If the default database isn't PostgreSQL, another can hold the runs without a router."""

import pytest
import subprocess
import sys
from pathlib import Path

pytestmark = pytest.mark.slow

PROJECT = """
from django.conf import settings
lite = {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}
elsewhere = {"ENGINE": "django.db.backends.postgresql", "NAME": "workflows"}
settings.configure(
    DATABASES={"default": lite, "workflows": elsewhere},
    INSTALLED_APPS=["django.contrib.contenttypes", "django_durable"],
    DURABLE={"DATABASE": "workflows"},
    SECRET_KEY="for tests only",
)
import django
django.setup()
from django.core.management import call_command
from django.db import connection
call_command("migrate", verbosity=0)
print(*connection.introspection.table_names())
"""


def test_migrate_creates_no_durable_tables_in_a_database_other_than_postgresql():
    root = Path(__file__).parents[2]
    done = subprocess.run([sys.executable, "-c", PROJECT], capture_output=True, text=True, cwd=root)
    assert done.stdout.split() == ["django_content_type", "django_migrations"], done.stderr
