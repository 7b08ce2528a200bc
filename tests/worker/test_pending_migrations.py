"""A worker that starts beside `migrate` waits for it."""

import pytest
from django.db.migrations.recorder import MigrationRecorder

from django_durable.worker import startup
from django_durable.worker.signals import StopRequests
from django_durable.worker.startup import find_unapplied_migrations, wait_for_migrations

pytestmark = pytest.mark.django_db
MISSING = "sessions.0001_initial"


class Bell:
    """Somebody migrates while the worker waits."""

    def __init__(self, rows):
        self.rows, self.waits = rows, 0

    def wait(self, seconds):
        self.waits += 1
        self.rows.create(app="sessions", name="0001_initial")


@pytest.fixture
def applied():
    rows = MigrationRecorder.Migration.objects
    rows.filter(app="sessions", name="0001_initial").delete()
    return rows


def test_the_worker_continues_once_no_migration_is_missing(applied, caplog):
    assert find_unapplied_migrations("default") == [MISSING]
    requests = StopRequests()
    requests.wakeup = Bell(applied)
    wait_for_migrations("default", requests)
    assert requests.wakeup.waits == 1
    assert f"missing: {MISSING}" in caplog.text
    assert find_unapplied_migrations("default") == []


def test_the_worker_stops_waiting_for_migrations_after_a_timeout(applied, caplog):
    wait_for_migrations("default", StopRequests(), timeout=0)
    assert "migrations are missing" in caplog.text


def test_a_stop_request_ends_the_wait_for_migrations(applied):
    requests = StopRequests()
    requests.stop()
    wait_for_migrations("default", requests)
    assert find_unapplied_migrations("default") == [MISSING]


def test_a_separate_database_needs_only_the_migrations_of_this_app(applied, monkeypatch):
    monkeypatch.setattr(startup, "DEFAULT_DB_ALIAS", "another")
    assert find_unapplied_migrations("default") == []
