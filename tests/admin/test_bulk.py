"""Commands on all that a list shows: a question first, then a background run on a set that is fixed."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.contrib.admin.models import LogEntry
from django.urls import reverse

from django_durable.admin import bulk_changes, confirm_page
from django_durable.database.statements import ClockTimestamp
from django_durable.models import WorkflowStatus
from django_durable.statuses import Status
from tests.factories import ExecutorFactory, QueueFactory, WorkflowFactory

pytestmark = pytest.mark.django_db

LIST = "/admin/durable/workflowstatus/"


def ask(client, command, **filters):
    address = reverse("admin:durable_workflowstatus_ask", args=[command], query=filters or None)
    return client.get(address, follow=True)


def failed(count, **columns):
    return WorkflowFactory.create_batch(count, status=Status.ERROR, **columns)


def statuses(**filters):
    return sorted(set(WorkflowStatus.objects.filter(**filters).values_list("status", flat=True)))


@pytest.fixture
def _few_at_once(monkeypatch):
    """As if three runs were many."""
    monkeypatch.setattr(confirm_page, "AT_ONCE", 2)
    monkeypatch.setattr(bulk_changes, "BATCH", 2)


def test_the_question_says_in_words_which_and_how_many(admin_client):
    failed(3, queue="mail")
    WorkflowFactory(status=Status.SUCCESS, queue="mail")
    html = ask(admin_client, "retry", queue="mail").content.decode()
    assert "queue &#x27;mail&#x27;" in html
    assert "Retry: 3 runs" in html
    assert "1 other run is left as it is" in html
    assert statuses(queue="mail") == [Status.ERROR, Status.SUCCESS]


def test_a_list_without_a_filter_is_never_changed(admin_client):
    failed(1)
    response = ask(admin_client, "retry")
    assert response.request["PATH_INFO"] == LIST
    assert "Filter the list first" in response.content.decode()


def test_what_failed_after_the_question_is_not_touched(admin_client):
    failed(2)
    address = ask(admin_client, "retry", status="ERROR").context["address"]
    late = WorkflowFactory(status=Status.ERROR, updated_at=ClockTimestamp() + timedelta(seconds=1))
    admin_client.post(address)
    assert statuses(pk=late.pk) == [Status.ERROR]
    assert WorkflowStatus.objects.filter(status=Status.ENQUEUED).count() == 2


@pytest.mark.usefixtures("_few_at_once")
def test_many_are_changed_by_a_run_that_shows_how_far_it_is(admin_client, drain):
    ExecutorFactory()
    QueueFactory(name="mail")
    failed(5, queue="mail")
    WorkflowFactory(status=Status.SUCCESS, queue="mail")
    response = admin_client.post(ask(admin_client, "cancel", queue="mail").context["address"], follow=True)
    assert not WorkflowStatus.objects.filter(status=Status.CANCELLED).exists()
    run = WorkflowStatus.objects.get(name=bulk_changes.NAME)
    assert response.request["PATH_INFO"] == reverse("admin:durable_workflowstatus_change", args=[run.pk])
    assert LogEntry.objects.get().object_id == run.pk


@pytest.mark.usefixtures("_few_at_once")
def test_the_run_changes_each_of_them_once_and_counts_the_others(admin_client, drain):
    ExecutorFactory()
    QueueFactory(name="mail", paused_at=ClockTimestamp())
    runs = [WorkflowFactory(status=Status.ENQUEUED, queue="mail") for _ in range(5)]
    WorkflowFactory(status=Status.SUCCESS, queue="mail")
    admin_client.post(ask(admin_client, "cancel", queue="mail").context["address"])
    drain()
    assert statuses(pk__in=[run.pk for run in runs]) == [Status.CANCELLED]
    page = admin_client.get(
        reverse(
            "admin:durable_workflowstatus_change",
            args=[WorkflowStatus.objects.get(name=bulk_changes.NAME).pk],
        )
    )
    progress = page.context["durable"]["progress"]
    assert (progress.changed, dict(progress.left), progress.percent) == (5, {"SUCCESS": 1}, 100)


def test_the_run_goes_where_a_worker_takes_it(db):
    QueueFactory(name="mail")
    ExecutorFactory(queues=["mail"])
    assert bulk_changes._queue("default") == "mail"


@pytest.mark.parametrize("address", ["ask/nonsense/", "ask/delete/"])
def test_a_command_that_there_is_not_is_not_found(admin_client, address):
    assert admin_client.get(f"{LIST}{address}?status=ERROR").status_code == 404
