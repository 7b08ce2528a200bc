"""A run loads its model instances from the database that takes their writes."""

import random

import pytest
from django.db import connections

from django_durable import Status, control, send, step, workflow, workflow_id
from django_durable.exceptions import InvalidOption, NotSerializable
from django_durable.testing import drain
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]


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


class WritesToDefault:
    def db_for_write(self, model, **hints):
        return "default" if model is Ledger else None


class ReplicaOutsideJobs(WritesToDefault):
    def db_for_read(self, model, **hints):
        return random.choice(["second", "third"]) if model is Ledger and workflow_id() is None else None


@step
def read_amount(row):
    return row.amount


@step
def find_in_second():
    return Ledger.objects.using("second").get()


@workflow
def report(row=None):
    return read_amount(find_in_second() if row is None else row)


@pytest.fixture
def other_row():
    Ledger.objects.create(pk=1, amount=5)
    return Ledger.objects.using("second").create(pk=1, amount=9)


def test_a_row_that_the_routers_would_save_to_another_database_is_refused(settings, other_row):
    settings.DATABASE_ROUTERS = [WritesToDefault(), *settings.DATABASE_ROUTERS]
    run = report.enqueue()
    with pytest.raises(NotSerializable, match="from the database 'second'"):
        report.enqueue(other_row)
    with pytest.raises(NotSerializable, match="from the database 'second'"):
        send(run.id, [other_row])
    with pytest.raises(InvalidOption, match="from the database 'second'"):
        report.using(about=other_row)
    drain()
    with pytest.raises(NotSerializable, match="the result of step 'find_in_second'"):
        run.result(timeout=0)


def test_rows_of_two_databases_stay_apart_if_each_is_saved_to_its_own(other_row):
    runs = [report.enqueue(row) for row in (other_row, Ledger.objects.get())]
    drain()
    assert [run.result(timeout=0) for run in runs] == [9, 5]


def test_a_stored_row_is_not_replaced_after_the_routers_have_changed(settings, other_row):
    run = report.enqueue(other_row)
    routers = settings.DATABASE_ROUTERS
    settings.DATABASE_ROUTERS = [WritesToDefault(), *routers]
    drain()
    assert run.status == Status.DELAYED
    settings.DATABASE_ROUTERS = routers
    control.set_delay(run.id, delay=0)
    drain()
    assert run.result(timeout=0) == 9


@pytest.mark.parametrize("is_mirror", [False, True])
def test_a_replica_is_known_by_the_routers_reads_or_as_a_mirror(settings, monkeypatch, other_row, is_mirror):
    if is_mirror:
        monkeypatch.setitem(connections.settings["second"]["TEST"], "MIRROR", "default")
    router = WritesToDefault() if is_mirror else ReplicaOutsideJobs()
    settings.DATABASE_ROUTERS = [router, *settings.DATABASE_ROUTERS]
    runs = [report.enqueue(other_row), report.enqueue()]
    drain()
    monkeypatch.undo()  # The test's cleanup skips mirrors.
    assert [run.result(timeout=0) for run in runs] == [5, 5]
