"""Commands report unapplied migrations."""

import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder

from django_durable.management.base import missing_migrations

pytestmark = pytest.mark.django_db


def test_a_worker_does_not_start_with_unapplied_migrations():
    assert missing_migrations("default") == []
    recorded = MigrationRecorder.Migration.objects.filter(app="durable").order_by("name").last()
    recorded.delete()
    with pytest.raises(CommandError, match=rf"{recorded.name} is missing\): run `manage.py migrate`"):
        call_command("run_queues", "--burst")


def test_before_the_first_migrate_a_worker_does_not_claim_that_the_tables_are_old():
    MigrationRecorder.Migration.objects.filter(app="durable").delete()
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE durable_queue RENAME TO other_queue")
    with pytest.raises(CommandError, match="isn't migrated"):
        call_command("run_queues", "--burst")


def test_tables_created_without_migrations_are_not_reported_as_unmigrated():
    MigrationRecorder.Migration.objects.filter(app="durable").delete()
    assert missing_migrations("default") == []


def test_a_command_suggests_migrate_when_a_table_is_missing():
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE durable_limit RENAME TO durable_limit_of_old")
    with pytest.raises(CommandError, match=r"run `manage\.py migrate`"):
        call_command("durable_limits", "list")
