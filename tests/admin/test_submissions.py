"""A rendered form takes effect once, however often it is submitted."""

import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from urllib.parse import urlsplit

import pytest
from django.apps import apps
from django.contrib import admin
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import User
from django.db import connections, transaction
from django.db.models.functions import Now
from django.test import Client
from django.urls import resolve

from django_durable import Status, control, schedules, set_event, workflow
from django_durable.admin import batch_action
from django_durable.models import Limit, Submission, WorkflowStatus
from tests.admin.forms import Page, open_form, told
from tests.admin.runs import back_off, run_in, three_steps
from tests.factories import LimitFactory, QueueFactory
from tests.support.stopped_runs import stop_at_changed_arguments

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

ROOT = "/admin/durable/"
RUNS = f"{ROOT}workflowstatus/"
REPEATED = "This form had already been submitted, so nothing was done again."
# What a user types into the fields that are empty.
TYPED = {"message": "1", "key": "new", "duration": "1h", "name": "admin.job", "max_running": "2"}
# These routes only show something.
READ_ONLY = {"history", "trends", "executor", "overviewlink"}


def stored():
    models = [*apps.get_app_config("durable").get_models(), LogEntry]
    return {
        model: list(model._base_manager.order_by("pk").values()) for model in models if model._meta.managed
    }


def set_scene():
    @workflow(schedulable=True, name="admin.report")
    def report():
        pass

    stop_at_changed_arguments()
    for status in (Status.ERROR, Status.CANCELLED, Status.DELAYED, Status.ENQUEUED):
        run_in(status)
    run_in(Status.SUCCESS, does=three_steps)
    run_in(Status.WAITING, does=back_off)
    calls = [{"id": "1", "tool": "refund", "arguments": {}}]
    run_in(Status.WAITING, does=lambda: set_event("approval", calls), topic="approval 1")
    QueueFactory(name="mail")
    QueueFactory(name="paused", paused_at=Now())
    LimitFactory(key="mail", max_running=1)
    Limit.objects.hold("mail", 3600)
    for name in ("hourly", "paused"):
        schedules.set(name, report, every=3600)
    schedules.pause("paused")
    control.pause_workflows("admin.report")


def describe(address):
    """Return the name of an address's route, and of its command if it has one."""
    match = resolve(urlsplit(address).path)
    command = match.kwargs["key"] if match.url_name.endswith("_ask") else match.kwargs.get("name")
    return match.url_name, command


def find_forms(client):
    """Follow the links of our pages, and return each form that they have, by its route and its label."""
    waiting, seen, forms = [ROOT, f"{RUNS}?queue=default"], set(), {}  # With a filter, the list has more.
    while waiting:
        address = waiting.pop()
        path = urlsplit(address).path
        if not path.startswith(ROOT) or path in seen:
            continue
        seen.add(path)
        page = Page(client.get(address, follow=True))
        waiting = page.links + waiting
        for form in page.forms:
            if form.address.startswith(ROOT):
                forms.setdefault((*describe(form.address), form.label), form)
    return forms


def test_every_form_and_action_of_the_admin_takes_effect_once(admin_client):
    set_scene()
    effective = set()
    waiting = list(find_forms(admin_client).items())
    for (route, command, label), form in waiting:
        typed = {
            name: TYPED[name] for name, value in form.values.items() if name in TYPED and not value[0].strip()
        }
        if route == "durable_schedule_add":
            typed |= {"workflow": "admin.report", "interval": "1h"}
        elif route.endswith("_delete") or "_selected_action" in form.values:
            typed = {}
        with transaction.atomic():
            before = stored()
            first = form.submit(admin_client, **typed)
            after = stored()
            if not first.redirect_chain and "_selected_action" in form.values and "post" not in form.values:
                asked = [each for each in Page(first).forms if each.address.startswith(ROOT)]
                waiting += [((route, label, each.label), each) for each in asked if "index" in form.values]
            second = form.submit(admin_client, **typed)
            assert stored() == after, (route, label)
            assert second.redirect_chain == first.redirect_chain, (route, label)
            if after != before:
                effective.add(route)
                assert told(second) == [*told(first), REPEATED], (route, command, label)
            transaction.set_rollback(True)
    routes = {
        pattern.name
        for model, model_admin in admin.site._registry.items()
        if model._meta.app_label == "durable"
        for pattern in model_admin.urls
        if pattern.name and READ_ONLY.isdisjoint(pattern.name.split("_"))
    }
    assert routes - effective == {f"durable_workflowstatus_{page}" for page in ("add", "change", "delete")}


@pytest.fixture
def fork(admin_client):
    return open_form(admin_client, f"{RUNS}{run_in(does=three_steps).pk}/do/fork/", "Fork run")


def count_forks():
    return WorkflowStatus.objects.exclude(forked_from=None).count()


@pytest.mark.django_db(transaction=True)
def test_concurrent_submissions_lead_to_one_copy(admin_client, fork):
    together = threading.Barrier(4)

    def submit(_number):
        client = Client()
        client.cookies.load({name: cookie.value for name, cookie in admin_client.cookies.items()})
        together.wait()
        try:
            return client.post(fork.address, fork.values).url
        finally:
            connections.close_all()

    with ThreadPoolExecutor(4) as threads:
        locations = set(threads.map(submit, range(4)))
    assert locations == {f"{RUNS}{WorkflowStatus.objects.exclude(forked_from=None).get().pk}/change/"}


def test_another_reason_does_not_make_a_form_act_again_but_a_new_page_does(admin_client, fork):
    for reason in ("", "to be sure"):
        fork.submit(admin_client, reason=reason)
    assert count_forks() == 1
    open_form(admin_client, fork.address, "Fork run").submit(admin_client)
    assert count_forks() == 2


def test_a_form_can_be_submitted_again_after_a_crash(admin_client, fork, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(LogEntry.objects, "log_actions", lambda *args: 1 / 0)
        with pytest.raises(ZeroDivisionError):
            fork.submit(admin_client)
    assert count_forks() == 0
    fork.submit(admin_client)
    assert count_forks() == 1


def test_a_form_can_be_submitted_again_after_a_refusal(admin_client):
    run = run_in(Status.ERROR, deduplication_id="one")
    retry = open_form(admin_client, f"{RUNS}{run.pk}/change/", "Retry")
    duplicate = run_in(Status.ENQUEUED, deduplication_id="one")
    assert duplicate.pk in told(retry.submit(admin_client))[-1]
    control.cancel(duplicate.pk)
    assert told(retry.submit(admin_client)) == ["1 run retried."]


@pytest.mark.parametrize(
    ("page", "label", "overtake", "restore"),
    [
        ("queue/mail/change/", "Pause", control.pause, control.unpause),
        ("schedule/mail/change/", "Pause", schedules.pause, schedules.resume),
        ("queue/pauses/?name=mail", "Pause", control.pause_workflows, control.unpause_workflows),
        ("limit/", "Lift hold", Limit.objects.lift, lambda key: Limit.objects.hold(key, 60)),
    ],
)
def test_a_form_that_was_overtaken_does_not_count_as_used(admin_client, page, label, overtake, restore):
    QueueFactory(name="mail")
    schedules.set("mail", workflow(name="mail", schedulable=True)(lambda: None), every=3600)
    Limit.objects.hold("mail", 60)
    form = open_form(admin_client, ROOT + page, label)
    overtake("mail")
    form.submit(admin_client)
    restore("mail")
    assert REPEATED not in told(form.submit(admin_client))
    assert LogEntry.objects.count() == 1


def test_the_messages_of_a_repeated_form_are_shown_once(admin_client, fork):
    admin_client.post(fork.address, fork.values)
    assert told(fork.submit(admin_client)) == ["1 run forked.", REPEATED]


def test_a_repeated_form_that_only_leads_to_a_question_does_not_seem_to_have_acted(admin_client):
    run_in(Status.ERROR)
    form = open_form(admin_client, f"{RUNS}?status=ERROR", "retry")
    for _ in range(2):
        question = form.submit(admin_client, select_across="1")
        assert (question.context["title"], told(question)) == ("Retry 1 run?", [])


def test_old_submissions_are_deleted(admin_client, fork):
    Submission.objects.create(digest="old", submitted_at=Now() - timedelta(days=31))
    Submission.objects.create(digest="recent", submitted_at=Now() - timedelta(days=29))
    fork.submit(admin_client)
    assert {"old", "recent"} & set(Submission.objects.values_list("pk", flat=True)) == {"recent"}


def test_a_batch_action_starts_one_run(admin_client, monkeypatch):
    @workflow(name="test.deactivate")
    def deactivate(users):
        pass

    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [batch_action(deactivate)])
    form = open_form(admin_client, "/admin/auth/user/", "test.deactivate")
    first, second = (told(form.submit(admin_client)) for _ in range(2))
    assert second == [*first, REPEATED]
    assert WorkflowStatus.objects.get().pk in first[0]
