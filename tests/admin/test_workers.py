"""The list of workers says which queues each one serves."""

from __future__ import annotations

from django.core.management import call_command

from tests.factories import ExecutorFactory


def test_the_admin_and_the_command_name_the_queues_that_a_worker_leaves_out(admin_client, capsys):
    ExecutorFactory.create(excluded_queues=["mail"])
    assert "all but mail" in admin_client.get("/admin/durable/executor/").text
    call_command("durable_status")
    assert "all but mail" in capsys.readouterr().out


def test_the_page_of_a_worker_says_how_to_change_it(admin_client):
    worker = ExecutorFactory.create()
    assert "restart run_queues" in admin_client.get(f"/admin/durable/executor/{worker.pk}/change/").text
