"""A run's page shows why it is waiting, a timeline of its steps and the available actions."""

import asyncio
import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from html import unescape
from itertools import pairwise
from uuid import uuid4

import pytest
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.auth.models import Permission, User
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from django_durable import (
    Status,
    arecv,
    asleep,
    close_stream,
    continue_as_new,
    control,
    gather,
    recv,
    send,
    set_event,
    sleep,
    step,
    workflow,
    write_stream,
)
from django_durable.admin.runs import steps
from django_durable.admin.runs.timeline import FULL_WIDTH, TimeRange, TimeScale
from django_durable.inspection import history
from django_durable.models import Executor, Limit, Message, Queue, WorkflowStatus
from django_durable.runs.enqueue import DROPPED_ARGUMENTS
from django_durable.testing import drain, shift
from tests.admin.forms import Page
from tests.admin.runs import altered, back_off, call_step, claim, run_in, three_steps
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory
from tests.support.run_page import page, rows, shown, times
from tests.support.worker_jobs import recover_all
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
BEGIN = datetime(2026, 1, 1, tzinfo=UTC)


def command(run, name):
    return reverse("admin:durable_workflowstatus_do", args=[run.pk, name])


@dataclass
class Address:
    city: str


def minutes(*numbers):
    return [BEGIN + timedelta(minutes=number) for number in numbers]


class TestWaitReason:
    def test_the_wait_reason_shows_the_full_limit_and_links_to_the_runs_that_fill_it(self, admin_client):
        ExecutorFactory()
        LimitFactory(key="acme", max_running=1)
        holder = run_in(Status.PENDING, id="holder", limit_key="acme")
        run = run_in(Status.ENQUEUED, limit_key="acme")
        reason = shown(admin_client, run)["reasons"][0]
        assert "limit key 'acme' (1 of 1 running)" in reason.text
        addresses = dict(reason.links)
        assert addresses[holder.pk] == page(holder)
        held = admin_client.get(addresses["View running"]).context["cl"].result_list
        assert [row.pk for row in held] == [holder.pk]

    def test_the_page_shows_no_expected_start_time_for_a_run_blocked_by_a_concurrency_limit(
        self, admin_client
    ):
        ExecutorFactory()
        LimitFactory(key="acme", max_running=1)
        run_in(Status.WAITING, limit_key="acme")
        _ahead, run = (run_in(Status.ENQUEUED, limit_key="acme") for _ in range(2))
        full, position = shown(admin_client, run)["reasons"]
        assert "1 of these is waiting" in full.text
        assert (full.ending, position.ending) == ("", "")

    def test_the_page_of_a_waiting_parent_shows_why_its_child_waits(self, admin_client):
        QueueFactory(name="mail", paused_at=Now())
        parent = run_in(Status.WAITING, does=lambda: echo.using(queue="mail")(1))
        ExecutorFactory()
        (reason,) = shown(admin_client, parent)["reasons"]
        assert "Queue 'mail' is paused" in reason.because[0].text

    def test_the_unpause_button_on_a_queued_runs_page_unpauses_its_queue(self, admin_client):
        QueueFactory(name="mail", paused_at=Now())
        run = run_in(Status.ENQUEUED, queue="mail")
        reason = next(reason for reason in shown(admin_client, run)["reasons"] if reason.unpause)
        response = admin_client.post(reason.unpause, {"back": page(run)})
        assert response.headers["Location"] == page(run)
        assert Queue.objects.get(pk="mail").paused_at is None

    def test_an_action_never_redirects_to_an_external_site(self, admin_client):
        QueueFactory(name="mail", paused_at=Now())
        address = reverse("admin:durable_queue_unpause", args=["mail"])
        response = admin_client.post(address, {"back": "https://elsewhere.example/"})
        assert response.headers["Location"] == reverse("admin:durable_queue_change", args=["mail"])

    def test_the_list_shows_why_a_run_waits(self, admin_client):
        ExecutorFactory()
        QueueFactory(name="mail", concurrency=1)
        run_in(Status.PENDING, queue="mail")
        run_in(Status.ENQUEUED, queue="mail")
        html = admin_client.get("/admin/durable/workflowstatus/").content.decode()
        assert html.count("queue &#x27;mail&#x27; (1 of 1 running)") == 1

    def test_the_list_says_that_an_unblocked_run_waits_for_a_free_slot(self, admin_client):
        ExecutorFactory()
        QueueFactory(name="mail")
        run_in(Status.ENQUEUED, queue="mail")
        html = admin_client.get("/admin/durable/workflowstatus/").content.decode()
        assert "free worker slot" in html

    def test_the_list_shows_the_error_of_a_failed_run(self, admin_client):
        run_in(Status.ERROR, raised=ValueError('no "van"'))
        html = admin_client.get("/admin/durable/workflowstatus/").content.decode()
        assert "<strong>ValueError</strong> no &quot;van&quot;" in html


class TestCommands:
    @pytest.mark.parametrize(
        ("status", "names"),
        [
            (Status.ERROR, ["retry", "again"]),
            (Status.CANCELLED, ["resume", "again"]),
            (Status.DELAYED, ["start_now", "again", "cancel"]),
            (Status.WAITING, ["again", "cancel"]),
        ],
    )
    def test_the_run_page_shows_only_the_buttons_that_the_runs_status_allows(
        self, admin_client, status, names
    ):
        assert [button.name for button in shown(admin_client, run_in(status))["buttons"]] == names

    def test_forking_asks_for_confirmation_and_links_both_runs(self, admin_client):
        run = run_in(Status.ERROR, does=three_steps)
        address = f"{command(run, 'fork')}?from_step=2"
        assert [row.title for row in admin_client.get(address).context["rows"]] == ["pay", "ship"]
        assert WorkflowStatus.objects.count() == 1
        response = admin_client.post(address)
        copy = WorkflowStatus.objects.get(forked_from=run.pk)
        assert response.headers["Location"] == page(copy)
        assert [(row.title, row.is_copied) for row in rows(admin_client, copy)[:1]] == [("reserve", True)]
        assert copy.steps.count() == 1
        assert page(copy) in shown(admin_client, run)["activity"][0].link
        assert page(run) in shown(admin_client, copy)["activity"][0].link

    def test_a_list_action_redirects_back_with_the_same_filters(self, admin_client):
        run = run_in(Status.ERROR, queue="mail")
        listed = admin_client.get("/admin/durable/workflowstatus/?status=ERROR&queue=mail")
        button = listed.context["cl"].result_list[0].cells.button
        address = button.split('formaction="')[1].split('"')[0].replace("&amp;", "&")
        response = admin_client.post(address)
        assert response.headers["Location"] == "/admin/durable/workflowstatus/?status=ERROR&queue=mail"
        run.refresh_from_db()
        assert run.status == Status.ENQUEUED

    def test_cancelling_a_run_also_cancels_its_children(self, admin_client):
        parent = run_in(Status.WAITING, does=lambda: echo(1))
        child = parent.children.get()
        question = admin_client.get(command(parent, "cancel"))
        assert "1 unfinished descendant is cancelled too" in question.text
        assert control.handle(parent.pk).status == Status.WAITING
        Page(question).find("Cancel run").submit(admin_client, reason="duplicate")
        assert control.handle(child.pk).status == Status.CANCELLED
        for run in (parent, child):
            assert shown(admin_client, run)["headline"].startswith("by admin at ")
            assert shown(admin_client, run)["activity"][0].reason == "duplicate"

    def test_the_reason_for_a_fork_is_recorded(self, admin_client):
        run = run_in(Status.ERROR)
        assert 'name="reason"' in admin_client.get(command(run, "fork")).text
        admin_client.post(command(run, "fork"), {"reason": "wrong address"})
        (entry,) = shown(admin_client, run)["activity"]
        assert (entry.by, entry.reason) == ("admin", "wrong address")

    def test_a_delayed_run_can_be_started_now_from_its_page(self, admin_client):
        run = run_in(Status.DELAYED)
        admin_client.post(shown(admin_client, run)["buttons"][0].address)
        run.refresh_from_db()
        assert run.delay_until <= run.updated_at + timedelta(seconds=1)

    def test_a_message_can_be_sent_to_a_run_from_its_page(self, admin_client):
        run = run_in(Status.WAITING, topic="paid")
        message = shown(admin_client, run)["message"]
        assert message["form"].initial["topic"] == "paid"
        admin_client.post(message["address"], {"topic": "paid", "message": '{"sum": 3}'})
        assert Message.objects.get().payload == '{"sum":3}'

    def test_a_message_with_invalid_json_is_rejected_with_an_error(self, admin_client):
        run = run_in(Status.WAITING)
        address = shown(admin_client, run)["message"]["address"]
        invalid = 'Enter valid JSON. Text needs double quotes, as in "yes".'
        for given, error in (("{", invalid), ("", "This field is required.")):
            form = admin_client.post(address, {"topic": "paid", "message": given}).context["form"]
            assert (form.errors["message"], form["topic"].value()) == ([error], "paid")
        assert not Message.objects.exists()
        admin_client.post(address, {"topic": "paid", "message": "{}"})
        assert Message.objects.get().payload == "{}"

    @pytest.mark.parametrize(
        ("form", "payload", "text"),
        [
            ({"message": "true"}, "true", "Approved refund"),
            ({"message": "false"}, "false", "Rejected refund"),
            ({"message": "false", "reason": "too late"}, '"too late"', "Rejected refund"),
        ],
    )
    def test_approving_or_rejecting_a_tool_call_sends_a_message_and_appears_in_the_runs_activity(
        self, admin_client, form, payload, text
    ):
        calls = [{"id": "1", "tool": "refund", "arguments": {}}]
        run = run_in(Status.WAITING, does=lambda: set_event("approval", calls), topic="approval 1")
        admin_client.post(shown(admin_client, run)["message"]["address"], {"topic": "approval 1", **form})
        assert Message.objects.get().payload == payload
        (entry,) = shown(admin_client, run)["activity"]
        assert (entry.by, entry.text, entry.reason) == ("admin", text, form.get("reason", ""))

    def test_run_again_enqueues_a_new_run_with_the_edited_arguments(self, admin_client):
        run = run_in(Status.ERROR, 4711, queue="mail", priority=3)
        address = f"/admin/durable/workflowstatus/{run.pk}/again/"
        assert "4711" in admin_client.get(address).content.decode()
        response = admin_client.post(address, {"arguments": '{"args": [4712], "kwargs": {"a": 1}}'})
        new = WorkflowStatus.objects.exclude(pk=run.pk).get()
        assert response.headers["Location"] == page(new)
        assert (new.name, new.queue, new.priority) == (run.name, "mail", 3)
        assert new.input.replace(" ", "") == '{"args":[4712],"kwargs":{"a":1}}'
        assert new.pk in admin_client.get(page(run)).content.decode()

    @pytest.mark.parametrize("given", ["{", "[1]", '{"args": 1}', '{"other": 1}'])
    def test_run_again_refuses_invalid_arguments(self, admin_client, given):
        run = run_in(Status.ERROR)
        response = admin_client.post(f"/admin/durable/workflowstatus/{run.pk}/again/", {"arguments": given})
        assert response.context["form"].errors
        assert WorkflowStatus.objects.count() == 1

    def test_a_runs_activity_includes_admin_log_entries_written_by_an_earlier_release(
        self, admin_client, admin_user
    ):
        run = run_in(Status.ENQUEUED)
        LogEntry.objects.log_actions(admin_user.pk, [run], CHANGE, "Queued again.")
        LogEntry.objects.update(action_time=BEGIN.replace(year=2020))
        admin_client.post(command(run, "cancel"))
        found = [(entry.by, entry.text) for entry in shown(admin_client, run)["activity"]]
        assert found == [("admin", "Cancelled"), ("admin", "Queued again")]

    def test_the_page_of_a_quarantined_run_lists_each_worker_that_died_while_executing_it(self, admin_client):
        run = run_in(Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED, worker=ExecutorFactory(hostname="web-1", pid=7))
        found = shown(admin_client, run)
        assert found["headline"] == "Lost its worker 3 times"
        assert [entry.text.endswith("web-1:7") for entry in found["activity"]] == [True] * 3


class TestRetries:
    def test_a_step_awaiting_retry_is_shown_with_its_error_and_next_attempt(self, admin_client):
        run = run_in(Status.WAITING, does=back_off)
        shift(timedelta(minutes=10, seconds=5))
        found = shown(admin_client, run)
        (problem,), (row,) = found["problems"], found["steps"].rows
        assert problem.title == "Step call_carrier failed (attempt 1 of 8)"
        assert problem.failure[:2] == ("ConnectionError", "no answer")
        assert "Next attempt at" in problem.outlook
        assert (row.number, row.title, row.is_in_progress) == (1, "call_carrier", True)
        assert (found["buttons"][0].name, found["refresh"] > 0) == ("retry_now", True)
        assert times(admin_client, run) == {"Waiting": 10, "Total so far": 10}

    def test_retry_now_makes_the_next_attempt_and_keeps_the_earlier_errors(self, admin_client):
        errors = [KeyError("second"), ValueError("first")]

        @step(name="pay", max_attempts=3, interval=1800)
        def pay():
            if errors:
                raise errors.pop()

        run = run_in(Status.WAITING, does=pay)
        for _ in range(2):
            admin_client.post(command(run, "retry_now"))
            drain()
        row = rows(admin_client, run)[0]
        assert (row.attempts, row.failure) == (3, None)
        assert [(number, error.type) for number, error in row.errors] == [(2, "KeyError"), (1, "ValueError")]

    def test_the_retry_now_button_skips_the_backoff_between_attempts_of_a_workflow(self, admin_client):
        @workflow(name="shop.pay", max_attempts=3, backoff=lambda attempt, error: 1800)
        def pay():
            raise ConnectionError("no answer")

        run = pay.enqueue().record
        drain()
        assert shown(admin_client, run)["problems"][0].title == "Attempt 1 of 3 failed"
        admin_client.post(command(run, "retry_now"))
        drain()
        texts = [entry.text for entry in shown(admin_client, run)["activity"]]
        assert texts == ["Attempt 2 failed", "Retried without waiting", "Attempt 1 failed"]

    @pytest.mark.parametrize("status", [Status.WAITING, Status.DELAYED])
    def test_retry_now_does_not_affect_a_sleeping_or_delayed_run(self, admin_client, status):
        def work():
            call_step("pay", raised=ValueError(), max_attempts=2, interval=0)
            sleep(3600)

        run = run_in(status, does=work)
        before = WorkflowStatus.objects.values().get()
        admin_client.post(command(run, "retry_now"))
        assert WorkflowStatus.objects.values().get() == before


class TestEventsStreamsAndMessages:
    def test_events_and_the_latest_values_of_a_stream_are_shown(self, admin_client):
        def publish():
            set_event("progress", 0.5)
            write_stream("log", "line 1")
            write_stream("log", "line 2")

        run = run_in(Status.WAITING, does=publish)
        published = [(value.what, value.text) for value in shown(admin_client, run)["published"]]
        assert published == [
            ("Event 'progress'", "0.5"),
            ("Stream 'log'", '"line 2"'),
            ("Stream 'log'", '"line 1"'),
        ]

    def test_each_stream_shows_its_own_last_five_values(self, admin_client):
        def publish():
            for key, count in {"a": 6, "b": 2, "c": 7}.items():
                for position in range(count):
                    write_stream(key, position)
                close_stream(key)

        run = run_in(Status.WAITING, does=publish)
        published = [(value.what, value.text) for value in shown(admin_client, run)["published"]]
        last = {"c": "65432", "b": "10", "a": "54321"}
        assert published == [(f"Stream '{key}'", text) for key in last for text in last[key]]

    def test_a_message_is_shown_as_unread_until_the_run_receives_it(self, admin_client):
        run = run_in(Status.WAITING, does=lambda: [recv("approval"), recv("aproval")])
        send(run.pk, {"ok": True}, "aproval")
        (sent,) = shown(admin_client, run)["unread"]
        assert (sent.what, '"ok": true' in sent.text) == ("Message on topic 'aproval'", True)
        send(run.pk, {"ok": True}, "approval")
        drain()
        assert shown(admin_client, run)["unread"] == []

    def test_a_message_that_an_ended_run_has_not_read_is_shown(self, admin_client):
        run = run_in(Status.PENDING)
        assert send(run.pk, "paid", "payment")
        control.cancel(run.pk)
        page = admin_client.get(f"/admin/durable/workflowstatus/{run.pk}/change/").text
        assert "Unread messages" in page
        assert "payment" in page

    def test_the_page_shows_the_ignored_arguments_that_an_earlier_release_has_stored(self, admin_client):
        run = echo.enqueue(1)
        payload = '{"args": [2], "kwargs": {}}'
        Message.objects.create(
            workflow_id=run.id, topic=DROPPED_ARGUMENTS, payload=payload, sent_at=run.record.created_at
        )
        (dropped,) = shown(admin_client, run)["unread"]
        assert "a later call" in dropped.what
        assert dropped.text == "args[0] = 2"

    def test_a_user_without_the_payload_permission_sees_a_message_but_not_its_value(self, client):
        run = run_in(Status.SUCCESS)
        send(run.pk, "secret")
        user = User.objects.create_user("staff", is_staff=True)
        user.user_permissions.add(Permission.objects.get(codename="view_workflowstatus"))
        client.force_login(user)
        response = client.get(page(run))
        assert "Message without a topic" in response.content.decode()
        assert "secret" not in response.content.decode()


class TestArguments:
    def test_arguments_have_their_names_and_readable_values(self, admin_client):
        @workflow(name="shop.order")
        def order(number, *items, **options): ...

        run = order.enqueue(77, Decimal("1.50"), (1, "ä"), to=Address("Bonn"), status=Status.ERROR)
        expected = 'number = 77\nitems[0] = 1.50\nitems[1] = (1, "ä")\n'
        expected += 'to = Address(city="Bonn")\nstatus = Status.ERROR'
        assert expected in unescape(admin_client.get(page(run)).text)

    def test_arguments_of_an_unknown_workflow_are_shown_by_position(self, admin_client):
        run = altered(run_in(Status.ENQUEUED, 77), name="gone")
        assert shown(admin_client, run)["arguments"] == [("args[0]", "77")]


class TestSteps:
    def test_each_sleep_wait_and_child_is_one_timeline_row_with_its_actual_duration(self, admin_client):
        @workflow(name="shop.pack")
        def pack():
            sleep(timedelta(minutes=5))

        def work():
            call_step("pay")
            sleep(timedelta(days=3))
            recv("paid", timeout=timedelta(hours=2))
            pack()

        run = run_in(Status.WAITING, does=work)
        assert [(row.title, row.is_in_progress) for row in rows(admin_client, run)][1:] == [("Sleep", True)]
        for wait in (timedelta(days=3), timedelta(hours=2), timedelta(minutes=5)):
            shift(wait)
            drain()
        _pay, slept, waited, child, last = rows(admin_client, run)
        assert (slept.duration, slept.result) == ("3 d", None)
        assert (waited.number, waited.last_number, waited.duration, waited.note) == (3, 4, "2 h", "Timed out")
        assert (child.title, child.url, child.last_number) == ("shop.pack", page(run.children.get()), 6)
        assert child.duration.startswith("5 min")
        assert "Succeeded" in child.status
        assert (last.title, last.is_in_progress) == ("Wait for message", True)

    def test_the_displayed_waiting_time_ends_when_the_message_was_sent_not_when_it_was_read(
        self, admin_client
    ):
        run = run_in(Status.WAITING, does=lambda: call_step("pay"), topic="paid")
        shift(timedelta(minutes=30))
        send(run.pk, 1, "paid")
        Message.objects.update(sent_at=Now() - timedelta(minutes=9, seconds=50))
        drain()
        assert [(row.title, row.detail) for row in rows(admin_client, run)][1:] == [
            ("Wait for message", "paid")
        ]
        assert times(admin_client, run) == {"Waiting": 20, "In queue": 9, "Total": 30}

    def test_a_running_step_is_shown_as_working_time_and_is_not_compressed_in_the_timeline(
        self, admin_client
    ):
        run = run_in(Status.WAITING, does=lambda: call_step("load_invoice"))
        claimed_at = run.started_at
        control.resume(control.cancel(run.pk))
        claim(run, uuid4())
        altered(run, started_at=claimed_at, activity=None)  # as if the first execution had continued
        shift(timedelta(minutes=22))
        found = shown(admin_client, run)
        assert re.fullmatch("for 22 min.* since load_invoice", found["headline"])
        assert (found["steps"].rows[-1].title, found["steps"].is_shortened) == ("Running", False)
        assert times(admin_client, run) == {"Working": 22, "Total so far": 22}

    def test_the_page_shows_the_step_that_the_worker_is_currently_executing(self, admin_client):
        worker = ExecutorFactory()
        run = run_in(Status.WAITING, does=lambda: call_step("load"))
        control.resume(control.cancel(run.pk))
        claim(run, worker.pk)
        shift(timedelta(minutes=22))
        Executor.objects.renew(worker.pk, timedelta(hours=1), {run.pk: [(1, "load", 5), (2, "upload", 1300)]})
        found = shown(admin_client, run)
        assert found["headline"].startswith("step upload for 21 min")
        assert [(row.title, row.is_in_progress) for row in found["steps"].rows] == [
            ("load", False),
            ("upload", True),
        ]
        altered(run, claims=1000)
        Executor.objects.renew(worker.pk, timedelta(hours=1), {run.pk: [(2, "upload", 1300)]})
        recover_all()
        assert shown(admin_client, run)["problems"][0].title.endswith("died in step upload")

    def test_time_after_a_dead_workers_last_heartbeat_is_not_counted_as_working_time(self, admin_client):
        worker = ExecutorFactory()
        run = run_in(Status.PENDING, worker=worker)
        shift(timedelta(minutes=22))
        Executor.objects.renew(worker.pk, timedelta(0), {run.pk: [(1, "upload", 1300)]})
        Executor.objects.update(heartbeat_at=Now() - timedelta(minutes=9, seconds=50))
        wanted = {"Working": 12, "Not recorded": 9, "Total so far": 22}
        assert (times(admin_client, run), shown(admin_client, run)["headline"]) == (wanted, "")
        recover_all()
        assert times(admin_client, run) == wanted

    def test_a_step_that_waits_for_its_limit_key_is_not_shown_as_queued(self, admin_client):
        Limit.objects.hold("stripe", until=600)
        run = run_in(Status.WAITING, does=lambda: call_step("charge", limit_key="stripe"))
        found = shown(admin_client, run)
        assert [(row.title, row.detail) for row in found["steps"].rows] == [("Wait for limit key", "stripe")]
        assert "Step charge" in found["reasons"][-1].text
        shift(timedelta(minutes=13))
        assert [(row.title, row.duration[:5]) for row in rows(admin_client, run)] == [("Queued", "3 min")]

    def test_no_retry_time_is_shown_while_the_limit_key_of_a_failed_step_is_paused(self, admin_client):
        @step(limit_key="stripe", max_attempts=2, interval=0)
        def charge():
            Limit.objects.hold("stripe", until=600)
            raise ConnectionError("429")

        (problem,) = shown(admin_client, run_in(Status.WAITING, does=charge))["problems"]
        assert problem.outlook == ""

    def test_a_concurrent_wait_and_sleep_each_show_their_actual_duration(self, admin_client):
        @workflow(name="shop.remind")
        async def remind():
            await asyncio.gather(asleep(timedelta(hours=1)), arecv("paid"))

        run = remind.enqueue()
        drain()
        shift(timedelta(minutes=20))
        assert [row.duration[:6] for row in rows(admin_client, run)] == ["20 min", "20 min"]

    def test_time_totals_include_steps_that_the_page_does_not_display(self, admin_client, monkeypatch):
        monkeypatch.setattr(history, "RECORDS_READ", 2)
        run = run_in(Status.WAITING, does=three_steps)
        shift(timedelta(minutes=20))
        assert times(admin_client, run) == {"Waiting": 20, "Total so far": 20}
        monkeypatch.setattr(history, "MAX_MEASURED", 2)
        assert times(admin_client, run) == {"Total so far": 20}

    def test_a_delay_is_not_counted_as_time_in_the_queue(self, admin_client):
        run = echo.using(delay=timedelta(hours=1)).enqueue(1)
        shift(timedelta(hours=1, minutes=7))
        drain()
        assert times(admin_client, run) == {"Waiting": 60, "In queue": 7, "Total": 67}

    def test_a_run_that_timed_out_waiting_shows_the_timeout_and_no_working_time(self, admin_client):
        run = run_in(Status.WAITING, timeout=timedelta(minutes=3))
        shift(timedelta(minutes=3))
        drain()
        assert shown(admin_client, run)["headline"] == "after 3 min"
        assert "Timed out" in shown(admin_client, run)["status"]
        assert times(admin_client, run) == {"Not recorded": 3, "Total": 3}

    def test_time_before_continue_as_new_is_not_counted_as_queue_time(self, admin_client):
        @workflow(name="shop.poll")
        def poll(round):
            sleep(timedelta(hours=1))
            continue_as_new(round + 1)

        run = poll.enqueue(1)
        drain()
        shift(timedelta(hours=1))
        drain()
        assert times(admin_client, run) == {"Not recorded": 60, "Total so far": 60}

    def test_the_page_of_a_parent_summarizes_the_statuses_of_its_children(self, admin_client):
        @workflow(name="shop.invert")
        def invert(number):
            return 1 / number

        run = run_in(
            Status.WAITING, does=lambda: gather(*invert.enqueue_many([((n,), {}) for n in (1, 2, 0)]))
        )
        drain()
        found = shown(admin_client, run)
        assert [each["text"] for each in found["children"]["statuses"]] == ["2 succeeded", "1 failed"]
        (failed,) = admin_client.get(found["children"]["statuses"][1]["url"]).context["cl"].result_list
        assert (found["problems"][0].url, found["problems"][0].failure.type) == (
            page(failed),
            "ZeroDivisionError",
        )
        assert [row.kind for row in found["steps"].rows] == ["call", "child", "child", "child"]

    @pytest.mark.parametrize("records_read", [4, 500])
    def test_the_step_list_of_a_failed_run_opens_at_the_page_with_the_failed_step(
        self, admin_client, monkeypatch, records_read
    ):
        monkeypatch.setattr(history, "RECORDS_READ", records_read)
        monkeypatch.setattr(steps, "STEPS_PER_PAGE", 3)
        monkeypatch.setattr(steps, "STEPS_BEFORE_FAILURE", 1)

        @step(name="ship", max_attempts=2, interval=0)
        def ship():
            raise ConnectionError("no van")

        def work():
            for number in range(1, 12):
                call_step("pay", raised=ValueError() if number == 2 else None)
            ship()

        run = run_in(Status.ERROR, does=work)
        found = shown(admin_client, run)
        assert (found["steps"].numbers, found["failed_steps"]) == ([11, 12], 2)
        assert found["problems"][0].title == "Step ship failed after 2 attempts"
        assert found["problems"][0].failure.type == "ConnectionError"
        for query, expected in (({}, [*range(1, 13)]), ({"failed": ""}, [2, 12])):
            numbers, start = [], 1
            while start:
                part = shown(admin_client, run, step=start, **query)["steps"]
                numbers, start = numbers + part.numbers, part.later
            assert numbers == expected

    def test_the_timeline_shows_a_separate_duration_for_the_wait_of_each_async_branch(self, admin_client):
        async def nap():
            await asleep(timedelta(minutes=10))

        async def listen():
            await arecv("paid")

        @workflow(name="shop.both")
        async def both():
            await asyncio.gather(nap(), listen())

        run = both.enqueue()
        for wait in (0, 10, 20):
            shift(timedelta(minutes=wait))
            drain()
        send(run.id, 1, "paid")
        drain()
        lengths = {row.title: row.duration[:6] for row in rows(admin_client, run)}
        assert lengths == {"Sleep": "10 min", "Wait for message": "30 min"}


class TestTimelineScale:
    def test_the_timeline_is_linear_when_no_idle_time_is_compressed(self):
        start, middle, end = minutes(0, 30, 60)
        scale = TimeScale(TimeRange(start, end), [TimeRange(start, end)])
        assert [*map(scale.locate, (start, middle, end))] == [0, FULL_WIDTH / 2, FULL_WIDTH]

    def test_long_idle_times_are_shortened_and_work_stays_to_scale(self):
        instants = minutes(0, 1, 4321, 4322, 4422, 4423)
        busy = [TimeRange(*instants[index : index + 2]) for index in (0, 2, 4)]
        positions = [*map(TimeScale(TimeRange(instants[0], instants[-1]), busy).locate, instants)]
        first, days, second, hours, third = (right - left for left, right in pairwise(positions))
        assert first == pytest.approx(second) == third
        assert 0 < hours < days < first
        assert positions[-1] == pytest.approx(FULL_WIDTH)

    def test_a_millisecond_of_work_does_not_fill_the_timeline(self):
        start, end = minutes(0, 30)
        done = start + timedelta(milliseconds=1)
        assert TimeScale(TimeRange(start, end), [TimeRange(start, done)]).locate(done) < FULL_WIDTH / 100

    def test_an_empty_time_range_maps_to_the_start_of_the_timeline(self):
        (moment,) = minutes(0)
        assert TimeScale(TimeRange(moment, moment), []).locate(moment) == 0


@pytest.mark.usefixtures("new_tables")
def test_no_query_of_the_page_scans_a_big_table(admin_client):
    def work():
        call_step("pay", raised=ValueError(), max_attempts=2, interval=0)
        recv("paid", timeout=0)
        echo.enqueue(1)
        back_off()

    run = run_in(Status.WAITING, does=work)
    with connection.cursor() as cursor:
        cursor.execute("SET LOCAL enable_seqscan = off")  # A query without a suitable index still scans.
        with CaptureQueriesContext(connection) as queries:
            for address in (page(run), page(run, failed=""), command(run, "cancel"), command(run, "fork")):
                assert admin_client.get(address).status_code == 200
        for sql in {query["sql"] for query in queries}:
            if re.search(r'FROM "durable_(workflow_status|step_output|message)"', sql):
                cursor.execute(f"EXPLAIN {sql}")
                plan = "\n".join(line for (line,) in cursor.fetchall())
                assert "Seq Scan" not in plan, plan
                assert "Index Cond" in plan, plan


def test_the_page_of_a_run_that_has_ended_keeps_refreshing(admin_client):
    run = run_in(Status.ERROR)
    shift(601)
    assert shown(admin_client, run)["refresh"] > 0
