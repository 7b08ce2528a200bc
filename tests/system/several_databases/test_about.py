"""A model instance and its runs can be in different databases."""

import pytest

from django_durable import Status
from django_durable.erasure import erase
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.system.several_databases.project import listener
from tests.testapp.models import Customer, Order

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]


def test_deleting_an_instance_cancels_its_runs_in_another_database_on_commit(
    admin_client, django_capture_on_commit_callbacks
):
    order = Order.objects.create(customer=Customer.objects.create())
    run = listener.using(about=order).enqueue()
    assert order.runs.using("second").get().id == run.id
    assert (
        f"{run.id}/change/?database=second"
        in admin_client.get(f"/admin/testapp/order/{order.pk}/change/").text
    )

    with django_capture_on_commit_callbacks(execute=True):
        order.delete()
        assert run.status == Status.ENQUEUED
    assert run.status == Status.CANCELLED


def test_an_erasure_covers_every_database():
    ada, bob = Customer.objects.create(), Customer.objects.create()
    for queue in ("bulk", "mail"):
        listener.using(about=ada, queue=queue).enqueue()
    other = listener.using(about=bob).enqueue()
    drain()
    erasure = erase(ada)
    drain()
    assert erasure.result(timeout=0) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert WorkflowStatus.objects.using("second").get(status=Status.WAITING).pk == other.id
