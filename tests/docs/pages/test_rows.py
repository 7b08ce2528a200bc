from __future__ import annotations

import pytest
from django.apps import apps
from django.contrib.admin import AdminSite
from django.db import connection

from django_durable import Status


@pytest.fixture
def page(load_page, monkeypatch):
    """The page, with its model as part of an installed app and in a table."""
    config = apps.get_app_config("sessions")
    with monkeypatch.context() as patch:
        patch.setattr(apps, "get_containing_app_config", lambda name: config)
        page = load_page("guides/rows.md")
    with connection.schema_editor() as editor:
        editor.create_model(page.Order)
    yield page
    del config.models["order"]
    apps.clear_cache()


def test_an_order_lists_its_runs_and_deleting_it_cancels_them(page, admin_user, rf):
    order = page.Order.objects.create()
    page.run_snippet("using(about=user)", order=order, user=admin_user)
    assert list(page.unfinished) == page.users_runs != []
    assert not page.troubled

    request = rf.get("/")
    request.user = admin_user
    response = page.OrderAdmin(page.Order, AdminSite()).change_view(request, str(order.pk))
    assert [run["name"] for run in response.context_data["durable_panels"][0]["runs"]] == [page.fulfil.name]

    page.Order.objects.all().delete()
    assert order.runs.get().status == Status.CANCELLED
