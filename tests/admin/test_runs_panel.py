"""The admin page of a model instance lists its runs, and each run links back to it."""

import json

import pytest
from django.contrib.auth.models import Permission, User

from django_durable import workflow
from tests.testapp.models import Customer, Order

pytestmark = pytest.mark.django_db

RUNS = "/admin/durable/workflowstatus/"


@pytest.fixture
def order():
    return Order.objects.create(customer=Customer.objects.create())


@pytest.fixture
def run(order):
    @workflow(name="fulfil", about="order")
    def fulfil(order):
        pass

    fulfil.using(id="unrelated").enqueue(None)
    return fulfil.using(id="related", about=order.customer).enqueue(order)


def log_in(client, *permissions):
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.set(Permission.objects.filter(codename__in=permissions))
    client.force_login(user)


def test_the_pages_of_a_model_instance_and_its_runs_link_to_each_other(client, order, run):
    log_in(client, "view_order", "view_workflowstatus")
    order_url, run_url = f"/admin/testapp/order/{order.pk}/change/", f"{RUNS}related/change/"
    list_url = f"{RUNS}?about=testapp.order%3A{order.pk}"
    for url, links in {order_url: [run_url, list_url], list_url: [run_url], run_url: [order_url]}.items():
        html = client.get(url).text
        assert [link for link in links if f'href="{link}' not in html] == []
        assert "unrelated" not in html


def test_the_panel_needs_the_permission_to_view_runs(client, order, run):
    log_in(client, "change_order")
    response = client.get(f"/admin/testapp/order/{order.pk}/change/")
    assert response.status_code == 200
    assert "fulfil" not in response.text


def test_the_link_from_a_run_to_an_instance_requires_permission_to_view_the_instance(client, order, run):
    log_in(client, "view_workflowstatus")
    html = client.get(f"{RUNS}related/change/").text
    assert f"testapp.order:{order.pk}" in html
    assert str(order) not in html


def test_a_deleted_row_is_shown_without_a_link(admin_client, order, run):
    Order.objects.all().delete()
    html = admin_client.get(f"{RUNS}related/change/").text
    assert f"testapp.order:{order.pk} was deleted" in html
    assert f"/admin/testapp/order/{order.pk}/" not in html


def test_the_add_page_of_a_model_has_no_runs_panel(admin_client):
    assert "durable-runs-panel" not in admin_client.get("/admin/testapp/order/add/").text


def test_run_again_with_another_instance_links_the_new_run_to_that_instance(admin_client, order, run):
    other = Order.objects.create(customer=order.customer)
    arguments = {"args": [{"$": "model", "v": ["testapp.Order", other.pk, "default"]}], "kwargs": {}}
    admin_client.post(f"{RUNS}related/again/", {"arguments": json.dumps(arguments)})
    assert (order.runs.count(), other.runs.count(), order.customer.runs.count()) == (1, 1, 2)
