"""The list of workers says which queues each one serves."""

from datetime import timedelta

from django.core.management import call_command
from django.db.models.functions import Now

from django_durable import Status
from django_durable.worker.maintenance.recovery import Recovery
from tests.admin.runs import run_in
from tests.factories import ExecutorFactory


def test_the_admin_and_durable_status_show_a_workers_excluded_queues(admin_client, capsys):
    ExecutorFactory.create(excluded_queues=["mail"])
    assert "all except mail" in admin_client.get("/admin/durable/executor/").text
    call_command("durable_status")
    assert "all except mail" in capsys.readouterr().out


def test_the_worker_page_says_to_restart_run_queues_to_change_its_options(admin_client):
    worker = ExecutorFactory.create()
    assert "restart run_queues" in admin_client.get(f"/admin/durable/executor/{worker.pk}/change/").text


def test_the_list_shows_capacity_and_missed_heartbeats_and_finds_a_worker_by_its_name(admin_client):
    worker = ExecutorFactory.create(slots=12, async_slots=1000, heartbeat_at=Now() - timedelta(minutes=1))
    ExecutorFactory.create(hostname="other")
    response = admin_client.get("/admin/durable/executor/", {"q": str(worker), "refresh": 5})
    assert response.context["cl"].result_list == [worker]
    assert "of 12 slots" in response.text
    assert "No heartbeat" in response.text


def test_a_slot_count_of_one_is_not_pluralized(admin_client):
    ExecutorFactory.create(slots=1, async_slots=1)
    page = admin_client.get("/admin/durable/executor/").text
    assert "of 1 slot<" in page
    assert "and 1 async slot<" in page


def test_a_lost_worker_stays_listed_after_its_runs_were_recovered(admin_client, capsys):
    worker = ExecutorFactory.create(hostname="crashed", lost=True)
    run_in(Status.PENDING, worker=worker)
    Recovery("default", lease=30).run_once()
    assert admin_client.get("/admin/durable/executor/").context["cl"].result_list == []
    assert str(worker) in admin_client.get("/admin/durable/executor/").text
    call_command("durable_status")
    assert str(worker) in capsys.readouterr().out


def test_the_page_of_a_worker_that_is_gone_says_what_has_become_of_it(admin_client):
    lost, stopped = ExecutorFactory.create(hostname="crashed", lost=True), ExecutorFactory.create()
    told = {lost.pk: f"Worker {lost} was lost", stopped.pk: "no longer running"}
    run_in(Status.PENDING, worker=lost)
    stopped.delete()
    Recovery("default", lease=30).run_once()
    for key, text in told.items():
        assert text in admin_client.get(f"/admin/durable/executor/{key}/change/", follow=True).text
