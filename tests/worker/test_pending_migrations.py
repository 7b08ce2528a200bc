"""A worker that starts beside `migrate` waits for it."""

from __future__ import annotations

import pytest
from django.db.migrations.recorder import MigrationRecorder

from django_durable.worker import pending_migrations
from django_durable.worker.pending_migrations import await_migrations, pending
from django_durable.worker.stop_signals import StopRequests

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


def test_it_goes_on_once_none_is_missing(applied, caplog):
    assert pending("default") == [MISSING]
    requests = StopRequests()
    requests.wakeup = Bell(applied)
    await_migrations("default", requests)
    assert requests.wakeup.waits == 1
    assert f"missing: {MISSING}" in caplog.text
    assert pending("default") == []


def test_it_does_not_wait_for_ever(applied, caplog):
    await_migrations("default", StopRequests(), longest=0)
    assert "nobody migrated" in caplog.text


def test_who_is_asked_to_stop_waits_no_more(applied):
    requests = StopRequests()
    requests.stop()
    await_migrations("default", requests)
    assert pending("default") == [MISSING]


def test_a_database_of_its_own_needs_only_the_tables_of_this_app(applied, monkeypatch):
    monkeypatch.setattr(pending_migrations, "DEFAULT_DB_ALIAS", "another")
    assert pending("default") == []
