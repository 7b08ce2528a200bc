"""Fifteen things that people on call do, each in no more clicks than in the best console for it."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.db import connections
from django.db.models.functions import Now

from django_durable import Status
from django_durable.admin.runs import detail
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.admin.runs import altered, call_step, run_in, three_steps
from tests.factories import ExecutorFactory, QueueFactory
from tests.testapp.workflows import echo


def failed(error="no answer", kind=ConnectionError, **columns):
    return run_in(Status.ERROR, raised=kind(error), **columns)


def count(status):
    return WorkflowStatus.objects.filter(status=status).count()


def run_all():
    """What is in line, as a worker would; on a thread of its own, since Playwright keeps this one."""

    def work():
        drain("default")
        connections.close_all()

    with ThreadPoolExecutor(1) as thread:
        thread.submit(work).result()


def test_1_an_operator_sees_the_newest_failures(hands):
    altered(failed("long ago"), completed_at=Now() - timedelta(minutes=50))
    failed("just now")
    hands.open().click("link", "2", within="#durable-queues")
    rows = hands.page.locator("#result_list tbody tr")
    assert "just now" in rows.first.inner_text()
    assert hands.clicks <= 1


def test_2_an_operator_sees_how_long_runs_wait_in_a_queue(hands):
    QueueFactory(name="mail")
    altered(run_in(Status.ENQUEUED, queue="mail"), updated_at=Now() - timedelta(hours=2))
    hands.open().sees("2 h")
    assert hands.clicks <= 1


def test_3_an_operator_sees_why_a_run_is_still_queued(hands):
    QueueFactory(name="mail", concurrency=1)
    run_in(Status.PENDING, queue="mail", id="holder")
    run_in(Status.ENQUEUED, queue="mail", id="queued")
    hands.open().search("queued")
    hands.sees("queue 'mail' (1 of 1 running)")
    hands.click("link", "queued")
    hands.sees("No action needed.")
    hands.click("link", "holder")
    assert hands.clicks <= 3


def test_4_an_operator_sees_that_no_worker_serves_a_queue(hands):
    QueueFactory(name="unserved")
    run_in(Status.ENQUEUED, queue="unserved")
    hands.open().sees("No worker serves queue 'unserved'.")
    assert hands.clicks <= 1


def test_5_an_operator_finds_the_run_of_an_order(hands):
    run_in(id="of-4711", attributes={"order": 4711})
    run_in(id="of-4712", attributes={"order": 4712})
    hands.open().search("order=4711")
    assert hands.page.locator("#result_list tbody tr").count() == 1
    hands.sees("of-4711")
    assert hands.clicks <= 1


def test_6_an_operator_finds_a_run_by_the_beginning_of_its_id(hands):
    run_in(id="0199aabb-1")
    run_in(id="0199ccdd-2")
    hands.open().search("0199aa")
    hands.sees("0199aabb-1")
    assert hands.page.locator("#result_list tbody tr").count() == 1
    assert hands.clicks <= 1


def test_7_an_operator_retries_all_runs_that_failed_in_an_outage(hands):
    for number in range(3):
        failed(name=f"shop.work{number}")
    hands.open().click("link", "Retry all…")
    hands.click("button", "Retry: 3 runs")
    hands.sees("3 runs queued again.")
    assert hands.clicks <= 2
    assert count(Status.ENQUEUED) == 3


def test_8_an_operator_retries_only_the_runs_with_one_error(hands):
    failed(name="shop.pay")
    failed(name="shop.pay", kind=ValueError)
    hands.open().click("link", "Retry ValueError of shop.pay")
    hands.click("button", "Retry: 1 run")
    hands.sees("1 run queued again.")
    assert hands.clicks <= 3
    assert count(Status.ERROR) == 1


def test_9_an_operator_cancels_many_runs_of_a_paused_queue(hands, monkeypatch):
    monkeypatch.setattr(detail, "REFRESH", 1)
    QueueFactory(name="mail", paused_at=Now())
    echo.using(queue="mail").enqueue_many([((), {})] * 150)
    hands.open().click("link", "150", within="#durable-queues")
    hands.click("link", "Cancel…")
    hands.click("button", "Cancel: 150 runs")
    hands.sees("0 runs changed")
    run_all()
    hands.sees("150 runs changed")  # the page refreshes itself
    assert hands.clicks <= 5
    assert count(Status.CANCELLED) == 150


def test_10_an_operator_sees_that_the_worker_of_a_running_run_is_silent(hands):
    worker = ExecutorFactory(hostname="lost", lost=True, heartbeat_at=Now() - timedelta(minutes=2))
    run_in(Status.PENDING, worker=worker)
    hands.open().click("link", "1", within="#durable-queues td[data-label=Running]")
    hands.sees("No heartbeat")
    assert hands.clicks <= 4


def test_11_an_operator_cancels_a_running_run(hands):
    run = run_in(Status.PENDING)
    hands.open().click("link", "1", within="#durable-queues td[data-label=Running]")
    hands.click("button", f"Cancel {run.pk}")
    hands.sees("1 run cancelled.")
    assert hands.clicks <= 2
    assert count(Status.CANCELLED) == 1


def test_12_an_operator_runs_a_workflow_again_with_corrected_arguments(hands):
    failed(name="shop.pay")
    hands.open().click("link", "ago", within="#durable-failures")
    hands.click("link", "Run again…")
    hands.page.get_by_role("textbox", name="Arguments").fill('{"args": [2]}')
    hands.click("button", "Run", exact=True)
    hands.sees("A new run is queued.")
    assert hands.clicks <= 4
    assert '"args":[2]' in WorkflowStatus.objects.get(status=Status.ENQUEUED).input.replace(" ", "")


def test_13_an_operator_forks_many_runs_from_an_earlier_step(hands):
    failed(does=three_steps)
    failed(does=three_steps)
    hands.open().click("link", "2", within="#durable-queues")
    hands.click("link", "Fork…")
    hands.page.get_by_label("From step number").fill("2")
    hands.click("button", "Fork: 2 runs")
    hands.sees("2 runs forked.")
    assert hands.clicks <= 4
    copies = WorkflowStatus.objects.filter(forked_from__isnull=False)
    assert [copy.steps.count() for copy in copies] == [1, 1]


def test_14_an_operator_retries_runs_one_by_one_without_leaving_the_list(hands):
    runs = [failed(), failed(), failed()]
    hands.open().click("link", "3", within="#durable-queues")
    listed = hands.page.url
    for run in runs:
        before = hands.clicks
        hands.click("button", f"Retry {run.pk}")
        hands.sees("1 run queued again.")
        assert hands.page.url == listed
        assert hands.clicks - before <= 2
    assert count(Status.ENQUEUED) == 3


def test_15_an_operator_sees_who_cancelled_a_run(hands):
    run = run_in(Status.ENQUEUED, id="dropped")
    hands.open().search(run.pk)
    hands.click("button", "Cancel dropped")
    hands.clicks = 0
    hands.open().search(run.pk)
    hands.click("link", "dropped")
    hands.sees("ann: Cancelled")
    assert hands.clicks <= 2


@pytest.mark.parametrize("width", [390, 1440])
def test_no_page_is_wider_than_the_screen(hands, width):
    run = failed("x" * 500, name="shop." + "long_name" * 9, does=lambda: call_step("pay", "x" * 1500))
    hands.page.set_viewport_size({"width": width, "height": 900})
    of_run = (f"{run.pk}/change/", f"{run.pk}/again/", "ask/retry/?status=ERROR")
    pages = ("queue/default/change/", "limit/add/", "schedule/add/", "executor/")
    for address in ("", *(f"workflowstatus/{page}" for page in of_run), *pages):
        hands.open(f"/admin/durable/{address}")
        assert hands.page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0, address


def test_the_keyboard_reaches_every_command_and_why_one_is_disabled(hands):
    run = failed()
    hands.open(f"/admin/durable/workflowstatus/{run.pk}/change/")
    hands.page.get_by_role("button", name="Retry").focus()
    hands.page.keyboard.press("Tab")
    assert hands.page.get_by_role("tooltip").filter(visible=True).inner_text().startswith("This is for")
    hands.page.get_by_role("button", name="Retry").press("Enter")
    hands.sees("1 run queued again.")
