"""Adding, editing, triggering and pausing schedules in the admin."""

from __future__ import annotations

from datetime import UTC, date, datetime

import pytest
from django.contrib.auth.models import Permission, User

from django_durable import Status, control, schedules, workflow
from django_durable.models import Schedule, WorkflowStatus
from django_durable.payloads import serializer
from django_durable.schedules.firing import Scheduler

pytestmark = pytest.mark.django_db

LIST = "/admin/durable/schedule/"
FORM = {
    "name": "nightly",
    "workflow": "reports.night",
    "arguments": '{"shop": 7}',
    "cron": "0 3 * * *",
    "interval": "",
    "zone": "Asia/Tokyo",
    "catch_up": "latest",
    "jitter": "",
}


@pytest.fixture(autouse=True)
def _night():
    @workflow(name="reports.night", schedulable=True)
    def night(shop):
        return shop


def test_a_schedule_can_be_added_and_its_page_shows_when_it_runs(admin_client):
    response = admin_client.post(f"{LIST}add/", FORM)
    assert response.status_code == 302
    row = Schedule.objects.get()
    assert (row.workflow, row.cron, row.zone) == ("reports.night", "0 3 * * *", "Asia/Tokyo")
    page = admin_client.get(f"{LIST}nightly/change/").content.decode()
    assert "03:00:00 JST" in page
    assert "&quot;shop&quot;: 7" in page


def test_a_new_schedule_is_offered_the_projects_time_zone(admin_client, settings):
    admin_client.post(f"{LIST}add/", FORM)
    settings.TIME_ZONE = "Europe/Lisbon"
    for page, zone in {"add/": "Europe/Lisbon", "nightly/change/": "Asia/Tokyo"}.items():
        assert admin_client.get(f"{LIST}{page}").context["adminform"].form["zone"].value() == zone


def test_arguments_entered_in_the_schedule_form_cannot_refer_to_a_class(admin_client):
    arguments = serializer.encode({"shop": Status.SUCCESS}, "arguments", "json")
    response = admin_client.post(f"{LIST}add/", {**FORM, "arguments": arguments})
    assert "arguments" in response.context["adminform"].form.errors
    assert not Schedule.objects.exists()


def test_a_schedule_can_be_edited(admin_client):
    admin_client.post(f"{LIST}add/", FORM)
    response = admin_client.post(f"{LIST}nightly/change/", {**FORM, "cron": "", "interval": "15m"})
    assert response.status_code == 302
    row = Schedule.objects.get()
    assert (row.cron, row.interval.total_seconds()) == (None, 900)


@pytest.mark.parametrize(
    ("wrong", "told"),
    [
        ({"cron": "every day"}, "every day"),
        ({"cron": ""}, "needs a cron expression"),
        ({"interval": "1h"}, "mutually exclusive"),
        ({"zone": "Europe/Bonn"}, "Europe/Bonn"),
        ({"workflow": "os.system"}, "os.system"),
        ({"arguments": '{"other": 1}'}, "missing a required argument"),
        ({"arguments": "[1]"}, "an object"),
    ],
)
def test_the_form_refuses_an_invalid_schedule_with_the_reason(admin_client, wrong, told):
    response = admin_client.post(f"{LIST}add/", {**FORM, **wrong})
    assert response.status_code == 200
    assert told in str(response.context["adminform"].errors)
    assert not Schedule.objects.exists()


def test_the_actions_pause_resume_and_run_a_schedule(admin_client):
    admin_client.post(f"{LIST}add/", FORM)
    for action in ("pause", "resume", "run_now"):
        response = admin_client.post(LIST, {"action": action, "_selected_action": "nightly"}, follow=True)
        assert "nightly: " in str(list(response.context["messages"])[-1])
        assert (Schedule.objects.get().paused_at is not None) == (action == "pause")
    run = WorkflowStatus.objects.get()
    listed = admin_client.get(f"/admin/durable/workflowstatus/?schedule={run.schedule_name}")
    assert [row.pk for row in listed.context["cl"].result_list] == [run.pk]


def test_a_schedule_can_be_paused_and_triggered_from_its_page(admin_client):
    admin_client.post(f"{LIST}add/", FORM)
    for _label, address in admin_client.get(f"{LIST}nightly/change/").context["durable"]["buttons"]:
        assert admin_client.get(address).status_code == 405
        assert admin_client.post(address).status_code == 302
    assert Schedule.objects.get().paused_at is not None
    control.cancel(WorkflowStatus.objects.get().pk)
    assert ">Cancelled</span>" in admin_client.get(LIST).text


def test_a_schedule_declared_in_code_is_read_only(admin_client):
    schedules.set("nightly", "reports.night", cron="0 3 * * *", kwargs={"shop": 1})
    Schedule.objects.update(code_owned=True)
    assert admin_client.post(f"{LIST}nightly/change/", FORM).status_code == 403
    assert "declared in the code" in admin_client.get(f"{LIST}nightly/change/").content.decode()


def test_an_edit_keeps_the_positional_arguments_that_the_form_does_not_show(admin_client):
    """Arguments by position, and the type of a value that JSON does not have."""
    day = date(2026, 1, 2)
    schedules.set("nightly", "reports.night", cron="0 3 * * *", args=(day,))
    form = {**FORM, "arguments": "{}", "cron": "0 4 * * *"}
    assert admin_client.post(f"{LIST}nightly/change/", form).status_code == 302
    assert schedules.run_now("nightly").record.input == Schedule.objects.get().input
    assert "2026-01-02" in Schedule.objects.get().input


@pytest.mark.parametrize("rights", [["view_schedule"], ["view_schedule", "change_schedule"]])
def test_a_user_without_the_payload_permission_neither_sees_nor_erases_the_arguments(client, rights):
    schedules.set("nightly", "reports.night", cron="0 3 * * *", kwargs={"shop": "secret"})
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.set(Permission.objects.filter(codename__in=rights))
    client.force_login(user)
    response = client.get(f"{LIST}nightly/change/")
    assert response.status_code == 200
    assert "secret" not in response.content.decode()
    assert (client.post(f"{LIST}nightly/pause/").status_code == 403) == ("change_schedule" not in rights)
    client.post(f"{LIST}nightly/change/", {name: FORM[name] for name in FORM if name != "arguments"})
    assert "secret" in Schedule.objects.get().input


@pytest.mark.parametrize("page", [LIST, f"{LIST}nightly/change/"])
def test_a_schedule_that_skips_its_occurrences_shows_its_last_run_and_is_flagged(admin_client, page):
    admin_client.post(f"{LIST}add/", FORM)
    assert "Skipping" not in admin_client.get(page).text
    schedules.set("nightly", catch_up="none")
    last_run = datetime(2020, 3, 10, 12, tzinfo=UTC)
    Schedule.objects.update(starts_after=last_run, last_fired_at=last_run)
    Scheduler("default").run_once()
    text = admin_client.get(page).text
    assert "Skipping" in text
    assert "2020-03-10" in text
