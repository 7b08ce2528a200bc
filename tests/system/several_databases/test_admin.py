"""One admin shows each database, and a form acts on the one that its page showed."""

import re
from html import unescape
from urllib.parse import parse_qs, urljoin, urlsplit

import pytest

from django_durable import control
from django_durable.models import Limit, Queue
from django_durable.testing import drain
from tests.system.several_databases.project import double, listener

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"]), pytest.mark.rotating]
ADMIN = "/admin/durable/"
RUNS = f"{ADMIN}workflowstatus/"


def post_targets(html, url):
    forms = [tag for tag in re.findall(r"<form[^>]*>", html) if '"post"' in tag and "logout" not in tag]
    actions = ["".join(re.findall(r'action="([^"]*)"', tag)) for tag in forms]
    return [urljoin(url, unescape(each)) for each in actions + re.findall(r'formaction="([^"]*)"', html)]


@pytest.mark.parametrize(
    "page",
    [
        "?",
        "workflowstatus/?",
        "workflowstatus/far/change/?",
        "workflowstatus/far/again/?",
        "workflowstatus/far/do/fork/?from_step=1&",
        "workflowstatus/ask/cancel/?queue=bulk&",
        "queue/bulky/change/?_changelist_filters=q%3Db&",
        "queue/bulky/delete/?",
        "schedule/add/?",
        "executor/?",
    ],
)
def test_each_admin_page_marks_the_selected_database_and_its_forms_post_to_that_database(admin_client, page):
    listener.using(id="far").enqueue()
    drain()
    double.enqueue(1)
    Queue.objects.using("second").create(name="bulky")  # A declared queue can't be changed.
    control.pause("bulk")
    url = f"{ADMIN}{page}database=second"
    html = admin_client.get(url).text
    assert 'aria-current="true">second<' in html
    for target in post_targets(html, url):
        assert parse_qs(urlsplit(target).query)["database"] == ["second"]


def test_an_admin_button_uses_its_pages_database_even_if_another_tab_selects_a_different_one(admin_client):
    near, far = (double.using(id="same", queue=queue).enqueue(1) for queue in ("mail", "bulk"))
    url = f"{RUNS}same/change/?database=second"
    [question] = re.findall(r'href="([^"]*/cancel/[^"]*)"', admin_client.get(url).text)
    [cancel] = post_targets(admin_client.get(question).text, question)
    admin_client.get(f"{RUNS}?database=default")
    assert admin_client.post(cancel.partition("?")[0]).status_code == 400
    admin_client.post(cancel)
    assert (near.status, far.status) == ("ENQUEUED", "CANCELLED")


def test_a_bulk_action_changes_runs_only_in_the_selected_database(admin_client, monkeypatch):
    monkeypatch.setattr("django_durable.admin.runs.bulk.AT_ONCE", 0)
    near, far = (double.using(delay=3600, queue=queue).enqueue(1) for queue in ("mail", "bulk"))
    url = f"{RUNS}ask/start_now/?status=DELAYED&database=second"
    admin_client.post(*post_targets(admin_client.get(url).text, url))
    assert drain() == 2
    assert (near.status, far.status) == ("DELAYED", "SUCCESS")


def test_a_link_without_a_database_uses_the_database_of_the_referring_page(admin_client):
    assert admin_client.get(RUNS).url == f"{RUNS}?database=default"
    linked = admin_client.get(f"{RUNS}?q=a", headers={"Referer": f"{RUNS}?database=second"})
    assert linked.url == f"{RUNS}?q=a&database=second"
    assert admin_client.get(RUNS).url == f"{RUNS}?database=second"


def test_a_run_url_without_a_database_redirects_to_the_database_that_has_the_run(admin_client):
    assert admin_client.get(f"{RUNS}{double.enqueue(1).id}/change/").url.endswith("?database=second")


def test_an_unknown_database_returns_404_and_anonymous_users_must_log_in(admin_client, client):
    assert admin_client.get(f"{RUNS}?database=third").status_code == 404
    assert client.get(f"{RUNS}?database=third").url.startswith("/admin/login/")


def test_the_limit_form_requires_a_key_to_be_unique_only_within_the_selected_database(admin_client):
    Limit.objects.set("stripe", max_running=1)
    url = f"{ADMIN}limit/add/?database=second"
    admin_client.post(url, {"key": "stripe", "max_running": 2})
    assert "already exists" in admin_client.post(url, {"key": "stripe", "max_running": 3}).text
    assert [Limit.objects.using(alias).get().max_running for alias in ("default", "second")] == [1, 2]


def test_the_admin_refuses_to_add_a_queue_to_a_database_that_it_is_not_routed_to(admin_client):
    page = admin_client.post(f"{ADMIN}queue/add/?database=default", {"name": "bulk-2"})
    assert "routed to the database second" in page.text
    assert not Queue.objects.filter(pk="bulk-2").exists()


def test_run_again_redirects_to_the_new_runs_page_even_if_its_queue_moved_to_another_database(
    admin_client, settings
):
    double.using(id="old").enqueue(1)
    drain()
    settings.DATABASE_ROUTERS = []
    answer = admin_client.post(
        f"{RUNS}old/again/?database=second", {"arguments": '{"args": [2], "kwargs": {}}'}
    )
    assert answer.url.endswith("?database=default")
    assert admin_client.get(answer.url).status_code == 200
