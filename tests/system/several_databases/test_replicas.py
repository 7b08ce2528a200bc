"""A run loads its model instances from the database that takes their writes."""

from __future__ import annotations

import pytest

from django_durable import step, workflow
from django_durable.testing import drain
from tests.testapp.models import Ledger

pytestmark = pytest.mark.django_db(databases=["default", "second"])


class Replica:
    def db_for_read(self, model, **hints):
        return "second" if model is Ledger else None

    def db_for_write(self, model, **hints):
        return "default" if model is Ledger else None


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("is_argument", [False, True])
def test_an_instance_that_was_read_from_a_replica_is_loaded_from_the_primary(settings, is_async, is_argument):
    settings.DATABASE_ROUTERS = [Replica(), *settings.DATABASE_ROUTERS]
    Ledger.objects.using("second").create(pk=1, amount=0)
    Ledger.objects.create(pk=1, amount=5)

    @step
    def read(row):
        return row.amount

    @step
    async def aread(row):
        return row.amount

    @step
    def find():
        return Ledger.objects.get()

    @workflow(name="replicas.read")
    def body(row):
        return (aread if is_async else read)(row if is_argument else find())

    run = body.enqueue(Ledger.objects.get())
    drain()
    assert run.result(timeout=0) == 5
