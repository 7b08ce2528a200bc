"""The page of a run: why it does not run, with links; its steps in time; what can be done, and why not."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta

import pytest
from django.contrib.auth.models import Permission, User
from django.db.models.functions import Now
from django.urls import reverse

from django_durable import Status, close_stream, recv, send, set_event, sleep, workflow, write_stream
from django_durable.admin.charts import CUT, FULL_WIDTH, TimeRange, TimeScale
from django_durable.models import Message, Queue, WorkflowStatus
from django_durable.testing import drain
from tests.admin.runs import altered, call_step, run_in, three_steps
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db
BEGIN = datetime(2026, 1, 1, tzinfo=UTC)


def page(run, **query):
    return reverse("admin:durable_workflowstatus_change", args=[run.id], query=query or None)


def shown(client, run, **query):
    response = client.get(page(run, **query))
    assert response.status_code == 200
    return response.context["durable"]


def command(run, name):
    return reverse("admin:durable_workflowstatus_do", args=[run.pk, name])


def minutes(*numbers):
    return [BEGIN + timedelta(minutes=number) for number in numbers]


class TestTheReason:
    def test_the_reason_names_the_full_limit_and_links_to_the_runs_that_fill_it(self, admin_client):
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

    def test_the_page_of_a_waiting_parent_shows_why_its_child_waits(self, admin_client):
        QueueFactory(name="mail", paused_at=Now())
        parent = run_in(Status.WAITING, does=lambda: echo.using(queue="mail")(1))
        ExecutorFactory()
        (reason,) = shown(admin_client, parent)["reasons"]
        assert "Queue 'mail' is paused" in reason.because[0].text

    def test_a_button_beside_the_reason_unpauses_the_queue(self, admin_client):
        QueueFactory(name="mail", paused_at=Now())
        run = run_in(Status.ENQUEUED, queue="mail")
        reason = next(reason for reason in shown(admin_client, run)["reasons"] if reason.unpause)
        response = admin_client.post(reason.unpause, {"back": page(run)})
        assert response.headers["Location"] == page(run)
        assert Queue.objects.get(pk="mail").paused_at is None

    def test_a_button_leads_back_to_this_site_only(self, admin_client):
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
        assert "free slot" in html

    def test_the_list_shows_the_error_of_a_failed_run(self, admin_client):
        run_in(Status.ERROR, raised=ValueError('no "van"'))
        html = admin_client.get("/admin/durable/workflowstatus/").content.decode()
        assert "<strong>ValueError</strong> no &quot;van&quot;" in html


class TestCommands:
    def test_a_command_that_the_status_does_not_allow_says_why(self, admin_client):
        run = run_in(Status.ERROR)
        why_not = {button.name: button.why_not for button in shown(admin_client, run)["buttons"]}
        assert why_not["retry"] == ""
        assert "cancelled, parked" in why_not["resume"]

    def test_a_fork_goes_on_from_the_step(self, admin_client):
        run = run_in(Status.ERROR, does=three_steps)
        admin_client.post(f"{command(run, 'fork')}?from_step=3")
        copy = WorkflowStatus.objects.get(forked_from=run.pk)
        assert list(copy.steps.order_by("step").values_list("step", flat=True)) == [1, 2]

    def test_a_button_of_the_list_leads_back_to_the_list_as_it_was(self, admin_client):
        run = run_in(Status.ERROR, queue="mail")
        listed = admin_client.get("/admin/durable/workflowstatus/?status=ERROR&queue=mail")
        button = listed.context["cl"].result_list[0].button
        address = button.split('formaction="')[1].split('"')[0].replace("&amp;", "&")
        response = admin_client.post(address)
        assert response.headers["Location"] == "/admin/durable/workflowstatus/?status=ERROR&queue=mail"
        run.refresh_from_db()
        assert run.status == Status.ENQUEUED

    def test_a_cancelled_run_takes_its_children_along(self, admin_client):
        parent = run_in(Status.WAITING, does=lambda: echo(1))
        child = parent.children.get()
        admin_client.post(command(parent, "cancel"))
        child.refresh_from_db()
        assert child.status == Status.CANCELLED

    def test_a_delayed_run_starts_now(self, admin_client):
        run = run_in(Status.DELAYED)
        admin_client.post(command(run, "start_now"))
        run.refresh_from_db()
        assert run.delay_until <= run.updated_at + timedelta(seconds=1)

    def test_a_message_arrives(self, admin_client):
        run = run_in(Status.WAITING, topic="paid")
        message = shown(admin_client, run)["message"]
        assert message["form"].initial["topic"] == "paid"
        admin_client.post(message["address"], {"topic": "paid", "message": '{"sum": 3}'})
        assert Message.objects.get().payload == '{"sum":3}'

    def test_a_message_that_is_no_json_is_refused_in_words(self, admin_client):
        run = run_in(Status.WAITING)
        address = shown(admin_client, run)["message"]["address"]
        response = admin_client.post(address, {"topic": "", "message": "{"}, follow=True)
        assert "Enter a valid JSON." in str(next(iter(response.context["messages"])))
        assert not Message.objects.exists()

    def test_run_again_enqueues_a_new_run_with_the_edited_arguments(self, admin_client):
        run = run_in(Status.ERROR, 4711, queue="mail", priority=3)
        address = shown(admin_client, run)["again"].address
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
        response = admin_client.post(shown(admin_client, run)["again"].address, {"arguments": given})
        assert response.context["form"].errors
        assert WorkflowStatus.objects.count() == 1

    def test_the_page_shows_which_user_cancelled_the_run(self, admin_client):
        run = run_in(Status.ENQUEUED)
        admin_client.post(command(run, "cancel"))
        (entry,) = shown(admin_client, run)["history"]
        assert (entry.user.username, "ancelled" in entry.get_change_message()) == ("admin", True)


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

    def test_a_message_that_nobody_has_received_is_shown_until_somebody_has(self, admin_client):
        run = run_in(Status.WAITING, does=lambda: [recv("approval"), recv("aproval")])
        send(run.pk, {"ok": True}, "aproval")
        (sent,) = shown(admin_client, run)["unread"]
        assert (sent.what, '"ok": true' in sent.text) == ("Message on topic 'aproval'", True)
        send(run.pk, {"ok": True}, "approval")
        drain()
        assert shown(admin_client, run)["unread"] == []

    def test_the_dropped_arguments_of_repeated_enqueues_are_shown_once(self, admin_client):
        for number in (1, 2, 2, 1):
            run = echo.using(id="order-1").enqueue(number)
        (dropped,) = shown(admin_client, run)["unread"]
        assert "a later call" in dropped.what
        assert json.loads(dropped.text)["args"] == [2]

    def test_a_user_without_the_payload_permission_sees_a_message_but_not_its_value(self, client):
        run = run_in(Status.SUCCESS)
        send(run.pk, "secret")
        user = User.objects.create_user("staff", is_staff=True)
        user.user_permissions.add(Permission.objects.get(codename="view_workflowstatus"))
        client.force_login(user)
        response = client.get(page(run))
        assert "Message without a topic" in response.content.decode()
        assert "secret" not in response.content.decode()


class TestSteps:
    def test_the_row_of_a_step_shows_its_child_with_a_link_and_status(self, admin_client):
        @workflow(name="shop.ship")
        def ship():
            raise ValueError("no van")

        run = run_in(does=lambda: ship.enqueue().id)
        drain()
        child = run.children.get()
        row = shown(admin_client, run)["steps"].rows[0].child
        assert (row.name, row.url) == ("shop.ship", page(child))
        assert "Failed" in row.state

    def test_only_the_failed_ones_can_be_shown(self, admin_client):
        def work():
            call_step("pay")
            call_step("ship", raised=ValueError("no"), max_attempts=3, interval=0.001)

        run = run_in(does=work)
        assert shown(admin_client, run)["steps"].failed == 1
        (row,) = shown(admin_client, run, failed="")["steps"].rows
        assert (row.number, row.attempts, row.failure.type.rpartition(".")[2]) == (
            2,
            3,
            "StepRetriesExhausted",
        )

    def test_the_retry_record_of_a_step_is_not_listed_as_a_step(self, admin_client):
        run = run_in(
            Status.WAITING,
            does=lambda: call_step("pay", raised=ValueError("no"), max_attempts=2, interval=60),
        )
        assert run.steps.filter(step__lt=0).exists()
        assert [row for row in shown(admin_client, run)["steps"].rows if row.number < 0] == []

    def test_the_duration_of_a_run_counts_from_its_first_start(self, admin_client):
        """A run that slept is started anew; its row knows the last start only."""
        start, slept, end = minutes(0, 1, 61)
        run = run_in(does=lambda: [call_step("pay"), sleep(0.001)])
        altered(run, created_at=start, started_at=end, completed_at=end + timedelta(minutes=1))
        run.steps.filter(step=1).update(started_at=start, completed_at=slept)
        run.steps.filter(step=2).update(started_at=slept, completed_at=end)
        assert "1 h 2 min, 2 min" in admin_client.get(page(run)).content.decode()
        assert "took 1 h 2 min<" in admin_client.get("/admin/durable/workflowstatus/").content.decode()


class TestTheScale:
    def test_the_scale_is_linear_if_nothing_is_cut(self):
        start, middle, end = minutes(0, 30, 60)
        scale = TimeScale(TimeRange(start, end), [TimeRange(start, end)])
        assert [scale.at(start), scale.at(middle), scale.at(end)] == [0, FULL_WIDTH / 2, FULL_WIDTH]
        assert scale.cuts == []

    def test_long_idle_times_are_cut_to_a_fixed_width(self):
        instants = minutes(0, 1, 4321, 4322, 4422, 4423)
        busy = [TimeRange(*instants[place : place + 2]) for place in (0, 2, 4)]
        scale = TimeScale(TimeRange(instants[0], instants[-1]), busy)
        assert len(scale.cuts) == 2
        places = [scale.at(instant) for instant in instants]
        assert places == sorted(places)
        assert places[2] - places[1] == pytest.approx(CUT * FULL_WIDTH)
        assert places[1] - places[0] == pytest.approx(places[5] - places[4])
        assert places[-1] == pytest.approx(FULL_WIDTH)

    def test_a_range_of_zero_length_maps_to_position_0(self):
        (moment,) = minutes(0)
        assert TimeScale(TimeRange(moment, moment), []).at(moment) == 0
