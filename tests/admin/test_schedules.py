"""Adding, editing, triggering and pausing schedules in the admin."""

import json
import re
from datetime import UTC, date, datetime
from html import unescape

import pytest
from django.contrib.auth.models import Permission, User

from django_durable import Status, control, schedules, workflow
from django_durable.exceptions import InvalidSchedule
from django_durable.models import Executor, Schedule, WorkflowStatus
from django_durable.payloads import serializer
from django_durable.schedules.firing import Scheduler
from django_durable.testing import drain
from tests.admin.rendered_forms import RenderedForm, list_messages
from tests.factories import ExecutorFactory

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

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


def test_a_schedule_without_a_zone_gets_the_projects(admin_client, settings):
    settings.TIME_ZONE = "Europe/Lisbon"
    admin_client.post(f"{LIST}add/", {**FORM, "zone": ""})
    assert Schedule.objects.get().zone == "Europe/Lisbon"


def test_arguments_entered_in_the_schedule_form_cannot_refer_to_a_class(admin_client):
    arguments = serializer.encode({"shop": Status.SUCCESS}, "arguments", "json")
    response = admin_client.post(f"{LIST}add/", {**FORM, "arguments": arguments})
    assert "arguments" in response.context["adminform"].form.errors
    assert not Schedule.objects.exists()


def test_a_schedule_can_be_edited(admin_client):
    admin_client.post(f"{LIST}add/", FORM)
    response = admin_client.post(
        f"{LIST}nightly/change/", {**FORM, "cron": "", "interval": "15m", "zone": ""}
    )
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
        ({"arguments": "shop=7"}, "an object"),
        ({"arguments": '"\\ud800"'}, "an object"),
        ({"positional": "7"}, "a list"),
        ({"cron": "", "interval": "1d"}, "follow a time zone"),
        ({"cron": "", "zone": "", "interval": "soon"}, "not a duration"),
        ({"cron": "", "zone": "", "interval": "-5"}, "longer than zero"),
        ({"cron": "", "zone": "", "interval": "500ms"}, "at least one second"),
        ({"jitter": "-5"}, "longer than zero"),
        ({"name": "a\tb"}, "schedule name"),
    ],
)
def test_the_form_refuses_an_invalid_schedule_with_the_reason(admin_client, wrong, told):
    response = admin_client.post(f"{LIST}add/", {**FORM, **wrong})
    assert response.status_code == 200
    ((error,),) = response.context["adminform"].errors.values()
    assert told in error
    assert not Schedule.objects.exists()


def test_the_actions_pause_resume_and_run_a_schedule(admin_client):
    admin_client.post(f"{LIST}add/", FORM)
    for action in ("pause", "resume", "run_now"):
        response = admin_client.post(LIST, {"action": action, "_selected_action": "nightly"}, follow=True)
        assert "chedule 'nightly' " in str(list(response.context["messages"])[-1])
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
    assert "Nothing was changed." in admin_client.post(f"{LIST}nightly/change/", FORM, follow=True).text
    assert "declared in the code" in admin_client.get(f"{LIST}nightly/change/").content.decode()


def test_an_edit_keeps_the_arguments_that_were_not_submitted(admin_client):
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
    client.post(f"{LIST}nightly/change/", FORM)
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


def test_the_form_shows_the_options_and_arguments_and_keeps_them_for_another_workflow(admin_client):
    first = workflow(name="reports.first", schedulable=True)(lambda shop: None)
    options = {"queue": "reports", "limit_key": "erp", "priority": 4}
    schedules.set("nightly", first.using(**options), cron="0 3 * * *", args=[7])
    form = RenderedForm(admin_client, f"{LIST}nightly/change/")
    assert form.values["positional"].strip() == "[7]"
    for name, value in options.items():
        assert f"{name} = {json.dumps(value)}" in unescape(form.response.text)
    assert form.save(workflow="reports.night") == {}
    run = schedules.run_now("nightly").record
    assert (run.name, run.queue, run.limit_key, run.priority) == ("reports.night", "reports", "erp", 4)
    assert drain() == 1
    assert WorkflowStatus.objects.get().output == "7"


@pytest.mark.parametrize("shop", ['"\\ud800"', '"\\u0000"', '""', "NaN", '"\N{SNOWMAN}"'])
def test_unusual_arguments_cause_no_server_error(admin_client, shop):
    form = RenderedForm(admin_client, f"{LIST}add/")
    if not form.save(**FORM | {"arguments": f'{{"shop": {shop}}}'}):
        before = Schedule.objects.get().input
        assert RenderedForm(admin_client, f"{LIST}nightly/change/").save(cron="0 4 * * *") == {}
        assert Schedule.objects.get().input == before
    assert form.response.status_code == 200


def test_the_attributes_of_a_schedule_need_the_payload_permission(client, admin_client):
    job = workflow(name="reports.job", schedulable=True)(lambda: None)
    schedules.set("nightly", job.using(attributes={"customer": "secret"}), every=60)
    assert "secret" in admin_client.get(f"{LIST}nightly/change/").text
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.set(Permission.objects.filter(codename="view_schedule"))
    client.force_login(user)
    assert "secret" not in client.get(f"{LIST}nightly/change/").text


@pytest.mark.parametrize(
    ("change", "state", "has_times"),
    [
        (lambda: None, "Active", True),
        (lambda: schedules.pause("nightly"), "Paused", False),
        (lambda: Schedule.objects.update(workflow="gone"), "Not in code", False),
        (lambda: control.pause_workflows("reports.night"), "Workflow paused", True),
        (lambda: control.pause("default"), "Queue paused", True),
        (lambda: Executor.objects.all().delete(), "No worker", True),
        (lambda: Schedule.objects.update(queue="unserved"), "No worker", True),
        (lambda: Schedule.objects.update(starts_after=datetime(2020, 1, 1, tzinfo=UTC)), "Overdue", True),
    ],
)
def test_a_schedule_is_active_only_if_its_next_run_would_start(admin_client, change, state, has_times):
    admin_client.post(f"{LIST}add/", FORM)
    ExecutorFactory(queues=["default"])
    change()
    page = admin_client.get(f"{LIST}nightly/change/").text
    for text in (page, admin_client.get(LIST).text):
        assert re.findall(r"durable-chip[^>]*>([^<]*)", text) == [state]
    assert ("03:00:00 JST" in page) == has_times


def test_run_now_counts_as_the_last_run(admin_client):
    admin_client.post(f"{LIST}add/", FORM)
    admin_client.post(f"{LIST}nightly/run_now/")
    assert 'field-last_fired"><time' in admin_client.get(LIST).text
    assert Schedule.objects.get().last_fired_at is None  # Missed occurrences are counted from this time.


@pytest.mark.parametrize("change", [{"workflow": "gone"}, {"code_owned": True}])
def test_run_now_refuses_a_schedule_whose_code_is_gone(admin_client, change):
    admin_client.post(f"{LIST}add/", FORM, follow=True)
    Schedule.objects.update(**change)
    ((level, _text),) = list_messages(admin_client.post(f"{LIST}nightly/run_now/", follow=True))
    assert level == "error"
    with pytest.raises(InvalidSchedule):
        schedules.backfill("nightly", datetime(2020, 1, 1, tzinfo=UTC), datetime(2020, 1, 3, tzinfo=UTC))
    assert not WorkflowStatus.objects.exists()
