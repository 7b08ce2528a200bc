from __future__ import annotations

from django_durable import workflow
from django_durable.testing import drain


def test_the_admin_shows_neither_secret_fields_nor_error_messages(load_page, settings, admin_client):
    settings.DURABLE = load_page("guides/privacy.md").DURABLE

    @workflow
    def pay(accounts):
        raise ValueError(accounts[0]["iban"])

    run = pay.enqueue([{"iban": "DE001234", "name": "Lovelace"}])
    drain()
    html = admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").content.decode()
    assert "Lovelace" in html
    assert "•••" in html
    assert "DE001234" not in html
