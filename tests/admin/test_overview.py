"""The overview page shows each queue's counts, current problems and recent failures."""

import json
import re
from datetime import timedelta
from html import unescape

import pytest
from django.contrib.auth.models import Permission, User
from django.db.models import F
from django.db.models.functions import Now

from django_durable import Status, enqueue_by_name, recv, sleep, step, workflow
from django_durable.admin import overview
from django_durable.exceptions import StepRetriesExhausted
from django_durable.models.executor import OBSTACLES
from django_durable.runs import stats
from django_durable.testing import drain, shift
from tests.admin.runs import altered, run_in
from tests.factories import ExecutorFactory, QueueFactory

pytestmark = [pytest.mark.django_db, pytest.mark.rotating]

FRONT = "/admin/durable/"


@step
def refund():
    pass


def shown(client, address=FRONT):
    response = client.get(address)
    assert response.status_code == 200
    return next(context["durable"] for context in response.context if "durable" in context)


def row(client, queue):
    return next(each for each in shown(client)["queues"] if each.name == queue)


def count_listed(client, address):
    return client.get(address).context["cl"].result_count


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


def test_each_queue_count_links_to_exactly_the_runs_that_it_counts(admin_client, mail):
    queue = row(admin_client, "mail")
    numbers = {"waiting": 3, "running": 1, "in_flight": 2, "failed": 1}
    for name, expected in numbers.items():
        count = getattr(queue, name)
        assert count.number == expected, name
        assert admin_client.get(count.url).context["cl"].result_count == expected, name
    assert queue.workers.number == 1
    assert admin_client.get(queue.workers.url).context["cl"].result_count == 1
    assert queue.is_full


def test_the_oldest_queued_run_is_shown_even_if_a_newer_run_has_a_higher_priority(admin_client):
    QueueFactory(name="mail")
    old = altered(run_in(Status.ENQUEUED, queue="mail"), updated_at=Now() - timedelta(hours=5))
    run_in(Status.ENQUEUED, queue="mail", priority=9)
    queue = row(admin_client, "mail")
    assert queue.oldest == "5 h"
    assert queue.oldest_url.endswith(f"/{old.pk}/change/")


def test_the_page_lists_problems_that_need_an_operator_and_can_unpause_a_queue(admin_client):
    enqueue_by_name("gone.away")
    drain()
    QueueFactory(name="mail", paused_at=Now())
    run_in(Status.ENQUEUED, queue="mail")
    run_in(Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED)
    page = shown(admin_client)
    rows = {row.problem.cause: row for row in page["problems"]}
    assert {cause: count_listed(admin_client, row.runs.url) for cause, row in rows.items()} == dict.fromkeys(
        ["paused", "no_worker", "parked", "no_code"], 1
    )
    assert admin_client.post(rows["paused"].resume_url, {"back": FRONT}).headers["Location"] == FRONT
    assert "paused" not in {row.problem.cause for row in shown(admin_client)["problems"]}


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


def test_a_group_of_failures_shows_its_first_and_its_latest_failure_in_the_time_range(admin_client):
    for minutes in (5, 20, 45, 90):
        failed(ValueError("no"), ago=timedelta(minutes=minutes))
    failed(KeyError("another cause"), ago=timedelta(minutes=55))
    html = admin_client.get(FRONT).content.decode()
    ages = re.findall(r'data-label="(First|Latest)">.*?(\d+)\smin ago', html)
    assert ages == [("First", "45"), ("Latest", "5"), ("First", "55"), ("Latest", "55")]


def test_a_group_of_failures_has_a_retry_button_only_if_one_of_its_runs_can_be_retried(admin_client):
    charge = step(name="charge", undo=refund)(lambda: None)

    @workflow
    def sell(is_charged):
        if is_charged:
            charge()
        raise ValueError

    def count_buttons():
        drain()
        return admin_client.get(FRONT).text.count("/retry/")

    sell.enqueue(True)
    assert count_buttons() == 0
    sell.enqueue(False), drain(), sell.enqueue(True)
    assert count_buttons() == 2


def test_a_problem_that_affects_several_queues_is_reported_once(admin_client):
    for name, hours in (("mail", 2), ("billing", 5)):
        QueueFactory(name=name)
        altered(run_in(Status.ENQUEUED, queue=name), updated_at=Now() - timedelta(hours=hours))
    (line,) = shown(admin_client)["problems"]
    assert (line.problem.text, line.runs.number, line.oldest) == ("No worker is alive.", 2, "5 h")
    assert admin_client.get(line.runs.url).context["cl"].result_count == 2


def test_a_missing_queue_is_reported_with_its_waiting_runs(admin_client):
    QueueFactory(name="mail")
    for queue in ("mail", "mial", "mial"):
        run_in(Status.ENQUEUED, queue=queue)
    (missing,) = (row for row in shown(admin_client)["problems"] if row.problem.cause == "no_queue")
    assert missing.runs.number == 2
    assert "Queue &#x27;mial&#x27; does not exist." in admin_client.get(FRONT).content.decode()


@pytest.mark.slow
@pytest.mark.parametrize(("span", "count"), [("hour", 1), ("day", 2), ("week", 3), ("", 1), ("year", 1)])
def test_the_time_range_for_recent_failures_can_be_chosen(admin_client, span, count):
    for age in (timedelta(), timedelta(hours=2), timedelta(days=3), timedelta(days=30)):
        failed(ValueError("no"), ago=age)
    (group,) = shown(admin_client, f"{FRONT}?failures={span}")["failures"]
    assert group.count.number == count
    assert admin_client.get(group.count.url).context["cl"].result_count == count


@pytest.mark.slow
@pytest.mark.parametrize("span", ["hour", "day", "week"])
def test_each_bar_of_the_charts_links_to_the_runs_that_it_counts(admin_client, mail, span):
    failed(ValueError("no"), ago=timedelta(minutes=40))
    for chart, total in zip(shown(admin_client, f"{FRONT}?failures={span}")["charts"], (3, 2), strict=True):
        bars = re.findall(r'href="([^"]*)".*?: (\d+)</title>', chart.bars)
        assert chart.total.number == sum(int(count) for _address, count in bars) == total
        assert all(count_listed(admin_client, unescape(address)) == int(count) for address, count in bars)


def test_capped_counts_are_shown_with_a_plus_sign(admin_client, mail, monkeypatch):
    monkeypatch.setattr(overview, "MAX_READ", 2)
    monkeypatch.setattr(overview, "MAX_COUNTED", 2)
    page = shown(admin_client)
    assert [(str(chart.total), chart.uncounted > 0) for chart in page["charts"]] == [
        ("2+", True),
        ("1", False),
    ]
    assert {tab.label: str(tab.runs) for tab in page["tabs"]}["Queued"] == "2+"


def test_the_page_says_so_if_only_the_newest_failures_were_grouped(admin_client, mail, monkeypatch):
    failed(ValueError("no"), ago=timedelta(minutes=40))
    assert "were grouped" not in admin_client.get(FRONT).text
    for module in (overview, stats):
        monkeypatch.setattr(module, "MAX_READ", 1)
    assert "Only the newest 1 failures were grouped" in admin_client.get(FRONT).text
    assert all(str(row.count).endswith("+") for row in shown(admin_client)["failures"])


def test_each_status_tab_shows_a_count_and_links_to_the_runs_that_it_counts(admin_client):
    errors = [ConnectionError()] * 2

    @step(max_attempts=3, interval=1800)
    def call():
        if errors:
            raise errors.pop()

    ship = workflow(name="shop.ship")(lambda: (call(), sleep(86_400)))
    workflow(name="shop.ask")(lambda: recv("answer")).using(timeout=60).enqueue()
    errors.pop(), ship.enqueue(), drain(), shift(3600), drain()  # It recovered, and is only sleeping now.
    errors.append(ConnectionError()), ship.enqueue()
    workflow(name="shop.divide", max_attempts=2, backoff=lambda *_: 1800)(lambda: 1 / 0).enqueue()
    drain()
    for status in Status:
        run_in(status)
    tabs = shown(admin_client)["tabs"]
    counts = {tab.label: tab.runs.number for tab in tabs}
    assert counts == dict.fromkeys(counts, 1) | {"Waiting": 3, "Delayed": 2, "Retrying": 2, "Cancelled": 2}
    assert {tab.label: count_listed(admin_client, tab.url) for tab in tabs} == counts
    html = admin_client.get("/admin/durable/workflowstatus/").text
    assert (html.count('warn">Retrying<'), html.count('warn">Timed out<')) == (2, 1)


@pytest.mark.slow
@pytest.mark.parametrize("query", ["name=shop.a", "q=shop.a&status=SUCCESS", "name=shop.a&error=KeyError"])
def test_each_status_tab_of_a_filtered_list_shows_the_number_of_runs_that_it_links_to(admin_client, query):
    for name in ("shop.a", "shop.a", "shop.b"):
        run_in(Status.ERROR, name=name, raised=KeyError()), run_in(name=name)
    run_in(Status.ERROR, name="shop.a")
    address = "/admin/durable/workflowstatus/"
    counts_url = admin_client.get(f"{address}?{query}").context["cl"].counts_url
    tabs = admin_client.get(address + counts_url).context["cl"].tabs[1:]
    counts = {tab.label: tab.runs.number for tab in tabs}
    assert counts == dict.fromkeys(counts, 0) | (
        {"Failed": 2} if "error" in query else {"Succeeded": 2, "Failed": 3}
    )
    assert {tab.label: count_listed(admin_client, address + tab.url) for tab in tabs} == counts


def test_failures_stored_by_old_and_new_releases_are_grouped_by_their_underlying_error(admin_client):
    runs = [
        failed(StepRetriesExhausted("call", [KeyError(), ConnectionError("no answer")])) for _ in range(3)
    ]
    record = json.loads(runs[0].error)
    del record["root"]
    as_of_0_1 = {
        "called": False,
        "args": "[]",
        "type": record["type"],
        "message": record["message"],
        "cause": None,
    }
    for run, old in zip(runs, (record, as_of_0_1), strict=False):
        altered(run, error=json.dumps(old, separators=(",", ":")))
    failed(StepRetriesExhausted("call", [StepRetriesExhausted("inner", [TimeoutError()])]))
    most, other = shown(admin_client)["failures"]
    assert (most.error, most.message, most.count.number) == ("ConnectionError", "no answer", 3)
    assert other.error == "TimeoutError"
    listed = admin_client.get(most.count.url).context["cl"].result_list
    assert [
        "ConnectionError" in run.cells.summary and "no answer" in run.cells.summary for run in listed
    ] == [True] * 3


def test_the_menu_of_the_admin_links_to_the_overview(admin_client):
    (address,) = re.findall(r'href="([^"]*)">Overview<', admin_client.get("/admin/").text)
    assert admin_client.get(address).headers["Location"] == FRONT


@pytest.mark.parametrize(("asked", "given"), [("15", 15), ("1", 0), ("", 0), ("x", 0), ("-5", 0)])
def test_the_page_accepts_only_the_refresh_intervals_that_it_offers(admin_client, asked, given):
    assert shown(admin_client, f"{FRONT}?refresh={asked}")["refresh"] == given


@pytest.mark.parametrize(
    ("permission", "parts"),
    [("view_workflowstatus", {"failures"}), ("view_queue", set()), ("view_limit", set())],
)
def test_each_overview_section_requires_its_own_view_permission(client, mail, permission, parts):
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.add(Permission.objects.get(codename=permission))
    client.force_login(user)
    assert set(re.findall(r'id="durable-(failures|queues)"', client.get(FRONT).text)) == parts


def test_a_run_whose_write_is_refused_is_shown_with_a_link(admin_client):
    run = enqueue_by_name("overview.refused")
    ExecutorFactory(steps={OBSTACLES: [["write", run.id, 120]]})
    page = unescape(admin_client.get(FRONT).text)
    assert f"refusing a write of run '{run.id}'" in page
    assert f"{FRONT}workflowstatus/{run.id}/" in page
