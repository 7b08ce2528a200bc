"""A bulk action asks for confirmation, then changes a fixed set of runs in the background."""

import re

import psycopg
import pytest
from django.contrib.admin.models import LogEntry
from django.db import OperationalError, connection
from django.db.models.functions import Now
from django.urls import reverse
from django.utils import timezone

from django_durable import Status, control
from django_durable.admin.runs import bulk
from django_durable.admin.runs.actions import CommandInput
from django_durable.admin.runs.filters import ChosenRuns
from django_durable.models import WorkflowStatus
from tests.admin.runs import claim, run_in
from tests.factories import ExecutorFactory, QueueFactory
from tests.support.worker_jobs import execute_claimed

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

LIST = "/admin/durable/workflowstatus/"


def ask(client, command, **filters):
    address = reverse("admin:durable_workflowstatus_ask", args=[command], query=filters or None)
    return client.get(address, follow=True)


def failed(count, **columns):
    return [run_in(Status.ERROR, **columns) for _ in range(count)]


def queued(**columns):
    return run_in(Status.ENQUEUED, **columns)


def statuses(**filters):
    return sorted(set(WorkflowStatus.objects.filter(**filters).values_list("status", flat=True)))


@pytest.fixture
def _few_at_once(monkeypatch):
    """As if three runs were many."""
    monkeypatch.setattr("django_durable.admin.runs.bulk.AT_ONCE", 2)
    monkeypatch.setattr(bulk, "BATCH", 2)


def test_the_confirmation_page_names_the_filter_and_counts_the_runs(admin_client):
    failed(3, queue="mail")
    run_in(Status.SUCCESS, queue="mail")
    html = ask(admin_client, "retry", queue="mail").content.decode()
    assert "queue &#x27;mail&#x27;" in html
    assert "Retry 3 runs" in html
    assert "1 other run" in html
    assert statuses(queue="mail") == [Status.ERROR, Status.SUCCESS]


@pytest.mark.usefixtures("_few_at_once")
def test_a_background_bulk_action_finds_runs_by_a_search_term_that_contains_an_equals_sign(admin_client):
    failed(3, raised=ConnectionError("status=502"))
    admin_client.post(ask(admin_client, "retry", q="status=502").context["address"])
    execute_claimed(claim(WorkflowStatus.objects.get(name=bulk.BULK_WORKFLOW), ExecutorFactory().pk))
    assert statuses(name="admin.job") == [Status.ENQUEUED]


@pytest.mark.usefixtures("_few_at_once")
def test_a_background_bulk_action_can_select_the_interrupted_runs(admin_client):
    failed(3, queue="mail")
    WorkflowStatus.objects.update(activity=[{"event": "interrupt"}])
    failed(1)
    admin_client.post(ask(admin_client, "retry", interrupted="1").context["address"])
    execute_claimed(claim(WorkflowStatus.objects.get(name=bulk.BULK_WORKFLOW), ExecutorFactory().pk))
    assert statuses(name="admin.job", queue="mail") == [Status.ENQUEUED]
    assert statuses(name="admin.job", queue="default") == [Status.ERROR]


def test_a_bulk_action_is_refused_on_an_unfiltered_list(admin_client):
    failed(1)
    response = ask(admin_client, "retry")
    assert response.request["PATH_INFO"] == LIST
    assert "Filter the list first" in response.content.decode()


def test_a_run_that_failed_after_the_confirmation_page_was_shown_is_not_retried(admin_client):
    failed(2)
    address = ask(admin_client, "retry", status="ERROR").context["address"]
    late = run_in(Status.ERROR)
    admin_client.post(address)
    assert statuses(pk=late.pk) == [Status.ERROR]
    assert WorkflowStatus.objects.filter(status=Status.ENQUEUED).count() == 2


@pytest.mark.usefixtures("_few_at_once")
def test_a_large_bulk_action_enqueues_a_background_run_and_redirects_to_that_runs_page(admin_client, drain):
    ExecutorFactory()
    QueueFactory(name="mail")
    failed(5, queue="mail")
    response = admin_client.post(ask(admin_client, "retry", queue="mail").context["address"], follow=True)
    assert statuses(queue="mail") == [Status.ERROR]
    run = WorkflowStatus.objects.get(name=bulk.BULK_WORKFLOW)
    assert response.request["PATH_INFO"] == reverse("admin:durable_workflowstatus_change", args=[run.pk])
    assert LogEntry.objects.get().object_id == run.pk


@pytest.mark.usefixtures("_few_at_once")
def test_a_background_bulk_action_counts_the_runs_that_it_changes_and_those_that_it_skips(
    admin_client, drain
):
    ExecutorFactory()
    QueueFactory(name="mail", paused_at=Now())
    runs = failed(5, queue="mail")
    run_in(Status.SUCCESS, queue="mail")
    admin_client.post(ask(admin_client, "retry", queue="mail").context["address"])
    drain()
    assert statuses(pk__in=[run.pk for run in runs]) == [Status.ENQUEUED]
    page = admin_client.get(
        reverse(
            "admin:durable_workflowstatus_change",
            args=[WorkflowStatus.objects.get(name=bulk.BULK_WORKFLOW).pk],
        )
    )
    progress = page.context["durable"]["progress"]
    assert (progress.changed, dict(progress.skipped), progress.percent) == (5, {"SUCCESS": 1}, 100)


@pytest.mark.usefixtures("_few_at_once")
def test_the_confirmation_page_warns_if_no_worker_can_execute_a_background_bulk_action(admin_client):
    QueueFactory(name="mail")
    failed(3)
    assert "durable_runs retry" in ask(admin_client, "retry", status="ERROR").text
    ExecutorFactory(queues=["mail"])
    question = ask(admin_client, "retry", status="ERROR")
    assert "durable_runs" not in question.text
    admin_client.post(question.context["address"])
    assert WorkflowStatus.objects.get(name=bulk.BULK_WORKFLOW).queue == "mail"


@pytest.mark.usefixtures("_few_at_once")
@pytest.mark.parametrize("count", [2, 3])
def test_a_bulk_retry_or_cancel_is_listed_in_the_activity_log_of_an_affected_run(admin_client, drain, count):
    QueueFactory(name="mail", paused_at=Now())
    *_, run = failed(count, queue="mail", raised=ConnectionError("no answer"))
    for command, form in (("retry", {}), ("cancel", {"reason": "wrong address"})):
        admin_client.post(ask(admin_client, command, queue="mail").context["address"], form)
        drain()
    cancel, retry = admin_client.get(f"{LIST}{run.pk}/change/").context["durable"]["activity"]
    assert (retry.by, retry.text, retry.failure[:2]) == ("admin", "Retried", ("ConnectionError", "no answer"))
    assert (cancel.by, cancel.text, cancel.reason) == ("admin", "Cancelled", "wrong address")


def test_the_start_now_button_starts_all_delayed_runs_in_the_list(admin_client):
    runs = [run_in(Status.DELAYED) for _ in range(2)]
    buttons = dict(admin_client.get(LIST, {"status": "DELAYED"}).context["durable_commands"])
    admin_client.post(admin_client.get(buttons["Start now"]).context["address"])
    assert all(control.handle(run.pk).record.delay_until < run.delay_until for run in runs)


@pytest.mark.parametrize("address", ["ask/nonsense/", "ask/delete/"])
def test_the_url_of_an_unknown_admin_command_returns_404(admin_client, address):
    assert admin_client.get(f"{LIST}{address}?status=ERROR").status_code == 404


class TestSearchTypeIsPreserved:
    @pytest.fixture(autouse=True)
    def _runs(self):
        QueueFactory(name="mail", paused_at=Now())
        queued(id="shown", queue="mail", deduplication_id="customer-7")
        queued(id="other", queue="mail", partition_key="customer-7")

    def test_confirming_a_bulk_action_does_not_widen_its_search_to_other_runs(self, admin_client):
        address = ask(admin_client, "cancel", q="key:customer-7").context["address"]
        control.cancel("shown")
        admin_client.post(address)
        assert statuses(pk="other") == [Status.ENQUEUED]

    def test_a_bulk_button_tells_the_confirmation_page_which_field_was_searched(self, admin_client):
        buttons = dict(admin_client.get(LIST, {"q": "key:customer-7"}).context["durable_commands"])
        control.cancel("shown")
        assert admin_client.get(buttons["Cancel"]).context["words"] == "deduplication id 'customer-7'"

    def test_select_all_tells_the_confirmation_page_which_field_was_searched(self, admin_client):
        address = f"{LIST}?q=key:customer-7"
        hidden = re.findall(r'type="hidden" name="(\w+)" value="(.*?)"', admin_client.get(address).text)
        control.cancel("shown")
        form = {**dict(hidden), "action": "cancel", "_selected_action": "shown", "select_across": "1"}
        question = admin_client.post(address, form, follow=True)
        assert question.context["words"] == "deduplication id 'customer-7'"

    @pytest.mark.usefixtures("_few_at_once")
    def test_every_batch_of_a_bulk_action_searches_the_same_field(self, admin_client, drain):
        for queue in "abc":
            QueueFactory(name=queue, paused_at=Now())
            queued(queue=queue, deduplication_id="customer-7")
        WorkflowStatus.objects.filter(pk="other").update(created_at=Now())
        admin_client.post(ask(admin_client, "cancel", q="key:customer-7").context["address"])
        drain()
        assert WorkflowStatus.objects.filter(status=Status.CANCELLED).count() == 4
        assert statuses(pk="other") == [Status.ENQUEUED]

    @pytest.mark.parametrize("term", ["id:shown", "exact:shown"])
    def test_an_exact_id_search_does_not_become_a_prefix_search_if_the_run_is_deleted(
        self, admin_client, term
    ):
        queued(id="shown-2")
        address = ask(admin_client, "cancel", q=term).context["address"]
        WorkflowStatus.objects.filter(pk="shown").delete()
        admin_client.post(address)
        assert statuses() == [Status.ENQUEUED]


def test_a_small_bulk_action_writes_one_admin_log_entry_that_lists_all_its_runs(admin_client):
    runs = failed(3, queue="mail")
    admin_client.post(ask(admin_client, "retry", queue="mail").context["address"])
    entry = LogEntry.objects.get()
    assert (entry.object_repr, entry.get_admin_url()) == ("Retry: queue 'mail'", None)
    assert all(run.pk in entry.get_change_message() for run in runs)
    assert "Retry: queue" in admin_client.get("/admin/").text


class TestErrorInOneRun:
    @pytest.fixture(autouse=True)
    def _runs(self):
        QueueFactory(name="mail", paused_at=Now())
        with connection.cursor() as cursor:
            table = WorkflowStatus._meta.db_table
            cursor.execute(f"ALTER TABLE {table} ADD CHECK (id <> 'b' OR status <> 'CANCELLED')")
        for name in "abcde":
            queued(id=name, queue="mail")

    def cancel(self, client):
        return client.post(ask(client, "cancel", queue="mail").context["address"], follow=True)

    def test_a_bulk_cancel_that_fails_for_one_run_still_cancels_the_others(self, admin_client, caplog):
        told = [str(message) for message in self.cancel(admin_client).context["messages"]]
        assert "4 runs" in told[0]
        assert "failed for 1" in told[1]
        assert "cancel failed for run b" in caplog.text

    @pytest.mark.usefixtures("_few_at_once")
    def test_a_background_bulk_action_counts_an_error_in_one_run_and_changes_the_others(
        self, admin_client, drain
    ):
        run = bulk.start("cancel", ChosenRuns({"queue": "mail"}, timezone.now()), CommandInput(by="ann"), 5)
        address = f"{LIST}{run.id}/change/"
        drain()
        assert statuses(name=bulk.BULK_WORKFLOW) == [Status.SUCCESS]
        assert statuses(pk__in=list("acde")) == [Status.CANCELLED]
        page = admin_client.get(address)
        progress = page.context["durable"]["progress"]
        assert (progress.changed, progress.failed, progress.percent) == (4, 1, 100)
        assert "failed for 1" in page.text


@pytest.mark.usefixtures("_few_at_once")
def test_a_bulk_action_retries_after_a_deadlock_and_changes_all_its_runs(admin_client, drain, monkeypatch):
    QueueFactory(name="mail", paused_at=Now())
    failed(3, queue="mail")
    retry, deadlocks = control.retry, [psycopg.errors.DeadlockDetected() for _ in range(2)]

    def deadlock_at_first(ids):
        if deadlocks:
            raise OperationalError from deadlocks.pop()
        return retry(ids)

    monkeypatch.setattr(control, "retry", deadlock_at_first)
    admin_client.post(ask(admin_client, "retry", queue="mail").context["address"])
    drain()
    assert statuses(queue="mail") == [Status.ENQUEUED]


@pytest.mark.parametrize("term", ["a\0b", " ", "id:", "prefix:", "attribute:"])
def test_a_bulk_action_with_an_empty_or_invalid_search_term_changes_no_run(admin_client, term):
    queued()
    admin_client.post(ask(admin_client, "cancel", q=term).context["address"])
    assert statuses() == [Status.ENQUEUED]


@pytest.mark.usefixtures("_few_at_once")
def test_a_bulk_action_cannot_be_run_again_with_another_command_or_user(admin_client):
    failed(3)
    page = admin_client.post(ask(admin_client, "retry", status="ERROR").context["address"]).url
    arguments = '{"args": ["cancel", {"queue": "default"}, null, "someone else", 1]}'
    response = admin_client.post(page.replace("/change/", "/again/"), {"arguments": arguments}, follow=True)
    assert "use the buttons above their list" in response.text
    assert WorkflowStatus.objects.count() == 4
