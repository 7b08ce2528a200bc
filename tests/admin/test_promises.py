"""A command acts on the runs that its question names, in the way that it describes."""

from datetime import date
from decimal import Decimal
from io import StringIO
from uuid import uuid4

import pytest
from django.contrib import admin
from django.contrib.auth.models import User
from django.core.management import call_command

from django_durable import Status, control, recv, send, step, workflow
from django_durable.admin import batch_action
from django_durable.admin.runs import bulk
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.admin.forms import Page, open_form, told
from tests.admin.runs import altered, call_step, claim, run_in
from tests.support.declarations import undeclare

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

RUNS = "/admin/durable/workflowstatus/"
REUSED = "reuses the old message"


def dry_run(*arguments):
    call_command("durable_runs", *arguments, "--dry-run", stdout=(output := StringIO()))
    return output.getvalue()


class TestMessages:
    @pytest.fixture
    def decided(self):
        """A run that has received a message at step 2."""
        run = workflow(name="test.refund")(lambda: [call_step("ask"), recv("decision"), call_step("tell")][1])
        run = run.enqueue()
        send(run, "no", "decision")
        drain()
        return run

    @pytest.mark.parametrize(("number", "is_reused"), [(1, True), (2, True), (4, False)])
    def test_a_rewind_says_whether_it_reuses_a_message(self, admin_client, decided, number, is_reused):
        question = admin_client.get(f"{RUNS}{decided.id}/do/rewind/?from_step={number}")
        assert (REUSED in question.text) == is_reused
        assert (REUSED in dry_run("rewind", decided.id, f"--to-step={number}")) == is_reused
        Page(question).find("Rewind").submit(admin_client)
        drain()
        assert decided.result() == "no"

    def test_a_bulk_rewind_asks_again_if_another_step_has_other_consequences(self, admin_client, decided):
        first = admin_client.get(f"{RUNS}ask/rewind/?status=SUCCESS")
        second = Page(first).find("Rewind").submit(admin_client, from_step=4)
        assert (REUSED in first.text, REUSED in second.text, decided.status) == (True, False, Status.SUCCESS)
        assert told(Page(second).find("Rewind").submit(admin_client)) == ["1 run rewound."]

    def test_a_fork_waits_for_a_message_of_its_own(self, admin_client, decided):
        question = admin_client.get(f"{RUNS}ask/fork/?status=SUCCESS")
        assert REUSED not in question.text + dry_run("fork", decided.id)
        Page(question).find("Fork").submit(admin_client)
        drain()
        assert WorkflowStatus.objects.get(forked_from=decided.id).status == Status.WAITING

    def test_a_retry_says_that_it_reuses_a_message(self, admin_client):
        @workflow(name="test.escalate")
        def escalate():
            try:
                step(name="ship")(lambda: 1 / 0)()
            finally:
                recv("advice")

        run = escalate.enqueue()
        send(run, "give up", "advice")
        drain()
        assert REUSED in dry_run("retry", run.id)
        assert REUSED in admin_client.get(f"{RUNS}ask/retry/?status=ERROR").text


class TestTickedRows:
    def test_a_cancel_includes_the_runs_that_have_left_the_list(self, admin_client):
        runs = [run_in(Status.ENQUEUED) for _ in range(6)]
        form = open_form(admin_client, f"{RUNS}?status=ENQUEUED", "cancel")
        for run in runs[:2]:
            claim(run, uuid4())
        assert told(form.submit(admin_client)) == ["6 runs cancelled."]

    @pytest.mark.parametrize(
        ("name", "status"),
        [("retry", Status.ERROR), ("resume", Status.CANCELLED), ("cancel", Status.ENQUEUED)],
    )
    def test_each_run_that_is_left_alone_is_reported(self, admin_client, name, status):
        _kept, deleted, ended = (run_in(status) for _ in range(3))
        form = open_form(admin_client, f"{RUNS}?status={status}", name)
        WorkflowStatus.objects.filter(pk=deleted.pk).delete()
        altered(
            ended,
            status=Status.SUCCESS,
            completed_at=ended.created_at,
            line=None,
            group_line=None,
            enqueued_xid=None,
        )
        done, skipped = told(form.submit(admin_client))
        assert (done[:6], skipped) == ("1 run ", "2 runs were skipped (1 succeeded, 1 deleted).")

    @pytest.mark.parametrize("at_once", [1, 100])
    def test_select_all_reports_the_runs_that_have_changed_since_its_question(
        self, admin_client, monkeypatch, at_once
    ):
        monkeypatch.setattr(bulk, "AT_ONCE", at_once)
        runs = [run_in(Status.ERROR) for _ in range(3)]
        question = open_form(admin_client, f"{RUNS}?status=ERROR", "retry").submit(
            admin_client, select_across=1
        )
        control.retry(runs[0].pk)
        assert told(Page(question).find("Retry 3").submit(admin_client))[-1].startswith(
            "1 run was left alone"
        )

    def test_a_batch_action_reports_the_rows_that_have_left_the_list(self, admin_client, monkeypatch):
        action = batch_action(workflow(name="test.welcome")(lambda users: None))
        monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [action])
        User.objects.create(username="ben")
        form = open_form(admin_client, "/admin/auth/user/?is_active__exact=1", "test.welcome")
        User.objects.filter(username="ben").update(is_active=False)
        assert told(form.submit(admin_client))[-1].startswith("1 selected row was left alone")


def test_a_bulk_cancel_reaches_the_descendants_that_it_names_and_a_bulk_resume_reverses_it(admin_client):
    child = workflow(name="test.child")(lambda: recv())
    parents = workflow(name="test.parent")(lambda: child()).enqueue_many([((), {})] * 2)
    drain()
    for name, promise in (("cancel", "2 unfinished descendants"), ("resume", "2 cancelled descendants")):
        question = admin_client.get(f"{RUNS}ask/{name}/?name=test.parent")
        assert promise in question.text
        Page(question).find(name.title()).submit(admin_client)
        drain()
        assert control.counts() == {Status.CANCELLED if name == "cancel" else Status.WAITING: 4}
    for row in control.list_workflows(name="test.child"):
        send(row.pk, "done")
    drain()
    assert [run.result() for run in parents] == ["done", "done"]


@pytest.mark.parametrize("name", ["fork", "rewind"])
@pytest.mark.parametrize("at_once", [1, 100])
def test_a_bulk_fork_or_rewind_repeats_the_chosen_steps_of_each_run_once(
    admin_client, monkeypatch, name, at_once
):
    monkeypatch.setattr(bulk, "AT_ONCE", at_once)
    draw = step(name="draw")(lambda: uuid4())
    runs = workflow(name="test.two")(lambda: [draw(), draw()]).enqueue_many([((), {})] * 3)
    drain()
    before = {run.id: run.result() for run in runs}
    open_form(admin_client, f"{RUNS}ask/{name}/?name=test.two", name.title()).submit(
        admin_client, from_step=2
    )
    drain()
    rows = [row for row in control.list_workflows(name="test.two") if name == "rewind" or row.forked_from]
    assert sorted(row.forked_from or row.pk for row in rows) == sorted(before)
    for row in rows:
        old, new = before[row.forked_from or row.pk], control.handle(row.pk).result()
        assert (new[0] == old[0], new[1] == old[1]) == (True, False)


@pytest.mark.parametrize(
    ("old", "new", "error"),
    [
        ('"1.5"', '"1,5"', '"1,5" is not a valid decimal.'),
        ('"1.5"', "1.5", "1.5 is not a valid decimal."),
        ("2020-01-02", "2020-13-02", '"2020-13-02" is not a valid date.'),
        ('"date"', '"uuid"', '"2020-01-02" is not a valid uuid.'),
        ('"date"', '"datetime", "x": 1', "is not a valid datetime."),
        ('"date"', '"timedelta"', "is not a valid timedelta."),
        ('"date"', '"set"', "A run cannot have these arguments: data under the tag 'set'"),
        ('"SUCCESS"', '"DONE"', "A run cannot have these arguments"),
    ],
)
def test_run_again_names_a_value_that_cannot_be_read(admin_client, old, new, error):
    run = run_in(Status.SUCCESS, Decimal("1.5"), date(2020, 1, 2), Status.SUCCESS)
    form = open_form(admin_client, f"{RUNS}{run.pk}/again/", "Start")
    response = form.submit(admin_client, arguments=form.values["arguments"][0].replace(old, new))
    (shown,) = response.context["form"].errors["arguments"]
    assert (error in shown, "stored payload" in shown) == (True, False), shown
    assert WorkflowStatus.objects.count() == 1


def test_a_rewind_says_that_it_reuses_a_message_that_was_never_received(admin_client):
    run = workflow(name="test.refund")(lambda: [call_step("ask"), recv("decision")]).enqueue()
    drain()
    send(run, "yes", "decision")
    run.cancel()
    assert REUSED in admin_client.get(f"{RUNS}{run.id}/do/rewind/").text
    assert REUSED in dry_run("rewind", run.id, "--to-step=1")
    assert REUSED not in admin_client.get(f"{RUNS}{run.id}/do/fork/").text


@pytest.mark.parametrize("verb", ["fork", "rewind"])
@pytest.mark.parametrize(("options", "is_reused"), [({"id": "approve-7"}, True), ({}, False)])
def test_the_question_says_if_a_child_keeps_its_result(admin_client, verb, options, is_reused):
    ask = workflow(name="test.ask")(lambda: "yes")
    run = workflow(name="test.refund")(lambda: ask.using(**options).enqueue().result()).enqueue()
    drain()
    assert ("its old result is reused" in admin_client.get(f"{RUNS}{run.id}/do/{verb}/").text) is is_reused
    getattr(run, verb)(**{"from_step" if verb == "fork" else "to_step": 1})
    drain()
    assert WorkflowStatus.objects.filter(name="test.ask").count() == (1 if is_reused else 2)


def test_an_old_question_does_not_accept_the_arguments_of_another_step(admin_client):
    greet, charge = step(name="greet")(lambda text: None), step(name="charge")(lambda amount: None)
    run = workflow(name="test.sale")(lambda: (greet("Helo"), charge(10), recv())).enqueue()
    drain()
    undeclare("test.sale")
    workflow(name="test.sale")(lambda: (greet("Hello"), charge(9999), recv()))
    send(run, 1)
    drain()
    question = Page(admin_client.get(f"{RUNS}{run.id}/do/accept/")).find("Accept")
    control.accept_arguments(run.id)
    drain()
    again = question.submit(admin_client)
    drain()
    assert (run.status, "charge" in again.text) == (Status.DELAYED, True)
    Page(again).find("Accept").submit(admin_client)
    drain()
    assert run.status == Status.SUCCESS
