"""The API, the management commands and the admin allow the same actions on a run."""

import re
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import CommandError
from django.db import transaction
from django.urls import reverse
from django.utils import timezone, translation

from django_durable import Snooze, Status, control, step, workflow
from django_durable.exceptions import TransitionRefused, WorkflowNotFound
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, fail_step, shift
from tests.admin.runs import back_off, run_in
from tests.factories import LimitFactory, QueueFactory
from tests.support.commands import call_confirmed
from tests.support.context import TENANT_HOOK, TenantHook, tenant
from tests.support.follow_ups import prune, shop  # noqa: F401
from tests.support.worker_jobs import claim_ready, enforce_deadlines, free_slot
from tests.system.races.executions import owner, recover
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

LIST = "/admin/durable/workflowstatus/"


@pytest.fixture(name="store")
def _store(shop):  # noqa: F811
    return shop


def command(*arguments):
    output = StringIO()
    call_confirmed("durable_runs", *arguments, stdout=output, stderr=output)
    return output.getvalue()


def ask(client, name, /, **filters):
    return client.get(reverse("admin:durable_workflowstatus_ask", args=[name], query=filters))


def run_again(client, run, arguments='{"args": [7]}'):
    return client.post(f"{LIST}{run.id}/again/", {"arguments": arguments}, follow=True)


def spoil_undo(store, how):
    """Return an order whose undo is in this state."""
    run = store.buy.enqueue(7, "wait")
    drain()
    run.cancel()
    if how == "cancelled":
        run.follow_ups()[0].cancel()
    elif how == "failed":
        with fail_step(store.refund, OSError):
            drain()
    return run


# Starting over


@pytest.mark.parametrize("how", ["queued", "failed", "cancelled"])
def test_a_run_cannot_be_forked_or_rerun_until_its_undo_succeeds(store, admin_client, how):
    run = spoil_undo(store, how)
    prune()
    with pytest.raises(TransitionRefused, match="undo"):
        run.fork()
    assert "undo" in str(*run_again(admin_client, run).context["messages"])
    assert "Fork run" not in admin_client.get(f"{LIST}{run.id}/do/fork/").text
    assert WorkflowStatus.objects.filter(name=store.buy.name).count() == 1

    for button in admin_client.get(f"{LIST}{run.id}/change/").context["durable"]["buttons"]:
        if button.name == "undo":
            admin_client.post(button.address)
    drain()
    run.fork()
    run_again(admin_client, run)
    assert WorkflowStatus.objects.filter(name=store.buy.name).count() == 3


def test_a_run_can_be_forked_once_its_failed_undo_is_deleted(store):
    run = spoil_undo(store, "failed")
    run.follow_ups()[0].delete()
    assert run.fork().status == Status.ENQUEUED


@pytest.mark.parametrize("verb", ["fork", "rewind"])
def test_fork_and_rewind_are_refused_if_they_would_repeat_a_grandchild_whose_undo_failed(store, verb):
    middle = workflow(name="middle")(lambda: store.buy(7))
    run = workflow(name="top")(lambda: middle()).enqueue()
    with fail_step(store.refund, OSError):
        drain()
    with pytest.raises(TransitionRefused, match="step 1 started"):
        getattr(run, verb)(1)
    run.fork(3).cancel()
    control.retry([each.pk for each in control.list_workflows(status="undo failed")])
    drain()
    getattr(run, verb)(1)


@pytest.mark.parametrize("original", ["acme", None])
def test_run_again_in_the_admin_uses_the_tenant_language_and_time_zone_of_the_original_run(
    admin_client, settings, original
):
    settings.DURABLE = {**getattr(settings, "DURABLE", {}), "CONTEXT": [TENANT_HOOK]}
    seen = []

    @step
    def look():
        seen.append((tenant.get(), translation.get_language(), timezone.get_current_timezone_name()))

    with TenantHook().restored(original), translation.override("de" if original else settings.LANGUAGE_CODE):
        run = workflow(name="invoice")(lambda order: look()).enqueue(7)
    with TenantHook().restored("public"), timezone.override("Asia/Tokyo"):
        run_again(admin_client, run)
    drain()
    assert seen[0][0] == original
    assert seen == [seen[0]] * 2


# Numbers that agree


@pytest.mark.parametrize("name", ["retry", "resume", "rewind", "fork", "cancel"])
def test_the_admin_confirmation_and_dry_run_correctly_predict_how_many_runs_will_change(
    store, admin_client, name
):
    spoil_undo(store, "failed")
    for then in ("fail", "wait", "succeed"):
        store.buy.enqueue(7, then)
    store.fails.enqueue()
    store.fails.using(delay=60).enqueue().cancel()
    drain()
    arguments = [name, "--queue", "default", *(["--to-step", "1"] if name == "rewind" else [])]
    promised = ask(admin_client, name, queue="default").context["allowed"]
    assert promised
    assert command(*arguments, "--dry-run").startswith(f"{promised} would be")
    assert re.match(rf"{promised} \w+\n", command(*arguments))


def test_a_bulk_fork_must_be_confirmed_again_if_the_chosen_step_excludes_some_runs(store, admin_client):
    def confirm(question):
        form = dict(re.findall(r'name="(counted-from_step)" value="(\d+)"', question.text))
        return admin_client.post(question.context["address"], {**form, "from_step": 9})

    store.buy.enqueue(7, "succeed")
    echo.enqueue(1)
    drain()
    first = ask(admin_client, "fork", queue="default")
    second = confirm(first)
    assert (first.context["allowed"], second.context["allowed"]) == (2, 1)
    assert "1 with an earlier step that has an undo" in second.text
    assert not WorkflowStatus.objects.exclude(forked_from=None).exists()
    confirm(second)
    assert WorkflowStatus.objects.exclude(forked_from=None).count() == 1


def test_the_admins_retry_now_action_counts_only_runs_that_are_waiting_for_a_retry(admin_client):
    run_in(Status.WAITING, does=back_off)
    run_in(Status.WAITING)
    run_in(Status.DELAYED)
    question = ask(admin_client, "retry_now", queue="default")
    assert "2 not waiting for a retry" in question.text
    answer = admin_client.post(question.context["address"], follow=True)
    assert question.context["allowed"] == 1
    assert "1 run retried" in answer.text


@pytest.mark.parametrize("where", ["terminal", "background"])
def test_a_bulk_cancel_does_not_cancel_the_undos_and_handlers_that_it_triggers(
    store, admin_client, monkeypatch, where
):
    for path in ("management.arguments.BATCH", "admin.runs.bulk.BATCH", "admin.runs.bulk.AT_ONCE"):
        monkeypatch.setattr(f"django_durable.{path}", 2)
    store.buy.enqueue_many([((order, "wait"), {}) for order in range(5)])
    drain()
    if where == "terminal":
        assert "5 runs will be undone" in command("cancel", "--queue", "default", "--dry-run")
        assert command("cancel", "--queue", "default") == "5 cancelled\n"
    else:
        question = ask(admin_client, "cancel", queue="default")
        assert "5 runs will be undone" in question.text
        admin_client.post(question.context["address"])
    drain()
    assert [sum(line.startswith(word) for line in store.log) for word in ("refund", "close")] == [5, 5]


def test_a_cascading_cancel_counts_the_descendants_that_it_cancels_and_undoes(store, admin_client):
    run = workflow(name="parent")(lambda: store.buy(7, "wait")).enqueue()
    drain()
    assert "1 run will be undone" in admin_client.get(f"{LIST}{run.id}/do/cancel/").text
    told = command("cancel", run.id, "--cascade", "--dry-run")
    assert told.startswith("2 would be cancelled\n")
    assert "1 run will be undone" in told
    assert command("cancel", run.id, "--cascade") == "2 cancelled\n"


def test_the_admins_cancel_confirmation_does_not_count_descendants_of_a_finished_run(store, admin_client):
    workflow(name="parent")(lambda: store.buy.enqueue(7, "wait").id).enqueue()
    drain()
    context = ask(admin_client, "cancel", name="parent").context
    assert (context["allowed"], context["consequences"]) == (0, [])


def test_the_retry_command_reports_why_it_skipped_each_group_of_runs(store):
    undone, succeeded = store.buy.enqueue(7), store.buy.enqueue(8, "succeed")
    drain()
    with pytest.raises(CommandError, match="3 skipped: 1 succeeded, 1 with an undo, 1 not found"):
        command("retry", undone.id, succeeded.id, "missing")


def test_the_admins_cancel_action_asks_for_confirmation_and_warns_about_undos(store, admin_client):
    run = store.buy.enqueue(7, "wait")
    drain()
    question = admin_client.post(LIST, {"action": "cancel", "index": 0, "_selected_action": run.id})
    assert "1 run will be undone" in question.text
    assert run.status == Status.WAITING
    hidden = re.findall(r'type="hidden" name="(\w+)" value="(.*?)"', question.text)
    admin_client.post(LIST, {**dict(hidden), "reason": "fraud"})
    assert run.status == Status.CANCELLED
    assert "fraud" in run.record.error


@pytest.mark.parametrize("delay", [0, 300, 1200])
def test_set_delay_moves_the_next_attempt_of_a_snoozed_step(delay):
    calls = []

    @step
    def poll():
        calls.append(1)
        if len(calls) == 1:
            raise Snooze(600)

    run = workflow(name="polls")(lambda: poll()).enqueue()
    drain()
    control.set_delay(run, delay=delay)
    if delay:
        shift(delay - 60)
        drain()
        assert (run.status, len(calls)) == (Status.WAITING, 1)
        shift(60)
    drain()
    assert run.status == Status.SUCCESS


def test_a_fork_is_said_to_overlap_with_a_timed_out_run_until_its_code_has_stopped():
    run = echo.using(timeout=60).enqueue(1)
    (running,) = claim_ready()
    WorkflowStatus.objects.update(deadline=timezone.now())
    assert enforce_deadlines() == (run.id,)
    assert "will continue alongside" in command("fork", run.id, "--dry-run")
    free_slot(running.fence)
    assert "will continue alongside" not in command("fork", run.id, "--dry-run")


# Deleting a run whose code has not stopped


@pytest.mark.parametrize("stop", ["returns", "crashes"])
@pytest.mark.parametrize("limit", ["key", "concurrency", "partition_concurrency"])
def test_a_deleted_run_counts_toward_limits_until_its_code_stops(admin_client, limit, stop):
    QueueFactory(name="mail", **({} if limit == "key" else {limit: 1}))
    LimitFactory(key="k", max_running=1 if limit == "key" else 9)
    job = echo.using(queue="mail", limit_key="k", partition_key="p", id="first")
    first = job.enqueue("secret")
    (running,) = claim_ready(queue="mail")
    executor = owner(running)
    first.cancel()
    first.delete()
    with pytest.raises(WorkflowNotFound):
        first.cancel()
    assert (control.list_workflows(), control.counts()) == ([], {})
    stand_in = WorkflowStatus.objects.get()
    for address in (LIST, f"{LIST}{stand_in.pk}/change/"):
        page = admin_client.get(address).text
        assert "Deleted, but" in page
        assert "secret" not in page
    with pytest.raises(TransitionRefused, match="deleted"):
        control.resume(stand_in.pk)

    job.enqueue("next")  # The id is free.
    assert claim_ready(queue="mail") == []
    assert WorkflowStatus.objects.adopt(executor, [running]) == []
    assert claim_ready(queue="mail") == []
    if stop == "returns":
        free_slot(running.fence)
    else:
        recover(executor)
    assert [run.id for run in claim_ready(queue="mail")] == ["first"]
    assert WorkflowStatus.objects.count() == 1


# Transactions


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("commits", [True, False])
def test_control_functions_join_the_callers_transaction_if_autocommit_is_off(settings, commits):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    run = echo.enqueue(1)
    transaction.set_autocommit(False)
    try:
        assert run.status == Status.ENQUEUED
        control.set_priority(run, 3)
        run.cancel()
        run.resume()
        run.cancel()
        run.fork()
        for policy in ("follow", "follow", "replace"):
            echo.using(deduplication_id="once", on_duplicate=policy).enqueue(2)
        transaction.commit() if commits else transaction.rollback()
    finally:
        transaction.rollback()
        transaction.set_autocommit(True)
    assert control.counts() == ({"CANCELLED": 2, "ENQUEUED": 1, "DELAYED": 1} if commits else {"ENQUEUED": 1})


def test_run_again_in_the_admin_copies_the_retention_period_of_the_original_run(admin_client):
    run = echo.using(keep=timedelta(hours=1)).enqueue(1)
    drain()
    run_again(admin_client, run)
    assert [each.headers["keep"] for each in WorkflowStatus.objects.all()] == [3600, 3600]
