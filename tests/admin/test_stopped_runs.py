"""The admin shows runs that have stopped at changed arguments or a broken rule, and lets them continue."""

from html import unescape

import pytest
from django.contrib.auth.models import Permission, User
from django.urls import reverse

from django_durable import Status, control, workflow
from django_durable.admin.runs import bulk
from django_durable.runs.stats import count_statuses
from django_durable.testing import advance, drain
from tests.factories import ExecutorFactory
from tests.support.run_page import page, shown
from tests.support.stopped_runs import declare_with_undo, refuse_step, stop_at_changed_arguments

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

LIST = "/admin/durable/workflowstatus/"
WARNING = "won't execute again"


def text(response):
    assert response.status_code == 200
    return unescape(response.content.decode())


def problems(client):
    ExecutorFactory()
    response = client.get("/admin/durable/")
    return next(each["durable"] for each in response.context if "durable" in each)["problems"]


def test_the_page_of_a_run_shows_the_line_and_asks_before_it_accepts(admin_client):
    (run,) = stop_at_changed_arguments()
    assert "stopped_runs.py:" in text(admin_client.get(page(run)))
    button = shown(admin_client, run)["buttons"][0]
    assert (button.name, button.asks) == ("accept", True)
    assert all(
        words in text(admin_client.get(button.address)) for words in ("'greet'", "Changed: text", WARNING)
    )
    admin_client.post(button.address, {"reason": "a typo"})
    drain()
    assert run.result() == "Helo"
    (entry,) = shown(admin_client, run)["activity"]
    assert (entry.text, entry.by, entry.reason) == ("Accepted the new arguments of greet", "admin", "a typo")
    assert "This is not possible" in text(admin_client.get(button.address))


@pytest.mark.parametrize("at_once", [100, 1], ids=["at once", "in the background"])
def test_a_group_is_accepted_even_if_workers_try_its_runs_meanwhile(admin_client, monkeypatch, at_once):
    monkeypatch.setattr(bulk, "AT_ONCE", at_once)
    group = stop_at_changed_arguments(count=2)
    (other,) = stop_at_changed_arguments(name="refund")
    first, _second = problems(admin_client)
    listed = admin_client.get(first.runs.url).context
    assert listed["cl"].result_count == 2
    assert "Accept arguments" in dict(listed["durable_commands"])
    question = admin_client.get(first.button[1])
    assert all(words in text(question) for words in ("of 2 runs", "'greet'", "Changed: text", WARNING))
    control.set_delay(group, delay=0)
    drain()
    admin_client.post(question.context["address"])
    drain()
    assert [run.status for run in (*group, other)] == [Status.SUCCEEDED, Status.SUCCEEDED, Status.DELAYED]


def test_the_action_for_selected_runs_asks_first(admin_client):
    run, other = stop_at_changed_arguments(count=2)
    form = {"action": "accept", "_selected_action": [run.id]}
    assert WARNING in text(admin_client.post(LIST, form))
    drain()
    assert run.status == Status.DELAYED
    admin_client.post(LIST, form | {"confirmed": "yes"})
    drain()
    assert (run.status, other.status) == (Status.SUCCEEDED, Status.DELAYED)


def test_a_viewer_sees_the_group_but_no_button(client):
    (run,) = stop_at_changed_arguments()
    viewer = User.objects.create_user("viewer", is_staff=True)
    viewer.user_permissions.set(Permission.objects.filter(codename="view_workflowstatus"))
    client.force_login(viewer)
    assert [row.button for row in problems(client)] == [None]
    advice = text(client.get(page(run)))
    assert ("stopped_runs.py" in advice, "Helo" in advice) == (True, False)


def test_a_refused_step_has_no_start_time_but_a_button(admin_client):
    run, attempts, repair = refuse_step()
    ExecutorFactory()
    for address in (page(run), LIST, "/admin/durable/"):
        content = text(admin_client.get(address))
        assert "breaks a rule (UnsavedChanges)" in content
        assert "Start now" in content
    assert "Scheduled for" not in dict(shown(admin_client, run)["details"])
    repair()
    (row,) = problems(admin_client)
    admin_client.post(row.button[1])
    drain()
    assert (run.status, len(attempts)) == (Status.SUCCEEDED, 2)


def test_a_run_that_is_refused_in_a_retry_shows_no_next_attempt(admin_client):
    failures = [ConnectionError()]

    @workflow(name="child", max_attempts=3)
    def child():
        if failures:
            raise failures.pop()
        User.objects.count()

    parent = declare_with_undo(lambda: child()).enqueue()
    advance(600)
    (run,) = control.list_workflows(parent=parent)
    assert [each.title for each in shown(admin_client, run)["problems"]] == ["The run has stopped"]
    assert shown(admin_client, run)["buttons"][0].name == "start_now"
    assert control.counts(status="retrying") == {}
    assert count_statuses("default", 10)["retrying"].number == 0
    assert "breaks a rule (NeedsStep)" in text(admin_client.get(page(parent)))
    address = reverse("admin:durable_workflowstatus_do", args=[run.id, "accept"])
    assert "has not stopped at changed arguments" in text(admin_client.get(address))
