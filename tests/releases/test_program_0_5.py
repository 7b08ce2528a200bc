"""The program against 0.5.0: renamed models and erasure. Leave it as it is."""

from __future__ import annotations

from unittest.mock import patch

import pytest

import django_durable as durable
from django_durable import control, erasure, exceptions, workflow
from django_durable.models import Queue
from django_durable.testing import drain
from tests.testapp.models import Customer

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]


@workflow
def echo(value):
    return value


@workflow(about="customer")
def onboard(customer):
    return durable.recv()


def test_a_row_of_a_renamed_model_is_loaded_once_its_old_label_is_mapped(settings):
    customer = Customer.objects.create()
    with patch.object(Customer._meta, "object_name", "Client"):
        run = echo.enqueue(customer)
    with pytest.raises(exceptions.UnknownModel, match=r"testapp\.Client"):
        run.arguments()["value"].refresh_from_db()

    settings.DURABLE = {"RENAMED_MODELS": {"testapp.Client": "testapp.Customer"}}
    drain()
    assert run.result() == customer


def test_an_erasure_deletes_a_person_and_their_runs():
    Queue.objects.set("privacy")
    person, other = Customer.objects.create(), Customer.objects.create()
    onboard.enqueue(person)
    kept, mail = onboard.enqueue(other), echo.enqueue("ann@example.com")
    drain()

    job = erasure.erase(person, runs=[mail], queue="privacy")
    drain("privacy")

    assert job.result() == erasure.Report(erased=2, kept={}, row_deleted=True)
    assert Customer.objects.get() == other
    assert {row.id for row in control.list_workflows()} == {kept.id, job.id}
