"""Pausing and resuming a workflow in the admin."""

import re
from html import unescape

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import Permission, User
from django.core.management import call_command

from django_durable import Status, control, sleep, step, workflow
from django_durable.testing import drain, shift
from tests.factories import ExecutorFactory, WorkflowFactory

pytestmark = pytest.mark.django_db

PAUSES = "/admin/durable/queue/pauses/"
PAGES = ["/admin/durable/", "/admin/durable/workflowstatus/run/change/"]
NAME = "shop/<sync> & more"


@pytest.fixture(autouse=True)
def run():
    workflow(name=NAME)(lambda: None).using(id="run").enqueue()


@pytest.mark.parametrize("page", [*PAGES, PAUSES])
def test_admin_pages_show_a_paused_workflow_with_a_button_to_resume_it(admin_client, page):
    assert PAUSES in admin_client.get(page).text
    admin_client.post(PAUSES, {"name": NAME})
    (resume,) = re.findall(rf'action="({PAUSES}\?resume[^"]+)"', admin_client.get(page).text)
    admin_client.get(unescape(resume))
    assert drain() == 0
    assert admin_client.post(unescape(resume), {"back": page}).url == page
    assert drain() == 1
    assert LogEntry.objects.filter(object_repr=NAME).count() == 2


@pytest.mark.parametrize("name", ["", "typo", "a\0b", "x" * 1000])
def test_pausing_an_unknown_workflow_is_rejected(admin_client, name):
    response = admin_client.post(PAUSES, {"name": name})
    assert [message.level_tag for message in response.context["messages"]] == ["error"]


def test_pausing_a_workflow_requires_the_permission_to_pause_queues(client):
    user = User.objects.create(username="viewer", is_staff=True)
    user.user_permissions.set(Permission.objects.filter(codename__startswith="view_"))
    client.force_login(user)
    assert client.post(PAUSES, {"name": NAME}).status_code == 403
    assert control.pause_workflows(NAME) == 1
    for page in PAGES:
        text = client.get(page).text
        assert "is paused" in text
        assert PAUSES not in text


def page_of(client, run_id):
    return unescape(client.get(f"/admin/durable/workflowstatus/{run_id}/change/").text)


@pytest.mark.parametrize("page", [*PAGES, PAUSES, "/admin/durable/workflowstatus/"])
def test_a_pause_is_not_shown_as_a_fault(admin_client, page):
    ExecutorFactory()
    control.pause_workflows(NAME)
    control.pause("default")
    text = admin_client.get(page).text
    assert "is paused" in text
    assert not re.search("Needs attention|needs-somebody|durable-alarm|[Rr]esume the", text)


def test_a_run_that_is_still_executing_is_shown_as_paused(admin_client, capsys):
    WorkflowFactory(id="busy", name=NAME, status=Status.PENDING, executor_id=ExecutorFactory().pk)
    WorkflowFactory(id="ended", name=NAME)
    assert "Pause workflow" in page_of(admin_client, "busy")
    for command in (
        ["durable_workflows", "pause", NAME],
        ["durable_status"],
        ["durable_runs", "show", "busy"],
    ):
        call_command(*command)
        output = capsys.readouterr().out
        assert "paused" in output
        assert "run is still executing" in output
        assert "Needs attention" not in output
    assert "1 run is still executing" in admin_client.get("/admin/durable/").text
    assert "is paused" in page_of(admin_client, "busy")
    assert "is waiting" not in page_of(admin_client, "busy")
    assert "Pause workflow" not in page_of(admin_client, "busy") + page_of(admin_client, "ended")


def test_a_pause_affects_runs_that_sleep_or_retry(admin_client):
    @step(max_attempts=2, interval=60)
    def fail():
        raise ConnectionError

    job = workflow(name="shop.job")(lambda fails: fail() if fails else sleep(3600))
    retrying, _sleeping = job.enqueue(True), job.enqueue(False)
    drain()
    job.enqueue(False)
    job.using(delay=3600).enqueue(False)
    ExecutorFactory()
    control.pause_workflows("shop.job")
    (row,) = admin_client.get("/admin/durable/").context["durable"]["problems"]
    assert row.runs.number == admin_client.get(row.runs.url).context["cl"].result_count == 4
    assert "if the pause is over" in page_of(admin_client, retrying.id)
    shift(120)
    assert "after the pause" in page_of(admin_client, retrying.id)


def test_the_pause_page_suggests_the_full_name_and_lists_the_projects_names_first(admin_client):
    workflow(name="shop.workflows.newsletter")(lambda: None)
    response = admin_client.post(PAUSES, {"name": "newsletter"})
    (message,) = response.context["messages"]
    assert "shop.workflows.newsletter" in str(message)
    names = response.context["names"]
    assert names.index("shop.workflows.newsletter") < names.index("django_durable.undo")
    assert "keep counting" in response.text
