"""Listing, inspecting, changing, exporting and importing runs with `durable_runs`."""

import json
import re
from datetime import timedelta
from io import StringIO
from unittest.mock import patch

import pytest
from django.core.management import CommandError
from django.db import connection
from django.db.models import Value
from django.utils import timezone

from django_durable import Status, control, recv, send, sleep, step, workflow
from django_durable.exceptions import TransitionRefused
from django_durable.models import Event, StepOutput, WorkflowStatus
from django_durable.testing import drain, shift
from tests.admin.runs import altered, back_off, run_in
from tests.support.commands import command

pytestmark = pytest.mark.django_db


@pytest.fixture
def bill():
    @step(name="price")
    def price(amount):
        return amount * 2

    @workflow(name="shop.bill")
    def bill(amount):
        if price(amount) > 10:
            raise ValueError("too dear")
        return amount

    return bill


def test_durable_runs_list_shows_the_newest_runs_first_and_accepts_filters(bill):
    bill.enqueue(1)
    failed = bill.enqueue(9)
    drain()
    head, newest, older = command("list").splitlines()
    assert head.split() == ["workflow", "status", "queue", "age", "error", "id"]
    assert newest.split()[:3] == ["shop.bill", "Failed", "default"]
    assert "Succeeded" in older
    (found,) = json.loads(command("list", "--status", "failed", "--since", "1h", "--format", "json"))
    assert (found["id"], found["status"]) == (failed.id, "ERROR")
    assert command("list", "--until", "1h") == "No matching runs.\n"
    assert command("list", "--attribute", "tenant=blue") == "No matching runs.\n"


def test_durable_runs_show_prints_the_warnings_in_the_activity_of_a_run():
    activity = [{"event": "ended_early", "step": 3}, {"event": "interrupt"}, {"event": "retry"}]
    told = command("show", altered(run_in(), activity=activity).pk)
    assert "Ended without reaching step 3 of its history, so work may be missing.\n" in told
    assert "Interrupted by a shutdown, a pause or an outage.\n" in told
    assert "Retried" not in told


def test_durable_runs_show_prints_the_steps_and_error_of_a_run(bill):
    run = bill.enqueue(9)
    assert "no worker" in command("show", run.id).lower()  # why it waits
    drain()
    told = command("show", run.id)
    assert "input: amount = 9" in told
    assert "price" in told
    assert told.rstrip().endswith("ValueError: too dear")


@step
def release_stock(): ...


def test_an_undone_run_is_shown_with_its_undo_and_failure_handler_and_cannot_be_retried():
    @step(undo=release_stock)
    def reserve_stock(): ...

    @workflow(name="shop.alert")
    def alert(run):
        raise ConnectionError

    @workflow(on_failure=alert)
    def buy():
        reserve_stock()
        raise ValueError("declined")

    run = buy.enqueue()
    drain()
    undo, handler = run.follow_ups()
    told = command("show", run.id)
    assert f"undo: {undo.id}, succeeded" in told
    assert f"shop.alert: {handler.id}, failed" in told
    assert re.search("1 skipped: .*undo", command("retry", "--error", "ValueError"))


def test_the_dry_run_of_a_cancel_names_the_failure_handlers_that_would_start():
    @workflow(name="shop.decline")
    def decline(run): ...

    @workflow(on_failure=decline)
    def buy(): ...

    buy.enqueue_many([((), {})] * 2)
    assert "2 runs will start their failure handlers" in command("cancel", "--status", "queued", "--dry-run")


def test_a_retry_of_a_waiting_run_points_to_the_admin():
    run = run_in(Status.WAITING, does=back_off)
    assert "page in the admin" in command("retry", run.pk, "--dry-run")


def test_durable_runs_show_names_a_step_that_is_retrying_and_ends_with_its_last_error():
    told = command("show", run_in(Status.WAITING, does=back_off).pk)
    assert re.search(r"1  call_carrier .* in progress, 1 failed attempt", told)
    assert told.rstrip().endswith("ConnectionError: no answer")


def test_durable_runs_show_has_one_row_for_each_sleep_wait_and_child(bill):
    @workflow(name="shop.order")
    def order():
        bill.using(id="child").enqueue(1).result()
        recv("packed", timeout=3600)
        sleep(timedelta(days=3))

    run = order.enqueue()
    drain()
    assert re.search(r"3  Wait for message .* in progress", command("show", run.id))
    first_start = run.record.steps.get(step=1).started_at
    send(run.id, "yes", "packed")
    drain()
    # shift() would shorten the sleep, so move the clock that the command reads instead.
    later = Value(timezone.now() + timedelta(days=4))
    WorkflowStatus.objects.filter(pk=run.id).update(started_at=later)
    with patch("django_durable.management.commands.durable_runs.ClockTimestamp", lambda: later):
        shown = command("show", run.id)
    child, wait, slept = (re.split(" {2,}", line.strip()) for line in shown.splitlines()[-3:])
    assert (child[1], child[3]) == ("shop.bill", "run child, succeeded")
    assert wait[1] == "Wait for message packed"
    assert slept == ["5", "Sleep", "3 d", "done"]
    assert f", started {timezone.localtime(first_start):%Y-%m-%d}" in shown


def test_subcommands_change_the_filtered_runs_and_a_dry_run_changes_nothing(bill):
    runs = [bill.enqueue(amount) for amount in (1, 9, 9)]
    drain()
    assert command("retry", "--name", "shop.bill", "--dry-run") == "2 would be retried\n"
    assert command("retry", "--name", "shop.bill") == "2 retried\n"
    assert command("cancel", "--status", "queued", "--reason", "a test") == "2 cancelled\n"
    assert "reason: a test" in command("show", runs[1].id)
    assert command("delete", "--name", "shop.bill") == "3 deleted\n"
    assert not WorkflowStatus.objects.exists()


def test_durable_runs_can_change_more_runs_than_fit_in_one_transaction(bill, monkeypatch):
    monkeypatch.setattr("django_durable.management.arguments.BATCH", 2)
    bill.enqueue_many([((1,), {})] * 5)
    assert command("cancel", "--queue", "default") == "5 cancelled\n"


def test_a_bulk_cancel_that_fails_for_one_run_still_cancels_the_others(bill, caplog):
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE durable_workflow_status ADD CHECK (id <> 'b' OR status <> 'CANCELLED')")
    for name in "abcde":
        bill.using(id=name).enqueue(1)
    with pytest.raises(CommandError, match="failed for 1 run"):
        command("cancel", "--queue", "default")
    assert WorkflowStatus.objects.active().get().id == "b"
    assert "run b" in caplog.text


def test_a_cascading_cancel_counts_the_children_and_reports_no_skipped_runs(bill):
    @workflow
    def parent():
        bill.using(delay=3600).enqueue(1)
        sleep(3600)

    run = parent.enqueue()
    drain()
    assert command("cancel", run.id, "--cascade") == "2 cancelled\n"


def test_cancel_requires_an_id_or_filter_and_fails_if_its_only_run_is_finished(bill):
    with pytest.raises(CommandError, match="say which runs to cancel"):
        command("cancel")
    run = bill.enqueue(1)
    drain()
    with pytest.raises(CommandError, match=run.id):
        command("cancel", run.id)
    with pytest.raises(TransitionRefused):
        control.cancel(run.id)


def test_durable_runs_fork_copies_the_steps_before_the_given_one(bill):
    run = bill.enqueue(1)
    drain()
    copy, count = command("fork", run.id, "--from-step", "2").splitlines()
    assert count == "1 forked"
    assert StepOutput.objects.filter(workflow_id=copy).count() == 1


@pytest.mark.parametrize(("verb", "option"), [("fork", "--from-step"), ("rewind", "--to-step")])
def test_a_command_that_repeats_steps_asks_first(bill, monkeypatch, verb, option):
    run = bill.enqueue(1)
    drain()
    monkeypatch.setattr("sys.stdin", StringIO("n\ny\n"))
    with pytest.raises(CommandError, match="aborted"):
        command(verb, "--name", "shop.bill", option, "1", interactive=True)
    assert (WorkflowStatus.objects.count(), run.status) == (1, Status.SUCCEEDED)
    said = command(verb, "--name", "shop.bill", option, "1", interactive=True)
    assert re.search(r"twice.* 1 run \w+ step 1\?", said)
    assert WorkflowStatus.objects.filter(status=Status.QUEUED).count() == 1


SAVED = {
    "utf-8": lambda text: text.encode(),
    "byte order mark": lambda text: text.encode("utf-8-sig"),
    "utf-16 of a shell": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "utf-16 without a mark": lambda text: text.encode("utf-16-le"),
    "lines of windows": lambda text: text.replace("\n", "\r\n").encode(),
}


@pytest.mark.parametrize("saved", SAVED)
def test_an_exported_run_can_be_imported_in_common_file_encodings(bill, tmp_path, saved):
    run = bill.using(attributes={"town": "Zürich"}, timeout=timedelta(hours=1)).enqueue(9)
    drain()
    Event.objects.create(workflow_id=run.id, key="k", value="1", updated_at=run.record.created_at)
    before = run.record
    document = command("export", run.id)
    path = tmp_path / "run.json"
    path.write_bytes(SAVED[saved](document))
    control.delete(run.id)
    assert command("import", str(path)) == f"{run.id}: shop.bill, failed\n"
    after = run.record
    for column in ("input", "error", "created_at", "completed_at", "timeout", "attributes", "last_executor"):
        assert getattr(after, column) == getattr(before, column), column
    assert command("export", run.id) == document
    with pytest.raises(CommandError, match="choose another id with --id"):
        command("import", str(path))
    assert command("import", str(path), "--id", "copy").startswith("copy:")


def test_an_unfinished_run_is_imported_as_cancelled_and_can_be_resumed(bill, tmp_path):
    run = bill.enqueue(1)
    path = tmp_path / "run.json"
    path.write_text(command("export", run.id))
    assert command("import", str(path), "--id", "copy") == "copy: shop.bill, cancelled\n"
    assert command("resume", "copy") == "1 resumed\n"
    drain()
    assert control.handle("copy").result() == 1


def test_durable_runs_import_accepts_only_known_statuses_and_keys(bill, tmp_path):
    run, path = bill.enqueue(1), tmp_path / "run.json"
    drain()
    exported = command("export", run.id)
    for old, new, why in [
        ('"SUCCESS"', '"success"', "unknown status"),
        ('"SUCCESS"', '"retrying"', "unknown status"),
        ('"output"', '"Output"', "did you mean 'output'"),
        ('"undos"', '"undo"', "did you mean 'undos'"),
    ]:
        path.write_text(exported.replace(old, new))
        with pytest.raises(CommandError, match=why):
            command("import", str(path), "--id", "copy")
    path.write_text(exported.replace('"SUCCESS"', '"succeeded"'))
    assert command("import", str(path), "--id", "copy") == "copy: shop.bill, succeeded\n"


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "not a JSON"),
        ("[]", "not an exported run"),
        ('{"django_durable_run": 99}', "newer version"),
        ('{"django_durable_run": "1"}', "invalid format version"),
        ('{"django_durable_run": null}', "invalid format version"),
        ('{"django_durable_run": 1, "run": {"id": "x"}}', "incomplete"),
        ('{"django_durable_run": 1, "run": {"id": "x", "created_at": "soon"}}', "cannot be read"),
    ],
)
def test_import_refuses_an_invalid_or_missing_file_with_the_reason(tmp_path, text, why):
    path = tmp_path / "run.json"
    path.write_text(text)
    with pytest.raises(CommandError, match=why):
        command("import", str(path))
    with pytest.raises(CommandError, match="cannot be read"):
        command("import", str(tmp_path / "none.json"))


def test_a_fork_by_filter_does_not_fork_its_own_copies(bill):
    bill.enqueue_many([((1,), {}), ((2,), {})])
    assert command("fork", "--name", "shop.bill") == "2 forked\n"
    assert WorkflowStatus.objects.count() == 4


@pytest.mark.parametrize("damage", [lambda step: step.pop("name"), lambda step: step.update(name=None)])
def test_durable_runs_import_names_a_required_field_that_is_missing(bill, tmp_path, damage):
    run = bill.enqueue(1)
    drain()
    document = json.loads(command("export", run.id))
    damage(document["steps"][0])
    (tmp_path / "run.json").write_text(json.dumps(document))
    with pytest.raises(CommandError, match=r"stepoutput\.name"):
        command("import", str(tmp_path / "run.json"), "--id", "copy")


def listed(*filters):
    return sorted(run["id"] for run in json.loads(command("list", "--format", "JSON", *filters)))


def test_durable_runs_filters_by_status_name_error_type_and_end_time(bill):
    @step(max_attempts=2, interval=1800)
    def call():
        raise ConnectionError("no answer")

    ship = workflow(name="shop.ship")(lambda: call())
    ship.using(id="exhausted").enqueue()
    bill.using(id="dear").enqueue(9)
    drain()
    shift(3600)
    ship.using(id="retrying").enqueue()
    bill.using(id="dropped").enqueue(1).cancel()
    drain()
    assert listed("--status", "retrying") == ["retrying"]
    assert listed("--status", "failed,canceled") == ["dear", "dropped", "exhausted"]
    assert listed("--status", "failed", "--finished-since", "10 minutes") == ["exhausted"]
    assert listed("--finished-until", "10m", "--workflow", "shop.bill") == ["dear"]
    assert "ConnectionError" in command("list", "--status", "failed")
    assert re.search("Retrying .* ConnectionError", command("list"))
    assert command("retry", "--error", "ConnectionError") == "1 retried\n"


def test_filters_on_the_same_attribute_are_alternatives_and_different_attributes_must_all_match(bill):
    for name, shop in (("a", 1), ("b", 2), ("c", 3)):
        bill.using(id=name, attributes={"shop": shop, "paid": name == "a"}).enqueue(1)
    assert listed("--attribute", "shop=1", "--attribute", "shop=2") == ["a", "b"]
    assert listed("--attribute", "shop=1", "--attribute", "shop=2", "--attribute", "paid=false") == ["b"]


def test_retry_fails_if_all_its_ids_are_unknown_or_the_workflow_name_is_misspelt(bill):
    with pytest.raises(CommandError, match="2 skipped"):
        command("retry", "nosuch", "other")
    with pytest.raises(CommandError, match=r"did you mean 'shop\.bill'"):
        command("retry", "--name", "shop.blil")
    assert command("retry", "--name", "shop.bill") == "0 retried\n"


def test_the_traceback_shown_for_a_failed_parent_ends_in_its_workflow_code(bill):
    run = workflow(name="shop.parent")(lambda: bill.enqueue(9).result()).enqueue()
    drain()
    frames = [line for line in command("show", run.id).splitlines() if line.startswith("  File")]
    assert __file__ in frames[-1]


def test_show_accepts_an_id_prefix_and_explains_why_a_child_is_waiting(bill):
    parent = workflow(name="shop.parent")(lambda: bill.using(queue="nowhere").enqueue(1).result())
    parent.using(id="order-7").enqueue()
    bill.using(id="other").enqueue(1)
    drain("default")
    with pytest.raises(CommandError, match="several runs"):
        command("show", "o")
    assert "Succeeded" in command("show", "ot")
    assert "Queue 'nowhere' does not exist" in command("show", "order-7")


def test_the_error_for_a_refused_action_uses_the_display_name_of_the_status():
    with pytest.raises(CommandError, match="succeeded"):
        command("retry", run_in(Status.SUCCESS).pk)


def test_a_dry_run_warns_that_resuming_runs_does_not_resume_their_queue():
    run_in(Status.ENQUEUED)
    control.pause("default")
    assert "durable_queues resume" in command("resume", "--queue", "default", "--dry-run")


def test_the_limit_option_lists_only_the_newest_runs(bill):
    ids = [bill.enqueue(amount).id for amount in range(3)]
    assert [run["id"] for run in json.loads(command("list", "--limit", "2", "--format", "json"))] == ids[
        :0:-1
    ]
