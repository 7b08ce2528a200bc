"""Common tasks during an incident take no more than a set number of clicks."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.db import connections
from django.db.models.functions import Now

from django_durable import Status, control
from django_durable.admin.runs import detail
from django_durable.core.record_names import LOG_STREAM
from django_durable.models import Executor, Message, WorkflowStatus
from django_durable.testing import drain
from tests.stages import only_if_thorough

pytestmark = [pytest.mark.slow, pytest.mark.rotating("browser")]


def count(status, **filters):
    return WorkflowStatus.objects.filter(status=status, **filters).count()


def execute(queue):
    """Execute the queued runs on another thread, because Playwright has an event loop on this one."""

    def work():
        drain(queue)
        connections.close_all()

    with ThreadPoolExecutor(1) as thread:
        thread.submit(work).result()


@only_if_thorough
def test_an_operator_sees_the_newest_failures(hands):
    hands.open().click("link", "Failed", within="#durable-statuses")
    newest = WorkflowStatus.objects.filter(status=Status.ERROR).latest("completed_at")
    assert newest.name in hands.list_rows()[0]
    assert hands.clicks <= 1


@only_if_thorough
def test_the_overview_shows_how_long_runs_wait_and_which_queue_has_no_worker(hands):
    hands.open().sees("No worker serves queue 'videos'.")
    oldest = hands.page.locator("tr:has(th:has-text('reports')) [data-label='Longest wait']").inner_text()
    assert int(oldest.partition(" min")[0]) >= 41


@only_if_thorough
def test_an_operator_sees_why_a_run_is_still_queued(hands):
    hands.open().search("export-next")
    hands.sees("Concurrency limit reached")
    hands.click("link", "export-next", within="#result_list")
    hands.sees("Why this run is waiting")
    hands.sees("Concurrency limit reached")
    hands.click("link", "export-large")
    hands.sees("step upload_invoice for 2")
    assert hands.clicks <= 3


@only_if_thorough
@pytest.mark.parametrize(
    ("term", "found"), [("order=4712", {"order-4712", "order-4712-5"}), ("import-spr", {"import-spring"})]
)
def test_an_operator_finds_runs_by_attribute_argument_or_id_prefix(hands, term, found):
    hands.open().search(term)
    rows = hands.list_rows()
    assert {row.split()[1] for row in rows} == found


def test_an_operator_retries_all_runs_that_failed_in_an_outage(hands):
    hands.open().click("link", "Retry all…")
    hands.click("button", "Retry 35 runs")  # The three sales that were undone are left out.
    hands.sees("35 runs retried")
    assert hands.clicks <= 2
    assert count(Status.ERROR, queue="billing") == 18  # These failed earlier.
    assert count(Status.ERROR) == 18 + count(Status.ERROR, name="tickets.sell") == 21


@only_if_thorough
def test_an_operator_retries_only_the_runs_with_a_given_error(hands):
    hands.open().click("link", "Retry ConnectionError of mail.send")
    hands.click("button", "Retry 24 runs")
    hands.sees("24 runs retried.")
    assert hands.clicks <= 3
    assert count(Status.ERROR, name="mail.send") == 6


def test_an_operator_cancels_many_runs_of_a_paused_queue(hands):
    hands.open().click("link", "150", within="#durable-queues", exact=True)
    hands.click("link", "Cancel…", within=".durable-list-head")
    hands.click("button", "Cancel 150 runs")
    hands.sees("150 runs cancelled")
    assert hands.clicks <= 5
    assert count(Status.CANCELLED, queue="reports") == 150


@only_if_thorough
def test_an_operator_sees_that_the_worker_of_a_running_run_has_died(hands):
    Executor.objects.update(heartbeat_at=Now() - timedelta(minutes=2), lease_expires_at=Now())
    hands.open().click("link", "Running", within="#durable-statuses")
    hands.sees("No heartbeat from worker web-1")
    hands.open_run("export-recovered").sees("losing its worker batch-1")


@only_if_thorough
def test_an_operator_cancels_a_running_run_and_others_see_who_did(hands):
    hands.open().click("link", "Running", within="#durable-statuses")
    hands.click("link", "Cancel export-large")
    hands.page.get_by_label("Reason").fill("stuck")
    hands.click("button", "Cancel run")
    hands.sees("1 run cancelled.")
    assert hands.clicks <= 3
    hands.open_run("export-large").sees("Cancelled by ann")
    hands.sees("Reason: stuck")


@only_if_thorough
def test_an_operator_runs_a_workflow_again_with_corrected_arguments(hands):
    hands.open().click("link", "ago", within="#durable-failures tr:has-text('catalogue.import')")
    hands.sees("Step import_row failed")
    hands.sees("Steps 125 to 135")
    hands.click("link", "Run again…")
    hands.page.get_by_role("textbox", name="Arguments").fill('{"args": ["summer.csv"]}')
    hands.click("button", "Start new run")
    hands.sees('file = "summer.csv"')
    assert hands.clicks <= 4
    assert count(Status.ENQUEUED, name="catalogue.import") == 1


@only_if_thorough
def test_an_operator_forks_many_runs_from_an_earlier_step(hands):
    hands.open().click("link", "6", within="#durable-failures", exact=True)
    hands.click("link", "Fork…")
    hands.page.get_by_label("From step number").fill("2")
    hands.click("button", "Fork 6 runs")
    hands.sees("6 runs forked.")
    assert hands.clicks <= 4
    copies = WorkflowStatus.objects.filter(forked_from__isnull=False)
    assert [copy.steps.count() for copy in copies] == [1] * 6


def test_an_operator_retries_runs_one_by_one_without_leaving_the_list(hands):
    hands.open().click("link", "6", within="#durable-failures", exact=True)
    hands.sees("6 runs")
    hands.sees("Failed 6")  # The counts of a filtered list are loaded after the page.
    for left in (5, 4):
        hands.click("button", "Retry", within="#result_list")
        hands.sees(f"{left} runs")
    assert hands.clicks <= 3
    assert count(Status.ENQUEUED, name="mail.send") == 2


@only_if_thorough
def test_an_operator_finds_a_failed_undo_and_retries_it(hands):
    hands.open().click("link", "1 run is affected", within="#durable-needs-you li:has-text('undo')")
    (row,) = hands.list_rows()
    assert "sale-13" in row
    hands.click("button", "Retry", within="#result_list")
    hands.sees("1 run retried.")
    assert "undo" not in hands.open().page.locator("#durable-needs-you").inner_text()
    assert hands.clicks <= 2


@only_if_thorough
def test_an_operator_sees_the_failure_handler_progress_and_predecessor_of_a_run(hands):
    hands.open_run("sale-11").sees("tickets.apologize")
    hands.open_run("audit-1").sees("10 of")
    hands.open_run("entry-3").sees("Run entry-1 goes first.")


@only_if_thorough
def test_an_operator_resumes_a_paused_limit_key_and_pauses_it_again(hands):
    hands.open_run("text-2").click("link", "Edit limit")
    hands.sees("Waiting steps: 4")
    hands.click("button", "Lift hold")
    hands.sees("Lifted the hold")
    execute("default")
    assert count(Status.SUCCESS, name="sms.notify") == 5
    hands.page.get_by_label("Duration").fill("10m")
    hands.click("button", "Put on hold")
    hands.sees("On hold until")


def test_the_run_list_reloads_by_itself_and_keeps_its_scroll_position_after_a_retry(hands):
    hands.page.clock.install()
    hands.open("/admin/durable/workflowstatus/?status=ERROR&refresh=60").sees("56 runs")
    control.retry("import-spring")
    hands.page.clock.run_for(60_000)
    hands.sees("55 runs")
    button = hands.page.locator("#result_list").get_by_role("button", name="Retry").last
    button.scroll_into_view_if_needed()
    button.click()
    hands.sees("54 runs")
    hands.page.wait_for_function("() => scrollY > 300")


@only_if_thorough
def test_an_operator_rejects_the_tool_call_of_an_agent_with_a_reason(hands):
    hands.open_run("question-1").sees("Tool look_up")
    hands.page.get_by_text("Reject…").click()
    hands.page.get_by_label("Reason").fill("It was used")
    hands.click("button", "Reject", exact=True)
    hands.sees("ann: Rejected refund")
    assert Message.objects.get(workflow_id="question-1").payload == '"It was used"'


def test_a_log_waits_while_it_is_scrolled_up_and_then_catches_up_with_the_ended_run(hands, monkeypatch):
    def write_line(number):
        value = f'["INFO", null, "Line {number}"]'
        run.stream_entries.create(key=LOG_STREAM, position=number, step=0, value=value, written_at=Now())

    monkeypatch.setattr(detail, "REFRESH", 1)
    run = WorkflowStatus.objects.get(pk="export-next")
    for number in range(60):
        write_line(number)
    log = hands.open_run(run.id).page.locator(".durable-log-lines")
    log.click()
    log.evaluate("log => log.scrollTo(0, -200)")

    write_line(60)
    control.cancel(run.id)
    hands.sees("Cancelled")
    hands.sees("may be out of date")
    assert "Line 60" not in log.inner_text()

    log.evaluate("log => log.scrollTo(0, 0)")
    hands.sees("Line 60")
    assert log.evaluate("log => log === document.activeElement")


def test_a_step_can_be_retried_by_keyboard_and_the_page_shows_the_new_attempt(hands, monkeypatch):
    monkeypatch.setattr(detail, "REFRESH", 1)
    hands.open_run("booking-4713").sees("Step call_carrier failed (attempt 2 of 8)")
    hands.page.get_by_role("button", name="Copy id").press("Enter")
    hands.sees("Copied")
    hands.page.keyboard.press("Tab")
    hands.page.keyboard.press("Enter")
    hands.sees("1 run retried without waiting.")
    execute("orders")
    hands.sees("attempt 3 of 8")
