import pytest

from django_durable import recv, sleep, workflow
from django_durable.erasure import erase
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift
from tests.testapp.models import Customer, Order

pytestmark = pytest.mark.slow


def test_the_admin_shows_neither_secret_fields_nor_error_messages(load_page, settings, admin_client):
    page = load_page("production/sensitive-data.md")
    page.run_snippet("REDACT")
    settings.DURABLE = page.DURABLE

    @workflow
    def pay(accounts, iban):
        raise ValueError(accounts[0]["iban"])

    run = pay.enqueue([{"iban": "DE001234", "name": "Lovelace"}], "DE001234")
    drain()
    html = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").content.decode()
    assert "Lovelace" in html
    assert "•••" in html
    assert "DE001234" not in html


def test_erasing_a_person_deletes_all_runs_about_them(db):
    person = Order.objects.create(customer=Customer.objects.create())

    @workflow
    def child(name):
        recv("never")

    @workflow(on_failure=workflow(name="handler")(lambda run: sleep(30)))
    def parent(name):
        child(name)

    parent.using(about=person).enqueue("Lovelace")
    drain()
    erasure = erase(person)
    for _ in range(2):
        drain()
        shift(61)
    drain()
    assert [run.id for run in WorkflowStatus.objects.all()] == [erasure.id]
