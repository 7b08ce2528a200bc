"""Batches of rows that are in another database than their run."""

import pytest
from django.apps import apps
from django.core.management import CommandError
from django.db import connection
from django.db.migrations.state import ProjectState
from django.db.models import F

from django_durable import in_batches, step, workflow
from django_durable.admin import enqueue_selection
from django_durable.exceptions import InvalidOption
from django_durable.operations import StartBackfill
from django_durable.testing import drain
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]


def add(rows):
    rows.update(amount=F("amount") + 1)


def declare(*, atomic, queue="bulk"):
    @workflow(name="test.fill", queue=queue)
    def fill(selection=None):
        return in_batches(selection or Ledger.objects.all(), step(atomic=atomic)(add))

    Ledger.objects.create(amount=0)
    return fill


def test_an_atomic_step_cannot_change_rows_in_another_database():
    run = declare(atomic=True).enqueue()
    drain()
    with pytest.raises(InvalidOption, match="'default' and the run is in 'second'"):
        run.result(timeout=0)
    assert Ledger.objects.get().amount == 0


def test_a_non_atomic_step_can_change_rows_in_another_database():
    fill = declare(atomic=False)
    fill.enqueue()
    enqueue_selection(fill, Ledger.objects.all())
    drain()
    assert Ledger.objects.get().amount == 2


def test_in_batches_does_not_read_primary_keys_from_a_replica(settings):
    class Replica:
        def db_for_read(self, model, **hints):
            return "second" if model is Ledger else None

    settings.DATABASE_ROUTERS = [Replica(), *settings.DATABASE_ROUTERS]
    run = declare(atomic=True, queue="default").enqueue()
    drain()
    assert run.result(timeout=0) == 1


def test_a_migration_cannot_start_a_run_in_another_database():
    declare(atomic=False)
    state = ProjectState.from_apps(apps)
    with pytest.raises(CommandError, match="its queue is not"), connection.schema_editor() as editor:
        StartBackfill("ledger", "test.fill").database_forwards("testapp", editor, state, state)
