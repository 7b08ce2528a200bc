"""The app's front page: each queue in numbers that are links, what needs a person, what failed lately."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.contrib.auth.models import Permission, User
from django.db.models import F
from django.db.models.functions import Now

from django_durable import Status
from tests.admin.runs import altered, run_in
from tests.factories import ExecutorFactory, QueueFactory

pytestmark = pytest.mark.django_db

FRONT = "/admin/durable/"


def shown(client, address=FRONT):
    response = client.get(address)
    assert response.status_code == 200
    return next(context["durable"] for context in response.context if "durable" in context)


def row(client, queue):
    return next(each for each in shown(client)["queues"] if each.name == queue)


def failed(error, ago=timedelta(), **options):
    return altered(run_in(Status.ERROR, raised=error, **options), completed_at=F("completed_at") - ago)


@pytest.fixture
def mail():
    QueueFactory(name="mail", concurrency=2)
    ExecutorFactory(queues=["mail"])
    for _ in range(3):
        run_in(Status.ENQUEUED, queue="mail")
    run_in(Status.PENDING, queue="mail")
    run_in(Status.WAITING, queue="mail")
    failed(ValueError("no"), queue="mail")
    run_in(Status.SUCCESS, queue="mail")


def test_each_number_of_a_queue_leads_to_just_the_runs_that_it_counts(admin_client, mail):
    queue = row(admin_client, "mail")
    numbers = {"waiting": 3, "running": 1, "in_flight": 2, "failed": 1}
    for name, expected in numbers.items():
        count = getattr(queue, name)
        assert count.number == expected, name
        assert admin_client.get(count.url).context["cl"].result_count == expected, name
    assert queue.workers.number == 1
    assert admin_client.get(queue.workers.url).context["cl"].result_count == 1
    assert queue.is_full


def test_the_longest_wait_is_found_behind_runs_of_a_higher_priority(admin_client):
    QueueFactory(name="mail")
    old = altered(run_in(Status.ENQUEUED, queue="mail"), updated_at=Now() - timedelta(hours=5))
    run_in(Status.ENQUEUED, queue="mail", priority=9)
    queue = row(admin_client, "mail")
    assert queue.oldest == "5 h"
    assert queue.oldest_url.endswith(f"/{old.pk}/change/")


def test_the_page_lists_problems_that_need_a_person_and_can_unpause_a_queue(admin_client):
    QueueFactory(name="mail", paused_at=Now())
    run_in(Status.ENQUEUED, queue="mail")
    run_in(Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED)
    page = shown(admin_client)
    assert {reason.cause for _queue, reason in page["needs_you"]} == {"paused", "no_worker"}
    assert page["parked"].number == 1
    (queue,) = (queue for queue, reason in page["needs_you"] if reason.cause == "paused")
    assert admin_client.post(queue.unpause_url, {"back": FRONT}).headers["Location"] == FRONT
    assert {reason.cause for _queue, reason in shown(admin_client)["needs_you"]} == {"no_worker"}


def test_failures_of_the_last_hour_are_grouped_by_workflow_and_type_of_error(admin_client):
    for _ in range(2):
        failed(ValueError("one"), name="a")
    last = failed(KeyError("two"), name="a")
    failed(ValueError("long ago"), name="a", ago=timedelta(hours=2))
    groups = {(group.name, group.error): group for group in shown(admin_client)["failures"]}
    assert {key: group.count.number for key, group in groups.items()} == {
        ("a", "ValueError"): 2,
        ("a", "KeyError"): 1,
    }
    found = admin_client.get(groups["a", "KeyError"].count.url).context["cl"].result_list
    assert [run.pk for run in found] == [last.pk]


def test_what_holds_up_several_queues_is_reported_once(admin_client):
    for name, hours in (("mail", 2), ("billing", 5)):
        QueueFactory(name=name)
        altered(run_in(Status.ENQUEUED, queue=name), updated_at=Now() - timedelta(hours=hours))
    ((line, reason),) = shown(admin_client)["needs_you"]
    assert (reason.text, line.waiting.number, line.oldest) == ("No worker is alive.", 2, "5 h")
    assert admin_client.get(line.waiting.url).context["cl"].result_count == 2


def test_a_queue_that_nobody_has_made_is_reported_with_the_runs_that_wait_there(admin_client):
    QueueFactory(name="mail")
    for queue in ("mail", "mial", "mial"):
        run_in(Status.ENQUEUED, queue=queue)
    (missing, reason), *_others = shown(admin_client)["needs_you"]
    assert (reason.cause, missing.waiting.number) == ("no_queue", 2)
    assert "Queue &#x27;mial&#x27; does not exist." in admin_client.get(FRONT).content.decode()


@pytest.mark.parametrize(("span", "count"), [("hour", 1), ("day", 2), ("week", 3), ("", 1), ("year", 1)])
def test_the_time_of_the_failures_can_be_chosen(admin_client, span, count):
    for age in (timedelta(), timedelta(hours=2), timedelta(days=3), timedelta(days=30)):
        failed(ValueError("no"), ago=age)
    (group,) = shown(admin_client, f"{FRONT}?failures={span}")["failures"]
    assert group.count.number == count
    assert admin_client.get(group.count.url).context["cl"].result_count == count


def test_a_chart_has_an_aria_label_with_its_numbers(admin_client, mail):
    chart = row(admin_client, "mail").chart
    assert re.search(r'aria-label="[^"]*2 ended, 1 [^"]*failed', chart)
    assert "style=" not in chart


@pytest.mark.parametrize(("asked", "given"), [("15", 15), ("1", 0), ("", 0), ("x", 0), ("-5", 0)])
def test_the_page_accepts_only_the_refresh_intervals_that_it_offers(admin_client, asked, given):
    assert shown(admin_client, f"{FRONT}?refresh={asked}")["refresh"] == given


@pytest.mark.parametrize(
    ("permission", "parts"),
    [("view_workflowstatus", {"failures"}), ("view_queue", set()), ("view_limit", set())],
)
def test_each_part_asks_for_the_permission_to_view_what_it_shows(client, mail, permission, parts):
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.add(Permission.objects.get(codename=permission))
    client.force_login(user)
    assert {"failures", "queues", "needs_you", "parked"} & set(shown(client)) - {"parked"} == parts
