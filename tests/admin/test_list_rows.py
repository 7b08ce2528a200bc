"""The list of runs shows each run's arguments, related rows, parent and timing."""

from datetime import timedelta

import pytest
from django.db.models import F

from django_durable import Status, recv, send, workflow
from django_durable.admin.runs import sidebar
from django_durable.models import Executor, WorkflowStatus
from django_durable.testing import drain
from tests.admin.runs import run_in
from tests.factories import ExecutorFactory

pytestmark = pytest.mark.django_db

LIST = "/admin/durable/workflowstatus/"


def read_rows(client, **filters):
    return {run.name: run.cells for run in client.get(LIST, filters).context["cl"].result_list}


def test_a_child_run_is_listed_with_its_links_unless_only_top_level_runs_are_shown(admin_client, admin_user):
    child = workflow(name="child", priority=3)(lambda: None)
    rows = [admin_user, f"acme/auth.user:{admin_user.pk}"]
    parent = workflow(name="parent")(lambda: child()).using(about=rows).enqueue()
    drain()
    shown = read_rows(admin_client)["child"].context
    assert f"{LIST}{parent.id}/change/" in shown
    assert shown.count(f"/admin/auth/user/{admin_user.pk}/change/") == 1  # not for the other tenant's row
    assert "priority 3" in shown
    assert list(read_rows(admin_client, level="top")) == ["parent"]


def test_a_running_run_shows_its_step_and_its_worker(admin_client):
    run = run_in(Status.PENDING, worker=ExecutorFactory())
    Executor.objects.update(hostname="web-1", steps={run.pk: [[1, "upload", 30]]})
    assert "upload on web-1" in read_rows(admin_client)[run.name].summary


def test_the_displayed_wait_time_includes_only_time_spent_in_the_queue(admin_client):
    workflow(name="quick")(lambda: None).enqueue()
    patient = workflow(name="patient")(lambda: recv()).enqueue()
    drain()
    WorkflowStatus.objects.update(created_at=F("created_at") - timedelta(days=2))
    send(patient, True)
    drain()
    rows = read_rows(admin_client)
    assert "waited 2 d" in rows["quick"].time
    assert "waited" not in rows["patient"].time


def test_the_workflow_filter_lists_project_workflows_first(admin_client, monkeypatch):
    monkeypatch.setattr(sidebar, "MAX_CHOICES", 1000)  # The test modules declare more than a hundred.
    workflow(name="zebra")(lambda: None)
    html = admin_client.get(LIST).text
    assert html.index("name=zebra") < html.index("name=django_durable.undo")
