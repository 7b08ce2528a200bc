"""A page of a queue, a limit or a schedule does no harm after someone else has changed the row."""

from datetime import date, timedelta

import pytest
from django.contrib.admin.models import LogEntry

from django_durable import control, schedules, workflow
from django_durable.models import Limit, Queue, Schedule, WorkflowStatus
from django_durable.payloads import serializer
from tests.admin.rendered_forms import RenderedForm, list_messages

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

ADMIN = "/admin/durable/"
MINUTE = timedelta(minutes=1)
# For each model: a field, two other values for it, and a change of an unrelated field.
EDITS = [
    (Queue, "concurrency", 7, 9, {"polling_interval": 2.5}),
    (Limit, "max_running", 7, 9, {"max_starts": 20}),
    (Schedule, "cron", "0 4 * * *", "0 5 * * *", {"catch_up": "all"}),
]


@pytest.fixture(autouse=True)
def _rows():
    report = workflow(name="report", schedulable=True)(lambda day, shop: None)
    Queue.objects.set("mail", concurrency=5, rate_limit=10, rate_period=60)
    Limit.objects.set("mail", concurrency=5, rate_limit=10, rate_period=60)
    schedules.set("mail", report, cron="0 3 * * *", args=[date(2026, 1, 2)], kwargs={"shop": 1})


def open_form(client, model):
    return RenderedForm(client, f"{ADMIN}{model._meta.model_name}/mail/change/")


def read(model):
    row = model.objects.filter(pk="mail").values().get()
    return {name: value for name, value in row.items() if name != "updated_at"}


@pytest.mark.parametrize("model", [Queue, Limit, Schedule])
def test_saving_an_untouched_form_changes_nothing(admin_client, model):
    before = read(model)
    assert open_form(admin_client, model).save() == {}
    assert read(model) == before
    assert LogEntry.objects.get().get_change_message() == "No fields changed."


@pytest.mark.parametrize(("model", "field", "theirs", "_mine", "other"), EDITS)
def test_a_form_saves_only_what_its_user_has_changed(admin_client, model, field, theirs, _mine, other):
    form = open_form(admin_client, model)
    open_form(admin_client, model).save(**{field: theirs})
    assert form.save(**other) == {}
    assert read(model).items() >= {field: theirs, **other}.items()
    assert "keep their new values" in form.response.text


@pytest.mark.parametrize(("model", "field", "theirs", "mine", "other"), EDITS)
def test_a_conflict_is_reported_and_saved_only_if_confirmed(admin_client, model, field, theirs, mine, other):
    form = open_form(admin_client, model)
    open_form(admin_client, model).save(**{field: theirs})
    before = read(model)
    assert f"“{theirs}”" in form.save(**{field: mine}, **other)[field][0]
    assert read(model) == before
    assert getattr(form.response.context["original"], field) == theirs
    assert form.save() == {}
    assert read(model).items() >= {field: mine, **other}.items()


@pytest.mark.parametrize(("model", "field", "_theirs", "mine", "_other"), EDITS)
def test_the_same_change_twice_is_no_conflict(admin_client, model, field, _theirs, mine, _other):
    form = open_form(admin_client, model)
    assert form.save(**{field: mine}) == form.save(**{field: mine}) == {}


def test_an_invalid_value_does_not_make_the_form_forget_what_its_user_has_changed(admin_client):
    form = open_form(admin_client, Queue)
    assert list(form.save(concurrency=6, waiting_holds_slot=None, rate_period="soon")) == ["rate_period"]
    Queue.objects.set("mail", fair=True)
    assert form.save(rate_period="1m") == {}
    assert read(Queue).items() >= {"concurrency": 6, "waiting_holds_slot": False, "fair": True}.items()


def test_two_changes_of_one_rate_are_not_combined(admin_client):
    form = open_form(admin_client, Queue)
    Queue.objects.set("mail", rate_period=1)
    assert list(form.save(rate_limit=600)) == ["rate_period"]
    assert read(Queue)["rate_limit"] == 10


def test_an_old_form_keeps_a_schedules_new_arguments_and_interval(admin_client):
    form = open_form(admin_client, Schedule)
    row = schedules.set("mail", every=MINUTE, kwargs={"shop": "\N{SNOWMAN}"})
    assert form.save(jitter="5s") == {}
    assert read(Schedule).items() >= {"cron": None, "interval": MINUTE, "input": row.input}.items()
    assert open_form(admin_client, Schedule).save(arguments='{"shop": 3}') == {}
    assert serializer.decode_call(read(Schedule)["input"], "json") == ((date(2026, 1, 2),), {"shop": 3})


@pytest.mark.parametrize("model", [Queue, Limit, Schedule])
def test_saving_a_deleted_row_says_so_and_does_not_create_it(admin_client, model):
    form = open_form(admin_client, model)
    Limit.objects.set("m*", pattern=True, concurrency=1)
    model.objects.filter(pk="mail").delete()
    form.save()
    assert [level for level, _text in list_messages(form.response)] == ["warning"]
    assert not model.objects.filter(pk="mail").exists()


BUTTONS = [(Queue, "pause"), (Queue, "unpause"), (Schedule, "pause"), (Schedule, "resume")]


def press(client, model, action, *, in_list):
    url = f"{ADMIN}{model._meta.model_name}/"
    if in_list:
        return list_messages(client.post(url, {"action": action, "_selected_action": "mail"}, follow=True))
    return list_messages(client.post(f"{url}mail/{action}/", follow=True))


@pytest.mark.parametrize("in_list", [False, True])
@pytest.mark.parametrize(("model", "action"), BUTTONS)
def test_an_overtaken_pause_or_resume_says_so(admin_client, model, action, in_list):
    if action == "pause":
        control.pause("mail")
        schedules.pause("mail")
    ((level, text),) = press(admin_client, model, action, in_list=in_list)
    assert level == "error"
    assert text.endswith("'mail' was already paused." if action == "pause" else "'mail' was not paused.")
    assert not LogEntry.objects.exists()


@pytest.mark.parametrize("in_list", [False, True])
@pytest.mark.parametrize(("model", "action"), [*BUTTONS, (Schedule, "run_now")])
def test_an_action_on_a_deleted_row_says_so(admin_client, model, action, in_list):
    model.objects.filter(pk="mail").delete()
    ((level, text),) = press(admin_client, model, action, in_list=in_list)
    assert level == "error"
    assert "'mail' no longer exists" in text
    assert not WorkflowStatus.objects.exists()


def test_an_overtaken_pause_or_resume_of_a_workflow_says_so(admin_client):
    url = f"{ADMIN}queue/pauses/"
    resumed = admin_client.post(f"{url}?resume=report", follow=True)
    assert list_messages(resumed) == [("error", "'report' was not paused.")]
    control.pause_workflows("report")
    paused = admin_client.post(url, {"name": "report"}, follow=True)
    assert list_messages(paused) == [("error", "'report' was already paused.")]
    assert not LogEntry.objects.exists()
