"""A project's tests work without migrations, and its tests of tasks work on SQLite."""

import subprocess
import sys
from copy import deepcopy

import psycopg
import pytest
from django.apps import apps
from django.core.management import call_command
from django.db import connections
from django.test import override_settings

from django_durable.testing import drain
from tests.meta.tree import ROOT
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow

OBJECTS = """
SELECT pg_get_functiondef(oid) FROM pg_proc WHERE proname ~ '^durable_'
UNION SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname ~ '^durable_'
UNION SELECT relname FROM pg_class WHERE relkind = 'S' AND relname ~ '^durable_'
"""
ON_SQLITE = """
import django
from django.conf import settings
settings.configure(
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    INSTALLED_APPS=["django_durable"],
    TASKS={"default": {"BACKEND": "django_durable.tasks.ImmediateBackend"}},
)
django.setup()
from django.core.management import call_command
from django_durable import retrieve, schedule, send, step, workflow
from django_durable.tasks import task
from django_durable.testing import drain

@step(atomic=True)
def double(number):
    return 2 * number

@schedule(every=60, args=[1])
@task(max_attempts=3, timeout=60)
def job(number):
    return double(number)

@workflow
def flow(): ...

call_command("check")
call_command("migrate", verbosity=0)
print(job.enqueue(21).return_value)
calls = [flow.enqueue, flow.start, drain, lambda: send("id", 1), lambda: retrieve("id")]
for call in [*calls, lambda: call_command("run_queues")]:
    try:
        call()
    except Exception as error:
        print(error)
"""


@pytest.fixture(scope="module")
def unmigrated(django_db_setup, django_db_blocker):
    """Create another database as `pytest --nomigrations` does, and return its alias."""
    default = connections["default"]
    name = f"{default.settings_dict['NAME']}_unmigrated"
    no_migrations = dict.fromkeys(app.label for app in apps.get_app_configs())
    connections.settings["unmigrated"] = {**deepcopy(default.settings_dict), "NAME": name}
    with psycopg.connect(**default.get_connection_params(), autocommit=True) as db:
        db.execute(f'CREATE DATABASE "{name}"')
        try:
            with (
                django_db_blocker.unblock(),
                override_settings(MIGRATION_MODULES=no_migrations, DURABLE={"DATABASE": "unmigrated"}),
            ):
                for _ in range(2):  # The second time stands for --reuse-db.
                    call_command("migrate", database="unmigrated", run_syncdb=True, verbosity=0)
            yield "unmigrated"
        finally:
            connections["unmigrated"].close()
            del connections["unmigrated"], connections.settings["unmigrated"]
            db.execute(f'DROP DATABASE "{name}" WITH (FORCE)')


def read_objects(using):
    with connections[using].cursor() as cursor:
        cursor.execute(OBJECTS)
        return set(cursor.fetchall())


@pytest.mark.django_db(databases=["default", "unmigrated"])
def test_a_database_without_migrations_has_the_same_objects_and_executes_runs(unmigrated, settings):
    settings.DURABLE = {"DATABASE": unmigrated}
    assert read_objects(unmigrated) == read_objects("default")
    run = echo.enqueue(1)
    drain()
    assert run.result() == 1


def test_sqlite_supports_immediate_tasks_but_durable_calls_raise_a_clear_error():
    done = subprocess.run([sys.executable, "-c", ON_SQLITE], capture_output=True, text=True, cwd=ROOT)
    assert done.returncode == 0, done.stderr
    _, value, *errors = done.stdout.splitlines()
    assert value == "42"
    assert errors == [errors[0]] * 6
    assert "needs PostgreSQL" in errors[0]
