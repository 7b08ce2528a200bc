"""A question names every consequence, and an action that has been overtaken says so."""

import re
import shlex

import pytest
from django.contrib.auth.models import Permission, User
from django.core.management import call_command

from django_durable import Status, control, recv, set_event, workflow
from django_durable.admin.runs import bulk
from django_durable.models import Message, WorkflowStatus
from django_durable.testing import drain, fail_step
from tests.admin.forms import Page, open_form, told
from tests.admin.runs import altered, run_in
from tests.support.follow_ups import shop  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

RUNS = "/admin/durable/workflowstatus/"


@pytest.fixture
def store(shop):  # noqa: F811
    return shop


def ask_everywhere(client, name, run):
    """Return the questions about a run from its own page, for the selected runs, and for a whole list."""
    selected = client.post(RUNS, {"action": name, "_selected_action": run.id})
    return [
        client.get(f"{RUNS}{run.id}/do/{name}/"),
        selected,
        client.get(f"{RUNS}ask/{name}/?q=id:{run.id}"),
    ]


class TestConsequences:
    def test_a_cancel_names_the_failure_handler(self, admin_client, store):
        run = store.fails.enqueue()
        for question in ask_everywhere(admin_client, "cancel", run):
            assert "1 run will start its failure handler" in question.text
        assert run.status == Status.ENQUEUED

    @pytest.mark.parametrize("name", ["resume", "retry"])
    def test_a_restart_says_that_the_handler_has_run(self, admin_client, store, name):
        run = store.fails.enqueue()
        if name == "resume":
            run.cancel()
        drain()
        questions = ask_everywhere(admin_client, name, run)
        questions += [
            admin_client.get(f"{RUNS}{run.id}/{page}/") for page in ("do/fork", "do/rewind", "again")
        ]
        for question in questions:
            assert "The failure handler of 1 run has already run" in question.text
        assert told(Page(questions[1]).find(name.title()).submit(admin_client))[0].startswith("1 run re")

    def test_a_retry_names_what_it_does_to_a_failed_child(self, admin_client, store):
        run = workflow(name="test.parent")(lambda: store.fails()).enqueue()
        drain()
        question = admin_client.post(f"{RUNS}{run.id}/do/retry/")
        assert "1 failed descendant is retried too" in question.text
        assert "The failure handler of 1 run has already run" in question.text

    def test_a_task_that_must_not_restart_is_asked_about_after_an_ordinary_error(self, admin_client):
        run = altered(run_in(Status.ERROR), headers={"begun": 1})
        for question in ask_everywhere(admin_client, "retry", run):
            assert "1 task must not restart by accident" in question.text

    @pytest.mark.parametrize("address", ["sale/do/cancel/", "ask/cancel/?q=id:sale"])
    def test_a_cancel_asks_again_if_the_run_has_got_an_undo_since(self, admin_client, store, address):
        run = store.buy.using(id="sale").enqueue(7, "wait")
        form = open_form(admin_client, RUNS + address, "Cancel")
        drain()
        question = form.submit(admin_client)
        assert ("1 run will be undone" in question.text, run.status) == (True, Status.WAITING)
        Page(question).find("Cancel").submit(admin_client)
        assert run.status == Status.CANCELLED

    def test_the_advice_about_a_failed_undo_can_be_followed(self, admin_client, store):
        with fail_step(store.refund, OSError):
            run = store.buy.enqueue(1)
            drain()
        advice = admin_client.get(f"{RUNS}{run.id}/do/fork/").context["refusal"]
        call_command(*shlex.split(re.search("'manage.py (.+)'", advice)[1]), interactive=False, verbosity=0)
        fork = open_form(admin_client, f"{RUNS}{run.id}/do/fork/", "Fork run")
        assert told(fork.submit(admin_client)) == ["1 run forked."]


class TestBulk:
    def test_a_cancel_needs_no_worker(self, admin_client, monkeypatch):
        monkeypatch.setattr(bulk, "AT_ONCE", 2)
        for _ in range(3):
            run_in(Status.ENQUEUED)
        form = open_form(admin_client, f"{RUNS}ask/cancel/?queue=default", "Cancel")
        assert told(form.submit(admin_client)) == ["3 runs cancelled."]

    def test_a_cancel_of_too_many_runs_is_refused(self, admin_client, monkeypatch):
        runs = [run_in(Status.ENQUEUED) for _ in range(3)]
        form = open_form(admin_client, f"{RUNS}ask/cancel/?queue=default", "Cancel")
        monkeypatch.setattr(bulk, "MAX_CANCELLED", 2)
        assert "up to 2 runs at a time" in form.submit(admin_client).text
        assert {control.handle(run.pk).status for run in runs} == {Status.ENQUEUED}

    def test_runs_that_changed_after_the_question_are_reported(self, admin_client):
        runs = [run_in(Status.ERROR) for _ in range(2)]
        first, second = (open_form(admin_client, f"{RUNS}ask/retry/?status=ERROR", "Retry") for _ in range(2))
        control.retry(runs[0].pk)
        done, left = told(first.submit(admin_client))
        assert (done, left[:20]) == ("1 run retried.", "1 run was left alone")
        assert told(second.submit(admin_client))[0].startswith("Nothing was done")

    def test_an_action_that_empties_the_last_page_keeps_the_filters(self, admin_client, monkeypatch):
        monkeypatch.setattr("django_durable.admin.RunAdmin.list_per_page", 2)
        for _ in range(5):
            run_in(Status.ERROR)
        response = open_form(admin_client, f"{RUNS}?status=ERROR&p=3", "retry").submit(admin_client)
        assert told(response) == ["1 run retried."]
        assert (response.context["cl"].chosen.filters, response.context["cl"].result_count) == (
            {"status": "ERROR"},
            4,
        )


class TestMessages:
    @pytest.fixture
    def agent(self):
        def ask():
            set_event("approval", [{"id": "1", "tool": "refund", "arguments": {}}])
            recv("approval 1")

        return f"{RUNS}{run_in(Status.WAITING, does=ask).pk}/change/"

    @pytest.mark.parametrize(
        "meanwhile", [lambda: None, drain, lambda: control.cancel(WorkflowStatus.objects.get().pk)]
    )
    def test_a_late_answer_is_not_sent_and_says_so(self, admin_client, agent, meanwhile):
        approve, reject = (open_form(admin_client, agent, label) for label in ("Approve", "Reject"))
        assert told(approve.submit(admin_client)) == ["Approved refund."]
        meanwhile()
        (text,) = told(reject.submit(admin_client))
        assert (text[:16], Message.objects.get().payload) == ("Nothing was sent", "true")

    @pytest.mark.parametrize("topic", ["approval 1", " approval 1 ", "approval 2"])
    def test_an_answer_as_a_plain_message_needs_the_permission_to_see_payloads(self, client, agent, topic):
        user = User.objects.create(username="ben", is_staff=True)
        user.user_permissions.set(
            Permission.objects.filter(codename__in=["view_workflowstatus", "send_message"])
        )
        client.force_login(user)
        response = open_form(client, agent, "Send").submit(client, topic=topic, message="true")
        assert ("you need permission" in response.text, Message.objects.count()) == (True, 0)

    @pytest.mark.parametrize("message", ["{}", '"yes"', "null", "1"])
    def test_an_unclear_answer_is_refused(self, admin_client, agent, message):
        response = open_form(admin_client, agent, "Send").submit(
            admin_client, topic="approval 1", message=message
        )
        assert ("Enter true to approve" in response.text, Message.objects.count()) == (True, 0)

    @pytest.mark.parametrize(
        ("typed", "value"),
        [('"yes"', "yes"), ('""', ""), (" 0 ", 0), ("null", None), ("[]", []), ('"a\\u0000"', "a\0")],
    )
    def test_any_json_value_can_be_sent(self, admin_client, typed, value):
        run = run_in(Status.WAITING)
        open_form(admin_client, f"{RUNS}{run.pk}/change/", "Send").submit(admin_client, message=typed)
        drain()
        assert control.handle(run.pk).result(timeout=0) == value

    @pytest.mark.parametrize("typed", ['"\\ud800"', "yes", "[" * 5000, "9" * 5000], ids=lambda text: text[:8])
    def test_other_text_is_refused_by_the_form(self, admin_client, typed):
        form = open_form(admin_client, f"{RUNS}{run_in(Status.WAITING).pk}/change/", "Send")
        assert form.submit(admin_client, message=typed).context["form"].errors.keys() == {"message"}


class TestRunAgain:
    @pytest.fixture
    def again(self, admin_client):
        @workflow(name="test.bill", limit_key="{customer}")
        def bill(customer, amount=1):
            pass

        form = open_form(admin_client, f"{RUNS}{bill.enqueue('ann').id}/again/", "Start")
        return lambda text: form.submit(admin_client, arguments=text)

    @pytest.mark.parametrize("text", ["{}", '{"args": [1, 2, 3]}', '{"args": [1], "kwargs": {"colour": 2}}'])
    def test_arguments_must_fit_the_function(self, again, text):
        (error,) = again(text).context["form"].errors["arguments"]
        assert error == "These arguments don't fit the function test.bill(customer, amount)."

    @pytest.mark.parametrize("key", ["", "x" * 5000, "a\\nb", "\\ud800"], ids=lambda text: text[:6])
    def test_an_argument_that_cannot_be_a_key_is_refused(self, again, key):
        assert again(f'{{"args": ["{key}"]}}').context["form"].errors.keys() == {"arguments"}
        assert WorkflowStatus.objects.count() == 1

    def test_the_new_run_has_the_key_of_its_arguments(self, again):
        assert again('{"args": ["ben"]}').context["original"].limit_key == "ben"
